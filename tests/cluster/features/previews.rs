//! Link previews of the tests' own pages. An author's fetches begin in order, so a later preview shows that the job has run.

use crate::support::accounts::{Person, closed};
use crate::support::gate::eventually;
use crate::support::gate::free_address;
use crate::support::harness::{Plan, SMALL};
use crate::support::slack;
use crate::support::web_site::WebSite;
use serde_json::{Value, json};
use std::net::TcpListener;

const NONE: &Value = &Value::Null;

fn preview(person: &Person<'_>, id: &str) -> Value {
    person.does("GET", &format!("/v1/messages/{id}"), NONE)["message"]["preview"].clone()
}

fn awaited(person: &Person<'_>, id: &str) -> Value {
    eventually("a preview", || Some(preview(person, id)).filter(|found| !found.is_null()))
}

#[test]
fn unruly_pages_give_a_plain_preview_or_none_and_reach_no_refused_address() {
    let site = WebSite::start();
    let refused = TcpListener::bind(free_address()).expect("a port");
    refused.set_nonblocking(true).expect("an option");
    let elsewhere = format!("http://{}/x", refused.local_addr().expect("an address"));
    let (cluster, tokens) = closed(Plan { settings: site.settings(), ..SMALL });
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let post = |path: &str| ada.posts("general", &json!({ "text": format!("see {}", site.link(path)) }));
    let before = post("/page?before");
    ada.does("PATCH", "/v1/team", &json!({ "link_previews": true }));
    let without = ["/bare", "/missing", "/loop", "/huge.gif", &format!("/to?{elsewhere}")].map(post);
    let without = [&without[..], &["/onward", &format!("/refresh?{elsewhere}")].map(post)[..]].concat();
    let expected = [
        ("/gzip", "Packed"),
        ("/picky", "Welcome"),
        ("/refresh?/page", "Plain"),
        ("/refresh?app:open", "Redirecting"),
        (&format!("/based?{elsewhere}"), "Based"),
        ("/japanese", "日本"),
        ("/markup", "<img src=x> *@bob* !"),
        ("/endless", "Endless"),
        ("/page?/huge.gif", "Plain"),
        (&format!("/page?{elsewhere}"), "Plain"),
    ];
    for (id, title) in expected.map(|(path, title)| (post(path), title)) {
        let found = awaited(&bob, &id);
        assert_eq!((&found["title"], &found["picture"]), (&json!(title), NONE));
    }
    for (path, title) in [("/based?/media/", "Based"), ("/media/M%C3%A4rz%201.gif", "März 1.gif")] {
        let found = awaited(&bob, &post(path));
        assert_eq!((&found["title"], &found["picture"]["width"]), (&json!(title), &json!(1)));
    }
    let found = awaited(&bob, &post("/to?/page?/picture.gif"));
    assert_eq!((&found["description"], &found["picture"]["width"]), (&json!("About"), &json!(1)));
    let picture = bob.asks("GET", found["picture"]["path"].as_str().expect("a path"), NONE);
    assert_eq!(picture.header("content-type"), Some("image/jpeg"));
    assert!(without.iter().chain([&before]).all(|id| preview(&bob, id).is_null()));
    assert!(refused.accept().is_err(), "the guard let a connection through");
    let count = |path: &str| site.requests().iter().filter(|one| *one == path).count();
    assert_eq!(["/page?before", "/japanese", "/loop"].map(count), [0, 1, 6]);
    let refreshes = || site.requests().iter().filter(|path| path.starts_with("/onward")).count();
    eventually("refreshes end as redirects do", || (refreshes() == 6).then_some(()));
    assert_eq!(bob.inbox(""), [""; 0], "a title mentions nobody");
    assert_eq!(slack::history(&cluster, bob.1, "general")[0]["attachments"][0]["title"], "Plain");
}

#[test]
fn a_picture_that_ends_its_decoder_ends_no_gateway() {
    let site = WebSite::start();
    let (mut cluster, tokens) = closed(Plan { settings: site.settings(), ..SMALL });
    let ada = Person(&cluster, &tokens["admin"]);
    ada.does("PATCH", "/v1/team", &json!({ "link_previews": true }));

    for (picture, is_shown) in [("damaged.webp", false), ("greedy.webp", false), ("picture.gif", true)] {
        let id = ada.posts("general", &json!({ "text": site.link(&format!("/page?/{picture}")) }));
        let found = awaited(&ada, &id);
        assert_eq!((&found["title"], found["picture"].is_object()), (&json!("Plain"), is_shown), "{picture}");
    }

    let metrics = cluster.gateway_metrics(0).expect("metrics");
    assert!(metrics.contains("lockstep_panics_total{wall=\"decoder\"} 1\n"), "a cap is no bug: {metrics}");

    let gateway = &mut cluster.gateways[0];
    assert!(gateway.is_running());
    assert_eq!(gateway.lines().matches("gets no picture, because the decoder").count(), 2);
}

#[test]
fn a_preview_follows_an_edit_and_outlasts_the_death_of_its_gateway() {
    let site = WebSite::start();
    let (mut cluster, tokens) = closed(Plan { settings: site.settings(), ..SMALL });
    let ada = Person(&cluster, &tokens["admin"]);
    ada.does("PATCH", "/v1/team", &json!({ "link_previews": true }));
    ada.posts("general", &json!({ "text": site.link("/silent") }));
    let id = ada.posts("general", &json!({ "text": site.link("/page") }));
    assert_eq!(awaited(&ada, &id)["title"], "Plain");
    ada.does("PATCH", &format!("/v1/messages/{id}"), &json!({ "text": site.link("/japanese") }));
    assert_eq!(awaited(&ada, &id)["title"], "日本");
    assert_eq!(ada.does("DELETE", &format!("/v1/messages/{id}/preview"), NONE)["message"]["preview"], *NONE);
    let last = ada.posts("general", &json!({ "text": site.link("/markup") }));
    cluster.gateways[0].kill();
    cluster.gateways[0].start();
    let ada = Person(&cluster, &tokens["admin"]);
    awaited(&ada, &last);
    assert_eq!(preview(&ada, &id), *NONE);
}
