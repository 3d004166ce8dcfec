//! Turns foreign names into valid channel names and handles. One `Names` never returns the same name twice.

use lockstep_chat::{CHANNEL_BYTES_MAX, ChannelName, HANDLE_BYTES_MAX, Invalid, LABEL_CHARS_MAX, Label, UserName};
use lockstep_text::without_accents;
use std::collections::BTreeSet;

/// The number of characters of an id that distinguish duplicate names.
const ID_LETTERS: usize = 4;
const TEAM_LETTERS: usize = 24;

/// Shortens a text to one line that fits a title or a display name.
pub fn label(text: &str) -> Option<Label> {
    Label::new(&text.trim().replace(char::is_control, " ").chars().take(LABEL_CHARS_MAX).collect::<String>()).ok()
}

/// The first text that is not blank.
pub(crate) fn first<'v>(texts: &[&'v str]) -> &'v str {
    texts.iter().copied().find(|text| !text.trim().is_empty()).unwrap_or_default()
}

/// The name in lower-case ASCII without accents, and with `-` for every other character but those of `also`.
fn plain(name: &str, also: &[char]) -> String {
    without_accents(name).replace(|letter: char| !letter.is_ascii_alphanumeric() && !also.contains(&letter), "-")
}

/// The names that are already in use.
#[derive(Debug, Default)]
pub struct Names(BTreeSet<String>);

impl Names {
    /// `first` goes before a name that does not begin with a letter or digit.
    fn unique_name(&mut self, first: char, name: String, (id, letters): (&str, usize), bytes_max: usize) -> String {
        let id = plain(id, &[]);
        let name = match name.find(|letter: char| letter.is_ascii_alphanumeric()) {
            Some(0) => name,
            Some(_) => format!("{first}{name}"),
            None => format!("{first}-{id}"),
        };
        let id = &id[id.len().saturating_sub(letters)..];
        let ends =
            [String::new(), format!("-{id}")].into_iter().chain((2_u64..).map(|number| format!("-{id}-{number}")));
        let mut names = ends.map(|end| format!("{name:.length$}{end}", length = bytes_max - end.len()));
        names.find(|name| self.0.insert(name.clone())).unwrap_or_default()
    }

    /// Keeps a name from being returned. False if it is in use already.
    pub fn reserve(&mut self, name: &str) -> bool {
        self.0.insert(name.to_owned())
    }

    /// A name for a channel. Each call gives another one. Of an id `TEAM/NAME`, the team distinguishes duplicates.
    pub fn channel(&mut self, name: &str, id: &str) -> Result<ChannelName, Invalid> {
        let id = id.split_once('/').map_or((id, ID_LETTERS), |(team, _)| (team, TEAM_LETTERS));
        ChannelName::new(&self.unique_name('c', plain(name, &['_']), id, CHANNEL_BYTES_MAX))
    }

    pub fn handle(&mut self, name: &str, id: &str) -> Result<UserName, Invalid> {
        UserName::handle(&self.unique_name('u', plain(name.trim(), &['.', '_']), (id, ID_LETTERS), HANDLE_BYTES_MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_channel_has_a_lawful_name_of_its_own() {
        let mut names = Names::default();
        let mut name = |name: &str, id: &str| names.channel(name, id).expect("a name").as_str().to_owned();
        for (theirs, id, ours) in [
            ("meetup", "C00000001", "meetup"),
            ("meetup-", "C00000002", "meetup-"),
            ("Meetup", "C00000003", "meetup-0003"),
            ("meetup", "sales/meetup", "meetup-sales"),
            ("release-1.0", "C00000004", "release-1-0"),
            ("\u{e9}quipe", "C00000005", "equipe"),
            ("\u{6280}\u{8853}", "C00000006", "c-c00000006"),
            ("_x", "C00000007", "c_x"),
        ] {
            assert_eq!(name(theirs, id), ours, "{theirs}");
        }
        let long: BTreeSet<_> = (0..5).map(|_| name(&"x".repeat(90), "C 技")).collect();
        assert_eq!(long.iter().map(String::len).collect::<Vec<_>>(), [80; 5]);
    }

    #[test]
    fn every_user_has_a_lawful_handle() {
        let mut names = Names::default();
        let mut name = |name: &str, id: &str| names.handle(name, id).expect("a name").as_str().to_owned();
        for (theirs, id, ours) in [
            ("a.b", "U00000001", "a.b"),
            ("a_b", "U00000002", "a_b"),
            ("Deploy Bot", "B00000003", "deploy-bot"),
            ("deploy bot", "B00000004", "deploy-bot-0004"),
            ("", "U00000005", "u-u00000005"),
        ] {
            assert_eq!(name(theirs, id), ours, "{theirs}");
        }
    }
}
