//! Reads the parameters of a request. Each of Slack's clients sends them in another way: in the query, as a form, as JSON, or as
//! multipart/form-data.

use super::refused::SlackError;
use actix_web::{HttpRequest, web};
use bytes::Bytes;
use futures_util::stream::once;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::{body, metered};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::encodings::{declared, decode};
use lockstep_parse::json_guard;
use lockstep_parse::media_type::MediaType;
use lockstep_parse::slack::parameters::{FIELDS_MAX, Parameters};
use multer::Multipart;
use serde_json::{Map, Value};
use std::future::ready;

pub async fn of(api: &ClientApi, request: &HttpRequest, payload: web::Payload) -> Result<Parameters, SlackError> {
    of_bytes(api, request, request.query_string(), body::read_plain(api, request, payload).await?).await
}

/// Like `of`, for a body that has been read.
pub(crate) async fn of_bytes(
    api: &ClientApi,
    request: &HttpRequest,
    query: &str,
    body: Bytes,
) -> Result<Parameters, SlackError> {
    let kind = body::media_type(request);
    let mut all = Parameters::of_form(query.as_bytes());
    all.0.extend(of_body(body, kind).await?.0);
    // The parameters stay in memory while the cluster works, and may be far larger than their JSON.
    metered::hold(api, request, all.0.iter().map(|(name, value)| name.len() + json_guard::bytes_of(value)).sum())?;
    Ok(all)
}

/// Like `of`, but the parameter `payload` may hold all others as JSON.
pub(crate) async fn of_webhook(
    api: &ClientApi,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<Parameters, SlackError> {
    Ok(of(api, request, payload).await?.with_payload_unpacked()?)
}

async fn of_body(body: Bytes, kind: MediaType<'_>) -> Result<Parameters, SlackError> {
    if kind.is("multipart/form-data") && !body.is_empty() {
        return of_parts(body, kind).await;
    }
    let text = decode(&body, declared(kind.charset())).strict().map_err(ApiError::from)?;
    let text = text.trim();
    if text.starts_with('{') {
        return Ok(Parameters::of_json(text)?);
    }
    match kind.essence() {
        _ if text.is_empty() => Ok(Parameters::default()),
        "" | "text/plain" => Ok(Parameters::of_form(text.as_bytes())),
        _ if kind.is("application/x-www-form-urlencoded") => Ok(Parameters::of_form(text.as_bytes())),
        _ if kind.is_json() => Err(SlackError::because("json_not_object", "the body must be one JSON object")),
        _ => Err(SlackError::because("invalid_post_type", "send a form, or JSON as application/json")),
    }
}

async fn of_parts(body: Bytes, kind: MediaType<'_>) -> Result<Parameters, SlackError> {
    let unreadable = |error: multer::Error| SlackError::because("invalid_form_data", error.to_string());
    let boundary = multer::parse_boundary(kind.0).map_err(unreadable)?;
    let mut parts = Multipart::new(once(ready(Ok::<_, multer::Error>(body))), boundary);
    let mut all = Map::new();
    for _ in 0..FIELDS_MAX {
        let Some(part) = parts.next_field().await.map_err(unreadable)? else { break };
        let name = part.name().unwrap_or_default().to_owned();
        all.insert(name, Value::String(part.text().await.map_err(unreadable)?));
    }
    Ok(Parameters(all))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::borrow::Cow;

    #[actix_rt::test]
    async fn parameters_are_read_in_every_form_that_clients_send() {
        let parts = "--x\r\nContent-Disposition: form-data; name=\"channel\"\r\n\r\nC1\r\n--x\r\nContent-Disposition: form-data; \
            name=\"limit\"\r\n\r\n5\r\n--x--\r\n";
        for (kind, body) in [
            ("application/json", r#"{"channel": "C1", "limit": 5, "cursor": null}"#),
            ("application/x-www-form-urlencoded", r#"{"channel": "C1", "limit": "5"}"#),
            ("application/x-www-form-urlencoded; charset=utf-8", "channel=C1&limit=5"),
            ("", "channel=C1&limit=5"),
            ("multipart/form-data; boundary=x", parts),
        ] {
            let read = of_body(Bytes::from_static(body.as_bytes()), MediaType(kind)).await;
            assert_eq!(
                read.expect("parameters").0,
                *json!({ "channel": "C1", "limit": "5" }).as_object().expect("one")
            );
        }
        let empty = of_body(Bytes::new(), MediaType("application/json")).await;
        assert_eq!(empty.expect("none").0, Map::new());
    }

    #[actix_rt::test]
    async fn unreadable_parameters_are_refused_with_slacks_codes() {
        for (kind, body, code) in [
            ("application/json", "{\"channel\"", "invalid_json"),
            ("application/json", "[1]", "json_not_object"),
            ("multipart/form-data", "channel=C1", "invalid_form_data"),
            ("application/xml", "<channel/>", "invalid_post_type"),
        ] {
            let read = of_body(Bytes::from_static(body.as_bytes()), MediaType(kind)).await;
            assert_eq!(read.expect_err("refused").code, code, "{kind} {body}");
        }
        let read = of_body(Bytes::from_static(b"text=\xff"), MediaType("")).await;
        assert_eq!(read.expect_err("refused").code, "invalid_form_data");
    }

    #[test]
    fn a_list_may_be_the_text_of_its_json() {
        let parameters = Parameters::of_json(r#"{"a": "[1]", "b": [1], "c": "[", "d": "", "e": true}"#).expect("JSON");
        let json = |name| parameters.json(name).map(|value| value.map(Cow::into_owned));
        assert_eq!((json("a"), json("b")), (Some(Some(json!([1]))), Some(Some(json!([1])))));
        assert_eq!((json("c"), json("d"), json("x")), (Some(None), None, None));
        assert!(parameters.is_true("e") && !parameters.is_true("a"));
    }
}
