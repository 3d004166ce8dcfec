//! Calls from a network that allows only TCP to port 443: through the client port, and through coturn.

use super::calls::sign_in;
use super::network::{GIVEN, Server, create_general, isolated_with, run, shell, until};
use crate::support::browser::Browser;
use crate::support::call_page::{chromium, hears, plug_in, sees_camera};
use crate::support::element::button;
use crate::support::gate;
use crate::support::page::LIVE;
use crate::support::process::Helper;
use serde_json::{Value, json};

const MANUAL: &str = include_str!("../../../../docs/administer/calls.md");
const SECRET: &str = "north-wind";
/// Chromium calls port 443 only at an address that looks public. Machine 1 has Lockstep, and machine 2 coturn.
const NETWORK: &str = "set -e
    echo 203.0.113.24 chat.example.com >>/etc/hosts
    ip route add default via 10.0.0.254
    ip route add 203.0.113.0/24 dev switch
    for n in 1 2; do
        on $n ip address add 203.0.113.$((23 + n))/24 dev eth0
        on $n iptables -A INPUT -s 10.0.0.100 -p tcp --dport 443 -j ACCEPT
        on $n iptables -A INPUT -s 10.0.0.100 -j DROP
    done";
/// The URL lacks TLS, because no authority that browsers know has signed the certificate.
const SETTINGS: &[(&str, &str)] = &[
    ("LOCKSTEP__CALLS__TURN_URLS", "turn:203.0.113.25:443?transport=tcp"),
    ("LOCKSTEP__CALLS__TURN_SECRET_FILE", "/run/test/turn-secret"),
    ("LOCKSTEP__METRICS__LISTEN", "127.0.0.1:7201"),
];
const METRICS: &str = "on 1 curl -sS http://127.0.0.1:7201/metrics";

/// Returns the browsers of the admin and of bob, both in `general`.
fn office() -> (Server, [Browser; 2]) {
    run(NETWORK).is(0, &[]);
    run(&format!("umask 077 && echo {SECRET} >turn-secret")).is(0, &[]);
    let server = Server::start_with(1, &format!("serve {GIVEN}"), SETTINGS);
    let of_admin = server.says("/invite#admin/");
    server.says("Lockstep serves");

    let token = run("on 1 lockstep token create admin test 2>/dev/null");
    let general = "curl -sSi --cacert certificate.pem https://chat.example.com/v1/channels/general";
    create_general(general, &token);
    run(&format!("{general}/messages -H 'Authorization: Bearer {}' -d text=hi", token.is(0, &[]).trim()))
        .is(0, &["HTTP/1.1 201"]);
    let of_bob = run("on 1 lockstep user add bob");

    let browser = || chromium(&["--host-resolver-rules=", "--ignore-certificate-errors"]);
    let both = [sign_in(browser(), &of_admin, "admin"), sign_in(browser(), of_bob.is(0, &[]), "bob")];
    (server, both)
}

/// Starts coturn with the settings of the manual.
fn coturn(secret: &str) -> Helper {
    let settings = MANUAL.split("```").find_map(|block| block.strip_prefix("ini\n")).expect("coturn's settings");
    std::fs::write("turn.conf", settings.replace("SECRET", secret).replace("/etc/coturn", "/run/test"))
        .expect("written");

    let line = "exec on 2 turnserver -c /run/test/turn.conf --listening-ip 203.0.113.25 --relay-ip 203.0.113.25 \
                --db /run/test/turn.db --log-file stdout &>>/var/log/coturn";
    Helper::start(shell(line), &[([203, 0, 113, 25], 443).into()])
}

/// Returns the milliseconds from bob's click to his first sound.
fn talk(admin: &mut Browser, bob: &mut Browser) -> u64 {
    plug_in(admin, 400, "#ff0000");
    plug_in(bob, 900, "#00ff00");
    bob.run(
        r#"addEventListener("click", () => window.clickedAt ??= performance.now(), true);
        setInterval(() => {
          if (pitches().includes(400)) window.waited ??= Math.round(performance.now() - clickedAt);
        }, 20)"#,
    );

    admin.click(button("Start a call"));
    bob.click(button("Join the call"));
    hears(admin, &[900]);

    let waited_ms = bob.until("the first sound", "return window.waited").as_u64().expect("a number");
    println!("only TCP to port 443: sound {waited_ms} ms after the click");
    waited_ms
}

fn uses(browser: &mut Browser, way: &str) {
    let found = r#"peers.at(-1).getStats().then((all) => {
      const pair = all.get([...all.values()].find((one) => one.type === "transport").selectedCandidatePairId);
      const { protocol, port } = all.get(pair.remoteCandidateId);
      return `${all.get(pair.localCandidateId).relayProtocol ? "relayed" : "direct"} ${protocol} ${port}`;
    })"#;
    browser.until(way, &format!("return {found}.then((way) => way === {way:?})"));
}

/// Returns whether "Test calls" reaches the UDP port, the TCP port, the client port and the TURN server.
fn test_calls(admin: &mut Browser) -> Value {
    admin.open("https://chat.example.com/admin/team");
    admin.click(button("Test calls"));
    admin.wait_for("[data-testid=port-test] .verdict");

    let rows = r#"[...document.querySelectorAll("[data-testid=port-test] li")].slice(1)"#;
    admin.run(&format!(r#"return {rows}.map((row) => row.innerText.includes("Reached in"))"#))
}

fn counts(sample: &str) {
    until(&format!("{METRICS} | grep '^lockstep_media_{sample} [1-9]'"), sample);
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_call_passes_through_port_443_and_then_through_coturn() {
    isolated_with(gate::enter_alone, || {
        let (_server, [mut admin, mut bob]) = office();
        let mistaken = coturn("another-secret");
        assert_eq!(test_calls(&mut admin), json!([false, false, true, false]));
        run(METRICS).is(0, &["lockstep_media_people 0\n", "lockstep_media_admissions_total 0\n"]);

        admin.open("https://chat.example.com/c/general");
        admin.until("live events", LIVE);
        talk(&mut admin, &mut bob);
        for browser in [&mut admin, &mut bob] {
            uses(browser, "direct tcp 443");
            browser.click(button("Expand the call"));
        }
        admin.click(button("Start camera"));
        sees_camera(&mut bob, "admin", "#ff0000");

        run(METRICS).is(0, &["lockstep_media_calls 1\n", "lockstep_media_people 2\n", "transport=\"udp\"} 0\n"]);
        counts("web_port_connections_total");
        counts(r#"bytes_total{direction="in",transport="tcp"}"#);
        counts(r#"bytes_total{direction="out",transport="tcp"}"#);

        // From here on, the client port passes only HTTP, as behind a proxy.
        drop(mistaken);
        let _coturn = coturn(SECRET);
        run("on 1 iptables -A INPUT -p tcp --dport 8443 -j DROP").is(0, &[]);
        for (browser, pitch) in [(&mut admin, 900), (&mut bob, 400)] {
            uses(browser, "relayed udp 8443");
            hears(browser, &[pitch]);
        }

        counts(r#"bytes_total{direction="in",transport="udp"}"#);
        counts(r#"bytes_total{direction="out",transport="udp"}"#);
        assert_eq!(test_calls(&mut admin), json!([false, false, false, true]));
    });
}

#[test]
#[ignore = "a measurement; needs root, and the packages of `.ci/full programs`"]
fn bar_sound_comes_within_5_s_through_port_443() {
    isolated_with(gate::enter_alone, || {
        let (_server, [mut admin, mut bob]) = office();
        assert!(talk(&mut admin, &mut bob) <= 5_000);
        uses(&mut bob, "direct tcp 443");
    });
}
