// The worker that runs Prism. It gets code and the names of grammars, and responds with runs of text and their kinds.
// The gateway serves this file unchanged.

/** @import { Run } from "./code.js" */
/** @typedef {string | { type: string, alias?: string | string[], content: string | Token | Token[] }} Token */

/** More spans would take the web app too long to draw. The rest of the code stays plain. */
const RUNS_MAX = 2_000;

/** The web app's kinds, and Prism's types of tokens for each. */
const KINDS = new Map(
  Object.entries({
    comment: "comment prolog doctype coord shebang",
    keyword: "keyword important atrule tag selector instruction directive",
    name: "function class-name builtin property key attr-name variable macro section table",
    value: "string number boolean char regex attr-value constant symbol null url datetime",
    inserted: "inserted",
    deleted: "deleted",
  }).flatMap(([kind, types]) => types.split(" ").map((type) => [type, kind])),
);

/**
 * @param {Token | Token[]} token
 * @param {string} outer The kind of the token around it.
 * @param {Run[]} runs
 */
function flatten(token, outer, runs) {
  if (Array.isArray(token)) {
    for (const one of token) flatten(one, outer, runs);
  } else if (typeof token === "string") {
    const kind = runs.length < RUNS_MAX ? outer : "";
    const last = runs.at(-1);
    if (last?.[0] === kind) last[1] += token;
    else runs.push([kind, token]);
  } else {
    const kinds = [token.type, token.alias ?? []].flat().map((type) => KINDS.get(type));
    flatten(token.content, kinds.find(Boolean) ?? outer, runs);
  }
  return runs;
}

const scope = /** @type {any} */ (globalThis);
scope.Prism = { manual: true, disableWorkerMessageHandler: true };

scope.onmessage = async (/** @type {MessageEvent<{ code: string, grammars: string[] }>} */ { data }) => {
  try {
    for (const name of ["core", ...data.grammars]) await import(`../vendor/prism/prism-${name}.min.js`);
    scope.postMessage("begun");
    const grammar = scope.Prism.languages[data.grammars[data.grammars.length - 1]];
    scope.postMessage(flatten(scope.Prism.tokenize(data.code, grammar), "", []));
  } catch {
    scope.postMessage("failed");
  }
};
