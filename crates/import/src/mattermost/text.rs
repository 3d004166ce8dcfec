//! Mattermost's texts in our markup. The gateway's converter reads the Markdown, and this file translates the names.
//!
//! A name that the export does not know mentions nobody, because an account here may have it.
//!
//! A heading becomes a bold line, an embedded image becomes a link, `@all` becomes `@channel`, and a hashtag stays
//! text.

use super::emoji::toned;
use lockstep_chat::{ChannelName, UserName, slack};
use lockstep_parse::markdown::{escaped, of_person};
use lockstep_parse::slack::markdown::convert_attachment;
use lockstep_text::{Span, SpanKind, rewritten};
use serde_json::Value;
use std::borrow::Cow;

/// No user and no channel has a longer name at Mattermost.
const NAME_BYTES_MAX: usize = 64;
/// It is invisible and counts as a letter, so a hashtag behind it names no channel.
const GUARD: char = '\u{34f}';

/// Our names for Mattermost's. Each `name` is in lower case, and has no sign before it.
pub trait Mentions {
    fn user(&self, name: &str) -> Option<&UserName>;

    /// A channel of the post's team.
    fn channel(&self, name: &str) -> Option<&ChannelName>;
}

/// The result may be longer than a message.
pub fn converted(markdown: &str, mentions: &dyn Mentions) -> String {
    let text = of_person(markdown);
    if !text.contains(['@', '＠', '~', '<', '_', '#']) {
        return text;
    }

    rewritten(&text, |plain| with_channels(plain, mentions), |source, spans| markup(source, spans.first()?, mentions))
}

/// Converts one element of `props.attachments`.
pub fn convert_card(card: &mut Value, mentions: &dyn Mentions) {
    convert_attachment(card, &|text| Some(converted(text, mentions)));
}

fn markup(source: &str, span: &Span, mentions: &dyn Mentions) -> Option<String> {
    let as_text = || escaped(source).replace(['@', '＠'], "&#64;");
    match span.kind {
        _ if span.link.is_some() => None,
        _ if source.starts_with('<') => Some(as_text()),
        SpanKind::Mention | SpanKind::Group => Some(mention(&span.target, mentions).unwrap_or_else(as_text)),
        SpanKind::Emoji => toned(&span.target).map(|name| format!(":{name}:")),
        SpanKind::Channel if span.target.starts_with(char::is_alphabetic) => Some(format!("{GUARD}{source}")),
        SpanKind::Text | SpanKind::Code | SpanKind::Channel | SpanKind::Date => None,
    }
}

/// The typed name, and then its shorter readings: the punctuation at its end may belong to the sentence.
fn readings(typed: &str) -> impl Iterator<Item = &str> {
    let shortest = typed.trim_end_matches(['.', '-', '_']).len().max(1);
    (shortest..=typed.len().min(NAME_BYTES_MAX)).rev().filter_map(move |end| typed.get(..end))
}

fn mention(typed: &str, mentions: &dyn Mentions) -> Option<String> {
    readings(typed).find_map(|name| {
        let target = match name {
            "here" => "!here".to_owned(),
            "all" | "channel" => "!channel".to_owned(),
            _ => format!("@{}", slack::user_id(mentions.user(name)?.as_str())),
        };
        Some(format!("<{target}>{}", &typed[name.len()..]))
    })
}

/// The link to the channel whose name begins the text, and the length of that name.
fn channel_link(text: &str, mentions: &dyn Mentions) -> Option<(String, usize)> {
    let is_of_name = |sign: &char| sign.is_ascii_alphanumeric() || matches!(sign, '-' | '_');
    let typed = String::from_iter(text.chars().take_while(is_of_name)).to_ascii_lowercase();

    let (name, channel) = readings(&typed).find_map(|name| Some((name, mentions.channel(name)?)))?;
    Some((format!("<#{}|{name}>", slack::channel_id(channel)), name.len()))
}

/// At Mattermost, a single `~` begins the name of a channel, and never strikes text.
fn with_channels<'t>(plain: &'t str, mentions: &dyn Mentions) -> Cow<'t, str> {
    let mut ours = String::new();
    let mut done = 0;

    for (at, _) in plain.match_indices('~') {
        let before = &plain[..at];
        let behind = &plain[at + 1..];
        if before.ends_with('~') || behind.starts_with('~') {
            continue;
        }

        let is_in_word = before.ends_with(|sign: char| sign.is_ascii_alphanumeric() || sign == '/');
        let may_end_a_strike =
            !before.ends_with(char::is_whitespace) && !behind.starts_with(|sign: char| sign.is_ascii_alphanumeric());
        if !is_in_word && let Some((link, length)) = channel_link(behind, mentions) {
            ours.extend([&plain[done..at], link.as_str()]);
            done = at + 1 + length;
        } else if may_end_a_strike {
            ours.extend([&plain[done..at], "&#126;"]);
            done = at + 1;
        }
    }

    if done == 0 { Cow::Borrowed(plain) } else { Cow::Owned(ours + &plain[done..]) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// Mattermost's `a.lee` is `ann` here, and its `off-topic` is `random`.
    struct Known(UserName, ChannelName);

    impl Mentions for Known {
        fn user(&self, name: &str) -> Option<&UserName> {
            (name == "a.lee").then_some(&self.0)
        }

        fn channel(&self, name: &str) -> Option<&ChannelName> {
            (name == "off-topic").then_some(&self.1)
        }
    }

    fn known() -> Known {
        Known(UserName::new("ann").expect("a name"), ChannelName::new("random").expect("a name"))
    }

    #[test]
    fn mentions_channels_and_emoji_get_our_names() {
        for (theirs, ours) in [
            ("@A.Lee. (@a.lee_) *@a.lee*", "<@UANNZ9Z9Z9>. (<@UANNZ9Z9Z9>_) _<@UANNZ9Z9Z9>_"),
            ("请@a.lee看", "请<@UANNZ9Z9Z9>看"),
            ("@all, @channel and @here", "<!channel>, <!channel> and <!here>"),
            ("~Off-Topic, *~off-topic*", "<#CRANDOMZ9|off-topic>, _<#CRANDOMZ9|off-topic>_"),
            ("ok :+1_dark_skin_tone: :our_logo:", "ok :+1::skin-tone-6: :our_logo:"),
            ("~soon~ ~~never~~", "~soon&#126; ~~never~~"),
        ] {
            assert_eq!(converted(theirs, &known()), ours);
        }
    }

    #[test]
    fn names_in_code_addresses_and_words_stay() {
        for text in [
            "`@a.lee ~off-topic :wave_tone1:`",
            "```\n@all ~off-topic\n```",
            "https://x.example/@a.lee?in=~off-topic me@a.lee",
            "HEAD~off-topic ~off-topics ~~off-topic~~ ~5 min in ~/bin",
        ] {
            assert_eq!(converted(text, &known()), text);
        }
    }

    #[test]
    fn unknown_names_and_typed_markup_read_as_typed_and_mention_nobody() {
        for text in ["@ann @everyone @allison", "<!channel> <@UANNZ9Z9Z9> <@ann>", r"C:\<!here> D:\<@ann>"] {
            let seen = lockstep_text::parse(&converted(text, &known()));
            assert!(seen.mentions().is_empty() && !seen.calls_everyone(), "{text}");
            // In Markdown, a backslash before a sign is an escape.
            assert_eq!(seen.plain(), text.replace('\\', ""));
        }
    }

    #[test]
    fn a_hashtag_names_no_channel() {
        let seen = lockstep_text::parse(&converted("see #general", &known()));

        assert!(seen.spans().all(|span| span.kind == SpanKind::Text));
        assert_eq!(seen.plain().replace(GUARD, ""), "see #general");
        assert_eq!(converted("`#a` #12", &known()), "`#a` #12");
    }

    #[test]
    fn a_card_has_markdown_in_its_texts_and_values() {
        let card =
            |text: &str| json!({ "title": "**a**", "pretext": text, "text": text, "fields": [{ "value": text }, 7] });
        let mut theirs = card("**b** @a.lee");

        convert_card(&mut theirs, &known());
        assert_eq!(theirs, card("*b* <@UANNZ9Z9Z9>"));
    }
}
