//! An alert as one document in Markdown, for the review of an incident.
//!
//! The texts of sources and people are escaped or fenced. So none can load a picture, or pose as a line of the timeline.

use lockstep_chat::{
    Alert, AlertActor, AlertOrigin, AlertStory, Happening, Note, RestartCause, RingWay, SilenceKind, UserName,
};
use lockstep_gateway::json::alerts::{AlertStateJson, severity_name, way_name};
use lockstep_gateway::json::instant;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::page::MessageRef;

const REPLY_BYTES_MAX: usize = 512 << 10;

#[derive(Default)]
pub(crate) struct Export {
    head: String,
    entries: Vec<(Timestamp, String)>,
    reply_bytes: usize,
    /// Whether a reply did not fit. All later ones are left out, too.
    pub(crate) is_cut: bool,
}

impl Export {
    pub(crate) fn new(story: &AlertStory, author: &UserName) -> Self {
        let mut export = Self { head: head(&story.alert, author), ..Self::default() };
        for entry in &story.timeline {
            export.add_happening(entry.at, &entry.what);
        }
        export
    }

    /// The timeline keeps its order, also if a new primary's clock is behind.
    fn add_happening(&mut self, at: Timestamp, what: &Happening) {
        let sort_key = self.entries.last().map_or(at, |(last, _)| at.max(*last));
        self.entries.push((sort_key, paragraph(at, &sentence(what))));
    }

    pub(crate) fn add_reply(&mut self, reply: MessageRef<'_>, notes: &[Note]) {
        if self.is_cut {
            return;
        }

        let at = notes.iter().find_map(|note| if let Note::PostedAt(at) = note { Some(*at) } else { None });
        let at = at.unwrap_or(reply.id);
        let text = paragraph(at, &reply_text(reply, notes));

        self.reply_bytes += text.len();
        self.is_cut = self.reply_bytes > REPLY_BYTES_MAX;
        if !self.is_cut {
            self.entries.push((at, text));
        }
    }

    pub(crate) fn finish(mut self) -> String {
        self.entries.sort_by_key(|(at, _)| *at);

        let mut text = self.head + "\n## Timeline (UTC)\n";
        text.extend(self.entries.into_iter().map(|(_, entry)| entry));
        if self.is_cut {
            text += "\nThe thread is too long for this export. Read its later replies in Lockstep.\n";
        }
        text
    }
}

fn head(alert: &Alert, author: &UserName) -> String {
    let origin = match &alert.origin {
        AlertOrigin::Source { name, .. } => name.to_string(),
        AlertOrigin::Person => format!("@{author}"),
    };
    let facts = [
        ("Alert", alert.id.to_string()),
        ("State", AlertStateJson::from(alert.state()).to_string()),
        ("Team", format!("@{}", alert.group)),
        ("From", origin),
    ];

    let card = &alert.card;
    let item = |name: &str, value: &str| format!("- {}: {}\n", inline(name), inline(value));
    let mut text = format!("# {}\n\n", inline(&card.title));
    text.extend(facts.iter().map(|(name, value)| item(name, value)));
    if !card.summary.is_empty() {
        text += &format!("\n{}\n", fenced(&card.summary));
    }

    for (heading, pairs) in [("\n## Labels\n\n", &card.labels), ("\n## Links\n\n", &card.links)] {
        if !pairs.is_empty() {
            text += heading;
            text.extend(pairs.iter().map(|(name, value)| item(name, value)));
        }
    }
    text
}

fn time_of(at: Timestamp) -> String {
    instant(at).split('.').next().unwrap_or_default().replace('T', " ")
}

fn paragraph(at: Timestamp, text: &str) -> String {
    format!("\n**{}** {text}\n", time_of(at))
}

fn sentence(what: &Happening) -> String {
    match what {
        Happening::Opened => "The alert fired.".to_owned(),
        Happening::Step { round, step, rung, is_skipped, by, .. } => {
            let cause = by.as_ref().map(|user| format!("{} escalated. ", person(user, &[]))).unwrap_or_default();
            let people = Vec::from_iter(rung.iter().map(|(user, ways)| person(user, ways))).join(", ");
            let people = if rung.is_empty() { "nobody" } else { people.as_str() };
            let skipped = if *is_skipped { " It reached no working device, and was skipped." } else { "" };
            format!("{cause}Step {} of round {} rang {people}.{skipped}", u16::from(*step) + 1, u16::from(*round) + 1)
        }
        Happening::Repeated(1) => "The source fired again.".to_owned(),
        Happening::Repeated(count) => format!("The source fired {count} more times."),
        Happening::Acknowledged(by) => format!("Acknowledged by {}.", actor(by)),
        Happening::Resolved(by) => format!("Resolved by {}.", actor(by)),
        Happening::Unanswered => "The policy ended without an answer.".to_owned(),
        Happening::News { members, count, rise } => {
            let risen = rise.map(|severity| format!("The severity rose to {}.", severity_name(severity)));
            let added = (*count > 0).then(|| format!("New: {}.", named(members, *count)));
            Vec::from_iter(added.into_iter().chain(risen)).join(" ")
        }
        Happening::Recovered { members, count } => format!("Recovered: {}.", named(members, *count)),
        Happening::Restarted(cause) => format!("The policy started again, because {}.", reason(*cause)),
        Happening::Snoozed { by, until } => format!("Snoozed by {} until {}.", actor(by), time_of(*until)),
        Happening::Paused(until) => format!("Nobody was rung, because the source is paused until {}.", time_of(*until)),
        Happening::Low => "Nobody was rung, because the severity is low.".to_owned(),
        Happening::Rang { user, ways, is_handover: true } => format!("A handover rang {}.", person(user, ways)),
        Happening::Rang { user, ways, is_handover: false } => {
            format!("The news rang the owner, {}.", person(user, ways))
        }
        Happening::Delivery { user, way, is_accepted } => {
            let verb = if *is_accepted { "accepted" } else { "refused" };
            format!("The ring for {} was {verb} by {}.", person(user, &[]), way_name(*way))
        }
        Happening::Untaken => "No device took the ring, so the next step fired early.".to_owned(),
    }
}

fn named(members: &[String], count: u32) -> String {
    let more = (count as usize).saturating_sub(members.len());
    let names = members.iter().map(|name| inline(name)).chain((more > 0).then(|| format!("{more} more")));
    Vec::from_iter(names).join("; ")
}

fn reason(cause: RestartCause) -> &'static str {
    match cause {
        RestartCause::News => "there was news",
        RestartCause::End(SilenceKind::Acknowledged) => "the acknowledgement timed out",
        RestartCause::End(SilenceKind::Snoozed) => "the snooze ended",
        RestartCause::End(SilenceKind::Paused) => "the pause of the source ended",
        RestartCause::Source => "the source took the acknowledgement back",
        RestartCause::Settings => "the source now rings for low severities",
        RestartCause::StillFiring => "the source reported that the alert still fires",
    }
}

fn actor(by: &AlertActor) -> String {
    match by {
        AlertActor::Person(user, way) => person(user, &[*way]),
        AlertActor::Source => "the source".to_owned(),
        AlertActor::Restore => "the restore of a backup".to_owned(),
    }
}

fn person(user: &UserName, ways: &[RingWay]) -> String {
    let name = inline(user.as_str());
    let ways = Vec::from_iter(ways.iter().copied().map(way_name)).join(", ");
    if ways.is_empty() { format!("@{name}") } else { format!("@{name} ({ways})") }
}

fn reply_text(reply: MessageRef<'_>, notes: &[Note]) -> String {
    let user = inline(reply.user);
    if notes.iter().any(|note| matches!(note, Note::DeletedAt(_))) {
        return format!("A reply of @{user} was deleted.");
    }

    let quoted = |stored: &str| fenced(&lockstep_text::parse(stored).markdown());
    let mut parts = vec![format!("@{user} replied:")];
    if !reply.text.is_empty() {
        parts.push(quoted(reply.text));
    }
    for note in notes {
        if let Note::Files(files) = note {
            parts.extend(files.iter().map(|file| format!("File: {}", inline(file.info.name.as_str()))));
        } else if let Note::Forward(copy) = note {
            parts.push(format!("Forwarded from {}:\n\n{}", person(&copy.user, &[]), quoted(copy.text.as_str())));
        }
    }
    parts.join("\n\n")
}

/// On one line, and without markup.
fn inline(text: &str) -> String {
    let mut line = String::new();
    for sign in text.chars() {
        if r"\`*_~[]<>#".contains(sign) {
            line.push('\\');
        }
        line.push(if lockstep_text::is_unsafe(sign) { ' ' } else { sign });
    }
    line
}

/// The fence is longer than any in the text.
fn fenced(text: &str) -> String {
    let text = lockstep_text::harmless(text);
    let longest = text.split(|sign| sign != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}\n{text}\n{fence}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{ChannelName, StepTarget};

    fn second(number: u64) -> Timestamp {
        Timestamp(number * 1_000_000)
    }

    fn reply(export: &mut Export, text: &str, notes: &[Note]) {
        let channel = &ChannelName::new("ops").expect("a name");
        export.add_reply(MessageRef { id: second(50), channel, user: "bob", text, starred_by: &[] }, notes);
    }

    #[test]
    fn replies_stand_between_the_happenings_by_their_true_time() {
        let ada = UserName::new("ada").expect("a name");
        let rung = vec![(ada.clone(), vec![RingWay::WebPush, RingWay::Ntfy])];
        let target = StepTarget::OnCall;
        let step = Happening::Step { round: 0, step: 1, target, rung, is_skipped: false, due_at: None, by: None };

        let mut export = Export::default();
        export.add_happening(second(1), &step);
        export.add_happening(second(9), &Happening::Acknowledged(AlertActor::Person(ada, RingWay::Ntfy)));
        export.add_happening(second(8), &Happening::Resolved(AlertActor::Source));
        reply(&mut export, "a &lt; b", &[Note::PostedAt(second(5))]);

        assert_eq!(
            export.finish(),
            "\n## Timeline (UTC)\n\n\
             **1970-01-01 00:00:01** Step 2 of round 1 rang @ada (push, ntfy).\n\n\
             **1970-01-01 00:00:05** @bob replied:\n\n```\na < b\n```\n\n\
             **1970-01-01 00:00:09** Acknowledged by @ada (ntfy).\n\n\
             **1970-01-01 00:00:08** Resolved by the source.\n"
        );
    }

    #[test]
    fn foreign_text_stays_text() {
        assert_eq!(inline("![a](b)\n# <img>"), r"!\[a\](b) \# \<img\>");
        assert_eq!(fenced("````\n<img>"), "`````\n````\n<img>\n`````");
    }

    #[test]
    fn a_long_thread_is_cut_and_the_export_says_so() {
        let mut export = Export { reply_bytes: REPLY_BYTES_MAX - 150, ..Export::default() };
        for text in ["first", &"long ".repeat(30), "third"] {
            reply(&mut export, text, &[]);
        }

        let text = export.finish();
        assert_eq!(
            ["first", "long long", "third", "later replies"].map(|part| text.contains(part)),
            [true, false, false, true]
        );
    }
}
