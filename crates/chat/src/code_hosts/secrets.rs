//! The secret with which the sender of a webhook signs. A signature needs the secret itself, so a hash would not do.

use crate::accounts::{self, audit};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in::Concealed;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::AccountChange;
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, UserName, WebhookSecret};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

pub(super) fn require_webhook(store: &Overlay<'_>, user: &UserName, id: TokenId) -> Result<(), Failure> {
    let hash: TokenHash = store.read(&keys::token_of(user, id))?.ok_or(Refusal::TokenNotFound(id))?;
    let kind = accounts::token(store, &hash)?.map(|token| token.kind);
    require(matches!(kind, Some(TokenKind::Webhook { .. })), Refusal::TokenNotFound(id))
}

/// Sets, replaces or removes the secret of a webhook.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetWebhookSecret {
    /// Boxed to keep `Action` small.
    pub user: Box<UserName>,
    pub id: TokenId,
    pub secret: Option<Concealed<WebhookSecret>>,
}

impl Operation for SetWebhookSecret {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetWebhookSecret", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_webhook(store, &self.user, self.id).map(|()| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        context.store.set(keys::webhook_secret(self.id), self.secret.as_ref().map(encode));

        let user = UserName::clone(&self.user);
        audit::add(context, AccountChange::WebhookSecretSet { user, id: self.id, is_on: self.secret.is_some() })?;
        Ok(context.done())
    }
}

/// The secret of each of these webhooks, if it has one. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadWebhookSecrets {
    pub ids: Vec<TokenId>,
}

impl Read for ReadWebhookSecrets {
    type Output = Vec<Option<Concealed<WebhookSecret>>>;

    // A request to a webhook asks for one id. Only the admins' list asks for more.
    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        self.ids.iter().take(PAGE_MAX as usize).map(|id| Ok(store.read(&keys::webhook_secret(*id))?)).collect()
    }
}
