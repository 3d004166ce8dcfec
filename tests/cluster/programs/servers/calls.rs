//! A call between Chromium and Firefox behind a NAT, at three machines that `serve` and `join` have set up.

use super::network::{
    NINETY_DAYS_S, ORDERING, Server, authority, code, create_general, curl, isolated_with, link, run, until,
};
use crate::support::browser::Browser;
use crate::support::call_page::{chromium, firefox, hears, plug_in, sees_camera, sees_screen};
use crate::support::element::{button, field};
use crate::support::gate;
use crate::support::page::{LIVE, PASSWORD, text};
use std::time::Instant;

const WHOLE: &str = "any one of the 3 machines may fail";
/// The team's name leads to the primary. So one machine has the pages, the call and the log.
const NETWORK: &str = "(echo 10.0.0.3 chat.example.com; for n in 1 2 3; do echo 10.0.0.$n $n.chat.example.com; done) >>/etc/hosts \
    && ip route add default via 10.0.0.254 && ip address add 10.0.0.101/24 dev switch \
    && for kind in udp tcp; do iptables -t nat -A POSTROUTING -p $kind --dport 8443 -j SNAT --to 10.0.0.101 --random; done";
/// The protocol and the address of the server's end.
const PATH: &str = r#"return peers.at(-1).getStats().then((all) => {
      const id = [...all.values()].find((one) => one.type === "transport")?.selectedCandidatePairId;
      const pair = all.get(id) ?? [...all.values()].find((one) => one.type === "candidate-pair" && one.selected);
      const { protocol, address } = all.get(pair.remoteCandidateId);
      return `${protocol} ${address}`;
    })"#;

pub(super) fn sign_in(mut browser: Browser, invitation: &str, user: &str) -> Browser {
    browser.open(link(invitation));
    browser.fill(field("signin", "password"), PASSWORD);
    assert_eq!(text(&mut browser, "me"), user);
    browser.open("https://chat.example.com/c/general");
    browser.until("live events", LIVE);
    browser
}

fn enter(browser: Browser, invitation: &str, user: &str) -> Browser {
    let mut browser = sign_in(browser, invitation, user);
    let ask = r#"(n) => fetch(`https://${n}.chat.example.com/v1/session`, { credentials: "include" }).then((one) => one.json())"#;
    browser.until(
        "the cookies",
        &format!("return Promise.all([1, 2].map({ask})).then((all) => all.every((one) => one.user))"),
    );
    browser
}

/// Runs a command that breaks the call, and waits until both hear each other over new connections.
fn survive(both: &mut [Browser; 2], what: &str, command: &str) -> Vec<String> {
    both.iter_mut().for_each(|browser| drop(browser.run("window.before = peers.length")));
    run(command).is(0, &[]);
    let broken_at = Instant::now();
    for (browser, pitch) in both.iter_mut().zip([900, 400]) {
        browser.until("the other's tone", &format!("return peers.length > before && pitches()[0] === {pitch}"));
    }
    println!("{what}: both hear each other after {:?}", broken_at.elapsed());
    sees_screen(&mut both[1]);
    both.iter_mut().map(|browser| browser.until("the path", PATH).as_str().expect("a text").to_owned()).collect()
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn chromium_and_firefox_talk_on_when_machines_fail_and_udp_is_blocked() {
    isolated_with(gate::enter_alone, || {
        let _authority = authority(NINETY_DAYS_S);
        run(NETWORK).is(0, &[]);
        let first = Server::start(1, &format!("serve {ORDERING} --subdomain 1"));
        let of_admin = first.says("/invite#admin/");
        let _others = [2, 3].map(|n| Server::ready(n, &format!("join {} --subdomain {n}", code(1))));
        until("on 3 lockstep status", WHOLE);
        until("curl -sSi --cacert root.pem https://3.chat.example.com/readyz?strict=true", "HTTP/1.1 200");
        let token = run("on 1 lockstep token create admin test 2>/dev/null");
        create_general(&curl(1, "/v1/channels/general"), &token);
        let post =
            format!("/v1/channels/general/messages -H 'Authorization: Bearer {}' -d text=hi", token.is(0, &[]).trim());
        run(&curl(1, &post)).is(0, &["HTTP/1.1 201"]);
        let of_bob = run("on 1 lockstep user add bob");

        let chromium = chromium(&["--host-resolver-rules=", "--ignore-certificate-errors"]);
        let mut both = [enter(chromium, &of_admin, "admin"), enter(firefox(), of_bob.is(0, &[]), "bob")];
        plug_in(&mut both[0], 400, "#ff0000");
        plug_in(&mut both[1], 900, "#00ff00");
        both[0].click(button("Start a call"));
        both[1].click(button("Join the call"));
        hears(&mut both[0], &[900]);
        hears(&mut both[1], &[400]);
        for browser in &mut both {
            browser.click(button("Expand the call"));
            browser.click(button("Start camera"));
        }
        both[0].click(button("Share"));
        sees_camera(&mut both[0], "bob", "#00ff00");
        sees_camera(&mut both[1], "admin", "#ff0000");
        sees_screen(&mut both[1]);
        // The library takes the last path that a browser has named, and Firefox names several.
        let over_udp = r#"on 3 ss -Htni sport = :8443 | grep -o 'bytes_sent:[0-9]\{6,\}'"#;
        both[1].until("a long call", "return peers.at(-1).getStats().then((all) => [...all.values()].some((one) => one.kind === 'audio' && one.packetsReceived > 1000))");
        run(over_udp).is(1, &[]);

        let cut = "ip neighbour change 10.0.0.3 dev switch nud permanent && ip link set cable-3 nomaster";
        let paths = survive(&mut both, "the primary's machine falls silent", cut);
        assert!(paths[0].starts_with("udp") && paths[0] == paths[1], "{paths:?}");
        run("ip link set cable-3 master switch").is(0, &[]);
        until("on 1 lockstep status", WHOLE);

        let machine = paths[0].rsplit('.').next().expect("an address");
        let kill = format!("kill -9 $(ip netns pids machine-{machine})");
        survive(&mut both, "the call's machine is killed", &kill);
        let paths = survive(&mut both, "UDP is blocked", "iptables -A OUTPUT -p udp --dport 8443 -j DROP");
        assert!(paths.iter().all(|path| path.starts_with("tcp")), "{paths:?}");
        assert_eq!(both[0].run("return questions"), 1);
    });
}
