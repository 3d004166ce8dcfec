//! The commands of `docs/start/team-setup.md` and `docs/operate/backup.md` as printed, with Garage and Mailpit.

use super::network::{GIVEN, Server, code, isolated, run, until};
use crate::support::bucket::{Bucket, SECRET, WRITER};
use crate::support::mailpit::Mailpit;
use std::time::Instant;

const TEAM_SETUP: &str = include_str!("../../../../docs/start/team-setup.md");
const BACKUP: &str = include_str!("../../../../docs/operate/backup.md");
const ADA: &str = "ada@example.org";

/// The first command of a page with this beginning, for this test's servers.
fn printed(page: &str, beginning: &str) -> String {
    let line =
        page.lines().filter_map(|line| line.trim().strip_prefix("sudo ")).find(|line| line.starts_with(beginning));
    let replacements = [
        ("https://s3.example.com/acme-chat", "http://10.0.0.100:3900/team"),
        (" ID", &format!(" {WRITER}")),
        ("smtp.example.org", "10.0.0.100"),
        ("--user chat@example.org", "--user chat"),
        ("https://ping.example.org/SECRET", "http://10.0.0.100:8000/"),
    ];
    replacements.iter().fold(line.expect("the command").to_owned(), |line, (old, new)| line.replace(old, new))
}

/// Three machines with mail, and the admin ada with a token in the file `token`.
fn team() -> (Vec<Server>, Mailpit) {
    let mailpit = Mailpit::at("10.0.0.100:587".parse().expect("an address"), "starttls");
    let founder = Server::ready(1, &format!("serve {GIVEN} --admin ada"));
    founder.says("/invite#ada/");
    founder.stop();
    let authority = mailpit.folder.path().join("cert.pem");
    run(&format!("printf '[outgoing]\\ntls_authority = {authority:?}\\n' >>/var/lib/1/lockstep.toml")).is(0, &[]);
    let mut servers = vec![Server::ready(1, "serve")];
    servers.extend([2, 3].map(|machine| Server::ready(machine, &format!("join {}", code(1)))));
    run(&format!("on 1 lockstep user change ada --email {ADA}")).is(0, &[]);
    run("on 1 lockstep token create ada test >token").is(0, &[]);
    let set_mail = printed(TEAM_SETUP, "lockstep set mail");
    run(&format!("echo wrong | on 2 {set_mail}")).is(1, &["the password", "Nothing was changed"]);
    run(&format!("echo open-sesame | on 2 {set_mail}")).is(0, &["accepted a test email for ada@example.org"]);
    (servers, mailpit)
}

fn call(machine: u8, path: &str) -> String {
    let to = format!("--cacert certificate.pem --resolve chat.example.com:443:10.0.0.{machine}");
    format!("curl -sS {to} -H \"Authorization: Bearer $(<token)\" https://chat.example.com{path}")
}

/// Waits until ada has a message with these words, and checks that she has only one.
fn is_told_once(machine: u8, words: &str) {
    let (inbox, begun) = (call(machine, "/v1/inbox?limit=100"), Instant::now());
    // The calm minute and the grace time together may take longer than one wait.
    run(&format!("until {inbox} | grep -qF '{words}'; do sleep 1; done"));
    let all = until(&inbox, words);
    println!("told after {:.0?}: {words}", begun.elapsed());
    assert_eq!(all.matches(words).count(), 1, "{all}");
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_admin_hears_of_a_dead_machine_of_its_return_and_of_an_outage() {
    isolated(|| {
        let (mut servers, mailpit) = team();
        is_told_once(1, "All email now goes through 10.0.0.100");
        run("mkdir empty; python3 -m http.server --bind 10.0.0.100 --directory empty &>pings &");
        until(&format!("on 3 {}", printed(TEAM_SETUP, "lockstep set ping")), "now gets a ping each minute");

        // The first gateway tells the admins, so another one must take over.
        run("ip link set cable-1 down").is(0, &[]);
        servers.remove(0).kill();
        is_told_once(2, "*Problem:* No answer from");
        mailpit.wait_for(ADA, "Problem: No answer from");
        run("on 2 curl -s 127.0.0.1:7201/metrics").is(0, &["lockstep_problems{kind=\"down\"} 1"]);
        run("ip link set cable-1 up").is(0, &[]);
        servers.insert(0, Server::ready(1, "serve"));
        is_told_once(2, "*Resolved:* No answer from");
        is_told_once(2, "*Problem:* No answer from");
        run("test $(grep -c 'GET / ' pings) -ge 2").is(0, &[]);

        run("ip link set cable-2 down && ip link set cable-3 down").is(0, &[]);
        mailpit.wait_for(ADA, "Problem: Messages cannot be sent");
        run(&format!("on 1 lockstep mail test {ADA}")).is(0, &["accepted the email"]);
        run("ip link set cable-2 up").is(0, &[]);
        servers.remove(2).kill();
        until("on 1 lockstep status --details", "replicas 1, 2, w");
        run("on 1 lockstep remove --machine 10.0.0.2").is(1, &["First start or remove that one"]);
        run("on 1 lockstep remove --machine 10.0.0.3 --yes")
            .is(0, &["node 3", "gateway-3", "has no access any more", "Erase it before you pass it on"]);
        run("on 1 lockstep audit --type process_removed").is(0, &["node-3"]);
        // The removed gateway may have had the mail job. Another one takes it after some seconds of silence.
        until("on 1 lockstep status", "Email: sent by gateway-");
        assert!(!run("on 1 lockstep status").is(0, &["Email: sent by gateway-"]).contains("10.0.0.3"));
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_failed_backup_is_told_and_two_commands_bring_three_lost_machines_back() {
    isolated(|| {
        let (servers, mailpit) = team();
        let mut bucket = Bucket::garage("10.0.0.100:3900".parse().expect("an address"));
        run(&format!("echo {SECRET} | on 3 {} >key", printed(TEAM_SETUP, "lockstep set backups"))).is(0, &[]);
        bucket.kill();
        run("on 1 lockstep backup --now").is(1, &["has failed"]);
        is_told_once(1, "*Problem:* The backup to");
        bucket.start();
        run("on 1 lockstep backup --now").is(0, &[]);
        is_told_once(1, "*Resolved:* The backup to");
        run("on 1 lockstep user add bob && on 1 lockstep backup --now").is(0, &[]);

        servers.into_iter().for_each(Server::kill);
        run("find /var/lib/{1,2,3} -mindepth 1 -delete").is(0, &[]);
        let answers = format!("echo {SECRET}; grep AGE-SECRET key");
        // The access record follows a backup by some seconds. Without it, the restore asks.
        run(&format!("({answers}) | on 2 {} --yes", printed(BACKUP, "lockstep restore"))).is(0, &["has everything"]);
        run(&format!("on 2 {}", printed(BACKUP, "lockstep service install")))
            .is(0, &["Lockstep serves at https://chat.example.com"]);
        run(&call(2, "/v1/users")).is(0, &["bob"]);
        run("on 2 lockstep user add eve --email eve@example.org").is(0, &[]);
        mailpit.wait_for("eve@example.org", "");
        run("on 2 lockstep backup --now").is(0, &["complete and checked"]);
        assert!(!run("on 2 lockstep status").is(0, &["healthy"]).contains("offline"));
    });
}
