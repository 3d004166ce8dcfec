//! The parts that several groups of commands share. This folder imports no command.

pub mod channel_names;
pub mod confirmation;
mod error;
pub mod input;
pub mod interruption;
pub mod operator;
pub mod peer_key;
pub mod progress;
pub mod requests;
pub mod responses;
pub mod secret;
pub mod settings_file;
pub mod terminal;

pub use error::CommandError;

/// Runs one asynchronous command on this thread.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    actix_rt::System::new().block_on(future)
}
