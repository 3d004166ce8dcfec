//! Compares today's OpenAPI document with that of the previous release. A client that was generated from it must keep
//! working. `names.rs` has the commands, the settings and the metrics.
//!
//! The document may grow. It may lose nothing, require no new input, and give no old field of an answer a new type.

mod names;

use lockstep_gateway::endpoint::document::document;
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Request,
    Answer,
}

/// The statements of a document. A *place* is an endpoint, or a part of its request or of its answers.
struct Contract<'a> {
    document: &'a Value,
    /// Each place, and what a client may rely on there.
    promises: BTreeSet<String>,
    /// Each place where a client must send or understand something, with that demand.
    demands: BTreeSet<(String, String)>,
    /// The references that the walk is inside of. A schema may contain itself.
    entered: Vec<&'a Value>,
}

fn fields(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

/// The items of a list. A single text counts as a list of one, as in `type`.
fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten().chain(list.is_string().then_some(list))
}

impl<'a> Contract<'a> {
    fn of(document: &'a Value) -> Self {
        let mut contract = Self { document, promises: BTreeSet::new(), demands: BTreeSet::new(), entered: Vec::new() };
        for error in items(&document["x-errors"]) {
            contract.promises.insert(format!("the error {} has the status {}", error["code"], error["status"]));
        }
        for (path, calls) in fields(&document["paths"]) {
            for (method, call) in fields(calls) {
                contract.call(&format!("{method} {path}"), call);
            }
        }
        contract
    }

    fn resolved(&self, value: &'a Value) -> &'a Value {
        let Some(reference) = value["$ref"].as_str() else { return value };
        self.document.pointer(reference.trim_start_matches('#')).expect("each reference has a target")
    }

    fn call(&mut self, place: &str, call: &'a Value) {
        self.promises.insert(place.to_owned());
        self.promises.insert(format!("{place} has the id {}", call["operationId"]));
        self.promises.extend((call["x-socket"] == true).then(|| format!("{place} works on a socket")));
        self.promises.extend(items(&call["x-errors"]).map(|code| format!("{place} has the error {code}")));
        for parameter in items(&call["parameters"]) {
            let parameter = self.resolved(parameter);
            let name = format!("the {} parameter {}", parameter["in"], parameter["name"]).replace('"', "");
            self.require_if(parameter["required"] == true, place, &name);
            self.schema(&format!("{place}, {name}"), &parameter["schema"], Side::Request);
        }
        let body = self.resolved(&call["requestBody"]);
        self.require_if(body["required"] == true, place, "a body");
        self.content(&format!("{place}, body"), body, Side::Request);
        for (status, answer) in fields(&call["responses"]) {
            let place = format!("{place}, answer {status}");
            let answer = self.resolved(answer);
            self.content(&place, answer, Side::Answer);
            for (name, header) in fields(&answer["headers"]) {
                self.schema(&format!("{place}, header {name}"), &header["schema"], Side::Answer);
            }
            self.promises.insert(place);
        }
    }

    fn require_if(&mut self, is_required: bool, place: &str, what: &str) {
        self.demands.extend(is_required.then(|| (place.to_owned(), format!("requires {what}"))));
    }

    fn content(&mut self, place: &str, holder: &'a Value, side: Side) {
        for (media_type, content) in fields(&holder["content"]) {
            self.schema(&format!("{place}, {media_type}"), &content["schema"], side);
        }
    }

    fn schema(&mut self, place: &str, schema: &'a Value, side: Side) {
        self.promises.insert(place.to_owned());
        if let Some(reference) = schema.get("$ref").filter(|reference| !self.entered.contains(reference)) {
            self.entered.push(reference);
            self.schema(place, self.resolved(schema), side);
            self.entered.pop();
        }
        for part in ["allOf", "anyOf", "oneOf"].into_iter().flat_map(|kind| items(&schema[kind])) {
            self.schema(place, part, side);
        }
        self.promises.extend(items(&schema["enum"]).map(|value| format!("{place} has the value {value}")));
        for kind in items(&schema["type"]) {
            match side {
                Side::Request => self.promises.insert(format!("{place} accepts the type {kind}")),
                Side::Answer => self.demands.insert((place.to_owned(), format!("may have the type {kind}"))),
            };
        }
        for name in items(&schema["required"]) {
            match side {
                Side::Request => self.demands.insert((place.to_owned(), format!("requires {name}"))),
                Side::Answer => self.promises.insert(format!("{place} always has {name}")),
            };
        }
        for (name, field) in fields(&schema["properties"]) {
            self.schema(&format!("{place} .{name}"), field, side);
        }
        for (kind, mark) in [("items", "[]"), ("additionalProperties", ".*")] {
            if schema[kind].is_object() {
                self.schema(&format!("{place} {mark}"), &schema[kind], side);
            }
        }
    }
}

/// The changes that would break a client of `old`.
fn breaks(old: &Contract<'_>, new: &Contract<'_>) -> Vec<String> {
    let gone = old.promises.difference(&new.promises).map(|promise| format!("gone: {promise}"));
    let added = new.demands.difference(&old.demands).filter(|(place, _)| old.promises.contains(place));
    gone.chain(added.map(|(place, demand)| format!("new: {place} {demand}"))).collect()
}

/// The path of a file that the previous release wrote.
fn fixture(name: &str) -> String {
    format!("{}/tests/fixtures/release6/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn previous_document() -> Value {
    std::fs::read_to_string(fixture("openapi.json")).expect("the fixture is there").parse().expect("JSON")
}

#[test]
fn the_openapi_document_keeps_all_of_the_previous_release_and_requires_no_new_input() {
    let today = serde_json::to_value(document(&lockstep::gateway::routes())).expect("JSON");
    let found = breaks(&Contract::of(&previous_document()), &Contract::of(&today));
    assert!(found.is_empty(), "these changes break a client of the previous release:\n{}", found.join("\n"));
}

const POST: &str = "/paths/~1v1~1channels~1{channel}~1messages/post";
const SCHEMAS: &str = "/components/schemas";

/// The breaks that follow if the value at this JSON pointer of the document is replaced.
fn breaks_with(old: &Contract<'_>, pointer: &str, value: Value) -> Vec<String> {
    let mut new = old.document.clone();
    *new.pointer_mut(pointer).unwrap_or_else(|| panic!("the document lacks {pointer}")) = value;
    breaks(old, &Contract::of(&new))
}

#[test]
fn the_comparison_finds_each_kind_of_break() {
    let changes = [
        ("/paths/~1v1~1team".to_owned(), json!({}), "gone: patch /v1/team"),
        ("/x-errors/0/status".to_owned(), json!(422), r#"gone: the error "malformed" has the status 400"#),
        (format!("{POST}/x-errors"), json!([]), r#"has the error "file_taken""#),
        (format!("{POST}/responses"), json!({}), "messages, answer 409"),
        (format!("{POST}/responses/201/headers"), json!({}), "header Lockstep-Copies"),
        (format!("{POST}/parameters"), json!([]), "the header parameter Idempotency-Key"),
        (format!("{POST}/parameters/1/required"), json!(true), "requires the header parameter Idempotency-Key"),
        (format!("{SCHEMAS}/NewMessage/properties"), json!({}), "body, application/json .thread"),
        (format!("{SCHEMAS}/NewMessage/required"), json!(["text", "files"]), r#"requires "files""#),
        (format!("{SCHEMAS}/NewMessage/properties/text/type"), json!("integer"), r#"accepts the type "string""#),
        (format!("{SCHEMAS}/AccountKind/enum"), json!(["person"]), r#"has the value "bot""#),
        (format!("{SCHEMAS}/Problem/properties"), json!({}), "problem+json .field"),
        (format!("{SCHEMAS}/Problem/required"), json!([]), r#"always has "code""#),
        (format!("{SCHEMAS}/Problem/properties/code/type"), json!(["string", "null"]), r#"may have the type "null""#),
    ];
    let document = previous_document();
    let old = Contract::of(&document);
    for (pointer, value, expected) in changes {
        let found = breaks_with(&old, &pointer, value);
        assert!(found.iter().any(|line| line.ends_with(expected)), "{pointer}: {found:#?}");
    }
}

#[test]
fn an_optional_input_may_be_added_and_may_have_required_fields() {
    let pointer = format!("{SCHEMAS}/NewMessage/properties");
    let document = previous_document();
    let mut fields = document.pointer(&pointer).expect("the fields").clone();
    fields["quiz"] = json!({ "type": "object", "required": ["question"], "properties": { "question": {} } });
    assert_eq!(breaks_with(&Contract::of(&document), &pointer, fields), Vec::<String>::new());
}
