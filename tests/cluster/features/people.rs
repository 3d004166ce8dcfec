//! Guests, groups and leavers, and the directory's SCIM. `reach.rs` has what a guest sees.

use crate::support::accounts::{Person, closed, operate};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::http::{Client, Request};
use crate::support::streams::events;
use lockstep_actors::wall_clock::now;
use lockstep_gateway::json::instant;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

/// A slow machine may miss a near date, so each try takes a later one.
fn end_bobs_access_soon(admin: &Person<'_>) {
    let mut seconds = 2;
    eventually("the date is set", || {
        seconds *= 2;
        let access = json!({ "reach": "guest", "ends_at": instant(Timestamp(now().0 + seconds * 1_000_000)) });
        (admin.asks("PUT", "/v1/users/bob/access", &access).status == 200).then_some(())
    });
}

#[test]
fn a_guests_loop_of_past_reminders_postpones_neither_their_end_nor_a_colleagues_message() {
    let (cluster, tokens) = closed(SMALL);
    let admin = Person(&cluster, &tokens["admin"]);
    admin.posts("general", &json!({ "text": "first" }));
    let is_sent = || admin.does("GET", "/v1/channels/general/messages", &Value::Null)["messages"][0]["text"] == "later";

    // Several writers fill the queue faster than the job can empty it. Each ends with the access, or with the cluster.
    let writers = [(); 8].map(|()| {
        let mut client = Client::new(cluster.client_ports[0]);
        let token = tokens["member"].clone();
        std::thread::spawn(move || {
            let reminder = json!({ "text": "again", "at": "2001-01-01T00:00:00Z" });
            let request = Request::with_body("POST", "/v1/reminders", &reminder).with("Authorization", &token);
            while client.send(&request).is_ok_and(|reply| reply.status != 401) {}
        })
    });
    let bob = Person(&cluster, &tokens["member"]);
    let more = json!({ "text": "more", "at": "2001-01-01T00:00:00Z" });
    eventually("a full queue", || (bob.asks("POST", "/v1/reminders", &more).code() == "too_many_kept").then_some(()));

    admin.does("POST", "/v1/channels/general/scheduled", &json!({ "text": "later", "at": instant(now()) }));
    eventually("the colleague's message", || is_sent().then_some(()));

    end_bobs_access_soon(&admin);
    eventually("the end of the access", || (bob.asks("GET", "/v1/channels", &Value::Null).status == 401).then_some(()));
    for writer in writers {
        writer.join().expect("no panic");
    }
}

#[test]
fn a_member_becomes_a_guest_and_the_date_ends_the_stream_after_a_failover() {
    let (mut cluster, tokens) = closed(Plan { nodes: 3, ..SMALL });
    cluster.authorization = Some(tokens["admin"].clone());
    let mut stream = events(&cluster, &tokens["member"]);
    let admin = Person(&cluster, &tokens["admin"]);
    admin.posts("shared", &json!({ "text": "first" }));
    admin.does("PUT", "/v1/users/bob/access", &json!({ "reach": "guest", "channels": ["shared"] }));
    admin.posts("inside", &json!({ "text": "hidden" }));
    admin.posts("shared", &json!({ "text": "last" }));
    assert!(
        stream
            .by_ref()
            .take_while(|event| event["message"]["text"] != "last")
            .all(|event| !event.to_string().contains("hidden"))
    );
    end_bobs_access_soon(&admin);
    let (_, primary) = cluster.primary();
    cluster.node(primary).kill();
    assert!(stream.any(|event| event["type"] == "signed_out"));
    let trail = || Person(&cluster, &tokens["admin"]).does("GET", "/v1/audit?types=user_disabled", &Value::Null);
    eventually("one removal", || (trail()["entries"].as_array()?.len() == 1).then_some(()));
}

#[test]
#[cfg(debug_assertions)]
fn a_guests_date_ends_the_access_while_no_timer_fires() {
    let planted = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&planted, "job timers").expect("written");
    let variable = ("LOCKSTEP_TEST_PANICS".into(), planted.path().display().to_string());
    crate::support::process::NEXT_VARIABLES.set(vec![variable]);

    let (cluster, tokens) = closed(SMALL);
    let admin = Person(&cluster, &tokens["admin"]);
    let bob = Person(&cluster, &tokens["member"]);
    let post = json!({ "text": "hello" });
    admin.posts("general", &post);
    bob.posts("general", &post);
    let stream = events(&cluster, &tokens["member"]);
    end_bobs_access_soon(&admin);

    eventually("a refusal", || (bob.asks("GET", "/v1/search?q=hello", &Value::Null).status == 401).then_some(()));
    assert_eq!(bob.asks("POST", "/v1/channels/general/messages", &post).status, 401);
    assert!(stream.take(30).any(|event| event["type"] == "signed_out"));
    assert_eq!(admin.does("GET", "/v1/audit?types=user_disabled", &Value::Null)["entries"], json!([]));
}

#[test]
fn a_group_is_in_the_commands_the_inbox_and_slacks_methods() {
    let (cluster, tokens) = closed(SMALL);
    let (admin, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    admin.posts("ops", &json!({ "text": "first" }));
    operate(&cluster, "group add on-call --add bob --channels ops").is(0, &["@on-call", "members: 1", "#ops"]);
    assert_eq!(bob.does("GET", "/v1/channels/ops/members", &Value::Null)["members"], json!(["bob"]));
    let listed = bob.does("POST", "/api/usergroups.list", &json!({ "include_users": true }))["usergroups"][0].take();
    assert_eq!((&listed["handle"], &listed["users"]), (&json!("on-call"), &json!(["UBOBZ9Z9Z9"])));
    let by_id = format!("<!subteam^{}>", listed["id"].as_str().expect("an id"));
    for text in ["@on-call", &by_id] {
        admin.posts("elsewhere", &json!({ "text": text }));
    }
    assert_eq!(bob.inbox(""), [format!("mention {by_id}"), "mention @on-call".to_owned()]);
    let update = json!({ "usergroup": listed["id"], "users": "UADAZ9Z9Z9" });
    assert_eq!(bob.does("POST", "/api/usergroups.users.update", &update)["error"], "restricted_action");
    assert_eq!(
        admin.does("POST", "/api/usergroups.users.update", &update)["usergroup"]["users"],
        json!(["UADAZ9Z9Z9"])
    );

    operate(&cluster, "user change bob --admin true").is(0, &[]);
    bob.does("POST", "/v1/webhooks", &json!({ "channel": "ops" }));
    assert_eq!(admin.does("GET", "/v1/webhooks", &Value::Null)["webhooks"][0]["created_by"], "bob");
    operate(&cluster, "user disable bob").is(0, &["is no longer an admin", "bob knows a webhook of ops"]);
    operate(&cluster, "user guest bob --until 2099-01-01").is(0, &["Channels: #ops", "bob knows a webhook of ops"]);
    operate(&cluster, "user guest bob --channels elsewhere").is(0, &["until 2099-01-02", "Channels: #elsewhere"]);
    operate(&cluster, "user guest bob --until never").is(0, &["without an end"]);
}

/// The reach of a user, whether they are an admin, and their channels.
fn standing(admin: &Person<'_>, handle: &str) -> Value {
    let user = admin.does("GET", &format!("/v1/directory/users?names={handle}"), &Value::Null)["users"][0].take();
    let has = |channel: &&str| {
        admin.does("GET", &format!("/v1/channels/{channel}/members"), &Value::Null).to_string().contains(handle)
    };
    json!([user["reach"] == "guest", user["admin"], Vec::from_iter(["one", "two"].into_iter().filter(has))])
}

#[test]
fn only_the_new_settings_of_a_group_reach_its_present_members() {
    let (cluster, tokens) = closed(SMALL);
    let admin = Person(&cluster, &tokens["admin"]);
    for channel in ["one", "two"] {
        admin.posts(channel, &json!({ "text": "first" }));
    }
    operate(&cluster, "group add partners --role guest --channels one --add bob").is(0, &[]);
    operate(&cluster, "group add leads --role admin --add bob").is(0, &[]);
    assert_eq!(standing(&admin, "bob"), json!([true, false, ["one"]]));
    admin.does("DELETE", "/v1/channels/one/members?user=bob", &Value::Null);
    operate(&cluster, "user member bob").is(0, &[]);
    operate(&cluster, "group change partners --role guest --channels one,two").is(0, &[]);
    assert_eq!(standing(&admin, "bob"), json!([false, true, ["two"]]));
}

#[test]
fn a_guest_introduces_nobody_to_another_guest() {
    let (cluster, tokens) = closed(SMALL);
    for channel in ["one", "two"] {
        Person(&cluster, &tokens["admin"]).posts(channel, &json!({ "text": "first" }));
    }
    operate(&cluster, "user guest bob --channels one,two").is(0, &[]);
    for (handle, channel) in [("kim", "one"), ("lea", "one"), ("max", "two")] {
        operate(&cluster, &format!("user add {handle} --guest --channels {channel}")).is(0, &[]);
    }
    let open = |members| {
        Person(&cluster, &tokens["member"]).asks("POST", "/v1/conversations", &json!({ "members": members })).status
    };
    assert_eq!([["kim", "max"], ["kim", "lea"]].map(open), [403, 201]);
}

#[test]
fn a_directory_that_returns_takes_its_groups_back_with_their_roles() {
    let (cluster, tokens) = closed(SMALL);
    let list = |login: &str| {
        let token = scim_token(&cluster);
        let scim = Person(&cluster, &token);
        let id = scim.does("POST", "/scim/v2/Users", &json!({ "userName": login }))["id"].take();
        scim.does("POST", "/scim/v2/Groups", &json!({ "displayName": "Partners", "members": [{ "value": id }] }));
    };
    list("kim");
    operate(&cluster, "group change partners --role guest").is(0, &[]);
    operate(&cluster, "set scim --off --yes").is(0, &[]);
    list("lea");
    let admin = Person(&cluster, &tokens["admin"]);
    assert_eq!(admin.does("GET", "/v1/directory/users?names=lea", &Value::Null)["users"][0]["reach"], "guest");
    let groups = admin.does("GET", "/v1/groups", &Value::Null)["groups"].take();
    assert_eq!((groups.as_array().map(Vec::len), &groups[0]["member_count"]), (Some(1), &json!(1)), "{groups}");
}

/// Turns SCIM on, and returns the value of its `Authorization`.
pub fn scim_token(cluster: &Cluster) -> String {
    let ended = operate(cluster, "set scim --yes");
    let token = ended.is(0, &["/scim/v2"]).split_whitespace().find(|word| word.starts_with("scim_"));
    format!("Bearer {}", token.expect("a token"))
}

#[test]
fn scim_adopts_a_person_by_the_address_and_ends_their_access() {
    let (cluster, tokens) = closed(SMALL);
    operate(&cluster, "user change bob --email bob@example.org").is(0, &[]);
    let token = scim_token(&cluster);
    let (scim, admin) = (Person(&cluster, &token), Person(&cluster, &tokens["admin"]));
    assert_eq!(admin.asks("GET", "/scim/v2/Users", &Value::Null).status, 401);
    let robert = json!({ "userName": "Bob@example.org", "externalId": "7", "displayName": "Robert", "active": true,
        "emails": [{ "type": "work", "value": "Bob@example.org" }, { "type": "home", "value": "Rob@home.example" }] });
    assert_eq!(scim.does("POST", "/scim/v2/Users", &robert)["id"], "bob");
    assert_eq!(scim.asks("POST", "/scim/v2/Users", &robert).json["scimType"], "uniqueness");
    let found = scim.does("GET", "/scim/v2/Users?filter=userName+eq+%22bob@example.org%22", &Value::Null);
    assert_eq!(found["totalResults"], 1);
    for (kind, total) in [("home", 1), ("work", 0)] {
        let path = format!("/scim/v2/Users?filter=emails%5Btype+eq+%22{kind}%22%5D.value+eq+%22rob@HOME.example%22");
        assert_eq!(scim.does("GET", &path, &Value::Null)["totalResults"], total, "{kind}");
    }
    for (page, resources) in
        [("startIndex=1", &found["Resources"]), ("startIndex=2", &json!([])), ("count=0", &json!([]))]
    {
        let listed = scim.does("GET", &format!("/scim/v2/Users?{page}"), &Value::Null);
        assert_eq!((&listed["Resources"], &listed["totalResults"]), (resources, &json!(1)), "{page}");
    }
    assert_eq!(admin.asks("PATCH", "/v1/users/bob", &json!({ "display_name": "B" })).code(), "managed_by_directory");
    let group =
        scim.does("POST", "/scim/v2/Groups", &json!({ "displayName": "Sales Team", "members": [{ "value": "bob" }] }));
    operate(&cluster, "group members sales-team").is(0, &["bob"]);
    assert_eq!(admin.asks("PATCH", "/v1/groups/sales-team", &json!({ "add": ["ada"] })).code(), "managed_by_directory");
    let remove = json!({ "Operations": [{ "op": "Remove", "path": "members", "value": [{ "value": "bob" }] }] });
    let path = format!("/scim/v2/Groups/{}", group["id"].as_str().expect("an id"));
    assert_eq!(scim.does("PATCH", &path, &remove)["members"], Value::Null);
    let add = json!({ "Operations": [{ "op": "Add", "path": "members", "value": [{ "value": "bob" }, { "value": "ada" }] }] });
    assert_eq!(scim.does("PATCH", &path, &add)["members"].as_array().map(Vec::len), Some(1));
    assert_eq!(scim.does("PATCH", &format!("{path}?attributes=members"), &remove)["members"], Value::Null);
    let members = vec![json!({ "value": "bob" }); 10_000];
    let large = scim.asks("POST", "/scim/v2/Groups", &json!({ "displayName": "All", "members": members }));
    assert!(large.status == 400 && large.json.to_string().contains("at most 5,000 objects"), "{large:?}");

    let mut stream = events(&cluster, &tokens["member"]);
    let disable = json!({ "Operations": [{ "op": "Replace", "path": "active", "value": "False" }] });
    assert_eq!(scim.does("PATCH", "/scim/v2/Users/bob", &disable)["active"], false);
    assert!(stream.any(|event| event["type"] == "signed_out"));
    assert_eq!(Person(&cluster, &tokens["member"]).asks("GET", "/v1/channels", &Value::Null).status, 401);
    operate(&cluster, "set scim --off --yes").is(0, &[]);
    assert_eq!(scim.asks("GET", "/scim/v2/Users", &Value::Null).status, 401);
    operate(&cluster, "user bring-back bob").is(0, &["bob (Robert) is back"]);
}
