//! Draws an event as the fields of a message for Slack.
//!
//! Strangers write titles and comments. So each text is cut, mentions nobody, and hides no URL.

use super::event::{Act, Event, Link, Push, State, Subject, Update};
use lockstep_parse::literal::literal;
use lockstep_parse::markdown::{escaped, of_person};
use lockstep_text::{Span, SpanKind, harmless, parse, rewritten};
use serde_json::{Map, Value, json};
use std::borrow::Cow;
use url::Url;

const LINE_CHARS_MAX: usize = 200;
const EXCERPT_CHARS_MAX: usize = 500;
const EXCERPT_LINES_MAX: usize = 8;
/// Links by reference can repeat a long URL.
const EXCERPT_BYTES_MAX: usize = 3_000;
const URL_BYTES_MAX: usize = 1_000;
const HASH_CHARS: usize = 7;
const GREY: &str = "#8b949e";

/// The message in the channel.
pub fn message(event: &Event) -> Map<String, Value> {
    let mut card = match &event.update {
        Update::Push(push) => of_push(&actor(event), push),
        Update::Subject(subject, _) => of_subject(subject),
        Update::Release { name, notes } => {
            card("good", &format!("{} {}", link("Released", &name.url), line(&name.label)), &excerpt(notes, ""))
        }
        Update::FailedRun { name, branch, commit } => {
            let title = format!("{} {} failed on {}", link("Run", &name.url), line(&name.label), line(branch));
            card("danger", &title, &line(commit))
        }
    };
    card["footer"] = link(&event.repository.label, &event.repository.url).into();
    Map::from_iter([("attachments".to_owned(), json!([card]))])
}

/// The reply in the thread of a card.
pub fn reply(event: &Event) -> Option<Map<String, Value>> {
    let Update::Subject(subject, act) = &event.update else { return None };
    let noun = subject.noun;
    let deed = match act {
        Act::Opened if subject.author.is_empty() => format!("opened this {noun}"),
        Act::Opened | Act::Edited => return None,
        Act::Pushed => "pushed new commits".to_owned(),
        Act::Ready => format!("marked this {noun} as ready"),
        Act::Drafted => format!("marked this {noun} as a draft"),
        Act::Closed if subject.state == State::Merged => format!("merged this {noun}"),
        Act::Closed => format!("closed this {noun}"),
        Act::Reopened => format!("reopened this {noun}"),
        Act::Remark { verb, url, text } => {
            format!("{}\n{}", link(verb, url), excerpt(text, "> ")).trim_end().to_owned()
        }
    };
    Some(Map::from_iter([("text".to_owned(), Value::String(format!("{} {deed}", actor(event))))]))
}

fn card(color: &str, title: &str, text: &str) -> Value {
    json!({ "color": color, "title": title, "text": text })
}

fn of_subject(subject: &Subject) -> Value {
    let (state, color) = match subject.state {
        State::Draft => ("Draft", GREY),
        State::Open => ("Open", "#2da44e"),
        State::Closed => ("Closed", GREY),
        State::Merged => ("Merged", "#8957e5"),
    };

    let mut facts = format!("*{state}* {}", subject.noun);
    for (word, name) in [("by", &subject.author), ("from", &subject.source_branch), ("into", &subject.target_branch)] {
        if !name.is_empty() {
            facts += &format!(" {word} {}", line(name));
        }
    }

    let number = link(&format!("{}{}", subject.sign, subject.number), &subject.title.url);
    let title = format!("{number} {}", line(&subject.title.label));
    card(color, &title, format!("{facts}\n{}", excerpt(&subject.description, "")).trim_end())
}

fn of_push(actor: &str, push: &Push) -> Value {
    let tag = push.reference.strip_prefix("refs/tags/");
    let noun = if tag.is_some() { "tag" } else { "branch" };
    let name = line(tag.or(push.reference.strip_prefix("refs/heads/")).unwrap_or(&push.reference));
    let verb = if push.is_forced { "force-pushed" } else { "pushed" };
    if push.is_deleted {
        return card(GREY, &format!("{actor} deleted the {noun} {name}"), "");
    }
    if tag.is_some() || push.count == 0 {
        let verb = if push.is_new { "created" } else { verb };
        return card(GREY, &format!("{actor} {verb} the {noun} {name}"), "");
    }

    let mut lines = Vec::new();
    for (Link { label, url }, message) in &push.commits {
        let hash = String::from_iter(label.chars().take(HASH_CHARS));
        lines.push(format!("{} {}", link(&hash, url), line(message)));
    }
    if push.count > lines.len() {
        lines.push(format!("and {} more", push.count - lines.len()));
    }

    let plural = if push.count == 1 { "" } else { "s" };
    let commits = link(&format!("{} commit{plural}", push.count), &push.compare_url);
    let novelty = if push.is_new { "the new branch " } else { "" };
    card(GREY, &format!("{actor} {verb} {commits} to {novelty}{name}"), &lines.join("\n"))
}

fn actor(event: &Event) -> String {
    if event.actor.is_empty() { "Somebody".to_owned() } else { line(&event.actor) }
}

/// A web URL that cannot end the markup of its link.
fn address(url: &str) -> Option<String> {
    let url = Url::parse(url).ok().filter(|url| matches!(url.scheme(), "http" | "https"))?;
    let address = escaped(url.as_str()).replace('|', "%7C").replace('`', "%60");
    (address.len() <= URL_BYTES_MAX).then_some(address)
}

/// A label cannot escape all signs. So one with others than those of names and numbers gets no link.
fn link(label: &str, url: &str) -> String {
    let is_plain = label.chars().all(|sign| sign.is_alphanumeric() || " #!/._-".contains(sign));
    match address(url) {
        Some(address) if is_plain && label.len() <= LINE_CHARS_MAX => format!("<{address}|{label}>"),
        Some(_) | None => line(label),
    }
}

fn cut(text: &str, chars_max: usize) -> String {
    match text.char_indices().nth(chars_max) {
        Some((end, _)) => format!("{} …", &text[..end]),
        None => text.to_owned(),
    }
}

fn line(text: &str) -> String {
    literal(&cut(harmless(text).trim().lines().next().unwrap_or_default(), LINE_CHARS_MAX))
}

/// The beginning of a text in Markdown, without blank lines. Each line begins with `margin`.
fn excerpt(markdown: &str, margin: &str) -> String {
    let laid_out = |text: &str| {
        let lines = text.lines().filter(|line| !line.trim().is_empty());
        Vec::from_iter(lines.map(|line| format!("{margin}{line}"))).join("\n")
    };
    let source = beginning(markdown);
    let ours = of_person(&source);
    let text = laid_out(&rewritten(&harmless(&ours), Cow::Borrowed, disarmed));

    // A replacement can give its neighbours a new meaning.
    let parts = parse(&text);
    let is_safe = !parts.spans().any(is_call) && parts.hidden_addresses().next().is_none();
    if is_safe && text.len() <= EXCERPT_BYTES_MAX { text } else { laid_out(&literal(&source)) }
}

fn is_call(span: &Span) -> bool {
    matches!(span.kind, SpanKind::Mention | SpanKind::Group)
}

/// Makes a mention plain, and writes a link's URL behind its label. `None` for other markup.
fn disarmed(_source: &str, spans: &[Span]) -> Option<String> {
    let label = String::from_iter(spans.iter().map(|span| span.text.as_str()));
    let plain = literal(&label);

    match spans.first()?.link.as_deref().filter(|url| *url != label).map(address) {
        Some(Some(url)) => Some(format!("{plain} (<{url}>)")),
        Some(None) => Some(plain),
        None => spans.iter().any(is_call).then_some(plain),
    }
}

/// Leaves out the hidden comments of templates and bots.
fn beginning(text: &str) -> String {
    let mut visible = String::new();
    let mut rest = text;
    while let Some((before, comment)) = rest.split_once("<!--")
        && let Some((_, after)) = comment.split_once("-->")
    {
        visible.push_str(before);
        rest = after;
    }

    let visible = cut(harmless(&(visible + rest)).trim(), EXCERPT_CHARS_MAX);
    let mut lines = Vec::from_iter(visible.lines());
    let beyond = visible.lines().enumerate().filter(|(_, line)| !line.trim().is_empty()).nth(EXCERPT_LINES_MAX);
    if let Some((place, _)) = beyond {
        lines.truncate(place);
        lines.push("…");
    }
    lines.join("\n")
}
