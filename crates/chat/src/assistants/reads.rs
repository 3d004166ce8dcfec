//! Read a person's assistants, and the team's policy for them.

use super::{Activity, activity};
use crate::accounts::grants::{self, AssistantPolicy, Grant};
use crate::accounts::{self, Token};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::caller::TokenKind;
use crate::types::ids::TokenId;
use crate::types::names::{Label, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assistant {
    /// Also the id of its token.
    pub id: TokenId,
    pub name: Label,
    pub grant: Grant,
    /// The newest first.
    pub activity: Vec<Activity>,
}

/// The caller's own assistants, the newest first. No admin can read those of another person.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAssistants;

impl Read for ReadAssistants {
    type Output = Vec<Assistant>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Write)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Vec<Assistant>, Failure> {
        let Reader::User(Some(user)) = reader else { return Err(Refusal::Unauthenticated.into()) };
        let mut all = Vec::new();
        for Token { id, kind, .. } in accounts::tokens(store, user)? {
            if let TokenKind::Assistant(name) = kind
                && let Some(grant) = grants::find(store, user, id)?
            {
                all.push(Assistant { id, name, grant, activity: activity(store, user, id)? });
            }
        }
        Ok(all)
    }
}

/// The assistants that the team allows. An assistant that may ask this has a grant that holds.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAssistantPolicy;

impl Read for ReadAssistantPolicy {
    type Output = AssistantPolicy;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<AssistantPolicy, Failure> {
        Ok(grants::policy(store)?)
    }
}
