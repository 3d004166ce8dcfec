//! Commands, clicks and views. The people use the second gateway, and the app uses the first.

use super::program::Program;
use super::{NONE, private_channel, text};
use crate::support::accounts::{Person, closed, operator};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL_WITH_EDITS};
use crate::support::http::{Client, Request};
use crate::support::slack::{history, send};
use crate::support::streams::signals;
use serde_json::{Value, json};

struct Team {
    app: Program,
    ada: String,
    bob: String,
    cluster: Cluster,
}

impl Team {
    fn start(has_socket: bool) -> Self {
        let (cluster, tokens) = closed(Plan { gateways: 2, ..SMALL_WITH_EDITS });
        let app = match has_socket {
            true => Program::add(&cluster, "bot", &[]).connect(&cluster.client_ports[..1]),
            false => Program::over_http(&cluster, "bot"),
        };
        Person(&cluster, &tokens["admin"]).posts("general", &json!({ "text": "hello" }));
        Self { app, ada: tokens["admin"].clone(), bob: tokens["member"].clone(), cluster }
    }

    /// The next signal of an app for this person.
    fn screen(&self, person: &str) -> impl FnMut() -> Value + use<> {
        let mut all = signals(self.cluster.client_ports[1], person);
        move || all.find(|signal| signal["type"] != "apps_changed").expect("a signal")
    }

    /// The app acknowledges with `answer`.
    fn interact(&self, person: &str, mut body: Value, answer: Value) -> Value {
        (self.app.state().answer, body["client"]) = (answer, json!("1"));
        let request = Request::with_body("POST", "/v1/interactions", &body).with("Authorization", person);
        eventually("an answer", || self.cluster.client(1).send(&request).ok()).json
    }

    fn command(&self, channel: &str, typed: &str, answer: Value) -> Value {
        self.interact(&self.bob, json!({ "type": "command", "channel": channel, "text": typed }), answer)
    }

    fn call(&self, method: &str, fields: Value) -> Value {
        send(&self.cluster, &self.app.bearer, method, &fields).json
    }

    /// Uses the last `response_url`, and returns the status.
    fn respond(&self, gateway: usize, body: &Value) -> u16 {
        let url = url::Url::parse(text(&self.app.last()["response_url"])).expect("an address");
        self.cluster.client(gateway).send(&Request::with_body("POST", url.path(), body)).expect("an answer").status
    }

    fn texts(&self, channel: &str) -> Vec<Value> {
        history(&self.cluster, &self.bob, channel).iter().map(|message| message["text"].clone()).collect()
    }
}

fn plain(text: &str) -> Value {
    json!({ "type": "plain_text", "text": text })
}

fn card() -> Value {
    let button = json!({ "type": "button", "action_id": "go", "value": "own", "text": plain("Go") });
    json!({ "channel": "general", "text": "card", "blocks": [{ "type": "actions", "block_id": "b", "elements": [button] }] })
}

fn click(field: &str, source: &Value) -> Value {
    json!({ "type": "action", field: source, "action": { "block_id": "b", "action_id": "go", "value": "forged" } })
}

fn form() -> Value {
    let input = |id, element| json!({ "type": "input", "block_id": id, "label": plain(id), "element": element });
    let blocks = [
        input("count", json!({ "type": "number_input", "action_id": "a", "max_value": "9" })),
        input("host", json!({ "type": "external_select", "action_id": "a" })),
    ];
    json!({ "type": "modal", "title": plain("Ship"), "submit": plain("Go"), "private_metadata": "hidden words", "blocks": blocks })
}

#[test]
fn a_command_is_answered_for_one_person_or_for_all() {
    for (has_socket, failure) in [(true, "app_timeout"), (false, "app_failed")] {
        let team = Team::start(has_socket);
        let mut ada_sees = team.screen(&team.ada);
        let mut bob_sees = team.screen(&team.bob);
        assert_eq!(team.command("general", "/BOT for @ada", json!({ "text": "wait" })), json!({}));
        assert_eq!([&team.app.last()["text"], &team.app.last()["user_name"]], ["for <@UADAZ9Z9Z9|ada>", "bob"]);
        let first = bob_sees();
        for n in 0..5 {
            assert_eq!(team.respond(n % 2, &json!({ "text": "done", "replace_original": true })), 200);
            assert_eq!(bob_sees()["id"], first["id"]);
        }
        assert_eq!(team.respond(1, &json!({ "text": "a sixth" })), 404);
        team.call("chat.postEphemeral", json!({ "channel": "general", "user": "UADAZ9Z9Z9", "text": "hers" }));
        assert_eq!([&first["text"], &ada_sees()["text"]], ["wait", "hers"]);

        let for_all = json!({ "response_type": "in_channel", "text": "shipped" });
        let hush = private_channel(&Person(&team.cluster, &team.bob), &[]);
        team.command(&hush, "/bot", for_all.clone());
        assert_eq!((&bob_sees()["text"], team.texts(&hush)), (&for_all["text"], Vec::new()));
        let intruding = team.call("chat.postEphemeral", json!({ "channel": hush, "user": "UBOBZ9Z9Z9", "text": "x" }));
        assert_eq!(intruding["error"], "channel_not_found");
        team.command("general", "/bot now", for_all);
        assert_eq!(team.command("general", "/nope", Value::Null)["code"], "unknown_command");
        assert_eq!(team.command("general", "/bot fails", Value::Null)["code"], failure);
        team.app.state().is_down = true;
        eventually("the app's end", || {
            (team.command("general", "/bot", Value::Null)["code"] == "app_not_connected").then_some(())
        });
        assert_eq!(team.texts("general"), ["shipped", "/bot now", "hello"]);
    }
}

#[test]
fn a_replacement_or_deletion_acts_only_on_the_first_answer_even_if_it_overtakes_it() {
    let team = Team::start(false);
    let mut bob_sees = team.screen(&team.bob);
    for change in [json!({ "text": "result", "replace_original": true }), json!({ "delete_original": true })] {
        for acknowledgement in [json!({ "text": "working" }), Value::Null] {
            team.app.state().heard.clear();
            team.app.state().is_slow = true;
            team.app.state().answer = acknowledgement;
            let body = json!({ "client": "1", "type": "command", "channel": "general", "text": "/bot" });
            let gateway = team.cluster.client_ports[1];
            let bob = team.bob.clone();
            let command = std::thread::spawn(move || {
                let request = Request::with_body("POST", "/v1/interactions", &body).with("Authorization", &bob);
                Client::new(gateway).send(&request).expect("an answer");
            });
            eventually("the command", || team.app.last().get("command").cloned());
            assert_eq!(team.respond(0, &change), 200);
            team.app.state().is_slow = false;
            command.join().expect("no panic");
            assert_eq!(team.respond(0, &json!({ "text": "more" })), 200);
            let first = bob_sees();
            let second = bob_sees();
            assert_eq!((&first["text"], text(&second["text"])), (&change["text"], "more"));
            assert_ne!(first["id"], second["id"]);
        }
    }
}

#[test]
fn only_a_bot_sends_ephemeral_messages_and_it_has_a_quota_for_each_person() {
    let team = Team::start(false);
    let note = |user: &str| json!({ "channel": "general", "user": user, "text": "語".repeat(39_000) });
    let post = |bearer: &str, user: &str| {
        let request = Request::with_body("POST", "/api/chat.postEphemeral", &note(user)).with("Authorization", bearer);
        team.cluster.client(0).send(&request).expect("an answer")
    };
    assert_eq!(post(&team.bob, "UADAZ9Z9Z9").json["error"], "not_allowed_token_type");
    let refused = (0..500)
        .map(|_| post(&team.app.bearer, "UBOBZ9Z9Z9"))
        .find(|reply| reply.json["ok"] != true)
        .expect("a refusal");
    assert_eq!((refused.status, text(&refused.json["error"])), (429, "ratelimited"));
    assert_eq!(post(&team.app.bearer, "UADAZ9Z9Z9").json["ok"], true);
}

#[test]
fn an_ambiguous_click_is_refused_and_a_replacement_keeps_no_attachment() {
    let team = Team::start(false);
    let press = |attachment: Value| {
        let mut message = card();
        message["attachments"] = json!([attachment]);
        team.interact(&team.bob, click("message", &team.call("chat.postMessage", message)["ts"]), Value::Null)
    };
    assert_eq!(press(json!({ "blocks": card()["blocks"] }))["code"], "app_failed");
    assert_eq!(press(json!({ "text": "pending" })), json!({}));
    assert_eq!(team.respond(0, &json!({ "text": "approved" })), 200);
    let newest = history(&team.cluster, &team.bob, "general")[0].to_string();
    assert!(newest.contains("approved") && !newest.contains("pending"), "{newest}");
}

#[test]
fn a_click_carries_the_apps_own_value() {
    let team = Team::start(false);
    let ts = team.call("chat.postMessage", card())["ts"].clone();
    let mut bob_sees = team.screen(&team.bob);
    let press = |person, body| team.interact(person, body, Value::Null)["code"].clone();
    assert_eq!(press(&team.bob, click("message", &ts)), Value::Null);
    assert_eq!((&team.app.last()["actions"][0]["value"], &team.app.last()["message"]["ts"]), (&json!("own"), &ts));
    team.respond(0, &json!({ "text": "approved" }));
    assert_eq!(team.texts("general"), ["approved", "hello"]);
    assert_eq!(press(&team.ada, click("message", &ts)), "interaction_outdated");
    let copy = send(&team.cluster, &team.bob, "chat.postMessage", &card()).json;
    assert_eq!(press(&team.bob, click("message", &copy["ts"])), "app_not_found");

    team.command("general", "/bot", card());
    let ephemeral = click("seal", &bob_sees()["seal"]);
    assert_eq!(press(&team.ada, ephemeral.clone()), "interaction_outdated");
    assert_eq!(press(&team.bob, ephemeral.clone()), Value::Null);
    team.respond(0, &json!({ "delete_original": true }));
    assert_eq!([&bob_sees()["type"], &press(&team.bob, ephemeral)], ["ephemeral_deleted", "interaction_outdated"]);

    let bob = Person(&team.cluster, &team.bob);
    let secret = json!(bob.posts(&private_channel(&bob, &[]), &json!({ "text": "secret" })));
    let report = |id| json!({ "type": "shortcut", "app": "bot", "callback_id": "report", "message": id });
    assert_eq!(
        [press(&team.bob, report(&secret)), press(&team.ada, report(&secret))],
        ["app_not_in_conversation", "message_not_found"]
    );
    press(&team.bob, report(&ts));
    assert_eq!([&team.app.last()["type"], &team.app.last()["message"]["text"]], ["message_action", "approved"]);
}

#[test]
fn a_view_belongs_to_one_person_and_one_app_and_outlasts_its_gateway() {
    let mut team = Team::start(true);
    let mut bob_sees = team.screen(&team.bob);
    let other = Program::add(&team.cluster, "other", &[]);
    team.command("general", "/bot", Value::Null);
    let open = json!({ "trigger_id": team.app.last()["trigger_id"], "view": form() });
    let view = team.call("views.open", open.clone())["view"].clone();
    let again = team.call("views.open", open.clone());
    assert_eq!(again["error"], "exchanged_trigger_id");
    let update = json!({ "view_id": view["id"], "hash": view["hash"], "view": form() });
    assert_eq!(send(&team.cluster, &other.bearer, "views.open", &open).json["error"], "invalid_trigger_id");
    assert_eq!(send(&team.cluster, &other.bearer, "views.update", &update).json["error"], "not_found");
    assert_eq!(
        [(); 2].map(|()| team.call("views.update", update.clone())["error"].clone()),
        [Value::Null, json!("hash_conflict")]
    );
    let old = bob_sees();
    let shown = bob_sees();
    assert!(!shown.to_string().contains("hidden words"));

    eventually("an old trigger", || {
        (team.call("views.open", open.clone())["error"] == "expired_trigger_id").then_some(())
    });
    team.cluster.gateways[1].kill();
    team.cluster.gateways[1].start();
    let host = json!({ "text": plain("Web"), "value": "web" });
    let action = json!({ "block_id": "host", "action_id": "a" });
    let search = json!({ "type": "options", "seal": shown["seal"], "action": action });
    let offered = eventually("options", || {
        team.interact(&team.bob, search.clone(), json!({ "options": [host] }))["options"].get(0).cloned()
    });
    let filled = |signal: &Value, count, host: &Value| {
        let values = json!({ "count": { "a": { "value": count } }, "host": { "a": { "selected_option": host } } });
        json!({ "type": "submit", "seal": signal["seal"], "values": values })
    };
    let errors = json!({ "count": "Enter 9 or less.", "host": "Choose one of the options." });
    assert_eq!(team.interact(&team.bob, filled(&shown, "10", &host), Value::Null)["errors"], errors);
    let submit = |person, signal: &Value, answer| team.interact(person, filled(signal, "3", &offered), answer);
    let forged = json!({ "seal": format!("AAAA{}", &text(&shown["seal"])[4..]) });
    for (person, signal) in [(&team.ada, &shown), (&team.bob, &old), (&team.bob, &forged)] {
        assert_eq!(submit(person, signal, Value::Null)["code"], "interaction_outdated");
    }
    assert_eq!(submit(&team.bob, &shown, json!({ "response_action": "errors", "errors": errors }))["errors"], errors);
    let got = &team.app.last()["view"];
    assert_eq!(
        (text(&got["private_metadata"]), &got["state"]["values"]["host"]["a"]["selected_option"]),
        ("hidden words", &host)
    );
    let pushed = &submit(&team.bob, &shown, json!({ "response_action": "push", "view": form() }))["view"];
    assert_eq!(pushed["view"]["previous_view_id"], view["id"]);
    assert_eq!(submit(&team.bob, pushed, json!({ "response_action": "clear" }))["view_action"], "clear");
    for closed in [&shown, pushed] {
        assert_eq!(submit(&team.bob, closed, Value::Null)["code"], "interaction_outdated");
    }
}

#[test]
fn of_several_submissions_of_a_view_at_once_only_one_reaches_the_app() {
    let team = Team::start(false);
    let mut bob_sees = team.screen(&team.bob);
    team.command("general", "/bot", Value::Null);
    let view = json!({ "type": "modal", "title": plain("Sure?"), "submit": plain("Yes"), "blocks": [] });
    team.call("views.open", json!({ "trigger_id": team.app.last()["trigger_id"], "view": view }));
    let submission = json!({ "type": "submit", "seal": bob_sees()["seal"] });
    let reached = || team.app.state().heard.iter().filter(|one| one["type"] == "view_submission").count();
    team.app.state().is_slow = true;
    std::thread::scope(|scope| {
        scope.spawn(|| team.interact(&team.bob, submission.clone(), Value::Null));
        eventually("the first submission", || (reached() == 1).then_some(()));
        let second = team.interact(&team.bob, submission.clone(), Value::Null);
        team.app.state().is_slow = false;
        assert_eq!((&second["code"], reached()), (&json!("interaction_outdated"), 1));
    });
}

#[test]
fn an_app_whose_token_is_revoked_gets_nothing() {
    for has_socket in [false, true] {
        let team = Team::start(has_socket);
        let ada = Person(&team.cluster, &team.ada);
        let card = team.call("chat.postMessage", card())["ts"].take();
        assert_eq!(team.command("general", "/bot", Value::Null), json!({}));
        ada.posts("general", &json!({ "text": "before" }));
        team.app.texts_through("before");

        let id = operator(&team.cluster, &["token", "list", "bot"])["tokens"][0]["id"].take();
        operator(&team.cluster, &["token", "revoke", "bot", text(&id)]);
        ada.posts("general", &json!({ "text": "secret" }));
        assert_eq!(team.respond(0, &json!({ "text": "late" })), 404);
        assert_eq!(team.command("general", "/bot", Value::Null)["code"], "unknown_command");
        assert_eq!(team.interact(&team.bob, click("message", &card), Value::Null)["code"], "app_not_found");
        assert_eq!(operator(&team.cluster, &["app", "list"])["apps"][0]["active"], false);
        assert!(text(&ada.does("POST", "/v1/apps/bot/check", NONE)["cause"]).contains("no valid token"));
        eventually("the end of the delivery", || {
            let cause = ada.does("GET", "/v1/apps", NONE)["apps"][0]["trouble"]["cause"].to_string();
            cause.contains("no valid token").then_some(())
        });
        assert!(team.app.state().heard.iter().all(|one| one["event"]["text"] != "secret"));
    }
}

#[test]
fn an_app_that_refuses_guests_gets_neither_their_clicks_nor_their_messages() {
    let team = Team::start(false);
    let ada = Person(&team.cluster, &team.ada);
    let bob = Person(&team.cluster, &team.bob);
    let button = click("message", &team.call("chat.postMessage", card())["ts"]);
    ada.does("PUT", "/v1/users/bob/access", &json!({ "reach": "guest", "channels": ["general"] }));
    assert_eq!(team.interact(&team.bob, button.clone(), json!({})), json!({}));

    operator(&team.cluster, &["app", "change", "bot", "--guests", "deny"]);
    assert_eq!(team.interact(&team.bob, button.clone(), json!({}))["code"], "restricted");
    assert_eq!(team.interact(&team.ada, button, json!({})), json!({}));
    bob.posts("general", &json!({ "text": "unheard" }));
    ada.posts("general", &json!({ "text": "last" }));
    assert!(!team.app.texts_through("last").concat().contains("unheard"));

    assert_eq!(ada.does("PUT", "/v1/apps/bot", &json!({ "settings": {} }))["app"]["guests"], false);
    assert_eq!(ada.does("POST", "/v1/apps", &json!({ "name": "other" }))["app"]["guests"], false);
}
