//! `lockstep status`, the API and the metrics show all jobs in one form.

use crate::support::accounts::{closed, get, operate};
use crate::support::gate::eventually;
use crate::support::harness::{SMALL, TWO_GATEWAYS};
use crate::support::peer_port::as_operator;
use crate::support::web_site::WebSite;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_outgoing::Secret;
use serde_json::json;

#[test]
fn each_job_is_listed_and_counted() {
    let (cluster, roles) = closed(TWO_GATEWAYS);
    let timers = json!({
        "name": "timers", "runner": "every_gateway", "state": "on", "gateways": ["gateway-1", "gateway-2"], "cause": null,
    });
    let listed = eventually("both gateways run the timers", || {
        get(&cluster, &roles["admin"], "/v1/jobs")["all_jobs"].as_array().cloned().filter(|all| all.contains(&timers))
    });
    operate(&cluster, "status --jobs").is(0, &["timers       runs at gateway-1, gateway-2", "ldap         off"]);

    let has_not_run =
        |metrics: &str, name: &str| metrics.contains(&format!("lockstep_job_runs_total{{name=\"{name}\"}} 0\n"));
    let metrics =
        eventually("a run is counted", || cluster.gateway_metrics(0).filter(|page| !has_not_run(page, "timers")));
    assert!(has_not_run(&metrics, "ldap"), "{metrics}");

    for job in lockstep::jobs::specs() {
        assert_eq!(listed.iter().filter(|shown| shown["name"] == job.name).count(), 1, "{}", job.name);
        assert!(metrics.contains(&format!("lockstep_job_failures_total{{name=\"{}\"}}", job.name)), "{}", job.name);
    }
}

#[test]
#[ignore = "takes over a minute"]
fn a_ping_that_fails_twice_is_a_problem() {
    let site = WebSite::start();
    let (cluster, roles) = closed(SMALL);
    let set = |settings: &mut TeamSettings| settings.ping = Some(Secret(site.link("/missing")));
    as_operator(&cluster, async |service| service.change_metadata(set).await);
    let is_listed = || get(&cluster, &roles["admin"], "/v1/machines")["problems"].to_string().contains("job ping");

    eventually("a ping", || site.requests().pop());
    eventually("a problem", || is_listed().then_some(()));
    assert!(get(&cluster, &roles["admin"], "/v1/jobs")["all_jobs"].to_string().contains("status 404"));

    operate(&cluster, "set ping --off").is(0, &[]);
    eventually("its end", || (!is_listed()).then_some(()));
}

#[test]
fn a_second_list_of_allowed_hosts_drops_a_host_only_after_a_confirmation() {
    let (cluster, _) = closed(SMALL);
    operate(&cluster, "set allowed-hosts sms.test:80").is(0, &[]);
    operate(&cluster, "set allowed-hosts sms.test:80,ntfy.test:80").is(0, &[]);

    operate(&cluster, "set allowed-hosts ntfy.test:80").is(2, &["no longer reach sms.test:80"]);
    operate(&cluster, "set").is(0, &["allowed-hosts: sms.test:80, ntfy.test:80"]);
    operate(&cluster, "set allowed-hosts ntfy.test:80 --yes").is(0, &[]);
    operate(&cluster, "set").is(0, &["allowed-hosts: ntfy.test:80"]);
}
