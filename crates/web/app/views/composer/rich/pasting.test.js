import assert from "node:assert/strict";
import { keptInBlock } from "./pasting.js";

function pasted(marked, text) {
  const [value, at] = [marked.replace("|", ""), marked.indexOf("|")];
  const edit = keptInBlock(value, { from: at, to: at, text });
  return value.slice(0, edit.from) + edit.text + value.slice(edit.to);
}

Deno.test("a pasted fence stays inside its code block", () => {
  const readme = "run\n```sh\nls\n```\nend";
  assert.equal(pasted("```a```\n```\n|\n```", readme), `\`\`\`a\`\`\`\n\`\`\`\`\n${readme}\n\`\`\`\``);
  for (const marked of ["|```a```", "```a```|", "````\n|\n````"]) {
    assert.equal(pasted(marked, readme), marked.replace("|", readme));
  }
});
