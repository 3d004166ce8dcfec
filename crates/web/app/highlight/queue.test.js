import assert from "node:assert/strict";
import { test } from "node:test";

test("a worker that does not finish is stopped, and the next code gets a new one", async () => {
  const real = { Worker, setTimeout };
  let stopped = 0;
  globalThis.setTimeout = (work) => real.setTimeout(work);
  globalThis.Worker = class {
    terminate = () => stopped += 1;
    postMessage({ code }) {
      this.onmessage({ data: "begun" });
      if (code !== "endless") this.onmessage({ data: [["value", code]] });
    }
  };
  try {
    const { runsOf } = await import("./queue.js");
    const runs = await Promise.all(["endless", "gone", "1"].map((code) => runsOf(code, [], () => code !== "gone")));
    assert.deepEqual([runs, stopped], [[[["", "endless"]], undefined, [["value", "1"]]], 1]);
  } finally {
    Object.assign(globalThis, real);
  }
});
