//! The recipe of `docs/operate/reverse-proxy.md`, with a real nginx that is not root.
//!
//! Only its ports and paths are replaced.

use crate::support::accounts::{create_channel, operator};
use crate::support::client_port::{PASSWORD, admin, restart_with};
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, Plan, SMALL};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::json;
use std::io::{BufRead, BufReader};
use std::net::{SocketAddr, TcpStream};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use tempfile::TempDir;

const PAGE: &str = include_str!("../../../docs/operate/reverse-proxy.md");
const NAME: &str = "chat.example.com";
/// The user and the group `nobody`.
pub(super) const NOBODY: u32 = 65_534;

/// The parts that a distribution's `nginx.conf` supplies. The paths are relative to the test's folder.
const MAIN: &str = "daemon off; pid nginx.pid; events {}
    http {
        access_log access.log; client_body_temp_path body; proxy_temp_path proxy;
        fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
        include lockstep.conf;
    }";

/// The page's block of code in this language, with these replacements.
fn block(language: &str, replacements: &[(&str, String)]) -> String {
    let text = PAGE.split("```").find_map(|block| block.strip_prefix(language)).expect("a block");
    replacements.iter().fold(text.to_owned(), |text, (printed, own)| {
        assert!(text.contains(printed), "the recipe has no {printed}");
        text.replace(printed, own)
    })
}

struct Nginx {
    process: Child,
    address: SocketAddr,
    folder: TempDir,
}

impl Nginx {
    /// `adapt` changes the recipe.
    fn start(gateways: &[SocketAddr], adapt: impl FnOnce(String) -> String) -> Self {
        let (folder, address) = (TempDir::with_prefix("lockstep-nginx-").expect("a folder"), gate::free_address());
        let replacements = [
            ("127.0.0.1:8080", gateways[0].to_string()),
            ("127.0.0.1:8081", gateways[1].to_string()),
            ("listen 443", format!("listen {address}")),
            ("/etc/ssl/chat.example.com", folder.path().display().to_string()),
        ];
        let made = rcgen::generate_simple_self_signed([NAME.to_owned()]).expect("a certificate");
        for (name, text) in [
            ("nginx.conf", MAIN.to_owned()),
            ("lockstep.conf", adapt(block("nginx", &replacements))),
            ("certificate.pem", made.cert.pem()),
            ("key.pem", made.signing_key.serialize_pem()),
        ] {
            std::fs::write(folder.path().join(name), text).expect("written");
        }
        // Debian has nginx outside the `PATH` of ordinary users.
        let mut command = Command::new(if std::fs::exists("/usr/sbin/nginx").is_ok_and(|is| is) {
            "/usr/sbin/nginx"
        } else {
            "nginx"
        });
        command.arg("-p").arg(folder.path()).args(["-c", "nginx.conf", "-e", "error.log"]).stdin(Stdio::null());
        if folder.path().metadata().expect("its owner").uid() == 0 {
            chown(folder.path(), Some(NOBODY), Some(NOBODY)).expect("a folder of nobody");
            command.uid(NOBODY).gid(NOBODY);
        }
        let mut nginx = Self { process: command.spawn().expect("nginx starts: install it"), address, folder };
        eventually("nginx", || {
            assert!(matches!(nginx.process.try_wait(), Ok(None)), "nginx has ended: {}", nginx.read("error.log"));
            TcpStream::connect(address).ok()
        });
        nginx
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.folder.path().join(name)).unwrap_or_default()
    }

    /// A client that keeps its cookies, as a browser does.
    fn curl(&self, path: &str, arguments: &[&str]) -> Command {
        let (mut curl, port) = (Command::new("curl"), self.address.port());
        curl.current_dir(self.folder.path()).args(["-sS", "--noproxy", "*", "--max-time", "90"]);
        curl.args(["--cacert", "certificate.pem", "--resolve", &format!("{NAME}:{port}:127.0.0.1")]);
        curl.args(["-b", "cookies", "-c", "cookies", &format!("https://{NAME}:{port}{path}")]).args(arguments);
        curl
    }

    fn status(&self, path: &str, arguments: &[&str]) -> String {
        let output = self.curl(path, arguments).args(["-o", "answer", "-w", "%{http_code}"]).output();
        String::from_utf8(output.expect("curl starts").stdout).expect("a status")
    }

    /// Signs in from an address of the loopback network.
    fn sign_in(&self, from: &str, handle: &str, password: &str) -> String {
        let body = json!({ "handle": handle, "password": password }).to_string();
        self.status("/v1/session", &["--interface", from, "--json", &body, "-H", "X-Forwarded-For: 192.0.2.1"])
    }

    /// Whether an endless answer has a line with this text.
    fn streams(&self, path: &str, headers: &[&str], text: &str) -> bool {
        let mut curl = self.curl(path, &["-N", "-i", "--http1.1"]);
        curl.args(headers.iter().flat_map(|header| ["-H", header])).stdout(Stdio::piped());
        let mut curl = curl.spawn().expect("curl starts");
        // The frames of a web socket end with no newline.
        let mut parts = BufReader::new(curl.stdout.take().expect("its output")).split(b':').map_while(Result::ok);
        let is_found = parts.any(|part| String::from_utf8_lossy(&part).contains(text));
        curl.kill().and_then(|()| curl.wait()).expect("curl ends");
        is_found
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        // After SIGKILL, its worker process would live on.
        if let (Ok(None), Ok(id)) = (self.process.try_wait(), i32::try_from(self.process.id())) {
            let _ = kill(Pid::from_raw(id), Signal::SIGTERM);
            let _ = self.process.wait();
        }
    }
}

/// A cluster with accounts with the admin ada behind nginx. nginx is also a sign-in proxy, which is the riskiest case.
fn behind_nginx() -> (Cluster, Nginx) {
    let mut cluster = Cluster::ready(Plan { gateways: 2, ..SMALL });
    create_channel(&cluster, "general");
    admin(&cluster, "ada");
    operator(&cluster, &["auth", "on"]);
    let nginx = Nginx::start(&cluster.client_ports, |recipe| recipe);
    let settings = block("toml", &[(NAME, format!("{NAME}:{}", nginx.address.port()))]);
    for gateway in 0..2 {
        let path = cluster.path(&format!("gateway-{}.toml", gateway + 1));
        let text = std::fs::read_to_string(&path).expect("its settings");
        std::fs::write(path, text.replacen("[gateway]\n", &settings, 1)).expect("written");
        restart_with(&mut cluster, gateway, &[("sign_in_proxies", "127.0.0.1")]);
    }
    (cluster, nginx)
}

#[test]
#[ignore = "needs the packages nginx and curl"]
fn the_recipe_carries_files_and_events_and_outlives_a_gateway() {
    let (mut cluster, nginx) = behind_nginx();
    assert_eq!(nginx.status("/v1/audit", &["-H", "Lockstep-User: ada"]), "401");
    assert_eq!(nginx.sign_in("127.0.0.2", "ada", PASSWORD), "200");
    assert!(nginx.read("cookies").contains("__Host-lockstep_token"));
    std::fs::write(nginx.folder.path().join("file"), vec![7; 10 << 20]).expect("written");
    assert_eq!(nginx.status("/v1/channels/general/files?name=a.bin", &["--data-binary", "@file"]), "201");

    let origin = format!("Origin: https://{NAME}:{}", nginx.address.port());
    let key = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==";
    let upgrade = ["Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13", key, &origin];
    assert!(nginx.streams("/v1/socket", &upgrade, "\"position\""));
    assert!(nginx.streams("/v1/events", &[], "\r\n\r\nid"));

    assert_eq!(nginx.status("/hooks/a-secret", &["--json", r#"{"text": "hi"}"#]), "404");
    assert_eq!(nginx.read("answer"), "no_service");
    for path in ["/alerts/X", "/heartbeats/X", "/v2/alerts?apiKey=X", "/v1/rings/X", "/v1/shifts/X", "/X,other/auth"] {
        nginx.status(&path.replace('X', "a-secret"), &[]);
    }
    assert_eq!(["/metrics", "//metrics/"].map(|path| nginx.status(path, &["--path-as-is"])), ["404"; 2]);
    cluster.gateways[0].kill();
    for _ in 0..4 {
        assert_eq!(nginx.status("/v1/channels/general/messages", &["-d", "text=hi", "-H", &origin]), "201");
    }
    let log = nginx.read("access.log");
    assert!(log.contains("/v1/session") && !log.contains("a-secret"), "{log}");
}

#[test]
#[ignore = "needs the packages nginx and curl"]
fn a_strangers_guesses_hold_up_nobody_else() {
    let (mut cluster, nginx) = behind_nginx();
    cluster.gateways[1].kill(); // Each gateway has its own counts.
    let is_paused = |user: &str| nginx.sign_in("127.0.0.2", user, "wrong") == "429";
    assert!((0..20).any(|_| is_paused("ada")), "guesses at one user");
    assert!((0..200).any(|n| is_paused(&format!("user-{n}"))), "guesses at many users");
    assert_eq!(nginx.sign_in("127.0.0.3", "ada", PASSWORD), "200");
    let line = PAGE.lines().find_map(|line| line.split_once("Z WARN")).expect("an example of the log").1;
    assert!(cluster.gateways[0].lines().contains(&line.replace("203.0.113.7", "127.0.0.2")));
}

#[test]
#[ignore = "needs the packages nginx, openssl and curl"]
fn nginx_verifies_gateways_with_the_certificate_of_the_recipe() {
    let (mut cluster, folder) = (Cluster::ready(Plan { gateways: 2, ..SMALL }), TempDir::new().expect("a folder"));
    let path = |name: &str| folder.path().join(name).display().to_string();
    let signing = block("sh", &[("sudo ", String::new()), ("/var/lib/lockstep", path("init"))]);
    let script = format!(
        "\"$0\" init init --nodes 127.0.0.1 --gateways 127.0.0.1 && cp init/authority/authority.pem .{signing}"
    );
    let mut shell = Command::new("sh");
    let made = shell.args(["-ec", &script, env!("CARGO_BIN_EXE_lockstep")]).current_dir(&folder).output().expect("sh");
    assert!(made.status.success(), "{made:?}");
    for (name, mode) in [("", 0o755), ("authority.pem", 0o644)] {
        std::fs::set_permissions(path(name), PermissionsExt::from_mode(mode)).expect("readable for nginx");
    }
    for gateway in 0..2 {
        restart_with(
            &mut cluster,
            gateway,
            &[("tls_certificate", &path("proxied.pem")), ("tls_key", &path("proxied-key.pem"))],
        );
    }
    let lines = PAGE.split("```nginx").nth(2).and_then(|rest| rest.split("```").next()).expect("the lines for TLS");
    let lines = lines.replace("/etc/nginx/lockstep-authority.pem", &path("authority.pem"));
    let status = |lines: &str| {
        let adapt = |recipe: String| {
            recipe
                .replace("http://lockstep", "https://lockstep")
                .replace("    location / {", &format!("{lines} location / {{"))
        };
        Nginx::start(&cluster.client_ports, adapt).status("/healthz", &[])
    };
    assert_eq!([status(&lines), status(&lines.replace(NAME, "other.example.com"))], ["200", "502"]);
}
