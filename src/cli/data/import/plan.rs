//! Decides where each conversation of an archive goes, and how its members change. Writes nothing.
//!
//! - A private source never goes into a public channel. A channel that has become private moves with its history.
//! - Only the operator makes a private conversation public.
//! - A newer archive adds and removes members, and an older one does neither. If two archives are equally old, their
//!   order is unknown: members leave, but nobody joins a private conversation.
//! - Members join or leave before the new messages arrive. A private conversation without `members` is left out as
//!   damaged, and its readers stay as they are.
//! - To undo a mistaken `--newest`, import the right export with `--newest`. The report names that export.
//! - Known channels keep their names, titles, topics and archive flags. A purpose and bookmarks arrive once, and
//!   replace no local ones. The report names public channels that are missing from the export.
//!
//! Some imports move messages. A channel that has become private keeps its retention period, but a move with
//! `--channel` does not carry it over. If a group conversation now has other members, its imported messages move to a
//! conversation of those members. Moved messages get new ids, belong to the import that moved them, and keep their
//! local edits and deletions. Bots need the new channel's id. Until a move has finished, the readers of the old channel
//! still see its messages.

use super::cluster::{Cluster, REQUESTS_AT_ONCE, at_once};
use crate::cli::common::CommandError;
use lockstep_chat::{
    ChannelName, ImportLink, ImportedDescription, Label, Origin, ReadChannel, Refusal, Restriction, Restrictions,
    UserName,
};
use lockstep_gateway::auth::secrets;
use lockstep_import::export::{Kind, Source, split};
use lockstep_import::names::{Names, label};
use lockstep_import::report::Report;
use lockstep_parse::instants::DAY_US;
use lockstep_parse::names::direct_name;
use lockstep_protocol::ids::Timestamp;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

const ORDER_UNKNOWN: &str = "this archive is no newer than an earlier one; if it is the newest, add --newest";
const MEMBERS_MISSING: &str = "private conversation that is left out, because its record lacks `members`: its readers \
                               here stay as they are; repair the record, or download the export again";

/// The plan for one conversation.
pub struct Target {
    pub channel: ChannelName,
    /// Its `members` are those who join.
    pub origin: Origin,
    pub leaving: Vec<UserName>,
    /// Whether the cluster lacks the conversation, a change of its members, or the time of this archive.
    pub needs_write: bool,
    /// The conversations whose imported messages move to this one.
    pub former: Vec<ChannelName>,
    /// The public channels in `former` that have webhooks. The import archives them, because the webhooks would keep
    /// posting in public although the conversation is now private.
    pub to_archive: Vec<ChannelName>,
    /// Whether the channel has another source, which gives it up.
    pub is_taken_over: bool,
    /// The retention period that it takes over from `former`.
    pub retention_us: Option<u64>,
    /// This field and the next are as in `Source`.
    pub description: ImportedDescription,
    pub read_until: BTreeMap<UserName, Timestamp>,
}

impl Target {
    /// No member leaves, and no message moves.
    fn new(channel: ChannelName, origin: Origin) -> Self {
        Self {
            channel,
            origin,
            leaving: Vec::new(),
            needs_write: true,
            former: Vec::new(),
            to_archive: Vec::new(),
            is_taken_over: false,
            retention_us: None,
            description: ImportedDescription::default(),
            read_until: BTreeMap::new(),
        }
    }
}

pub struct Planner<'a> {
    cluster: &'a Cluster,
    report: &'a mut Report,
    links: BTreeMap<&'a Label, Vec<&'a ImportLink>>,
    /// The channels that the operator has chosen, by id at the source.
    chosen: &'a BTreeMap<String, ChannelName>,
    /// The conversations that have a source, or get one in this import.
    used: BTreeSet<ChannelName>,
    /// Direct conversations that are known to have no messages.
    empty: BTreeSet<ChannelName>,
    names: Names,
    restrictions: Arc<Restrictions>,
    has_accounts: bool,
    as_of: Timestamp,
    /// Stands in for the time of an archive that was imported before cluster version 10.
    earlier_as_of: Timestamp,
    /// The effects that cannot be undone.
    pub losses: Vec<String>,
}

/// A random name for a private channel.
fn private_name() -> Result<ChannelName, CommandError> {
    Ok(ChannelName::of_private(secrets::random()?))
}

/// The users of the first sorted list that the second one lacks.
fn without(all: &[UserName], others: &[UserName]) -> Vec<UserName> {
    all.iter().filter(|user| others.binary_search(user).is_err()).cloned().collect()
}

fn handles(users: &[UserName]) -> String {
    users.iter().map(|user| format!("@{user}")).collect::<Vec<_>>().join(", ")
}

impl<'a> Planner<'a> {
    pub async fn new(
        cluster: &'a Cluster,
        all: &'a [ImportLink],
        chosen: &'a BTreeMap<String, ChannelName>,
        as_of: Timestamp,
        report: &'a mut Report,
    ) -> Result<Self, CommandError> {
        let mut links = BTreeMap::<_, Vec<_>>::new();
        all.iter().for_each(|link| links.entry(&link.source).or_default().push(link));
        let own = all.iter().filter(|link| split(&link.source).0 == report.workspace && link.progress.is_none());
        // The same archive must count as newer, because the earlier import did not follow its members.
        let earlier_as_of = Timestamp(own.filter_map(|link| link.newest).max().unwrap_or_default().0.saturating_sub(1));
        let used = all.iter().map(|link| &link.channel).chain(chosen.values()).cloned().collect();
        let names = Names::default();
        let has_accounts = cluster.has_accounts().await?;
        Ok(Self {
            cluster,
            report,
            links,
            chosen,
            used,
            empty: BTreeSet::new(),
            names,
            restrictions: cluster.restrictions().await?,
            has_accounts,
            as_of,
            earlier_as_of,
            losses: Vec::new(),
        })
    }

    /// Asks for all new direct conversations together, because `plan` would ask for one after the other.
    pub async fn look_ahead(&mut self, sources: &[Source]) -> Result<(), CommandError> {
        let names = sources.iter().filter(|one| one.kind == Kind::Direct).map(|one| direct_name(&one.origin.members));
        let if_empty = async |name| Ok((!self.cluster.has_messages(&name).await?).then_some(name));
        let found = at_once(REQUESTS_AT_ONCE, names.filter(|name| !self.used.contains(name)), if_empty).await?;
        self.empty = found.into_iter().flatten().collect();
        Ok(())
    }

    /// None if the conversation is left out.
    pub async fn plan(&mut self, source: &Source) -> Result<Option<Target>, CommandError> {
        let links = self.links.get(&source.origin.source).cloned().unwrap_or_default();
        let current = links.iter().copied().find(|link| link.is_current);
        if source.kind != Kind::Public && !self.has_accounts {
            self.report.lose(&format!("conversation that is left out: {}", Refusal::ClusterOpen), &source.name);
            if let Some(ImportLink { channel, .. }) = current {
                let program = self.report.program;
                let note = format!("#{channel} is private at {program} now, but its earlier messages stay public here");
                self.report.notes.push(format!("{note}. Run `lockstep auth on`, and import again"));
            }
            return Ok(None);
        }
        if source.kind != Kind::Public && !source.lists_members {
            self.report.lose(MEMBERS_MISSING, &source.name);
            return Ok(None);
        }
        if current.is_some_and(|link| self.is_deleted(link)) {
            self.report.lose("conversation that is left out, because its channel was deleted here", &source.name);
            return Ok(None);
        }
        let chosen = self.chosen.get(&source.id);
        let target = match current {
            Some(link) => self.known(source, link, chosen).await?,
            None => Some(self.new_target(source, chosen).await?),
        };
        let Some(mut target) = target else { return Ok(None) };
        target.former = links.iter().map(|link| link.channel.clone()).filter(|name| *name != target.channel).collect();
        let former = links.iter().filter(|link| link.channel != target.channel);
        if let Some(retention_us) = former.filter_map(|link| link.retention_us).min() {
            self.carry_retention(&mut target, retention_us);
        }
        if current.is_none_or(|link| link.channel != target.channel) && !target.channel.is_generated() {
            self.note_losses(&target).await?;
        }
        self.stop_webhooks(&mut target).await?;
        self.describe(source, &target);
        Ok(Some(target))
    }

    fn restriction(&self, channel: &ChannelName) -> Restriction {
        self.restrictions.by_channel.get(channel).cloned().unwrap_or_default()
    }

    /// An import restores an empty channel that was removed, unless that one was made private.
    fn is_deleted(&self, link: &ImportLink) -> bool {
        let restriction = self.restriction(&link.channel);
        restriction.deletion.is_some() || (restriction.is_private && link.is_removed)
    }

    /// The effects of a first import into a channel that exists.
    async fn note_losses(&mut self, Target { channel, origin, .. }: &Target) -> Result<(), CommandError> {
        let Ok(Some(found)) = self.cluster.try_read(ReadChannel { channel: channel.clone() }).await? else {
            return Ok(());
        };
        if let Some(retention_us) = found.details.and_then(|details| details.retention_us) {
            let days = retention_us / DAY_US;
            let loss = format!("#{channel} deletes the imported messages that are older than {days} days for good");
            self.losses.push(format!("{loss}. To keep them, first run `lockstep retain {channel} 0`"));
        }

        let mut guests = origin.members.to_vec();
        guests.retain(|member| self.report.guests.iter().any(|guest| guest == member.as_str()));
        if !guests.is_empty() && self.cluster.has_messages(channel).await? {
            self.losses
                .push(format!("These guests can then read the present messages of #{channel}: {}", handles(&guests)));
        }
        Ok(())
    }

    async fn stop_webhooks(&mut self, target: &mut Target) -> Result<(), CommandError> {
        for old in target.former.iter().filter(|old| target.channel.is_generated() && !old.is_generated()) {
            let ids = Vec::from_iter(self.cluster.webhooks(old).await?.iter().map(ToString::to_string));
            if !ids.is_empty() {
                let note =
                    format!("#{old} is archived, because these webhooks would post in public: {}", ids.join(", "));
                self.report.notes.push(format!("{note}. Replace them with webhooks of the private channel"));
                target.to_archive.push(old.clone());
            }
        }
        Ok(())
    }

    /// A public target may have messages of its own, which the period would remove. So the operator decides there.
    fn carry_retention(&mut self, target: &mut Target, retention_us: u64) {
        let channel = &target.channel;
        if channel.is_generated() {
            target.retention_us = Some(retention_us);
        } else {
            let note = format!("The messages that move to #{channel} leave their retention period behind");
            self.report.notes.push(format!("{note}. `lockstep retain {channel} DAYS` sets one"));
        }
    }

    /// Compares the archive with the one that the conversation follows.
    fn age(&self, link: &ImportLink) -> Ordering {
        self.as_of.cmp(&link.progress.map_or(self.earlier_as_of, |progress| progress.as_of))
    }

    async fn known(
        &mut self,
        source: &Source,
        link: &ImportLink,
        chosen: Option<&ChannelName>,
    ) -> Result<Option<Target>, CommandError> {
        let channel = &link.channel;
        let age = self.age(link);
        let members = self.cluster.members(channel, false).await?;
        let becomes_public = source.is_opened && channel.is_generated();
        let (must_move, may_move) = if becomes_public || chosen.is_some_and(|chosen| chosen != channel) {
            (true, !channel.is_generated() || age.is_ge())
        } else if channel.is_direct() {
            let gains = !without(&source.origin.members, &members).is_empty();
            (age.is_ge() && members != source.origin.members, age.is_gt() || !gains)
        } else {
            let is_private = channel.is_generated() || self.restriction(channel).is_private;
            (source.kind != Kind::Public && !is_private, age.is_ge())
        };
        if must_move && !may_move {
            let reason = format!("conversation that is left out, because its readers differ: {ORDER_UNKNOWN}");
            self.report.lose(&reason, &source.name);
            return Ok(None);
        }
        if must_move {
            return Ok(Some(self.new_target(source, chosen).await?));
        }
        if source.kind == Kind::Public && channel.is_generated() && age.is_ge() {
            let name = &source.name;
            let program = self.report.program;
            let note = format!(
                "#{name} is public at {program}, and stays private here; --channel {name}=NAME makes it public"
            );
            self.report.notes.push(note);
        }
        Ok(Some(self.follow_members(source, link, &members).await?))
    }

    /// Follows the changes of the source's list. So users who have joined or left here stay as they are.
    async fn follow_members(
        &mut self,
        source: &Source,
        link: &ImportLink,
        members: &[UserName],
    ) -> Result<Target, CommandError> {
        let channel = link.channel.clone();
        let age = self.age(link);
        let wanted = &source.origin.members;
        let listed = self.cluster.members(&channel, true).await?;
        // Before cluster version 10, nothing recorded which members came from the source.
        let from_source = if link.progress.is_none() && channel.is_generated() { members } else { &listed };
        let mut joining = without(wanted, &listed);
        let mut leaving = without(from_source, wanted);
        if age.is_lt() || !source.lists_members {
            (joining, leaving) = (Vec::new(), Vec::new());
        }
        if channel.is_generated() {
            let title = &source.title;
            let new = without(&joining, members);
            if age.is_eq() && !new.is_empty() {
                let reason = format!("member who was not added: {ORDER_UNKNOWN}");
                self.report.lose_many(&reason, &format!("{} in {title}", handles(&new)), new.len() as u64);
                joining = without(&joining, &new);
            } else if !new.is_empty() {
                self.report.changes.push(format!("{title} gains {}", handles(&new)));
            }
            self.report.changes.extend((!leaving.is_empty()).then(|| format!("{title} loses {}", handles(&leaving))));
            let others = without(&without(members, wanted), from_source);
            if !others.is_empty() {
                self.report.notes.push(format!("{title} keeps {}, whom somebody has added here", handles(&others)));
            }
        }
        if link.is_removed {
            // Only those who join are told that the conversation is back.
            let staying = without(members, &leaving).into_iter().filter(|user| listed.binary_search(user).is_ok());
            joining.extend(staying);
        }
        let needs_write = link.is_removed || age.is_gt() || !joining.is_empty() || !leaving.is_empty();
        let origin = Origin { members: joining, ..titled(source, &channel) };
        Ok(Target { leaving, needs_write, ..Target::new(channel, origin) })
    }

    async fn new_target(&mut self, source: &Source, chosen: Option<&ChannelName>) -> Result<Target, CommandError> {
        let mut is_taken_over = false;
        let channel = match (chosen, source.kind) {
            (Some(chosen), _) => {
                is_taken_over = self.has_other_source(source, chosen).await?;
                chosen.clone()
            }
            (None, Kind::Public) => self.free_name(source).await?,
            (None, Kind::Direct) => {
                let name = direct_name(&source.origin.members);
                if self.used.insert(name.clone())
                    && (self.empty.contains(&name) || !self.cluster.has_messages(&name).await?)
                {
                    name
                } else {
                    private_name()?
                }
            }
            (None, Kind::Private) => private_name()?,
        };
        let origin = titled(source, &channel);
        Ok(Target { is_taken_over, ..Target::new(channel, origin) })
    }

    /// Fails if the channel still has messages of that other source.
    async fn has_other_source(&self, source: &Source, channel: &ChannelName) -> Result<bool, CommandError> {
        let is_other = |link: &&ImportLink| link.channel == *channel && link.source != source.origin.source;
        let has_other = self.links.values().flatten().any(is_other);
        if has_other && !self.cluster.held(channel).await?.is_empty() {
            return Err(CommandError::new(format!(
                "--channel: #{channel} has the messages of another imported channel. Choose another name, or remove \
                 them with `lockstep import undo`"
            )));
        }
        Ok(has_other)
    }

    /// Takes a name for this import. False if the conversation has a source, messages or a restriction, or if a rename has taken it.
    async fn take(&mut self, name: &ChannelName) -> Result<bool, CommandError> {
        Ok(self.used.insert(name.clone())
            && self.restriction(name).is_open()
            && !self.cluster.is_further_name(name).await?
            && !self.cluster.has_messages(name).await?)
    }

    async fn free_name(&mut self, source: &Source) -> Result<ChannelName, CommandError> {
        let wish = self.names.channel(&source.name, &source.id)?;
        let mut name = wish.clone();
        while !self.take(&name).await? {
            name = self.names.channel(&source.name, &source.id)?;
        }
        if name != wish {
            self.report.taken_channels.insert(source.name.clone(), name.to_string());
        }
        Ok(name)
    }

    fn describe(&mut self, source: &Source, Target { channel, former, to_archive, .. }: &Target) {
        self.report.channels += 1;
        self.report.private += u64::from(channel.is_generated());
        let name = match channel.is_generated() {
            true => format!("the private channel \"{}\"", source.title),
            false => format!("#{channel}"),
        };
        if source.kind == Kind::Public && channel.as_str() != source.name {
            self.report.renamed.insert(format!("#{}", source.name), name.clone());
        } else if source.kind == Kind::Direct && !channel.is_direct() {
            self.report.renamed.insert(source.name.clone(), name.clone());
        }
        for old in former {
            self.report.changes.push(match old.is_generated() && channel.is_generated() {
                true => format!("the imported messages of {} move to a conversation of these members", source.title),
                false if old.is_generated() => format!("the imported messages of {} move to {name}", source.title),
                false if to_archive.contains(old) => format!("the imported messages of #{old} move to {name}"),
                false => format!(
                    "the imported messages of #{old} move to {name}; webhooks and bots of #{old} still post in public"
                ),
            });
        }
    }
}

/// The title shows the name at the source, if the channel has another one here.
fn titled(source: &Source, channel: &ChannelName) -> Origin {
    let mut origin = source.origin.clone();
    if !channel.is_direct() && channel.as_str() != source.name && origin.details.title.is_none() {
        origin.details.title = label(&source.title);
    }
    origin
}
