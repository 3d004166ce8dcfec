//! The texts of reminders, and of the notices that the program's own bot writes by itself.

use crate::languages::Language;
use crate::state::ClientApi;
use lockstep_chat::{
    ChannelName, Destination, Invalid, ReadLanguage, ReturnScheduled, Scheduled, Text, Unsent, UserName, slack,
};

/// The code of a series whose next occurrence the gateway cannot compute.
pub(super) const NO_NEXT_OCCURRENCE: &str = "time_zone_unknown";
/// The code of a message that a restore has held back.
const RESTORED: &str = "restored";
/// The whole text waits under Drafts.
const QUOTED_CHARS_MAX: usize = 1_000;

/// English if the read fails, because a message in English is better than none.
pub async fn language_of<'a>(api: &'a ClientApi, user: &UserName) -> &'a Language {
    let tag = api.service.read_as_operator(ReadLanguage { user: user.clone() }).await;
    api.outgoing.languages.get(tag.unwrap_or_default().as_ref())
}

/// The prefix distinguishes a user's words from the bot's own, so a long text loses its end instead.
pub(super) fn reminder(language: &Language, text: &Text) -> Result<Text, Invalid> {
    Text::cut(&language.text("Reminder: {text}", &[("text", text.as_str())]))
}

/// The markup has only the id. So the reader sees a title only while they may see the conversation.
fn channel_reference(language: &Language, url: &str, channel: &ChannelName) -> String {
    let link = if channel.is_direct() {
        format!("<{url}/c/{channel}|{}>", language.text("Direct message", &[]))
    } else {
        format!("<#{}>", slack::channel_id(channel))
    };
    language.text("Conversation: {link}", &[("link", link.as_str())])
}

pub(super) fn lost_reminder(language: &Language, url: &str, channel: &ChannelName) -> Result<Text, Invalid> {
    let headline = language.text("Your reminder is due, but its message was deleted.", &[]);
    Text::new(&[headline, channel_reference(language, url, channel)].join("\n"))
}

/// `None` stands for the operator.
pub fn link_made(language: &Language, admin: Option<&str>) -> String {
    let headline = match admin {
        Some(admin) => {
            language.text("The admin {admin} has made a password link for your account.", &[("admin", admin)])
        }
        None => language.text("The server’s operator has made a password link for your account.", &[]),
    };
    let advice = language.text("It opens all your conversations. If you did not ask for it, tell another admin.", &[]);
    format!("{headline} {advice}")
}

pub fn link_used(language: &Language) -> String {
    language.text("A password link for your account was used. If that was not you, tell an admin at once.", &[])
}

/// Returns a scheduled message to its author at a restore. It may have been sent or cancelled since the backup.
pub fn held(
    language: &Language,
    url: &str,
    user: &UserName,
    scheduled: &Scheduled,
) -> Result<ReturnScheduled, Invalid> {
    let unsent = Unsent { code: RESTORED.into(), detail: "the server was restored from a backup".into() };
    let notice = returned(language, url, scheduled, &unsent)?;
    Ok(ReturnScheduled { ticket: scheduled.ticket(user).into(), unsent: unsent.into(), notice })
}

fn cause(language: &Language, unsent: &Unsent) -> String {
    match unsent.code.as_str() {
        "channel_not_found" => language.text("you are no longer in the conversation", &[]),
        "message_not_found" => language.text("the thread is gone", &[]),
        "thread_elsewhere" => language.text("the thread has moved to another channel", &[]),
        "internal" => language.text("a bug in Lockstep has stopped it", &[]),
        "unauthenticated" => language.text("your access had ended", &[]),
        "channel_archived" => language.text("the channel was archived", &[]),
        "channel_read_only" => language.text("the channel is read-only", &[]),
        NO_NEXT_OCCURRENCE => language.text("its time zone is unknown", &[]),
        RESTORED => language.text("the server was restored from a backup", &[]),
        _ => unsent.detail.clone(),
    }
}

/// Says why a message was not sent, where it should have gone and where it waits, and quotes it.
pub(super) fn returned(
    language: &Language,
    url: &str,
    scheduled: &Scheduled,
    unsent: &Unsent,
) -> Result<Text, Invalid> {
    let cause = cause(language, unsent);
    let values = [("cause", cause.as_str())];
    let headline = if matches!(scheduled.destination, Destination::Conversation(..)) {
        language.text("Your scheduled message was not sent: {cause}.", &values)
    } else {
        language.text("Your reminder has stopped: {cause}.", &values)
    };

    let link = format!("<{url}/later/drafts|{}>", language.text("Drafts", &[]));
    let advice = language.text("Copy its text or choose a new time under {link}.", &[("link", link.as_str())]);

    let mut chars = scheduled.text.as_str().chars();
    let mut quoted = String::from_iter(chars.by_ref().take(QUOTED_CHARS_MAX));
    if chars.next().is_some() {
        quoted.push('…');
    }

    let mut lines = vec![format!("{headline} {advice}")];
    lines.extend(scheduled.destination.channel().map(|channel| channel_reference(language, url, channel)));
    lines.push(format!("&gt;&gt;&gt; {quoted}"));
    Text::cut(&lines.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::languages::ENGLISH;
    use lockstep_chat::TEXT_CHARS_MAX;

    #[test]
    fn the_longest_reminder_keeps_its_prefix() {
        let longest = Text::new(&"ä".repeat(TEXT_CHARS_MAX)).expect("a text");
        assert!(reminder(&ENGLISH, &longest).expect("it fits").as_str().starts_with("Reminder: ä"));
    }
}
