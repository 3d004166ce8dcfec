//! A reader who types the commands of the README in their order, in one folder.
//!
//! Not here: the build (`.ci/full release`), the containers (`docker/test.sh`), and the service (`programs/servers`).

use super::gate::eventually;
use super::site::Ended;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command, Stdio};

const README: &str = include_str!("../../../README.md");

/// Programs in the folder `bin` take the place of the installed ones. `offset` is added to the ports of clients.
pub fn follow(folder: &Path, offset: u16) {
    let text = [8_080, 8_081].iter().fold(README.to_owned(), |text, port| {
        text.replace(&format!("127.0.0.1:{port}"), &format!("127.0.0.1:{}", port + offset))
    });
    let blocks = Vec::from_iter(text.split("\n\n").filter(|block| block.starts_with("    ")));
    let [install, sample, demo, requests, failover, fourth_node, _containers, _service] = blocks[..] else {
        panic!("the README has other commands than this test knows: {blocks:#?}");
    };

    let mut reader = Reader { folder, exports: String::new() };
    reader.copy_from_the_repository("config");

    let serve = install.lines().next().and_then(|line| line.split_once("&&")).expect("two commands").1;
    drop(reader.start(serve, &format!("http://127.0.0.1:{}/invite#", 8_080 + offset)));
    reader.try_the_sample(sample);

    let _demo = reader.start(demo, "Ctrl-C stops");
    let responses = reader.run(requests);
    assert_eq!(responses.is(0, &[]).matches(r#""text":"Hello""#).count(), 3, "{}", responses.text);
    assert_eq!(responses.text.matches(r#""starred_by":["ada"]"#).count(), 2, "{}", responses.text);

    reader.run(failover).is(0, &["node 2"]);
    reader.run(requests).is(0, &["Hello"]);

    let _node = reader.start(fourth_node, "");
    eventually("the fourth node joins", || {
        reader.run("lockstep status --details").text.contains("replicas 1, 2, 4").then_some(())
    });
}

struct Reader<'a> {
    folder: &'a Path,
    /// The lines `export …` that the reader has pasted.
    exports: String,
}

/// A command that keeps its terminal. It is stopped on drop, as by Ctrl-C.
struct Running {
    child: Child,
    printed: String,
}

impl Reader<'_> {
    fn copy_from_the_repository(&self, name: &str) {
        let from = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
        Ended::of(Command::new("cp").arg("--recursive").arg(from).arg(self.folder)).is(0, &[]);
    }

    /// Follows the advice that the sample prints. Its variables stay for the rest of the README.
    fn try_the_sample(&mut self, command: &str) {
        let sample = self.start(command, "Ctrl-C stops");
        let exports = sample.printed.lines().filter_map(|line| Some(&line[line.find("export ")?..]));
        self.exports = Vec::from_iter(exports).join("\n");
        assert!(self.exports.contains("LOCKSTEP_GATEWAY"), "{}", sample.printed);

        self.run("lockstep status").is(0, &["healthy"]);
        let kill = sample.printed.lines().find(|line| line.contains("kill -9")).expect("a command");
        self.run(&format!("{kill}\nlockstep why")).is(0, &["node 2"]);
    }

    fn shell(&self, commands: &str) -> Command {
        let mut command = Command::new("bash");
        command.args(["-ec", &format!("PATH=\"$PWD/bin:$PATH\"\n{}\n{commands}", self.exports)]);
        command.current_dir(self.folder).stdin(Stdio::null());
        command
    }

    fn run(&self, commands: &str) -> Ended {
        Ended::of(&mut self.shell(commands))
    }

    /// Returns when the last of the commands has printed these words.
    fn start(&self, commands: &str, words: &str) -> Running {
        let (first, last) = commands.rsplit_once('\n').unwrap_or(("", commands));
        let log = tempfile::NamedTempFile::new_in(self.folder).expect("a file");
        let output = || File::options().append(true).open(log.path()).expect("it exists");
        let child = self.shell(&format!("{first}\nexec {last}")).stdout(output()).stderr(output()).spawn();

        let mut running = Running { child: child.expect("bash starts"), printed: String::new() };
        running.printed = eventually(&format!("`{last}` prints {words:?}"), || {
            let printed = fs::read_to_string(log.path()).expect("text");
            assert!(matches!(running.child.try_wait(), Ok(None)), "`{last}` has ended: {printed}");
            (!printed.is_empty() && printed.contains(words)).then_some(printed)
        });
        running
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        if matches!(self.child.try_wait(), Ok(None)) {
            let _ = kill(Pid::from_raw(self.child.id().cast_signed()), Signal::SIGTERM); // It may end just now.
            let _ = self.child.wait();
        }
    }
}
