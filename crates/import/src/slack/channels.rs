//! The conversations that an archive lists: public and private channels, and direct conversations.

use super::markup::without_tokens;
use super::walk::Walk;
use super::{OURS, strings, text};
use crate::export::{Kind, Source};
use crate::names::label;
use lockstep_chat::{Details, ImportedDescription, Origin, Topic, UserName};
use lockstep_parse::slack::archive::LISTS;
use serde_json::Value;
use std::collections::BTreeMap;

/// The kind of each of `LISTS`.
const KINDS: [Kind; LISTS.len()] = [Kind::Public, Kind::Private, Kind::Direct, Kind::Direct];

type Names = BTreeMap<String, String>;

/// Reads all lists of conversations. Of two records with one id, a private one counts, and else the first one.
pub fn read(walk: &mut Walk) -> Vec<Source> {
    let mut sources = Vec::<Source>::new();
    let mut places = BTreeMap::new();
    let listed = walk.lists.first().into_iter().flatten().filter(|channel| channel["is_private"] != true);
    let public: Names =
        listed.map(|channel| (text(channel, "id").to_owned(), text(channel, "name").to_owned())).collect();
    for ((path, kind), list) in LISTS.into_iter().zip(KINDS).zip(std::mem::take(&mut walk.lists)) {
        for (number, channel) in (1..).zip(list) {
            let location = format!("{path}, record {number}");
            // Some tools write private conversations into `channels.json`.
            let is_private = ["is_private", "is_im", "is_mpim"].iter().any(|flag| channel[flag] == true);
            let kind = if kind == Kind::Public && is_private { Kind::Private } else { kind };
            let Some(source) = source(walk, kind, &channel, &public, &location) else {
                walk.state.report.lose("conversation without an id", &location);
                continue;
            };
            let index = *places.entry(source.origin.source.clone()).or_insert(sources.len());
            match sources.get_mut(index) {
                Some(first) if first.kind == Kind::Public && kind != Kind::Public => *first = source,
                Some(_) => {}
                None => sources.push(source),
            }
        }
    }
    sources
}

fn source(walk: &mut Walk, kind: Kind, channel: &Value, public: &Names, location: &str) -> Option<Source> {
    let id = Some(text(channel, "id")).filter(|id| !id.is_empty())?;
    let name = text(channel, "name");
    // In Lockstep's exports, channels with the same name have the same id in every cluster. So the creation time
    // identifies a channel instead.
    let source =
        label(&format!("{}/{}", walk.state.report.workspace, channel[OURS]["created_at"].as_str().unwrap_or(id)))?;
    let listed = strings(&channel["members"]).chain(channel["user"].as_str()).filter(|id| !id.is_empty());
    // A public channel needs no account for a member whom `users.json` lacks.
    let member = |id: &str| match kind {
        Kind::Public => walk.state.ids.users.get(id).cloned(),
        Kind::Private | Kind::Direct => walk.state.user(id, ("", ""), location),
    };
    let mut members: Vec<_> = listed.filter_map(member).collect();
    members.sort_unstable();
    members.dedup();
    let (topic, description) = describe(walk, channel, public, location);
    let details = Details {
        title: label(text(&channel[OURS], "title")),
        topic,
        is_archived: channel["is_archived"] == true,
        retention_us: None,
    };
    let created_by = walk.state.ids.users.get(text(channel, "creator")).cloned().unwrap_or_else(UserName::operator);
    walk.state.report.lose_many("pin of a channel", location, channel["pins"].as_array().map_or(0, Vec::len) as u64);
    let handles: Vec<_> = members.iter().map(UserName::as_str).collect();
    Some(Source {
        kind: kind.for_members(members.len()),
        id: id.to_owned(),
        name: if name.is_empty() { id } else { name }.to_owned(),
        title: if kind == Kind::Direct { handles.join(", ") } else { name.to_owned() },
        origin: Origin { source, created_by, details, members },
        description,
        lists_members: channel["members"].is_array() || channel["user"].is_string(),
        is_opened: false,
        read_until: BTreeMap::new(),
    })
}

/// `public` has Slack's names of its public channels, by id.
fn describe(walk: &mut Walk, channel: &Value, public: &Names, location: &str) -> (Option<Topic>, ImportedDescription) {
    let [topic, purpose] = ["topic", "purpose"].map(|name| {
        let given = text(&channel[name], "value");
        // The ids in Lockstep's own exports need no translation.
        if channel[OURS].is_object() {
            return given.to_owned();
        }
        walk.state.ids.translate_ids(&with_channel_names(&without_tokens(given), public))
    });

    let (topic, mut description) = walk.state.describe(&topic, &purpose, location);
    for one in channel[OURS]["bookmarks"].as_array().into_iter().flatten() {
        walk.state.bookmark(text(one, "title"), text(one, "url"), &mut description, location);
    }
    (topic, description)
}

/// Turns `<#C1>` into `<#C1|general>`. The channels have no names of ours yet when their topics are read.
fn with_channel_names(line: &str, public: &Names) -> String {
    let named = |part: &str| {
        let (id, rest) = part.split_once('>')?;
        Some(format!("{id}|{}>{rest}", public.get(id)?))
    };
    line.split("<#").map(|part| named(part).unwrap_or_else(|| part.to_owned())).collect::<Vec<_>>().join("<#")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_channel_in_a_topic_gets_its_name() {
        let public = [("C1".to_owned(), "general".to_owned())].into();
        assert_eq!(
            with_channel_names("see <#C1>, <#C1|old> and <#C2>", &public),
            "see <#C1|general>, <#C1|old> and <#C2>"
        );
    }
}
