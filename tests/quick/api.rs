//! The client API over a fake cluster: each endpoint, and the error for each bad request.

pub mod cluster;
pub mod downloads;
pub mod events;
pub mod failures;
pub mod fake;
pub mod habits;
pub mod jobs;
pub mod machine_names;
pub mod overload;
pub mod port;
pub mod positions;
pub mod proxies;
pub mod reference;
pub mod retention;
pub mod routes;
pub mod sessions;

use fake::{ID, READ_RECEIPT, RECEIPT, Server, channel_name, operation, page, stored, stored_channel, written};
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{
    Action, EXTRAS_BYTES_MAX, EditMessage, Emoji, Extras, Found, KnownEdit, Note, Notes, Outcome, Post, PostPart,
    Query, React, ReadChannels, ReadHistory, ReadMessage, ReadStars, ReadStarsOf, Resume, Star, Term, Text, Unstar,
};
use lockstep_protocol::ids::{Timestamp, ViewNumber};
use lockstep_protocol::operation::{Answer, Operation, OperationError};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

#[actix_rt::test]
async fn post_answers_201_with_the_message_and_its_receipt() {
    let server = Server::start();
    server.will_answer(written());
    let headers =
        [("Content-Type", "application/json; charset=UTF-8"), ("Lockstep-User", "ada"), ("Idempotency-Key", "k-1")];
    let body = r#"{"text": "Hello, <b>world</b> \ud83d\udc4b"}"#;
    let reply = server.send("POST", "/v1/channels/general/messages", &headers, body.as_bytes()).await;
    assert_eq!(reply.status, 201, "{reply:?}");
    let expected = json!({"message": {
        "id": "1700000000.000123", "channel": "general", "user": "ada", "text": "Hello, <b>world</b> \u{1F44B}",
        "posted_at": "2023-11-14T22:13:20.000123Z", "starred_by": ["grace"],
    }});
    assert_eq!(reply.body, expected);
    let receipt = ["lockstep-view", "lockstep-index", "lockstep-copies"].map(|name| reply.header(name));
    assert_eq!(receipt, ["7", "42", "3"]);
    assert_eq!(
        (reply.header("content-type"), reply.header("cache-control")),
        ("application/json; charset=utf-8", "no-store")
    );

    let calls = server.calls();
    let Operation { owner, action, .. } = operation(&calls[0]);
    assert_eq!((owner.user.as_str(), owner.key.as_str()), ("ada", "k-1"));
    let Action::Post(Post { channel, text, create_channel: true }) = action else { panic!("{action:?}") };
    assert_eq!((channel.as_str(), text.as_str()), ("general", "Hello, <b>world</b> \u{1F44B}"));
}

/// Ids stay ahead after a clock ran fast, but users want to see the true time.
#[actix_rt::test]
async fn every_answer_with_a_message_shows_when_it_was_posted() {
    let server = Server::start();
    let (message, notes) = (stored(ID, "x"), vec![Note::PostedAt(Timestamp(1_600_000_000_000_000))]);
    let noted = |found: Found| Found::WithNotes(Box::new(found), Notes::from([(ID, notes.clone())]));
    let outcome = Outcome::WithNotes(Box::new(Outcome::Message(message.clone())), notes.clone());
    let posted = server.will_answer(Answer::Written(outcome, RECEIPT)).post(br#"{"text": "x"}"#).await;
    server.will_answer(Answer::Read(noted(Found::Message(message.clone())), READ_RECEIPT));
    let one = server.get("/v1/messages/1700000000.000123").await;
    let found = noted(Found::Messages { messages: page(&[message]), has_more: false });
    server.will_answer(Answer::Read(found, READ_RECEIPT));
    let all = server.get("/v1/channels/general/messages").await;
    for message in [&posted.body["message"], &one.body["message"], &all.body["messages"][0]] {
        assert_eq!(
            (&message["id"], &message["posted_at"]),
            (&json!("1700000000.000123"), &json!("2020-09-13T12:26:40.000000Z"))
        );
    }
}

#[actix_rt::test]
async fn a_write_without_key_gets_a_fresh_one_and_an_unnamed_caller_is_anonymous() {
    let server = Server::start();
    for _ in 0..2 {
        server.will_answer(written()).post(br#"{"text": "x"}"#).await;
    }
    let calls = server.calls();
    let keys: Vec<_> = calls.iter().map(|call| operation(call).owner.key.as_str()).collect();
    assert_eq!(operation(&calls[0]).owner.user.as_str(), "anonymous");
    assert!(keys.iter().all(|key| key.len() == 36 && key.as_bytes()[14] == b'7'), "UUIDs of version 7: {keys:?}");
    assert_ne!(keys[0], keys[1]);
}

#[actix_rt::test]
async fn create_on_post_is_the_gateways_setting() {
    let server = Server::with(&[("LOCKSTEP__CHANNELS__CREATE_ON_POST", "false")]);
    server.will_answer(written()).post(br#"{"text": "x"}"#).await;
    let calls = server.calls();
    assert!(matches!(operation(&calls[0]).action, Action::Post(Post { create_channel: false, .. })));
}

#[actix_rt::test]
async fn star_unstar_and_one_message() {
    let server = Server::start();
    let path = "/v1/messages/1700000000.000123";
    let star = format!("{path}/star");
    assert_eq!(server.will_answer(written()).send("PUT", &star, &[], b"").await.status, 200);
    assert_eq!(server.will_answer(written()).send("DELETE", &star, &[], b"").await.status, 200);
    let reply = server.will_answer(Answer::Read(Found::Message(stored(ID, "x")), READ_RECEIPT)).get(path).await;
    assert_eq!((reply.status, &reply.body["message"]["text"]), (200, &json!("x")));
    assert_eq!((reply.header("lockstep-index"), reply.header("lockstep-copies")), ("42", ""));

    let calls = server.calls();
    assert_eq!(operation(&calls[0]).action, Action::Star(Star { id: ID }));
    assert_eq!(operation(&calls[1]).action, Action::Unstar(Unstar { id: ID }));
    assert_eq!(calls[2], ClientRequest::Read(Query::Message(ReadMessage { id: ID })));
}

#[actix_rt::test]
async fn a_message_is_edited_and_deleted_by_its_author() {
    let (path, server) = ("/v1/messages/1700000000.000123", Server::with(&[("LOCKSTEP__CHANNELS__EDIT", "true")]));
    let edited = vec![Note::EditedAt(Timestamp(ID.0 + 1))];
    let answer =
        || Answer::Written(Outcome::WithNotes(Outcome::Message(stored(ID, "new")).into(), edited.clone()), RECEIPT);
    let at = "2023-11-14T22:13:20.000124Z";
    for (body, known_edit) in [
        (json!({ "text": "new" }), KnownEdit::Any),
        (json!({ "text": "new", "edited_at": null }), KnownEdit::Never),
        (json!({ "text": "new", "edited_at": at }), KnownEdit::At(Timestamp(ID.0 + 1))),
    ] {
        let reply = server.will_answer(answer()).send("PATCH", path, &[], body.to_string().as_bytes()).await;
        assert_eq!((reply.status, &reply.body["message"]["edited_at"]), (200, &json!(at)), "{reply:?}");
        let action = operation(server.calls().last().expect("one")).action.clone();
        assert_eq!(
            action,
            EditMessage { known_edit, ..EditMessage::new(ID, Text::new("new").expect("a text")) }.into()
        );
    }
    server
        .send("PATCH", path, &[], br#"{"text": "new", "edited_at": "yesterday"}"#)
        .await
        .is_problem(400, "invalid_argument");
    let reply = server.will_answer(answer()).send("DELETE", path, &[], b"").await;
    assert_eq!(reply.status, 200);
    assert!(matches!(operation(server.calls().last().expect("one")).action, Action::DeleteMessage(_)));
    let reply = server.post(br#"{"text": "x", "edited_at": null}"#).await;
    assert_eq!(reply.body["field"], "edited_at", "a post has no such field");
}

#[actix_rt::test]
async fn a_reply_names_the_message_that_it_answers() {
    let server = Server::start();
    let reply = |is_shown| vec![PostPart::Reply { to: ID, is_shown }];
    let id = "1700000000.000123";
    let (json, form) = ("application/json", "Application/X-WWW-Form-Urlencoded");
    let send = async |kind: &str, body: &str| {
        server.send("POST", "/v1/channels/general/messages", &[("Content-Type", kind)], body.as_bytes()).await
    };
    for (kind, body, expected) in [
        (json, format!(r#"{{"text": "x", "thread": "{id}"}}"#), reply(false)),
        (json, format!(r#"{{"text": "x", "thread": "{id}", "broadcast": true}}"#), reply(true)),
        (form, format!("text=x&thread={id}&broadcast=true"), reply(true)),
    ] {
        server.will_answer(written());
        let answered = send(kind, &body).await;
        assert_eq!(answered.status, 201, "{body}");
        let calls = server.calls();
        let Action::RichPost(post) = &operation(calls.last().expect("one")).action else { panic!("{calls:?}") };
        assert_eq!(post.with, expected, "{body}");
    }
    for (kind, body) in [
        (json, r#"{"text": "x", "thread": 5}"#),
        (json, r#"{"text": "x", "thread": "y"}"#),
        (form, "text=x&broadcast=true"),
    ] {
        send(kind, body).await.is_problem(400, "invalid_argument");
    }
    let plain = server.will_answer(written()).post(br#"{"text": "x", "thread": null, "broadcast": false}"#).await;
    assert_eq!(plain.status, 201);
    assert!(matches!(operation(server.calls().last().expect("one")).action, Action::Post(_)));
}

#[actix_rt::test]
async fn extras_are_one_object_that_is_kept_as_it_came() {
    let server = Server::start();
    let post = async |extras: &str| server.post(format!(r#"{{"text": "x", "extras": {extras}}}"#).as_bytes()).await;
    for (sent, kept) in [(r#"{"b": 1.50,  "a": ["\n"]}"#, r#"{"b": 1.50,  "a": ["\n"]}"#), ("{\n}", "{ }")] {
        server.will_answer(written());
        assert_eq!(post(sent).await.status, 201, "{sent}");
        let calls = server.calls();
        let Action::RichPost(rich) = &operation(calls.last().expect("one")).action else { panic!("{calls:?}") };
        assert_eq!(rich.with, [PostPart::Extras(Extras::new(kept).expect("an object"))]);
    }
    let deep = format!(r#"{{"a": {}{}}}"#, "[".repeat(124), "]".repeat(124));
    let long = format!(r#"{{"a": "{}"}}"#, "x".repeat(EXTRAS_BYTES_MAX));
    for refused in ["5", "[]", r#""{}""#, &deep, &long] {
        post(refused).await.is_problem(400, "invalid_argument").names_field("extras");
    }
}

#[actix_rt::test]
async fn a_reaction_is_a_name_in_the_query() {
    let (path, server) = ("/v1/messages/1700000000.000123/reactions", Server::start());
    for (typed, name) in [("tada", "tada"), ("%3Atada%3A", "tada"), ("%2B1", "+1"), ("+1", "+1"), ("my-own", "my-own")]
    {
        for (method, on) in [("PUT", true), ("DELETE", false)] {
            let reply = server.will_answer(written()).send(method, &format!("{path}?name={typed}"), &[], b"").await;
            assert_eq!(reply.status, 200, "{reply:?}");
            let expected = React { id: ID, name: Emoji::new(name).expect("a name"), on, refuse_if_unchanged: false };
            assert_eq!(operation(server.calls().last().expect("one")).action, expected.into());
        }
    }
    for query in ["", "?name=", "?name=a%20b%21", "?name=%F0%9F%8E%89"] {
        server.send("PUT", &format!("{path}{query}"), &[], b"").await.names_field("name");
    }
}

#[actix_rt::test]
async fn nobody_edits_under_a_mere_name_unless_the_gateway_allows_it() {
    let server = Server::start();
    for (method, body) in [("PATCH", &br#"{"text": "x"}"#[..]), ("DELETE", b"")] {
        let reply = server.send(method, "/v1/messages/1700000000.000123", &[], body).await;
        reply.is_problem(403, "edits_off");
    }
    assert_eq!(server.calls(), []);
}

#[actix_rt::test]
async fn a_channel_is_created_once_and_201_says_so() {
    let server = Server::start();
    for (created, status) in [(true, 201), (false, 200)] {
        let outcome = Outcome::Channel { channel: stored_channel(), created };
        let put = server.will_answer(Answer::Written(outcome, RECEIPT));
        let reply = put.send("PUT", "/v1/channels/general", &[], b"").await;
        assert_eq!(reply.status, status);
        let channel = json!({"name": "general", "created_at": "2023-11-14T22:13:20.000123Z", "created_by": "ada"});
        assert_eq!(reply.body, json!({ "channel": channel }));
    }
    let one = server.will_answer(Answer::Read(Found::Channel(stored_channel()), READ_RECEIPT));
    assert_eq!(one.get("/v1/channels/general").await.status, 200);
}

#[actix_rt::test]
async fn pages_carry_what_was_asked_for_and_a_cursor_that_names_the_last_message() {
    let server = Server::start();
    let page =
        |has_more| Found::Messages { messages: page(&[stored(Timestamp(ID.0 + 1), "b"), stored(ID, "a")]), has_more };
    server.will_answer(Answer::Read(page(true), READ_RECEIPT));
    let reply = server.get("/v1/channels/general/messages?limit=2&after=1600000000.000000").await;
    assert_eq!((reply.status, &reply.body["has_more"]), (200, &json!(true)), "{reply:?}");
    let cursor = reply.body["next"].as_str().expect("a cursor").to_owned();

    server.will_answer(Answer::Read(page(false), READ_RECEIPT));
    let reply = server.get(&format!("/v1/channels/general/messages?limit=3&cursor={cursor}")).await;
    assert_eq!((&reply.body["next"], &reply.body["has_more"]), (&Value::Null, &json!(false)));
    let pages = server.calls().into_iter().map(|call| match call {
        ClientRequest::Read(Query::History(ReadHistory { page, .. })) => page,
        other => panic!("{other:?}"),
    });
    let pages = pages.into_iter().collect::<Vec<_>>();
    let after = Some(Timestamp(1_600_000_000_000_000));
    assert_eq!((pages[0].limit, pages[0].before, pages[0].after, pages[0].ascending), (2, None, after, false));
    assert_eq!((pages[1].limit, pages[1].before, pages[1].after, pages[1].ascending), (3, Some(ID), after, false));

    for (path, field) in [
        (format!("/v1/channels/other/messages?cursor={cursor}"), "cursor"),
        (format!("/v1/channels/general/stars?cursor={cursor}"), "cursor"),
        (format!("/v1/channels?cursor={cursor}"), "cursor"),
        (format!("/v1/channels/general/messages?cursor={cursor}00"), "cursor"),
        (format!("/v1/channels/general/messages?order=asc&cursor={cursor}"), "order"),
    ] {
        server.get(&path).await.is_problem(400, "invalid_argument").names_field(field);
    }
}

#[actix_rt::test]
async fn stars_of_one_user_oldest_first() {
    let server = Server::start();
    let found = Found::Messages { messages: page(&[stored(ID, "a")]), has_more: true };
    server.will_answer(Answer::Read(found.clone(), READ_RECEIPT));
    let reply = server.get("/v1/channels/general/stars?user=grace&order=asc").await;
    let cursor = reply.body["next"].as_str().expect("a cursor").to_owned();
    server.will_answer(Answer::Read(found, READ_RECEIPT));
    server.get(&format!("/v1/channels/general/stars?user=grace&cursor={cursor}")).await;
    for (call, expected) in server.calls().iter().zip([None, Some(ID)]) {
        let ClientRequest::Read(Query::Stars(ReadStars { user: Some(user), page, .. })) = call else {
            panic!("{call:?}")
        };
        assert_eq!((user.as_str(), page.after, page.ascending, page.limit), ("grace", expected, true, 100));
    }
    let other_user = server.get(&format!("/v1/channels/general/stars?user=ada&cursor={cursor}")).await;
    other_user.is_problem(400, "invalid_argument").names_field("cursor");
}

#[actix_rt::test]
async fn the_callers_stars_of_all_channels() {
    let server = Server::start();
    let found = Found::MessagesAcrossChannels { messages: vec![stored(ID, "a")], has_more: true };
    server.will_answer(Answer::Read(found.clone(), READ_RECEIPT)).will_answer(Answer::Read(found, READ_RECEIPT));
    let ask =
        async |query: &str| server.send("GET", &format!("/v1/stars{query}"), &[("Lockstep-User", "grace")], b"").await;
    let reply = ask("?limit=1").await;
    assert_eq!((reply.status, &reply.body["messages"][0]["channel"]), (200, &"general".into()));
    assert_eq!((&reply.body["messages"][0]["text"], &reply.body["has_more"]), (&"a".into(), &true.into()));
    let cursor = reply.body["next"].as_str().expect("a cursor").to_owned();
    ask(&format!("?cursor={cursor}")).await;
    for (call, expected) in server.calls().iter().zip([(1, None), (100, Some(ID))]) {
        let ClientRequest::Read(Query::StarsOf(ReadStarsOf { user, page })) = call else { panic!("{call:?}") };
        assert_eq!((user.as_str(), (page.limit, page.before), page.ascending), ("grace", expected, false));
    }
    let other_user = server.get(&format!("/v1/stars?cursor={cursor}")).await;
    other_user.is_problem(400, "invalid_argument").names_field("cursor");
    server.get("/v1/stars?user=ada").await.is_problem(400, "invalid_argument").names_field("user");
}

#[actix_rt::test]
async fn a_search_that_ended_early_goes_on_where_it_ended() {
    let server = Server::start();
    let found = Found::MessagesAcrossChannels { messages: vec![stored(ID, "a")], has_more: true };
    let mut resume = json!(Resume::default());
    resume["scanned_from"] = json!(ID);
    let resume: Resume = serde_json::from_value(resume).expect("a place");
    server.will_answer(Answer::Read(Found::Hits(found.clone().into(), Some(resume.clone())), READ_RECEIPT));
    let reply = server.get("/v1/search?q=Out+of%20memory&limit=5").await;
    assert_eq!((reply.status, &reply.body["messages"][0]["id"]), (200, &ID.to_string().into()));
    let cursor = reply.body["next"].as_str().expect("a cursor").to_owned();
    server.will_answer(Answer::Read(Found::Hits(found.into(), None), READ_RECEIPT));
    assert_eq!(server.get(&format!("/v1/search?q=out+of+memory&cursor={cursor}")).await.body["next"], json!(null));

    let words = ["out", "of", "memory"].map(|word| Term::Words(word.into()));
    for (call, expected) in server.calls().iter().zip([(5, Resume::default()), (100, resume)]) {
        let ClientRequest::Read(query) = call else { panic!("{call:?}") };
        let Query::FindMessages(read) = query.split().1 else { panic!("{call:?}") };
        assert_eq!((&read.terms[..], (read.limit, *read.resume.clone())), (&words[..], expected));
    }
    for (query, field) in [("", "q"), ("?q=", "q"), ("?q=b&order=asc", "order"), ("?q=b&cursor={}", "cursor")] {
        let path = format!("/v1/search{}", query.replace("{}", &cursor));
        server.get(&path).await.is_problem(400, "invalid_argument").names_field(field);
    }
}

#[actix_rt::test]
async fn channels_are_paged_by_name() {
    let server = Server::start();
    let found = Found::Channels { channels: vec![stored_channel()], has_more: true };
    server.will_answer(Answer::Read(found.clone(), READ_RECEIPT)).will_answer(Answer::Read(found, READ_RECEIPT));
    let reply = server.get("/v1/channels?limit=1").await;
    let cursor = reply.body["next"].as_str().expect("a cursor");
    server.get(&format!("/v1/channels?limit=1&cursor={cursor}")).await;
    let second = ClientRequest::Read(Query::Channels(ReadChannels { limit: 1, after: Some(channel_name()) }));
    assert_eq!(server.calls()[1], second);
}

#[actix_rt::test]
async fn each_error_of_the_cluster_has_its_row() {
    let not_primary = OperationError::NotPrimary { view: ViewNumber(3), primary: None };
    let too_few = OperationError::TooFewReplicas { replicas: 1, needed: 2 };
    for (error, status, code) in [
        (not_primary, 503, "no_primary"),
        (too_few, 503, "too_few_replicas"),
        (OperationError::Overloaded, 503, "overloaded"),
        (OperationError::Aborted, 409, "aborted"),
        (OperationError::OutcomeUnknown, 504, "outcome_unknown"),
        (OperationError::KeyReused, 422, "idempotency_key_reused"),
        (OperationError::ChannelNotFound { channel: channel_name() }, 404, "channel_not_found"),
        (OperationError::MessageNotFound { id: ID }, 404, "message_not_found"),
        (OperationError::TooManyStars { id: ID }, 422, "too_many_stars"),
    ] {
        let server = Server::start();
        let headers = [("Content-Type", "application/json"), ("Idempotency-Key", "k-1")];
        server.will_answer(Answer::Failed(error.clone())).will_answer(Answer::Failed(error));
        let reply = server.send("POST", "/v1/channels/general/messages", &headers, br#"{"text": "x"}"#).await;
        reply.is_problem(status, code);
        assert_eq!(reply.header("retry-after"), if status == 503 { "1" } else { "" });
        let key = if status == 504 { json!("k-1") } else { Value::Null };
        assert_eq!(reply.body["idempotency_key"], key);
        server.get("/v1/messages/1700000000.000123").await.is_problem(status, code);
    }
}

#[actix_rt::test]
async fn r9_an_aborted_write_that_is_repeated_is_still_409() {
    let server = Server::start();
    let reply = server.will_answer(Answer::Written(Outcome::Aborted, RECEIPT)).post(br#"{"text": "x"}"#).await;
    reply.is_problem(409, "aborted");
    let detail = reply.body["detail"].as_str().expect("a detail");
    assert!(detail.contains("send it with a new Idempotency-Key"), "{detail}");
}

#[actix_rt::test]
async fn bad_bodies_are_refused_before_the_cluster_is_asked() {
    let server = Server::start();
    let long = format!(r#"{{"text": "{}"}}"#, "\u{e9}".repeat(40_001));
    for (body, code, field) in [
        (r#"{"text": ""}"#.as_bytes(), "invalid_argument", "text"),
        (long.as_bytes(), "invalid_argument", "text"),
        (br#"{"text": 5}"#, "invalid_argument", "text"),
        (br#"{"text": null}"#, "invalid_argument", "text"),
        (br#"{"text": ["x"]}"#, "invalid_argument", "text"),
        (br#"{"txt": "x"}"#, "invalid_argument", "text"),
        (b"{}", "invalid_argument", "text"),
        (br#"{"text": "a", "text": "b"}"#, "malformed", ""),
        (br#"{"text": "a", "other": 1, "other": 1}"#, "malformed", ""),
        (br#"["x"]"#, "malformed", ""),
        (br#""x""#, "malformed", ""),
        (b"null", "malformed", ""),
        (b"", "malformed", ""),
        (br#"{"text": "x""#, "malformed", ""),
        (br#"{"text": "x"} more"#, "malformed", ""),
        (b"{\"text\": \"\xff\xfe\"}", "malformed", ""),
        (br#"{"text": "\ud800"}"#, "malformed", ""),
        (b"{\"text\": \"a\x01b\"}", "malformed", ""),
        ("[".repeat(100_000).as_bytes(), "malformed", ""),
    ] {
        let reply = server.post(body).await;
        let shown = String::from_utf8_lossy(&body[..body.len().min(40)]).into_owned();
        assert_eq!((reply.status, &reply.body["code"]), (400, &json!(code)), "{shown}: {reply:?}");
        reply.is_problem(400, code);
        assert_eq!(reply.body["field"].as_str().unwrap_or(""), field, "{shown}");
    }
    assert_eq!(server.calls(), Vec::new());
}

#[actix_rt::test]
async fn forty_thousand_characters_are_kept_to_the_byte() {
    let server = Server::start();
    let text = "\u{1F980}".repeat(40_000);
    let body = json!({ "text": text }).to_string();
    assert_eq!(server.will_answer(written()).post(body.as_bytes()).await.status, 201);
    let calls = server.calls();
    let Action::Post(Post { text: posted, .. }) = &operation(&calls[0]).action else { panic!("no post") };
    assert_eq!(posted.as_str(), text);
}

#[actix_rt::test]
async fn a_body_cut_short_reaches_nobody() {
    let server = Server::start();
    let mut stream = TcpStream::connect(server.address).await.expect("connects");
    let head = "POST /v1/channels/general/messages HTTP/1.1\r\nHost: t\r\nContent-Type: application/json\r\n";
    let request = format!("{head}Content-Length: 100\r\n\r\n{{\"text\": \"x\"}}");
    stream.write_all(request.as_bytes()).await.expect("written");
    stream.shutdown().await.expect("half closed");
    let mut answer = Vec::new();
    let _ = stream.read_to_end(&mut answer).await;
    let answer = String::from_utf8_lossy(&answer).into_owned();
    assert!(answer.is_empty() || answer.starts_with("HTTP/1.1 400"), "{answer}");
    assert_eq!(server.calls(), Vec::new());
}

#[actix_rt::test]
async fn a_body_of_two_mebibytes_is_413_and_the_connection_ends() {
    let server = Server::start();
    let body = vec![b'x'; 2 << 20];
    let json = [("Content-Type", "application/json")];
    let announced = server.send("POST", "/v1/channels/general/messages", &json, &body).await;
    announced.is_problem(413, "too_large");

    let head = "POST /v1/channels/general/messages HTTP/1.1\r\nHost: t\r\nContent-Type: application/json\r\n";
    let mut chunked = format!("{head}Transfer-Encoding: chunked\r\n\r\n{:x}\r\n", body.len()).into_bytes();
    chunked.extend_from_slice(&body);
    chunked.extend_from_slice(b"\r\n0\r\n\r\n");
    server.raw(&chunked).await.is_problem(413, "too_large");
    assert_eq!(server.calls(), Vec::new());
}

#[actix_rt::test]
async fn a_header_over_16_kib_is_431() {
    let server = Server::start();
    let long = "x".repeat(17_000);
    server.send("GET", "/healthz", &[("X-Long", &long)], b"").await.is_problem(431, "too_large");
    server.get(&format!("/healthz?{long}")).await.is_problem(431, "too_large");
    let fits = "x".repeat(15_000);
    assert_eq!(server.send("GET", "/healthz", &[("X-Long", &fits)], b"").await.status, 200);
}

#[actix_rt::test]
async fn slow_headers_and_bodies_are_408_and_the_connection_ends() {
    let times = [("LOCKSTEP__GATEWAY__HEADER_TIMEOUT_MS", "1000"), ("LOCKSTEP__GATEWAY__BODY_TIMEOUT_MS", "300")];
    let server = Server::with(&times);
    let head = "POST /v1/channels/general/messages HTTP/1.1\r\nHost: t\r\nContent-Type: application/json\r\n";
    assert_eq!(server.raw(head.as_bytes()).await.status, 408);
    let begun = format!("{head}Content-Length: 100\r\n\r\n{{");
    server.raw(begun.as_bytes()).await.is_problem(408, "request_timeout");
    assert_eq!(server.calls(), Vec::new());
}

#[actix_rt::test]
async fn names_ids_and_parameters_out_of_bounds_name_their_field() {
    let server = Server::start();
    let long = "a".repeat(81);
    for name in ["-a", "_a", "a.b", "a%20b", "a%2Fb", "%ff", "%C3%A9", "a%00", &long] {
        let reply = server.get(&format!("/v1/channels/{name}/messages")).await;
        reply.is_problem(400, "invalid_argument").names_field("channel");
        let put = server.send("PUT", &format!("/v1/channels/{name}"), &[], b"").await;
        put.is_problem(400, "invalid_argument").names_field("channel");
    }
    for id in ["1", "1700000000", "1700000000.00012", "1700000000,000123", "x", "-1", "17000000000.000123"] {
        let star = server.send("PUT", &format!("/v1/messages/{id}/star"), &[], b"").await;
        star.is_problem(400, "invalid_argument").names_field("id");
        server.get(&format!("/v1/messages/{id}")).await.is_problem(400, "invalid_argument").names_field("id");
    }
    for (query, field) in [
        ("limit=0", "limit"),
        ("limit=1001", "limit"),
        ("limit=-1", "limit"),
        ("limit=ten", "limit"),
        ("limit=1&limit=2", "limit"),
        ("before=now", "before"),
        ("after=1", "after"),
        ("order=up", "order"),
        ("cursor=zz", "cursor"),
        ("cursor=0", "cursor"),
        ("cursor=", "cursor"),
    ] {
        let reply = server.get(&format!("/v1/channels/general/messages?{query}")).await;
        reply.is_problem(400, "invalid_argument").names_field(field);
    }
    let stars = server.get("/v1/channels/general/stars?user=a%20b").await;
    stars.is_problem(400, "invalid_argument").names_field("user");
    assert_eq!(server.calls(), Vec::new());
}

#[actix_rt::test]
async fn callers_and_keys_out_of_bounds_name_their_header() {
    let server = Server::start();
    let star = "/v1/messages/1700000000.000123/star";
    let (long_user, long_key) = ("u".repeat(81), "k".repeat(256));
    for user in ["a b", "", "\u{e9}", &long_user] {
        let reply = server.send("PUT", star, &[("Lockstep-User", user)], b"").await;
        reply.is_problem(400, "invalid_argument").names_field("Lockstep-User");
    }
    for key in ["a b", "", &long_key] {
        let reply = server.send("PUT", star, &[("Idempotency-Key", key)], b"").await;
        reply.is_problem(400, "invalid_argument").names_field("Idempotency-Key");
    }
    let twice = server.send("PUT", star, &[("Idempotency-Key", "a"), ("Idempotency-Key", "b")], b"").await;
    twice.is_problem(400, "invalid_argument").names_field("Idempotency-Key");
    assert_eq!(server.calls(), Vec::new());
}

#[actix_rt::test]
async fn unknown_paths_are_404_and_unknown_methods_405() {
    let server = Server::start();
    for path in ["/v1", "/v1/channels//messages", "/v2/channels", "/v1/messages", "/v1/messages//", "/%ff"] {
        server.get(path).await.is_problem(404, "not_found");
    }
    let reply = server.send("POST", "/v1/channels/general", &[], b"").await;
    reply.is_problem(405, "method_not_allowed");
    assert_eq!(reply.header("allow"), "PUT, DELETE, GET, HEAD, PATCH");
    server.send("POST", "/v1/cluster", &[], b"").await.is_problem(405, "method_not_allowed");
}

#[actix_rt::test]
async fn invalid_http_is_refused_and_the_server_goes_on() {
    let server = Server::start();
    for bytes in [b"GET\r\n\r\n".as_slice(), b"\x16\x03\x01\x00\xff\x01\r\n\r\n", b"GET / HTTP/9.9\r\n\r\n"] {
        assert_eq!(server.raw(bytes).await.status, 400);
    }
    assert_eq!(server.get("/healthz").await.status, 200);
}

#[actix_rt::test]
async fn health_is_the_process_and_readiness_the_cluster() {
    let server = Server::start();
    assert_eq!(server.get("/healthz").await.status, 200);
    let reply = server.get("/readyz").await;
    assert_eq!(reply.is_problem(503, "no_primary").header("retry-after"), "1");
    *server.fake.ready.lock().expect("ready") = true;
    assert_eq!(server.get("/readyz").await.status, 200);
}
