//! LDAP against Debian's `slapd`, and SCIM against two testers from PyPI and with Entra's default mapping.

use crate::features::people::scim_token;
use crate::support::accounts::{Person, closed, operate};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use crate::support::site::Ended;
use crate::support::slapd::{BASE, Slapd, group, person};
use serde_json::{Value, json};
use std::process::Command;

fn sign_in(cluster: &Cluster, handle: &str, password: &str) -> String {
    let request = Request::with_body("POST", "/v1/session", &json!({ "handle": handle, "password": password }));
    let reply = cluster.client(0).send(&request).expect("an answer");
    reply.json["user"].as_str().unwrap_or(reply.code()).to_owned()
}

#[test]
#[ignore = "needs slapd and ldap-utils"]
fn ldap_signs_people_in_and_a_bad_list_removes_nobody() {
    let (cluster, tokens) = &closed(SMALL);
    let people = String::from_iter((0..10).map(|number| person(&format!("p{number}"))));
    let mut server =
        Slapd::with(cluster, &[people, group("inner", &["uid=p1"]), group("outer", &["cn=inner"])].concat());
    let set = server.set_command();
    operate(cluster, &set).is(1, &["--authority", "Nothing was changed"]);
    operate(cluster, &format!("{set} --authority ldap/cert.pem")).is(0, &["10 people and 2 groups"]);
    operate(cluster, "set ldap --sync").is(0, &["Changes: 0,"]);
    operate(cluster, "group members outer").is(0, &["p1"]);

    assert_eq!(
        ["", "secret of p2", "secret of p1"].map(|password| sign_in(cluster, "p1", password)),
        ["wrong_password", "wrong_password", "p1"]
    );
    server.modify(&person("bob"));
    assert_eq!(sign_in(cluster, "bob", "secret of bob"), "bob2", "a name alone matches no account");

    let active = || {
        Person(cluster, &tokens["admin"]).does("GET", "/v1/team/directory", &Value::Null)["sources"][0]["people"].take()
    };
    let before = active();
    server.stop();
    operate(cluster, "set ldap --sync").is(1, &["the connection has failed"]);
    assert_eq!(sign_in(cluster, "p1", "secret of p1"), "directory_failed");
    server.restart("sizelimit 8");
    operate(cluster, "set ldap --sync").is(1, &["has cut the list"]);
    server.restart("");
    server.modify(&String::from_iter((2..9).map(|number| format!("dn: uid=p{number},{BASE}\nchangetype: delete\n\n"))));
    operate(cluster, "set ldap --sync").is(1, &["it would remove 7", "--force"]);
    assert_eq!(active(), before);
    operate(cluster, "set ldap --sync --force").is(0, &["removals: 7"]);
    assert_eq!(active().as_u64().map(|count| count + 7), before.as_u64());
}

#[test]
#[ignore = "needs slapd and ldap-utils"]
fn ldap_matches_nobody_by_a_shared_address_and_takes_a_login_in_any_script() {
    let (cluster, _) = &closed(SMALL);
    operate(cluster, "user change ada --email it@example.org").is(0, &[]);
    let at = |uid: &str, address| person(uid).replace(&format!("{uid}@example.org"), address);
    let people =
        [person("p0"), at("trainee", "it@example.org"), at("boss", "IT@example.org"), at("иван", "ivan@example.org")];
    let server = Slapd::with(cluster, &people.concat().replace("cn: Person иван", "cn: Иван"));
    operate(cluster, &format!("{} --authority ldap/cert.pem", server.set_command()))
        .is(0, &["Several entries have it@example.org"]);
    operate(cluster, "set ldap --sync").is(0, &["Changes: 0,"]);
    let signed_in =
        ["trainee", "boss", "иван", "пётр"].map(|login| sign_in(cluster, login, &format!("secret of {login}")));
    assert_eq!(signed_in, ["trainee", "boss", "ivan", "wrong_password"]);
}

#[test]
#[ignore = "needs slapd and ldap-utils"]
fn ldap_finds_the_guests_of_a_nested_group_that_the_filter_leaves_out() {
    let (cluster, tokens) = &closed(SMALL);
    let mut server = Slapd::with(cluster, &[person("p0"), group("partners", &["cn=globex", "uid=deleted"])].concat());
    let set = server.set_command();
    operate(cluster, &format!("{set} --authority ldap/cert.pem --groups-filter cn=partners")).is(0, &[]);
    operate(cluster, "group change partners --role guest").is(0, &[]);

    server.modify(&[group("globex", &["cn=interns"]), group("interns", &["uid=kim"]), person("kim")].concat());
    operate(cluster, "set ldap --sync").is(0, &["2 people and 1 groups"]);
    let found = Person(cluster, &tokens["admin"]).does("GET", "/v1/directory/users?names=kim", &Value::Null);
    assert_eq!(found["users"][0]["reach"], "guest");

    server.restart(&format!("access to dn.base=cn=interns,{BASE} by * search\naccess to * by * read"));
    operate(cluster, "set ldap --sync").is(1, &["cn=interns", "cannot be read"]);
}

#[test]
#[ignore = "needs slapd and ldap-utils"]
fn ldap_syncs_at_once_all_succeed_and_double_nothing() {
    let (cluster, _) = &closed(SMALL);
    let server = Slapd::with(cluster, &person("p0"));
    operate(cluster, &format!("{} --authority ldap/cert.pem", server.set_command())).is(0, &[]);
    let entries = (1..80)
        .map(|number| person(&format!("p{number}")) + &group(&format!("g{number}"), &[format!("uid=p{number}")]));
    server.modify(&String::from_iter(entries));
    std::thread::scope(|scope| {
        let syncs = [(); 3].map(|()| scope.spawn(|| operate(cluster, "set ldap --sync")));
        for sync in syncs {
            sync.join().expect("no panic").is(0, &["80 people and 79 groups"]);
        }
    });
    assert_eq!(operate(cluster, "group list").is(0, &[]).matches("members: 1 ").count(), 79);
}

#[test]
#[ignore = "needs tests/clients/requirements.txt"]
fn the_testers_of_scim_find_no_fault() {
    let (cluster, _) = closed(SMALL);
    let token = scim_token(&cluster).replace("Bearer ", "");
    let url = format!("http://{}/scim/v2", cluster.client_ports[0]);
    let python = std::env::var("LOCKSTEP_TEST_PYTHON").unwrap_or_else(|_| "python3".into());
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients/scim.py");
    println!("{}", Ended::of(Command::new(&python).args([script, &url, &token])).is(0, &[" 0 faults"]));
    let sanity = std::path::Path::new(&python).with_file_name("scim-sanity");
    let probed = Ended::of(Command::new(sanity).args(["probe", &url, "--token", &token, "--i-accept-side-effects"]));
    println!("{}", probed.is(0, &[]));
}

#[test]
fn scim_gives_each_person_with_a_shared_nickname_their_own_account() {
    const SECOND: &str = "/scim/v2/Users/anna2";
    let (cluster, _) = closed(SMALL);
    let token = scim_token(&cluster);
    let scim = Person(&cluster, &token);
    let user = |login: &str, active: bool| json!({ "userName": login, "externalId": "anna", "active": active });
    let count =
        || scim.does("GET", "/scim/v2/Users?filter=externalId+eq+%22anna%22", &Value::Null)["totalResults"].take();

    assert_eq!(scim.does("POST", "/scim/v2/Users", &user("anna@a.example", false))["id"], "anna");
    assert_eq!(scim.does("POST", "/scim/v2/Users", &user("anna@b.example", true))["id"], "anna2");
    assert_eq!(scim.asks("POST", "/scim/v2/Users", &user("anna@b.example", true)).status, 409);
    assert_eq!(count(), 2);

    // The second one can leave and return.
    scim.does("PUT", SECOND, &user("anna@b.example", false));
    assert_eq!(scim.does("PUT", SECOND, &user("anna@b.example", true))["externalId"], "anna");

    scim.does("DELETE", "/scim/v2/Users/anna", &Value::Null);
    assert_eq!(count(), 1);
}
