//! Turns the web app's sources into the files that browsers get: one script, one style sheet, and the rest on demand.

use crate::modules::{self, Modules, VENDOR};
use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write as _;
use std::sync::OnceLock;

pub const HTML: &str = "index.html";
pub const WORKER: &str = "worker.js";
pub const MANIFEST: &str = "install/manifest.webmanifest";
const STYLE: &str = "style.css";
/// The folder of the translations.
pub const LANGUAGES: &str = "languages/";

/// Paths of screens. One that ends with a slash stands for all paths below it, except for `/` itself.
pub const SCREENS: &[&str] = &[
    "/",
    "/c/",
    "/join",
    "/setup",
    "/channels",
    "/unsubscribe",
    "/sso",
    "/people",
    "/search",
    "/stars",
    "/inbox",
    "/threads",
    "/cluster",
    "/settings",
    "/settings/notifications",
    "/settings/assistants",
    "/settings/rings",
    "/oauth/authorize",
    "/users",
    "/admin",
    "/admin/",
    "/invite",
    "/later",
    "/later/",
    "/unread",
    "/emoji",
    "/you",
    "/direct",
    "/files/",
    "/alerts",
    "/alerts/",
    "/ring",
];

/// The content of each file of the web app's folder, by name.
pub type Sources = BTreeMap<String, Bytes>;

pub struct Site {
    /// A hash of all sources.
    pub version: String,
    files: BTreeMap<String, File>,
}

pub struct File {
    pub kind: &'static str,
    pub plain: Bytes,
    gzip: OnceLock<Option<Bytes>>,
}

impl Site {
    /// An error names the source and the rule that it breaks.
    pub fn new(sources: &Sources) -> Result<Self, String> {
        let mut hasher = DefaultHasher::new();
        sources.hash(&mut hasher);
        let version = format!("{:016x}", hasher.finish());

        let own = sources.keys().filter(|name| is_module(name));
        let scripts = Modules::new(own.filter_map(|name| Some((name.as_str(), text(sources, name)?))))?.scripts()?;
        let mut contents = Sources::from_iter(scripts.into_iter().map(|(name, script)| (name, script.into())));
        for (name, content) in sources.iter().filter(|(name, _)| !is_module(name)) {
            let built = built(name, sources, &version)?;
            contents.insert(name.clone(), built.map_or_else(|| content.clone(), Bytes::from));
        }
        if let Some(source) = text(sources, WORKER) {
            let worker = worker(source, sources, &contents, &version);
            contents.insert(WORKER.to_owned(), worker.into());
        }

        let file =
            |(name, plain): (String, Bytes)| (name.clone(), File { kind: kind(&name), plain, gzip: OnceLock::new() });
        let files = contents.into_iter().map(file).collect();
        Ok(Self { version, files })
    }

    pub fn file(&self, name: &str) -> Option<&File> {
        self.files.get(name)
    }
}

impl File {
    /// The compressed content, made at the first request. None if it is not smaller.
    pub fn gzip(&self) -> Option<&Bytes> {
        let compressed = || {
            let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
            encoder.write_all(&self.plain).ok()?;
            encoder.finish().ok().filter(|gzip| gzip.len() < self.plain.len()).map(Bytes::from)
        };
        self.gzip.get_or_init(compressed).as_ref()
    }
}

fn text<'a>(sources: &'a Sources, name: &str) -> Option<&'a str> {
    std::str::from_utf8(sources.get(name)?).ok()
}

/// Libraries stay unchanged. So do workers, which have no document.
fn is_module(name: &str) -> bool {
    name.ends_with(".js") && name != WORKER && !name.starts_with(VENDOR) && !name.ends_with(".worker.js")
}

/// The built form of a file that is no script, or `None` if it is served unchanged.
fn built(name: &str, sources: &Sources, version: &str) -> Result<Option<String>, String> {
    let Some(source) = text(sources, name) else { return Ok(None) };
    Ok(match name {
        HTML => Some(source.replace("{version}", version)),
        STYLE => Some(joined_style(source, sources)?),
        _ => None,
    })
}

/// The worker keeps what the web app needs without a network. Of the translations, it keeps only those in use.
fn worker(source: &str, sources: &Sources, served: &Sources, version: &str) -> String {
    let is_joined_sheet = |name: &str| name != STYLE && text(sources, STYLE).is_some_and(|root| root.contains(name));
    let is_needed = |name: &&str| {
        [".js", ".css", ".json", ".svg", ".woff2"].iter().any(|end| name.ends_with(end))
            && *name != WORKER
            && !name.starts_with(LANGUAGES)
            && !(name.ends_with(".css") && is_joined_sheet(name))
    };

    let files = Vec::from_iter(served.keys().map(String::as_str).filter(is_needed));
    source.replace("{version}", version).replace("{files}", &files.join(" ")).replace("{screens}", &SCREENS.join(" "))
}

/// Replaces each `@import "./name.css";` by that sheet.
fn joined_style(root: &str, sources: &Sources) -> Result<String, String> {
    let mut lines = Vec::new();
    for line in modules::code_lines(root) {
        let Some(address) = line.strip_prefix("@import \"").and_then(|rest| rest.strip_suffix("\";")) else {
            lines.push(line);
            continue;
        };
        let sheet = modules::resolve(STYLE, address).and_then(|name| text(sources, &name));
        lines.extend(modules::code_lines(sheet.ok_or_else(|| format!("{STYLE}: {address} is missing."))?));
    }
    Ok(lines.join("\n"))
}

fn kind(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("json") => "application/json",
        Some("webmanifest") => "application/manifest+json",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("woff2") => "font/woff2",
        _ => "text/plain; charset=utf-8",
    }
}

#[cfg(test)]
mod tests {
    use super::{Bytes, Site, Sources, WORKER};

    #[test]
    fn the_worker_keeps_each_script_that_the_page_can_ask_for() {
        let files = [
            ("main.js", "import \"./both.js\";\nimport \"./joined.js\";\nimport(\"./views/late.js\");"),
            ("both.js", ""),
            ("joined.js", ""),
            ("views/late.js", "/** @type {import(\"../joined.js\").Type} */\nimport(\"../both.js\");"),
            ("vendor/editor.js", ""),
            ("languages/de.json", ""),
            (WORKER, "{files}"),
        ];
        let sources = Sources::from(files.map(|(name, text)| (name.to_owned(), Bytes::from(text))));

        let site = Site::new(&sources).expect("a site");
        assert_eq!(site.file(WORKER).expect("the worker").plain, "both.js main.js vendor/editor.js views/late.js");
    }
}
