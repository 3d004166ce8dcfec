import assert from "node:assert/strict";
import { eachSeed, randomOf } from "../../../../tools/seeds.js";
import { escape, isInCodeBlock } from "../../../text/escape.js";
import { parse } from "../../../text/parse.js";
import { BOLD, ITALIC, STRUCK } from "../../../text/parts.js";
import { TextSelection } from "../../../vendor/prosemirror/prosemirror.js";
import { breakLine, join, replace, toggleMark, typeFence, unformat } from "./changes.js";
import { stateOf, Steps } from "./history.js";
import { read } from "./read.js";
import { select, selectedIn, settle } from "./settle.js";
import { textOf } from "./write.js";

const namer = ({ text, target }) => ["ada", "general", "tada"].includes(target) ? { label: `${text}!` } : undefined;

const WORDS = ["a", "word", "Zoë", "日本", "😀", "@ada", "@bob", "#general", ":tada:", "https://a.example/x_y", "1"];
const SIGNS = ["*", "**", "***", "_", "~", "~~", "`", "``", "[", "](https://b.example)", "<", ">", "&amp;", "<@ada>"];
const RARE = [
  "\n",
  "\n\n",
  "\n> ",
  "\n- ",
  "\n  2. ",
  "\n>",
  "\t",
  "\u200b",
  "\u034f",
  "\ufe00",
  "\u00a0",
  "\\",
  ".",
  ")",
  "-",
];
const FENCES = ["```", "\n```\n", "\n```js\n", "````"];

function randomText(random, rare = [...RARE, ...FENCES]) {
  const pick = (list) => list[random(list.length)];
  const part = (depth) => {
    const sign = pick(["*", "_", "~", "`", "**"]);
    if (depth < 3 && !random(4)) return `${sign}${part(depth + 1)}${random(2) ? ` ${part(depth + 1)}` : ""}${sign}`;
    if (depth < 3 && !random(15)) return `[${part(depth + 1)}](https://c.example/)`;
    return pick(pick([WORDS, WORDS, WORDS, SIGNS, rare]));
  };
  return Array.from({ length: random(20) }, () => part(0) + (random(3) ? " " : "")).join("");
}

/** Makes changes as the editor does, without a view. */
class Writer {
  constructor(text = "") {
    this.state = stateOf(read(text, namer));
    this.steps = new Steps();
    this.run((tr) => select(tr, [text.length, text.length]));
  }

  run(change, isTyped = false) {
    const tr = this.state.tr.setTime(1);
    change(tr, namer);
    if (isTyped) this.steps.typed(this.state, tr, false);
    else if (tr.docChanged) this.steps.alone(tr);
    if (tr.docChanged) settle(tr, namer);
    this.state = this.state.apply(tr);
    this.state.doc.check();
    return this;
  }

  type(text) {
    for (const key of text) this.run((tr) => key === "\n" ? breakLine(tr) : typeFence(tr.insertText(key), namer), true);
    return this;
  }

  travel(isBack) {
    this.state = this.steps.travel(this.state, isBack);
    return this.text;
  }

  toggle(mark) {
    return this.run((tr) => toggleMark(tr, mark));
  }

  get text() {
    return textOf(this.state.doc);
  }

  get shown() {
    return this.state.doc.toString();
  }
}

Deno.test("a text that is read and written again keeps each byte", () =>
  eachSeed(2_000, (seed) => {
    const text = randomText(randomOf(seed));
    const doc = read(text, namer);
    doc.check();
    return Promise.resolve(assert.equal(textOf(doc), text));
  }));

Deno.test("a typed line is stored as it was typed", () =>
  eachSeed(300, (seed) => {
    const text = randomText(randomOf(seed), ["- ", "> ", ".", "\\"]).replace(/`{3,}/g, "`");
    return Promise.resolve(assert.equal(new Writer().type(text).text, text));
  }));

Deno.test("after any keys and buttons, readers see the emphasis that the field shows", () =>
  eachSeed(300, (seed) => {
    const random = randomOf(seed);
    const writer = new Writer("one two three");
    const place = () => writer.state.doc.resolve(random(writer.state.doc.content.size));
    const steps = [
      () => writer.type(["a", "b c", " ", "de ", "\n"][random(5)]),
      () => writer.toggle(["bold", "italic", "struck"][random(3)]),
      () => writer.run((tr) => tr.setSelection(TextSelection.between(place(), place()))),
      () => writer.run((tr) => join(tr, !random(2))),
    ];
    for (let step = 0; step < 30; step += 1) steps[random(steps.length)]();
    const letters = (text, style) => [...text.replace(/[\s\u200b]/g, "")].map((letter) => letter + style);
    const shown = [];
    writer.state.doc.descendants(({ text = "", marks }) => {
      const styles = marks.map(({ type }) => ({ bold: BOLD, italic: ITALIC, struck: STRUCK })[type.name] ?? 0);
      shown.push(...letters(text, styles.reduce((sum, style) => sum + style, 0)));
    });
    const seen = parse(escape(writer.text)).flatMap(({ spans }) =>
      spans.flatMap((one) => letters(one.text, one.style))
    );
    return Promise.resolve(assert.deepEqual(seen, shown, JSON.stringify(writer.text)));
  }));

Deno.test("typed markup turns into formats, and technical text comes back", () => {
  const shown = (text) => new Writer().type(text).shown;
  assert.equal(shown("*a* `b` [c](https://d.example) e"), 'doc(line(bold("a"), " ", code("b"), " ", link("c"), " e"))');
  assert.equal(shown("_private_name"), 'doc(line("_private_name"))');
  assert.equal(shown("@ada"), 'doc(line("@ada"))');
  assert.equal(shown("@ada :tada:"), 'doc(line(name, " ", name))');
  assert.equal(shown("```js\nlet *a*"), 'doc(fence("let *a*"), line)');
});

Deno.test("lists, quotes and code blocks go on and end", () => {
  const text = (keys) => new Writer().type(keys).text;
  assert.equal(text("1. a\nb\n\nc"), "1. a\n2. b\nc");
  assert.equal(text("> - a\n\nb\n\nc"), "> - a\n> b\nc");
  assert.equal(text("```\nls"), "```\nls\n```");
  assert.equal(text("```\nls\n```\ndone"), "```\nls\n```\ndone");
  assert.equal(text("```ls``` now"), "```ls``` now");
});

Deno.test("a format key works across blanks, and inside a word", () => {
  assert.equal(new Writer().toggle("bold").type("hi @ada and ").toggle("bold").type("b").text, "*hi @ada and* b");
  assert.equal(new Writer("un").toggle("italic").type("do").text, "un\u200b_do_");
});

Deno.test("Backspace brings the signs back, and readers see them", () => {
  for (const keys of ["so *bold*", "- ", "> ", "12. "]) {
    const { text } = new Writer().type(keys).run(unformat).type(" x");
    const [{ kind, quoted, spans }] = parse(text);
    assert.deepEqual([kind, quoted, spans.map((one) => one.text.replace("\u034f", ""))], ["line", false, [
      `${keys} x`,
    ]]);
  }
  assert.equal(new Writer().type("`a`").run(unformat).text, "`a");
});

Deno.test("a paste over half of a format leaves no sign behind", () => {
  const writer = new Writer("*one two* three").run((tr) => select(tr, [5, 15]));
  const [from, to] = selectedIn(writer.state);
  assert.equal(writer.run((tr) => replace(tr, { from, to, text: "x" }, namer)).text, "*one* x");
});

Deno.test("inline code holds backticks", () => {
  for (const code of ["echo `date`", "`a` b", "`", "a ``` b"]) {
    const { text, state } = new Writer().toggle("code").type(code).toggle("code").type(" now");
    const spans = parse(text)[0].spans.filter(({ kind }) => kind === "code");
    assert.equal(state.doc.textContent.replaceAll("\u200b", ""), `${code} now`);
    assert.equal(spans.map((one) => one.text.trim()).join(""), code);
    assert.ok(!isInCodeBlock(text), text);
  }
});

Deno.test("undo takes back one word or one paste", () => {
  const writer = new Writer().type("Ask @ada *now*. Go");
  writer.run((tr) => replace(tr, { from: 18, to: 18, text: " a\n- b" }, namer)).type("c");
  const steps = ["Ask @ada *now*. Go a\n- b", "Ask @ada *now*. Go", "Ask @ada *now*. ", "Ask @ada ", "Ask ", ""];
  assert.deepEqual(steps.map(() => writer.travel(true)), steps);
  assert.deepEqual([writer.travel(false), writer.travel(false)], ["Ask ", "Ask @ada "]);
});

Deno.test("a name that arrives late is no step of undo", () => {
  const writer = new Writer().type("@bob hi");
  const { tr } = writer.state;
  assert.ok(writer.steps.late(tr) && settle(tr, () => ({ label: "@Bob" })));
  writer.state = writer.state.apply(tr);
  assert.deepEqual([writer.travel(true), writer.travel(true)], ["@bob ", ""]);
});
