//! The password links of `lockstep user add` and `lockstep user reset`, and their mails.
//!
//! A link is shown only once. So a step that fails after its creation is only a warning.

use super::target::Output;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use lockstep_chat::{
    AccountAttribute, AccountKind, Action, AddGuest, AddUser, ChangeEmail, ChangeUser, EmailAddress, EmailChange,
    GuestAccess, JobName, Label, LinkKind, MailInvitation, Nonce, ReadJobs, SetAccountAttribute, TokenHash, UserChange,
    UserName,
};
use lockstep_console::output::complain;
use lockstep_gateway::auth::{mail_keys, secrets};
use lockstep_gateway::service::webhook_account::refuse_handle;
use serde_json::json;

pub struct Link {
    user: UserName,
    pub address: String,
    nonce: Nonce,
}

impl Link {
    pub async fn create<A: Into<Action>>(
        operator: &Operator,
        user: &UserName,
        action: impl FnOnce(Box<TokenHash>) -> A,
    ) -> Result<Self, CommandError> {
        let nonce = mail_keys::nonce()?;
        let secret = operator.mail_keys.link_secret(LinkKind::Invitation, &nonce);
        operator.write(action(secrets::hash(&secret).into())).await?;
        Ok(Self { user: user.clone(), address: secrets::link(&operator.url_for_links().await, user, &secret), nonce })
    }

    async fn mail(&self, operator: &Operator) -> Result<(), CommandError> {
        if !operator.read(ReadJobs).await?.contains_key(&JobName::Mail) {
            return Err(CommandError::new("no gateway has the setting `mail.host`, or it is still starting"));
        }
        operator.write(MailInvitation { user: self.user.clone(), nonce: self.nonce.into() }).await.map(drop)
    }

    pub async fn finish(self, operator: &Operator, is_mailed: bool) -> Output {
        let Self { user, address, .. } = &self;
        let mut answer = json!({ "handle": user.as_str(), "link": address });
        if is_mailed {
            let mailed = self.mail(operator).await;
            answer["mailed"] = json!(mailed.is_ok());
            match mailed {
                Ok(()) => complain(format_args!("lockstep: an email with the link is on its way to {user}")),
                Err(failure) => complain(format_args!("lockstep: the link was not sent by email: {failure}")),
            }
        }
        (answer, vec![format!("{user} sets a password here, within a week:\n{address}")])
    }
}

/// `None` removes the address.
pub fn set_email(user: &UserName, address: Option<EmailAddress>) -> ChangeEmail {
    ChangeEmail { user: user.clone(), change: address.map_or(EmailChange::Remove, EmailChange::Assign).into() }
}

pub async fn add_bot(
    operator: &Operator,
    user: UserName,
    is_admin: bool,
    name: Option<Label>,
) -> Result<Output, CommandError> {
    // Nobody learns this link.
    let link = TokenHash(secrets::random()?).into();
    operator.write(AddUser { user: user.clone(), is_admin, link }).await?;
    let attribute = AccountAttribute::Kind(Some(AccountKind::Bot)).into();
    operator.write(SetAccountAttribute { user: user.clone(), attribute }).await?;
    if name.is_some() {
        operator.write(ChangeUser { user: user.clone(), change: UserChange::DisplayName(name).into() }).await?;
    }
    let said = format!("{user} is a bot. Give it a token with `lockstep token create {user} NAME`");
    Ok((json!({ "handle": user.as_str(), "kind": "bot" }), vec![said]))
}

pub async fn add_user(
    operator: &Operator,
    user: UserName,
    is_admin: bool,
    guest: Option<GuestAccess>,
    name: Option<Label>,
    email: Option<EmailAddress>,
) -> Result<Output, CommandError> {
    refuse_handle(&user)?;
    let add = |link| {
        let add = AddUser { user: user.clone(), is_admin, link };
        match guest {
            Some(access) => Action::from(AddGuest { add: add.into(), access: access.into() }),
            None => add.into(),
        }
    };
    let link = Link::create(operator, &user, add).await?;
    let complete = async |lack: &str, action: Action| {
        let warn = |failure: &CommandError| {
            complain(format_args!("lockstep: {user} has no {lack} yet; set it with `lockstep user change`: {failure}"));
        };
        operator.write(action).await.inspect_err(warn).is_ok()
    };
    if name.is_some() {
        complete(
            "display name",
            ChangeUser { user: user.clone(), change: UserChange::DisplayName(name).into() }.into(),
        )
        .await;
    }
    let is_mailed = email.is_some() && complete("address", set_email(&user, email).into()).await;
    Ok(link.finish(operator, is_mailed).await)
}
