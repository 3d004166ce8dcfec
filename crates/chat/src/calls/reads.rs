//! The running calls, as pages and gateways read them.

use super::{RunningCall, all_running, require_writer, running};
use crate::access::Authorizer;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::team;
use crate::types::caller::Caller;
use crate::types::calls::CallService;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Calls {
    pub service: CallService,
    pub running: Vec<RunningCall>,
}

/// The calls in the conversations that the caller may see.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadCalls;

impl Read for ReadCalls {
    type Output = Calls;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Calls, Failure> {
        let mut running = Vec::new();
        for call in all_running(store)? {
            running.extend(reader.may_see(store, &call.channel)?.then_some(call));
        }
        Ok(Calls { service: team::call_service(store)?, running })
    }
}

/// The call of one conversation, if it has one. It is refused unless the caller may take part.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadCallToJoin {
    pub channel: ChannelName,
}

impl Read for ReadCallToJoin {
    type Output = Calls;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Write)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Calls, Failure> {
        let Reader::User(Some(user)) = reader else { return Err(Refusal::Unauthenticated.into()) };
        require_writer(store, &self.channel, user)?;
        Ok(Calls { service: team::call_service(store)?, running: running(store, &self.channel)?.into_iter().collect() })
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hosting {
    pub calls: Calls,
    /// For each of `ReadHosting::people`: whether they may still take part.
    pub may_stay: Vec<bool>,
}

/// The calls of one server, or of all, and the rights of the people in them. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadHosting {
    pub server: Option<Label>,
    pub people: Vec<(Caller, ChannelName)>,
}

impl Read for ReadHosting {
    type Output = Box<Hosting>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Box<Hosting>, Failure> {
        let mut running = all_running(store)?;
        running.retain(|call| self.server.as_ref().is_none_or(|server| *server == call.note.server));
        let mut authorizer = Authorizer::of(store);
        let mut may_stay = Vec::new();
        for (Caller { user, proof }, channel) in &self.people {
            let checked =
                authorizer.check((user, *proof), Right::Write).and_then(|()| require_writer(store, channel, user));
            may_stay.push(Failure::separate_fatal(checked)?.is_ok());
        }
        Ok(Hosting { calls: Calls { service: team::call_service(store)?, running }, may_stay }.into())
    }
}
