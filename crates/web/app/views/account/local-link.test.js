import assert from "node:assert/strict";
import { isLocal } from "./local-link.js";

globalThis.location = new URL("https://chat.example/");

Deno.test("only a loopback address makes a link local", () => {
  const local = ["127.0.0.1:8080", "127.1.2.3", "localhost", "chat.localhost:8080", "[::1]:8080"];
  const others = ["chat.example", "192.168.1.5:8080", "127.example", "localhost.example", "notlocalhost"];
  assert.deepEqual([...local, ...others].filter((host) => isLocal(`http://${host}/join#code`)), local);
  assert.equal(isLocal(null), false);
});
