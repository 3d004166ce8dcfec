//! Firefox goes on at the name of another machine, when its own falls silent or is cut off from the cluster.

use super::network::{
    GIVEN, NINETY_DAYS_S, ORDERING, Server, authority, code, create_general, curl, isolated, isolated_with, link, run,
    until,
};
use crate::support::browser::{Browser, program};
use crate::support::element::field;
use crate::support::gate;
use crate::support::page::{LIVE, PASSWORD, SEND, say, text, wait_for_messages};
use crate::support::samples::GIF;
use serde_json::json;
use std::process::Command;
use std::time::Instant;

const WHOLE: &str = "any one of the 3 machines may fail";

/// Only curl checks the certificates.
fn firefox() -> Browser {
    let preferences = json!({ "network.manage-offline-status": false });
    let options = json!({ "binary": program("LOCKSTEP_TEST_FIREFOX"), "args": ["-headless"], "prefs": preferences });
    Browser::drive(
        Command::new("geckodriver"),
        |_| json!({ "acceptInsecureCerts": true, "pageLoadStrategy": "none", "moz:firefoxOptions": options }),
    )
}

/// The team's name leads to machine 1 alone, which is as bad as Firefox's wait for the first of three addresses.
fn add_records() {
    run("(echo 10.0.0.1 chat.example.com; for n in 1 2 3; do echo 10.0.0.$n $n.chat.example.com; done) >>/etc/hosts")
        .is(0, &[]);
}

struct Team {
    ada: Browser,
    /// The flags for curl that post as the admin.
    post: String,
    texts: Vec<String>,
    _servers: [Server; 3],
}

impl Team {
    fn start() -> Self {
        add_records();
        let first = Server::start(1, &format!("serve {ORDERING} --subdomain 1"));
        let invitation = first.says("/invite#admin/");
        let [second, third] = [2, 3].map(|n| Server::ready(n, &format!("join {} --subdomain {n}", code(1))));
        until("on 3 lockstep status", WHOLE);
        until("curl -sSi --cacert root.pem https://3.chat.example.com/readyz?strict=true", "HTTP/1.1 200");
        let token = run("on 1 lockstep token create admin test 2>/dev/null");
        create_general(&curl(1, "/v1/channels/general"), &token);
        let post = format!("/v1/channels/general/messages -H 'Authorization: Bearer {}'", token.is(0, &[]).trim());
        let mut team = Self { ada: firefox(), post, texts: Vec::new(), _servers: [first, second, third] };
        team.ada.open(link(&invitation));
        team.ada.fill(field("signin", "password"), PASSWORD);
        assert_eq!(text(&mut team.ada, "me"), "admin");
        team.post_at(1);
        team.ada.run("window.isOld = true");
        team.ada.open("https://chat.example.com/c/general");
        team.ada.until("a new page", "return !window.isOld");
        team.ada.until("live events", LIVE);
        team.wait_until_all_machines_know(r#""admin""#);
        team.ada.until("the service worker", "return navigator.serviceWorker.controller !== null");
        team
    }

    fn wait_until_all_machines_know(&mut self, user: &str) {
        let script = format!(
            r#"const ask = (n) => fetch(`https://${{n}}.chat.example.com/v1/session`, {{ credentials: "include" }});
            return Promise.all([2, 3].map(async (n) => (await (await ask(n)).json()).user === {user}))
              .then((all) => all.every(Boolean))"#
        );
        self.ada.until("the cookies of the machines", &script);
    }

    fn next_text(&mut self) -> String {
        self.texts.push(format!("message-{}", self.texts.len()));
        self.texts.last().expect("a text").clone()
    }

    fn post_at(&mut self, machine: u8) {
        let text = self.next_text();
        run(&format!("{} -d text={text}", curl(machine, &self.post))).is(0, &["HTTP/1.1 201"]);
    }

    fn wait_for_all(&mut self) {
        wait_for_messages(&mut self.ada, &Vec::from_iter(self.texts.iter().map(String::as_str)));
    }

    fn write(&mut self) {
        let text = self.next_text();
        say(&mut self.ada, &text);
        self.wait_for_all();
    }

    fn send_a_picture(&mut self) {
        let path = std::env::current_dir().expect("a folder").join("dot.gif");
        std::fs::write(&path, GIF).expect("written");
        let wanted = json!({ "using": "css selector", "value": "main [data-testid=files]" });
        let input = self.ada.ask("POST", "/element", &wanted);
        let input = input.as_object().and_then(|input| input.values().next()?.as_str()).expect("an element");
        self.ada.ask("POST", &format!("/element/{input}/value"), &json!({ "text": path }));
        self.ada.wait_for("[data-testid=attachment]");
        self.ada.wait_for(SEND);
        self.write();
        self.ada.until("the picture", r#"return document.querySelector("[data-testid=file] img").naturalWidth > 0"#);
    }
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn firefox_chats_sends_a_file_reloads_and_signs_out_while_its_machine_is_silent() {
    isolated_with(gate::enter_alone, || {
        let _authority = authority(NINETY_DAYS_S);
        let mut team = Team::start();
        // The address of the cut machine stays known, as behind a router. So no connection to it is refused.
        run("ip neighbour change 10.0.0.1 dev switch nud permanent && ip link set cable-1 nomaster").is(0, &[]);
        let cut_at = Instant::now();
        team.write();
        println!("the message was stored {:?} after the machine fell silent", cut_at.elapsed());
        team.post_at(2);
        team.wait_for_all();
        println!("the next one showed after {:?}", cut_at.elapsed());
        team.send_a_picture();

        // The driver's own reload would bypass the service worker.
        team.ada.run("window.isOld = true; location.reload()");
        team.ada.until("a new page", "return !window.isOld");
        team.ada.until("live events", LIVE);
        team.write();
        team.ada.run(r#"fetch("https://2.chat.example.com/v1/session", { method: "DELETE", credentials: "include" })"#);
        team.wait_until_all_machines_know("null");
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn firefox_leaves_a_gateway_that_is_cut_off_from_the_cluster() {
    isolated_with(gate::enter_alone, || {
        let _authority = authority(NINETY_DAYS_S);
        let mut team = Team::start();
        run("for n in 2 3; do on 1 ip neighbour replace 10.0.0.$n dev eth0 lladdr 02:00:00:00:00:99 nud permanent; done")
            .is(0, &[]);
        let cut_at = Instant::now();
        team.write();
        println!("the message was stored {:?} after the cut", cut_at.elapsed());
        run(&curl(1, "/readyz?strict=true")).is(0, &["HTTP/1.1 503", "cannot reach the primary"]);
        run(&curl(1, "/healthz")).is(0, &["HTTP/1.1 200"]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_commands_say_what_a_name_of_a_machine_lacks() {
    isolated(|| {
        run(&format!("on 1 lockstep serve {GIVEN} --subdomain 1.chat.example.com")).is(2, &["only the part before"]);
        run(&format!("on 1 lockstep serve {GIVEN} --subdomain 1")).is(1, &["is not for 1.chat.example.com"]);
        run("on 1 lockstep serve --subdomain 1").is(1, &["`gateway.url` has no name in the DNS"]);
        let _authority = authority(NINETY_DAYS_S);
        add_records();
        let _first = Server::ready(1, &format!("serve {ORDERING} --subdomain 1"));
        let second = Server::ready(2, &format!("join {}", code(1)));
        second.says("gateway-2 has no name of its own");
        second.stop();
        let _second = Server::ready(2, "serve --subdomain unknown");
        until("on 1 lockstep status", "unknown.chat.example.com does not lead to gateway-2 alone");
    });
}
