//! The attributes of an account. A new one needs a line in the list, and its rules.

use crate::accounts::{self, Account};
use crate::request::context::Context;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::Change;
use crate::types::ids::PictureId;
use crate::types::names::{EmailAddress, Label, UserName};
use crate::types::people::Reach;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

crate::types::attributes::attributes! {
    /// One attribute of an account. `None` removes it.
    pub enum AccountAttribute;
    /// All attributes of an account.
    pub struct AccountAttributes;

    /// An account without a kind is a person's.
    Kind(kind: AccountKind),
    /// The id of the profile picture. Only `SetPicture` sets it.
    Picture(picture: PictureId),
    /// A short text beside the name, such as "On holiday until Monday".
    Status(status: Label),
    /// The user gets no notification before this time.
    PausedUntil(paused_until: Timestamp),
    QuietHours(quiet_hours: QuietHours),
    /// The confirmed address. Only `ChangeEmail` and the import set it.
    Email(email: EmailAddress),
    /// The address that waits for its confirmation.
    NewEmail(new_email: EmailAddress),
    /// Whether the user wants mails about missed messages. The default is yes.
    MissedMail(missed_mail: bool),
    /// Shows a limited reach. `guests::set_reach` writes it together with the record that the rule reads.
    Reach(reach: Reach),
    /// When the access of a guest ends, or has ended.
    EndsAt(ends_at: Timestamp),
    /// The last sign-in at the provider of single sign-on.
    SignedOnAt(signed_on_at: Timestamp),
    /// The status is not shown after this time. A new status removes it.
    StatusUntil(status_until: Timestamp),
    /// A job title, such as "Designer".
    Title(title: Label),
    /// A name of the IANA database.
    TimeZone(time_zone: Label),
    Keywords(keywords: Vec<Label>),
    QuietDays(quiet_days: QuietDays),
    /// The tag of the language that the user has chosen, such as `de`.
    Language(language: Label),
    /// Applies while the user has chosen no language. An invitation sets it to the language of the admin.
    BrowserLanguage(browser_language: Label),
    /// Set on an app's bot. The app then gets no events and no interactions from guests.
    RefusesGuests(refuses_guests: bool),
    /// Set on the bot of an app without a reading scope (`ops/reading.rs`).
    ReadsNoMessages(reads_no_messages: ()) since 14,
}

/// Quiet hours that replace `QuietHours` on single days of the week.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct QuietDays {
    /// From Monday on, each with `from` and `to` as in `QuietHours`. `to` may be 1,440, and equal times mean never.
    pub days: [Option<(u16, u16)>; 7],
    pub zone: Label,
}

/// The hours of each day in which the user gets no notification. They may span midnight.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct QuietHours {
    /// In minutes after midnight. `to` is exclusive.
    pub from: u16,
    pub to: u16,
    /// A name of the IANA database, such as `Europe/Berlin`.
    pub zone: Label,
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AccountKind {
    Person,
    Bot,
}

/// The users who may set and see an attribute.
pub(crate) struct Rules {
    /// Otherwise the owner of the account may set it, too.
    pub(crate) needs_admin: bool,
    /// Otherwise only the owner sees it.
    pub(crate) is_public: bool,
}

impl AccountAttribute {
    pub(crate) fn rules(&self) -> Rules {
        match self {
            Self::Kind(_) | Self::Reach(_) | Self::EndsAt(_) | Self::RefusesGuests(_) | Self::ReadsNoMessages(_) => {
                Rules { needs_admin: true, is_public: true }
            }
            Self::SignedOnAt(_) => Rules { needs_admin: true, is_public: false },
            Self::Picture(_) | Self::Status(_) | Self::StatusUntil(_) | Self::Title(_) | Self::TimeZone(_) => {
                Rules { needs_admin: false, is_public: true }
            }
            Self::PausedUntil(_)
            | Self::QuietHours(_)
            | Self::Email(_)
            | Self::NewEmail(_)
            | Self::MissedMail(_)
            | Self::Keywords(_)
            | Self::QuietDays(_)
            | Self::Language(_)
            | Self::BrowserLanguage(_) => Rules { needs_admin: false, is_public: false },
        }
    }

    /// Whether a restore keeps its newer value.
    pub(crate) fn is_access(&self) -> bool {
        self.rules().needs_admin || matches!(self, Self::Email(_) | Self::NewEmail(_))
    }

    /// No profile shows the rights of an app. Their event would be a failed delivery for a new app, which does not run yet.
    fn is_announced(&self) -> bool {
        self.rules().is_public && !matches!(self, Self::RefusesGuests(_) | Self::ReadsNoMessages(_))
    }

    /// Whether the attribute changes together with other records, so that `SetAccountAttribute` must not set it.
    pub(crate) fn has_own_operation(&self) -> bool {
        matches!(self, Self::Picture(_) | Self::Email(_) | Self::NewEmail(_))
            || matches!(self, Self::Reach(_) | Self::EndsAt(_) | Self::SignedOnAt(_))
    }
}

impl AccountAttributes {
    /// The language of the user's pushes and mails.
    pub fn spoken(&self) -> Option<&Label> {
        self.language.as_ref().or(self.browser_language.as_ref())
    }

    pub fn serves_guests(&self) -> bool {
        self.refuses_guests != Some(true)
    }

    /// The status, unless it has ended.
    pub fn status_at(&self, now: Timestamp) -> Option<&Label> {
        let has_ended = self.status_until.is_some_and(|until| now >= until);
        if has_ended { None } else { self.status.as_ref() }
    }
}

pub(crate) fn of(store: &Overlay<'_>, user: &UserName) -> Result<AccountAttributes> {
    Ok(store.read(&keys::account_attributes(user))?.unwrap_or_default())
}

/// The account of webhooks counts as a bot, even if an admin has given it another kind.
pub(crate) fn is_bot(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(*user == UserName::webhook() || of(store, user)?.kind == Some(AccountKind::Bot))
}

/// Only the user learns of a change of a private attribute.
pub(crate) fn set(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    changes: impl IntoIterator<Item = AccountAttribute>,
) -> Result<()> {
    let mut attributes = of(context.store, user)?;
    let changed = changes.into_iter().filter(|change| attributes.set(change.clone()));
    let Some(is_announced) = changed.map(|change| change.is_announced()).max() else { return Ok(()) };
    context.store.set(keys::account_attributes(user), (!attributes.is_empty()).then(|| encode(&attributes)));
    let user = user.clone();
    context.emit(if is_announced { Change::UserChanged { user } } else { Change::PreferencesChanged { user } });
    Ok(())
}

/// An account with its attributes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    pub account: Account,
    pub attributes: AccountAttributes,
}

impl Profile {
    /// Includes the attributes that only the owner may see.
    pub(crate) fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Self>> {
        let Some(account) = accounts::find_account(store, user)? else { return Ok(None) };
        Ok(Some(Self { account, attributes: of(store, user)? }))
    }

    /// The profile as other users see it.
    pub(crate) fn public(self) -> Self {
        let attributes = self.attributes.listed().into_iter().filter(|attribute| attribute.rules().is_public);
        Self { attributes: attributes.collect(), ..self }
    }
}

#[cfg(test)]
mod tests;
