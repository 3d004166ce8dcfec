//! The state that calls and jobs share for pushes and emails: the settings, the keys, and the counts.

pub mod mail;
pub mod push;

use crate::auth::mail_keys::MailKeys;
use crate::error::ServiceError;
use crate::languages::Languages;
use crate::service::ClientService;
use lockstep_chat::{JobName, Packed, ProposePushKey, PushKey, ReadPushKey};
use lockstep_outgoing::http::{Client, Policy};
use lockstep_outgoing::mail::{Mailer, Server};
use lockstep_outgoing::options::{MailTiming, OutgoingOptions};
use lockstep_outgoing::push::{Pusher, SigningKey};
use lockstep_outgoing::turn::TurnServer;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use tokio::sync::{OnceCell, watch};

/// The deliveries of one job at this gateway.
#[derive(Debug, Default)]
pub struct Counts {
    pub sent: AtomicU64,
    /// Each try counts.
    pub failed: AtomicU64,
    pub given_up: AtomicU64,
    /// The receivers that wait for a retry now.
    pub retrying: AtomicU64,
}

pub struct Outgoing {
    pub policy: Arc<Policy>,
    /// The mail server from this machine's configuration file, or else the one from the team's settings.
    pub mailer: watch::Sender<Option<Arc<Mailer>>>,
    has_own_mailer: bool,
    pub mail_timing: MailTiming,
    pub previews_any_host: bool,
    pub turn: Option<TurnServer>,
    pub mail_keys: MailKeys,
    /// The translations, which come with the web page.
    pub languages: Languages,
    /// In the order of `JobName::ALL`.
    pub counts: Arc<[Counts; JobName::ALL.len()]>,
    push_key: OnceCell<PushKey>,
}

impl Outgoing {
    pub(crate) fn new(
        OutgoingOptions { policy, mailer, mail_timing, previews_any_host, turn }: OutgoingOptions,
        secrets: lockstep_net::Secrets,
    ) -> Self {
        let has_own_mailer = mailer.is_some();
        let mailer = if policy.is_rehearsal() { None } else { mailer.map(Arc::new) };
        Self {
            has_own_mailer,
            mailer: watch::Sender::new(mailer),
            policy,
            mail_timing,
            previews_any_host,
            turn,
            mail_keys: MailKeys::new(secrets),
            languages: Languages::default(),
            counts: Arc::default(),
            push_key: OnceCell::new(),
        }
    }

    pub fn has_mail(&self) -> bool {
        self.mailer.borrow().is_some()
    }

    /// Takes the team's mail server, unless this machine has its own. Returns whether the gateway uses another one.
    pub fn follow_mail_server(&self, of_team: Option<&Server>) -> bool {
        let is_other = self.mailer.borrow().as_ref().map(|mailer| mailer.server()) != of_team;
        if is_other && !self.has_own_mailer && !self.policy.is_rehearsal() {
            let mailer = of_team.map(|server| Mailer::of_team(server.clone(), self.policy.clone())).transpose();
            self.mailer.send_replace(mailer.inspect_err(|why| log::warn!("mail: {why}")).ok().flatten().map(Arc::new));
        }
        is_other && self.has_own_mailer
    }

    /// The first gateway that needs the key makes it.
    pub async fn push_key(&self, service: &ClientService) -> Result<SigningKey, ServiceError> {
        let read = async || loop {
            if let Some(key) = service.read_as_operator(ReadPushKey).await? {
                return Ok::<_, ServiceError>(key);
            }
            let key =
                SigningKey::generate().ok_or(ServiceError::Internal("the system's random number generator failed"))?;
            service.write_as_operator(ProposePushKey { key: PushKey(Packed(key)) }).await?;
        };
        let PushKey(Packed(key)) = self.push_key.get_or_try_init(read).await?;
        SigningKey::read(key).ok_or(ServiceError::Internal("the stored key for pushes is damaged"))
    }

    /// `url` is the gateway's.
    pub async fn pusher(&self, service: &ClientService, url: &str) -> Result<Pusher, ServiceError> {
        // Push services take no contact with `http:`.
        let contact = url.replacen("http:", "https:", 1);
        Ok(Pusher::new(Client::new(self.policy.clone()), self.push_key(service).await?, contact))
    }
}
