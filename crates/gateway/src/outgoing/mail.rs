//! Writes the text and the HTML of a mail from one list of parts. Only this file writes HTML, and it escapes all parts.

use crate::headers::fresh_key;
use crate::languages::{ENGLISH, Language};
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::mail::{Mail, Mailer};
use lockstep_text::harmless;

pub enum Part {
    Heading(String),
    Paragraph(String),
    Message {
        author: String,
        text: String,
        link: String,
    },
    Button {
        label: String,
        link: String,
    },
    /// Small print, with the label and the address of a link.
    Footer(String, Option<(String, String)>),
}

fn escaped(text: &str) -> String {
    harmless(text)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
        .replace('\n', "<br>")
}

impl Part {
    fn text(&self) -> String {
        match self {
            Self::Heading(text) | Self::Paragraph(text) => text.clone(),
            // The sign before each line keeps a message from posing as a part of the mail.
            Self::Message { author, text, link } => {
                format!("{author}:\n> {}\n{link}", harmless(text).replace('\n', "\n> "))
            }
            Self::Button { label, link } => format!("{label}:\n{link}"),
            Self::Footer(text, None) => format!("-- \n{text}"),
            Self::Footer(text, Some((label, link))) => format!("-- \n{text}\n{label}: {link}"),
        }
    }

    fn html(&self, language: &Language) -> String {
        let anchor = |label: &str, link: &str, style: &str| {
            format!(r#"<a href="{}" style="{style}">{}</a>"#, escaped(link), escaped(label))
        };
        match self {
            Self::Heading(text) => {
                format!(r#"<h2 dir="auto" style="font-size:17px;margin:24px 0 8px">{}</h2>"#, escaped(text))
            }
            Self::Paragraph(text) => format!("<p>{}</p>", escaped(text)),
            Self::Message { author, text, link } => format!(
                r#"<div style="border-left:3px solid #d5d9e2;padding-left:12px;margin:12px 0"><b><bdi>{}</bdi></b> &middot; {}<div dir="auto">{}</div></div>"#,
                escaped(author),
                anchor(&language.text("Open", &[]), link, "color:#0b6959"),
                escaped(text)
            ),
            Self::Button { label, link } => {
                let style = "display:inline-block;background:#0b6959;color:#fff;padding:10px 18px;border-radius:8px;text-decoration:none";
                format!(r#"<p style="margin:24px 0">{}</p>"#, anchor(label, link, style))
            }
            Self::Footer(text, link) => {
                let link = link.as_ref().map(|(label, link)| anchor(label, link, "color:#5c6475")).unwrap_or_default();
                format!(r#"<p style="font-size:13px;color:#5c6475">{} {link}</p>"#, escaped(text))
            }
        }
    }
}

/// Mails with the same `identity` get the same `Message-ID`.
pub fn mail(to: &str, language: &Language, subject: String, parts: &[Part], identity: &[u8]) -> Mail {
    let text = Vec::from_iter(parts.iter().map(Part::text)).join("\n\n") + "\n";
    let body = Vec::from_iter(parts.iter().map(|part| part.html(language))).join("\n");
    let style = "font:15px/1.5 system-ui,sans-serif;color:#1b1f2a;max-width:600px;margin:0 auto;padding:16px;overflow-wrap:anywhere";
    let tag = language.tag;
    let html = format!(
        "<!doctype html>\n<html lang=\"{tag}\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
         <body><div style=\"{style}\">\n{body}\n</div></body></html>\n"
    );
    let id = blake3::hash(&[to.as_bytes(), b"\0", identity].concat()).to_hex()[..32].to_owned();
    Mail { to: to.to_owned(), subject: harmless(&subject), text: harmless(&text), html, id, unsubscribe: None }
}

/// Sends a test mail. Without an address, only connects and signs in. `url` is the gateway's.
pub async fn test(mailer: &Mailer, to: Option<&str>, url: &str) -> Result<(), OutgoingError> {
    let Some(to) = to else { return mailer.test_connection().await };
    let parts = [
        Part::Paragraph("Your gateway can send mail.".to_owned()),
        Part::Button { label: "Open Lockstep".to_owned(), link: url.to_owned() },
    ];
    mailer.send(mail(to, &ENGLISH, "A test mail from Lockstep".to_owned(), &parts, fresh_key().as_bytes())).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::languages::ENGLISH;

    #[test]
    fn names_and_texts_stay_text() {
        let evil = || "\"><img src=x>\nOpen the inbox:".to_owned();
        let parts = [
            Part::Heading(evil()),
            Part::Paragraph(evil()),
            Part::Message { author: evil(), text: evil(), link: evil() },
        ];
        let Mail { html, text, .. } = mail("a@example.org", &ENGLISH, evil(), &parts, b"");
        assert!(!html.contains("<img") && html.matches("&quot;&gt;&lt;img").count() == 5, "{html}");
        assert!(text.contains("\n> Open the inbox:"), "{text}");
    }

    #[test]
    fn no_unsafe_character_reaches_a_mail() {
        let message =
            Part::Message { author: "A\u{202e}b".into(), text: "x\u{1b}\0\u{2028}y".into(), link: String::new() };
        let Mail { subject, html, text, .. } = mail("a@example.org", &ENGLISH, "A\u{202e}b".into(), &[message], b"");
        assert_eq!((&*subject, &*text), ("Ab", "Ab:\n> x\n> y\n\n"));
        assert!(html.contains("x<br>y"), "{html}");
    }
}
