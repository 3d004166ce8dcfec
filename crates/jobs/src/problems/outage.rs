//! Mails notifications to the admins at once, also while nothing can be posted. The gateway has kept their addresses for that.
//!
//! Without a quorum, each gateway decides from its own memory, so an admin may get one email from each running machine.
//! `lockstep serve` also keeps the addresses and the mail settings in `contacts.json`, for a start without a quorum.

use super::deliveries::{Deliveries, Delivery};
use lockstep_actors::wall_clock::now;
use lockstep_gateway::languages::ENGLISH;
use lockstep_gateway::maintenance::findings::{AdminNotification, Finding, KnownFindings, Sightings};
use lockstep_gateway::maintenance::problems::Problem;
use lockstep_gateway::outgoing::mail::{self, Part};
use lockstep_outgoing::mail::{Mail, Mailer};
use std::time::Instant;

/// Like the findings in the cluster metadata, but in this gateway's memory.
pub struct Outage {
    pub addresses: Vec<String>,
    url: String,
    gateway: String,
    seen: Sightings,
    findings: KnownFindings,
    deliveries: Deliveries,
}

impl Outage {
    pub fn new(url: &str, gateway: &str) -> Self {
        Self {
            addresses: Vec::new(),
            url: url.to_owned(),
            gateway: gateway.to_owned(),
            seen: Sightings::new(Instant::now()),
            findings: KnownFindings::default(),
            deliveries: Deliveries::default(),
        }
    }

    /// Whether the admins know of no problem from this gateway, and wait for no mail.
    pub fn is_settled(&self) -> bool {
        self.findings.is_settled()
    }

    pub async fn add_round(&mut self, problems: &[Problem], mailer: Option<&Mailer>) {
        self.seen.add_round(problems.iter().map(Finding::from), Instant::now());
        self.findings.update(&self.seen, now());

        let mut deliveries = std::mem::take(&mut self.deliveries);
        deliveries.follow(&self.findings.outbox, Instant::now());
        let finished = self.mail(&mut deliveries, mailer).await;

        self.findings
            .outbox
            .retain(|notification| finished.iter().all(|delivery| delivery.notification != *notification));
        self.deliveries = deliveries;
    }

    /// Sends the mails that are due. Returns the deliveries that owe no more mail.
    pub(super) async fn mail<'d>(&self, deliveries: &'d mut Deliveries, mailer: Option<&Mailer>) -> Vec<&'d Delivery> {
        let Some(mailer) = mailer else { return deliveries.all.iter().collect() };

        let send = async |delivery: &Delivery, address: &str| mailer.send(self.compose(delivery, address)).await;
        deliveries.mail(&self.addresses, Instant::now(), send).await;
        deliveries.finished(&self.addresses, Instant::now())
    }

    fn compose(&self, delivery: &Delivery, address: &str) -> Mail {
        let AdminNotification { id, title, text, .. } = &delivery.notification;
        let subject = format!("[Lockstep] {title}: {}", text.lines().next().unwrap_or_default());
        let reason = if delivery.is_posted { "you are an admin" } else { "it could not post in the chat" };
        let origin = format!("{} has sent this email, because {reason}.", self.gateway);
        let parts = [
            Part::Paragraph(text.clone()),
            Part::Paragraph(origin),
            Part::Button { label: "Open Lockstep".to_owned(), link: self.url.clone() },
        ];
        mail::mail(address, &ENGLISH, subject, &parts, id.as_bytes())
    }
}
