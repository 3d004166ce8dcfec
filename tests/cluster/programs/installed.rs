//! Runs the commands of `docs/operate` as they are printed, and shows the certificates of `init` to other programs.
//!
//! `machines.sh` makes three machines out of namespaces. Only the addresses differ from the page: they are 127.0.0.x.

use crate::support::gate::{self, eventually};
use crate::support::process::BINARY;
use crate::support::site::{Ended, Site};
use std::process::Command;
use tempfile::TempDir;

const MANUAL: &str = concat!(
    include_str!("../../../docs/operate/separate-processes.md"),
    include_str!("../../../docs/operate/backup.md"),
    include_str!("../../../docs/operate/recovery.md"),
    include_str!("../../../docs/administer/retention.md"),
);

/// The commands between a heading and the next one. A command may go on after `\`, or with a here-document.
fn commands(heading: &str) -> Vec<String> {
    let section = MANUAL.lines().skip_while(|line| *line != heading).skip(1).take_while(|line| !line.starts_with('#'));
    let mut commands: Vec<String> = Vec::new();
    for line in section.filter(|line| line.starts_with("    ")).map(|line| line.trim().replace("10.0.0.", "127.0.0.")) {
        match commands.last_mut() {
            Some(last) if last.ends_with('\\') || (last.contains("<<'EOF'") && !last.ends_with("\nEOF")) => {
                *last += &format!("\n{line}");
            }
            _ => commands.push(line),
        }
    }
    assert!(!commands.is_empty(), "{heading} has no commands");
    commands
}

/// The lines for `machines.sh` that run a command on the machines that its comment names.
fn steps(command: &str) -> String {
    let machines = command.split_once("# on ").map_or("127.0.0.1", |(_, machines)| machines);
    let machines = if machines == "each machine" { "127.0.0.1 and 127.0.0.2 and 127.0.0.3" } else { machines };
    // The page tells the reader to repeat `status` until the cluster is healthy and all witnesses vote.
    let (verb, command) = match command.starts_with("sudo lockstep status") {
        true => ("repeat_on", format!("{command} --details | grep 'witnesses gateway-1, gateway-2'")),
        false => ("on", command.to_owned()),
    };
    machines.split(" and ").map(|machine| format!("{verb} {machine} '{}'\n", command.replace('\'', "'\\''"))).collect()
}

#[test]
#[ignore = "needs root, namespaces, and the packages sudo, openssl, curl, iproute2 and systemd"]
fn the_manual_installs_upgrades_and_backs_up_a_cluster_as_it_is_printed() {
    let _turn = gate::enter_with(5);
    let mut all = commands("## Start a cluster");
    all.extend(commands("## Metrics").into_iter().filter(|command| command.starts_with("curl")));
    all.extend(
        ["## Shell completions and man pages", "### Sign a certificate", "## Upgrade", "### Roll back"]
            .into_iter()
            .flat_map(commands),
    );
    all.extend([
        "sudo lockstep status --config".into(),
        "sudo lockstep set backups /var/backups/lockstep >printed".into(),
        "sudo lockstep backup check /var/backups/lockstep --key-file printed".into(),
"test -s /etc/bash_completion.d/lockstep -a -s /usr/local/share/man/man1/lockstep.1".into(),
        "(sudo lockstep status --config || true) | grep 'Last backup: .* ago'".into(),
        "sudo openssl verify -x509_strict -purpose sslserver -CAfile /var/lib/lockstep/node-1/authority.pem certificate.pem".into(),
        "curl -si --cacert /var/lib/lockstep/authority-for-clients.pem https://127.0.0.2:8080/v1/channels".into(),
        "echo units: $(ls /etc/systemd/system | grep ^lockstep).    # on 127.0.0.2 and 127.0.0.3".into(),
        "grep ^ExecStart /etc/systemd/system/lockstep-node-1.service".into(),
        "echo owners: $(stat -c %U /var/lib/lockstep/authority /var/lib/lockstep/node-1).".into(),
    ]);
    all.extend(
        ["## Back up to a file", "### Compare the replicas", "## Export messages for other programs"]
            .into_iter()
            .flat_map(commands),
    );
    let folder = TempDir::with_prefix("lockstep-machines-").expect("a folder");
    let mut command = Command::new("unshare");
    command.args(["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash"]);
    command.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/programs/machines.sh"));
    command.arg(folder.path()).arg(BINARY).arg(all.iter().map(|command| steps(command)).collect::<String>());
    Ended::of(&mut command).is(
        0,
        &[
            "https://127.0.0.1:8080/invite#admin/",
            "lockstep_ready 1",
            "lockstep_last_backup_seconds 0",
            "the upgrade is finished",
            "certificate.pem: OK",
            "HTTP/1.1 401",
            "units: lockstep-gateway-2.service lockstep-node-2.service.",
            "units: lockstep-node-3.service.",
            "ExecStart=\"/usr/local/lib/lockstep\" node",
            "owners: root lockstep.",
        ],
    );
}

#[test]
#[ignore = "needs the packages openssl and python3"]
fn strict_programs_accept_the_certificates_of_init() {
    let mut site = Site::new(&[1], &[2]);
    site.start(&["gateway-1"]);
    eventually("the gateway listens", || std::net::TcpStream::connect((site.host(2), 8080)).ok());
    // Python 3.13 sets this flag by default.
    let python = "import ssl, sys, urllib.request\n\
                  context = ssl.create_default_context(cafile=sys.argv[1])\n\
                  context.verify_flags |= ssl.VERIFY_X509_STRICT\n\
                  handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)\n\
                  print(urllib.request.build_opener(*handlers).open(sys.argv[2]).status)";
    for authority in ["cluster/authority/authority.pem", "cluster/authority-for-clients.pem"] {
        let mut command = Command::new("python3");
        command.args(["-c", python]).arg(site.path(authority)).arg(format!("https://{}:8080/healthz", site.host(2)));
        Ended::of(&mut command).is(0, &["200"]);
        verify(&site, authority, "sslserver", "cluster/gateway-1/certificate.pem").is(0, &["OK"]);
    }
    verify(&site, "cluster/authority/authority.pem", "sslclient", "cluster/node-1/certificate.pem").is(0, &["OK"]);
}

fn verify(site: &Site, authority: &str, purpose: &str, certificate: &str) -> Ended {
    let mut command = Command::new("openssl");
    command.current_dir(site.path("")).args(["verify", "-x509_strict", "-purpose", purpose, "-CAfile"]);
    Ended::of(command.args([authority, certificate]))
}

#[test]
#[ignore = "needs the package openssl"]
fn the_authority_signs_for_any_later_machine_but_clients_trust_it_only_for_the_gateways() {
    let site = Site::new(&[1], &[1]);
    site.run(&["init", "named", "--nodes", "db.example.org", "--gateways", "chat.example.com:443"]).is(0, &[]);
    let recipe = commands("### Sign a certificate").concat().replace("sudo ", "");
    for dir in ["cluster", "named"] {
        for name in ["DNS:bank.example", "IP:192.0.2.7", "IP:2001:db8::7"] {
            let recipe = recipe.replace("/var/lib/lockstep", dir).replace("IP:127.0.0.4", name);
            Ended::of(Command::new("sh").args(["-c", &recipe]).current_dir(site.path(""))).is(0, &[]);
            for purpose in ["sslserver", "sslclient"] {
                verify(&site, &format!("{dir}/node-1/authority.pem"), purpose, "certificate.pem").is(0, &["OK"]);
            }
            let limited = format!("{dir}/authority-for-clients.pem");
            verify(&site, &limited, "sslserver", "certificate.pem").is(2, &["subtree violation"]);
            verify(&site, &limited, "sslserver", &format!("{dir}/gateway-1/certificate.pem")).is(0, &["OK"]);
        }
    }
}
