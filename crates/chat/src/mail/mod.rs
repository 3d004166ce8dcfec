//! The e-mail addresses of accounts, and the mails with a link that wait for the mail job.
//!
//! | key after `S` | value |
//! | --- | --- |
//! | `a` address in lower case | the user who has this confirmed address |
//! | `i` address | the user whom an admin has last invited at it |
//! | `l` user, kind | a `LinkMail` |
//! | `q` user, kind | the time at which the user's quota of such mails is full again |
//! | `r` user | the id of the last password link that a mail asked for |
//! | `x` address | nothing: a removed account had it |

pub mod addresses;
pub mod invitees;
pub(crate) mod link_notices;
pub mod links;

#[cfg(test)]
pub(crate) mod tests;
