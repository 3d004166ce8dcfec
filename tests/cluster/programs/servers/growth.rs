//! From one machine to three, and the loss of one of them.

use super::network::{
    GIVEN, NINETY_DAYS_S, ORDERING, Server, authority, code, create_general, curl, isolated, isolated_with, link, run,
    until,
};
use crate::support::browser::Browser;
use crate::support::element::field;
use crate::support::gate;
use crate::support::page::{LIVE, say, text, wait_for_messages};
use serde_json::{Value, json};
use std::process::Command;
use std::time::{Duration, Instant};

/// It finds all three machines under one name. Only curl checks their certificate.
fn browser() -> Browser {
    Browser::drive(Command::new("chromedriver"), |profile| {
        let profile = format!("--user-data-dir={}", profile.display());
        let arguments = [
            "--headless=new",
            "--no-sandbox",
            "--disable-dev-shm-usage",
            "--disable-background-networking",
            "--disable-component-update",
            "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE chat.example.com",
            "--ignore-certificate-errors",
            "--window-size=1280,800",
            &profile,
        ];
        json!({ "browserName": "chrome", "goog:chromeOptions": { "args": arguments } })
    })
}

fn write(browser: &mut Browser, texts: &mut Vec<String>) {
    let text = format!("message {}", texts.len());
    say(browser, &text);
    texts.push(text);
}

fn wait_for_all(browser: &mut Browser, texts: &[String]) {
    wait_for_messages(browser, &Vec::from_iter(texts.iter().map(String::as_str)));
}

/// Writes until the machine has joined, but no more than the page draws at once.
fn join_while_writing(machine: u8, browser: &mut Browser, texts: &mut Vec<String>) -> Server {
    let code = code(machine - 1);
    let joining = std::thread::spawn(move || Server::ready(machine, &format!("join {code}")));
    for _ in (0..15).take_while(|round| *round == 0 || !joining.is_finished()) {
        write(browser, texts);
        wait_for_all(browser, texts);
    }
    joining.join().expect("it has joined")
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_browser_writes_while_two_machines_join_and_goes_on_when_its_own_is_killed() {
    isolated_with(gate::enter_alone, || {
        let _authority = authority(NINETY_DAYS_S);
        let (first, mut ada) = (Server::start(1, &format!("serve {ORDERING}")), browser());
        ada.open(link(&first.says("/invite#admin/")));
        let token = run("on 1 lockstep token create admin test 2>/dev/null");
        create_general(&curl(1, "/v1/channels/general -k").replace("--cacert root.pem", ""), &token);
        let messages =
            format!("/v1/channels/general/messages?limit=100 -H 'Authorization: Bearer {}'", token.is(0, &[]).trim());
        run(&curl(1, &format!(r#"{} --json '{{"text": "welcome"}}'"#, messages.replace("?limit=100", ""))))
            .is(0, &["HTTP/1.1 201"]);
        ada.fill(field("signin", "password"), "correct horse battery");
        assert_eq!(text(&mut ada, "me"), "admin");
        ada.open("https://chat.example.com/c/general");
        ada.until("live events", LIVE);
        let mut texts = vec!["welcome".to_owned()];
        let _others = [2, 3].map(|machine| join_while_writing(machine, &mut ada, &mut texts));
        until("on 3 lockstep status --details | grep 'replicas 1, 2, 3, witnesses gateway-., gateway-.'", "View");
        run("ss -Htn state established dport 443").is(0, &["10.0.0.1:443"]);

        // The frozen server leaves a message in the outbox, with a draft behind it.
        run(&format!("kill -STOP {}", first.process.id())).is(0, &[]);
        write(&mut ada, &mut texts);
        ada.type_keys("a draft");
        ada.run("window.isSamePage = true");
        let killed_at = Instant::now();
        first.kill();
        wait_for_all(&mut ada, &texts);
        ada.until("live events", LIVE);
        let outage = killed_at.elapsed();
        println!("the page worked again {outage:?} after kill -9");
        assert!(outage < Duration::from_secs(5));
        assert_eq!(ada.run("return window.isSamePage"), true);
        say(&mut ada, "");
        texts.push("a draft".to_owned());
        wait_for_all(&mut ada, &texts);

        let _first = Server::ready(1, "serve");
        for machine in 1..=3 {
            let page: Value =
                serde_json::from_str(run(&format!("{} | tail -1", curl(machine, &messages))).is(0, &[])).expect("JSON");
            let stored = page["messages"]
                .as_array()
                .expect("messages")
                .iter()
                .rev()
                .filter_map(|message| message["text"].as_str());
            assert_eq!(Vec::from_iter(stored), texts);
        }
        println!("all three machines have the {} messages once", texts.len());
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_commands_miss_a_record_and_a_page_goes_on_when_its_machine_falls_silent() {
    isolated_with(gate::enter_alone, || {
        run("echo 10.0.0.1 chat.example.com >>/etc/hosts").is(0, &[]);
        let first = Server::start(1, &format!("serve {GIVEN}"));
        let invitation = first.says("/invite#admin/");
        let others = [2, 3].map(|machine| Server::ready(machine, &format!("join {}", code(1))));
        others[1].says("warning: people reach only 10.0.0.1, but 3 machines serve chat.example.com");
        until("on 2 lockstep status", "WARNING: people reach only 10.0.0.1");
        run("echo 10.0.0.2 chat.example.com >>/etc/hosts; echo 10.0.0.3 chat.example.com >>/etc/hosts").is(0, &[]);
        assert!(!run("on 2 lockstep status").text.contains("WARNING: people"));
        run("cp /etc/hosts hosts && sed -i /chat.example.com/d /etc/hosts").is(0, &[]);

        let mut ada = browser();
        ada.open(link(&invitation));
        ada.fill(field("signin", "password"), "correct horse battery");
        assert_eq!(text(&mut ada, "me"), "admin");
        let token = run("on 1 lockstep token create admin test 2>/dev/null");
        create_general(&curl(1, "/v1/channels/general -k").replace("--cacert root.pem", ""), &token);
        let path = format!("/v1/channels/general/messages -k -H 'Authorization: Bearer {}'", token.is(0, &[]).trim());
        run(&format!("{} -d text=welcome", curl(2, &path).replace("--cacert root.pem", ""))).is(0, &["HTTP/1.1 201"]);
        ada.open("https://chat.example.com/c/general");
        ada.until("live events", LIVE);
        let mut texts = vec!["welcome".to_owned()];
        until("on 3 lockstep status --details | grep 'replicas 1, 2, 3, witnesses gateway-., gateway-.'", "View");
        run("ss -Htn state established dport 443").is(0, &["10.0.0.1:443"]);

        // The address of the cut machine stays known, as behind a router. So no connection to it is refused.
        run("ip neighbour change 10.0.0.1 dev switch nud permanent && ip link set cable-1 nomaster").is(0, &[]);
        let cut_at = Instant::now();
        write(&mut ada, &mut texts);
        wait_for_all(&mut ada, &texts);
        ada.until("live events", LIVE);
        until(&curl(2, &path).replace("--cacert root.pem", ""), &texts[1]);
        println!("the message was stored {:?} after the machine fell silent", cut_at.elapsed());
        run("cp hosts /etc/hosts").is(0, &[]);
        until("on 2 lockstep status", "chat.example.com points to 10.0.0.1, which does not respond");
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_wrong_code_changes_nothing_and_any_machine_replaces_a_removed_one() {
    isolated(|| {
        let first = Server::ready(1, &format!("serve {GIVEN}"));
        let foreign = code(1);
        first.stop();
        run(&format!("on 2 lockstep join {foreign}")).is(1, &["cannot reach the server at 10.0.0.1:7103"]);
        run("rm -r /var/lib/1/*").is(0, &[]);
        let first = Server::ready(1, &format!("serve {GIVEN}"));
        let good = code(1);
        run(&format!("on 2 lockstep join {good} --dir .")).is(1, &["is not empty"]);
        run(&format!("on 1 lockstep join {good}")).is(1, &["has a server already"]);
        let second = Server::ready(2, &format!("join {good}"));
        for (code, reason) in [
            (&foreign[..], "belongs to another cluster"),
            (&good[1..], "mistyped"),
            (&good, "used already, by 10.0.0.2"),
        ] {
            run(&format!("on 3 lockstep join {code} --dir new")).is(1, &[reason]);
            run("ls new").is(2, &[]);
        }
        until("cat /var/lib/1/known-nodes", "10.0.0.2:7101");

        until("on 2 lockstep status --details", "witnesses gateway-");
        run("on 2 lockstep remove --yes node-1").is(0, &[]);
        first.stop();
        second.stop();
        run("rm -r /var/lib/1/* key.pem").is(0, &[]);
        let second = Server::ready(2, "serve");
        let third = Server::ready(3, &format!("join {} --only node", code(2)));
        let fourth = Server::ready(1, &format!("join {}", code(3)));
        until(
            "curl -s --cacert certificate.pem --resolve chat.example.com:443:10.0.0.1 https://chat.example.com/readyz",
            "ready",
        );
        run("on 1 lockstep remove --yes node-3").is(0, &["nodes 2, 4"]);
        assert_eq!(third.exit_code(), Some(71));

        run("on 1 lockstep remove --yes gateway-1 && on 1 lockstep backup late.backup && rm -r /var/lib/3/*")
            .is(0, &[]);
        second.kill();
        fourth.kill();
        Server::ready(3, "serve").stop();
        run("on 3 lockstep restore late.backup --replace --yes").is(0, &["this server is node 5"]);
        let _restored = Server::ready(3, "serve");
        run("on 3 lockstep status --details").is(0, &["primary 5"]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn two_data_nodes_and_a_gateway_survive_the_loss_of_any_machine() {
    isolated(|| {
        let first = Server::ready(1, &format!("serve {GIVEN}"));
        let second = Server::ready(2, &format!("join {}", code(1)));
        let third = Server::ready(3, &format!("join {} --only gateway", code(1)));
        let mut restarted = Vec::new();
        for (machine, server) in (1..).zip([first, second, third]) {
            until("on 3 lockstep status", "any one of the 3 machines may fail");
            server.kill();
            run(&format!("on {} lockstep user add without{machine}", machine % 3 + 1)).is(0, &[]);
            restarted.push(Server::ready(machine, "serve"));
        }
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn one_of_two_machines_changes_its_address_or_is_refused() {
    isolated(|| {
        run("on 1 lockstep service install chat.example.com --proxy 127.0.0.1").is(0, &[]);
        let second = Server::ready(2, &format!("join {}", code(1)));
        run("on 1 ip address add 10.0.0.11/24 dev eth0").is(0, &[]);
        run("on 1 lockstep service install --address 10.0.0.11").is(0, &["its data on 2 machines"]);
        let status = run("on 2 lockstep status --details");
        assert!(!status.is(0, &["10.0.0.11:7101"]).contains("10.0.0.1:"));

        // Both stop at once, so the last view needs both.
        run(&format!("kill -STOP {} $(</run/lockstep.service.pid)", second.process.id())).is(0, &[]);
        second.kill();
        run("kill -9 $(</run/lockstep.service.pid); cp /var/lib/2/lockstep.toml before").is(0, &[]);
        run("on 2 lockstep serve --peer-port 7301").is(1, &["nothing was changed", "lockstep drain 2"]);
        run("cmp before /var/lib/2/lockstep.toml && rm -r /var/lib/[12]/{data,witness}").is(0, &[]);

        run("on 1 systemctl start lockstep").is(0, &[]);
        let second = Server::start(2, "serve");
        second.says("no cluster yet");
        until("on 2 curl -s 127.0.0.1:7201/metrics | grep ^lockstep_last", "lockstep_last_backup_seconds");
        second.says("founds no cluster");
    });
}
