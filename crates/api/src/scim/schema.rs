//! The attributes that Lockstep keeps, and the resources that describe them.

use super::{Error, query};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC};
use serde_json::{Map, Value, json};

pub(super) const IN_PATH: &AsciiSet = &NON_ALPHANUMERIC.remove(b'.').remove(b'-').remove(b'_');
const CORE: &str = "urn:ietf:params:scim:schemas:core:2.0";
const TEXT_BYTES_MAX: usize = 512;
const ADDRESSES_MAX: usize = 10;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    User,
    Group,
}

#[derive(Clone, Copy)]
pub(super) enum Type {
    Text,
    Flag,
    Object(&'static [Attribute]),
    List(&'static [Attribute]),
}

pub(super) type Attribute = (&'static str, Type);

/// The first one is required.
const OF_USERS: &[Attribute] = &[
    ("userName", Type::Text),
    ("externalId", Type::Text),
    ("name", Type::Object(&[("formatted", Type::Text), ("givenName", Type::Text), ("familyName", Type::Text)])),
    ("displayName", Type::Text),
    ("userType", Type::Text),
    ("active", Type::Flag),
    ("emails", Type::List(&[("value", Type::Text), ("type", Type::Text), ("primary", Type::Flag)])),
];
const OF_GROUPS: &[Attribute] = &[
    ("displayName", Type::Text),
    ("externalId", Type::Text),
    ("members", Type::List(&[("value", Type::Text), ("$ref", Type::Text)])),
];

/// Names do not depend on case.
pub(super) fn field<'v>(object: &'v Value, name: &str) -> &'v Value {
    let found = object.as_object().into_iter().flatten().find(|(key, _)| key.eq_ignore_ascii_case(name));
    found.map_or(&Value::Null, |(_, value)| value)
}

pub(super) fn find(attributes: &[Attribute], name: &str) -> Option<Attribute> {
    attributes.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).copied()
}

/// A path may begin with the schema's URN.
pub(super) fn without_urn(path: &str) -> &str {
    let has_urn = path.get(..CORE.len()).is_some_and(|urn| urn.eq_ignore_ascii_case(CORE));
    if !has_urn {
        return path;
    }
    let rest = path.get(CORE.len() + 1..);
    rest.and_then(|rest| rest.split_once(':')).map_or(path, |(_, rest)| rest)
}

impl Type {
    /// Null for a value that is empty. Entra writes a flag as `"False"`, and may put a single value into a list.
    pub(super) fn normalize(self, name: &str, value: &Value) -> Result<Value, Error> {
        let wrong = |rule: &str| Error::bad("invalidValue", format!("`{name}` must be {rule}"));
        Ok(match (self, value) {
            (_, Value::Null) => Value::Null,
            (Self::List(parts), value) => {
                let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
                let items = items.iter().map(|item| Self::Object(parts).normalize(name, item));
                let items = Vec::from_iter(items.collect::<Result<Vec<_>, _>>()?.into_iter().filter(Value::is_object));
                if items.is_empty() { Value::Null } else { items.into() }
            }
            (_, Value::Array(one)) if one.len() == 1 => self.normalize(name, one[0].get("value").unwrap_or(&one[0]))?,
            (Self::Text, Value::String(text)) if text.trim().is_empty() => Value::Null,
            (Self::Text, Value::String(text)) if text.len() <= TEXT_BYTES_MAX => value.clone(),
            (Self::Text, Value::Number(number)) => number.to_string().into(),
            (Self::Text, _) => return Err(wrong("a text of at most 512 bytes")),
            (Self::Flag, Value::Bool(_)) => value.clone(),
            (Self::Flag, _) => {
                let flag = value.as_str().and_then(|text| text.to_ascii_lowercase().parse::<bool>().ok());
                flag.ok_or_else(|| wrong("true or false"))?.into()
            }
            (Self::Object(parts), Value::Object(_)) => {
                let parts = parts
                    .iter()
                    .map(|(name, part)| Ok(((*name).to_owned(), part.normalize(name, field(value, name))?)));
                let mut object = parts.collect::<Result<Map<_, _>, Error>>()?;
                object.retain(|_, part| !part.is_null());
                if object.is_empty() { Value::Null } else { object.into() }
            }
            (Self::Object(_), _) => return Err(wrong("an object")),
        })
    }

    fn describe(self, name: &str, is_required: bool) -> Value {
        let mut json = json!({
            "name": name, "type": "string", "multiValued": matches!(self, Self::List(_)), "description": name,
            "required": is_required, "caseExact": false, "mutability": "readWrite", "returned": "default",
            "uniqueness": if is_required { "server" } else { "none" },
        });
        match self {
            Self::Text if name == "$ref" => {
                json["type"] = json!("reference");
                json["referenceTypes"] = json!(["User"]);
            }
            Self::Text => {}
            Self::Flag => json["type"] = json!("boolean"),
            Self::Object(parts) | Self::List(parts) => {
                json["type"] = json!("complex");
                json["subAttributes"] = parts.iter().map(|(name, part)| part.describe(name, false)).collect();
            }
        }
        json
    }
}

impl Kind {
    const ALL: [Self; 2] = [Self::User, Self::Group];

    pub(super) fn name(self) -> &'static str {
        if self == Self::User { "User" } else { "Group" }
    }

    pub(super) fn schema(self) -> String {
        format!("{CORE}:{}", self.name())
    }

    pub(super) fn attributes(self) -> &'static [Attribute] {
        if self == Self::User { OF_USERS } else { OF_GROUPS }
    }

    /// Only the known attributes, in the schema's spelling.
    pub(super) fn normalize(self, resource: &Value) -> Result<Value, Error> {
        let normal = Type::Object(self.attributes()).normalize("the resource", resource)?;
        let (required, _) = self.attributes()[0];
        if normal["emails"].as_array().is_some_and(|all| all.len() > ADDRESSES_MAX) {
            return Err(Error::bad("invalidValue", "`emails` has at most 10 addresses"));
        }
        let missing = || Error::bad("invalidValue", format!("`{required}` is missing; each {} needs one", self.name()));
        Some(normal).filter(|normal| normal[required].is_string()).ok_or_else(missing)
    }

    fn described(self, base: &str) -> Value {
        // `externalId` is common to all resources, so no schema lists it.
        let own = self.attributes().iter().enumerate().filter(|(_, (name, _))| *name != "externalId");
        json!({
            "schemas": [format!("{CORE}:Schema")], "id": self.schema(), "name": self.name(), "description": self.name(),
            "attributes": Vec::from_iter(own.map(|(at, (name, part))| part.describe(name, at == 0))),
            "meta": { "resourceType": "Schema", "location": format!("{base}/Schemas/{}", self.schema()) },
        })
    }

    fn resource_type(self, base: &str) -> Value {
        let name = self.name();
        json!({
            "schemas": [format!("{CORE}:ResourceType")], "id": name, "name": name, "description": name,
            "endpoint": format!("/{name}s"), "schema": self.schema(),
            "meta": { "resourceType": "ResourceType", "location": format!("{base}/ResourceTypes/{name}") },
        })
    }
}

fn configuration(base: &str) -> Value {
    let no = json!({ "supported": false });
    json!({
        "schemas": [format!("{CORE}:ServiceProviderConfig")],
        "patch": { "supported": true }, "filter": { "supported": true, "maxResults": query::COUNT_MAX },
        "bulk": { "supported": false, "maxOperations": 0, "maxPayloadSize": 0 },
        "changePassword": no, "sort": no, "etag": no,
        "authenticationSchemes": [
            { "type": "oauthbearertoken", "name": "Bearer token", "description": "The token of `lockstep set scim`" },
        ],
        "meta": { "resourceType": "ServiceProviderConfig", "location": format!("{base}/ServiceProviderConfig") },
    })
}

/// `resource` is in lower case.
pub(super) fn discovery(base: &str, resource: &str, id: Option<&str>) -> Option<Value> {
    let all = match resource {
        "serviceproviderconfig" => return id.is_none().then(|| configuration(base)),
        "schemas" => Kind::ALL.map(|kind| kind.described(base)),
        "resourcetypes" => Kind::ALL.map(|kind| kind.resource_type(base)),
        _ => return None,
    };
    match id {
        Some(id) => all.into_iter().find(|one| one["id"] == id),
        None => Some(query::list(all.to_vec(), all.len(), 1)),
    }
}
