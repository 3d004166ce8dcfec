//! The texts and links of a ring, in its person's language. All ways show the same.

use super::situation::Situation;
use super::token::{RingToken, Target};
use lockstep_chat::{Alert, AlertRing, DeviceAddress, RingWay};
use lockstep_gateway::languages::Language;
use lockstep_protocol::walls::{self, Wall};
use lockstep_text::harmless;

/// With the count before it, the text fits Pushover's 1,024 characters and ntfy's 4,096 bytes.
const TEXT_CHARS_MAX: usize = 500;

pub(crate) struct Words {
    pub title: String,
    /// Never empty.
    pub text: String,
    pub button: String,
    /// The alerts that ring for the person.
    pub count: usize,
    /// The alert's place on the page, which needs a sign-in.
    pub path: String,
    /// The screen with the button, which needs none.
    pub ring_path: String,
    /// For a POST.
    pub acknowledge_path: String,
}

impl Words {
    pub(crate) fn of_ring(language: &Language, situation: &Situation, ring: &AlertRing, target: Target) -> Self {
        let mut words = Self::fixed(language, situation);
        let token = RingToken::new(&situation.user, ring, target).seal(&situation.setup);
        words.ring_path = format!("/ring#{token}");
        words.acknowledge_path = format!("/v1/rings/{token}");

        if ring.is_test {
            let text = language.text("This is only a test. Acknowledge it to show that it reaches you.", &[]);
            return Self { title: language.text("Test alert", &[]), text, count: 1, ..words };
        }

        if !hides_text(situation, target)
            && let Some(alert) = situation.rings.alerts.iter().find(|alert| alert.id == ring.alert)
        {
            let _ = Wall::Job.catch(|| words.describe(alert)); // After a panic, the ring goes out with the fixed text.
        }
        words
    }

    /// A token shows what its ring has shown, but only while the alert rings for that person and device.
    pub(crate) fn of_token(language: &Language, situation: &Situation, token: &RingToken) -> Option<Self> {
        let ring = situation.rings.ringing.iter().find(|ring| ring.alert == token.alert)?;
        (!situation.has_lost(token.target)).then(|| Self::of_ring(language, situation, ring, token.target))
    }

    /// It tells nothing of the alert, because the person may have lost the right to read it.
    pub(crate) fn of_stop(language: &Language, situation: &Situation) -> Self {
        Self { text: language.text("This alert no longer rings for you.", &[]), ..Self::fixed(language, situation) }
    }

    fn fixed(language: &Language, situation: &Situation) -> Self {
        let count = situation.rings.ringing.iter().filter(|ring| !ring.is_test).count();
        Self {
            title: language.text("Alert", &[]),
            text: language.plural(count, "An alert is waiting for you.", "{count} alerts are waiting for you.", &[]),
            button: language.text("Acknowledge", &[]),
            count,
            path: "/alerts".to_owned(),
            ring_path: String::new(),
            acknowledge_path: String::new(),
        }
    }

    fn describe(&mut self, alert: &Alert) {
        walls::plant("ring", &alert.card.title);
        let title = harmless(&alert.card.title).replace('\n', " ");
        let summary: String = harmless(&alert.card.summary).trim().chars().take(TEXT_CHARS_MAX).collect();

        self.path = format!("/c/{}/{}", alert.channel.as_str(), alert.id);
        if !title.trim().is_empty() {
            self.title = title;
        }
        if !summary.is_empty() {
            self.text = if self.count > 1 { format!("{}\n{summary}", self.text) } else { summary };
        }
    }
}

/// The built-in ntfy passes no outside service, so it hides nothing.
fn hides_text(situation: &Situation, target: Target) -> bool {
    let device = target.device.and_then(|id| situation.device(id));
    let is_built_in = device.is_some_and(|device| matches!(device.address, DeviceAddress::Ntfy { .. }));

    (situation.hides_push_text && !is_built_in) || (situation.hides_mail_text && target.way == RingWay::Mail)
}
