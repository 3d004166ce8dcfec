//! A removed machine loses its access, because the others replace the cluster's secret and certificate authority.

use super::machines::{Machines, name};
use crate::support::gate::eventually;
use crate::support::http::{Client, Request};
use crate::support::site::{Ended, STATUS, Site};
use crate::support::writers::{Writer, Writers};
use futures_util::{SinkExt, StreamExt};
use lockstep::settings::Settings;
use lockstep_chat::UserName;
use lockstep_gateway::auth::mail_keys::MailKeys;
use lockstep_peer::http as peer_http;
use lockstep_peer::key::PeerKey;
use std::net::SocketAddr;
use std::thread::JoinHandle;
use std::time::Duration;

const WAITS: &str = "the replacement of the cluster's secret waits for";
const REPLACED: &str = "has no access any more";

impl Machines {
    fn remove(&self, machine: u8) -> Ended {
        self.on(1, &["remove", "--machine", &self.site.host(machine), "--yes", "--patience", "120"])
    }

    /// The drain lets the last machine serve alone.
    fn leave(&mut self, machine: u8) {
        self.on(1, &["drain", &machine.to_string()]).is(0, &[]);
        self.stop(machine);
    }

    fn file(&self, machine: u8, file: &str) -> String {
        std::fs::read_to_string(self.site.path(&name(machine)).join(file)).expect("a file")
    }

    fn gateway(&self, machine: u8) -> SocketAddr {
        format!("{}:8080", self.site.host(machine)).parse().expect("an address")
    }

    /// Whether `token create` and `export` work with the folder of this machine.
    fn has_access(&self, machine: u8) -> [bool; 2] {
        let folder = tempfile::tempdir().expect("a folder");
        let export = folder.path().join("export").display().to_string();
        [&["token", "create", "ada", "test", "--patience", "5"][..], &["export", "slack", &export]].map(|command| {
            let ended = self.on(machine, command);
            assert!(ended.code == Some(0) || ended.text.contains("not signed by an authority"), "{}", ended.text);
            ended.code == Some(0)
        })
    }

    /// Waits until the machines that stay share one secret and one authority, which no removed machine has.
    fn wait_for_new_keys(&self, staying: &[u8], removed: &[u8]) {
        for step in 1..=5 {
            self.site.wait_for_line(&name(staying[0]), &[&format!("step {step} of 5")]);
        }
        eventually("the end", || (!self.on(1, &["status"]).text.contains(WAITS)).then_some(()));

        for file in ["secret", "authority.pem", "authority-key.pem"] {
            let new = self.file(1, file);
            assert!(staying.iter().all(|machine| self.file(*machine, file) == new), "{file}");
            assert!(removed.iter().all(|machine| !self.file(*machine, file).contains(&new)), "{file}");
        }
        assert_eq!(self.file(1, "secret").lines().count(), 1);
        assert_eq!(self.file(1, "authority.pem").matches("BEGIN").count(), 1);
    }

    /// Opens a stream to machine 1 with the folder of this machine. The thread ends when the stream does.
    fn hold_stream(&self, machine: u8) -> JoinHandle<()> {
        let settings = Settings::load_any(&self.site.path(&name(machine)).join("lockstep.toml")).expect("settings").0;
        let key = PeerKey::new(settings.secrets().expect("a secret"), settings.cluster_tls().as_ref(), true);
        let url = format!("http://{}:7101/peer/v1/stream", self.site.host(1));
        let (opened, is_open) = std::sync::mpsc::channel();
        let hold = async move || {
            let client = peer_http::client(key.expect("a key"), "test", 1);
            let (_, mut stream) = client.ws(url).connect().await.expect("a stream");
            let _ = opened.send(());
            while stream.send(awc::ws::Message::Ping("".into())).await.is_ok()
                && matches!(stream.next().await, Some(Ok(awc::ws::Frame::Pong(_))))
            {
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
        };
        let thread = std::thread::spawn(move || actix_rt::System::new().block_on(hold()));
        is_open.recv().expect("the stream opens");
        thread
    }

    /// Whether the gateway takes a code that was signed with this secret of the cluster.
    fn accepts_signature(&self, machine: u8, secret: &str) -> bool {
        let code = MailKeys::new(secret.trim()).unsubscribe_code(&UserName::new("ada").expect("a name"));
        let path = format!("/v1/mail/unsubscribe/{code}");
        Client::new(self.gateway(machine)).send(&Request::new("POST", &path)).expect("a response").status < 300
    }
}

fn with_ada(count: u8) -> Machines {
    let machines = Machines::ready(count);
    machines.on(1, &["user", "add", "ada"]).is(0, &[]);
    machines
}

/// Posts through machines 1 and 2, without retries. Each writer returns its number of posts.
fn post_without_failure(machines: &Machines) -> Writers<u32> {
    let created = machines.on(1, &["token", "create", "ada", "posts"]);
    let token = format!(
        "Bearer {}",
        created.is(0, &[]).split_whitespace().find(|word| word.starts_with("lst_")).expect("a token")
    );
    let create = Request::new("PUT", "/v1/channels/load").with("Authorization", &token);
    assert_eq!(Client::new(machines.gateway(1)).send(&create).expect("a response").status, 201);

    Writers::start(&[machines.gateway(1), machines.gateway(2)], "load", 2, move |writer: &Writer| {
        let mut client = writer.clients().remove(0);
        let mut count = 0;
        while !writer.is_stopped() {
            let post = Request::post(&writer.path, &writer.text(count)).with("Authorization", &token);
            let reply = client.send(&post).expect("a response");
            assert_eq!(reply.status, 201, "{}", reply.json);
            count += 1;
            std::thread::sleep(Duration::from_millis(200));
        }
        count
    })
}

#[test]
fn a_running_machine_is_locked_out_while_people_post() {
    let mut machines = with_ada(3);
    let (old_secret, old_code, stream) = (machines.file(3, "secret"), machines.join_code(), machines.hold_stream(3));
    assert!(machines.accepts_signature(2, &old_secret));
    assert_eq!(machines.has_access(3), [true; 2]);

    let writers = post_without_failure(&machines);
    machines.remove(3).is(0, &[REPLACED]);
    assert!(writers.finish().iter().all(|count| *count > 0));

    machines.wait_for_new_keys(&[1, 2], &[3]);
    assert_eq!(machines.has_access(3), [false; 2]);
    eventually("the open stream ends", || stream.is_finished().then_some(()));
    assert_eq!(
        [&old_secret, &machines.file(1, "secret")].map(|secret| machines.accepts_signature(2, secret)),
        [false, true]
    );

    machines.site.run(&["join", &old_code, "--dir", "late"]).is(1, &["before a machine was removed"]);
    machines.join(4);
    machines.wait_for_status(4, 0, &["healthy"]);
}

#[test]
fn the_replacement_waits_for_an_absent_machine_and_outlasts_a_join_and_a_second_removal() {
    let mut machines = with_ada(3);
    machines.leave(3);
    machines.leave(2);
    machines.remove(3).is(0, &[&machines.site.host(2), "is back, or is removed"]);
    eventually("status names only the absent machine", || {
        let status = machines.on(1, &["status"]).text;
        let lines = Vec::from_iter(status.lines().filter(|line| line.contains(WAITS)));
        matches!(lines[..], [line] if line.contains(&machines.site.host(2))).then_some(())
    });
    assert_eq!(machines.has_access(3), [true; 2]);

    machines.join(4);
    machines.start(2);
    machines.site.wait_for_line(&name(2), &["step 2 of 5"]);
    machines.site.kill(&[&name(2)]);
    machines.remove(2).is(0, &[REPLACED]);

    machines.wait_for_new_keys(&[4, 1], &[2, 3]);
    assert_eq!([2, 3].map(|machine| machines.has_access(machine)), [[false; 2]; 2]);
    machines.wait_for_status(4, 0, &["healthy"]);
}

#[test]
fn the_replacement_outlasts_a_crash_in_each_step_and_a_restore_does_not_undo_it() {
    let mut machines = with_ada(3);
    machines.leave(3);
    machines.leave(2);
    machines.remove(3).is(0, &["is back, or is removed"]);
    machines.on(1, &["backup", "meanwhile.backup"]).is(0, &[]);

    let files =
        |machines: &Machines| ["secret", "authority.pem", "authority-key.pem"].map(|file| machines.file(2, file));
    for _ in 1..=5 {
        let before = files(&machines);
        machines.start(2);
        eventually("the next step changes a file", || (files(&machines) != before).then_some(()));
        machines.site.kill(&[&name(2)]);
    }
    machines.start(2);
    machines.wait_for_new_keys(&[1, 2], &[3]);

    let keys = files(&machines);
    machines.stop(1);
    machines.stop(2);
    machines.on(2, &["restore", "meanwhile.backup", "--replace", "--yes"]).is(0, &[]);
    machines.start(2);
    machines.wait_for_status(2, 0, &["healthy"]);
    assert!(!machines.on(2, &["status"]).text.contains(WAITS) && files(&machines) == keys);
    assert_eq!(machines.has_access(3), [false; 2]);

    // The restore has removed machine 1, which knows the present secret.
    machines.on(2, &["remove", "--machine", &machines.site.host(1)]).is(0, &[REPLACED]);
    assert_eq!(machines.has_access(1), [false; 2]);
}

#[test]
fn the_command_finishes_a_removal_that_has_left_a_gateway_without_a_vote_behind() {
    let mut machines = with_ada(2);
    machines.wait_for_status(1, 0, &["witnesses gateway-"]);
    let staying = if machines.on(1, &["status"]).text.contains("witnesses gateway-1") { 1 } else { 2 };
    let leaving = 3 - staying;
    let remove = ["remove", "--machine", &machines.site.host(leaving), "--yes", "--patience", "120"];
    machines.on(leaving, &remove).is(2, &["a machine that stays"]);

    machines.on(staying, &["remove", &format!("node-{leaving}"), "--yes"]).is(0, &[]);
    machines.on(staying, &remove).is(0, &[REPLACED, "had no vote"]);
    machines.stop(leaving);
    machines.wait_for_status(staying, 0, &["healthy"]);
}

#[test]
fn a_cluster_of_version_13_replaces_its_secret_when_it_is_upgraded() {
    let mut machines = Machines::new(2);
    let backup = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/release6/closed-whole.backup");
    machines.site.run(&["restore", backup, "--yes", "--dir", &name(1), "--address", &machines.site.host(1)]).is(0, &[]);
    machines.launch(1, &["serve"]);
    machines.join(2);
    machines.leave(2);

    machines.remove(2).is(0, &["until `lockstep upgrade`"]);
    machines.on(2, &["user", "list"]).is(0, &[]);

    machines.on(1, &["upgrade", "--yes"]).is(0, &["are replacing the cluster's secret"]);
    machines.wait_for_new_keys(&[1], &[2]);
    assert_eq!(machines.has_access(2), [false; 2]);
    assert!(!machines.on(1, &["upgrade"]).is(0, &[]).contains("are replacing"), "a repeat keeps the new secret");
}

#[test]
fn the_printed_steps_lock_a_machine_of_separate_processes_out() {
    const STAYING: [&str; 3] = ["node-1", "node-2", "gateway-1"];
    let mut site = Site::new(&[1, 2, 3], &[1]);
    site.start(&[&STAYING[..], &["node-3"]].concat());
    site.wait_for(STATUS, 0, &["healthy"]);
    let removed = site.operate(&["remove", "--machine", &site.host(3), "--yes"]);
    let step = |number: u8| {
        let line = removed.is(0, &[]).lines().find(|line| line.starts_with(&format!("  {number}. "))).expect("a step");
        Vec::from_iter(line.split('`').skip(1).step_by(2))
    };
    let list_users = ["user", "list", "--patience", "5", "--config", "cluster/node-3/lockstep.toml"];
    site.run(&list_users).is(0, &[]);

    let ["lockstep init", folder] = step(1)[..] else { panic!("{removed:?}") };
    site.init(folder, &[1, 2, 3], &[1]);
    site.operate(&Vec::from_iter(step(2)[0].split(' ').skip(1))).is(0, &[]);
    for process in STAYING {
        site.process(process).stop();
        for file in step(3).into_iter().filter(|file| *file != folder) {
            let [new, own] = [folder, "cluster"].map(|dir| site.path(&format!("{dir}/{process}/{file}")));
            std::fs::copy(new, own).expect("copied");
        }
    }
    site.start(&STAYING);

    site.wait_for(STATUS, 0, &["healthy"]);
    site.run(&list_users).is(1, &["not signed by an authority"]);
}
