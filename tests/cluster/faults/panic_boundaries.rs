//! A planted panic ends only its piece of work, unless it is in the core. Only a debug build can plant one.

use crate::features::apps::program::Program;
use crate::support::accounts::{Person, closed, get, operate};
use crate::support::chatter::{self, Chatter};
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, DEMO, Plan, SMALL};
use crate::support::http::{Reply, Request};
use crate::support::process::NEXT_VARIABLES;
use crate::support::push_service::PushService;
use crate::support::streams::events;
use crate::support::times::in_seconds;
use crate::support::web_site::WebSite;
use crate::support::web_socket::Wire;
use serde_json::{Value, json};
use std::io::Read;
use tempfile::NamedTempFile;

const GENERAL: &str = "/v1/channels/general/messages";

/// Bob meets the bugs, while the admin Ada chats.
struct Team {
    /// Only with several data nodes.
    chatter: Option<Chatter>,
    cluster: Cluster,
    ada: String,
    bob: String,
    planted: NamedTempFile,
}

impl Team {
    fn start(plan: Plan, first_panic: &str) -> Self {
        let planted = NamedTempFile::new().expect("a file");
        std::fs::write(&planted, first_panic).expect("written");
        NEXT_VARIABLES.set(vec![("LOCKSTEP_TEST_PANICS".into(), planted.path().display().to_string())]);

        let (cluster, tokens) = closed(plan);
        Person(&cluster, &tokens["admin"]).does("PUT", "/v1/channels/general", &Value::Null);
        let chatter = (plan.nodes > 1).then(|| Chatter::start(&cluster, &tokens["admin"]));
        Self { chatter, cluster, ada: tokens["admin"].clone(), bob: tokens["member"].clone(), planted }
    }

    fn plant(&self, place_and_subject: &str) {
        std::fs::write(&self.planted, place_and_subject).expect("written");
    }

    fn bob_sends(&self, request: Request<'_>) -> Reply {
        self.cluster.client(0).send(&request.with("Authorization", &self.bob)).expect("an answer")
    }

    fn bobs_socket(&self) -> Wire {
        let mut socket = Wire::open(self.cluster.client_ports[0], "/v1/socket", &[("Authorization", &self.bob)]);
        socket.hear("hello");
        socket
    }

    fn ada_posts(&self, text: &str) {
        Person(&self.cluster, &self.ada).posts("general", &json!({ "text": text }));
    }

    /// The sum of a series over the data nodes and the first gateway.
    fn metric(&self, series: &str) -> u64 {
        let nodes = self.cluster.nodes.keys().filter_map(|id| self.cluster.node_metrics(*id));
        let pages = String::from_iter(nodes.chain(self.cluster.gateway_metrics(0)));
        pages.lines().filter_map(|line| line.strip_prefix(series)?.trim().parse::<u64>().ok()).sum()
    }

    fn panics(&self, boundary: &str) -> u64 {
        self.metric(&format!("lockstep_panics_total{{wall=\"{boundary}\"}}"))
    }

    fn bugs(&self) -> usize {
        let machines = get(&self.cluster, &self.ada, "/v1/machines");
        machines["problems"]
            .as_array()
            .expect("a list")
            .iter()
            .filter(|problem| problem["kind"] == "bug" || problem["kind"] == "job")
            .count()
    }

    /// Waits until the item is listed, takes the bug away, and asks for another try.
    fn retries(&self, item: &str) {
        eventually(item, || operate(&self.cluster, "retry --list").is(0, &[]).contains(item).then_some(()));
        self.plant("");
        operate(&self.cluster, "retry").is(0, &[item]);
    }

    fn ends_whole_with_one_problem(mut self) {
        eventually("one problem", || (self.bugs() == 1).then_some(()));
        if let Some(chatter) = self.chatter.take() {
            chatter.finish();
        }

        for process in self.cluster.nodes.values_mut().chain(&mut self.cluster.gateways) {
            assert!(process.is_running(), "{}", process.name);
        }
    }
}

#[test]
fn a_panic_ends_only_its_request_its_read_or_its_validation() {
    let team = Team::start(DEMO, "");
    let mut socket = team.bobs_socket();
    team.ada_posts("first");
    assert_eq!(team.bugs(), 0);

    let post = json!({ "text": "poison" });
    for (boundary, method, path, body) in [
        ("request", "GET", "/v1/search?q=poison", &Value::Null),
        ("read", "GET", "/v1/search?q=poison", &Value::Null),
        ("read", "GET", "/v1/channels/poison/messages", &Value::Null),
        ("validation", "POST", GENERAL, &post),
    ] {
        let request = || {
            if body.is_null() {
                return Request::new(method, path);
            }
            Request::with_body(method, path, body).with("Idempotency-Key", "the-same")
        };
        let before = team.panics(boundary);
        team.plant(&format!("{boundary} poison"));

        let reply = team.bob_sends(request());
        let code = if boundary == "validation" { "write_failed" } else { "internal" };
        assert_eq!((reply.status, reply.code()), (500, code), "{boundary} {path}");
        socket.say(&json!({ "n": 1, "method": method, "path": path, "body": body }));
        assert_eq!(socket.hear("answer")["status"], 500, "{boundary} {path}");
        assert!(team.panics(boundary) >= before + 2, "{boundary} {path}");
        team.ada_posts(boundary);

        team.plant("");
        assert!(team.bob_sends(request()).status < 500, "{boundary} {path}");
    }

    let history = get(&team.cluster, &team.ada, GENERAL).to_string();
    assert_eq!(history.matches("poison").count(), 1, "only the retry has taken effect: {history}");
    team.ends_whole_with_one_problem();
}

#[test]
fn a_panic_ends_only_its_stream_and_a_bad_event_becomes_a_reset() {
    let team = Team::start(DEMO, "");
    let is_post_or_reset = |event: &Value| {
        (event["type"] == "message_posted" && event["message"]["text"] != chatter::TEXT) || event["type"] == "reset"
    };
    let mut adas = events(&team.cluster, &team.ada).filter(is_post_or_reset);
    let bobs = events(&team.cluster, &team.bob).filter(is_post_or_reset);
    let socket = team.bobs_socket();

    team.plant("stream bob");
    team.ada_posts("first");
    assert_eq!(adas.next().expect("an event")["message"]["text"], "first");
    assert_eq!(bobs.take(1).count(), 0);
    socket.writer().read_to_end(&mut Vec::new()).expect("the gateway closes the socket");
    assert_eq!(team.panics("stream"), 2);

    team.plant("event poison");
    team.ada_posts("poison");
    team.ada_posts("last");
    assert_eq!(adas.next().expect("an event")["type"], "reset");
    assert_eq!(adas.next().expect("an event")["message"]["text"], "last");
    team.ends_whole_with_one_problem();
}

#[test]
fn each_job_begins_anew_after_a_panic() {
    let team = Team::start(DEMO, "job ");
    let count = |what: &str, job: &str| team.metric(&format!("lockstep_job_{what}_total{{name=\"{job}\"}}"));

    // These need a public name, or a proxy.
    let left_out = ["certificate", "dns", "proxy"];
    for job in lockstep::jobs::specs().iter().filter(|job| !left_out.contains(&job.name)) {
        eventually(job.name, || (count("failures", job.name) > 0).then_some(()));
    }
    team.ada_posts("the chat needs no job");
    assert_eq!(count("runs", "timers"), 0);

    team.plant("");
    eventually("the timers run", || (count("runs", "timers") > 0).then_some(()));
    team.ends_whole_with_one_problem();
}

#[test]
fn a_job_goes_on_without_a_write_that_a_bug_refuses() {
    let team = Team::start(SMALL, "validation SaveAppProgress");
    let first = Program::over_http(&team.cluster, "first");
    team.ada_posts("one");
    first.texts_through("one");
    eventually("a refused write", || (team.panics("validation") > 0).then_some(()));

    let second = Program::over_http(&team.cluster, "second");
    team.ada_posts("two");
    second.texts_through("two");
}

#[test]
fn search_works_while_its_index_panics() {
    let team = Team::start(DEMO, "index ");
    team.ada_posts("a needle");

    eventually("the indexer tries again", || (team.panics("index") > 3).then_some(()));
    assert!(get(&team.cluster, &team.ada, "/v1/search?q=needle").to_string().contains("a needle"));
    team.ends_whole_with_one_problem();
}

#[test]
fn a_panic_of_the_storage_engine_halts_its_node_also_within_a_read() {
    let mut team = Team::start(SMALL, "engine poison");
    let mut socket = team.bobs_socket();
    socket.say(&json!({ "n": 1, "path": "/v1/channels/poison/messages" }));

    let node = team.cluster.node(1);
    assert!(!node.wait(WIDE).success());
    assert!(node.lines().contains("invariant violated: a planted panic: engine"));
}

#[test]
fn a_panic_ends_only_its_transfer_its_small_download_its_signal_or_the_calls() {
    let team = Team::start(DEMO, "transfer ");
    let ada = Person(&team.cluster, &team.ada);
    team.ada_posts("first");

    let upload = || team.bob_sends(Request::text("/v1/channels/general/files?name=a.txt", "small"));
    assert_eq!(upload().status, 500);

    team.plant("download Sized(5)");
    let path = format!("/v1/files/{}", upload().json["file"]["id"].as_str().expect("an id"));
    assert!(team.cluster.client(0).send(&Request::new("GET", &path).with("Authorization", &team.bob)).is_err());

    let before = team.panics("stream");
    team.plant("signal Typing");
    ada.does("POST", "/v1/channels/general/typing", &Value::Null);
    eventually("the signal is lost", || (team.panics("stream") > before).then_some(()));

    team.plant("call ");
    ada.does("PATCH", "/v1/team", &json!({ "calls": "built_in" }));
    ada.asks("POST", "/v1/calls/servers", &Value::Null);
    eventually("the calls begin anew", || (team.panics("job") > 0).then_some(()));
    team.ends_whole_with_one_problem();
}

#[test]
#[ignore = "half a minute or more"]
fn a_link_that_ends_the_decoder_twice_is_set_aside() {
    let site = WebSite::start();
    let team = Team::start(Plan { settings: site.settings(), ..DEMO }, "");
    let fetches = || site.requests().iter().filter(|path| *path == "/damaged.webp").count();
    Person(&team.cluster, &team.ada).does("PATCH", "/v1/team", &json!({ "link_previews": true }));

    team.bob_sends(Request::post(GENERAL, &site.link("/damaged.webp")));
    team.ada_posts(&site.link("/page"));
    eventually("a preview", || get(&team.cluster, &team.ada, GENERAL).to_string().contains("Plain").then_some(()));

    team.retries("a post by bob");
    eventually("two more tries", || (fetches() >= 4).then_some(()));
    team.ends_whole_with_one_problem();
}

#[test]
#[ignore = "half a minute or more"]
fn a_bad_push_and_a_bad_event_of_an_app_wait_for_the_operator() {
    let service = PushService::start();
    let team = Team::start(Plan { settings: service.settings(), ..SMALL }, "push poison");
    service.subscribe(&Person(&team.cluster, &team.bob), "phone");
    team.ada_posts("@bob poison");
    service.wait_for("phone", "New message", 201);

    team.plant("item Notification");
    team.ada_posts("@bob late");
    team.retries("a push for bob");
    service.wait_for("phone", "@bob late", 201);

    let app = Program::over_http(&team.cluster, "web");
    team.ada_posts("before");
    app.texts_through("before");
    team.plant("item AppEvent");
    team.ada_posts("again");
    team.retries("for the app web");
    app.texts_through("again");
    team.ends_whole_with_one_problem();
}

#[test]
#[ignore = "half a minute or more"]
fn a_bad_timer_holds_up_no_later_one_and_an_end_of_access_is_never_set_aside() {
    let team = Team::start(SMALL, "timer Send");
    let ada = Person(&team.cluster, &team.ada);
    let has = |text: &str| get(&team.cluster, &team.ada, GENERAL).to_string().contains(text);
    let schedule =
        |text: &str| ada.does("POST", "/v1/channels/general/scheduled", &json!({ "text": text, "at": in_seconds(3) }));
    team.ada_posts("first");

    schedule("poison");
    eventually("two tries", || (team.panics("job") == 2).then_some(()));
    team.plant("");
    schedule("harmless");
    eventually("the later message", || has("harmless").then_some(()));
    assert!(!has("poison"));

    team.retries("a scheduled message of ada");
    eventually("the first message", || has("poison").then_some(()));

    team.plant("timer EndAccess");
    ada.does("POST", "/v1/guests", &json!({ "handle": "nora", "channels": ["general"], "ends_at": in_seconds(5) }));
    eventually("a try in each round", || (team.panics("job") > 4).then_some(()));
    team.ends_whole_with_one_problem();
}
