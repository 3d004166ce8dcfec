//! Runs the `curl` commands of the API guide and the steps of the bot tutorial as they are printed, against a real
//! gateway.
//!
//! Only the address differs from the page, and a real id stands for `ID`.

use crate::support::gate::eventually;
use crate::support::process::{BINARY, Program};
use crate::support::site::{Ended, Site};
use serde_json::Value;
use std::fs::File;
use std::path::Path;
use std::process::Command;

const API_GUIDE: &str = include_str!("../../../docs/integrate/api.md");
const TUTORIAL: &str = include_str!("../../../docs/integrate/first-bot.md");
const SERVER_SETTINGS: &str = "server/lockstep.toml";

/// The response to a command, which must be a success.
fn curl(site: &Site, printed: &str) -> Value {
    let gateway = format!("{}:8080", site.host(1));
    let command = printed.split_once("    # ").map_or(printed, |(command, _)| command);
    let line = command.replace("localhost:8080", &gateway).replace("localhost:8081", &gateway);
    let line = format!("{line} --silent --show-error --fail-with-body --noproxy '*'");
    println!("{line}");
    let ended = Ended::of(Command::new("sh").args(["-c", &line]).current_dir(site.path("")));
    serde_json::from_str(ended.is(0, &[])).expect("JSON")
}

#[test]
#[ignore = "needs the package curl"]
fn the_recipes_for_programs_work_as_they_are_printed() {
    let mut site = Site::new(&[1], &[1]);
    site.edit("gateway-1", |settings| settings + "\n[channels]\nedit = true\n");
    site.start(&["node-1", "gateway-1"]);
    site.wait_for(&["status", "--gateway", &format!("http://{}:8080", site.host(1))], 0, &["healthy"]);
    std::fs::write(site.path("plan.pdf"), "a plan").expect("written");
    let id_of = |object: &Value| object["id"].as_str().expect("an id").to_owned();
    let message = id_of(&curl(&site, "curl localhost:8080/v1/channels/general/messages -d text=first")["message"]);
    let recipes: Vec<_> = API_GUIDE.lines().filter(|line| line.starts_with("    curl ")).collect();
    assert!(recipes.len() >= 20, "only {} recipes were found", recipes.len());
    let mut file = String::new();
    for recipe in recipes {
        let answer = curl(&site, &recipe.replace("files=ID", &format!("files={file}")).replace("ID", &message));
        if let Some(uploaded) = answer.get("file") {
            file = id_of(uploaded);
        }
        // A form that is not percent-encoded is accepted, but its further fields become a part of the text.
        for (field, _) in recipe.split(" -d ").skip(1).filter_map(|argument| argument.split_once("=ID")) {
            assert!(answer["message"].get(field).is_some(), "{field} had no effect: {answer}");
        }
    }
}

/// The tutorial's code blocks in one language, without the indentation of their list.
fn tutorial_blocks(language: &str, gateway: &str) -> Vec<String> {
    let page = TUTORIAL.replace("\n   ", "\n").replace("localhost:8080", gateway);
    let fence = format!("```{language}\n");
    let blocks = page.split(fence.as_str()).skip(1).filter_map(|rest| rest.split_once("```"));
    blocks.map(|(block, _)| block.to_owned()).collect()
}

/// Runs commands in one shell, whose output goes to the file `terminal`.
fn second_terminal(site: &Site, commands: &str) -> Program {
    let folder = Path::new(BINARY).parent().expect("a folder");
    let path = format!("{}:{}", folder.display(), std::env::var("PATH").expect("a search path"));
    // The bot replaces the shell, so that it is killed with the `Program`.
    let script = commands.replace("python3 ", "exec python3 ");

    let mut shell = Command::new("sh");
    shell.args(["-ec", &script]).current_dir(site.path(""));
    shell.envs([("PATH", path.as_str()), ("LOCKSTEP_CONFIG", SERVER_SETTINGS), ("no_proxy", "*")]);
    shell.stdout(File::create(site.path("terminal")).expect("a file"));
    Program(shell.spawn().expect("a shell"))
}

fn wait_for_output(site: &Site, printed: &str) {
    assert!(TUTORIAL.contains(printed), "the tutorial does not show {printed:?}");
    let output = || std::fs::read_to_string(site.path("terminal")).expect("the output");
    eventually(printed, || output().contains(printed).then_some(()));
}

#[test]
#[ignore = "needs the package curl, and Python"]
fn the_first_bot_answers_as_the_tutorial_shows() {
    let mut site = Site::empty(2);
    let (host, dir) = (site.host(1), site.path("server").display().to_string());
    let gateway = format!("{host}:8080");
    let commands = tutorial_blocks("sh", &gateway);

    let mut serve: Vec<&str> = commands[0].split_whitespace().skip(1).collect();
    serve.extend(["--dir", dir.as_str(), "--address", host.as_str(), "--listen", gateway.as_str()]);
    site.launch("server", &serve);
    site.wait_for_line("server", &["/invite#ada/"]);

    std::fs::write(site.path("bot.py"), &tutorial_blocks("python", &gateway)[0]).expect("written");
    let _bot = second_terminal(&site, &commands[1..].concat());
    wait_for_output(&site, r#""user":"scout","text":"Hello, I am Scout.""#);
    wait_for_output(&site, "Waiting for mentions");

    // The tutorial's reader does this in the web app.
    let created = site.run(&["token", "create", "ada", "test", "--config", SERVER_SETTINGS]);
    let token = created.is(0, &[]).lines().next().expect("a token");
    let url = format!("http://{gateway}");
    let as_ada = |arguments: &[&str]| {
        Ended::of(site.command(arguments).args(["--gateway", url.as_str()]).env("LOCKSTEP_TOKEN", token))
    };
    as_ada(&["post", "sandbox", "@scout are you there?"]).is(0, &[]);

    wait_for_output(&site, "Answered ada in sandbox");
    as_ada(&["history", "sandbox"]).is(0, &["Hello, ada! Your message has 4 words."]);
}
