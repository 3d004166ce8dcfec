//! The programs whose exports can be imported, and the words that a report has for each.

use std::fmt;

const ABOUT_SLACK: [&str; 3] = [
    "Slack exports only links to files. --fetch-files downloads them, until the export is revoked.",
    "Slack exports no earlier versions of texts, stars of others, or messages that a free plan hides.",
    "Everybody who has the archive can read your files at Slack. Delete it, or revoke the export there.",
];

const ABOUT_MATTERMOST: [&str; 3] = [
    "Mattermost exports no passwords, tokens, groups, bookmarks, deleted posts or earlier versions of texts.",
    "The import skips roles, favourites, notification settings, followed threads and buttons.",
    "Create each webhook again. Its sender only needs the new URL.",
];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Program {
    #[default]
    Slack,
    Mattermost,
}

impl Program {
    /// The file that lists the people.
    pub fn users_file(self) -> &'static str {
        match self {
            Self::Slack => "users.json",
            Self::Mattermost => "import.jsonl",
        }
    }

    /// How `--channel` names a channel.
    pub fn channel_rule(self) -> &'static str {
        match self {
            Self::Slack => "the name or the id of one public channel in channels.json",
            Self::Mattermost => "one open channel of the export, as NAME or TEAM/NAME",
        }
    }

    /// Without ids, a name may stand for another person or channel in the next export.
    pub fn has_ids(self) -> bool {
        self == Self::Slack
    }

    pub(super) fn last_lines(self) -> [&'static str; 3] {
        match self {
            Self::Slack => ABOUT_SLACK,
            Self::Mattermost => ABOUT_MATTERMOST,
        }
    }
}

impl fmt::Display for Program {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, formatter)
    }
}
