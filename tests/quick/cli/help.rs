//! The help, the shell completions and the manual pages.

use super::{lockstep, said};
use lockstep::cli::help::GROUPS;
use std::process::Command;

fn printed(arguments: &[&str], columns: usize) -> String {
    let output = lockstep(arguments).env("COLUMNS", columns.to_string()).output().expect("it ends");
    assert!(output.status.success(), "{arguments:?}: {}", said(&output));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn widest(text: &str) -> usize {
    text.lines().map(|line| line.chars().count()).max().unwrap_or_default()
}

fn names() -> Vec<&'static str> {
    GROUPS.iter().flat_map(|group| group.names).copied().collect()
}

#[test]
fn each_command_is_in_exactly_one_group() {
    let program = lockstep::cli::command();
    let (mut defined, mut grouped): (Vec<_>, _) =
        (program.get_subcommands().filter(|one| !one.is_hide_set()).map(|one| one.get_name()).collect(), names());
    defined.sort_unstable();
    grouped.sort_unstable();
    assert_eq!(grouped, defined, "change GROUPS in src/cli/help.rs");
}

#[test]
fn the_help_has_one_line_for_each_command_at_80_columns() {
    let help = printed(&["--help"], 80);
    assert!(widest(&help) <= 80, "{help}");
    for group in GROUPS {
        let lines = help.lines().skip_while(|line| *line != format!("{}:", group.title)).skip(1);
        let listed: Vec<_> = lines.map_while(|line| line.split_whitespace().next()).collect();
        assert_eq!(listed, group.names, "a description must fit on its line:\n{help}");
    }
    assert_eq!(printed(&["help"], 80), help);
    let bare = lockstep(&[]).env("COLUMNS", "80").output().expect("it ends");
    assert_eq!((bare.status.code(), said(&bare)), (Some(2), help));
}

#[test]
fn the_short_help_has_a_dozen_commands_and_leads_to_the_others() {
    let help = printed(&["-h"], 80);
    let is_listed = |name: &&str| help.lines().any(|line| line.starts_with(&format!("  {name} ")));
    assert_eq!(names().into_iter().filter(is_listed).count(), 12, "{help}");
    assert!(help.contains("lockstep --help"), "{help}");
}

#[test]
fn help_fits_a_narrow_terminal() {
    for columns in [30, 60] {
        for command in names() {
            let text = printed(&["help", command], columns);
            assert!(widest(&text) <= columns, "{command} in {columns} columns:\n{text}");
        }
    }
    for columns in [30, 60, 64] {
        let text = printed(&["--help"], columns);
        assert!(widest(&text) <= columns && text.contains("Watch a cluster:"), "{columns} columns:\n{text}");
    }
    let text = printed(&["help", "demo"], 30);
    assert!(text.contains("   --data-nodes <DATA_NODES>\n     The number of data nodes\n"), "{text}");
    assert!(widest(&printed(&["help", "demo"], 200)) > 60);
}

#[test]
fn bash_completes_commands_flags_and_values() {
    let script = r#"source <("$0" completions bash); COMP_WORDS=(lockstep "$@"); COMP_CWORD=$#
        _lockstep lockstep "${COMP_WORDS[-1]}" "${COMP_WORDS[-2]}"; echo "${COMPREPLY[@]}""#;
    for (typed, offered) in
        [("sta", "star stars status"), ("user add --ad", "--admin"), ("token create --scope r", "read")]
    {
        let mut bash = Command::new("bash");
        let output = bash.args(["-c", script, env!("CARGO_BIN_EXE_lockstep")]).args(typed.split(' ')).output();
        let output = output.expect("bash runs");
        assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), offered, "{typed}: {}", said(&output));
    }
    for shell in ["zsh", "fish", "elvish", "powershell"] {
        assert!(printed(&["completions", shell], 80).contains("port-offset"), "{shell}");
    }
}

#[test]
fn each_command_has_a_manual_page() {
    let folder = tempfile::tempdir().expect("a folder");
    let dir = folder.path().join("man/man1");
    printed(&["manual", "--dir", &dir.to_string_lossy()], 80);
    let page = |name: &str| std::fs::read_to_string(dir.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"));
    for name in names() {
        assert!(page(&format!("lockstep-{name}.1")).contains(&format!(".TH lockstep-{name} 1")), "{name}");
        assert!(page("lockstep.1").contains(&format!("lockstep-{name}(1)").replace('-', "\\-")), "{name}");
    }
    assert_eq!(printed(&["manual"], 80), page("lockstep.1"));
    assert_eq!(printed(&["manual", "user", "add"], 80), page("lockstep-user-add.1"));
    let unknown = lockstep(&["manual", "user", "fly"]).output().expect("it ends");
    assert!(unknown.status.code() == Some(2) && said(&unknown).contains("`user fly`"), "{}", said(&unknown));
}
