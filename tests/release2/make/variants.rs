//! The variants of every encoded enumeration, in their order, as serde knows them.
//!
//! `actors/tests/releases.rs` compiles this file with today's types too.

use lockstep_actors::gateway::ClientCall;
use lockstep_chat::{events, recall};
use lockstep_protocol::{backup, change, feed, ids, log, message, operation, operator, status, verify};
use serde::de::value::Error;
use serde::de::{Deserialize, Deserializer, Error as _, Visitor};

/// Reads nothing. Its error is the name of the enumeration that was asked for, and the names of its variants.
struct Names;

impl<'de> Deserializer<'de> for Names {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        panic!("the type is no enumeration")
    }

    fn deserialize_enum<V: Visitor<'de>>(self, name: &str, variants: &[&str], _: V) -> Result<V::Value, Error> {
        Err(Error::custom(format!("{name} {}", variants.join(" "))))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map struct identifier ignored_any
    }
}

macro_rules! lines {
    ($($enumeration:ty,)*) => { vec![$(<$enumeration>::deserialize(Names).err().expect("nothing is read").to_string()),*] };
}

/// The lines of `variants.txt`: the name of an enumeration, then its variants.
pub fn listed() -> Vec<String> {
    lines! {
        ClientCall,
        backup::Copied, backup::CopyFrom, backup::Record,
        change::Fault, change::Leave, change::Reason, change::Symptom,
        events::Change, events::Subject,
        feed::Feed,
        ids::Voter,
        log::Batch,
        message::BallotAnswer, message::PeerMessage, message::Refusal, message::SyncFrom, message::SyncRefusal,
        operation::AccountChange, operation::Action, operation::Answer, operation::ChannelChange, operation::Found,
        operation::ImportedDetail, operation::Note, operation::OperationError, operation::Outcome, operation::PostPart,
        operation::Proof, operation::Query, operation::Refusal, operation::Scope, operation::Term,
        operation::TokenKind, operation::UserChange,
        operator::OperatorAnswer, operator::OperatorCall, operator::OperatorRefusal,
        recall::StoredOutcome,
        status::Role,
        verify::FreezeAnswer, verify::ScanAnswer,
    }
}
