//! The entries of the audit trail that a gateway reports.

use crate::service::ClientService;
use lockstep_chat::{Act, Label, RecordAct, UserName};
use lockstep_protocol::ids::Timestamp;
use std::net::IpAddr;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Strangers cause pauses, and must not fill the store. The gateway's log has every wrong password.
const PAUSE_REPORT_INTERVAL: Duration = Duration::from_secs(10);

impl ClientService {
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
