// The languages that are highlighted, and the words that name them after three backticks.
// deno-lint-ignore-file texts/untranslated

/**
 * The title, Prism's grammars with the language's own as the last, and further words for the language.
 * @type {[string, string, string?][]}
 */
const ROWS = [
  ["Bash", "bash", "sh shell zsh console"],
  ["C", "clike c", "h"],
  ["C#", "clike csharp", "cs c#"],
  ["C++", "clike c cpp", "c++ cc hpp"],
  ["CSS", "css"],
  ["Diff", "diff", "patch"],
  ["Dockerfile", "docker", "dockerfile"],
  ["Go", "clike go", "golang"],
  ["HCL", "hcl", "terraform tf"],
  ["HTML", "markup", "html"],
  ["INI", "ini"],
  ["Java", "clike java"],
  ["JavaScript", "clike javascript", "js mjs node"],
  ["JSON", "json", "jsonc"],
  ["JSX", "markup clike javascript jsx"],
  ["Kotlin", "clike kotlin", "kt"],
  ["Lua", "lua"],
  ["Makefile", "makefile", "make"],
  ["PHP", "markup markup-templating php"],
  ["PowerShell", "powershell", "ps1"],
  ["Python", "python", "py python3"],
  ["Ruby", "clike ruby", "rb"],
  ["Rust", "rust", "rs"],
  ["SQL", "sql", "mysql postgresql psql sqlite"],
  ["Swift", "swift"],
  ["TOML", "toml"],
  ["TSX", "markup clike javascript jsx typescript tsx"],
  ["TypeScript", "clike javascript typescript", "ts"],
  ["XML", "markup", "xml svg"],
  ["YAML", "yaml", "yml"],
];

export const LANGUAGES = new Map(ROWS.flatMap(([title, list, words]) => {
  const grammars = list.split(" ");
  return [...grammars.slice(-1), ...words?.split(" ") ?? []].map((word) => [word, { title, grammars }]);
}));
