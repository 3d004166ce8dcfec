//! The web page: the files of `page/`, compiled into every gateway.
//!
//! All screens have the same HTML, with or without a session, so that a reload, a bookmark or a second tab works on
//! each of them. The other files have the page's version in their path, so that browsers may keep them.
//!
//! Not here: what the page shows. It is a client of the API like any other.

mod development;
mod folder;
mod modules;
mod serve;
mod site;

use actix_web::http::Method;
use actix_web::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY};
use actix_web::{HttpRequest, HttpResponse};
use bytes::Bytes;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::OnceLock;

/// The page's content security policy. Texts of users reach the document only as text, and nothing loads from another
/// origin.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; \
    form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

/// Paths of screens. One that ends with a slash stands for all paths below it, except for `/` itself.
const SCREENS: &[&str] = &["/", "/c/", "/channels", "/search", "/stars", "/cluster", "/settings", "/users", "/invite"];

const JS: &str = "text/javascript; charset=utf-8";

macro_rules! files {
    ($($name:literal => $kind:expr,)*) => {
        /// Name, type and content.
        const FILES: &[(&str, &str, &str)] = &[$(($name, $kind, include_str!(concat!("../page/", $name)))),*];
    };
}

files! {
    "style.css" => "text/css; charset=utf-8",
    "icon.svg" => "image/svg+xml",
    "main.js" => JS,
    "channels.js" => JS,
    "cluster.js" => JS,
    "composer.js" => JS,
    "conversation.js" => JS,
    "details.js" => JS,
    "dom.js" => JS,
    "drawing.js" => JS,
    "editor.js" => JS,
    "emoji.js" => JS,
    "keep.js" => JS,
    "files.js" => JS,
    "found.js" => JS,
    "mark.js" => JS,
    "message.js" => JS,
    "names.js" => JS,
    "notices.js" => JS,
    "outbox.js" => JS,
    "people.js" => JS,
    "reactions.js" => JS,
    "replay.js" => JS,
    "screens.js" => JS,
    "server.js" => JS,
    "switcher.js" => JS,
    "text.js" => JS,
    "thread.js" => JS,
    "unread.js" => JS,
}

const HTML: &str = include_str!("../page/index.html");

/// A hash of all files of the page.
pub fn version() -> &'static str {
    static VERSION: OnceLock<String> = OnceLock::new();
    VERSION.get_or_init(|| {
        let mut hasher = DefaultHasher::new();
        (HTML, FILES).hash(&mut hasher);
        format!("{:016x}", hasher.finish())
    })
}

fn html() -> Bytes {
    static PAGE: OnceLock<Bytes> = OnceLock::new();
    PAGE.get_or_init(|| HTML.replace("{version}", version()).into()).clone()
}

/// The page or one of its files. None for any other path, and for methods other than `GET` and `HEAD`.
pub fn answer(request: &HttpRequest) -> Option<HttpResponse> {
    if let Some(folder) = &*development::FOLDER {
        let wanted = serve::wanted(request)?;
        return match development::site(folder) {
            Ok(site) => serve::response(request, &wanted, &site),
            Err(error) => {
                Some(HttpResponse::InternalServerError().content_type("text/plain; charset=utf-8").body(error))
            }
        };
    }
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        return None;
    }
    let path = request.path();
    if let Some((version_asked, name)) = path.strip_prefix("/page/").and_then(|path| path.split_once('/')) {
        let (_, kind, content) = FILES.iter().find(|(known, ..)| *known == name)?;
        // A page that was open during an upgrade of the gateway may ask for an older version.
        let cached = if version_asked == version() { "public, max-age=31536000, immutable" } else { "no-store" };
        let mut response = HttpResponse::Ok();
        return Some(
            response.insert_header((CONTENT_TYPE, *kind)).insert_header((CACHE_CONTROL, cached)).body(*content),
        );
    }
    let is_screen = SCREENS.iter().any(|screen| match screen.strip_suffix('/') {
        Some(folder) if !folder.is_empty() => path.starts_with(screen),
        Some(_) | None => path == *screen || path.strip_suffix('/') == Some(screen),
    });
    is_screen.then(|| {
        HttpResponse::Ok()
            .insert_header((CONTENT_TYPE, "text/html; charset=utf-8"))
            .insert_header((CONTENT_SECURITY_POLICY, POLICY))
            .insert_header((REFERRER_POLICY, "no-referrer"))
            .body(html())
    })
}
