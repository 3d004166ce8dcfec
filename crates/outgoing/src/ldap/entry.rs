//! Reads a person or a group out of an entry, in the spellings of different servers.

use super::ber::{BYTES, Reader, SEQUENCE, SET};
use data_encoding::HEXLOWER;
use std::collections::BTreeMap;
use std::time::UNIX_EPOCH;

/// The ids that outlast a rename, in Active Directory, OpenLDAP, FreeIPA and 389 Directory Server.
pub(super) const IDS: [&str; 4] = ["objectGUID", "entryUUID", "ipaUniqueID", "nsUniqueId"];
const RANGE: &str = "member;range=";
const MEMBERS_MAX: usize = 200_000;
/// Active Directory counts in 100 ns since 1601.
const TICKS_PER_S: u64 = 10_000_000;
const FROM_1601_TO_1970_S: u64 = 11_644_473_600;
const ACCOUNT_DISABLED: u64 = 2;
/// OpenLDAP's mark of a lock that only an admin ends. Any other time is a pause after wrong passwords.
const LOCKED_FOR_GOOD: &str = "000001010000Z";

#[derive(Debug, Default)]
pub(super) struct Entry {
    pub(super) dn: String,
    /// By their names in lower case.
    pub(super) attributes: BTreeMap<String, Vec<Vec<u8>>>,
}

/// Servers compare names without regard to case, and to spaces around their parts.
pub(super) fn normalized(dn: &str) -> String {
    let part = |part: &str| Vec::from_iter(part.splitn(2, '=').map(str::trim)).join("=");
    Vec::from_iter(dn.split(',').map(part)).join(",").to_lowercase()
}

/// A value of `uniqueMember` may end with an id, such as `#'0101'B`.
fn without_unique_id(member: &str) -> &str {
    member.rsplit_once("#'").filter(|(_, id)| id.ends_with("'B")).map_or(member, |(dn, _)| dn)
}

impl Entry {
    pub(super) fn parse(mut fields: Reader<'_>) -> Option<Self> {
        let mut entry = Self { dn: fields.text()?, ..Self::default() };
        let mut attributes = fields.take(SEQUENCE)?;
        while !attributes.is_empty() {
            let mut attribute = attributes.take(SEQUENCE)?;
            let known = entry.attributes.entry(attribute.text()?.to_lowercase()).or_default();
            let mut values = attribute.take(SET)?;
            while !values.is_empty() {
                known.push(values.take(BYTES)?.0.to_vec());
            }
        }
        Some(entry)
    }

    fn texts(&self, name: &str) -> impl Iterator<Item = &str> + use<'_> {
        let values = self.attributes.get(&name.to_lowercase()).into_iter().flatten();
        values.filter_map(|value| str::from_utf8(value).ok()).map(str::trim).filter(|text| !text.is_empty())
    }

    fn first(&self, names: &[&str]) -> Option<String> {
        names.iter().find_map(|name| self.texts(name).next()).map(str::to_owned)
    }

    fn number(&self, name: &str) -> Option<u64> {
        self.texts(name).next()?.parse().ok()
    }

    fn id(&self) -> Result<String, String> {
        let id = IDS.iter().find_map(|name| self.attributes.get(&name.to_lowercase())?.first());
        let missing = || format!("{} shows no stable id; let the account read entryUUID or objectGUID", self.dn);
        id.map(|id| HEXLOWER.encode(id)).ok_or_else(missing)
    }

    /// The names of the members, as the server spells them.
    pub(super) fn members(&self) -> impl Iterator<Item = &str> {
        let lists = self
            .attributes
            .keys()
            .filter(|name| name.starts_with(RANGE) || ["member", "uniquemember"].contains(&name.as_str()));
        lists.flat_map(|name| self.texts(name)).map(without_unique_id)
    }

    /// The number in this attribute, with the domain of the entry.
    fn number_in_domain(&self, name: &str) -> Option<(u64, String)> {
        Some((self.number(name)?, normalized(&self.dn).split_once(",dc=")?.1.to_owned()))
    }

    /// The people whose primary group this is. They name it by a number, and it does not list them.
    pub(super) fn primary_members(&self, people: &[LdapPerson]) -> Vec<String> {
        let mut members = Vec::new();
        if let Some(token) = self.number_in_domain("primaryGroupToken") {
            members.extend(people.iter().filter(|person| person.primary_group.as_ref() == Some(&token)));
        }
        if let Some(number) = self.number("gidNumber")
            && self.has_value("objectClass", "posixGroup")
        {
            members.extend(people.iter().filter(|person| person.posix_group == Some(number)));
        }

        members.into_iter().map(|person: &LdapPerson| person.path.clone()).collect()
    }

    /// The bounds of the range of members that this entry has. The last range has no end.
    fn range(&self) -> Option<(usize, Option<usize>)> {
        let (first, last) = self.attributes.keys().find_map(|name| name.strip_prefix(RANGE))?.split_once('-')?;
        Some((first.parse().ok()?, last.parse().ok()))
    }

    /// The name of the attribute with the next members, if there are more.
    pub(super) fn next_range(&self) -> Option<String> {
        Some(format!("{RANGE}{}-*", self.range()?.1?.saturating_add(1)))
    }

    /// Each range must go on, so that a server cannot keep the client in a loop.
    pub(super) fn is_continued_by(&self, more: &Self) -> bool {
        let Some(((_, Some(end)), (first, last))) = self.range().zip(more.range()) else { return false };
        end < MEMBERS_MAX && first == end + 1 && last.is_none_or(|last| last >= first)
    }

    pub(super) fn append(&mut self, more: Self) {
        let ranges = Vec::from_iter(self.attributes.extract_if(.., |name, _| name.starts_with(RANGE)));
        self.attributes.entry("member".to_owned()).or_default().extend(ranges.into_iter().flat_map(|(_, all)| all));
        self.attributes.extend(more.attributes.into_iter().filter(|(name, _)| name.starts_with(RANGE)));
    }

    /// In Active Directory, every account has `userAccountControl`. Contacts and the users of AD LDS have none, and no
    /// `sAMAccountName` either.
    pub(super) fn require_state(&self) -> Result<(), String> {
        let is_account = self.is_of_active_directory() && self.first(&["sAMAccountName"]).is_some();
        if is_account && self.number("userAccountControl").is_none() {
            return Err(format!(
                "{} does not show whether it is disabled; let the account read userAccountControl",
                self.dn
            ));
        }
        Ok(())
    }

    pub(super) fn is_of_active_directory(&self) -> bool {
        self.attributes.contains_key("objectguid")
    }

    fn has_value(&self, name: &str, value: &str) -> bool {
        self.texts(name).any(|text| text.eq_ignore_ascii_case(value))
    }

    fn is_active(&self) -> bool {
        let now_s = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        let has_expired =
            self.number("accountExpires").is_some_and(|end| end > 0 && end / TICKS_PER_S < now_s + FROM_1601_TO_1970_S);
        let is_disabled = self.number("userAccountControl").is_some_and(|flags| flags & ACCOUNT_DISABLED != 0)
            || self.has_value("msDS-UserAccountDisabled", "true");
        let is_locked =
            self.has_value("pwdAccountLockedTime", LOCKED_FOR_GOOD) || self.has_value("nsAccountLock", "true");
        !(has_expired || is_disabled || is_locked)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LdapPerson {
    pub(super) dn: String,
    /// The name as groups list it, in one spelling.
    pub path: String,
    pub id: String,
    pub login: String,
    pub name: Option<String>,
    pub address: Option<String>,
    pub is_active: bool,
    /// In Active Directory. The number is unique only within its domain.
    primary_group: Option<(u64, String)>,
    posix_group: Option<u64>,
}

impl LdapPerson {
    pub(super) const ATTRIBUTES: [&str; 11] = [
        "displayName",
        "cn",
        "mail",
        "sAMAccountName",
        "userAccountControl",
        "msDS-UserAccountDisabled",
        "accountExpires",
        "pwdAccountLockedTime",
        "nsAccountLock",
        "primaryGroupID",
        "gidNumber",
    ];

    pub(super) fn of(entry: &Entry, logins: &[&str]) -> Result<Option<Self>, String> {
        let Some(login) = entry.first(logins) else { return Ok(None) };
        Ok(Some(Self {
            dn: entry.dn.clone(),
            path: normalized(&entry.dn),
            id: entry.id()?,
            login,
            name: entry.first(&["displayName", "cn"]),
            address: entry.first(&["mail"]),
            is_active: entry.is_active(),
            primary_group: entry.number_in_domain("primaryGroupID"),
            posix_group: entry.number("gidNumber"),
        }))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LdapGroup {
    pub path: String,
    pub id: String,
    pub name: String,
    /// The name in its address, and its login. They often have Latin letters where `name` has none.
    pub other_names: Vec<String>,
    /// The paths of people, and of nested groups.
    pub members: Vec<String>,
    /// The members of a POSIX group.
    pub logins: Vec<String>,
}

impl LdapGroup {
    pub(super) const ATTRIBUTES: [&str; 9] = [
        "cn",
        "mail",
        "sAMAccountName",
        "member",
        "uniqueMember",
        "memberUid",
        "objectClass",
        "primaryGroupToken",
        "gidNumber",
    ];

    pub(super) fn of(entry: &Entry) -> Result<Self, String> {
        let mailbox = entry.texts("mail").find_map(|address| Some(address.split_once('@')?.0.to_owned()));
        // A login that Active Directory has made up begins with this sign.
        let login = entry.first(&["sAMAccountName"]).filter(|login| !login.starts_with('$'));

        Ok(Self {
            path: normalized(&entry.dn),
            id: entry.id()?,
            name: entry.first(&["cn"]).unwrap_or_else(|| entry.dn.clone()),
            other_names: mailbox.into_iter().chain(login).collect(),
            members: entry.members().map(normalized).collect(),
            logins: entry.texts("memberUid").map(str::to_owned).collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(attributes: &[(&str, &str)]) -> Entry {
        let all = attributes.iter().chain(&[("objectguid", "g"), ("samaccountname", "ada")]);
        let attributes = all.map(|(name, value)| ((*name).to_owned(), vec![value.as_bytes().to_vec()])).collect();
        Entry { dn: "CN=Ada, DC=Example".to_owned(), attributes }
    }

    #[test]
    fn an_account_of_active_directory_is_inactive_if_it_is_disabled_or_has_expired() {
        for (name, value, is_active) in [
            ("useraccountcontrol", "512", true),
            ("useraccountcontrol", "66050", false),
            ("msds-useraccountdisabled", "TRUE", false),
            ("accountexpires", "0", true),
            ("accountexpires", "9223372036854775807", true),
            ("accountexpires", "132000000000000000", false),
            ("pwdaccountlockedtime", "20260101000000Z", true),
            ("pwdaccountlockedtime", LOCKED_FOR_GOOD, false),
        ] {
            let person =
                LdapPerson::of(&entry(&[(name, value)]), &["sAMAccountName"]).expect("an id").expect("a login");
            assert_eq!((person.is_active, person.path.as_str()), (is_active, "cn=ada,dc=example"), "{name} {value}");
        }
    }

    #[test]
    fn only_an_account_of_active_directory_must_show_its_state() {
        assert_eq!(entry(&[("useraccountcontrol", "512")]).require_state(), Ok(()));
        assert!(entry(&[]).require_state().is_err_and(|cause| cause.contains("read userAccountControl")));

        for name in ["objectguid", "samaccountname"] {
            let mut other = entry(&[]);
            other.attributes.remove(name);
            assert_eq!(other.require_state(), Ok(()), "without {name}");
        }
    }

    #[test]
    fn the_ranges_of_a_large_group_are_joined_and_must_go_on() {
        let mut group = entry(&[("member;range=0-0", "CN=A")]);
        assert_eq!(group.next_range().as_deref(), Some("member;range=1-*"));
        assert!(!group.is_continued_by(&entry(&[("member;range=0-0", "CN=A")])) && !group.is_continued_by(&entry(&[])));
        let rest = entry(&[("member;range=1-*", "CN=B#'01'B")]);
        assert!(group.is_continued_by(&rest));
        group.append(rest);
        assert_eq!(group.next_range(), None);
        assert_eq!(LdapGroup::of(&group).expect("an id").members, ["cn=a", "cn=b"]);
    }
}
