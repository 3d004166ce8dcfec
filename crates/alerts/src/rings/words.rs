//! The texts and links of a ring, in its person's language. All ways show the same.

use super::situation::Situation;
use super::token::{RingToken, Target};
use crate::proposals::{line, other_labels, shortened};
use lockstep_chat::{Alert, AlertRing, DeviceAddress, RingWay};
use lockstep_gateway::languages::Language;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use lockstep_text::harmless;

/// With the count and the news before it, the text fits Pushover's 1,024 characters and ntfy's 4,096 bytes.
const TEXT_CHARS_MAX: usize = 500;
const NEWS_CHARS_MAX: usize = 200;

#[derive(Default)]
pub(crate) struct Button {
    pub label: String,
    /// For a POST.
    pub path: String,
}

pub(crate) struct Words {
    pub title: String,
    /// Never empty.
    pub text: String,
    /// The alerts that ring for the person.
    pub count: usize,
    /// The alert's path in the web app, which needs a sign-in.
    pub path: String,
    /// The screen with the buttons, which needs none.
    pub ring_path: String,
    /// Acknowledges the alert that the ring describes.
    pub one: Button,
    /// Acknowledges all that it counts, if that is more than one.
    pub all: Option<Button>,
}

impl Words {
    pub(crate) fn of_ring(language: &Language, situation: &Situation, ring: &AlertRing, target: Target) -> Self {
        let mut words = Self::fixed(language, situation);
        let token = RingToken::new(&situation.user, ring, target);
        let mut sealed = token.encrypt(&situation.setup);
        words.one.path = format!("/v1/rings/{sealed}");

        if words.count > 1 && !ring.is_test {
            sealed = RingToken { is_for_all: true, ..token }.encrypt(&situation.setup);
            let label = language.text("Acknowledge all {count}", &[("count", &words.count.to_string())]);
            words.all = Some(Button { label, path: format!("/v1/rings/{sealed}") });
        }
        words.ring_path = format!("/ring#{sealed}");

        if ring.is_test {
            let text = language.text("This is only a test. Acknowledge it to show that it reaches you.", &[]);
            return Self { title: language.text("Test alert", &[]), text, count: 1, ..words };
        }

        if let Some(alert) = shown_alert(situation, ring, target) {
            // After a panic, the ring goes out with the fixed text.
            let _ = PanicBoundary::Job.catch(|| words.describe(language, alert));
        }
        words
    }

    /// It tells nothing of the alert, because the person may have lost the right to read it.
    pub(crate) fn of_stop(language: &Language, situation: &Situation) -> Self {
        Self { text: language.text("This alert no longer rings for you.", &[]), ..Self::fixed(language, situation) }
    }

    /// For a service that has room for one button.
    pub(crate) fn button(&self) -> &Button {
        self.all.as_ref().unwrap_or(&self.one)
    }

    fn fixed(language: &Language, situation: &Situation) -> Self {
        let count = situation.rings.ringing.iter().filter(|ring| !ring.is_test).count();
        Self {
            title: language.text("Alert", &[]),
            text: language.plural(count, "An alert is waiting for you.", "{count} alerts are waiting for you.", &[]),
            count,
            path: "/alerts".to_owned(),
            ring_path: String::new(),
            one: Button { label: language.text("Acknowledge", &[]), path: String::new() },
            all: None,
        }
    }

    fn describe(&mut self, language: &Language, alert: &Alert) {
        panic_boundaries::plant("ring", &alert.card.title);
        self.path = format!("/c/{}/{}", alert.channel.as_str(), alert.id);
        let title = line(&alert.card.title);
        if !title.is_empty() {
            self.title = title;
        }

        let mut lines = Vec::new();
        let new = Vec::from_iter(alert.members.iter().filter(|one| one.is_new).map(|one| line(&one.name)));
        if !new.is_empty() {
            lines.push(language.text("New: {names}", &[("names", &shortened(&new.join("; "), NEWS_CHARS_MAX))]));
        }

        let details = harmless(&format!("{}\n{}", alert.card.summary, other_labels(&alert.card))).trim().to_owned();

        // The card is that of the last firing request, so it may describe only members that have recovered since.
        let firing = Vec::from_iter(alert.members.iter().map(|one| line(&one.name)));
        let is_described = |name: &String| details.contains(name) || self.title.contains(name);
        if new.is_empty() && !firing.is_empty() && !firing.iter().any(is_described) {
            lines.push(language.text("Firing: {names}", &[("names", &shortened(&firing.join("; "), NEWS_CHARS_MAX))]));
        }

        if !details.is_empty() {
            lines.push(shortened(&details, TEXT_CHARS_MAX));
        }

        if self.count > 1 || lines.is_empty() {
            lines.insert(0, std::mem::take(&mut self.text));
        }
        self.text = lines.join("\n");
    }
}

/// `None` if the settings hide texts from the ring's service. The built-in ntfy passes no outside service.
pub(crate) fn shown_alert<'s>(situation: &'s Situation, ring: &AlertRing, target: Target) -> Option<&'s Alert> {
    let device = target.device.and_then(|id| situation.device(id));
    let is_built_in = device.is_some_and(|device| matches!(device.address, DeviceAddress::Ntfy { .. }));
    let is_hidden =
        (situation.hides_push_text && !is_built_in) || (situation.hides_mail_text && target.way == RingWay::Mail);

    situation.rings.alerts.iter().find(|alert| alert.id == ring.alert && !is_hidden)
}
