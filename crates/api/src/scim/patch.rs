//! Applies the operations of a PATCH to a resource (section 3.5.2 of RFC 7644), with the habits of Entra and Okta.

use super::Error;
use super::filter::Filter;
use super::schema::{Attribute, Kind, Type, field, find, without_urn};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Each operation may look at all members of a group.
const OPERATIONS_MAX: usize = 1_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Verb {
    Add,
    Replace,
    Remove,
}

impl Verb {
    fn of(operation: &Value) -> Result<Self, Error> {
        match field(operation, "op").as_str().unwrap_or_default().to_ascii_lowercase().as_str() {
            "add" => Ok(Self::Add),
            "replace" => Ok(Self::Replace),
            "remove" => Ok(Self::Remove),
            _ => Err(Error::bad("invalidSyntax", "`op` is one of add, replace and remove")),
        }
    }
}

/// Such as `emails[type eq "work"].value`.
struct Path {
    attribute: Attribute,
    filter: Option<Filter>,
    part: Option<Attribute>,
}

impl Path {
    /// `None` for an attribute that Lockstep does not keep.
    fn parse(kind: Kind, text: &str) -> Result<Option<Self>, Error> {
        let text = without_urn(text.trim());
        let (name, filter, part) = match text.split_once('[') {
            Some((name, rest)) => {
                let (filter, part) =
                    rest.rsplit_once(']').ok_or_else(|| Error::bad("invalidPath", "the path lacks a ]"))?;
                (name, Some(Filter::parse(filter)?), part.strip_prefix('.'))
            }
            None => text.split_once('.').map_or((text, None, None), |(name, part)| (name, None, Some(part))),
        };
        let Some(attribute) = find(kind.attributes(), name) else { return Ok(None) };
        let part = match (part, attribute.1) {
            (None, _) => None,
            (Some(part), Type::Object(parts) | Type::List(parts)) => match find(parts, part) {
                None => return Ok(None),
                known => known,
            },
            (Some(_), Type::Text | Type::Flag) => {
                return Err(Error::bad("invalidPath", format!("`{name}` has no parts")));
            }
        };
        Ok(Some(Self { attribute, filter, part }))
    }

    fn apply(&self, resource: &mut Value, verb: Verb, value: &Value) -> Result<(), Error> {
        let (name, kind) = self.attribute;
        match kind {
            Type::List(parts) if self.filter.is_some() || self.part.is_some() => {
                self.change_items(&mut resource[name], Type::Object(parts), verb, value)
            }
            Type::List(_) => change_list(&mut resource[name], verb, kind.normalize(name, value)?, value.is_null()),
            Type::Text | Type::Flag | Type::Object(_) => self.change_one(&mut resource[name], kind, verb, value),
        }
    }

    /// An object keeps the parts that the value does not name.
    fn change_one(&self, target: &mut Value, kind: Type, verb: Verb, value: &Value) -> Result<(), Error> {
        let value = if verb == Verb::Remove { &Value::Null } else { value };
        match (self.part, kind.normalize(self.attribute.0, if self.part.is_some() { &Value::Null } else { value })?) {
            (Some((name, part)), _) => target[name] = part.normalize(name, value)?,
            (None, Value::Object(parts)) => parts.into_iter().for_each(|(name, part)| target[name] = part),
            (None, value) => *target = value,
        }
        Ok(())
    }

    /// Entra sets an item that does not exist yet, so a filter without a match adds one.
    fn change_items(&self, list: &mut Value, item: Type, verb: Verb, value: &Value) -> Result<(), Error> {
        let mut items = take_items(list);
        let fits = |item: &Value| self.filter.as_ref().is_none_or(|filter| filter.matches(item));
        if verb == Verb::Remove && self.part.is_none() {
            items.retain(|item| !fits(item));
        } else {
            if verb != Verb::Remove && !items.iter().any(fits) {
                let required = |name| self.filter.as_ref().and_then(|filter| filter.requires(name));
                items.push(
                    json!({ "type": required("type"), "value": required("value"), "primary": required("primary") }),
                );
            }
            items.iter_mut().filter(|one| fits(one)).try_for_each(|one| self.change_one(one, item, verb, value))?;
        }
        *list = items.into();
        Ok(())
    }
}

fn take_items(list: &mut Value) -> Vec<Value> {
    if let Value::Array(items) = list.take() { items } else { Vec::new() }
}

/// Entra removes one member by naming it in the value. Only a removal without any value empties the list.
fn change_list(list: &mut Value, verb: Verb, mut given: Value, has_no_value: bool) -> Result<(), Error> {
    let mut items = take_items(list);
    let given = take_items(&mut given);
    let named = BTreeSet::from_iter(given.iter().filter_map(|item| item["value"].as_str()));
    let is_emptied = verb == Verb::Replace || (verb == Verb::Remove && has_no_value);
    items.retain(|item| !is_emptied && !item["value"].as_str().is_some_and(|value| named.contains(value)));
    if verb != Verb::Remove {
        items.extend(given);
    }
    *list = items.into();
    Ok(())
}

fn apply_one(kind: Kind, resource: &mut Value, operation: &Value) -> Result<(), Error> {
    let verb = Verb::of(operation)?;
    let value = field(operation, "value");
    let targets = match (field(operation, "path").as_str().filter(|path| !path.is_empty()), value.as_object()) {
        (Some(path), _) => vec![(path, value)],
        (None, Some(all)) if verb != Verb::Remove => all.iter().map(|(path, value)| (path.as_str(), value)).collect(),
        (None, _) => return Err(Error::bad("noTarget", "the operation needs a `path`, or an object as its `value`")),
    };
    for (path, value) in targets {
        let Some(path) = Path::parse(kind, path)? else { continue };
        let (required, _) = kind.attributes()[0];
        if verb == Verb::Remove && path.attribute.0 == required {
            return Err(Error::bad("mutability", format!("`{required}` is required; replace it instead")));
        }
        path.apply(resource, verb, value)?;
    }
    Ok(())
}

fn operations(request: &Value) -> Result<&Vec<Value>, Error> {
    let operations = field(request, "Operations").as_array().filter(|all| all.len() <= OPERATIONS_MAX);
    operations.ok_or_else(|| Error::bad("invalidSyntax", "`Operations` must be a list of at most 1,000"))
}

pub(super) fn apply(kind: Kind, mut resource: Value, request: &Value) -> Result<Value, Error> {
    operations(request)?.iter().try_for_each(|operation| apply_one(kind, &mut resource, operation))?;
    Ok(resource)
}

/// Whether each named user is a member afterwards, if the request only adds and removes members of a group by their ids.
pub(super) fn named_members(request: &Value) -> Option<BTreeMap<String, bool>> {
    let mut named = BTreeMap::new();
    for operation in operations(request).ok()? {
        let (verb, value) = (Verb::of(operation).ok()?, field(operation, "value"));
        let path = Path::parse(Kind::Group, field(operation, "path").as_str()?).ok()??;
        let Path { attribute: ("members", list), filter, part: None } = path else { return None };

        match (verb, filter) {
            (Verb::Add | Verb::Remove, None) if !value.is_null() => {
                let items = take_items(&mut list.normalize("members", value).ok()?);
                let ids = items.iter().filter_map(|item| item["value"].as_str());
                named.extend(ids.map(|id| (id.to_owned(), verb == Verb::Add)));
            }
            (Verb::Remove, Some(filter @ Filter::Test(..))) => {
                let id = filter.requires("value")?.as_str()?;
                named.extend([(id.to_owned(), false), (id.to_lowercase(), false)]); // A filter ignores case.
            }
            _ => return None,
        }
    }
    Some(named)
}

/// The last value that a request gives to this attribute, even if its other operations are invalid.
pub(super) fn last_value<'a>(request: &'a Value, name: &str) -> Option<&'a Value> {
    let value_in = |operation: &'a Value| {
        let value = field(operation, "value");
        match field(operation, "path").as_str().filter(|path| !path.is_empty()) {
            Some(path) => without_urn(path.trim()).eq_ignore_ascii_case(name).then_some(value),
            None => Some(field(value, name)).filter(|value| !value.is_null()),
        }
    };
    field(request, "Operations").as_array()?.iter().rev().find_map(value_in)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn patched(kind: Kind, resource: &Value, operations: Value) -> Value {
        let changed = apply(kind, resource.clone(), &json!({ "Operations": operations }));
        kind.normalize(&changed.expect("applies")).expect("a resource")
    }

    #[test]
    fn the_habits_of_entra_and_okta_change_a_user() {
        let ada = json!({ "userName": "ada", "active": true, "name": { "givenName": "Ada", "familyName": "Byron" } });
        let entra = json!([
            { "op": "Replace", "path": "active", "value": "False" },
            { "op": "Add", "path": "emails[type eq \"work\"].value", "value": "ada@x.org" },
            { "op": "Replace", "value": { "name.familyName": "Lovelace" } },
            { "op": "Add", "path": "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User:department", "value": "R" },
            { "op": "Add", "path": "addresses[type eq \"work\"].locality", "value": "London" },
        ]);
        let name = json!({ "givenName": "Ada", "familyName": "Lovelace" });
        let emails = json!([{ "type": "work", "value": "ada@x.org" }]);
        assert_eq!(
            patched(Kind::User, &ada, entra),
            json!({ "userName": "ada", "active": false, "name": name, "emails": emails })
        );
        assert_eq!(
            patched(Kind::User, &ada, json!([{ "op": "replace", "value": { "active": false } }]))["active"],
            false
        );
    }

    #[test]
    fn only_a_request_that_names_each_member_needs_no_list_of_members() {
        let named = |operations: Value| named_members(&json!({ "Operations": operations })).map(|named| json!(named));
        let changes = json!([
            { "op": "Add", "path": "members", "value": [{ "value": "a" }, { "value": "b" }] },
            { "op": "Remove", "path": "members", "value": [{ "value": "c" }] },
            { "op": "remove", "path": "members[value eq \"b\"]" },
        ]);
        assert_eq!(named(changes), Some(json!({ "a": true, "b": false, "c": false })));

        for operation in [
            json!({ "op": "remove", "path": "members" }),
            json!({ "op": "remove", "path": "members[value sw \"b\"]" }),
            json!({ "op": "replace", "path": "members", "value": [{ "value": "a" }] }),
            json!({ "op": "add", "path": "displayName", "value": "G" }),
        ] {
            assert_eq!(named(json!([operation])), None, "{operation}");
        }
    }

    #[test]
    fn a_removal_takes_only_the_named_members() {
        let group = json!({ "displayName": "G", "members": [{ "value": "a" }, { "value": "b" }] });
        for (operation, left) in [
            (
                json!({ "op": "Remove", "path": "members", "value": [{ "$ref": null, "value": "a" }] }),
                json!([{ "value": "b" }]),
            ),
            (json!({ "op": "remove", "path": "members[value eq \"b\"]" }), json!([{ "value": "a" }])),
            (json!({ "op": "remove", "path": "members", "value": [] }), group["members"].clone()),
            (json!({ "op": "remove", "path": "members" }), Value::Null),
        ] {
            assert_eq!(patched(Kind::Group, &group, json!([operation]))["members"], left, "{operation}");
        }
    }
}
