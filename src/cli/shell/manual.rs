//! `lockstep manual`: the manual pages for `man`, one for each command.

use crate::cli::common::CommandError;
use crate::cli::help::GROUPS;
use clap::{Args, Command};
use clap_mangen::Man;
use lockstep_console::{output, typed_path};
use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const EXAMPLES: &str = "\
Read one page:
  lockstep manual user add | man -l -
Install all pages:
  sudo lockstep manual --dir /usr/local/share/man/man1";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub struct Arguments {
    /// The command whose page to print, such as `user add` [default: the main page]
    command: Vec<String>,
    /// Write the pages of all commands into this folder. Replaces the pages of an earlier release
    #[arg(long, value_parser = typed_path(), conflicts_with = "command")]
    dir: Option<PathBuf>,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let mut program = crate::cli::command().disable_help_subcommand(true);
    program.build();
    if let Some(dir) = &arguments.dir {
        let written = std::fs::create_dir_all(dir).and_then(|()| write_all(&program, dir));
        let count = written.map_err(|error| {
            CommandError::new(format!("{} cannot be written: {error}. Name another folder, or use sudo", dir.display()))
        })?;
        output::say(format_args!("{count} manual pages are in {}", dir.display()));
        return Ok(ExitCode::SUCCESS);
    }
    let command = arguments.command.iter().try_fold(&program, |command, name| command.find_subcommand(name));
    let command = command.ok_or_else(|| {
        CommandError::usage(format!(
            "there is no command `{}`; `lockstep --help` lists all",
            arguments.command.join(" ")
        ))
    })?;
    let page = page(command).map_err(|error| CommandError::new(format!("the page cannot be made: {error}")))?;
    output::write(String::from_utf8_lossy(&page));
    Ok(ExitCode::SUCCESS)
}

/// Writes the pages of a command and of all below it. Returns their number.
fn write_all(command: &Command, dir: &Path) -> io::Result<usize> {
    std::fs::write(dir.join(man(command).get_filename()), page(command)?)?;
    command
        .get_subcommands()
        .filter(|below| !below.is_hide_set())
        .try_fold(1, |count, below| Ok(count + write_all(below, dir)?))
}

fn man(command: &Command) -> Man {
    // An empty date needs its quotes. Otherwise the source takes its place in the title line.
    Man::new(command.clone())
        .date("\"\"")
        .source(concat!("Lockstep ", env!("CARGO_PKG_VERSION")))
        .manual("Lockstep Manual")
}

/// The page of the program groups its commands as the help does.
fn page(command: &Command) -> io::Result<Vec<u8>> {
    let man = man(command);
    let mut page = Vec::new();
    if command.get_name() != "lockstep" {
        man.render(&mut page)?;
        return Ok(page);
    }
    man.render_title(&mut page)?;
    man.render_name_section(&mut page)?;
    man.render_synopsis_section(&mut page)?;
    man.render_options_section(&mut page)?;
    for group in GROUPS {
        let commands = group.commands(command).zip(0..).map(|(one, place)| one.clone().display_order(place));
        let part = Command::new("lockstep").disable_help_subcommand(true).subcommands(commands);
        Man::new(part.subcommand_help_heading(group.title)).render_subcommands_section(&mut page)?;
    }
    Ok(page)
}
