//! One server: its first start, its flags, its service, its backups, and a new address.

use super::network::{GIVEN, NINETY_DAYS_S, ORDERING, Server, authority, code, curl, isolated, link, run, until};
use serde_json::json;

/// The arguments of curl that use the link in this output.
fn password(output: &str) -> String {
    let body = json!({ "secret": link(output).rsplit('/').next(), "password": "correct horse battery" });
    format!("/v1/password -H 'Content-Type: application/json' -d '{body}'")
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_server_begins_closed_on_loopback_and_later_gets_a_proxy_or_a_certificate() {
    isolated(|| {
        let server = Server::start(1, "serve --admin ada");
        assert!(until("on 1 curl -si 127.0.0.1:8080/v1/channels", "HTTP/1.1").contains("HTTP/1.1 401"));
        server.says("http://127.0.0.1:8080/invite#ada/");
        run("on 1 ss -Hltn | grep -v ' 127.0.0.1:'").is(1, &[]);
        run("find /var/lib/1 -maxdepth 1 -type f -perm /077 | grep .").is(1, &[]);
        run("on 1 curl -s 127.0.0.1:7201/metrics | grep '^lockstep_[lr]'")
            .is(0, &["lockstep_ready", "lockstep_last_backup_seconds"]);
        run(&format!("on 1 lockstep serve {GIVEN}")).is(1, &["runs already"]);
        run("on 1 lockstep serve --dir other").is(1, &["cannot listen on 127.0.0.1:7101", "--peer-port"]);
        run("on 1 lockstep health && on 1 lockstep status").is(0, &["ready", "healthy"]);
        server.stop();

        run("printf '[sessions] # mine\\nidle_hours = 5\\n' >>/var/lib/1/lockstep.toml").is(0, &[]);
        let server = Server::start(1, "serve chat.example.com --proxy 127.0.0.1");
        let output = server.says("https://chat.example.com/invite#ada/");
        run(&format!("on 1 curl -si 127.0.0.1:8080{}", password(&output))).is(0, &["HTTP/1.1 200", "Secure"]);
        run("curl -s 10.0.0.1:8080").is(7, &[]);
        server.stop();

        let server = Server::start(1, &format!("serve {ORDERING}"));
        server.says("so the proxy at 127.0.0.1 loses it");
        server.says("has no certificate yet");
        server.stop();

        let _server = Server::ready(1, &format!("serve {GIVEN}"));
        until("curl -s --cacert certificate.pem https://chat.example.com/readyz", "ready");
        run("cat /var/lib/1/lockstep.toml").is(0, &["[sessions] # mine\nidle_hours = 5", "forwarding_proxies = []"]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn wrong_flags_write_nothing() {
    isolated(|| {
        for (flags, code, reason) in [
            ("10.0.0.1 --acme-directory https://10.0.0.100/", 1, "no certificate authority issues a certificate"),
            ("http://chat.example.com --proxy ::1", 2, "without http://"),
            ("chat.example.com --certificate key.pem --key key.pem", 1, "key.pem: "),
            ("--acme-directory 'https://a b'", 2, "an ACME directory"),
            ("--address 10.0.0.2", 2, "does not have that address"),
            ("--listen 127.0.0.1:7101", 1, "--listen"),
            ("--dir .", 1, "is not empty"),
        ] {
            run(&format!("on 1 lockstep serve {flags}")).is(code, &[reason]);
            run("ls -A /var/lib/1 | grep .").is(1, &[]);
        }
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_service_prints_the_link_backs_up_and_is_restored_as_the_manual_says() {
    isolated(|| {
        let _authority = authority(NINETY_DAYS_S);
        run(&format!("on 1 lockstep service install {GIVEN}")).is(1, &["cannot use /run/test/"]);
        let installed = run(&format!("on 1 lockstep service install {ORDERING}"));
        let output = installed.is(0, &["Lockstep serves at https://chat.example.com"]);
        run(&curl(1, &password(output))).is(0, &["HTTP/1.1 200"]);
        run("grep invite /var/log/lockstep.service").is(1, &[]);
        run("on 1 lockstep serve").is(1, &["belongs to another user"]);
        let old_code = code(1);
        assert!(!run("on 1 lockstep service install --backups /var/lib/backups").is(0, &[]).contains("/invite"));
        run("grep ^ReadWrite /etc/systemd/system/lockstep.service").is(0, &["/var/lib/backups"]);
        until("on 1 lockstep status", " ago, at ");

        run("cp \"$(ls /var/lib/backups/*.backup | head -1)\" monday.backup && on 1 lockstep user add later")
            .is(0, &[]);
        let recipe =
            include_str!("../../../../docs/operate/backup.md").split("\n## ").find(|part| part.starts_with("Replace"));
        for line in recipe.expect("the section").lines().filter_map(|line| line.strip_prefix("    sudo ")) {
            run(&format!("on 1 {line}")).is(0, &[]);
        }
        run("on 1 lockstep user list").is(0, &["admin", "later"]); // A restore does not rewind access.
        until(&curl(1, "/readyz"), "HTTP/1.1 200");

        run("on 1 lockstep restore monday.backup --replace").is(1, &["stop it first"]);
        run(&format!("on 3 lockstep join {old_code}")).is(1, &["before a restore"]);

        // The machines share /etc.
        run("rm /etc/systemd/system/lockstep.service").is(0, &[]);
        run(&format!("on 2 lockstep service join {}", code(1))).is(0, &["its data on 2 machines"]);
        run(&curl(2, "/v1/channels")).is(0, &["HTTP/1.1 401"]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_single_server_follows_its_new_address_and_can_still_grow() {
    isolated(|| {
        let change = |machine: u8, ip: &str| {
            let steps = format!(
                "ip -4 address flush eth0; ip address add {ip}/24 dev eth0; ip route add default via 10.0.0.100"
            );
            run(&format!("on {machine} sh -ec '{steps}'")).is(0, &[]);
        };
        let server = Server::ready(1, &format!("serve {GIVEN}"));
        run("on 1 lockstep user add bob").is(0, &[]);
        server.kill();
        change(1, "10.0.0.11");
        let server = Server::ready(1, "serve");
        server.says("has changed from 10.0.0.1:7101 to 10.0.0.11:7101");
        let second = Server::ready(2, &format!("join {} --only node", code(1)));
        until("on 2 lockstep status --details", "replicas 1, 2, witnesses gateway-1");
        run("on 2 lockstep user list").is(0, &["bob"]);
        run("curl -s 10.0.0.2:443").is(7, &[]);

        second.stop();
        change(2, "10.0.0.12");
        run("on 2 lockstep serve").is(1, &["no longer has the address 10.0.0.2", "--address"]);
        let _second = Server::ready(2, "serve --address 10.0.0.12");
        until("on 1 lockstep status --details | grep 10.0.0.12:7101", "replica");
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn lost_data_and_failed_backups_are_named_and_a_new_cluster_spares_old_backups() {
    isolated(|| {
        run("on 1 lockstep serve --existing").is(1, &["has no server"]);
        let server = Server::ready(1, "serve --backups key.pem/backups");
        assert!(until("on 1 lockstep status", "Nightly backup: FAILS at node-1").contains("degraded"));
        server.stop();
        let server = Server::ready(1, "serve --backups backups");
        until("on 1 lockstep status", "Nightly backup: made by node-1");
        run("truncate -s 40 backups/*.backup").is(0, &[]);
        until("on 1 lockstep status", "was damaged, and is replaced");
        server.stop();

        run("cd backups && new=$(ls *.backup | tail -1) && mv $new lockstep-2001-01-01-${new##*-}").is(0, &[]);
        run("on 1 lockstep restore backups/*-2001-*").is(1, &["--replace"]);
        run("on 1 lockstep restore backups/*.damaged --replace").is(1, &["damaged"]);
        run("rm -r /var/lib/1/{data,witness}").is(0, &[]);
        run("on 1 lockstep serve").is(1, &["has had data", "/var/lib/lockstep/founded"]);
        run(r"rm /var/lib/1/founded && sed -i '/^\[backup/a keep = 1' /var/lib/1/lockstep.toml").is(0, &[]);
        let _empty = Server::ready(1, "serve");
        until("on 1 lockstep status", "Nightly backup: made by node-1");
        run("lockstep backup check backups/*-2001-*").is(0, &["is intact"]);
    });
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_chat_starts_without_its_backup_share_and_writes_no_backup_below_the_mount_point() {
    isolated(|| {
        // Everybody may write below the mount point, so only the server's own rule keeps it from doing so.
        run("install -d -m 777 /var/lib/nas && mount -t tmpfs -o mode=755 tmpfs /var/lib/nas").is(0, &[]);
        let install = "on 1 lockstep service install --backups /var/lib/nas/lockstep";
        run(install).is(0, &[]);
        until("on 1 lockstep status", "Nightly backup: made by node-1");

        run("on 1 systemctl stop lockstep && umount /var/lib/nas && on 1 systemctl start lockstep").is(0, &[]);
        let status = until("on 1 lockstep status", "/var/lib/nas is not mounted");
        assert!(status.contains("Nightly backup: FAILS"), "{status}");
        run("on 1 lockstep user add bob").is(0, &[]);
        run(install).is(0, &["the nightly backup will fail", "is not mounted"]);
        run("on 1 ls -A /var/lib/nas | grep .").is(1, &[]);

        run("mount -t tmpfs -o mode=755 tmpfs /var/lib/nas && on 1 systemctl restart lockstep").is(0, &[]);
        until("on 1 lockstep status", "/var/lib/nas/lockstep is missing");
        run("install -d -o lockstep -m 700 /var/lib/nas/lockstep && on 1 systemctl restart lockstep").is(0, &[]);
        until("on 1 lockstep status", "Nightly backup: made by node-1");
    });
}
