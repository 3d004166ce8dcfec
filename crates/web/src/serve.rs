//! Answers requests for the web app: which path is which file, how long browsers keep it, and what the web app may
//! load.

use crate::site::{HTML, MANIFEST, SCREENS, Site, WORKER};
use actix_web::http::Method;
use actix_web::http::header::{
    ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY, VARY,
};
use actix_web::web::Query;
use actix_web::{HttpRequest, HttpResponse};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// The content security policy. Texts of users reach the document only as text. No code loads from another origin, and
/// data only from the team's machines. The one frame shows a PDF. The two Trusted Types policies give the addresses of
/// workers.
fn policy(team_url: Option<&str>) -> String {
    let machines = team_url.map_or_else(String::new, |url| format!(" {}", url.replacen("://", "://*.", 1)));
    let sockets = machines.replacen("http", "ws", 1);
    format!(
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'{machines}; font-src 'self'; \
         media-src 'self'{machines}; frame-src 'self'{machines}; manifest-src 'self'; worker-src 'self'; \
         connect-src 'self'{machines}{sockets}; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; \
         require-trusted-types-for 'script'; trusted-types worker highlight"
    )
}

/// The file that a request asks for.
pub struct Wanted<'a> {
    name: &'a str,
    /// None for the HTML and the worker, whose paths stay the same in every version.
    version: Option<&'a str>,
}

/// None for a path that is not the web app's, and for methods other than `GET` and `HEAD`.
pub fn wanted(request: &HttpRequest) -> Option<Wanted<'_>> {
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        return None;
    }
    let path = request.path();
    if let Some((version, name)) = path.strip_prefix("/page/").and_then(|path| path.split_once('/')) {
        return Some(Wanted { name, version: Some(version) });
    }
    // A worker controls only the paths below its own.
    if path.strip_prefix('/') == Some(WORKER) {
        return Some(Wanted { name: WORKER, version: None });
    }
    SCREENS.iter().any(|screen| covers(screen, path)).then_some(Wanted { name: HTML, version: None })
}

fn covers(screen: &str, path: &str) -> bool {
    match screen.strip_suffix('/') {
        Some(folder) if !folder.is_empty() => path.starts_with(screen),
        Some(_) | None => path == screen || path.strip_suffix('/') == Some(screen),
    }
}

pub fn response(
    request: &HttpRequest,
    wanted: &Wanted<'_>,
    site: &Site,
    team_url: Option<&str>,
) -> Option<HttpResponse> {
    let file = site.file(wanted.name)?;
    let mut response = HttpResponse::Ok();
    response.insert_header((CONTENT_TYPE, file.kind)).insert_header((VARY, "Accept-Encoding"));
    if let Some(version) = wanted.version {
        // A page that was open during an upgrade of the gateway may ask for an older version.
        let cached = if version == site.version { "public, max-age=31536000, immutable" } else { "no-store" };
        response.insert_header((CACHE_CONTROL, cached));
    }
    if [HTML, WORKER].contains(&wanted.name) {
        response
            .insert_header((CONTENT_SECURITY_POLICY, policy(team_url)))
            .insert_header((REFERRER_POLICY, "no-referrer"));
    }
    if wanted.name == MANIFEST
        && let Some(named) = named_manifest(&file.plain, request.query_string())
    {
        return Some(response.body(named));
    }
    if accepts_gzip(request)
        && let Some(gzip) = file.gzip()
    {
        return Some(response.insert_header((CONTENT_ENCODING, "gzip")).body(gzip.clone()));
    }
    Some(response.body(file.plain.clone()))
}

/// The web app puts the team's name into the address, so that its files need no read of the cluster.
fn named_manifest(manifest: &[u8], query: &str) -> Option<String> {
    let name = Query::<BTreeMap<String, String>>::from_query(query).ok()?.0.remove("name")?;
    let mut fields: Map<String, Value> = serde_json::from_slice(manifest).ok()?;
    fields.insert("name".to_owned(), name.into());
    Some(Value::from(fields).to_string())
}

fn accepts_gzip(request: &HttpRequest) -> bool {
    let lists = request.headers().get_all(ACCEPT_ENCODING).filter_map(|value| value.to_str().ok());
    lists.flat_map(|list| list.split(',')).any(|item| {
        let (name, weight) = item.split_once(';').unwrap_or((item, ""));
        let weight = weight.trim().strip_prefix("q=").and_then(|weight| weight.parse::<f32>().ok());
        name.trim().eq_ignore_ascii_case("gzip") && weight.is_none_or(|weight| weight > 0.0)
    })
}

#[cfg(test)]
mod tests {
    use super::{SCREENS, covers, named_manifest};

    #[test]
    fn the_manifest_takes_any_name_as_text() {
        let manifest = br#"{"name":"Lockstep"}"#;
        assert_eq!(named_manifest(manifest, "name=%22A%22+%26+B").as_deref(), Some(r#"{"name":"\"A\" & B"}"#));
        assert_eq!(named_manifest(manifest, ""), None);
    }

    #[test]
    fn each_screen_of_the_switcher_survives_a_reload() {
        let places = include_str!("../app/views/shell/places.js");
        let paths = Vec::from_iter(places.split('"').skip(1).filter(|text| text.starts_with('/')));
        assert!(paths.contains(&"/inbox"), "{paths:?}");
        for path in paths {
            assert!(SCREENS.iter().any(|screen| covers(screen, path)), "SCREENS lacks {path}");
        }
    }
}
