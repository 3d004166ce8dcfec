//! The audit trail: the entries that a gateway reports, and the JSON of all entries.

use crate::jobs::retention::DAY_US;
use crate::json::messages::instant;
use crate::parse::names::fresh_key;
use crate::service::{ClientService, Failure};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    AccountChange, Act, Action, AuditEntry, Label, Operation, Outcome, Proof, RecordAct, ScopedKey, TokenKind, UserName,
};
use serde_json::{Value, json};
use std::net::IpAddr;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Strangers cause pauses, and must not fill the store. The gateway's log has every wrong password.
const PAUSE_REPORT_INTERVAL: Duration = Duration::from_secs(10);

impl ClientService {
    pub async fn write_as_operator(&self, action: impl Into<Action>) -> Result<Outcome, Failure> {
        let owner = ScopedKey::new(UserName::operator().as_str(), &fresh_key());
        let owner = owner.map_err(|_| Failure::Internal("the generated idempotency key is invalid"))?;
        Ok(self.write(Operation::new(owner, action).with_proof(Proof::Operator)).await?.0)
    }

    /// The store has recorded the sign-in itself. So a failure loses only the address.
    pub async fn report_sign_in(&self, user: &UserName, id: Timestamp, address: Option<IpAddr>) {
        if let Some(address) = label(address) {
            let _ =
                self.write_as_operator(RecordAct { act: Act::SignIn { user: user.clone(), id, address }.into() }).await;
        }
    }

    /// Reports in the background that wrong passwords began a pause. Needs an actix thread.
    pub fn report_pause(&self, user: &UserName, address: Option<IpAddr>) {
        static LAST: Mutex<Option<Instant>> = Mutex::new(None);
        let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(address) = label(address).filter(|_| last.is_none_or(|at| at.elapsed() >= PAUSE_REPORT_INTERVAL))
        else {
            return;
        };
        *last = Some(Instant::now());
        let (service, act) = (self.clone(), Act::SignInPause { user: Some(user.clone()), address }.into());
        actix_rt::spawn(async move { service.write_as_operator(RecordAct { act }).await });
    }
}

fn label(address: Option<IpAddr>) -> Option<Label> {
    Label::new(&address?.to_string()).ok()
}

pub fn entry_json(entry: &AuditEntry) -> Value {
    let AuditEntry { number, at, by, change } = entry;
    let mut json = json!({
        "number": number,
        "at": instant(*at),
        "by": by.as_str(),
        "type": change.name(),
        "user": change.user().map(UserName::as_str),
    });
    for (name, value) in details(change) {
        json[name] = value;
    }
    json
}

/// The fields that only some types of entries have.
fn details(change: &AccountChange) -> Vec<(&'static str, Value)> {
    match change {
        AccountChange::TokenCreated { id, kind, .. } => {
            let purpose = match kind {
                TokenKind::Program { name, .. } => Some(("name", json!(name.as_str()))),
                TokenKind::Webhook { channel } => Some(("channel", json!(channel.as_str()))),
                TokenKind::Link | TokenKind::Browser => None,
            };
            [("token", json!(id.to_string()))].into_iter().chain(purpose).collect()
        }
        AccountChange::TokenRevoked { id, .. } => vec![("token", json!(id.to_string()))],
        AccountChange::MessageDeleted { id, .. } => vec![("message", json!(id.to_string()))],
        AccountChange::Admitted { channel, .. } => vec![("channel", json!(channel.as_str()))],
        AccountChange::RetentionSet { channel, retention_us } => {
            vec![("channel", json!(channel.as_str())), ("retention_days", json!(retention_us.map(|us| us / DAY_US)))]
        }
        AccountChange::Reported(Act::SignIn { id, address, .. }) => {
            vec![("token", json!(id.to_string())), ("address", json!(address.as_str()))]
        }
        AccountChange::Reported(Act::SignInPause { address, .. }) => {
            vec![("address", json!(address.as_str()))]
        }
        AccountChange::Reported(Act::Backup | Act::Export { .. } | Act::Import | Act::ImportUndo | Act::Restore)
        | AccountChange::Closed
        | AccountChange::Added { .. }
        | AccountChange::Linked { .. }
        | AccountChange::Disabled { .. }
        | AccountChange::PasswordSet { .. }
        | AccountChange::RoleChanged { .. } => Vec::new(),
    }
}
