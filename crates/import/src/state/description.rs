//! Fits the topic and the purpose of a conversation into our limits. The links of a long one become bookmarks.

use super::State;
use crate::names::{first, label};
use lockstep_chat::{
    BOOKMARKS_MAX, BookmarkUrl, ImportedDescription, PURPOSE_CHARS_MAX, Purpose, TOPIC_CHARS_MAX, Topic,
};
use lockstep_parse::markdown::escaped;
use lockstep_text::Parts;

pub const LINK_LOST: &str = "link that cannot become a bookmark: a conversation has 30, each with an HTTP or HTTPS URL";

/// The longest start of a plain text that has at most `chars_max` characters when it is escaped.
fn start(plain: &str, chars_max: usize) -> &str {
    let mut chars = 0;
    let beyond = plain.char_indices().find(|(_, sign)| {
        chars += escaped(&sign.to_string()).chars().count();
        chars > chars_max
    });
    let Some((end, _)) = beyond else { return plain };

    // Half of an address would lead to another page.
    let start = &plain[..end];
    let last_word = start.rsplit(' ').next().unwrap_or_default();
    if last_word.contains("://") { &start[..end - last_word.len()] } else { start }
}

impl State {
    /// Both texts have our markup.
    pub(crate) fn describe(
        &mut self,
        topic: &str,
        purpose: &str,
        location: &str,
    ) -> (Option<Topic>, ImportedDescription) {
        let mut description = ImportedDescription::default();
        let topic = self.fitted("topic", TOPIC_CHARS_MAX, topic, &mut description, location);
        let purpose = self.fitted("purpose", PURPOSE_CHARS_MAX, purpose, &mut description, location);

        description.purpose = Purpose::new(&purpose).ok();
        (Topic::new(&topic).ok(), description)
    }

    /// A text that is too long loses its markup first, and then its end.
    fn fitted(
        &mut self,
        noun: &str,
        chars_max: usize,
        text: &str,
        description: &mut ImportedDescription,
        location: &str,
    ) -> String {
        let line = text.replace(char::is_control, " ");
        if line.trim().chars().count() <= chars_max {
            return line.trim().to_owned();
        }

        let parts = lockstep_text::parse(text);
        self.bookmark_links(&parts, description, location);

        let plain = parts.plain().replace(char::is_control, " ");
        let plain = plain.trim();
        let kept = start(plain, chars_max);
        if kept.len() < plain.len() {
            let reason = format!("{noun} that was cut to {chars_max} characters");
            self.report.lose(&reason, &format!("{location}, which loses \"{:.80}\"", &plain[kept.len()..]));
        }
        escaped(kept.trim_end())
    }

    pub(crate) fn bookmark(
        &mut self,
        title: &str,
        address: &str,
        description: &mut ImportedDescription,
        location: &str,
    ) {
        let all = &mut description.bookmarks;
        if all.iter().any(|(_, known)| known.as_str() == address) {
            return;
        }

        match label(first(&[title, address])).zip(BookmarkUrl::new(address).ok()) {
            Some(bookmark) if all.len() < BOOKMARKS_MAX => all.push(bookmark),
            Some(_) | None => self.report.lose(LINK_LOST, &format!("{location}: {address}")),
        }
    }

    fn bookmark_links(&mut self, parts: &Parts, description: &mut ImportedDescription, location: &str) {
        for spans in parts.blocks.iter().flat_map(|block| block.spans.chunk_by(|one, next| one.link == next.link)) {
            let title = String::from_iter(spans.iter().map(|span| span.text.as_str()));
            // The text itself keeps a typed address of mail.
            if let Some(address) = spans[0].link.as_deref()
                && address.strip_prefix("mailto:") != Some(&title)
            {
                self.bookmark(&title, address, description, location);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::Program;

    /// The topic, the bookmarks, and the places of the losses.
    fn described(topic: &str) -> (String, Vec<String>, Vec<String>) {
        let mut state = State::new(Program::Slack);
        let (topic, description) = state.describe(topic, "", "deck");
        let bookmarks = description.bookmarks.iter().map(|(title, url)| format!("{title} {}", url.as_str()));
        let places = state.report.losses.into_values().flat_map(|loss| loss.places);
        (topic.expect("a topic").as_str().to_owned(), bookmarks.collect(), places.collect())
    }

    #[test]
    fn only_a_long_topic_gives_its_links_to_the_bookmarks() {
        let short = "*See* <https://a.example|A>";
        assert_eq!(described(short), (short.to_owned(), vec![], vec![]));

        let far = format!("https://b.example/{}", "b".repeat(250));
        let (topic, bookmarks, losses) = described(&format!("{short}\n<{far}|*B* 2> {short} &lt;!here&gt;"));
        assert_eq!(topic, "See A B 2 See A &lt;!here&gt;");
        assert_eq!(bookmarks, ["A https://a.example".to_owned(), format!("B 2 {far}")]);
        assert_eq!(losses, [""; 0]);
    }

    #[test]
    fn the_report_names_the_lost_words_and_links() {
        let words = "é".repeat(235);
        let (topic, bookmarks, losses) = described(&format!("{words} https://a.example/b <tel:1|Call>"));
        assert_eq!((topic, bookmarks.len()), (words, 1));
        assert_eq!(losses, ["deck: tel:1", "deck, which loses \"https://a.example/b Call\""]);

        let many = Vec::from_iter((0..=BOOKMARKS_MAX).map(|number| format!("<https://a.example/{number}|a>")));
        assert_eq!(described(&many.join(" ")).2, ["deck: https://a.example/30"]);
    }
}
