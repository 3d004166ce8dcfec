import assert from "node:assert";
import { test } from "node:test";
import { errors } from "../../tools/document.js";
import { BATCH_MAX } from "./pacer.js";
import { Socket } from "./socket.js";

/** Runs a test with a socket whose gateway and timers it plays. */
function withSocket(name, run) {
  test(name, () => {
    const real = { setTimeout, setInterval, WebSocket };
    const timers = [];
    const heard = [];
    const lines = [];
    Object.defineProperty(globalThis, "location", { value: { origin: "http://localhost" }, configurable: true });
    document.hidden = false;
    globalThis.setTimeout = (work) => timers.push(work);
    globalThis.setInterval = () => {};
    globalThis.WebSocket = class extends EventTarget {
      constructor(url) {
        super();
        this.url = url;
        lines.push(this);
      }
      close() {}
    };
    const listener = {
      event: ({ id }) => id === "broken" ? assert.fail(id) : heard.push(id),
      signal: ({ id }) => heard.push(id),
      reset: () => heard.push("reset"),
    };
    const send = (type, id) => lines.at(-1).onmessage({ data: JSON.stringify({ type, id }) });
    const post = (...ids) => ids.forEach((id) => send("message_posted", id));
    const pause = () => timers.splice(0).forEach((work) => work());
    try {
      const socket = new Socket(listener, { client: "test", position: "start", channels: null });
      run({ socket, lines, heard, send, post, pause });
    } finally {
      Object.assign(globalThis, real);
    }
  });
}

withSocket("only the messages of a burst wait", ({ heard, post, pause }) => {
  post("a", "b", "c");
  assert.deepEqual(heard.splice(0), ["a"]);
  pause();
  post("d");
  assert.deepEqual(heard.splice(0), ["b", "c"]);
  pause();
  pause();
  post("e");
  assert.deepEqual(heard, ["d", "e"]);
});

withSocket("nothing overtakes a waiting message", ({ heard, send, post }) => {
  for (const type of ["message_deleted", "typing", "reset"]) {
    post("a", "b");
    send(type, type);
    assert.deepEqual(heard.splice(0), ["a", "b", type]);
  }
});

withSocket("a full batch does not wait", ({ heard, post }) => {
  post(...Array(BATCH_MAX + 2).keys());
  assert.equal(heard.length, BATCH_MAX + 1);
});

withSocket("a hidden page does not wait", ({ heard, post }) => {
  post("a", "b");
  document.hidden = true;
  post("c");
  assert.deepEqual(heard, ["a", "b", "c"]);
});

withSocket("a new connection neither loses nor repeats a waiting message", ({ socket, lines, heard, post, pause }) => {
  post("a", "b");
  socket.connectNow();
  assert.equal(new URL(lines[1].url).searchParams.get("after"), "b");
  pause();
  assert.deepEqual(heard, ["a", "b"]);
});

withSocket("an error loses no other message of its batch", ({ heard, post, pause }) => {
  post("a", "broken", "b");
  pause();
  assert.deepEqual(heard, ["a", "b"]);
  assert.equal(errors.splice(0).length, 1);
});
