//! Fuzzes blocks and attachments. The input is a JSON object with the parameters of `chat.postMessage`.
//!
//! A refused post stores nothing. An accepted post stores one message with a visible text, and both APIs can show it.
//! Programs get back what they sent, but for ids and unknown blocks.
//! An edit that names no field changes no text. Lists may also be sent as strings.

#![no_main]

use actix_web::test::TestRequest;
use libfuzzer_sys::fuzz_target;
use lockstep_fuzz::port::Port;
use lockstep_fuzz::team::ADA;
use lockstep_parse::slack::blocks;
use serde_json::{Value, json};

const LISTS: [&str; 2] = ["blocks", "attachments"];

/// A list that is deeper or longer may be kept as its text alone.
const LEVELS_MAX: u32 = 20;
const BYTES_MAX: usize = 4_096;

/// Whether the value must come back exactly. The last digit of a floating-point number may change.
fn is_exact(value: &Value, levels: u32) -> bool {
    match value {
        _ if levels == 0 => false,
        Value::Array(all) => all.iter().all(|inner| is_exact(inner, levels - 1)),
        Value::Object(all) => all.values().all(|inner| is_exact(inner, levels - 1)),
        other => !other.is_f64(),
    }
}

/// The gateway adds ids, and drops blocks of unknown types.
fn comparable(message: &Value) -> Value {
    let mut fields = message.as_object().cloned().unwrap_or_default();
    for list in blocks::lists(&mut fields) {
        list.retain(blocks::has_known_type);
        list.iter_mut().for_each(remove_ids);
    }
    fields.into()
}

fn remove_ids(value: &mut Value) {
    match value {
        Value::Array(all) => all.iter_mut().for_each(remove_ids),
        Value::Object(all) => {
            all.retain(|name, _| name != "block_id" && name != "action_id");
            all.values_mut().for_each(remove_ids);
        }
        _ => {}
    }
}

fn check_reads(port: &Port, sent: &Value, text: &str) {
    let history = port.slack(ADA, "conversations.history", &json!({ "channel": "general" }));
    let is_kept = is_exact(sent, LEVELS_MAX) && sent.to_string().len() <= BYTES_MAX;
    let (sent, shown) = (comparable(sent), comparable(&history["messages"][0]));
    for name in LISTS {
        if is_kept && sent[name].as_array().is_some_and(|list| !list.is_empty()) {
            assert_eq!(shown[name], sent[name], "{name}");
        }
    }
    let (status, page) = port.call(ADA, TestRequest::get().uri("/v1/channels/general/messages"));
    assert_eq!((status, page["messages"][0]["text"].as_str()), (200, Some(text)));
}

fuzz_target!(|data: &[u8]| {
    let Ok(mut sent @ Value::Object(_)) = serde_json::from_slice(data) else { return };
    // The second post below must be a new message in the same place.
    (sent["channel"], sent["client_msg_id"], sent["thread_ts"]) = (json!("general"), Value::Null, Value::Null);
    let port = Port::default();
    let answer = port.slack(ADA, "chat.postMessage", &sent);
    let posted = port.team.posted();
    assert_eq!(posted.len(), usize::from(answer["ok"] == true), "{answer}");
    let Some(message) = posted.first() else { return };
    let text = message.text.as_str();
    assert!(!text.trim().is_empty(), "people see a text");
    check_reads(&port, &sent, text);

    let edited = port.slack(ADA, "chat.update", &json!({ "channel": "general", "ts": answer["ts"] }));
    assert_eq!(edited["ok"], true, "{edited}");
    check_reads(&port, &sent, text);

    for name in LISTS {
        if sent[name].is_array() {
            sent[name] = sent[name].to_string().into();
        }
    }
    let again = port.slack(ADA, "chat.postMessage", &sent);
    assert_eq!(port.team.posted().get(1).map(|message| message.text.as_str()), Some(text), "{again}");
});
