//! Orders, failures and renewals of the certificate.

use super::network::{
    NINETY_DAYS_S, ORDERING, Server, authority, code, create_general, curl, isolated, point_dns, run, until,
};
use crate::support::gate::eventually;
use crate::support::process::Helper;
use std::process::Command;

/// The serial numbers of Pebble's certificates, the oldest first.
fn issued() -> Vec<u128> {
    let log = std::fs::read_to_string("/var/log/pebble").expect("its log");
    let serial = |rest: &str| u128::from_str_radix(rest.split(' ').next()?, 16).ok();
    log.split("Issued certificate serial ").skip(1).filter_map(serial).collect()
}

fn shown(machine: u8) -> Option<u128> {
    let line = format!("openssl s_client -connect 10.0.0.{machine}:443 2>/dev/null | openssl x509 -noout -serial");
    let output = Command::new("sh").args(["-c", &line]).output().expect("a shell");
    u128::from_str_radix(String::from_utf8_lossy(&output.stdout).trim().strip_prefix("serial=")?, 16).ok()
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn each_failed_order_names_its_remedy_and_restarts_make_four_orders_an_hour() {
    isolated(|| {
        let _authority = authority(NINETY_DAYS_S);
        let mut command = Command::new("python3");
        command.args(["-m", "http.server", "--bind", "10.0.0.100", "80"]);
        let _other_website = Helper::start(command, &["10.0.0.100:80".parse().expect("an address")]);
        let fails = |flags: &str, remedy: &str| {
            let server = Server::start(1, &format!("serve {flags}"));
            server.says(remedy);
            server.says("has no certificate yet");
            assert!(until("on 1 lockstep status", remedy).contains("Certificate: FAILS"));
            let log = server.says("/invite#admin/");
            server.stop();
            log.contains("ordering one")
        };
        assert!(fails(&ORDERING.replace("chat.", "blocked."), "refuses the order; use another host name"));
        let (closed, elsewhere) =
            (("10.0.0.2", "cannot reach port 80; open it"), ("10.0.0.100", "another server responded"));
        for (ip, remedy) in [closed, elsewhere, closed, elsewhere] {
            point_dns(ip);
            assert!(fails(ORDERING, remedy));
        }
        assert!(!fails("", elsewhere.1), "a fifth order");

        let first = Server::start(1, "serve");
        first.says("has no certificate yet");
        run(&format!("on 2 lockstep service join {} --only gateway", code(1))).is(1, &[elsewhere.1]);
        until("on 1 lockstep status", "Certificate: FAILS at gateway-2");
        run("systemctl stop lockstep && on 1 lockstep remove gateway-2").is(0, &["had no vote"]);
        run("on 1 lockstep status").is(1, &["degraded: a certificate"]);
        first.stop();
        let _first = Server::ready(1, "serve chat.example.com --proxy 127.0.0.1");
        until("on 1 lockstep status", "healthy");
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn any_gateway_answers_the_challenge_and_the_certificate_outlasts_a_failed_order() {
    isolated(|| {
        let _authority = authority(NINETY_DAYS_S);
        point_dns("10.0.0.2");
        let first = Server::start(1, &format!("serve {ORDERING}"));
        first.says("has no certificate yet");
        // It may still report the failure of machine 1, if that was in the same second.
        let second = Server::start(2, &format!("join {} --only gateway", code(1)));
        until("curl -si 'http://10.0.0.2//c/a?b=1'", "location: https://chat.example.com/c/a?b=1");
        for machine in [1, 2] {
            until(&curl(machine, "/v1/channels"), "HTTP/1.1 401");
            run(&curl(machine, "/metrics")).is(0, &["HTTP/1.1 404"]);
        }
        until("on 2 lockstep status", "Certificate: renewed by");
        run("ls /var/lib/2/data").is(2, &[]);

        // Machine 2 answers the challenge for the new name of machine 1, and serves both names.
        first.stop();
        let first = Server::ready(1, "serve new.example.com");
        until(&curl(1, "/readyz").replace("chat.", "new."), "HTTP/1.1 200");
        until(&curl(2, "/readyz").replace("chat.", "new."), "HTTP/1.1 200");
        second.stop();
        let second = Server::ready(2, "serve");
        until(&curl(2, "/readyz"), "HTTP/1.1 200");
        second.stop();
        first.stop();

        let first = Server::ready(1, "serve chat.example.com --acme-directory https://10.0.0.100:15000/roots/0");
        first.says("is not an ACME directory");
        first.stop();
        let _first = Server::ready(1, "serve");
        assert_eq!((issued().len(), issued()[0]), (2, eventually("the old certificate", || shown(1))));
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn an_operator_gets_a_new_certificate_before_its_time() {
    isolated(|| {
        let _authority = authority(NINETY_DAYS_S);
        let _server = Server::ready(1, &format!("serve {ORDERING}"));
        run("on 1 lockstep renew").is(0, &["for chat.example.com"]);
        eventually("the new certificate", || shown(1).filter(|serial| issued().get(1) == Some(serial)));
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_authority_gets_a_new_certificate_before_its_time() {
    isolated(|| {
        let _authority = authority(NINETY_DAYS_S);
        let mut command = Command::new("python3");
        command.args(["-c", include_str!("renewal_advice.py")]);
        let _advice = Helper::start(command, &["10.0.0.100:14001".parse().expect("an address")]);
        Server::ready(1, &format!("serve {}", ORDERING.replace(":14000", ":14001"))).stop();
        assert_eq!(issued().len(), 1);
        // A gateway asks at its start, and then only after an hour.
        let _server = Server::ready(1, "serve");
        eventually("the new certificate", || shown(1).filter(|serial| issued().get(1) == Some(serial)));
        run("on 1 lockstep status").is(0, &["Certificate: renewed by"]);
        assert_eq!(issued().len(), 2, "the advice for the old one must not hold for the new one");
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_old_name_outlasts_a_typo_and_then_sends_only_browsers_to_the_new_one() {
    isolated(|| {
        let _authority = authority(NINETY_DAYS_S);
        let page = format!("{} -H 'Accept: text/html'", curl(1, "/c/general?a=1"));
        Server::ready(1, &format!("serve {ORDERING}")).stop();
        let mistyped = Server::start(1, "serve blocked.example.com");
        mistyped.says("has no certificate yet");
        until(&page, "HTTP/1.1 200");
        mistyped.stop();

        let renamed = Server::ready(1, "serve new.example.com");
        renamed.says("redirect URL https://new.example.com/sso");
        assert!(until(&page, "location: https://new.example.com/c/general?a=1").contains("HTTP/1.1 307"));
        run(&page.replace("chat.", "new.")).is(0, &["HTTP/1.1 200"]);
        let token = run("on 1 lockstep token create admin test 2>/dev/null");
        create_general(&curl(1, "/v1/channels/general"), &token);
        let post = curl(1, "/v1/channels/general/messages -d text=hello");
        run(&format!("{post} -H 'Authorization: Bearer {}'", token.is(0, &[]).trim())).is(0, &["HTTP/1.1 201"]);
        renamed.stop();

        let _back = Server::ready(1, "serve chat.example.com");
        until(&page.replace("chat.", "new."), "location: https://chat.example.com/c/general?a=1");
        run(&page).is(0, &["HTTP/1.1 200"]);
        assert_eq!(issued().len(), 2);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_certificate_renews_itself_without_a_restart() {
    isolated(|| {
        let _authority = authority(10);
        let _server = Server::ready(1, &format!("serve {ORDERING}"));
        eventually("a later certificate", || shown(1).filter(|serial| issued()[1..].contains(serial)));
    });
}
