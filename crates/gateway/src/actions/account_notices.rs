//! The messages in which the program's own bot notifies a person of a change to their account, or asks the admins to
//! act.

use super::bot_words::{language_of, link_made, link_used};
use crate::error::ServiceError;
use crate::languages::Language;
use crate::state::ClientApi;
use lockstep_chat::{AccountNotice, PagerBy, ReadPagers, Text, Timestamp, UserName};
use lockstep_parse::literal::literal;
use lockstep_protocol::operation::OperationError;

/// A notice for the operator goes to all admins.
pub async fn notify(
    api: &ClientApi,
    user: &UserName,
    notice: &AccountNotice,
    now: Timestamp,
) -> Result<(), ServiceError> {
    let receivers = if *user == UserName::operator() { api.service.admins().await? } else { vec![user.clone()] };
    for receiver in &receivers {
        notify_person(api, receiver, notice, now).await?;
    }
    Ok(())
}

/// Each gateway may do this, so each notice has one key. A notice without an id of its own has the minute in it.
async fn notify_person(
    api: &ClientApi,
    user: &UserName,
    notice: &AccountNotice,
    now: Timestamp,
) -> Result<(), ServiceError> {
    if *notice == AccountNotice::RingsLost {
        let pagers = api.service.read_as_operator(ReadPagers { by: PagerBy::User(user.clone()) }).await?;
        if pagers.iter().any(|(_, pager)| pager.has_counting_device()) {
            return Ok(());
        }
    }

    let (occasion, text) = compose(notice, language_of(api, user).await, &api.url, now);
    let text = Text::cut(&text).map_err(|_| ServiceError::Internal("a notice is not a valid message text"))?;
    match api.service.notify_once(user, &occasion, text).await {
        // The person has left, or another gateway has notified them in another language.
        Err(ServiceError::Operation(OperationError::Refused(_) | OperationError::KeyReused)) => Ok(()),
        outcome => outcome,
    }
}

/// The key and the text of a notice.
fn compose(notice: &AccountNotice, language: &Language, url: &str, now: Timestamp) -> (String, String) {
    let minute = now.0 / 60_000_000;
    match notice {
        AccountNotice::RingsLost => {
            let words =
                language.text("No device rings for you any more, so an alert will not wake you. Add one here:", &[]);
            (format!("lost-device-{minute}"), format!("{words} {url}/settings/rings"))
        }
        AccountNotice::PushesLost(id, name) => {
            let name = literal(name.as_str());
            let words = language.text(
                "“{device}” no longer gets notifications about messages. To get them again, open Lockstep there.",
                &[("device", name.as_str())],
            );
            (format!("lost-pushes-{}", id.0), words)
        }
        AccountNotice::LinkMade(link, maker) => {
            let admin = (*maker != UserName::operator()).then(|| format!("<@{maker}>"));
            (format!("link-made-{link}"), link_made(language, admin.as_deref()))
        }
        AccountNotice::LinkUsed(link) => (format!("link-used-{link}"), link_used(language)),
        AccountNotice::TokensSuspended(maker) => {
            let words = language.text(
                "Apps or tokens have stopped, because they can read messages and {user} knows their secrets. Replace the secrets here:",
                &[("user", maker.as_str())],
            );
            (format!("tokens-{}-{minute}", short_id(maker)), format!("{words} {url}/admin/people"))
        }
        AccountNotice::PeopleWait => {
            let words =
                language.text("Somebody cannot sign in until an admin confirms who they are. Decide here:", &[]);
            (format!("people-wait-{minute}"), format!("{words} {url}/admin/people"))
        }
        AccountNotice::PausedOnCall(paused) => {
            let words = language.text(
                "Single sign-on no longer confirms {user}, who is still on call and can acknowledge alerts. If they have left, remove them here:",
                &[("user", paused.as_str())],
            );
            // A provider with short-lived refresh tokens pauses people daily.
            let week = minute / (7 * 24 * 60);
            (format!("paused-{}-{week}", short_id(paused)), format!("{words} {url}/admin/people"))
        }
        AccountNotice::TheftUndone(stolen, actions) => {
            let words = language.text(
                "The reset of the stolen account of {user} has taken back these changes. Repeat those that were your team’s own:",
                &[("user", stolen.as_str())],
            );
            (format!("theft-undone-{}-{minute}", short_id(stolen)), format!("{words} `{}`", actions.join("`, `")))
        }
        AccountNotice::TheftToReview(stolen, actions) => {
            let words = language.text(
                "The stolen account of {user} has also made these changes, which stay. Review them in the audit log:",
                &[("user", stolen.as_str())],
            );
            let text = format!("{words} `{}` {url}/admin/audit", actions.join("`, `"));
            (format!("theft-review-{}-{minute}", short_id(stolen)), text)
        }
        AccountNotice::SourceKnown(maker, id, name) => {
            let name = literal(name.as_str());
            let words = language.text(
                "{user} knows the secret of the alert source “{source}”, which still works. Replace that secret.",
                &[("user", maker.as_str()), ("source", name.as_str())],
            );
            (format!("source-{}-{minute}", id.0), words)
        }
    }
}

/// A username can be too long for the id of a request.
fn short_id(user: &UserName) -> String {
    format!("{:.12}", blake3::hash(user.as_str().as_bytes()).to_hex())
}
