//! A stop of all machines, and the start of some.

use super::network::{NINETY_DAYS_S, ORDERING, Server, authority, code, curl, isolated, run, until};

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn after_a_prepared_shutdown_one_machine_explains_the_wait_and_any_two_serve() {
    isolated(|| {
        let _authority = authority(NINETY_DAYS_S);
        let first = Server::ready(1, &format!("serve {ORDERING}"));
        let [second, third] = [2, 3].map(|machine| Server::ready(machine, &format!("join {}", code(1))));
        until(
            "on 3 lockstep status --details | grep 'primary 3, replicas 1, 2, 3, witnesses gateway-., gateway-.'",
            "View",
        );
        run("on 1 lockstep prepare-stop --end").is(0, &["has ended at node 1, node 2, node 3"]);
        run("on 1 lockstep prepare-stop").is(0, &["any 2 of the 3 machines can start"]);
        until("on 2 lockstep status", "WARNING: a stop is prepared");
        first.stop();
        assert!(until("on 3 lockstep status", "NOT SERVING").contains("prepare-stop --end"));
        second.stop();
        third.stop();

        let _first = Server::start(1, "serve");
        let page = format!("{} -H 'Accept: text/html'", curl(1, "/c/general"));
        assert!(until(&page, "The chat is waiting for a machine").contains("HTTP/1.1 503"));
        run(&curl(1, "/v1/channels")).is(0, &["HTTP/1.1 503", "no_primary", "retry-after"]);
        let _second = Server::ready(2, "serve");
        until(&page, "HTTP/1.1 200");
        run("on 1 lockstep user add ada").is(0, &[]);
    });
}
