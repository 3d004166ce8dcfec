//! The web page: the files of `app/`, compiled into every gateway.
//!
//! All screens have the same HTML, with or without a session, so that a reload, a bookmark or a second tab works on
//! each of them. The other files have the web app's version in their path, so that browsers may keep them.
//!
//! Not here: what the web app shows. It is a client of the API like any other.

mod development;
mod folder;
mod modules;
mod serve;
mod site;

use actix_web::{HttpRequest, HttpResponse};
use bytes::Bytes;
use site::Site;
use std::sync::{Arc, LazyLock};

const FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

static COMPILED: LazyLock<Result<Arc<Site>, String>> = LazyLock::new(|| {
    let sources = FILES.iter().map(|(name, content)| ((*name).to_owned(), Bytes::from_static(content)));
    Site::new(&sources.collect()).map(Arc::new)
});

/// A hash of all files of the web app. It is empty for a page from a folder, which changes with each edit.
pub fn version() -> &'static str {
    if development::FOLDER.is_some() { "" } else { COMPILED.as_ref().map_or("", |site| &site.version) }
}

/// The tag and the JSON of each language.
pub fn translations() -> impl Iterator<Item = (&'static str, &'static [u8])> {
    FILES.iter().filter_map(|(name, json)| Some((name.strip_prefix(site::LANGUAGES)?.strip_suffix(".json")?, *json)))
}

/// The web app or one of its files. None for any other path, and for methods other than `GET` and `HEAD`.
/// With `team_url`, the web app may also reach the machines at the subdomains of that URL.
pub fn answer(request: &HttpRequest, team_url: Option<&str>) -> Option<HttpResponse> {
    let wanted = serve::wanted(request)?;
    match development::FOLDER.as_deref().map_or_else(|| COMPILED.clone(), development::site) {
        Ok(site) => serve::response(request, &wanted, &site, team_url),
        Err(error) => Some(HttpResponse::InternalServerError().content_type("text/plain; charset=utf-8").body(error)),
    }
}

#[cfg(test)]
mod tests {
    use super::COMPILED;

    #[test]
    fn the_page_keeps_the_rules_of_its_modules() {
        assert_eq!(COMPILED.as_ref().err(), None);
    }
}
