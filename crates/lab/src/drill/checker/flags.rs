//! One register for each flag of each message, with its versions in the order of the writes.
//!
//! A version is a call that may have taken effect. Version 0 means "off". `order.rs` decides which version a read
//! saw.

use super::super::history::{ClientRequest, End, Flag, Id, Moment};
use super::{Malformed, describe};
use std::collections::BTreeMap;

/// The calls that wrote one flag, in order.
#[derive(Clone, Debug, Default)]
pub struct Register {
    /// The index of each call, and the value that it wrote.
    pub writes: Vec<(usize, bool)>,
}

impl Register {
    /// The versions with the value `on` that a read may have seen: not overwritten before `called`, and not written
    /// after `returned`.
    pub fn candidates(&self, calls: &[ClientRequest], on: bool, called: Moment, returned: Moment) -> Vec<usize> {
        let written = |version: usize| version.checked_sub(1).map(|place| &calls[self.writes[place].0]);
        // Versions before `first` were overwritten by a call that had returned.
        let first = self.writes.partition_point(|(call, _)| calls[*call].returned() < called);
        (first..=self.writes.len())
            .take_while(|version| written(*version).is_none_or(|call| call.called < returned))
            .filter(|version| self.value(*version) == on)
            .collect()
    }

    pub fn value(&self, version: usize) -> bool {
        version.checked_sub(1).is_some_and(|place| self.writes[place].1)
    }
}

#[derive(Debug, Default)]
pub struct Registers {
    of: BTreeMap<Id, BTreeMap<Flag, Register>>,
}

impl Registers {
    /// Fails if a client wrote a flag before it knew the outcome of its previous write.
    pub fn new(calls: &[ClientRequest]) -> Result<Self, Malformed> {
        let mut writes: Vec<_> = (0..calls.len()).filter(|place| is_version(&calls[*place])).collect();
        writes.sort_by_key(|place| calls[*place].called);
        let mut registers = Self::default();
        for place in writes {
            let Some((message, flag, on)) = calls[place].operation.flag(calls[place].client) else { continue };
            let register = registers.of.entry(message).or_default().entry(flag).or_default();
            if let Some((before, _)) = register.writes.last()
                && calls[*before].returned() > calls[place].called
            {
                let (before, after) = (describe(*before, &calls[*before]), describe(place, &calls[place]));
                return Err(Malformed(format!("one flag was written twice at once: {before}; {after}")));
            }
            register.writes.push((place, on));
        }
        Ok(registers)
    }

    /// The registers of this message, by flag.
    pub fn of(&self, message: Id) -> impl Iterator<Item = (Flag, &Register)> {
        self.of.get(&message).into_iter().flatten().map(|(flag, register)| (*flag, register))
    }

    pub fn get(&self, message: Id, flag: Flag) -> Option<&Register> {
        self.of.get(&message)?.get(&flag)
    }
}

/// Whether the call may have written a flag.
fn is_version(call: &ClientRequest) -> bool {
    use super::super::history::Answer;
    let may_have = match &call.end {
        End::Answered { answer, .. } => *answer != Answer::NotFound,
        End::Unknown { .. } => true,
        End::Refused { .. } => false,
    };
    call.operation.flag(call.client).is_some() && may_have
}
