//! A client of Lockstep, a self-hosted team chat.
//!
//! ```no_run
//! # async fn example() -> Result<(), lockstep_client::Error> {
//! use lockstep_client::{Client, Page};
//!
//! let client = Client::new("http://127.0.0.1:8080,http://127.0.0.1:8081")?.as_user("ada")?;
//! let posted = client.post("general", "Hello").await?;
//! client.star(&posted.id, true).await?;
//! for message in client.history("general", &Page::default()).await?.messages {
//!     println!("{}: {}", message.user, message.text);
//! }
//! # Ok(())
//! # }
//! ```
//!
//! Requests are retried until they get a response, and a write takes effect only once: see [`Client`]. It runs on tokio.

mod agent;
pub mod call;
mod client;
mod error;
mod events;
mod gateway;
mod message;
mod methods;
pub mod tls;
mod transport;
mod tries;

pub use agent::{Answered, Item};
pub use call::{Call, Page, PostOptions};
pub use client::Client;
pub use error::{Error, Problem};
pub use events::{Event, Events};
pub use gateway::Gateway;
pub use message::{
    Change, Changes, Channel, ChannelChange, Channels, Cluster, Message, Messages, Node, OneChannel, OneMessage,
    Reaction, View,
};
pub use transport::RESPONSE_TIMEOUT;

/// A new idempotency key: no two writes ever share one. It is a UUID of version 7, which costs the store least.
pub fn fresh_key() -> String {
    uuid::Uuid::now_v7().to_string()
}
