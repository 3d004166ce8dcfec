//! The names of the reasons for an item in the inbox.

use lockstep_chat::Reason;

pub const REASONS: [Reason; 7] = [
    Reason::Mention,
    Reason::Direct,
    Reason::Reply,
    Reason::Everyone,
    Reason::Channel,
    Reason::Keyword,
    Reason::Reminder,
];

pub fn reason_name(reason: Reason) -> &'static str {
    match reason {
        Reason::Mention => "mention",
        Reason::Direct => "direct",
        Reason::Reply => "reply",
        Reason::Everyone => "everyone",
        Reason::Channel => "channel",
        Reason::Keyword => "keyword",
        Reason::Reminder => "reminder",
    }
}
