//! The paths, ports and settings of a demo.
//!
//! Each cluster gets its settings in its own directory. The files in `config/` show those of the default demo.

use lockstep_console::demo::processes;
use std::path::{Path, PathBuf};

/// The most data nodes: their ports must not reach those of the witnesses.
pub const NODES_MAX: u32 = 49;
pub const GATEWAYS_MAX: u32 = 49;
pub const PORT_OFFSET_MAX: u32 = 57_000;

const NODE_PORT: u32 = 7_100;
const WITNESS_PORT: u32 = 7_150;
const METRICS_PORT: u32 = 7_200;
/// A relay's port is the peer port plus this offset.
const RELAYED: u32 = 150;
const CLIENT_PORT: u32 = 8_079;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Node,
    /// A gateway with a witness.
    Gateway,
}

/// One process of the demo.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// `node-1`, `gateway-1`, and so on.
    pub name: String,
    pub kind: Kind,
    /// Its number, from 1.
    pub number: u32,
    /// Its settings.
    pub config: PathBuf,
    /// Added to each port.
    port_offset: u32,
    /// Whether others reach it through a relay.
    relayed: bool,
}

impl Member {
    /// The command that runs it.
    pub fn command(&self) -> &'static str {
        match self.kind {
            Kind::Node => "node",
            Kind::Gateway => "gateway",
        }
    }

    fn port(&self, base: u32) -> u32 {
        base + self.port_offset + self.number
    }

    /// The member's ports with their purposes. [`NODES_MAX`] and [`GATEWAYS_MAX`] ensure that no two members share a
    /// port.
    pub fn ports(&self) -> Vec<(&'static str, u16)> {
        let port = |base: u32| u16::try_from(self.port(base)).unwrap_or(0);
        match self.kind {
            Kind::Node => vec![("peers", port(NODE_PORT)), ("metrics", port(METRICS_PORT))],
            Kind::Gateway => vec![("clients", port(CLIENT_PORT)), ("witness", port(WITNESS_PORT))],
        }
    }

    /// Where clients reach a gateway.
    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port(CLIENT_PORT))
    }

    /// Where it listens for its peers.
    fn listen_port(&self) -> u32 {
        match self.kind {
            Kind::Node => self.port(NODE_PORT),
            Kind::Gateway => self.port(WITNESS_PORT),
        }
    }

    /// The relay's port and the member's own peer port. `None` without a relay.
    pub fn relay(&self) -> Option<(u16, u16)> {
        let listen = self.listen_port();
        let relay = self.listen_port() + RELAYED;
        self.relayed.then(|| (u16::try_from(relay).unwrap_or(0), u16::try_from(listen).unwrap_or(0)))
    }

    /// The setting `address`, which only a member behind a relay needs.
    fn address_line(&self) -> String {
        self.relay().map_or_else(String::new, |(relay, _)| format!("address = \"127.0.0.1:{relay}\"\n"))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    pub dir: PathBuf,
    /// Data nodes by id, then gateways.
    pub members: Vec<Member>,
    nodes: u32,
}

impl Layout {
    pub fn new(dir: &Path, nodes: u32, gateways: u32, port_offset: u32) -> Self {
        let member = |kind: Kind, word: &str, number: u32| {
            let name = format!("{word}-{number}");
            let config = dir.join("config").join(format!("{name}.toml"));
            Member { name, kind, number, config, port_offset, relayed: false }
        };
        let data_nodes = (1..=nodes).map(|n| member(Kind::Node, "node", n));
        let members = data_nodes.chain((1..=gateways).map(|n| member(Kind::Gateway, "gateway", n))).collect();
        Self { dir: dir.to_owned(), members, nodes }
    }

    /// Puts a relay in front of each peer port.
    pub fn relayed(mut self) -> Self {
        self.members.iter_mut().for_each(|member| member.relayed = true);
        self
    }

    /// An additional data node, which is not among the seeds.
    pub fn newcomer(&self) -> Option<Member> {
        let last = self.members.iter().rfind(|member| member.kind == Kind::Node)?;
        let name = format!("node-{}", last.number + 1);
        let config = self.dir.join("config").join(format!("{name}.toml"));
        Some(Member { name, number: last.number + 1, config, ..last.clone() })
    }

    /// The data nodes, by number.
    pub fn nodes(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| member.kind == Kind::Node)
    }

    /// The gateways, by number.
    pub fn gateways(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| member.kind == Kind::Gateway)
    }

    pub fn node_count(&self) -> usize {
        self.nodes as usize
    }

    /// The file with the cluster's secret.
    pub fn secret(&self) -> PathBuf {
        self.dir.join("secret")
    }

    /// The file to which a process's output goes.
    pub fn log(&self, name: &str) -> PathBuf {
        self.dir.join(name).join("log")
    }

    /// The file in which a process keeps its id.
    pub fn pid(&self, name: &str) -> PathBuf {
        self.dir.join(name).join("pid")
    }

    /// The shell command that kills the data node with the highest id, which leads.
    pub fn kill_line(&self) -> String {
        let pid = self.nodes().last().map(|node| self.pid(&node.name)).unwrap_or_default();
        format!("kill -9 $(cat {})", quoted(&pid))
    }

    /// The shell command that starts a member by hand. It begins with `cd`, because paths in the settings are relative
    /// to the current directory.
    pub fn command_line(&self, member: &Member) -> String {
        let program = std::env::current_exe().map_or_else(|_| "lockstep".into(), |path| quoted(&path));
        let [config, pid, log] =
            [&member.config, &self.pid(&member.name), &self.log(&member.name)].map(|path| quoted(path));
        let here = std::env::current_dir().map(|here| format!("cd {} && ", quoted(&here))).unwrap_or_default();
        format!("{here}{program} {} --config {config} --pid-file {pid} >> {log} 2>&1 &", member.command())
    }

    pub fn data_dir(&self, name: &str) -> PathBuf {
        self.dir.join(name).join("data")
    }

    /// A member's settings: what differs from the defaults, as the files in `config/` have it.
    pub(super) fn config_text(&self, member: &Member) -> String {
        let Member { name, number, .. } = member;
        let data = toml_text(&self.data_dir(name));
        let relayed = if member.relayed { RELAYED } else { 0 };
        let seed = |n| format!("\"127.0.0.1:{}\"", NODE_PORT + member.port_offset + relayed + n);
        let seeds: Vec<_> = (1..=self.nodes).map(seed).collect();
        let address = member.address_line();
        // A drill waits for the whole view after each fault. The usual probations would soon take 15 minutes each.
        // Its full disk must make writes fail, which a reserve would prevent.
        let drill =
            if member.relayed { "\n[slow_replica]\nprobation_ms = 100\n\n[disk]\nreserve_bytes = 0\n" } else { "" };
        let seeds = seeds.join(", ");
        let secret = toml_text(&self.secret());
        let cluster = format!("[cluster]\nseeds = [{seeds}]\nsecret_file = {secret}\n{drill}");
        match member.kind {
            Kind::Node => format!(
                "# Data node {number} of the demo. Every other key: default.toml.\n\n\
                 [node]\nid = {number}\ndata_dir = {data}\nlisten = \"127.0.0.1:{}\"\n{address}\n\
                 [metrics]\nlisten = \"127.0.0.1:{}\"\n\n{cluster}",
                member.port(NODE_PORT),
                member.port(METRICS_PORT)
            ),
            Kind::Gateway => format!(
                "# Gateway {number} of the demo, with a witness. Every other key: default.toml.\n\n\
                 [gateway]\nname = \"{name}\"\nlisten = \"127.0.0.1:{}\"\n\n\
                 [witness]\ndata_dir = {data}\nlisten = \"127.0.0.1:{}\"\n{address}\n{cluster}",
                member.port(CLIENT_PORT),
                member.port(WITNESS_PORT)
            ),
        }
    }

    /// Processes of an earlier demo in this directory that still run.
    pub fn survivors(&self) -> Vec<(String, i32)> {
        processes(&self.dir)
    }

    /// Four lines to paste: post, read, star, look.
    pub fn curl_lines(&self) -> Vec<String> {
        let urls: Vec<_> = self.gateways().map(Member::url).collect();
        let (Some(first), Some(last)) = (urls.first(), urls.last()) else { return Vec::new() };
        let messages = "v1/channels/general/messages";
        let newest = format!("$(curl -s '{last}/{messages}?limit=1' | sed 's/.*\"id\":\"\\([0-9.]*\\)\".*/\\1/')");
        vec![
            format!(
                "curl -s {first}/{messages} -H 'Content-Type: application/json' -H 'Lockstep-User: ada' -d '{{\"text\":\"Hello\"}}'"
            ),
            format!("curl -s {last}/{messages}"),
            format!("curl -s -X PUT -H 'Lockstep-User: grace' {first}/v1/messages/{newest}/star"),
            format!("curl -s {last}/v1/channels/general/stars"),
        ]
    }
}

/// Parses a member's name, such as `node-7` or `gateway-2`.
pub fn member_of(name: &str) -> Option<(Kind, u32)> {
    let (word, number) = name.split_once('-')?;
    let kind = match word {
        "node" => Kind::Node,
        "gateway" => Kind::Gateway,
        _ => return None,
    };
    if !number.bytes().all(|b| b.is_ascii_digit()) {
        return None;
    }
    Some((kind, number.parse().ok()?))
}

/// A path as one word of a shell's line.
fn quoted(path: &Path) -> String {
    let text = path.to_string_lossy();
    shlex::try_quote(&text).map_or_else(|_| text.to_string(), |quoted| quoted.into_owned())
}

/// A path as a TOML string.
fn toml_text(path: &Path) -> String {
    let escaped = path.to_string_lossy().replace('\\', "\\\\").replace('"', "\\\"");
    format!("\"{escaped}\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_in_config_are_what_a_demo_would_write() {
        let layout = Layout::new(Path::new(lockstep_console::demo::DIR), 3, 2, 0);
        let config = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../config");
        for member in &layout.members {
            let file = std::fs::read_to_string(config.join(format!("{}.toml", member.name))).expect("in config/");
            assert_eq!(file, layout.config_text(member), "{}", member.name);
        }
    }

    #[test]
    fn another_demo_gets_files_of_its_own() {
        let dir = tempfile::tempdir().expect("a directory");
        let layout = Layout::new(dir.path(), 5, 1, 100);
        assert_eq!(layout.members.len(), 6);
        layout.write_configs().expect("written");
        let text = std::fs::read_to_string(dir.path().join("config/node-5.toml")).expect("there");
        assert!(text.contains("id = 5") && text.contains("127.0.0.1:7205\"]"), "{text}");
        assert_eq!(layout.members[4].ports(), [("peers", 7_205), ("metrics", 7_305)]);
        assert_eq!(layout.members[5].ports(), [("clients", 8_180), ("witness", 7_251)]);
    }

    #[test]
    fn a_relayed_member_is_reached_at_its_relay_and_listens_behind_it() {
        let layout = Layout::new(Path::new("x"), 3, 1, 0).relayed();
        let text = layout.config_text(&layout.members[0]);
        assert!(text.contains("listen = \"127.0.0.1:7101\"\naddress = \"127.0.0.1:7251\"\n"), "{text}");
        assert!(text.contains("seeds = [\"127.0.0.1:7251\", \"127.0.0.1:7252\", \"127.0.0.1:7253\"]"), "{text}");
        assert_eq!(layout.members[3].relay(), Some((7_301, 7_151)));
        let newcomer = layout.newcomer().expect("there is room");
        assert_eq!((newcomer.name.as_str(), newcomer.relay()), ("node-4", Some((7_254, 7_104))));
    }

    #[test]
    fn the_line_that_starts_a_member_again_can_be_pasted_whatever_the_folder_is_called() {
        let layout = Layout::new(Path::new("my chat; it's $5"), 1, 1, 0);
        let line = layout.command_line(&layout.members[0]);
        let words = shlex::split(&line).expect("a shell reads it");
        let dir = "my chat; it's $5";
        let here = std::env::current_dir().expect("a folder");
        assert_eq!(words[..3], ["cd", &here.to_string_lossy(), "&&"]);
        let words = &words[3..];
        assert_eq!(words[1..4], ["node".to_owned(), "--config".to_owned(), format!("{dir}/config/node-1.toml")]);
        assert_eq!(words[4..8], ["--pid-file", &format!("{dir}/node-1/pid"), ">>", &format!("{dir}/node-1/log")]);
    }

    #[test]
    fn a_pid_that_runs_something_else_is_no_survivor() {
        let dir = tempfile::tempdir().expect("a directory");
        let layout = Layout::new(dir.path(), 1, 1, 0);
        std::fs::create_dir_all(dir.path().join("node-1")).expect("made");
        for text in ["", "x", "-1", "1", &std::process::id().to_string()] {
            std::fs::write(layout.pid("node-1"), text).expect("written");
            assert_eq!(layout.survivors(), [], "{text:?}");
        }
    }
}
