//! The floating IP address of `docs/operate/high-availability.md`, with a real keepalived on each machine.

use super::network::{GIVEN, Server, code, create_general, isolated, run, until};
use std::time::Instant;

const PAGE: &str = include_str!("../../../../docs/operate/high-availability.md");
const POST: &str = "curl -sSi --max-time 2 --cacert certificate.pem --resolve chat.example.com:443:10.0.0.50 \
                    https://chat.example.com/v1/channels/general/messages -d text=hello";
const CREATE: &str = "curl -sSi --cacert certificate.pem --resolve chat.example.com:443:10.0.0.1 \
                      https://chat.example.com/v1/channels/general";

/// Waits until exactly one of these machines has the address.
fn holder(among: &[u8]) -> u8 {
    let has_it = |machine: &u8| run(&format!("on {machine} ip address")).text.contains("10.0.0.50");
    crate::support::gate::eventually("one holder", || match Vec::from_iter(among.iter().copied().filter(has_it))[..] {
        [machine] => Some(machine),
        _ => None,
    })
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn the_address_leaves_a_stopped_server_and_a_silent_machine() {
    isolated(|| {
        let mut servers = vec![Server::ready(1, &format!("serve {GIVEN}"))];
        servers.extend([2, 3].map(|machine| Server::ready(machine, &format!("join {}", code(1)))));
        let token = run("on 1 lockstep token create admin test 2>/dev/null");
        create_general(CREATE, &token);
        let post = format!("{POST} -H 'Authorization: Bearer {}'", token.is(0, &[]).trim());
        let (_, section) = PAGE.split_once("\n### A floating IP address").expect("the section");
        let recipe = section.split("```").find_map(|block| block.strip_prefix("text")).expect("a block");
        std::fs::write("keepalived.conf", recipe).expect("written");
        for machine in 1..=3 {
            let files = format!("-f $PWD/keepalived.conf -p $PWD/{machine}.pid -r $PWD/{machine}-vrrp.pid");
            run(&format!("(on {machine} keepalived -n -l -P {files} &>/var/log/keepalived-{machine} &)")).is(0, &[]);
        }
        until(&post, "HTTP/1.1 201");

        let stopped = holder(&[1, 2, 3]);
        servers.remove(usize::from(stopped) - 1).stop();
        until(&post, "HTTP/1.1 201");
        assert_ne!(holder(&[1, 2, 3]), stopped);
        let _restarted = Server::ready(stopped, "serve");
        until("on 3 lockstep status", "any one of the 3 machines may fail");

        run(&format!("ip link set cable-{} nomaster", holder(&[1, 2, 3]))).is(0, &[]);
        let cut_at = Instant::now();
        until(&post, "HTTP/1.1 201");
        println!("a post was stored {:?} after the machine fell silent", cut_at.elapsed());
    });
}
