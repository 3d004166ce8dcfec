import "../../../tools/storage.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { session } from "../../store/session.js";
import { canUsePasskeys, createPasskey, signChallenge } from "./authenticator.js";

/** Plain base64 has "+", "/" and "=" for these bytes. */
const BYTES = Uint8Array.of(0xfb, 0xff);
const TEXT = "-_8";
const options = { challenge: TEXT, user: { id: TEXT, name: "ada" }, excludeCredentials: [{ id: TEXT }], timeout: 5 };

test("passkeys are offered only at the team's name and below it, in a browser that has them", () => {
  const isOffered = (hostname) => {
    globalThis.location = new URL(`https://${hostname}`);
    return canUsePasskeys();
  };
  session.value = { passkey_host: "chat.example" };
  assert.ok(!isOffered("chat.example"));

  globalThis.PublicKeyCredential = class {};
  const hosts = ["chat.example", "m1.chat.example", "mychat.example", "192.0.2.1"];
  assert.deepEqual(hosts.map(isOffered), [true, true, false, false]);
});

test("the browser gets bytes, and the server base64url", async () => {
  let asked;
  const create = ({ publicKey }) => {
    asked = publicKey;
    return Promise.resolve({ response: { clientDataJSON: BYTES.buffer, attestationObject: new ArrayBuffer(1) } });
  };
  navigator.credentials = { create };

  assert.deepEqual(await createPasskey({ state: "s", options }), { state: "s", client_data: TEXT, attestation: "AA" });
  assert.deepEqual(asked, {
    challenge: BYTES,
    user: { id: BYTES, name: "ada" },
    excludeCredentials: [{ id: BYTES }],
    timeout: 5,
  });
});

test("each failure of the browser becomes a sentence", async () => {
  for (
    const [name, sentence] of [["NotAllowedError", /No passkey was confirmed/], [
      "SecurityError",
      /here .SecurityError/,
    ]]
  ) {
    navigator.credentials = { get: () => Promise.reject(new DOMException("", name)) };
    await assert.rejects(signChallenge({ state: "s", options }), sentence);
  }
});
