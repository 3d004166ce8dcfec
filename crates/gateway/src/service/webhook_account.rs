//! The account under which webhooks post. It joins private channels, so no person may be able to sign in to it.
//!
//! The store gives it no session (`chat/src/access`), it gets no mails about messages, and people cannot choose its handle.
//! So its address and its role do not matter. A person may have it from an earlier release, and still use its tokens. So
//! each new webhook checks the account for ways in.

use super::{ClientService, operator};
use crate::auth::secrets;
use crate::error::{ApiError, ServiceError};
use crate::headers::scoped_key;
use lockstep_chat::{
    AccountAttribute, AccountKind, AddUser, By, Caller, Invalid, Profile, Proof, ReadAccess, ReadMemberWebhooks,
    ReadSignIn, ReadTokens, Refusal, SetAccountAttribute, Token, TokenKind, TypedWrite, UserName,
};
use lockstep_protocol::operation::OperationError;

/// Refuses the handle of this account for a person.
pub fn refuse_handle(user: &UserName) -> Result<(), Invalid> {
    let reason = "`webhook` is the account of incoming webhooks; choose another username";
    if *user == UserName::webhook() { Err(Invalid::new("handle", reason)) } else { Ok(()) }
}

struct State {
    profile: Profile,
    tokens: Vec<Token>,
    has_identity: bool,
}

impl State {
    fn is_bot(&self) -> bool {
        self.profile.attributes.kind == Some(AccountKind::Bot)
    }

    fn is_of_person(&self) -> bool {
        let is_personal = |token: &Token| match token.kind {
            TokenKind::Browser | TokenKind::Assistant(_) => true,
            TokenKind::Program { .. } => !self.is_bot(),
            TokenKind::Link | TokenKind::Webhook { .. } => false,
        };
        self.profile.account.has_password || self.has_identity || self.tokens.iter().any(is_personal)
    }
}

impl ClientService {
    /// `None` if the account is missing or disabled.
    async fn webhook_account(&self) -> Result<Option<State>, ServiceError> {
        let user = UserName::webhook();
        let caller = Caller { user: user.clone(), proof: Proof::Operator };
        let profile = self.read(By { caller, read: ReadAccess }).await?.profile;
        let Some(profile) = profile.filter(|profile| !profile.account.is_disabled) else { return Ok(None) };
        let has_identity = self.read_as_operator(ReadSignIn::User(user.clone())).await?.is_connected;
        Ok(Some(State { profile, has_identity, tokens: self.read_as_operator(ReadTokens { user }).await? }))
    }

    pub async fn is_webhook_account_taken(&self) -> Result<bool, ServiceError> {
        Ok(self.webhook_account().await?.is_some_and(|state| state.is_of_person()))
    }

    /// Whether members may create webhooks, which post under their own accounts instead.
    pub async fn allows_member_webhooks(&self) -> Result<bool, ServiceError> {
        self.read_or_empty(By { caller: operator::caller(), read: ReadMemberWebhooks }).await
    }

    /// Makes sure that the account exists, and is a bot's. The audit log names `admin`.
    pub async fn prepare_webhook_account(&self, admin: &Caller) -> Result<(), ApiError> {
        let user = UserName::webhook();
        let link = secrets::hash(&secrets::generate_token()?).into();
        match self.write_for(admin, AddUser { user: user.clone(), is_admin: false, link }).await {
            Err(ApiError::Operation { error: OperationError::Refused(Refusal::UserExists(_)), .. }) => {
                let missing = || ServiceError::Operation(Refusal::UserNotFound(user.clone()).into());
                let state = self.webhook_account().await?.ok_or_else(missing)?;
                if state.is_of_person() {
                    return Err(ApiError::WebhookAccountTaken);
                }
                if state.is_bot() {
                    return Ok(());
                }
            }
            added => added?,
        }
        // An account of release 0.2.0 lacks the mark, too.
        let attribute = AccountAttribute::Kind(Some(AccountKind::Bot)).into();
        self.write_for(admin, SetAccountAttribute { user, attribute }).await
    }

    pub(crate) async fn write_for(&self, caller: &Caller, write: impl TypedWrite) -> Result<(), ApiError> {
        self.write(scoped_key(caller.user.clone(), None)?, caller.proof, write).await?;
        Ok(())
    }
}
