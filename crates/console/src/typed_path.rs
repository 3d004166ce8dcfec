//! Paths as people type them. A shell expands `~` at the beginning of a word only, and nothing between single quotes.
//! `--dir=~/chat` and `--dir='$HOME/chat'` arrive here unexpanded, and would name a folder `~` or `$HOME`.

use crate::output::complain;
use clap::builder::{PathBufValueParser, TypedValueParser};
use std::ffi::OsString;
use std::path::{Component, Path, PathBuf};

/// The parser for every option that names a file or a folder.
pub fn typed_path() -> impl TypedValueParser<Value = PathBuf> {
    PathBufValueParser::new().try_map(expand_path)
}

/// Expands a path from another source than the command line, such as a variable. The error says how to write it.
pub fn expand_path(path: PathBuf) -> Result<PathBuf, String> {
    expand(path, |name| std::env::var_os(name))
}

/// Expands a leading `~`, `$NAME` or `${NAME}`. If the literal path already holds data, it is used unchanged.
fn expand(path: PathBuf, variable: impl Fn(&str) -> Option<OsString>) -> Result<PathBuf, String> {
    let mut parts = path.components();
    let first = parts.next();
    let unexpanded = parts.clone().find(|part| variable_of(part).is_some());
    let unexpanded =
        unexpanded.or(first.filter(|first| text_of(first).is_some_and(|text| text.len() > 1 && text.starts_with('~'))));
    if let Some(part) = unexpanded
        && !holds_something(&path)
    {
        let part = Path::new(&part).display();
        return Err(format!("only a leading ~ or variable is expanded, and not {part}; write the full path"));
    }
    let Some(first) = first else { return Ok(path) };
    let name = match text_of(&first) {
        Some("~") => "HOME",
        _ => match variable_of(&first) {
            Some(name) => name,
            None => return Ok(path),
        },
    };
    if holds_something(&path) {
        complain(format_args!(
            "lockstep: warning: using the existing {0}; ./{0} says the same without this warning",
            path.display()
        ));
        return Ok(path);
    }
    let folder = variable(name).filter(|folder| !folder.is_empty());
    let folder =
        folder.ok_or_else(|| format!("the variable {name} is not set; ./{} names a folder here", path.display()))?;
    Ok(Path::new(&folder).join(parts.as_path()))
}

fn text_of<'a>(part: &Component<'a>) -> Option<&'a str> {
    match part {
        Component::Normal(part) => part.to_str(),
        _ => None,
    }
}

/// The name in `$NAME` or `${NAME}`.
fn variable_of<'a>(part: &Component<'a>) -> Option<&'a str> {
    let name = text_of(part)?.strip_prefix('$')?;
    let name = name.strip_prefix('{').and_then(|name| name.strip_suffix('}')).unwrap_or(name);
    let is_name = name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_');
    is_name.then_some(name)
}

/// Whether it is a file, or a folder that is not empty.
fn holds_something(path: &Path) -> bool {
    std::fs::read_dir(path).map_or_else(|_| path.exists(), |mut entries| entries.next().is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed(path: &str) -> Result<PathBuf, String> {
        expand(path.into(), |name| (name == "HOME").then(|| "/people/ada".into()))
    }

    #[test]
    fn a_home_that_no_shell_expanded_is_expanded_here() {
        for path in ["~/chat", "$HOME/chat", "${HOME}/chat", "~//chat"] {
            assert_eq!(typed(path), Ok("/people/ada/chat".into()), "{path}");
        }
        assert_eq!(typed("~"), Ok("/people/ada".into()));
        for path in ["chat", "./~/chat", "$5/chat", "../~", ""] {
            assert_eq!(typed(path), Ok(path.into()), "{path} is a name like any other");
        }
        for (path, part) in [("/x/$HOME/chat", "$HOME"), ("~bob/chat", "~bob"), ("data/${USER}", "${USER}")] {
            assert!(typed(path).is_err_and(|why| why.contains(&format!("not {part};"))), "{path}");
        }
        assert!(typed("$DATA/chat").is_err_and(|why| why.starts_with("the variable DATA is not set")));
    }

    #[test]
    fn existing_data_under_a_literal_name_is_still_used() {
        let dir = tempfile::tempdir().expect("a directory");
        let literal = dir.path().join("~");
        std::fs::create_dir(&literal).expect("made");
        assert!(!holds_something(&literal), "an empty folder holds nothing");
        std::fs::write(literal.join("secret"), "x").expect("written");
        assert!(holds_something(&literal) && holds_something(&literal.join("secret")));
        assert!(!holds_something(&dir.path().join("$HOME")));
    }
}
