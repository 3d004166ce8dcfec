//! Changes the settings that all on-call teams share.

use crate::on_call::ops::audit;
use crate::on_call::{self, NTFY_SERVERS_MAX, key, limits};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::overlay::{Overlay, encode};
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::on_call::OnCallAct;
use crate::types::packed::Packed;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// `None` removes a setting. Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum OnCallSetting {
    /// The application's token.
    Pushover(Option<Packed>),
    /// Another address removes the token, so that nobody can have it sent elsewhere.
    PushoverUrl(Option<String>),
    /// The address, and a secret from the gateway.
    Webhook(Option<(Packed, Packed)>),
    NtfyServers(Vec<String>),
    /// The time of the first test.
    MonthlyTest(Option<Timestamp>),
    WebhookCounts(bool),
}

impl OnCallSetting {
    /// Its field in the API.
    fn name(&self) -> &'static str {
        match self {
            Self::Pushover(_) => "pushover_token",
            Self::PushoverUrl(_) => "pushover_url",
            Self::Webhook(_) => "webhook_url",
            Self::NtfyServers(_) => "ntfy_servers",
            Self::MonthlyTest(_) => "monthly_test",
            Self::WebhookCounts(_) => "webhook_counts",
        }
    }

    fn store(&self, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
        let mut settings = on_call::settings(context.store)?;
        match self.clone() {
            OnCallSetting::Pushover(token) => settings.pushover_token = token,
            OnCallSetting::PushoverUrl(url) => {
                if url != settings.pushover_url {
                    settings.pushover_token = None;
                }
                settings.pushover_url = url;
            }
            OnCallSetting::Webhook(webhook) => (settings.webhook_url, settings.webhook_secret) = webhook.unzip(),
            OnCallSetting::NtfyServers(urls) => settings.ntfy_servers = urls,
            OnCallSetting::MonthlyTest(due_at) => on_call::set_monthly(context.store, due_at)?,
            OnCallSetting::WebhookCounts(is_on) => settings.webhook_counts = is_on,
        }

        context.store.put(key(Family::OnCallSettings), encode(&settings));
        audit(context, None, OnCallAct::SettingChanged, Label::new(self.name()).ok())?;
        Ok(())
    }
}

/// The change that removes this setting, if it sends rings to an outside service.
fn removal_of(name: &Label) -> Option<OnCallSetting> {
    let removals = [OnCallSetting::Webhook(None), OnCallSetting::PushoverUrl(None), OnCallSetting::Pushover(None)];
    removals.into_iter().find(|removal| name.as_str() == removal.name())
}

pub(crate) fn is_receiver(name: &Label) -> bool {
    removal_of(name).is_some()
}

pub(crate) fn remove_receiver(context: &mut Context<'_, '_, '_>, name: &Label) -> Result<(), Failure> {
    removal_of(name).map_or(Ok(()), |removal| removal.store(context))
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeOnCallSettings {
    /// Boxed to keep `Action` small.
    pub change: Box<OnCallSetting>,
}

impl Operation for ChangeOnCallSettings {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        encode(self).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        let mut change = (*self.change).clone();
        if let OnCallSetting::Webhook(Some((_, secret))) = &mut change {
            secret.0.clear();
        }
        if let OnCallSetting::MonthlyTest(Some(due_at)) = &mut change {
            *due_at = Timestamp(0);
        }
        whole_request(b"ChangeOnCallSettings", &change)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        match &*self.change {
            OnCallSetting::Pushover(Some(token)) => limits::check_address(&token.0)?,
            OnCallSetting::PushoverUrl(Some(url)) => limits::check_address(url.as_bytes())?,
            OnCallSetting::Webhook(Some((url, secret))) => {
                limits::check_address(&url.0)?;
                limits::check_secret(secret)?;
            }
            OnCallSetting::NtfyServers(urls) => {
                limits::require_valid(
                    urls.len() <= NTFY_SERVERS_MAX,
                    "at most 20 ntfy servers are allowed; remove some",
                )?;
                urls.iter().try_for_each(|url| limits::check_address(url.as_bytes()))?;
            }
            OnCallSetting::Pushover(None)
            | OnCallSetting::PushoverUrl(None)
            | OnCallSetting::Webhook(None)
            | OnCallSetting::MonthlyTest(_)
            | OnCallSetting::WebhookCounts(_) => {}
        }
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        self.change.store(context)?;
        Ok(context.done())
    }
}
