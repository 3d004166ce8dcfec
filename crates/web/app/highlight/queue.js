// Hands code to Prism, one block at a time. Prism runs in a worker, because some texts keep its regular expressions
// busy for seconds, and only a worker can be stopped.

/** @import { Run } from "./code.js" */

const WORK_MS_MAX = 2_000;
const ADDRESS = new URL("./prism.worker.js", import.meta.url).href;

/** The policy gives only this one address. */
const policy = /** @type {any} */ (globalThis).trustedTypes?.createPolicy("highlight", {
  createScriptURL: () => ADDRESS,
});

/** @type {Worker | undefined} */
let running;
/** @type {Promise<unknown>} */
let last = Promise.resolve();

/**
 * @param {string} code
 * @param {string[]} grammars
 * @returns {Promise<Run[] | undefined>}
 */
function work(code, grammars) {
  const worker = running ??= new Worker(policy?.createScriptURL("") ?? ADDRESS, { type: "module" });
  return new Promise((resolve) => {
    let timer = 0;
    const stop = (/** @type {Run[] | undefined} */ runs) => {
      worker.terminate();
      running = undefined;
      resolve(runs);
    };
    worker.onerror = () => stop(undefined);
    worker.onmessage = ({ data }) => {
      clearTimeout(timer);
      if (data === "begun") timer = setTimeout(() => stop([["", code]]), WORK_MS_MAX);
      // A worker remembers a failed import. A new one tries again.
      else if (data === "failed") stop(undefined);
      else resolve(data);
    };
    worker.postMessage({ code, grammars });
  });
}

/**
 * The runs of the code: a single plain one if it took too long, and undefined if Prism did not load.
 * @param {string} code
 * @param {string[]} grammars
 * @param {() => boolean} isWanted False once the code has left the screen.
 */
export function runsOf(code, grammars, isWanted) {
  const runs = last.then(() => isWanted() ? work(code, grammars) : undefined).catch(() => undefined);
  last = runs;
  return runs;
}
