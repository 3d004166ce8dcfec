//! The reads of the jobs for push and mail: the receivers of a message, and the new items of each.

pub mod audience;
pub mod undelivered;

#[cfg(test)]
mod tests;
