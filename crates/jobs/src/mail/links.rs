//! Sends the mails with a link that wait in the store.
//!
//! These are invitations, confirmations and password resets. The store never holds a link's secret. A gateway derives
//! it from the cluster's secret and a stored random value, so a repeated email has the same link.

use super::CONNECTIONS_MAX;
use crate::retries::{RETRIED_FOR, Retry};
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{FinishLinkMail, LinkKind, LinkMail, PAGE_MAX, ReadLanguage, ReadLinkMails, ReadTeamName};
use lockstep_gateway::actions::bot_words;
use lockstep_gateway::auth::secrets;
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::job::until_stored;
use lockstep_gateway::languages::Language;
use lockstep_gateway::outgoing::mail::{self, Part};
use lockstep_gateway::service::job_failures::Item;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::mail::{Mail, Mailer};
use lockstep_protocol::ids::Index;
use std::collections::{HashMap, HashSet};
use std::time::Duration;
use tokio::time::{Instant, sleep_until};

const POLL: Duration = Duration::from_secs(2);

pub(super) async fn run(lease: &Lease<'_>, mailer: &Mailer) {
    let mut retries = HashMap::<LinkMail, Retry<'_>>::new();
    let mut under_way = HashSet::new();
    let mut sending = FuturesUnordered::new();
    loop {
        let mut all = waiting(lease).await;
        retries.retain(|mail, _| all.contains_key(mail));
        all.retain(|mail, _| {
            !under_way.contains(mail)
                && !lease.api.service.job_failures.has(&item_of(mail))
                && retries.get(mail).is_none_or(|one| one.due <= Instant::now())
        });
        for (mail, is_wanted) in all.into_iter().take(CONNECTIONS_MAX - under_way.len()) {
            under_way.insert(mail.clone());
            let retry = retries.remove(&mail);
            sending.push(async move { (attempt(lease, mailer, &mail, is_wanted, retry).await, mail) });
        }
        // A finished mail frees a connection, so the list is read again at once.
        tokio::select! {
            () = sleep_until(Instant::now() + POLL) => {}
            Some((retry, mail)) = sending.next() => {
                under_way.remove(&mail);
                retries.extend(retry.map(|retry| (mail, retry)));
            }
        }
    }
}

/// Each mail, and whether its account still wants it.
async fn waiting(lease: &Lease<'_>) -> HashMap<LinkMail, bool> {
    let mut all = HashMap::new();
    let mut after = None;
    loop {
        let page = lease.read(ReadLinkMails { after }, Index(0)).await;
        after = page.get(PAGE_MAX as usize - 1).map(|(last, _)| (last.user.clone(), last.kind));
        all.extend(page);
        if after.is_none() {
            return all;
        }
    }
}

/// Whether the password link was used or replaced while its mail waited.
async fn has_dead_link(api: &ClientApi, LinkMail { kind, nonce, .. }: &LinkMail) -> bool {
    let link = secrets::hash(&api.outgoing.mail_keys.link_secret(*kind, nonce));
    matches!(kind, LinkKind::Invitation | LinkKind::Reset)
        && api.service.token(link).await.is_err_and(|failure| failure.is_unauthenticated())
}

fn item_of(mail: &LinkMail) -> Item {
    Item::LinkMail { user: mail.user.clone(), at: mail.nonce.at }
}

/// A mail that is set aside stays in the store.
async fn attempt<'a>(
    lease: &'a Lease<'_>,
    mailer: &Mailer,
    mail: &LinkMail,
    is_wanted: bool,
    mut retry: Option<Retry<'a>>,
) -> Option<Retry<'a>> {
    let once = async || Ok(send(lease, mailer, mail, is_wanted, retry.take()).await);
    let sent = lease.api.service.job_failures.attempt(&item_of(mail), once).await;
    if sent.is_none() {
        tokio::time::sleep(POLL).await; // With a full list, the same mail comes again.
    }
    sent.flatten()
}

/// Returns the retry, or removes the mail from the store.
async fn send<'a>(
    lease: &'a Lease<'_>,
    mailer: &Mailer,
    mail: &LinkMail,
    is_wanted: bool,
    retry: Option<Retry<'a>>,
) -> Option<Retry<'a>> {
    if is_wanted
        && !has_dead_link(lease.api, mail).await
        && Duration::from_micros(now().0.saturating_sub(mail.nonce.at.0)) < RETRIED_FOR
    {
        let team = lease.read(ReadTeamName, Index(0)).await;
        let team = team.as_ref().map_or("Lockstep", |name| name.as_str());
        // An English mail is better than a late one.
        let tag = lease.api.service.read_as_operator(ReadLanguage { user: mail.user.clone() }).await;
        let language = lease.api.outgoing.languages.get(tag.ok().flatten().as_ref());
        match mailer.send(compose(lease.api, language, mail, team)).await {
            Ok(()) => lease.record_success(mailer.host()),
            Err(fault) => {
                if let Some(retry) = Retry::after(retry, &fault, mail.nonce.at, lease) {
                    return Some(retry);
                }
            }
        }
    }
    finish(lease, mail).await;
    None
}

/// Returns only when the mail is removed or set aside, because it would otherwise be sent again.
async fn finish(lease: &Lease<'_>, mail: &LinkMail) {
    let service = &lease.api.service;
    let remove = async || service.write_as_operator(FinishLinkMail { mail: mail.clone().into() }).await;

    while until_stored(service, lease.job.as_str(), &remove).await.is_none() {
        service.job_failures.set_aside(item_of(mail));
        if service.job_failures.has(&item_of(mail)) {
            return;
        }
        tokio::time::sleep(POLL).await;
    }
}

fn compose(api: &ClientApi, language: &Language, mail: &LinkMail, team: &str) -> Mail {
    let LinkMail { user, kind, address, nonce, inviter } = mail;
    let keys = &api.outgoing.mail_keys;
    let password_link = || secrets::link(&api.url, user, &keys.link_secret(*kind, nonce));
    let names =
        &[("team", team), ("user", user.as_str()), ("admin", inviter.as_ref().map_or("", |name| name.as_str()))];
    let (subject, text, label, link, footer) = match kind {
        LinkKind::Invitation => (
            language.text("Join {team}", names),
            if inviter.is_some() {
                language.text("{admin} invites you to the team chat of {team}. Your username is {user}.", names)
            } else {
                language.text("An admin invites you to the team chat of {team}. Your username is {user}.", names)
            },
            language.text("Choose your password", &[]),
            password_link(),
            language.text("The link works once, within a week.", &[]),
        ),
        LinkKind::Confirmation => (
            language.text("Confirm your address for {team}", names),
            language.text("The account @{user} at {team} wants to use this address.", names),
            language.text("Confirm the address", &[]),
            format!("{}/settings/notifications#{}", api.url, keys.confirmation_code(user, address, nonce.at)),
            language.text("The link works for a day. If this is not your account, ignore this mail.", &[]),
        ),
        LinkKind::Reset => (
            language.text("A new password for {team}", names),
            language.text("Somebody has asked for a new password for your account @{user} at {team}.", names),
            language.text("Choose a new password", &[]),
            password_link(),
            language.text(
                "The link works once, within a day. If you did not ask for it, ignore this mail: your password stays.",
                &[],
            ),
        ),
        LinkKind::Made | LinkKind::Used => (
            language.text("A password link for your account at {team}", names),
            if *kind == LinkKind::Used {
                bot_words::link_used(language)
            } else {
                bot_words::link_made(language, inviter.as_ref().map(|admin| admin.as_str()))
            },
            language.text("Open {team}", names),
            api.url.to_string(),
            language.text("This mail is about your account @{user} at {team}.", names),
        ),
    };
    let parts = [Part::Paragraph(text), Part::Button { label, link }, Part::Footer(footer, None)];
    mail::mail(address.as_str(), language, subject, &parts, &nonce.random)
}
