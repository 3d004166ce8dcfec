//! Reduces answers that are not one value in JSON to the parts that stay the same from run to run.

use serde_json::{Map, Value, json};

/// The fields of an event of ntfy that hold ids, times or secrets.
const RANDOM_OF_NTFY: [&str; 5] = ["click", "id", "sequence_id", "time", "topic"];
/// The sentences of an event of ntfy, which may change.
const PROSE_OF_NTFY: [&str; 2] = ["message", "title"];

/// The names and types of the metrics on a Prometheus page. Other text stays unchanged.
pub fn metrics(text: &str) -> Value {
    let kinds = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '));
    let kinds = kinds.map(|(name, kind)| (name.to_owned(), Value::String(kind.to_owned())));
    let kinds: Map<String, Value> = kinds.collect();
    if kinds.is_empty() { Value::String(text.to_owned()) } else { Value::Object(kinds) }
}

/// The names of the properties in an iCalendar file.
pub fn calendar(text: &str) -> Value {
    let names = text.lines().filter_map(|line| line.split_once(':'));
    Value::Object(names.map(|(name, _)| (name.to_owned(), json!("a value"))).collect())
}

/// The events of ntfy, one on each line. The other lines have the sizes of the chunks.
pub fn ntfy(text: &str) -> Value {
    let mut events: Vec<Map<String, Value>> = text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    for (name, value) in events.iter_mut().flatten() {
        if RANDOM_OF_NTFY.contains(&name.as_str()) || PROSE_OF_NTFY.contains(&name.as_str()) {
            *value = json!(if value.is_number() { "a number" } else { "a text" });
        }
    }
    json!(events)
}
