//! The error of a check, an operation or a query. One type lets `?` pass on both refusals and storage errors.

use crate::table::kv::{Result, TableError};
use crate::types::on_call::OnCallRefusal;
use crate::types::people::PeopleRefusal;
use crate::types::refusal::Refusal;

#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The client gets this answer. If the operation is already being applied, the client gets `Aborted` instead.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// The node shuts down.
    #[error(transparent)]
    Table(#[from] TableError),
}

impl From<PeopleRefusal> for Failure {
    fn from(refusal: PeopleRefusal) -> Self {
        Refusal::from(refusal).into()
    }
}

impl From<OnCallRefusal> for Failure {
    fn from(refusal: OnCallRefusal) -> Self {
        Refusal::from(refusal).into()
    }
}

impl Failure {
    /// Separates the fatal error from the answer for the client.
    pub fn separate_fatal<T>(result: Result<T, Self>) -> Result<Result<T, Refusal>> {
        match result {
            Ok(value) => Ok(Ok(value)),
            Err(Self::Refused(refusal)) => Ok(Err(refusal)),
            Err(Self::Table(error)) => Err(error),
        }
    }
}

pub(crate) fn require(condition: bool, otherwise: Refusal) -> Result<(), Failure> {
    if condition { Ok(()) } else { Err(otherwise.into()) }
}
