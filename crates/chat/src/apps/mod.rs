//! Apps. An app is a bot's account with settings, a signing secret, and a position in the events.
//!
//! The store keeps names and commands unique. Only gateways understand the other settings.

pub mod late;
pub mod ops;

use crate::accounts;
use crate::jobs::{self, JobName, LastError, Progress};
use crate::request::context::Context;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in::Concealed;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::caller::{Scope, TokenHash, TokenKind};
use crate::types::names::{Label, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// How long the state of the job shows a gap.
const GAP_SHOWN_US: u64 = 24 * 3_600 * 1_000_000;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AppSettings {
    /// The bot's display name.
    pub title: Label,
    pub commands: Vec<Label>,
    /// All settings. They are JSON, so that a later release can add fields.
    pub json: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppRecord {
    /// Also the handle of the bot.
    pub name: UserName,
    pub created_at: Timestamp,
    pub settings: AppSettings,
    pub signing_secret: Concealed<String>,
    /// An operator has allowed these addresses, so they may be private.
    pub allowed_urls: Vec<String>,
}

/// How far the delivery of an app's events has come.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AppProgress {
    /// The app has all events up to this position.
    pub position: String,
    /// The time of the last event before `position`.
    pub through: Timestamp,
    /// The ids of later events that the app has, too.
    pub finished: BTreeSet<u64>,
    /// Whether events wait because the app cannot be reached.
    pub is_waiting: bool,
    pub trouble: Option<LastError>,
    /// When the job last found that events had expired before the app got them.
    pub gap_at: Option<Timestamp>,
    /// How many events were given up, and why the last one was. Unlike `trouble`, it outlasts a success.
    pub given_up: Option<(u64, LastError)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredApp {
    pub record: AppRecord,
    /// False while the bot has no token with all its rights. The app then gets nothing.
    pub is_active: bool,
    pub progress: AppProgress,
}

fn key(name: &UserName) -> Vec<u8> {
    compose(Family::App, &[name.as_str()], None)
}

fn progress_key(name: &UserName) -> Vec<u8> {
    compose(Family::AppProgress, &[name.as_str()], None)
}

pub(crate) fn exists(store: &Overlay<'_>, name: &UserName) -> Result<bool> {
    store.has(&key(name))
}

pub(crate) fn all(store: &Overlay<'_>) -> Result<Vec<AppRecord>> {
    store.records(&under(&compose(Family::App, &[], None), None))
}

/// A suspended token does not count. Neither does a weaker one, because an app both reads and posts.
fn has_token(store: &Overlay<'_>, bot: &UserName) -> Result<bool> {
    for hash in store.records::<TokenHash>(&keys::tokens_of(bot))? {
        let kind = accounts::token(store, &hash)?.map(|token| token.kind);
        if matches!(kind, Some(TokenKind::Program { scope: Scope::All, .. })) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Sums up all apps in the record of their job, which `lockstep status` shows.
fn report(context: &mut Context<'_, '_, '_>) -> Result<()> {
    let mut sum = Progress::default();
    for AppRecord { name, .. } in all(context.store)? {
        let one: AppProgress = context.store.read(&progress_key(&name))?.unwrap_or_default();
        let gap = one.gap_at.filter(|at| context.at.0.saturating_sub(at.0) < GAP_SHOWN_US).map(|at| LastError {
            at,
            host: name.to_string(),
            cause: "the app has missed events that the cluster no longer keeps".to_owned(),
        });
        sum.retrying += u32::from(one.is_waiting);
        sum.trouble = [sum.trouble, one.trouble, gap].into_iter().flatten().max_by_key(|trouble| trouble.at);
    }
    jobs::set_progress(context, JobName::Apps, sum)
}

/// Apps by name, with their secrets. For gateways and operators.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReadApps {
    All,
    Named(UserName),
    WithCommand(Label),
}

impl Read for ReadApps {
    type Output = Vec<StoredApp>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let records = match self {
            Self::All => all(store)?,
            Self::Named(name) => Vec::from_iter(store.read(&key(name))?),
            Self::WithCommand(name) => {
                all(store)?.into_iter().filter(|app| app.settings.commands.contains(name)).collect()
            }
        };
        let complete = |record: AppRecord| {
            let is_active = has_token(store, &record.name)?;
            Ok(StoredApp { is_active, progress: store.read(&progress_key(&record.name))?.unwrap_or_default(), record })
        };
        records.into_iter().map(complete).collect()
    }
}

#[cfg(test)]
mod tests;
