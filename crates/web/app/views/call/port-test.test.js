import { deepStrictEqual, match, ok } from "node:assert";
import { test } from "node:test";
import { judge, probeAll } from "./port-test.js";

const probe = (ms, address, in_container = false) => ({ ms, addresses: [address], in_container, answer: "" });

test("each result of the port's test names its remedy", () => {
  const fallback = judge({ udp: probe(null, "203.0.113.24:8443", true), tcp: probe(24, "203.0.113.24:8443") });
  deepStrictEqual(fallback.findings.map(({ isGood }) => isGood), [true, false, true, false]);
  match(fallback.findings[3].text, /carries no calls.*calls\.turn_urls/);
  match(fallback.findings[1].text, /firewall.*-p 8443:8443\/udp/);
  ok(!fallback.findings[0].text.includes("calls.addresses"));
  const inside = judge({ udp: probe(null, "172.17.0.2:8443"), tcp: probe(null, "172.17.0.2:8443") });
  deepStrictEqual(inside.verdict, "Calls do not work");
  match(inside.findings[0].text, /own network.*calls\.addresses/);
});

test("the web port or a relay alone makes calls work", () => {
  const silent = { ...probe(null, "203.0.113.24:8443"), web_addresses: ["[2001:db8::1]:443"] };
  const only = (way) => judge({ udp: silent, tcp: silent, web: silent, turn: silent, [way]: { ...silent, ms: 0 } });

  for (const way of ["web", "turn"]) match(only(way).verdict, /^Calls work, but/);
  match(only("web").findings[3].title, /port 443/);
  match(only("web").findings[4].text, /turn_secret_file.*UDP port 8443/);
  match(only("turn").findings[3].text, /calls\.web_addresses/);
});

/** Runs all probes against a gateway with these further fields. Gives the policy, relays and candidates of each. */
async function tried(fields) {
  const all = [];
  const answer = ["v=0", "a=candidate:a 1 udp", "a=candidate:b 1 TCP", "a=candidate:web0 1 tcp"].join("\r\n");
  globalThis.fetch = () => Promise.resolve(Response.json({ answer, ...fields }));
  globalThis.RTCPeerConnection = class {
    constructor(configuration) {
      this.configuration = configuration;
    }
    createDataChannel = () => ({
      set onopen(opened) {
        opened();
      },
    });
    createOffer = () => ({ sdp: "v=0" });
    getConfiguration = () => this.configuration;
    setConfiguration = (next) => this.configuration = next;
    setLocalDescription = () => all.push([this.configuration.iceTransportPolicy, this.configuration.iceServers]);
    setRemoteDescription = ({ sdp }) => all.at(-1).push(...sdp.match(/(?<=candidate:)\w+/g));
    close() {}
  };

  await probeAll("one");
  return all;
}

test("each probe can take only its own way, and only offered ways are tried", async () => {
  const direct = [["all", undefined, "a"], ["all", undefined, "b"]];
  const ice_servers = [{ urls: ["turn:turn.example"] }];

  deepStrictEqual(await tried({}), direct);
  deepStrictEqual(await tried({ web_addresses: ["203.0.113.24:443"], ice_servers }), [...direct, [
    "all",
    undefined,
    "web0",
  ], ["relay", ice_servers, "a"]]);
});
