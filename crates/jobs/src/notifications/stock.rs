//! Translates the texts that Lockstep writes into a message for its author. The web app does so in
//! `views/text/stock.js`.

use lockstep_chat::NO_COMMENT;
use lockstep_gateway::languages::Language;
use lockstep_gateway::media::entry;

/// An excerpt does not tell the kind of its message, so the same words are also translated if a person has typed them.
pub fn local_text(language: &Language, text: &str) -> String {
    let is_link = |rest: &str| rest.starts_with("https://") && !rest.contains(char::is_whitespace);
    match (text, text.split_once(": ")) {
        (NO_COMMENT, _) => language.text("Forwarded message", &[]),
        (entry::TEXT, _) => language.text("Started a call", &[]),
        (_, Some((entry::TEXT, link))) if is_link(link) => language.text("Started a call: {link}", &[("link", link)]),
        _ => text.to_owned(),
    }
}
