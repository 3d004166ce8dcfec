//! The settings of the store that a restore must not take back: the rules of the sign-in, the ways in which
//! texts leave the team, and longer retention periods.

use super::{Comparison, channels};
use crate::apps::{self, ops::AppChange};
use crate::channels::conversations::ChannelChange;
use crate::ops::{Action, ChangeApp, ChangeChannel, ChangeSignIn, ChangeTeam};
use crate::sign_in::rules;
use crate::table::kv::Result;
use crate::team;
use crate::types::names::Label;

impl Comparison<'_> {
    /// Each operation of the operator, with the name of its setting.
    pub fn later_settings(&self) -> Result<Vec<(String, Action)>> {
        let mut all = self.sign_in_rules()?;
        all.extend(self.team_switches()?);
        all.extend(self.app_settings()?);
        all.extend(self.longer_retention()?);
        Ok(all)
    }

    /// The provider comes first, because the other rules need it.
    fn sign_in_rules(&self) -> Result<Vec<(String, Action)>> {
        let old = rules::stored(&self.restored)?;
        let new = rules::stored(&self.newer)?;
        let has_passkeys = rules::allows_sso_passkeys(&self.newer)?;
        let had_passkeys = rules::allows_sso_passkeys(&self.restored)?;

        let changes = [
            (
                old.provider != new.provider,
                "single sign-on",
                ChangeSignIn::Provider(new.provider.clone().map(Box::new)),
            ),
            (old.passwords != new.passwords, "the use of passwords", ChangeSignIn::Passwords(new.passwords)),
            (
                old.requires_factor != new.requires_factor,
                "the second factor",
                ChangeSignIn::RequiresFactor(new.requires_factor),
            ),
            (had_passkeys != has_passkeys, "passkeys beside single sign-on", ChangeSignIn::SsoPasskeys(has_passkeys)),
        ];
        let needed = changes.into_iter().filter(|(differs, ..)| *differs);
        Ok(needed.map(|(_, name, change)| (name.to_owned(), change.into())).collect())
    }

    fn team_switches(&self) -> Result<Vec<(String, Action)>> {
        let old = team::switches(&self.restored)?;
        let changed = team::switches(&self.newer)?.into_iter().filter(|switch| !old.contains(switch));
        Ok(changed.map(|(name, change)| (name.to_owned(), ChangeTeam { change: change.into() }.into())).collect())
    }

    /// An app's former address may belong to somebody else by now.
    fn app_settings(&self) -> Result<Vec<(String, Action)>> {
        let later_apps = apps::all(&self.newer)?;
        let mut all = Vec::new();
        // A command may have moved to another app, which can take it only after the former one has given it up.
        let mut new_commands = Vec::new();
        for old in apps::all(&self.restored)? {
            let keep = |what, change: AppChange| {
                let change = ChangeApp { name: old.name.clone(), change: change.into() };
                (format!("the {what} of the app {}", old.name), change.into())
            };
            let new = later_apps.iter().find(|app| app.name == old.name).unwrap_or(&old);
            let has_moved = |command: &Label| {
                later_apps.iter().any(|other| other.name != old.name && other.settings.commands.contains(command))
            };

            let mut settings = new.settings.clone();
            settings.commands.retain(|command| old.settings.commands.contains(command) && !has_moved(command));
            if new.settings.commands.iter().any(|command| !old.settings.commands.contains(command)) {
                new_commands.push(keep("new commands", AppChange::Set(new.settings.clone())));
            }
            if settings != old.settings {
                all.push(keep("manifest", AppChange::Set(settings)));
            }
            if new.allowed_urls != old.allowed_urls {
                all.push(keep("allowed addresses", AppChange::Allow(new.allowed_urls.clone())));
            }
        }

        all.extend(new_commands);
        Ok(all)
    }

    /// A shorter period may be the mistake that the restore undoes.
    fn longer_retention(&self) -> Result<Vec<(String, Action)>> {
        let later_channels = channels(&self.newer)?;
        let mut all = Vec::new();
        for old in channels(&self.restored)? {
            if let Some(period) = old.details.retention_us
                && let Some(new) = later_channels.iter().find(|listed| listed.channel.name == old.channel.name)
                && new.details.retention_us.is_none_or(|later| later > period)
            {
                let name = format!("the retention of {}", super::title(&old));
                let change = ChannelChange::Retention(new.details.retention_us).into();
                all.push((name, ChangeChannel { channel: old.channel.name, change }.into()));
            }
        }
        Ok(all)
    }
}
