//! Reads the title, the description and the addresses of pictures out of HTML. Open Graph's tags come first.

use html5gum::{DefaultEmitter, StartTag, Token, Tokenizer};
use lockstep_parse::encodings::{Encoding, UTF_8, decode, guess};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub(super) const TITLE_CHARS_MAX: usize = 200;
const DESCRIPTION_CHARS_MAX: usize = 300;
/// The name under which `Found` keeps the text of `<title>`.
const TITLE: &str = "<title>";
const CHARSET: &str = "<charset>";
const BASE: &str = "<base>";
const REFRESH: &str = "<refresh>";
/// The longest delay of a refresh that counts as a redirect. A page with a longer delay is meant to be read.
const REFRESH_DELAY_MAX_S: f32 = 10.0;
const TITLES: [&str; 3] = ["og:title", "twitter:title", TITLE];
const DESCRIPTIONS: [&str; 3] = ["og:description", "twitter:description", "description"];
const PICTURES: [&str; 3] = ["og:image:secure_url", "og:image", "twitter:image"];

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Tags {
    pub(super) title: Option<String>,
    pub(super) description: Option<String>,
    /// The best one first.
    pub(super) pictures: Vec<String>,
    /// Relative addresses count from here.
    pub(super) base: Option<String>,
    /// The address to which a browser goes on. A page with a title for previews has none.
    pub(super) refresh: Option<String>,
}

/// The first value of each wanted tag, in the page's own encoding where the page is not decoded yet.
#[derive(Default)]
struct Found(BTreeMap<&'static str, String>);

/// The text on one line, cut to a length. `None` if it is blank.
pub(super) fn line(text: &str, chars_max: usize) -> Option<String> {
    let mut line = Vec::from_iter(text.split_whitespace().take(chars_max)).join(" ");
    if let Some((end, _)) = line.char_indices().nth(chars_max) {
        line.replace_range(end.., "…");
    }
    (!line.is_empty()).then_some(line)
}

/// The encoding in a value such as `text/html; charset="shift_jis"`.
fn charset_in(kind: &str) -> Option<&str> {
    Some(kind.split_once("charset=")?.1.split(';').next()?.trim_matches(['"', '\'', ' ']))
}

/// The encoding in `<?xml version="1.0" encoding="EUC-JP"?>`.
fn charset_of_xml(page: &str) -> Option<&str> {
    let (declaration, _) = page.trim_start().strip_prefix("<?xml")?.split_once('>')?;
    declaration.split_once("encoding")?.1.split(['"', '\'']).nth(1)
}

/// The address in a value such as `0; URL='/new'`.
fn target_of_refresh(content: &str) -> Option<&str> {
    const SEPARATORS: [char; 3] = [';', ',', ' '];
    let (delay, rest) = content.trim().split_once(SEPARATORS)?;
    if delay.parse::<f32>().ok()? > REFRESH_DELAY_MAX_S {
        return None;
    }

    let rest = rest.trim_start_matches(SEPARATORS);
    let address = match rest.split_once('=') {
        Some((name, address)) if name.trim().eq_ignore_ascii_case("url") => address,
        _ => rest,
    };
    Some(address.trim_matches(['"', '\'', ' '])).filter(|address| !address.is_empty())
}

fn attribute(tag: &StartTag<()>, name: &str) -> Option<String> {
    tag.attributes.get(name.as_bytes()).map(|value| String::from_utf8_lossy(value).into_owned())
}

impl Found {
    fn add_base(&mut self, tag: &StartTag<()>) {
        if let Some(address) = attribute(tag, "href") {
            self.0.entry(BASE).or_insert(address);
        }
    }

    fn add_meta(&mut self, tag: &StartTag<()>) {
        let value = |name: &str| attribute(tag, name);
        let content = value("content").unwrap_or_default();
        let of_header = value("http-equiv").and(charset_in(&content.to_ascii_lowercase()).map(str::to_owned));
        if let Some(charset) = value("charset").or(of_header) {
            self.0.entry(CHARSET).or_insert(charset);
        }

        if value("http-equiv").is_some_and(|name| name.eq_ignore_ascii_case("refresh"))
            && let Some(target) = target_of_refresh(&content)
        {
            self.0.entry(REFRESH).or_insert_with(|| target.to_owned());
        }

        let names = [value("property"), value("name")].map(|name| name.unwrap_or_default().to_ascii_lowercase());
        let wanted = [TITLES, DESCRIPTIONS, PICTURES]
            .into_iter()
            .flatten()
            .find(|wanted| names.iter().any(|name| name == wanted));
        if let Some(name) = wanted
            && !content.trim().is_empty()
        {
            self.0.entry(name).or_insert(content);
        }
    }

    fn of(html: &str) -> Self {
        let mut emitter = DefaultEmitter::default();
        emitter.naively_switch_states(true); // So scripts and styles hold no tags.
        let mut found = Self::default();
        let mut is_in_title = false;
        let mut is_in_body = false;
        for Ok(token) in Tokenizer::new_with_emitter(html, emitter) {
            match token {
                Token::StartTag(tag) if *tag.name == b"meta" => found.add_meta(&tag),
                Token::StartTag(tag) if *tag.name == b"base" => found.add_base(&tag),
                // An SVG image in the body has `<title>` elements of its own.
                Token::StartTag(tag) => {
                    is_in_body |= *tag.name == b"body" || *tag.name == b"svg";
                    is_in_title = *tag.name == b"title" && !is_in_body && !found.0.contains_key(TITLE);
                }
                Token::String(text) if is_in_title => {
                    *found.0.entry(TITLE).or_default() += &String::from_utf8_lossy(&text)
                }
                Token::EndTag(_) => is_in_title = false,
                _ => {}
            }
        }
        found
    }

    fn first(&self, names: [&str; 3], chars_max: usize) -> Option<String> {
        names.into_iter().find_map(|name| line(self.0.get(name)?, chars_max))
    }
}

/// The header decides, then the page's tag or XML declaration. Otherwise it is guessed, as in browsers.
fn encoding_of(bytes: &[u8], media_type: &str) -> &'static Encoding {
    let named = |label: &str| Encoding::for_label(label.as_bytes());
    let declared = || {
        let page = decode(bytes, UTF_8).text;
        let found = Found::of(&page);
        let label = found.0.get(CHARSET).map(String::as_str).or_else(|| charset_of_xml(&page))?;
        Some(named(label)?.output_encoding())
    };
    charset_in(media_type).and_then(named).or_else(declared).unwrap_or_else(|| guess(bytes))
}

impl Tags {
    /// `media_type` is in lower case.
    pub(super) fn of(bytes: &[u8], media_type: &str) -> Self {
        let mut found = Found::of(&decode(bytes, encoding_of(bytes, media_type)).text);
        let mut pictures = Vec::from_iter(PICTURES.into_iter().filter_map(|name| found.0.remove(name)));
        pictures.dedup();
        let has_own_preview = TITLES.into_iter().any(|name| name != TITLE && found.0.contains_key(name));

        Self {
            title: found.first(TITLES, TITLE_CHARS_MAX),
            description: found.first(DESCRIPTIONS, DESCRIPTION_CHARS_MAX),
            pictures,
            base: found.0.remove(BASE),
            refresh: if has_own_preview { None } else { found.0.remove(REFRESH) },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn title(bytes: &[u8], media_type: &str) -> Option<String> {
        Tags::of(bytes, media_type).title
    }

    #[test]
    fn a_title_is_read_in_every_encoding() {
        let utf_16 = Vec::from_iter("\u{feff}<title>é</title>".encode_utf16().flat_map(u16::to_le_bytes));
        for (bytes, media_type, expected) in [
            (&b"<title>\x93\xfa\x96\x7b</title>"[..], "text/html; charset=\"shift_jis\"", "日本"),
            (b"<title>\xe4\xe0</title><META CHARSET=windows-1251>", "text/html", "да"),
            (b"<meta http-equiv=Content-Type content='text/html; CHARSET=gbk'><title>\xd6\xd0</title>", "", "中"),
            (b"<title>caf\xe9</title>", "text/html", "café"),
            (b"<title>caf\xc3\xa9</title>\xe6\x97", "text/html", "café"),
            (b"<?xml version='1.0' encoding='EUC-JP'?><title>\xc6\xfc\xcb\xdc</title>", "", "日本"),
            (&utf_16, "text/html; charset=utf-8", "é"),
        ] {
            assert_eq!(title(bytes, media_type).as_deref(), Some(expected));
        }
    }

    #[test]
    fn only_a_prompt_refresh_of_a_page_without_its_own_preview_leads_on() {
        for (before, content, expected) in [
            ("", "0;url=/new?a=b", Some("/new?a=b")),
            ("", " 2.5 ; URL = '/new' ", Some("/new")),
            ("", "0, /new?a=b", Some("/new?a=b")),
            ("", "0;", None),
            ("", "900; url=/signed-out", None),
            ("<noscript>", "0; url=/enable-scripts", None),
            ("<meta property=og:title content=Shared>", "0; url=/app", None),
        ] {
            let page = format!(r#"{before}<meta http-equiv=Refresh content="{content}">"#);
            assert_eq!(Tags::of(page.as_bytes(), "").refresh.as_deref(), expected, "{page}");
        }
    }

    #[test]
    fn only_real_tags_count_and_their_markup_stays_text() {
        let page = br#"<script>"<title>no</title>"</script><!-- <meta property=og:title content=no> -->
            <meta property="og:title" content=" "><title> A &amp;
            <b>B</b> </title><meta name=Description content="d"><meta property="og:image" content="/p.png">"#;
        let expected = Tags {
            title: Some("A & <b>B</b>".into()),
            description: Some("d".into()),
            pictures: vec!["/p.png".into()],
            ..Tags::default()
        };
        assert_eq!(Tags::of(page, ""), expected);
        assert_eq!(title(b"<body><svg><title>icon</title></svg>", ""), None);
        let long = format!("<title>{}</title>", "é".repeat(9_999));
        assert_eq!(title(long.as_bytes(), "").map(|title| title.chars().count()), Some(TITLE_CHARS_MAX + 1));
    }
}
