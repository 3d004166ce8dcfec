import assert from "node:assert";
import { test } from "node:test";
import { linkedId, ownPath } from "./own-links.js";

const SERVERS = ["https://chat.example", "https://b.chat.example/"];
const [FIRST, REPLY] = ["1700000000.000001", "1700000000.000002"];

test("only a screen of this server opens in the same page", () => {
  assert.equal(ownPath("https://chat.example/c/general?thread=1", SERVERS), "/c/general?thread=1");
  assert.equal(ownPath("https://b.chat.example/search?q=a", SERVERS), "/search?q=a");
  const others = [
    ".other.example/c/a",
    "@other.example/c/a",
    ":8443/c/a",
    "//other.example/c/a",
    "/v1/me",
    "/cluster2",
  ];
  for (const end of others) assert.equal(ownPath(`https://chat.example${end}`, SERVERS), undefined, end);
});

test("a link names its message, and a link into a thread its reply", () => {
  assert.equal(linkedId(`/c/general/${FIRST}`), FIRST);
  assert.equal(linkedId(`/c/general/${FIRST}?thread=${FIRST}&reply=${REPLY}`), REPLY);
  for (const path of ["/c/general", `/c/general/${FIRST}0`, `/search?reply=${REPLY}`]) {
    assert.equal(linkedId(path), undefined, path);
  }
});
