//! Prints the items of a JSON list, one on a line.

use crate::cli::common::terminal::moment;
use serde_json::Value;

pub fn rows(list: &Value, line: fn(&Value) -> String) -> Vec<String> {
    list.as_array().into_iter().flatten().map(line).collect()
}

pub fn seen(what: &str, at: &Value) -> String {
    at.as_str().map_or_else(String::new, |at| format!("({what} {})", moment(at)))
}
