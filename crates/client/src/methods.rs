//! The calls as methods of the client.

use crate::call::{self, Page, PostOptions};
use crate::message::{Changes, Channel, ChannelChange, Cluster, Message, Messages};
use crate::{Client, Error};

/// Shortcuts that return the main part of each answer. To set your own idempotency key, pass a [`call`] to
/// [`Client::ask`].
///
/// The errors are those of [`Client::ask`].
#[allow(clippy::missing_errors_doc, reason = "they are those of `ask`")]
impl Client {
    /// Posts a text.
    pub async fn post(&self, channel: &str, text: &str) -> Result<Message, Error> {
        self.ask(&call::post(channel, text)).await.map(|answer| answer.message)
    }

    /// Answers a message. `is_shown`: the channel shows the reply, too, and not only the thread.
    pub async fn reply(&self, channel: &str, thread: &str, text: &str, is_shown: bool) -> Result<Message, Error> {
        let options = PostOptions { thread: Some(thread.to_owned()), broadcast: is_shown, files: Vec::new() };
        self.ask(&call::post_with(channel, text, &options)).await.map(|answer| answer.message)
    }

    /// The replies to a message.
    pub async fn replies(&self, id: &str, page: &Page) -> Result<Messages, Error> {
        self.ask(&call::replies(id, page)).await
    }

    /// The messages of all channels that have these words; `from:ada` and `in:general` work, too. The newest come first.
    pub async fn search(&self, words: &str, page: &Page) -> Result<Messages, Error> {
        self.ask(&call::search(words, page)).await
    }

    /// The messages of a channel.
    pub async fn history(&self, channel: &str, page: &Page) -> Result<Messages, Error> {
        self.ask(&call::history(channel, page)).await
    }

    /// The starred messages of a channel. `by` selects the stars of one user.
    pub async fn stars(&self, channel: &str, by: Option<&str>, page: &Page) -> Result<Messages, Error> {
        self.ask(&call::stars(channel, by, page)).await
    }

    /// The messages of all channels that the caller stars.
    pub async fn own_stars(&self, page: &Page) -> Result<Messages, Error> {
        self.ask(&call::own_stars(page)).await
    }

    /// One message.
    pub async fn message(&self, id: &str) -> Result<Message, Error> {
        self.ask(&call::message(id)).await.map(|answer| answer.message)
    }

    /// Changes the text of one of the caller's messages.
    pub async fn edit(&self, id: &str, text: &str) -> Result<Message, Error> {
        self.ask(&call::edit(id, text)).await.map(|answer| answer.message)
    }

    /// Deletes a message. A placeholder without text remains.
    pub async fn delete(&self, id: &str) -> Result<Message, Error> {
        self.ask(&call::delete(id)).await.map(|answer| answer.message)
    }

    /// Adds or removes the caller's reaction, such as `tada`.
    pub async fn react(&self, id: &str, name: &str, on: bool) -> Result<Message, Error> {
        self.ask(&call::react(id, name, on)).await.map(|answer| answer.message)
    }

    /// Adds or removes the caller's star.
    pub async fn star(&self, id: &str, on: bool) -> Result<Message, Error> {
        self.ask(&call::star(id, on)).await.map(|answer| answer.message)
    }

    /// Creates a channel. Also succeeds if it exists already.
    pub async fn create_channel(&self, name: &str) -> Result<Channel, Error> {
        self.ask(&call::create_channel(name)).await.map(|answer| answer.channel)
    }

    /// One channel.
    pub async fn channel(&self, name: &str) -> Result<Channel, Error> {
        self.ask(&call::channel(name)).await.map(|answer| answer.channel)
    }

    /// Changes the title or the topic of a channel, archives it, or brings it back.
    pub async fn change_channel(&self, name: &str, change: &ChannelChange) -> Result<(), Error> {
        self.ask(&call::change_channel(name, change)).await.map(drop)
    }

    /// All channels, by name.
    pub async fn channels(&self) -> Result<Vec<Channel>, Error> {
        let mut page = self.ask(&call::channels(None)).await?;
        let mut channels = page.channels;
        while let Some(next) = &page.next {
            page = self.ask(&call::channels(Some(next))).await?;
            channels.append(&mut page.channels);
        }
        Ok(channels)
    }

    /// Whether a gateway can serve requests.
    pub async fn is_ready(&self) -> bool {
        self.ask(&call::ready()).await.is_ok()
    }

    /// The state of the cluster.
    pub async fn cluster(&self) -> Result<Cluster, Error> {
        self.ask(&call::cluster()).await
    }

    /// The last `limit` view changes (1 to 1,000), with their reasons.
    pub async fn changes(&self, limit: u32) -> Result<Changes, Error> {
        self.ask(&call::changes(limit)).await
    }
}
