//! An operator's mistakes end with a reason, and leave the team's server running.

use super::network::{GIVEN, ORDERING, Server, code, isolated, run, until};

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_host_without_the_earlier_proxy_says_that_the_proxy_loses_the_server() {
    isolated(|| {
        Server::ready(1, "serve chat.example.com --proxy 127.0.0.1").stop();
        Server::start(1, &format!("serve {ORDERING} --yes")).says("the proxy at 127.0.0.1 loses it");
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_service_keeps_its_folder_and_a_refusal_does_not_restart_it() {
    isolated(|| {
        run("on 1 lockstep service install --dir '/var/lib/our chat' --admin adda").is(0, &[]);
        run("on 1 lockstep user add bob").is(0, &[]);
        run("on 1 lockstep service install --admin ada").is(0, &["/invite#ada/", "lockstep user disable adda"]);
        run("cp /run/lockstep.service.pid before").is(0, &[]);
        for (command, reason) in [
            ("install --dir /var/lib/other", "has its server in /var/lib/our chat"),
            ("join code --dir /var/lib/other", "has its server in /var/lib/our chat"),
            ("install --listen 10.0.0.77:8080", "cannot listen on 10.0.0.77:8080"),
            ("install new.example.com --certificate certificate.pem --key key.pem", "is not for new.example.com"),
        ] {
            run(&format!("on 1 lockstep service {command}")).is(1, &[reason]);
        }
        run("cmp /run/lockstep.service.pid before && on 1 lockstep user list").is(0, &["bob"]);
        run("systemctl stop lockstep && mv '/var/lib/our chat' /var/lib/unmounted").is(0, &[]);
        run("on 1 lockstep service install").is(1, &["Mount its disk"]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn an_expired_certificate_is_refused_but_a_restart_with_it_runs_the_data_node() {
    isolated(|| {
        let key = rcgen::KeyPair::from_pem(&std::fs::read_to_string("key.pem").expect("a file")).expect("a key");
        let mut expired = rcgen::CertificateParams::new(vec!["chat.example.com".to_owned()]).expect("a name");
        expired.not_after = rcgen::date_time_ymd(2001, 1, 1);
        Server::ready(1, &format!("serve {GIVEN}")).stop();
        std::fs::write("certificate.pem", expired.self_signed(&key).expect("signed").pem()).expect("written");
        run(&format!("on 2 lockstep serve {GIVEN}")).is(1, &["has expired"]);
        run("ls -A /var/lib/2 | grep .").is(1, &[]);
        run("on 1 lockstep service install").is(1, &["has expired"]);

        let restarted = Server::start(1, &format!("serve {GIVEN}"));
        assert!(!restarted.says("browsers refuse it").contains("Lockstep serves"));
        until("on 1 lockstep status", "but a certificate has expired");
        run("on 1 lockstep status && on 1 lockstep user add bob").is(0, &[]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_manual_removes_the_one_of_two_machines_that_has_the_witness() {
    isolated(|| {
        let mut servers = vec![Server::ready(1, &format!("serve {GIVEN}"))];
        servers.push(Server::ready(2, &format!("join {}", code(1))));
        let status = until("on 1 lockstep status --details", "witnesses gateway-");
        let (leaves, stays) = if status.contains("witnesses gateway-1") { (1, 2) } else { (2, 1) };
        until("cat /var/lib/1/known-nodes", "10.0.0.2:7101");
        let page = include_str!("../../../../docs/operate/high-availability.md");
        let recipe = page.split("\n## ").find(|part| part.starts_with("Remove a machine")).expect("the section");
        for line in recipe.lines().filter_map(|line| line.trim_start().strip_prefix("sudo ")) {
            if line.starts_with("systemctl") {
                assert_eq!(servers.remove(leaves - 1).exit_code(), Some(71), "a removed server ends by itself");
            } else {
                run(&format!("on {stays} {}", line.replace("0.2", &format!("0.{leaves} --yes")))).is(0, &[]);
            }
        }
        run(&format!("on {stays} lockstep user add bob")).is(0, &[]);
        run(&format!("on {leaves} lockstep service install chat.example.com --proxy 127.0.0.1"))
            .is(1, &["was removed from its cluster"]);
        run("grep 'Lockstep serves' /var/log/lockstep.service").is(1, &[]);

        // After a restart, the data node has not heard of the other gateway.
        servers.remove(0).stop();
        run("for n in 1 2; do echo 10.0.0.$n chat.example.com; done >>/etc/hosts").is(0, &[]);
        let _alone = Server::ready(stays.try_into().expect("a machine"), "serve");
        until(&format!("on {stays} lockstep status"), &format!("points to 10.0.0.{leaves}, which does not respond"));
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_gateway_from_before_a_restore_does_not_claim_to_serve() {
    isolated(|| {
        let founder = Server::ready(1, &format!("serve {GIVEN}"));
        // A restore removes the machines that the backup knows, so this one is older than they are.
        run("on 1 lockstep backup monday.backup").is(0, &[]);
        let node = Server::ready(2, &format!("join {} --only node", code(1)));
        let gateway = Server::ready(3, &format!("join {} --only gateway", code(1)));
        until("on 1 lockstep status --details", "witnesses gateway-3");
        for server in [gateway, node, founder] {
            server.kill();
        }
        run("on 1 lockstep restore monday.backup --replace").is(0, &["permissions are restored as of"]);
        let _restored = Server::ready(1, "serve");
        run("on 3 lockstep service install").is(1, &["before a restore", "empty its folder"]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_other_machines_make_no_second_chat_beside_a_restore() {
    isolated(|| {
        let founder = Server::ready(1, &format!("serve {GIVEN}"));
        let others = [2, 3].map(|number| Server::ready(number, &format!("join {}", code(1))));
        run("on 1 lockstep backup monday.backup").is(0, &[]);
        founder.stop();
        until("on 2 lockstep status", "it serves");
        run("on 1 lockstep restore monday.backup --replace").is(1, &["still serves"]);

        others.into_iter().for_each(Server::kill);
        run("on 1 lockstep restore monday.backup --replace").is(0, &[]);
        let _restored = Server::ready(1, "serve");
        let _former = [2, 3].map(|number| Server::start(number, "serve"));
        until("cat /var/log/*-on-[23]", "before a restore");
    });
}
