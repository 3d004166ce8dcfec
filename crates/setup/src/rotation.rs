//! The part of one machine in the replacement of the cluster's secret and certificate authority.
//!
//! Not here: the order of the steps (`lockstep_gateway::maintenance::rotation`), and their effect on the files (`keys.rs`).

#![expect(deprecated, reason = "the library prefers post-quantum keys, but the peers' TLS has none either")]

use crate::SetupError;
use crate::folder::{Folder, read};
use crate::join::{JoinPort, forget_codes};
use crate::keys::Keys;
use crate::network::host_of;
use age::secrecy::ExposeSecret;
use age::x25519::{Identity, Recipient};
use data_encoding::BASE64;
use lockstep_actors::wall_clock::now_s;
use lockstep_gateway::maintenance::machines::listed_processes;
use lockstep_gateway::maintenance::rotation::{Next, Rotation, Step};
use lockstep_gateway::service::ClientService;
use lockstep_net::RELOAD_INTERVAL;
use lockstep_settings::Settings;
use std::time::Duration;

/// The private key with which this machine decrypts new keys. Neither a join nor a backup copies it.
const IDENTITY: &str = "rotation-key";
const POLL: Duration = Duration::from_secs(1);

pub struct Rotator<'a> {
    pub folder: &'a Folder,
    pub settings: &'a Settings,
    pub service: ClientService,
    pub join_port: JoinPort,
}

impl Rotator<'_> {
    pub async fn run(self) -> ! {
        let mut logged = None;
        loop {
            let failure = self.act().await.err();
            if let Some(cause) = &failure
                && failure != logged
            {
                log::warn!("cannot replace the cluster's secret; retrying: {cause}");
            }
            logged = failure;
            tokio::time::sleep(POLL).await;
        }
    }

    /// `None` if no rotation runs. Other parts of the server report a cluster that does not serve.
    async fn listed_processes(&self) -> Option<Vec<String>> {
        let rotation = self.service.read_rotation().await.ok()??;
        if rotation.is_idle() || !rotation.runs_in(self.service.cluster_id().await?) {
            return None;
        }
        listed_processes(&self.service.cluster().await)
    }

    async fn act(&self) -> Result<(), SetupError> {
        let Some(listed) = self.listed_processes().await else { return Ok(()) };
        let identity = self.identity()?;
        let (own, public_key, now_s) = (self.processes(), identity.to_public().to_string(), now_s());
        let next = |rotation: &Rotation| rotation.next(&own, &listed, now_s);
        let check_in = |rotation: &mut Rotation| {
            rotation.check_in(&own, Some(&public_key), now_s);
            next(rotation)
        };

        match self.service.change_metadata(check_in).await? {
            Next::Wait => {}
            Next::Generate => {
                let keys = Keys::generate()?;
                let distribute = |rotation: &mut Rotation| {
                    if next(rotation) == Next::Generate {
                        rotation.distribute(&listed, now_s, |public_key| encrypt(&keys, public_key));
                    }
                };
                self.service.change_metadata(distribute).await?;
            }
            Next::Take(step, ciphertext) => {
                self.take(step, &decrypt(&ciphertext, &identity)?).await?;
                self.service.change_metadata(|rotation: &mut Rotation| rotation.complete(step, &ciphertext)).await?;
            }
            Next::Finish => {
                forget_codes(&self.service).await?; // The removed machine could make join codes until now.
                let finish = |rotation: &mut Rotation| {
                    if next(rotation) == Next::Finish {
                        *rotation = Rotation::default();
                    }
                };
                self.service.change_metadata(finish).await?;
            }
        }
        Ok(())
    }

    /// Returns when the step holds for all processes of this machine, including commands that run beside the server.
    async fn take(&self, step: Step, new: &Keys) -> Result<(), SetupError> {
        if step == Step::Retire {
            let mut retired = self.folder.keys()?.secrets;
            retired.retain(|secret| !new.secrets.contains(secret));
            self.service.keep_token_keys(&retired).await?;
        }

        self.folder.take_step(step, new, host_of(self.settings.node_address().as_str()))?;
        self.join_port.renew(self.folder, self.settings)?;
        tokio::time::sleep(RELOAD_INTERVAL).await;
        log::info!("replacing the cluster's secret: step {} of {} is done", step as usize + 1, Step::ALL.len());
        Ok(())
    }

    fn processes(&self) -> Vec<String> {
        let node = (self.settings.node.id > 0).then(|| self.settings.node_voter().process_name());
        node.into_iter().chain(Some(self.settings.gateway.name.clone()).filter(|name| !name.is_empty())).collect()
    }

    /// A missing or damaged key is replaced, and the machine then gets new keys like one that has joined.
    fn identity(&self) -> Result<Identity, SetupError> {
        if let Some(identity) = read(&self.folder.0.join(IDENTITY)).ok().and_then(|text| text.parse().ok()) {
            return Ok(identity);
        }

        let identity = Identity::generate();
        self.folder.write(IDENTITY, identity.to_string().expose_secret())?;
        Ok(identity)
    }
}

fn encrypt(keys: &Keys, public_key: &str) -> Option<String> {
    let recipient: Recipient = public_key.parse().ok()?;
    Some(BASE64.encode(&age::encrypt(&recipient, &serde_json::to_vec(keys).ok()?).ok()?))
}

fn decrypt(ciphertext: &str, identity: &Identity) -> Result<Keys, SetupError> {
    let bytes = BASE64.decode(ciphertext.as_bytes()).ok().and_then(|bytes| age::decrypt(identity, &bytes).ok());
    let keys = bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok());
    keys.ok_or_else(|| SetupError::new("the new keys are damaged. Repeat `lockstep remove --machine`"))
}
