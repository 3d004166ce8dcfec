//! Stores a user of SCIM as a listing. Its id is the account's username, which never changes.
//!
//! Users may share an `externalId`, because Entra sends a nickname by default. The id of a listing is unique, and
//! begins with the `externalId`.

use super::schema::{Kind, Type, field};
use super::{Error, Resources, Scim, parse_stored, with_times};
use lockstep_chat::{
    ChangePeople, Listing, PeopleRefusal, Person, PersonChange, ReadListingPage, ReadListings, Refusal, Source,
    UserName,
};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::provisioning::{self, label, wished_handle};
use lockstep_parse::names;
use lockstep_protocol::operation::OperationError;
use serde_json::{Value, json};

/// A change is tried again if another one of the same user came first.
const TRIES_MAX: usize = 5;

pub(super) struct Users;

/// Release 0.6.0 has kept a field of its own in `meta`, which no directory knows.
fn stored(listing: &Listing) -> Value {
    let mut user = parse_stored(&listing.person.data);
    if let Some(meta) = user.get_mut("meta").and_then(Value::as_object_mut) {
        meta.remove("departure");
    }
    user
}

fn resource(scim: &Scim<'_>, listing: &Listing) -> Value {
    scim.resource(Kind::User, listing.user.as_str(), stored(listing))
}

/// The primary address, or else that of the type `work`, or else the first one. Many directories use one as the user name.
fn address(user: &Value) -> Option<&str> {
    let all = user["emails"].as_array().into_iter().flatten().filter(|one| one["value"].is_string());
    let best = all.min_by_key(|one| (one["primary"] != true, one["type"] != "work"));
    best.map_or(&user["userName"], |one| &one["value"]).as_str()
}

fn external_id(user: &Value) -> &str {
    user["externalId"].as_str().unwrap_or_default()
}

/// Without `active`, a known person keeps their state.
fn person(user: &Value, was_active: bool) -> Person {
    let [given, family] = ["givenName", "familyName"].map(|part| user["name"][part].as_str().unwrap_or_default());
    let parts = names::full_name(given, family);
    let name = user["displayName"].as_str().or(user["name"]["formatted"].as_str()).unwrap_or(&parts);
    Person {
        id: external_id(user).to_owned(),
        login: user["userName"].as_str().unwrap_or_default().to_owned(),
        name: label(name),
        address: address(user).and_then(|text| names::email(text).ok()),
        is_active: user["active"].as_bool().unwrap_or(was_active),
        data: user.to_string(),
    }
}

fn is_guest(user: &Value) -> bool {
    user["userType"].as_str().is_some_and(|kind| kind.eq_ignore_ascii_case("guest"))
}

async fn read(scim: &Scim<'_>, read: ReadListings) -> Result<Option<Listing>, Error> {
    Ok(scim.service.read_as_operator(read).await?.pop().filter(|listing| listing.source == Source::Scim))
}

async fn find(scim: &Scim<'_>, id: &str) -> Result<Listing, Error> {
    let user = UserName::new(id).map_err(|_| Error::not_found())?;
    read(scim, ReadListings::OfUser(user)).await?.ok_or_else(Error::not_found)
}

fn is_duplicate(failure: &ServiceError) -> bool {
    matches!(failure, ServiceError::Operation(OperationError::Refused(Refusal::People(PeopleRefusal::Duplicate))))
}

/// For a person whose `externalId` another listing has. The login is unique.
fn with_unique_id(mut change: PersonChange) -> PersonChange {
    if let PersonChange::List { person, .. } | PersonChange::Update { person, .. } = &mut change {
        person.id = format!("{}\0{}", person.id, person.login.to_lowercase());
    }
    change
}

/// Returns false if another change came first.
async fn write(scim: &Scim<'_>, change: PersonChange) -> Result<bool, Error> {
    let operation = |change| ChangePeople { source: Source::Scim, changes: vec![change] };
    let mut written = scim.service.write_as_operator(operation(change.clone())).await;
    if written.as_ref().is_err_and(is_duplicate) {
        written = scim.service.write_as_operator(operation(with_unique_id(change))).await;
    }

    match written {
        Ok(_) => Ok(true),
        Err(ServiceError::Operation(OperationError::Aborted | OperationError::Refused(Refusal::LeaseLost))) => {
            Ok(false)
        }
        Err(failure) if is_duplicate(&failure) => {
            Err(Error::taken("another user has this `userName`; change that user instead"))
        }
        Err(failure) => Err(failure.into()),
    }
}

async fn retried(scim: &Scim<'_>, change: impl AsyncFn() -> Result<Option<PersonChange>, Error>) -> Result<(), Error> {
    for _ in 0..TRIES_MAX {
        let Some(change) = change().await? else { return Ok(()) };
        if write(scim, change).await? {
            return Ok(());
        }
    }
    Err(ServiceError::Operation(OperationError::Overloaded).into())
}

/// `None` if the change leaves the user as it is.
async fn update(
    scim: &Scim<'_>,
    id: &str,
    change: impl Fn(&Value) -> Result<Value, Error>,
) -> Result<Option<PersonChange>, Error> {
    let listing = find(scim, id).await?;
    let old = stored(&listing);
    let new = with_times(change(&old)?, Some(&old));
    if new == old {
        return Ok(None);
    }

    let person = person(&new, listing.person.is_active);
    if person.is_active && !listing.person.is_active {
        scim.service.hold_in_version_13(&listing).await?;
    }
    // An admin may have made the guest a member since. Only a new type undoes that.
    let is_guest = is_guest(&new) && !is_guest(&old);
    Ok(Some(PersonChange::Update { person, user: listing.user, is_guest, replaces: listing.person.data }))
}

/// Whether the body of a PUT or a PATCH sets `active` to false.
fn deactivates(body: &Value) -> bool {
    let active = super::patch::last_value(body, "active").unwrap_or_else(|| field(body, "active"));
    Type::Flag.normalize("active", active).is_ok_and(|active| active == false)
}

fn deactivated(old: &Value) -> Value {
    let mut user = old.clone();
    user["active"] = json!(false);
    user
}

impl Resources for Users {
    const KIND: Kind = Kind::User;

    async fn candidates(scim: &Scim<'_>) -> Result<Vec<Value>, Error> {
        let all = if let Some(login) = scim.query.requires("userName") {
            Vec::from_iter(read(scim, ReadListings::WithLogin(Source::Scim, login)).await?)
        } else if let Some(id) = scim.query.requires("externalId").filter(|id| !id.is_empty()) {
            provisioning::listings_with_id(scim.service, Source::Scim, &id).await?
        } else if let Some(address) = scim.query.requires("emails.value").or_else(|| scim.query.requires("emails")) {
            provisioning::listings_with_address(scim.service, Source::Scim, &address).await?
        } else {
            provisioning::listings(scim.service, Source::Scim).await?
        };

        Ok(all.iter().map(|listing| resource(scim, listing)).collect())
    }

    async fn page_of_all(scim: &Scim<'_>) -> Result<Option<(Vec<Value>, usize)>, Error> {
        let read = ReadListingPage { source: Source::Scim, skip: scim.query.start - 1, limit: scim.query.count as u32 };
        let page = provisioning::listing_page(scim.service, read).await?;
        Ok(page.map(|page| (page.listings.iter().map(|listing| resource(scim, listing)).collect(), page.total)))
    }

    async fn get(scim: &Scim<'_>, id: &str) -> Result<Value, Error> {
        Ok(resource(scim, &find(scim, id).await?))
    }

    async fn create(scim: &Scim<'_>, mut new: Value) -> Result<Value, Error> {
        new["active"] = json!(new["active"] != false);
        let new = with_times(new, None);
        let person = person(&new, true);
        let texts = [Some(person.login.as_str()), address(&new), person.name.as_ref().map(|name| name.as_str())];
        let wish = wished_handle(texts.into_iter().flatten(), "user");
        let by_login = ReadListings::WithLogin(Source::Scim, person.login.clone());
        let list = PersonChange::List { person, wish, is_guest: is_guest(&new) };
        retried(scim, async || Ok(Some(list.clone()))).await?;
        Ok(resource(scim, &read(scim, by_login).await?.ok_or_else(Error::not_found)?))
    }

    async fn change(
        scim: &Scim<'_>,
        id: &str,
        change: impl Fn(&Value) -> Result<Value, Error>,
    ) -> Result<Value, Error> {
        if let Err(refusal) = retried(scim, async || update(scim, id, &change).await).await {
            // A directory retries ever more rarely, and a leaver must not stay in because of another attribute.
            if deactivates(&scim.body) {
                retried(scim, async || update(scim, id, |old: &Value| Ok(deactivated(old))).await).await?;
            }
            return Err(refusal);
        }
        Self::get(scim, id).await
    }

    async fn delete(scim: &Scim<'_>, id: &str) -> Result<(), Error> {
        retried(scim, async || Ok(Some(PersonChange::Delete(find(scim, id).await?.user)))).await
    }
}
