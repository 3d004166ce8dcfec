//! Slack's markup in texts. Lockstep uses the same markup, so an import translates only the ids in it.

use crate::state::Ids;
use lockstep_chat::slack;
use serde_json::Value;
use std::borrow::Cow;

/// The parameters that carry a token in an address.
const PARAMETERS: [&str; 6] = ["?t=", "&t=", "&amp;t=", "?token=", "&token=", "&amp;token="];

impl Ids {
    /// The text with our ids. An unknown id stays readable, and mentions nobody.
    pub fn translate_ids(&self, text: &str) -> String {
        let mut ours = String::with_capacity(text.len());
        let mut rest = text;
        while let Some((before, behind)) = rest.split_once('<') {
            ours.push_str(before);
            let Some((inner, others)) = behind.split_once('>') else {
                ours.push('<');
                rest = behind;
                continue;
            };
            ours.push_str(&self.reference(inner));
            rest = others;
        }
        ours.push_str(rest);
        ours
    }

    /// Rewrites each string of a JSON value: with our ids, and without tokens.
    pub fn rewrite(&self, value: &mut Value) {
        match value {
            Value::String(text) => *text = self.translate_ids(&without_tokens(text)),
            Value::Array(all) => all.iter_mut().for_each(|value| self.rewrite(value)),
            Value::Object(all) => all.values_mut().for_each(|value| self.rewrite(value)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    fn reference(&self, inner: &str) -> String {
        let (target, label) = inner.split_once('|').unwrap_or((inner, ""));
        if let Some(id) = target.strip_prefix('@') {
            let user = self.users.get(id).map(|user| format!("<@{}>", slack::user_id(user.as_str())));
            return user.unwrap_or_else(|| format!("@{}", if label.is_empty() { id } else { label }));
        }
        if let Some(id) = target.strip_prefix('#') {
            let bar = if label.is_empty() { "" } else { "|" };
            let channel = self.channels.get(id).map(|channel| format!("<#{}{bar}{label}>", slack::channel_id(channel)));
            return channel.unwrap_or_else(|| format!("#{}", if label.is_empty() { id } else { label }));
        }
        if target.starts_with("!subteam^")
            && let Some(key) = self.groups.get(label.trim_start_matches('@'))
        {
            return format!("<!subteam^{}|{label}>", slack::group_id(key));
        }
        format!("<{inner}>")
    }
}

/// The text without Slack's secret tokens, which links to files have. With one, everybody could read the files.
pub fn without_tokens(text: &str) -> Cow<'_, str> {
    const BEGINNING: &str = "xox";
    // A token continues with a number, or is longer than a word such as `xoxo-ada`.
    const WORD_BYTES_MAX: usize = 20;
    if !text.contains(BEGINNING) {
        return Cow::Borrowed(text);
    }
    let mut clean = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, behind)) = rest.split_once(BEGINNING) {
        let parameter = PARAMETERS.iter().find_map(|parameter| before.strip_suffix(parameter));
        let is_of_token = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_' | '%');
        let is_long = behind.chars().take_while(|letter| is_of_token(*letter)).nth(WORD_BYTES_MAX).is_some();
        let is_token = match behind.as_bytes() {
            [b'a'..=b'z', b'-', first, ..] => parameter.is_some() || first.is_ascii_digit() || is_long,
            _ => false,
        };
        if is_token {
            clean.push_str(parameter.unwrap_or(before));
            rest = behind.trim_start_matches(is_of_token);
        } else {
            clean.push_str(before);
            clean.push_str(BEGINNING);
            rest = behind;
        }
    }
    clean.push_str(rest);
    Cow::Owned(clean)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{ChannelName, UserName};

    #[test]
    fn ids_become_ours_and_everything_else_stays() {
        let user = UserName::new("ann").expect("a name");
        let channel = ChannelName::new("random").expect("a name");
        let groups = [("ops".to_owned(), UserName::new("on-call").expect("a name"))].into();
        let ids =
            Ids { users: [("U1".to_owned(), user)].into(), channels: [("C2".to_owned(), channel)].into(), groups };
        let mention = format!("<!subteam^{}|@ops> <!subteam^S2|@hr>", slack::group_id(&ids.groups["ops"]));
        assert_eq!(ids.translate_ids("<!subteam^S1|@ops> <!subteam^S2|@hr>"), mention);
        for (theirs, ours) in [
            (
                "<@U1|ann> see <#C2|random> &lt;b&gt; &amp;lt;",
                "<@UANNZ9Z9Z9> see <#CRANDOMZ9|random> &lt;b&gt; &amp;lt;",
            ),
            (
                "<#C2> <https://x.example/?a=1&amp;b=2|here> <!here>",
                "<#CRANDOMZ9> <https://x.example/?a=1&amp;b=2|here> <!here>",
            ),
            ("<@U9> and <@U8|eve> in <#C9|old>", "@U9 and @eve in #old"),
            ("a < b", "a < b"),
        ] {
            assert_eq!(ids.translate_ids(theirs), ours);
        }
    }

    #[test]
    fn no_token_is_left_in_a_text() {
        for (secret, clean) in [
            ("https://files.slack.com/x/plan.pdf?t=xoxe-1-2a|plan", "https://files.slack.com/x/plan.pdf|plan"),
            ("a xoxb-12-ab, b", "a , b"),
            ("xoxo and xox", "xoxo and xox"),
        ] {
            assert_eq!(without_tokens(secret), clean);
        }
    }

    #[test]
    fn a_word_that_only_begins_like_a_token_stays() {
        assert_eq!(without_tokens("xoxo-ada, xoxo- bob"), "xoxo-ada, xoxo- bob");
        assert_eq!(without_tokens("plan.pdf?t=xoxe-ada"), "plan.pdf");
        assert_eq!(without_tokens(&format!("d%3Dxoxd-{};", "a".repeat(40))), "d%3D;");
    }
}
