//! Parses each `lockstep` command that the docs print, with the program's own definition of its command line.
//!
//! A command in a code block must be complete. A code span may also just name a command or a flag.

use super::nothing_found;
use super::page::{Page, pages};
use clap::Command;
use clap::error::ErrorKind;

/// The words that end a command in a shell.
const OPERATORS: &[&str] = &["|", "||", "&&", "&", ";", "<", ">", ">>", "2>&1"];

/// Whether a word has the form of a command's name or of a flag.
fn is_name(word: &str) -> bool {
    !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c == '-')
}

/// Whether a word is the installed or the built program. `/var/lib/lockstep` is a folder.
fn is_the_program(word: &str) -> bool {
    word == "lockstep"
        || word.ends_with("/bin/lockstep")
        || (word.starts_with("target/") && word.ends_with("/lockstep"))
}

/// Replaces each `$(...)` with one word.
fn without_substitutions(line: &str) -> String {
    let parts = line.split_once("$(").and_then(|(before, rest)| Some((before, rest.split_once(')')?.1)));
    parts.map_or_else(|| line.to_owned(), |(before, after)| format!("{before}1{}", without_substitutions(after)))
}

/// The arguments of each call of the program in a line of a shell. Any words may precede the program, such as `sudo`.
fn calls(line: &str) -> Vec<Vec<String>> {
    // Quotes do not pair up in some lines of output, and in a wrong command. Such a line is still checked.
    let line = without_substitutions(line);
    let words = shlex::split(&line).unwrap_or_else(|| line.split_whitespace().map(str::to_owned).collect());
    let mut found = Vec::new();
    for words in words.split(|word| OPERATORS.contains(&word.as_str())) {
        let is_cargo_run =
            words.windows(2).any(|pair| pair == ["cargo", "run"]) && !words.iter().any(|word| word == "-p");
        let is_program = |word: &str| is_the_program(word) || (is_cargo_run && word == "--");
        if let Some(at) = words.windows(2).position(|pair| is_program(&pair[0]) && is_name(&pair[1])) {
            found.push(words[at + 1..].to_vec());
        }
        let scripts = words.windows(3).filter(|three| three[0].ends_with("sh") && three[1] == "-c");
        found.extend(scripts.flat_map(|three| calls(&three[2])));
    }
    found
}

/// A placeholder such as `ID` may stand for a number.
fn parse(program: &Command, arguments: &[String]) -> Result<(), String> {
    let try_with = |number: Option<&str>| {
        let is_placeholder = |word: &str| !word.is_empty() && word.chars().all(|c| c.is_ascii_uppercase());
        let words = arguments.iter().map(|word| if is_placeholder(word) { number.unwrap_or(word) } else { word });
        match program.clone().try_get_matches_from(["lockstep"].into_iter().chain(words)) {
            Err(error) if !matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion) => {
                Err(error.to_string().lines().next().unwrap_or_default().to_owned())
            }
            _ => Ok(()),
        }
    };
    try_with(None).or_else(|error| try_with(Some("1")).map_err(|_| error))
}

fn has_flag(command: &Command, word: &str) -> bool {
    word.strip_prefix("--").is_some_and(|name| command.get_arguments().any(|flag| flag.get_long() == Some(name)))
}

fn has_flag_anywhere(command: &Command, word: &str) -> bool {
    has_flag(command, word) || command.get_subcommands().any(|command| has_flag_anywhere(command, word))
}

/// Whether the words are the name of a command, followed by flags of this command.
fn only_names(command: &Command, words: &[String]) -> bool {
    match words.first().and_then(|word| command.find_subcommand(word)) {
        Some(command) => only_names(command, &words[1..]),
        None => words.iter().all(|word| has_flag(command, word)),
    }
}

/// The calls in a code span. The span may leave out the program, as in `user add` and `restore --sign-out`.
fn calls_in_span(program: &Command, span: &str) -> Vec<Vec<String>> {
    let mut words = span.split(' ');
    let is_short = match (words.next().and_then(|word| program.find_subcommand(word)), words.next()) {
        (Some(command), Some(next)) => next.starts_with("--") || (command.has_subcommands() && is_name(next)),
        _ => false,
    };
    if is_short { calls(&format!("lockstep {span}")) } else { calls(span) }
}

/// The result for each command and flag that the page prints.
fn check(page: &Page) -> Vec<Result<(), String>> {
    let mut program = lockstep::cli::command();
    program.build();
    let parse = |call: &[String]| parse(&program, call).map_err(|error| format!("{}: {error}", call.join(" ")));
    let mut results = Vec::new();
    for block in &page.blocks {
        results.extend(block.replace("\\\n", " ").lines().flat_map(calls).map(|call| parse(&call)));
    }
    for span in &page.spans {
        let calls = calls_in_span(&program, span);
        results.extend(calls.iter().map(|call| if only_names(&program, call) { Ok(()) } else { parse(call) }));
        if span.starts_with("--") && !span.starts_with("-- ") {
            let flags = span.split([' ', '=']).filter(|word| word.starts_with("--"));
            results.extend(flags.map(|flag| match has_flag_anywhere(&program, flag) {
                true => Ok(()),
                false => Err(format!("{flag}: no command has this flag. For another program, name that program, too")),
            }));
        }
    }
    results
}

#[test]
fn every_printed_command_parses() {
    let is_checked = |page: &&Page| {
        ["README.md", "CONTRIBUTING.md"].contains(&page.path.as_str())
            || (page.path.starts_with("docs/") && !page.is_generated())
    };
    let (mut findings, mut checked) = (Vec::new(), 0);
    for page in pages().iter().filter(is_checked) {
        let results = check(page);
        checked += results.len();
        findings.extend(results.into_iter().filter_map(Result::err).map(|error| format!("{}: {error}", page.path)));
    }
    nothing_found("The program refuses these commands:", &findings);
    assert!(checked > 200, "only {checked} commands were found");
}

#[test]
fn a_wrong_command_is_found_however_it_is_printed() {
    for (text, right, wrong) in [
        ("    sudo lockstep WORD --config FILE  # on one machine", "upgrade", "upgrad"),
        ("    A=1 target/debug/lockstep history WORD | head", "general", ""),
        ("    true && lockstep bench \\\n      --clients WORD > report", "8", "many"),
        ("    cargo run --locked -- bench WORD 1", "--clients", "--client"),
        ("    docker compose exec gateway-1 lockstep WORD", "status", "state"),
        ("    ExecStart=/bin/sh -c 'lockstep backup $(date +%F).backup WORD a.toml'", "--config", "--settings"),
        ("1. Run:\n\n   ```sh\n   lockstep drain WORD --config FILE\n   ```", "ID", "three"),
        ("Run `lockstep WORD`.", "post", "send"),
        ("| a |\n| --- |\n| `lockstep post WORD` |", "--thread", "--watch"),
        ("Run `lockstep react ID WORD`.", "tada", ""),
        ("Run `user WORD`.", "add", "create"),
        ("Add `WORD 3`.", "--level", "--strength"),
    ] {
        let results = |word| check(&Page::new("README.md", &text.replace("WORD", word)));
        assert_eq!(results(right), [Ok(())], "{text}");
        assert!(matches!(results(wrong)[..], [Err(_)]), "{text} passes with {wrong:?}");
    }
}
