//! The JSON of an account's attributes.

use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{AccountAttributes, AccountKind};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Clone, Copy, Debug, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = AccountKind)]
pub enum KindJson {
    Person,
    Bot,
}

impl From<KindJson> for AccountKind {
    fn from(kind: KindJson) -> Self {
        match kind {
            KindJson::Person => Self::Person,
            KindJson::Bot => Self::Bot,
        }
    }
}

/// Each attribute is left out unless it is set.
#[derive(Debug, Default, Serialize, ToSchema)]
#[schema(as = AccountAttributes)]
pub struct AttributesJson {
    /// An account without a kind is a person's.
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<KindJson>,
    /// The path of the profile picture. A new picture has a new path.
    #[serde(skip_serializing_if = "Option::is_none")]
    picture: Option<String>,
}

pub fn picture_path(id: Timestamp) -> String {
    format!("/v1/pictures/{id}")
}

impl From<&AccountAttributes> for AttributesJson {
    fn from(AccountAttributes { kind, picture }: &AccountAttributes) -> Self {
        let kind = kind.map(|kind| match kind {
            AccountKind::Person => KindJson::Person,
            AccountKind::Bot => KindJson::Bot,
        });
        Self { kind, picture: picture.map(picture_path) }
    }
}
