//! Joins the web app's modules, so that the first screen needs one script and not one request for each module.
//!
//! The joined script holds the entry and all that it imports. Each module becomes a function that returns its exports.
//! A module that loads on demand is joined with its other imports, too. Two such scripts can hold the same module, and
//! only the first one runs it.
//!
//! This is no JavaScript parser. It reads what `deno fmt` writes, within the rules of docs/internals/web-app.md, and
//! refuses other forms of `import` and `export`.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

pub const ENTRY: &str = "main.js";

/// The only module that may use `await` at its top level. All later modules then have their texts.
const AWAITED: &str = "lib/language.js";

/// The object of the joined script that holds each module's exports under its path.
const TABLE: &str = "$modules";

/// The folder of the libraries, which stay modules of their own.
pub const VENDOR: &str = "vendor/";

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

/// The parsed modules of the web app, by path.
pub struct Modules<'a>(BTreeMap<&'a str, Module>);

/// One script while it is joined.
struct Script<'a> {
    /// The relative address of the web app's folder.
    root: String,
    text: String,
    /// The modules that it has, or can take from the entry's script.
    paths: BTreeSet<&'a str>,
    importers: Vec<&'a str>,
}

impl<'a> Modules<'a> {
    pub fn new(sources: impl IntoIterator<Item = (&'a str, &'a str)>) -> Result<Self, String> {
        let parsed = sources.into_iter().map(|(path, text)| Ok((path, parse(path, text)?)));
        parsed.collect::<Result<_, String>>().map(Self)
    }

    /// The scripts that a browser can ask for, by path: the entry, and each module that an `import()` names.
    pub fn scripts(&self) -> Result<BTreeMap<String, String>, String> {
        let mut entry = Script::new(ENTRY, BTreeSet::new());
        entry.text = format!("export const {TABLE} = {{}};\n");
        self.add(ENTRY, &mut entry)?;

        let mut scripts = BTreeMap::new();
        for (importer, module) in &self.0 {
            for path in demanded_by(importer, module).filter(|path| !path.starts_with(VENDOR)) {
                if let Entry::Vacant(place) = scripts.entry(path) {
                    let script = self.on_demand(importer, place.key(), &entry.paths)?;
                    place.insert(script);
                }
            }
        }
        scripts.insert(ENTRY.to_owned(), entry.text);
        Ok(scripts)
    }

    fn on_demand(&self, importer: &str, path: &str, joined: &BTreeSet<&str>) -> Result<String, String> {
        let module = self.0.get(path).ok_or_else(|| format!("{importer} -> {path}: the module is missing."))?;
        let exports = module.exports.join(", ");
        // The entry's script waits for this module, which must then not wait for that script.
        if importer == AWAITED {
            return Ok(format!("{}export {{ {exports} }};\n", module.body));
        }

        let mut script = Script::new(path, joined.clone());
        script.text = format!("import {{ {TABLE} }} from \"{}{ENTRY}\";\n", script.root);
        self.add(path, &mut script)?;
        Ok(format!("{}export const {{ {exports} }} = {TABLE}[\"{path}\"];\n", script.text))
    }

    fn add<'s>(&'s self, path: &'s str, script: &mut Script<'s>) -> Result<(), String> {
        if script.paths.contains(path) {
            return Ok(());
        }
        if path.starts_with(VENDOR) {
            script.add_library(path);
            return Ok(());
        }

        let refusal = |rule: &str| format!("{} -> {path}: {rule}.", script.importers.join(" -> "));
        if script.importers.contains(&path) {
            return Err(refusal("modules must not import each other in a circle"));
        }
        let module = self.0.get(path).ok_or_else(|| refusal("the module is missing"))?;

        script.importers.push(path);
        for import in &module.imports {
            self.add(&import.path, script)?;
        }
        script.importers.pop();

        script.add_module(path, module);
        Ok(())
    }
}

impl<'a> Script<'a> {
    fn new(path: &str, paths: BTreeSet<&'a str>) -> Self {
        let root = format!("./{}", "../".repeat(path.matches('/').count()));
        Self { root, text: String::new(), paths, importers: Vec::new() }
    }

    fn add_library(&mut self, path: &'a str) {
        let name = format!("$library{}", self.paths.len());
        let _ = writeln!(self.text, "import * as {name} from \"{}{path}\";\n{TABLE}[\"{path}\"] = {name};", self.root);
        self.paths.insert(path);
    }

    fn add_module(&mut self, path: &'a str, module: &Module) {
        let imports: String = module.imports.iter().map(from_table).collect();
        let body = relocated(&format!("{}{path}", self.root), &module.body);
        let exports = module.exports.join(", ");
        let start = if path == AWAITED { "await (async ()" } else { "(()" };
        let _ = writeln!(
            self.text,
            "{TABLE}[\"{path}\"] ??= {start} => {{\n{imports}{body}return {{ {exports} }};\n}})();"
        );
        self.paths.insert(path);
    }
}

/// The paths of the modules that this one loads with `import()`.
fn demanded_by(path: &str, module: &Module) -> impl Iterator<Item = String> {
    module.body.split("import(\"").skip(1).filter_map(|rest| resolve(path, rest.split_once('"')?.0))
}

fn from_table(import: &Import) -> String {
    let names = import.names.strip_prefix("* as ").map_or_else(|| import.names.replace(" as ", ": "), str::to_owned);
    format!("const {names} = {TABLE}[\"{}\"];\n", import.path)
}

/// Keeps relative addresses right when the module moves into a script, from which it has this address.
fn relocated(address: &str, body: &str) -> String {
    let folder = address.rfind('/').map_or("", |slash| &address[..=slash]);
    body.replace("import(\".", &format!("import(\"{folder}."))
        .replace("import.meta.url", &format!("new URL(\"{address}\", import.meta.url).href"))
}

fn parse(path: &str, text: &str) -> Result<Module, String> {
    let refusal = |line: &str| format!("{path}: `{line}` is not a form of import or export that the web app allows.");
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

/// The path that a relative address means. None if it leaves the web app's folder.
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
    use super::{BTreeMap, ENTRY, Modules};

    fn joined(files: &[(&str, &str)]) -> Result<BTreeMap<String, String>, String> {
        Modules::new(files.iter().copied())?.scripts()
    }

    const STATE: &str = "/**\n * A comment.\n */\nexport const count = /** @type {number} */ (1);\n\
        export async function load() {\n  // Later.\n  return import(\"../late/view.js\");\n}\n";
    const FILES: &[(&str, &str)] = &[
        (
            "main.js",
            "import {\n  count as n,\n} from \"./store/state.js\";\nimport * as all from \"./store/state.js\";",
        ),
        ("store/state.js", STATE),
        (
            "late/view.js",
            "import { count } from \"../store/state.js\";\nimport { a } from \"./a.js\";\nexport class View {}",
        ),
        ("late/a.js", "import { b } from \"../vendor/b.js\";\nexport const a = import(\"../store/state.js\");"),
    ];

    #[test]
    fn a_module_stands_once_and_before_its_importer() {
        let expected = r#"export const $modules = {};
$modules["store/state.js"] ??= (() => {
const count = (1);
async function load() {
return import("./store/../late/view.js");
}
return { count, load };
})();
$modules["main.js"] ??= (() => {
const { count: n, } = $modules["store/state.js"];
const all = $modules["store/state.js"];
return {  };
})();
"#;
        assert_eq!(joined(FILES).expect("modules")[ENTRY], expected);
    }

    #[test]
    fn a_late_module_comes_with_its_imports_and_shares_the_state_of_the_entry() {
        let scripts = joined(FILES).expect("modules");
        let expected = r#"import { $modules } from "./../main.js";
import * as $library2 from "./../vendor/b.js";
$modules["vendor/b.js"] = $library2;
$modules["late/a.js"] ??= (() => {
const { b } = $modules["vendor/b.js"];
const a = import("./../late/../store/state.js");
return { a };
})();
$modules["late/view.js"] ??= (() => {
const { count } = $modules["store/state.js"];
const { a } = $modules["late/a.js"];
class View {}
return { View };
})();
export const { View } = $modules["late/view.js"];
"#;
        assert_eq!(scripts["late/view.js"], expected);
        assert_eq!(Vec::from_iter(scripts.keys()), ["late/view.js", ENTRY, "store/state.js"]);

        let state = &scripts["store/state.js"];
        assert!(
            state.ends_with("main.js\";\nexport const { count, load } = $modules[\"store/state.js\"];\n"),
            "{state}"
        );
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
            let error = joined(files).expect_err("a refusal");
            assert!(error.contains(words), "{error}");
        }
    }
}
