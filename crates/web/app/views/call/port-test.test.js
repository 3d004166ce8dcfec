import { deepStrictEqual, match, ok } from "node:assert";
import { test } from "node:test";
import { judge } from "./port-test.js";

const probe = (ms, address, in_container = false) => ({ ms, addresses: [address], in_container, answer: "" });

test("each result of the port's test names its remedy", () => {
  const fallback = judge(probe(null, "203.0.113.24:8443", true), probe(24, "203.0.113.24:8443"));
  deepStrictEqual(fallback.findings.map(({ isGood }) => isGood), [true, false, true]);
  match(fallback.findings[1].text, /firewall.*-p 8443:8443\/udp/);
  ok(!fallback.findings[0].text.includes("calls.addresses"));
  const inside = judge(probe(null, "172.17.0.2:8443"), probe(null, "172.17.0.2:8443"));
  deepStrictEqual(inside.verdict, "Calls do not work");
  match(inside.findings[0].text, /own network.*calls\.addresses/);
});
