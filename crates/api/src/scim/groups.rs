//! Stores a group of SCIM. Its id is random, and the handles of its users are its members.

use super::schema::Kind;
use super::{Error, Resources, Scim, parse_stored, with_times};
use futures_util::future::try_join_all;
use lockstep_chat::{AddGroup, Group, GroupChange, ReadGroups, ReadListings, Source, UserName};
use lockstep_gateway::headers::fresh_key;
use lockstep_gateway::provisioning::{self, editor, label, new_group};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Reads that run together share their round trip.
const READS_AT_ONCE: usize = 32;

pub(super) struct Groups;

fn stored(group: &Group) -> Value {
    parse_stored(&group.origin.data)
}

fn resource(scim: &Scim<'_>, group: &Group) -> Value {
    scim.resource(Kind::Group, &group.origin.id, stored(group))
}

fn with_members(scim: &Scim<'_>, mut resource: Value, members: &[UserName]) -> Value {
    if !members.is_empty() {
        let member =
            |user: &UserName| json!({ "value": user.as_str(), "$ref": scim.location(Kind::User, user.as_str()) });
        resource["members"] = members.iter().map(member).collect();
    }
    resource
}

async fn read(scim: &Scim<'_>, id: &str) -> Result<Option<Group>, Error> {
    let found = scim.service.read_as_operator(ReadGroups::FromSource(Source::Scim, id.to_owned())).await?.pop();
    Ok(found.map(|found| found.group))
}

async fn find(scim: &Scim<'_>, id: &str) -> Result<Group, Error> {
    read(scim, id).await?.ok_or_else(Error::not_found)
}

/// Takes the members out of a resource. It leaves out nested groups, and users whom the directory has deleted.
async fn take_members(
    scim: &Scim<'_>,
    resource: &mut Value,
    present: &[UserName],
) -> Result<BTreeSet<UserName>, Error> {
    let listed = resource.as_object_mut().and_then(|all| all.remove("members")).unwrap_or_default();
    let named = listed.as_array().into_iter().flatten().filter_map(|one| UserName::new(one["value"].as_str()?).ok());
    let (known, new): (Vec<_>, Vec<_>) = named.partition(|user| present.binary_search(user).is_ok());

    Ok(known.into_iter().chain(listed_users(scim, &new).await?).collect())
}

/// Those of these users whom the directory lists.
async fn listed_users(scim: &Scim<'_>, users: &[UserName]) -> Result<Vec<UserName>, Error> {
    let mut listed = Vec::new();
    for users in users.chunks(READS_AT_ONCE) {
        let reads = users.iter().map(|user| scim.service.read_as_operator(ReadListings::OfUser(user.clone())));
        let listings = try_join_all(reads).await?.into_iter().flatten();
        listed.extend(listings.filter(|one| one.source == Source::Scim).map(|one| one.user));
    }
    Ok(listed)
}

/// Reads no other member, because a group may have the whole team. `named` says who is a member afterwards.
pub(super) async fn change_members(scim: &Scim<'_>, id: &str, named: BTreeMap<String, bool>) -> Result<(), Error> {
    let group = find(scim, id).await?;
    let editor = editor(scim.service, &group);
    let (mut joining, mut leaving) = (Vec::new(), Vec::new());
    for (id, is_member) in named {
        if let Ok(user) = UserName::new(&id)
            && editor.has_member(&user).await? != is_member
        {
            if is_member { joining.push(user) } else { leaving.push(user) }
        }
    }

    editor.change(GroupChange::Leave(leaving)).await?;
    Ok(editor.change(GroupChange::Join(listed_users(scim, &joining).await?)).await?)
}

fn name(resource: &Value) -> &str {
    resource["displayName"].as_str().unwrap_or_default()
}

/// Directories find a group by its name.
async fn require_free_name(scim: &Scim<'_>, new: &Value) -> Result<(), Error> {
    let all = provisioning::groups(scim.service, Source::Scim).await?;
    let is_taken = all.iter().any(|group| name(&stored(group)).to_lowercase() == name(new).to_lowercase());
    if is_taken { Err(Error::taken("another group has this `displayName`; change that group instead")) } else { Ok(()) }
}

impl Resources for Groups {
    const KIND: Kind = Kind::Group;

    async fn candidates(scim: &Scim<'_>) -> Result<Vec<Value>, Error> {
        let groups = match scim.query.requires("id") {
            Some(id) => Vec::from_iter(read(scim, &id).await?),
            None => provisioning::groups(scim.service, Source::Scim).await?,
        };
        let mut all = Vec::new();
        for group in groups {
            let needs_members = scim.query.filter.as_ref().is_some_and(|filter| filter.reads("members"));
            let members = if needs_members { editor(scim.service, &group).members().await? } else { Vec::new() };
            all.push(with_members(scim, resource(scim, &group), &members));
        }
        Ok(all)
    }

    async fn complete(scim: &Scim<'_>, resource: Value) -> Result<Value, Error> {
        if !scim.query.wants("members") {
            return Ok(resource);
        }
        let group = find(scim, resource["id"].as_str().unwrap_or_default()).await?;
        Ok(with_members(scim, resource, &editor(scim.service, &group).members().await?))
    }

    async fn get(scim: &Scim<'_>, id: &str) -> Result<Value, Error> {
        Ok(resource(scim, &find(scim, id).await?))
    }

    async fn create(scim: &Scim<'_>, mut new: Value) -> Result<Value, Error> {
        require_free_name(scim, &new).await?;
        let members = take_members(scim, &mut new, &[]).await?;
        let id = fresh_key();
        let mut group = new_group(Source::Scim, id.clone(), name(&new));
        group.origin.data = with_times(new, None).to_string();
        scim.service.write_as_operator(AddGroup { group: group.into() }).await?;
        let group = find(scim, &id).await?;
        let editor = editor(scim.service, &group);
        // A group that returns from the admins has members.
        editor.set_members(&editor.members().await?, &members).await?;
        Ok(resource(scim, &group))
    }

    async fn change(
        scim: &Scim<'_>,
        id: &str,
        change: impl Fn(&Value) -> Result<Value, Error>,
    ) -> Result<Value, Error> {
        let group = find(scim, id).await?;
        let editor = editor(scim.service, &group);
        let old = stored(&group);
        let present = editor.members().await?;
        let mut new = change(&with_members(scim, old.clone(), &present))?;
        if name(&new).to_lowercase() != name(&old).to_lowercase() {
            require_free_name(scim, &new).await?;
        }
        editor.set_members(&present, &take_members(scim, &mut new, &present).await?).await?;
        let new = with_times(new, Some(&old));
        if new != old {
            editor.change(GroupChange::Describe(label(name(&new)), new.to_string())).await?;
        }
        Self::get(scim, id).await
    }

    async fn delete(scim: &Scim<'_>, id: &str) -> Result<(), Error> {
        Ok(editor(scim.service, &find(scim, id).await?).change(GroupChange::Remove).await?)
    }
}
