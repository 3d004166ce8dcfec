//! `crates/api/openapi.json` and the reference of endpoints come from the types of the endpoints. The manual's table of limits
//! comes from the table in the code.

use super::fake::Server;
use crate::reference::{compare, compare_file};
use lockstep_gateway::endpoint::document::document;
use lockstep_gateway::limits::table;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

fn derived() -> Value {
    serde_json::to_value(document(&lockstep::gateway::routes())).expect("JSON")
}

#[test]
fn the_manual_shows_the_table_of_limits() {
    const PAGE: &str = "docs/integrate/limits.md";
    let api = super::port::api();
    let page = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(PAGE)).expect("the page");
    let (before, rest) = page.split_once("| Limit |").expect("the head of the table");
    let (_, after) = rest.split_once("\n\n").expect("the end of the table");
    compare_file(
        PAGE,
        &format!("{before}{}\n{after}", table::markdown(&api.limits, api.file_limits.get().max_file_bytes)),
    );
}

#[test]
fn the_copy_of_the_openapi_document_is_current() {
    // A `Value` sorts its keys. utoipa writes extensions in a random order.
    compare_file("crates/api/openapi.json", &format!("{:#}\n", derived()));
}

#[actix_rt::test]
async fn a_gateway_serves_the_document_without_its_cluster() {
    let server = Server::start();
    let reply = server.send("GET", "/v1/openapi.json", &[], b"").await;
    assert!(reply.status == 200 && reply.body == derived() && server.calls().is_empty());
}

#[test]
fn the_reference_of_endpoints_is_current() {
    let document = derived();
    let mut page = HEAD.to_owned();
    for (tag, endpoints) in by_tag(&document) {
        write!(page, "\n## {}{}\n", tag[..1].to_uppercase(), tag[1..].replace('_', " ")).expect("text");
        endpoints.into_iter().for_each(|(route, endpoint)| page += &describe(&route, endpoint));
    }
    page += "\n## Types\n\nA field that is not marked as always present can be absent or null.\n";
    for (name, schema) in entries(&document["components"]["schemas"]) {
        write!(page, "\n### {name} type\n{}{}", paragraph(text(&schema["description"])), fields(schema)).expect("text");
    }
    page += ERRORS;
    for error in items(&document["x-errors"]) {
        writeln!(page, "| {} | `{}` | {} |", error["status"], text(&error["code"]), text(&error["meaning"]))
            .expect("text");
    }
    compare("docs/reference/endpoints.md", &page);
}

const HEAD: &str = "# Endpoints

This page is generated from the [OpenAPI document](../../crates/api/openapi.json), which every gateway serves at
`/v1/openapi.json`. Do not edit it. [The HTTP API](../integrate/api.md) explains authentication, retries and pagination.
[The Slack-compatible API](../integrate/slack.md) and [webhooks](../integrate/webhooks.md) have pages of their own.

The listed rights apply to a server with accounts. A [WebSocket](../integrate/events.md#websocket) carries every endpoint that
is not marked \"HTTP only\". Every write accepts the header `Idempotency-Key`. Each endpoint lists only its own [errors](#errors).
Errors about the request's format, the token, the limits and the cluster's state can come from any endpoint.
";

const ERRORS: &str = "
## Errors

An error has the media type `application/problem+json`, and the [type `Problem`](#problem-type).

| status | code | meaning |
| --- | --- | --- |
";

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn entries(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

fn paragraph(text: &str) -> String {
    if text.is_empty() { String::new() } else { format!("\n{text}\n") }
}

fn by_tag(document: &Value) -> BTreeMap<&str, Vec<(String, &Value)>> {
    let mut tags = BTreeMap::<_, Vec<_>>::new();
    for (path, methods) in entries(&document["paths"]) {
        for (method, endpoint) in entries(methods) {
            tags.entry(text(&endpoint["tags"][0]))
                .or_default()
                .push((format!("{} {path}", method.to_uppercase()), endpoint));
        }
    }
    tags
}

fn describe(route: &str, endpoint: &Value) -> String {
    let about = format!("{}. {}", text(&endpoint["summary"]), text(&endpoint["description"]));
    let rights = match text(&endpoint["x-rights"]) {
        "everybody" => "no token needed".to_owned(),
        "admin" => "an admin, with the scope `all`".to_owned(),
        "all" => "the scope `all`".to_owned(),
        scope => format!("the scope `{scope}` or `all`"),
    };
    let transport = if endpoint["x-socket"] == true { "" } else { "; HTTP only" };
    let mut lines = vec![format!("Rights: {rights}{transport}")];
    lines.extend(content(&endpoint["requestBody"]).map(|body| format!("Body: {body}")));
    let successes: Vec<_> = entries(&endpoint["responses"]).filter(|(status, _)| status.as_str() < "400").collect();
    let statuses: Vec<_> = successes.iter().map(|(status, _)| status.as_str()).collect();
    let body = content(successes[0].1).map(|body| format!(" with {body}")).unwrap_or_default();
    lines.push(format!("Response: {}{body}", statuses.join(" or ")));
    let errors: Vec<_> = items(&endpoint["x-errors"]).map(|code| format!("`{}`", text(code))).collect();
    lines.extend((!errors.is_empty()).then(|| format!("Errors: {}", errors.join(", "))));
    let rows = items(&endpoint["parameters"]).filter(|parameter| parameter["in"] != "header").map(|parameter| {
        let need = if parameter["required"] == true { "required" } else { "optional" };
        let name = text(&parameter["name"]);
        let about = text(&parameter["description"]);
        format!("| `{name}` | {} | {}, {need} | {about} |\n", kind(&parameter["schema"]), text(&parameter["in"]))
    });
    format!(
        "\n### {route}\n\n{}\n\n- {}\n{}",
        about.trim(),
        lines.join("\n- "),
        table("parameter | type | place", rows)
    )
}

fn table(head: &str, rows: impl Iterator<Item = String>) -> String {
    let rows: String = rows.collect();
    if rows.is_empty() { rows } else { format!("\n| {head} | meaning |\n| --- | --- | --- | --- |\n{rows}") }
}

fn content(owner: &Value) -> Option<String> {
    let (media, content) = entries(&owner["content"]).next()?;
    let is_named = content["schema"]["$ref"].is_string();
    Some(match media.as_str() {
        "application/json" => kind(&content["schema"]),
        _ if is_named => format!("`{media}` of {}", kind(&content["schema"])),
        _ => format!("`{media}`"),
    })
}

fn kind(schema: &Value) -> String {
    if let Some(name) = text(&schema["$ref"]).strip_prefix("#/components/schemas/") {
        return format!("[{name}](#{}-type)", name.to_lowercase());
    }
    if let Some(inner) = items(&schema["oneOf"]).find(|inner| inner["type"] != "null") {
        return kind(inner);
    }
    let mut kind_of_value = match schema["type"].as_str().unwrap_or_else(|| text(&schema["type"][0])) {
        "array" => format!("list of {}", kind(&schema["items"])),
        _ if schema["enum"].is_array() => {
            items(&schema["enum"]).map(|name| format!("`{}`", text(name))).collect::<Vec<_>>().join(" or ")
        }
        name => name.to_owned(),
    };
    if !schema["default"].is_null() {
        if !schema["maximum"].is_null() {
            write!(kind_of_value, " from {} to {}", schema["minimum"], schema["maximum"]).expect("text");
        }
        write!(kind_of_value, ", default {}", schema["default"]).expect("text");
    }
    kind_of_value
}

fn fields(schema: &Value) -> String {
    if schema["$ref"].is_string() {
        return paragraph(&format!("It has all fields of {}.", kind(schema)));
    }
    let rows = entries(&schema["properties"]).map(|(name, field)| {
        let always = if items(&schema["required"]).any(|required| required == name) { "yes" } else { "" };
        let about =
            items(&field["oneOf"]).chain([field]).find_map(|form| form["description"].as_str()).unwrap_or_default();
        format!("| `{name}` | {} | {always} | {} |\n", kind(field), about.replace('\n', " "))
    });
    table("field | type | always", rows) + &items(&schema["allOf"]).map(fields).collect::<String>()
}
