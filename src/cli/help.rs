//! The help of the program: its commands, grouped by task, and wrapped to the terminal.
//!
//! clap lists commands under one heading only, so this file writes the list itself.

use clap::Command;
use clap::error::ErrorKind;
use lockstep_console::output;
use std::ffi::OsString;
use terminal_size::{Width, terminal_size};

/// Longer lines are hard to read, even on a wide terminal.
pub(super) const COLUMNS_MAX: usize = 100;
/// Below this width clap's help overflows the terminal: clap does not wrap usage lines, and long flags leave no room.
const NARROW: usize = 64;

/// The commands of one task.
#[derive(Debug)]
pub struct Group {
    pub title: &'static str,
    pub names: &'static [&'static str],
}

/// A test checks that each command that is not hidden is in exactly one group.
pub const GROUPS: &[Group] = &[
    Group { title: "Run a server", names: &["serve", "service", "join-code", "join", "set", "renew"] },
    Group { title: "Start a cluster", names: &["demo", "init", "node", "gateway"] },
    Group { title: "Write messages", names: &["post", "edit", "delete", "move", "react", "star"] },
    Group { title: "Read messages", names: &["inbox", "history", "replies", "search", "stars", "tail"] },
    Group { title: "Be on call", names: &["alert"] },
    Group { title: "Manage channels", names: &["channels", "conversations", "retain"] },
    Group { title: "Manage access", names: &["auth", "user", "group", "token", "webhook", "app", "emoji", "audit"] },
    Group { title: "Watch a cluster", names: &["status", "why", "health", "verify", "mail", "retry"] },
    Group {
        title: "Change a cluster",
        names: &["drain", "remove", "prepare-stop", "upgrade", "recover", "abort-write"],
    },
    Group { title: "Back up and move data", names: &["backup", "restore", "repair", "import", "export", "erase"] },
    Group { title: "Test and measure", names: &["bench", "drill"] },
    Group { title: "Set up your shell", names: &["completions", "manual"] },
];

/// The commands that `-h` lists.
const EVERYDAY: &[Group] = &[
    Group { title: "Try it, or run a server", names: &["demo", "serve", "service", "join-code", "set"] },
    Group { title: "Maintain it", names: &["status", "user", "backup", "restore", "import"] },
    Group { title: "Chat in the terminal", names: &["post", "tail"] },
];

impl Group {
    pub fn commands<'a>(&self, program: &'a Command) -> impl Iterator<Item = &'a Command> {
        self.names.iter().filter_map(|name| program.find_subcommand(name))
    }
}

/// Gives the program the help that lists its commands in groups.
pub(super) fn grouped(program: Command, typed: &[OsString]) -> Command {
    let is_short = typed.get(1).is_some_and(|first| first == "-h");
    let (groups, more) = if is_short { (EVERYDAY, "\n`lockstep --help` lists all commands.") } else { (GROUPS, "") };

    let columns = columns().unwrap_or(COLUMNS_MAX).min(COLUMNS_MAX);
    let (header, literal) = (program.get_styles().get_header(), program.get_styles().get_literal());
    let width = program.get_subcommands().map(|command| command.get_name().len()).max().unwrap_or_default();
    let indentation = " ".repeat(width + 4);
    let mut list = String::new();
    for group in groups {
        list += &format!("{header}{}:{header:#}\n", group.title);
        for command in group.commands(&program) {
            let name = command.get_name();
            let about = command.get_about().unwrap_or_default().to_string();
            // On a narrow terminal, `end` wraps the whole help.
            list += &if columns < NARROW {
                format!("  {name}\n      {about}\n")
            } else {
                let about = textwrap::wrap(&about, columns - indentation.len()).join(&format!("\n{indentation}"));
                format!("  {literal}{name:width$}{literal:#}  {about}\n")
            };
        }
        list += "\n";
    }
    let template = format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{list}{header}Options:{header:#}\n{{options}}\n\n\
         `lockstep help COMMAND` explains one command.{more}"
    );
    program.help_template(template)
}

fn columns() -> Option<usize> {
    let variable = || std::env::var("COLUMNS").ok()?.parse().ok();
    terminal_size().map(|(Width(columns), _)| usize::from(columns)).or_else(variable).filter(|columns| *columns > 0)
}

/// Prints the requested help or the usage error, and exits.
pub(super) fn end(typed: &[OsString], error: &clap::Error) -> ! {
    let is_help = matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand);
    if let Some(columns) = columns().filter(|columns| is_help && *columns < NARROW)
        && let Err(help) =
            grouped(super::command(), typed).term_width(0).next_line_help(true).try_get_matches_from(typed)
    {
        let text = fit(&help.to_string(), columns);
        if help.use_stderr() {
            output::complain(text.trim_end())
        } else {
            output::write(text)
        }
        std::process::exit(help.exit_code());
    }
    error.exit()
}

/// Wraps the text to `columns`, and halves its indentation.
fn fit(text: &str, columns: usize) -> String {
    let fit = |line: &str| {
        let words = line.trim_start();
        let indentation = &line[..(line.len() - words.len()) / 2];
        let options = textwrap::Options::new(columns).word_splitter(textwrap::WordSplitter::NoHyphenation);
        textwrap::fill(words, options.initial_indent(indentation).subsequent_indent(indentation)) + "\n"
    };
    text.lines().map(fit).collect()
}
