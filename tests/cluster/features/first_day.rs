//! The join link, and invitations from a list.

use crate::support::accounts::{closed, get, operator, send};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS, TWO_GATEWAYS};
use crate::support::http::Request;
use serde_json::{Value, json};

const LINK: &str = "/v1/team/join-link";
const PASSWORD: &str = "correct horse battery";

fn new_code(cluster: &Cluster, admin: &str, max_uses: u32) -> String {
    let made = send(cluster, admin, ("POST", LINK), json!({ "days": 1, "max_uses": max_uses })).json;
    made["link"]["url"].as_str().and_then(|url| url.split_once("/join#")).expect("a link").1.to_owned()
}

fn joining(code: &str, handle: &str, password: &str) -> Value {
    json!({ "code": code, "handle": handle, "password": password })
}

#[test]
fn a_join_link_keeps_its_limit_at_all_gateways_and_opens_no_existing_account() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let code = new_code(&cluster, &tokens["admin"], 3);
    for (body, status) in [
        (joining(&code, "Bob", PASSWORD), 409),
        (joining(&code, "everyone", PASSWORD), 400),
        (joining(&code, "kim", "short"), 400),
        (joining(&code[1..], "kim", PASSWORD), 422),
    ] {
        assert_eq!(
            cluster.client(1).send(&Request::with_body("POST", "/v1/team/join", &body)).expect("an answer").status,
            status,
            "{body}"
        );
    }
    let people = Vec::from_iter((0..8).map(|n| {
        let (mut client, body) = (cluster.client(n % 2), joining(&code, &format!("new{n}"), PASSWORD));
        std::thread::spawn(move || {
            client.send(&Request::with_body("POST", "/v1/team/join", &body)).expect("an answer").status
        })
    }));
    let mut statuses = Vec::from_iter(people.into_iter().map(|person| person.join().expect("no panic")));
    statuses.sort_unstable();
    assert_eq!(statuses, [200, 200, 200, 422, 422, 422, 422, 422]);
    assert_eq!(get(&cluster, &tokens["admin"], "/v1/directory/users?q=new")["total"], 3);
}

#[test]
fn a_join_link_ends_with_a_new_one_and_when_somebody_loses_access() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let admin = &tokens["admin"];
    operator(&cluster, &["user", "add", "eve", "--admin"]);
    for (call, body) in [
        (("POST", LINK), json!({ "days": 1, "max_uses": 1 })),
        (("DELETE", LINK), Value::Null),
        (("DELETE", "/v1/users/bob"), Value::Null),
        (("PATCH", "/v1/users/eve"), json!({ "admin": false })),
    ] {
        let code = json!({ "code": new_code(&cluster, admin, 9) });
        let check = || cluster.insist(&Request::with_body("POST", "/v1/team/join-link/check", &code)).status;
        let end = if body.is_null() { Request::new(call.0, call.1) } else { Request::with_body(call.0, call.1, &body) };
        assert_eq!(
            [check(), cluster.insist(&end.with("Authorization", admin)).status, check()],
            [200, 200, 422],
            "{call:?}"
        );
    }
}

#[test]
fn a_list_opens_an_existing_account_only_for_its_own_person() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    operator(&cluster, &["user", "add", "kim", "--email", "k.lee@example.org"]);
    operator(&cluster, &["user", "add", "tom"]);
    operator(&cluster, &["user", "add", "eve", "--email", "gone@example.org"]);
    operator(&cluster, &["user", "disable", "eve"]);
    let invite = |list: &str, dry_run: bool| {
        let answer =
            send(&cluster, &tokens["admin"], ("POST", "/v1/invitations"), json!({ "list": list, "dry_run": dry_run }));
        answer.json["people"].as_array().expect("people").clone()
    };
    let list = "tom@example.net\n@kim kim@example.net\n@eve\ngone@example.org\nMaria Roe <maria@example.org>\nmaria@example.net\nK.Lee@example.org\n@tom";
    for (dry_run, accounts) in [(true, 0), (false, 1), (false, 1)] {
        let handles = Value::from_iter(invite(list, dry_run).iter().map(|person| person["handle"].clone()));
        assert_eq!(handles, json!([null, null, null, null, "maria", null, "kim", "tom"]));
        assert_eq!(get(&cluster, &tokens["admin"], "/v1/directory/users?q=Roe")["total"], accounts);
    }
    let paired = invite("@tom tom@example.net\n@maria maria@example.org", true);
    assert_eq!([&paired[0]["handle"], &paired[1]["handle"]], [&Value::Null, &json!("maria")]);
    let twice = invite("@u1 u@example.org\n@u2 U@example.org", true);
    assert_eq!([&twice[0]["handle"], &twice[1]["handle"]], [&json!("u1"), &Value::Null]);
    let link = invite("@maria", false)[0]["invitation"]["link"].clone();
    let body = json!({ "secret": link.as_str().and_then(|link| link.rsplit('/').next()), "password": PASSWORD });
    assert_eq!(cluster.insist(&Request::with_body("POST", "/v1/password", &body)).json["user"], "maria");
    assert_eq!(invite("@maria", false)[0]["error"], "@maria is in the team already");
}

#[test]
fn a_join_link_is_no_way_around_a_required_second_factor() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let body = joining(&new_code(&cluster, &tokens["admin"], 1), "kim", PASSWORD);
    operator(&cluster, &["auth", "second-factor", "required"]);
    assert_eq!(
        cluster.insist(&Request::with_body("POST", "/v1/team/join", &body)).json["code"],
        "second_factor_needed"
    );
    assert_eq!(get(&cluster, &tokens["admin"], LINK)["link"]["uses"], 0);
}

#[test]
fn a_newcomer_with_the_name_of_an_unused_account_is_stopped_only_on_request() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let code = new_code(&cluster, &tokens["admin"], 3);
    operator(&cluster, &["user", "add", "jgarcia"]);
    operator(&cluster, &["user", "change", "jgarcia", "--display-name", "José García"]);
    let join = |handle: &str, name: Value| {
        let mut body = joining(&code, handle, PASSWORD);
        body["unless_unused"] = name;
        cluster.insist(&Request::with_body("POST", "/v1/team/join", &body))
    };

    assert_eq!(join("jose", json!(" garcia, Jose")).code(), "unused_account");
    assert_eq!(join("maria", json!("María García")).status, 200);
    assert_eq!(join("jose", Value::Null).status, 200);
}

#[test]
fn a_founder_chooses_a_handle_and_needs_no_password_while_alone() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let secret_of = |link: Value| link["link"].as_str().and_then(|link| link.rsplit('/').next()).map(str::to_owned);
    let accept = |secret: &Option<String>, handle: &str| {
        let body = json!({ "secret": secret, "password": PASSWORD, "handle": handle });
        cluster.insist(&Request::with_body("POST", "/v1/password", &body))
    };
    let founder = secret_of(operator(&cluster, &["user", "add", "admin", "--admin"]));
    operator(&cluster, &["auth", "on"]);

    operator(&cluster, &["user", "add", "gone"]);
    operator(&cluster, &["user", "disable", "gone"]);
    for refused in ["here", "gone"] {
        assert_eq!(accept(&founder, refused).json["field"], "handle", "a refusal keeps the link");
    }
    let signed_in = accept(&founder, "@Ada");
    assert_eq!(signed_in.json["user"], "ada");
    assert_eq!(accept(&founder, "eve").code(), "dead_link");
    let as_former = json!({ "handle": "admin", "password": PASSWORD });
    assert_eq!(cluster.insist(&Request::with_body("POST", "/v1/session", &as_former)).code(), "wrong_password");
    let listed = operator(&cluster, &["user", "list"]);
    let handles = Vec::from_iter(listed["users"].as_array().expect("a list").iter().map(|user| &user["handle"]));
    assert_eq!(handles, ["ada", "gone"]);

    let cookie = signed_in.header("set-cookie").and_then(|cookie| cookie.split(';').next()).expect("a cookie");
    let new_link = Request::with_body("POST", LINK, &json!({ "days": 1, "max_uses": 1 }));
    let new_link = new_link.with("Cookie", cookie).with("Sec-Fetch-Site", "same-origin");
    assert_eq!(cluster.insist(&new_link).status, 200);

    let colleague = secret_of(operator(&cluster, &["user", "add", "admin"]));
    assert_eq!(cluster.insist(&new_link).code(), "password_needed");
    assert_eq!(accept(&colleague, "robert").json["field"], "handle");
}
