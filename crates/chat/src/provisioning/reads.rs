//! Read the listings of the company's directory. For gateways and operators.

use super::{Listing, find, id_key, login_key, sharers_prefix};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::{Direction, KeyRange, Result, Table};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan;
use crate::table::stamps::LISTINGS;
use crate::table::text_rows::TextRows;
use crate::types::model::PAGE_MAX;
use crate::types::names::UserName;
use crate::types::people::Source;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReadListings {
    /// A page of all sources, by user. An empty page is the end.
    After(Option<UserName>),
    OfUser(UserName),
    WithId(Source, String),
    WithLogin(Source, String),
    /// A page of those who share this id with its first holder, by user. That one may have gone.
    Sharing(Source, String, Option<UserName>),
}

fn listings_after(after: Option<&UserName>) -> KeyRange {
    under(&compose(Family::Listing, &["p"], None), after.map(keys::listing))
}

fn sharers(store: &Overlay<'_>, prefix: &[u8], after: Option<&UserName>) -> Result<Vec<Listing>> {
    let range = under(prefix, after.map(|user| [prefix, user.as_str().as_bytes()].concat()));
    let users: Vec<UserName> =
        scan::page(store.kv(), &range, (PAGE_MAX, Direction::Forward), |key, value| decode(key, value))?.0;
    users.iter().filter_map(|user| find(store, user).transpose()).collect()
}

impl Read for ReadListings {
    type Output = Vec<Listing>;

    const COST: Cost = Cost::Scan;

    fn cost(&self) -> Cost {
        if matches!(self, Self::After(_) | Self::Sharing(..)) { Self::COST } else { Cost::Record }
    }

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let user = match self {
            Self::After(after) => {
                let range = listings_after(after.as_ref());
                return Ok(scan::page(store.kv(), &range, (PAGE_MAX, Direction::Forward), |key, value| {
                    decode(key, value)
                })?
                .0);
            }
            Self::Sharing(source, id, after) => {
                return Ok(sharers(store, &sharers_prefix(*source, id), after.as_ref())?);
            }
            Self::OfUser(user) => Some(user.clone()),
            Self::WithId(source, id) => store.read(&id_key(*source, id))?,
            Self::WithLogin(source, login) => store.read(&login_key(*source, login))?,
        };
        Ok(Vec::from_iter(user.map(|user| find(store, &user)).transpose()?.flatten()))
    }
}

/// The listings of a source by user, from a position on, as SCIM asks for them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadListingPage {
    pub source: Source,
    pub skip: usize,
    pub limit: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListingPage {
    pub listings: Vec<Listing>,
    /// The number of all listings of the source.
    pub total: usize,
    /// How many of those are active.
    pub active: usize,
}

impl Read for ReadListingPage {
    type Output = ListingPage;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<ListingPage, Failure> {
        let name = format!("{LISTINGS}\0{}", self.source.name());
        let (users, total, active) = memo::recall(store.memo(), Fact::Listed, name.as_str(), || {
            let (mut users, mut total, mut active) = (TextRows::<1>::default(), 0, 0);
            store.kv().scan(Table::Store, &listings_after(None), Direction::Forward, &mut |key, value| {
                let Listing { user, source, person, .. } = decode(key, value)?;
                if source == self.source {
                    users.push([user.as_str()]);
                    total += 1;
                    active += usize::from(person.is_active);
                }
                Ok(ControlFlow::Continue(()))
            })?;
            Ok::<_, Failure>((users, total, active))
        })?;

        let page = users.containing("").skip(self.skip).take(self.limit.min(PAGE_MAX) as usize);
        let wanted = Vec::from_iter(page.flat_map(|[user]| UserName::new(user)).map(|user| keys::listing(&user)));
        Ok(ListingPage { listings: scan::each(store.kv(), &wanted)?.into_iter().flatten().collect(), total, active })
    }
}

/// The listings of a source whose data has this email address anywhere, in any case.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadListingsWithAddress {
    source: Source,
    /// In lower case.
    address: String,
}

impl ReadListingsWithAddress {
    /// `None` for a text that is no address, or that JSON would escape.
    pub fn new(source: Source, address: &str) -> Option<Self> {
        let is_escaped = |sign: char| sign.is_control() || matches!(sign, '"' | '\\');
        (address.contains('@') && !address.contains(is_escaped))
            .then(|| Self { source, address: address.to_lowercase() })
    }
}

impl Read for ReadListingsWithAddress {
    type Output = Vec<Listing>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let rows: TextRows<2> = memo::recall(store.memo(), Fact::ListedAddresses, LISTINGS, || {
            let mut rows = TextRows::default();
            store.kv().scan(Table::Store, &listings_after(None), Direction::Forward, &mut |key, value| {
                let Listing { user, person, .. } = decode(key, value)?;
                for address in person.data.split('"').filter(|text| text.contains('@')) {
                    rows.push([user.as_str(), &address.to_lowercase()]);
                }
                Ok(ControlFlow::Continue(()))
            })?;
            Ok::<_, Failure>(rows)
        })?;

        let holders = rows.containing(&self.address).filter(|[_, address]| *address == self.address);
        let mut listings = Vec::new();
        for user in BTreeSet::from_iter(holders.flat_map(|[user, _]| UserName::new(user))) {
            listings.extend(find(store, &user)?.filter(|listing| listing.source == self.source));
        }
        Ok(listings)
    }
}
