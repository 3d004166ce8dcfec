//! Finds out whether a guest still knows a person who has left one of the guest's conversations.
//!
//! The list of all people whom a guest knows can have thousands of names. So the stream asks the primary only about the
//! leaver, and passes nothing on until then. After a failure, or after many leavers, it reads the whole list.

use super::Subscription;
use lockstep_chat::{FindUsers, UserFilter, UserName, Window};
use tokio::sync::oneshot;

/// One read of the whole list covers all further leavers of a mass removal.
const QUESTIONS_MAX: u32 = 100;

#[derive(Default)]
pub(super) struct Leavers {
    /// The person of the stream's last event.
    pub(super) open: Option<UserName>,
    is_known: Option<oneshot::Receiver<bool>>,
    questions: u32,
}

impl Subscription {
    /// Survives cancellation.
    pub(super) async fn check_leaver(&mut self) {
        let Some(leaver) = self.leavers.open.clone() else { return };
        let pending = self.leavers.is_known.take().unwrap_or_else(|| self.ask_about(leaver.clone()));
        let is_known = self.leavers.is_known.insert(pending).await;

        let questions = (self.leavers.questions + 1) % QUESTIONS_MAX;
        self.leavers = Leavers { questions, ..Leavers::default() };
        if is_known != Ok(true) {
            self.scope.forget(&leaver);
        }
        if is_known.is_err() || questions == 0 {
            self.recheck_at = Some(self.position().index);
        }
    }

    fn ask_about(&self, leaver: UserName) -> oneshot::Receiver<bool> {
        let window = Window { skip: 0, limit: 1 };
        let find = FindUsers { words: None, names: Some(vec![leaver]), filter: UserFilter::All, channel: None, window };
        let read = self.caller.attach_or_anonymous(find);
        let entry = self.position().index;
        let shared = self.slot.shared.clone();

        let (notify, is_known) = oneshot::channel();
        actix_rt::spawn(async move {
            if let Ok(read) = read
                && let Ok((matches, _)) = shared.ask(read, entry).await
            {
                let _ = notify.send(!matches.found.is_empty()); // The client may have gone.
            }
        });
        is_known
    }
}
