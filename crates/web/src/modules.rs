//! Joins the page's modules, so that the first screen needs one script and not one request for each module.
//!
//! The joined script holds the entry and all that it imports. Each module becomes a function that returns its exports.
//! A module that loads on demand stays a module, and takes its imports from the joined script.
//!
//! This is no JavaScript parser. It reads what `deno fmt` writes, within the rules of docs/internals/page.md, and
//! refuses other forms of `import` and `export`.

use std::collections::BTreeSet;
use std::fmt::Write as _;

pub const ENTRY: &str = "main.js";

/// The only module that may use `await` at its top level. All later modules then have their texts.
const AWAITED: &str = "lib/language.js";

/// The object of the joined script that holds each module's exports under its path.
const TABLE: &str = "$modules";

/// Gives the text of the module with a path.
pub type Sources<'a> = &'a dyn Fn(&str) -> Option<&'a str>;

struct Import {
    /// `{ a, b as c }` or `* as name`.
    names: String,
    path: String,
}

#[derive(Default)]
struct Module {
    imports: Vec<Import>,
    exports: Vec<String>,
    /// Without imports, comments, indentation and the word `export`.
    body: String,
}

/// The joined script, and the paths of its modules.
pub struct Joined {
    pub script: String,
    pub paths: BTreeSet<String>,
}

pub fn join(sources: Sources<'_>) -> Result<Joined, String> {
    let mut joined = Joined { script: format!("export const {TABLE} = {{}};\n"), paths: BTreeSet::new() };
    add(ENTRY, sources, &mut Vec::new(), &mut joined)?;
    Ok(joined)
}

fn add(path: &str, sources: Sources<'_>, importers: &mut Vec<String>, joined: &mut Joined) -> Result<(), String> {
    if joined.paths.contains(path) {
        return Ok(());
    }
    if importers.iter().any(|importer| importer == path) {
        return Err(format!("{} -> {path}: modules must not import each other in a circle.", importers.join(" -> ")));
    }
    let text = sources(path).ok_or_else(|| format!("{} -> {path}: the module is missing.", importers.join(" -> ")))?;
    let module = parse(path, text)?;
    importers.push(path.to_owned());
    for import in &module.imports {
        add(&import.path, sources, importers, joined)?;
    }
    importers.pop();
    let imports: String = module.imports.iter().map(from_table).collect();
    let body = relocated(path, &module.body);
    let exports = module.exports.join(", ");
    let start = if path == AWAITED { "await (async ()" } else { "(()" };
    let _ =
        writeln!(joined.script, "{TABLE}[\"{path}\"] = {start} => {{\n{imports}{body}return {{ {exports} }};\n}})();");
    joined.paths.insert(path.to_owned());
    Ok(())
}

/// A module as a browser gets it when it asks for the module's own path.
pub fn on_demand(path: &str, text: &str, joined: &Joined) -> Result<String, String> {
    let module = parse(path, text)?;
    let root = format!("./{}", "../".repeat(path.matches('/').count()));
    let mut script = format!("import {{ {TABLE} }} from \"{root}{ENTRY}\";\n");
    let exports = module.exports.join(", ");
    if joined.paths.contains(path) {
        // A second copy would have a second state.
        return Ok(format!("{script}export const {{ {exports} }} = {TABLE}[\"{path}\"];\n"));
    }
    // The joined script may wait for such a module, which must then not wait for the script.
    if module.imports.is_empty() {
        script.clear();
    }
    for import in &module.imports {
        if joined.paths.contains(&import.path) {
            script += &from_table(import);
        } else {
            let _ = writeln!(script, "import {} from \"{root}{}\";", import.names, import.path);
        }
    }
    Ok(format!("{script}{}export {{ {exports} }};\n", module.body))
}

/// The paths of the modules that this one loads with `import()`.
pub fn demanded_by(path: &str, text: &str) -> Vec<String> {
    let code = code_lines(text).concat();
    code.split("import(\"").skip(1).filter_map(|rest| resolve(path, rest.split_once('"')?.0)).collect()
}

fn from_table(import: &Import) -> String {
    let names = import.names.strip_prefix("* as ").map_or_else(|| import.names.replace(" as ", ": "), str::to_owned);
    format!("const {names} = {TABLE}[\"{}\"];\n", import.path)
}

/// Keeps relative addresses right when the module moves into the joined script.
fn relocated(path: &str, body: &str) -> String {
    let folder = path.rfind('/').map_or("", |slash| &path[..=slash]);
    body.replace("import(\".", &format!("import(\"./{folder}."))
        .replace("import.meta.url", &format!("new URL(\"{path}\", import.meta.url).href"))
}

fn parse(path: &str, text: &str) -> Result<Module, String> {
    let refusal = |line: &str| format!("{path}: `{line}` is not a form of import or export that the page allows.");
    let mut module = Module::default();
    let mut lines = code_lines(text).into_iter();
    while let Some(mut line) = lines.next() {
        if line.starts_with("import ") {
            while !line.ends_with(';') {
                line += &format!(" {}", lines.next().ok_or_else(|| refusal(&line))?);
            }
            module.imports.push(import(path, &line).ok_or_else(|| refusal(&line))?);
            continue;
        }
        let declaration = line.strip_prefix("export ");
        if let Some(declaration) = declaration {
            module.exports.push(declared_name(declaration).ok_or_else(|| refusal(&line))?.to_owned());
        }
        module.body += declaration.unwrap_or(&line);
        module.body.push('\n');
    }
    Ok(module)
}

fn import(importer: &str, statement: &str) -> Option<Import> {
    let rest = statement.strip_prefix("import ")?.strip_suffix("\";")?;
    let (names, address) = rest.strip_prefix('"').map(|bare| ("{}", bare)).or_else(|| rest.split_once(" from \""))?;
    let is_allowed = names.starts_with(['{', '*']) && address.starts_with('.');
    is_allowed.then_some(Import { names: names.to_owned(), path: resolve(importer, address)? })
}

/// The path that a relative address means. None if it leaves the page's folder.
pub fn resolve(importer: &str, address: &str) -> Option<String> {
    let mut steps: Vec<_> = importer.split('/').collect();
    steps.pop();
    for step in address.split('/').filter(|step| *step != ".") {
        if step == ".." {
            steps.pop()?;
        } else {
            steps.push(step);
        }
    }
    Some(steps.join("/"))
}

/// `let` is missing on purpose: importers get a copy of the value, and would not see a later assignment.
fn declared_name(declaration: &str) -> Option<&str> {
    let kinds = ["const ", "class ", "function ", "function* ", "async function ", "async function* "];
    let rest = kinds.iter().find_map(|kind| declaration.strip_prefix(kind))?;
    rest.split(|sign: char| !sign.is_alphanumeric() && !"_$".contains(sign)).next().filter(|name| !name.is_empty())
}

/// The lines without indentation, without the comments that begin a line, and without type casts.
pub fn code_lines(text: &str) -> Vec<String> {
    let mut lines = Vec::new();
    let mut is_in_comment = false;
    for mut line in text.lines().map(str::trim) {
        if is_in_comment || line.starts_with("/*") {
            let rest = line.split_once("*/").map(|(_, rest)| rest.trim());
            is_in_comment = rest.is_none();
            line = rest.unwrap_or("");
        }
        if !line.is_empty() && !line.starts_with("//") {
            lines.push(without_casts(line));
        }
    }
    lines
}

fn without_casts(mut line: &str) -> String {
    let mut code = String::new();
    while let Some((before, after)) =
        line.split_once("/** @").and_then(|(before, rest)| Some((before, rest.split_once("*/")?.1)))
    {
        code += before;
        line = after.trim_start();
    }
    code + line
}

#[cfg(test)]
mod tests {
    use super::{Joined, join, on_demand};

    fn joined(files: &'static [(&str, &str)]) -> Result<Joined, String> {
        join(&|path| files.iter().find(|file| file.0 == path).map(|file| file.1))
    }

    const STATE: &str = "/**\n * A comment.\n */\nexport const count = /** @type {number} */ (1);\n\
        export async function load() {\n  // Later.\n  return import(\"../late/view.js\");\n}\n";
    const FILES: &[(&str, &str)] = &[
        (
            "main.js",
            "import {\n  count as n,\n} from \"./store/state.js\";\nimport * as all from \"./store/state.js\";",
        ),
        ("store/state.js", STATE),
    ];

    #[test]
    fn a_module_stands_once_and_before_its_importer() {
        let expected = r#"export const $modules = {};
$modules["store/state.js"] = (() => {
const count = (1);
async function load() {
return import("./store/../late/view.js");
}
return { count, load };
})();
$modules["main.js"] = (() => {
const { count: n, } = $modules["store/state.js"];
const all = $modules["store/state.js"];
return {  };
})();
"#;
        assert_eq!(joined(FILES).expect("modules").script, expected);
    }

    #[test]
    fn a_late_module_shares_the_state_of_the_joined_script() {
        let joined = joined(FILES).expect("modules");
        let view = "import { count } from \"../store/state.js\";\nimport { a } from \"./a.js\";\nexport class View {}";
        let expected = r#"import { $modules } from "./../main.js";
const { count } = $modules["store/state.js"];
import { a } from "./../late/a.js";
class View {}
export { View };
"#;
        assert_eq!(on_demand("late/view.js", view, &joined).as_deref(), Ok(expected));
        let state = on_demand("store/state.js", STATE, &joined).expect("a module");
        assert!(state.ends_with("export const { count, load } = $modules[\"store/state.js\"];\n"), "{state}");
    }

    #[test]
    fn what_would_behave_differently_is_refused() {
        let refused: [(&'static [(&str, &str)], &str); 5] = [
            (&[("main.js", "export let a = 1;")], "`export let a = 1;`"),
            (&[("main.js", "export default 1;")], "`export default 1;`"),
            (&[("main.js", "import { a } from \"../a.js\";")], "not a form"),
            (&[("main.js", "import \"./a.js\";")], "main.js -> a.js: the module is missing"),
            (&[("main.js", "import \"./a.js\";"), ("a.js", "import \"./main.js\";")], "circle"),
        ];
        for (files, words) in refused {
            let error = joined(files).err().expect("a refusal");
            assert!(error.contains(words), "{error}");
        }
    }
}
