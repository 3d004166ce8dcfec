//! People and groups from the company's directory: through SCIM (`lockstep_api::scim`), from [`ldap`], or from the provider's claim.
//!
//! Not here: how an account follows its listing (`lockstep_chat::provisioning`), and the client of LDAP (`lockstep_outgoing`).

mod group_handles;
pub mod ldap;

use crate::error::ServiceError;
use crate::service::groups::GroupEditor;
use crate::service::{ClientService, operator};
use lockstep_chat::{
    By, ChangePeople, Group, GroupChange, GroupOrigin, LABEL_CHARS_MAX, Label, Listing, ListingPage, NewGroup,
    PEOPLE_STEP_MAX, PersonChange, ReadGroups, ReadListingPage, ReadListings, ReadListingsWithAddress, Source,
    UserName,
};
use lockstep_parse::names;

/// The beginning of a directory's text, on one line.
pub fn label(text: &str) -> Option<Label> {
    Label::new(String::from_iter(text.chars().filter(|sign| !sign.is_control()).take(LABEL_CHARS_MAX)).trim()).ok()
}

/// The first handle that follows from one of the texts, or else the fallback. The store numbers a taken one.
pub fn wished_handle<'t>(texts: impl IntoIterator<Item = &'t str>, fallback: &str) -> UserName {
    let wish = texts.into_iter().find_map(names::guess_handle);
    let wish = wish.map(|wish| if wish == UserName::webhook() { format!("{wish}2") } else { wish.to_string() });
    UserName::handle(wish.as_deref().unwrap_or(fallback)).unwrap_or_else(|_| UserName::anonymous())
}

/// Its handle follows from its name.
pub fn new_group(source: Source, id: String, name: &str) -> NewGroup {
    let handle = group_handles::handle_of(name, &[]);
    NewGroup { handle, title: label(name), origin: GroupOrigin { source, id, data: String::new() } }
}

/// All listings of a source, by user.
pub async fn listings(service: &ClientService, source: Source) -> Result<Vec<Listing>, ServiceError> {
    all_pages(source, async |after| service.read_as_operator(ReadListings::After(after)).await).await
}

/// `None` if the cluster does not know this read yet.
pub async fn listing_page(service: &ClientService, read: ReadListingPage) -> Result<Option<ListingPage>, ServiceError> {
    service.read_if_known(By { caller: operator::caller(), read }).await
}

/// The number of active people whom a source lists.
pub async fn active_people(service: &ClientService, source: Source) -> Result<usize, ServiceError> {
    match listing_page(service, ReadListingPage { source, skip: 0, limit: 0 }).await? {
        Some(page) => Ok(page.active),
        None => Ok(listings(service, source).await?.iter().filter(|one| one.person.is_active).count()),
    }
}

/// At least the listings that have this email address.
pub async fn listings_with_address(
    service: &ClientService,
    source: Source,
    address: &str,
) -> Result<Vec<Listing>, ServiceError> {
    if let Some(read) = ReadListingsWithAddress::new(source, address)
        && let Some(reading) = service.fetch_if_known(By { caller: operator::caller(), read }).await?
    {
        return reading.answer();
    }
    listings(service, source).await
}

/// All listings that have or share this id.
pub async fn listings_with_id(service: &ClientService, source: Source, id: &str) -> Result<Vec<Listing>, ServiceError> {
    let sharing = |after| ReadListings::Sharing(source, id.to_owned(), after);
    let mut all = service.read_as_operator(ReadListings::WithId(source, id.to_owned())).await?;
    all.extend(all_pages(source, async |after| service.read_as_operator(sharing(after)).await).await?);
    Ok(all)
}

async fn all_pages(
    source: Source,
    read: impl AsyncFn(Option<UserName>) -> Result<Vec<Listing>, ServiceError>,
) -> Result<Vec<Listing>, ServiceError> {
    let mut all = Vec::new();
    let mut after = None;
    loop {
        let page = read(after).await?;
        let Some(last) = page.last() else { return Ok(all) };
        after = Some(last.user.clone());
        all.extend(page.into_iter().filter(|listing| listing.source == source));
    }
}

pub async fn groups(service: &ClientService, source: Source) -> Result<Vec<Group>, ServiceError> {
    let all = service.read_as_operator(ReadGroups::All).await?.into_iter().map(|found| found.group);
    Ok(all.filter(|group| group.origin.source == source).collect())
}

pub fn editor<'a>(service: &'a ClientService, group: &Group) -> GroupEditor<'a> {
    GroupEditor { service, caller: operator::caller(), source: group.origin.source, group: group.key.clone() }
}

async fn change_people(service: &ClientService, source: Source, changes: &[PersonChange]) -> Result<(), ServiceError> {
    for step in changes.chunks(PEOPLE_STEP_MAX) {
        service.write_slowly(&operator::caller(), ChangePeople { source, changes: step.to_vec() }).await?;
    }
    Ok(())
}

/// Hands the people and the groups of a source over to the admins. Nobody's access changes.
pub async fn release(service: &ClientService, source: Source) -> Result<(), ServiceError> {
    for group in groups(service, source).await? {
        editor(service, &group).change(GroupChange::Release).await?;
    }
    let people = listings(service, source).await?.into_iter().map(|listing| PersonChange::Release(listing.user));
    change_people(service, source, &Vec::from_iter(people)).await
}
