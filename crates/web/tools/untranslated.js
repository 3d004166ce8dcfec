// Two lints for the web app. `texts/untranslated` finds literals that look like text for people outside `t` and its
// relatives. `texts/call` checks that such a call has plain texts, and a value for each placeholder and tag.

/** The positions of the texts among the arguments. The values follow them. */
const CALLS = new Map([["t", [0]], ["rich", [0]], ["plural", [1, 2]], ["richPlural", [1, 2]]]);
/** The service worker cannot import, and shows only the gateway's texts. */
const SKIPPED = /\/vendor\/|\.test\.js$|[/.]worker\.js$|\/lib\/icons\.js$/;

const SHOWN = /^(label|title|hint|placeholder|alt|aria-(label|description|valuetext|roledescription))$/;
const HIDDEN =
  /^(class(es)?|\w*Class(es)?|keys|rel|d|style|transform|viewBox|autocomplete|testid|data-.*|aria-keyshortcuts)$/;
const HIDDEN_CALL = /^(querySelector(All)?|closest|matches|matchMedia|RegExp|setProperty)$/;
const NAME = /^(Lockstep|Slack|Edge|Opera|Firefox|Chrome|Safari|Linux)$/;
const KEY = /^(Enter|Escape|Tab|Home|End|Backspace|Delete|Shift|Control|Alt|Meta|Space|Process|Dead)$/;
const CAPITALIZED = /(^|[\s(“"])[A-Z][a-z]+(?![\w/]|-[A-Z])/;
/** A template has § for each of its expressions. */
const WORDS = /(^|\s)[a-z]{2,}[,.:]? [a-z§\d(“]|[§\d][,.:)]? \(?[a-z]{2,}(?![\w=(-])|^ [a-z]{2,}|(^|\s)[a-z]{2,} $/;
const PASSING = /^(ConditionalExpression|LogicalExpression|TemplateLiteral|ArrayExpression)$/;

const nameOf = (node) => node?.name ?? node?.property?.name ?? node?.value;
const isSame = (a, b) => a?.range[0] === b.range[0] && a?.range[1] === b.range[1];
const isPage = ({ filename }) => /(^|\/)app\//.test(filename) && !SKIPPED.test(filename);

/** The outermost expression that only hands the literal on. */
function outermost(node) {
  const { parent } = node;
  const passes = (PASSING.test(parent.type) && !isSame(parent.test, node)) || parent.operator === "+";
  return passes ? outermost(parent) : node;
}

function isUntranslated(literal, text) {
  if (!/[A-Za-z]{2}/.test(text) || NAME.test(text)) return false;
  const node = outermost(literal);
  const { parent } = node;
  const called = String(nameOf(parent.callee));
  const position = parent.arguments?.findIndex((argument) => isSame(argument, node));
  const name = String(nameOf(parent.key ?? parent.id ?? (/^Assignment/.test(parent.type) ? parent.left : null)));
  if (CALLS.get(called)?.includes(position) || isSame(parent.key, node)) return false;
  if (HIDDEN.test(name) || HIDDEN_CALL.test(called) || nameOf(parent.callee?.object) === "console") return false;
  if (SHOWN.test(name) || (called === "h" && position > 1)) return true;
  const isCompared = /^(BinaryExpression|SwitchCase|MemberExpression)$/.test(parent.type) || name === "key";
  return !(isCompared && KEY.test(text)) && (CAPITALIZED.test(text) || WORDS.test(text));
}

function faultOfCall({ callee, arguments: given }) {
  const positions = CALLS.get(callee.name);
  if (!positions) return;
  const texts = positions.map((at) => given[at]?.type === "Literal" && given[at].value);
  if (!texts.every((text) => typeof text === "string")) return "The text must be a plain literal.";
  const tags = [...texts.join().matchAll(/<\/(\w+)>/g)];
  if (tags.length && !callee.name.startsWith("rich")) return "A text with tags needs `rich` or `richPlural`.";
  const values = given[positions.at(-1) + 1];
  if (values && (values.type !== "ObjectExpression" || values.properties.some(({ key }) => !key))) return;
  const names = [positions.length > 1 && "count", ...(values?.properties ?? []).map(({ key }) => nameOf(key))];
  const missing = [...texts.join().matchAll(/\{(\w+)\}/g), ...tags].find(([, name]) => !names.includes(name));
  return missing && `${missing[0]} has no value.`;
}

function untranslated(context) {
  const check = (node, text) =>
    isUntranslated(node, text) && context.report({ node, message: `Untranslated text: ${JSON.stringify(text)}` });
  return {
    Literal: (node) => typeof node.value === "string" && check(node, node.value),
    TemplateLiteral: (node) =>
      node.parent.type === "TaggedTemplateExpression" || check(node, node.quasis.map(({ raw }) => raw).join("§")),
  };
}

const call = (context) => ({
  CallExpression(node) {
    const message = faultOfCall(node);
    if (message) context.report({ node, message });
  },
});

const rule = (visit) => ({ create: (context) => isPage(context) ? visit(context) : {} });

export default { name: "texts", rules: { untranslated: rule(untranslated), call: rule(call) } };
