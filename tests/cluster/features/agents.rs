//! Promise S8 in the API and in `lockstep-client`, streamed messages, and Slack's methods for assistants.

use crate::support::accounts::{Person, closed};
use crate::support::bots::Team;
use crate::support::harness::{Plan, SMALL};
use crate::support::http::Request;
use crate::support::push_service::PushService;
use crate::support::slack::Socket;
use crate::support::streams::{events, signals};
use lockstep_client::{Answered, Client};
use serde_json::{Value, json};

const POST: &str = "/v1/channels/general/messages";

fn id(value: &Value) -> &str {
    value.as_str().expect("an id")
}

#[test]
fn s8_of_many_answers_at_once_one_is_posted_and_a_refusal_has_the_new_replies() {
    let team = Team::start();
    let bot = Person(&team.cluster, &team.bot);
    let question = team.typed("@bot why?");
    let newer = Person(&team.cluster, &team.bob).posts("general", &json!({ "text": "and when?", "thread": question }));
    let answer = |last_seen: &Value| json!({ "text": "because", "thread": question, "last_seen_id": last_seen, "answers_item": question });
    let moved = bot.asks("POST", POST, &answer(&question)).json;
    assert_eq!([&moved["code"], &moved["replies"][0]["text"]], ["thread_moved", "and when?"]);
    let poster = Person(&team.cluster, &team.poster);
    assert_eq!(poster.asks("POST", POST, &answer(&question)).code(), "token_too_weak", "it must not read replies");

    let mut codes = std::thread::scope(|scope| {
        let all =
            [(); 8].map(|()| scope.spawn(|| bot.asks("POST", POST, &answer(&json!(newer))).json["code"].to_string()));
        all.map(|one| one.join().expect("ends"))
    });
    codes.sort();
    assert_eq!(codes.join(" "), "\"item_done\" ".repeat(7) + "null");
}

#[actix_rt::test]
async fn s8_the_client_answers_an_item_once_and_can_stream() {
    let team = Team::start();
    let address = format!("http://{}", team.cluster.client_ports[0]);
    let client = Client::new(&address)
        .and_then(|client| client.with_token(team.bot.trim_start_matches("Bearer ")))
        .expect("a client");
    let question = team.typed("@bot why?");
    let item = client.inbox().await.expect("an inbox").pop().expect("an item").message;
    let read = client.thread(&item).await.expect("a thread");
    Person(&team.cluster, &team.bob).posts("general", &json!({ "text": "and when?", "thread": question }));
    let Ok(Answered::ThreadMoved(new)) = client.answer(&item, &read[0], "late").await else { panic!("it has moved") };
    let Ok(Answered::Posted(begun)) = client.begin_answer(&item, &new[0]).await else { panic!("it is posted") };
    assert_eq!(client.answer(&item, &begun, "twice").await, Ok(Answered::ItemDone));
    for (number, piece) in [(1, "**no"), (2, "w**"), (2, "w**")] {
        client.append(&begun.id, number, piece, None).await.expect("added");
    }
    for _repeat in 0..2 {
        assert_eq!(
            client.finish(&begun.id).await.map(|message| (message.text, message.edited_at)),
            Ok(("*now*".into(), None))
        );
    }
}

#[test]
fn a_streamed_answer_is_pushed_once_and_with_its_whole_text() {
    let pushes = PushService::start();
    let (cluster, tokens) = closed(Plan { settings: pushes.settings(), ..SMALL });
    let [ada, bob] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    pushes.subscribe(&bob, "phone");
    let question = bob.posts("general", &json!({ "text": "why?" }));
    let answer = ada.posts("general", &json!({ "text": "@bob", "thread": question, "streaming": true }));
    ada.does("POST", &format!("/v1/messages/{answer}/pieces"), &json!({ "text": " because" }));
    ada.posts("other", &json!({ "text": "@bob meanwhile" }));
    pushes.wait_for("phone", "@bob meanwhile", 201);
    ada.does("POST", &format!("/v1/messages/{answer}/finish"), &Value::Null);
    pushes.wait_for("phone", "@bob because", 201);
    ada.posts("other", &json!({ "text": "@bob last" }));
    pushes.wait_for("phone", "@bob last", 201);
    assert_eq!(pushes.bodies("phone").len(), 3, "{:?}", pushes.bodies("phone"));
}

#[actix_rt::test]
async fn an_app_gets_one_event_for_a_streamed_message_and_a_person_can_stop_it() {
    let team = Team::start();
    let other = team.add_bot("other");
    let mut socket = Socket::open(&team.cluster, &other, "apps.connections.open").await;
    let mut of_page = events(&team.cluster, &team.bob);
    let task = json!([{ "type": "task_update", "id": "1", "title": "Reading", "status": "in_progress" }]);
    let ts = team.ask("chat.startStream", json!({ "chunks": task }))["ts"].take();
    let row = "0, ".repeat(100);
    for _equal in 0..2 {
        team.ask("chat.appendStream", json!({ "ts": ts, "markdown_text": row }));
    }
    let last = json!({ "channel": "general", "ts": ts, "markdown_text": "@other" });
    let keyed = Request::with_body("POST", "/api/chat.appendStream", &last).with("Idempotency-Key", "last");
    let keyed = keyed.with("Authorization", &team.bot);
    for _repeat in 0..2 {
        assert_eq!(team.cluster.insist(&keyed).json["ok"], true);
    }
    let whole = format!("{row}{row}@other");
    let grown = of_page.find(|event| event["message"]["text"] == whole).expect("an event");
    assert_eq!(grown["message"]["stream"]["status"], "Reading");
    assert_eq!(team.error("chat.update", json!({ "ts": ts, "text": "no" })), "streaming_state_conflict");

    let stopped =
        Person(&team.cluster, &team.bob).does("POST", &format!("/v1/messages/{}/stop", id(&ts)), &Value::Null);
    assert_eq!(stopped["message"]["stream"], json!({ "state": "stopped", "stopped_by": "bob" }));
    assert_eq!(team.error("chat.appendStream", json!({ "ts": ts, "markdown_text": "more" })), "stopped_by_user");
    team.typed("last");
    let (first, second) = (socket.next_event().await, socket.next_event().await);
    assert_eq!([&first["ts"], &first["edited"]], [&ts, &Value::Null]);
    assert!(first["text"].as_str().is_some_and(|text| text.starts_with(&row.repeat(2))));
    assert_eq!(second["text"], "last", "a stopped text brings no `app_mention`");
}

#[test]
fn an_agents_status_reaches_a_person_who_comes_later_and_ends_with_its_reply() {
    let team = Team::start();
    let thread = team.typed("@bot why?");
    let place = |mut fields: Value| {
        (fields["channel_id"], fields["thread_ts"]) = (json!("general"), thread.clone());
        fields
    };
    team.ask("assistant.threads.setStatus", place(json!({ "status": "is\nthinking…" })));
    team.ask(
        "assistant.threads.setSuggestedPrompts",
        place(json!({ "prompts": [{ "title": "More", "message": "Tell me more" }] })),
    );
    team.ask("assistant.threads.setTitle", place(json!({ "title": "Why" })));
    let mut heard = signals(team.cluster.client_ports[0], &team.bob).filter(|signal| signal["type"] == "agent_status");
    team.own_api(&team.bob, ("PUT", "/v1/me/clients/1"), &json!({ "active": true, "channel": "general" }));
    let status = heard.find(|signal| signal["prompts"][0]["title"] == "More").expect("a signal");
    assert_eq!(
        [&status["status"], &status["user"], &status["thread"]],
        [&json!("is thinking…"), &json!("bot"), &thread]
    );
    team.post(json!({ "text": "because", "thread_ts": thread }));
    assert!(heard.any(|signal| signal["status"].is_null()));
    team.ask("assistant.threads.setStatus", place(json!({ "status": "is typing" })));
    assert!(heard.any(|signal| signal["status"] == "is typing"));
    Person(&team.cluster, &team.bot).posts("general", &json!({ "text": "by the API", "thread": thread }));
    assert!(heard.any(|signal| signal["status"].is_null()));
    let elsewhere = json!({ "channel_id": "general", "thread_ts": "1700000000.000001", "status": "x" });
    assert_eq!(team.error("assistant.threads.setStatus", elsewhere), "invalid_thread_ts");
}
