//! Finds the admins, and writes to each in a direct conversation with the program's own bot. Pushes follow from there.

use lockstep_chat::{By, Caller, Post, Proof, ReadAccess, Text, TypedWrite, UserName};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::maintenance::findings::AdminNotification;
use lockstep_gateway::service::ClientService;
use lockstep_protocol::operation::{IdempotencyKey, OperationError, ScopedKey};

const ATTEMPTS_MAX: u32 = 20;
const UNFIT: ServiceError = ServiceError::Internal("an admin notification does not fit into a message");

pub struct Admins<'a> {
    service: &'a ClientService,
    users: Vec<UserName>,
}

impl<'a> Admins<'a> {
    pub async fn read(service: &'a ClientService) -> Result<Self, ServiceError> {
        Ok(Self { service, users: service.admins().await? })
    }

    /// The admins' confirmed e-mail addresses.
    pub async fn addresses(&self) -> Result<Vec<String>, ServiceError> {
        let mut addresses = Vec::new();
        for user in &self.users {
            let caller = Caller { user: user.clone(), proof: Proof::Operator };
            let profile = self.service.read(By { caller, read: ReadAccess }).await?.profile;
            addresses.extend(profile.and_then(|profile| profile.attributes.email).map(|address| address.to_string()));
        }
        Ok(addresses)
    }

    /// A repeat gives no admin a second message. One admin's failure does not keep the message from the others.
    pub async fn post(&self, notification: &AdminNotification) -> Result<(), ServiceError> {
        // A cause may quote another server, which must not write links with a text of its choice.
        let text = format!(
            "*{}:* {}",
            notification.title,
            notification.text.replace('&', "&amp;").replace('<', "&lt;").replace("](", "] (")
        );
        let text = Text::new(&text).map_err(|_| UNFIT)?;
        let mut result = Ok(());
        for admin in &self.users {
            result = self.post_to(admin, &notification.id, text.clone()).await.and(result);
        }
        result
    }

    async fn post_to(&self, admin: &UserName, id: &str, text: Text) -> Result<(), ServiceError> {
        let channel = self.service.open_with_own_bot(admin).await?;
        // An aborted write uses up its idempotency key, so each try has a new one. All gateways try the keys in the
        // same order.
        let mut attempt = 0;
        loop {
            let post = Post { channel: channel.clone(), text: text.clone(), create_channel: false };
            match self.write(&format!("{id}-{channel}-{attempt}"), post).await {
                Err(ServiceError::Operation(OperationError::Aborted)) if attempt < ATTEMPTS_MAX => attempt += 1,
                written => return written,
            }
        }
    }

    async fn write(&self, key: &str, write: impl TypedWrite) -> Result<(), ServiceError> {
        let owner = ScopedKey { user: UserName::own_bot(), key: IdempotencyKey::new(key).map_err(|_| UNFIT)? };
        self.service.write(owner, Proof::Operator, write).await.map(drop)
    }
}
