//! `lockstep history`: shows the messages of a channel, the latest last.

use super::api::Target;
use super::message_lines;
use crate::cli::common::channel_names::ChannelNames;
use crate::cli::common::responses::decode;
use crate::cli::common::{CommandError, terminal};
use clap::Args;
use lockstep_api::v1::paging::PageJson;
use lockstep_client::{Call, Messages, call};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The channel
    channel: String,
    #[command(flatten)]
    page: Page,
    #[command(flatten)]
    target: Target,
}

/// The paging arguments.
#[derive(Debug, Args)]
pub struct Page {
    /// The number of messages, from 1 to 1000
    #[arg(long, default_value_t = 50)]
    limit: u32,
    /// Only messages before this id or UTC time. For an imported message, the time of the import counts
    #[arg(long, value_name = "ID")]
    before: Option<String>,
    /// Only messages after this id or UTC time
    #[arg(long, value_name = "ID")]
    after: Option<String>,
    /// Show the oldest messages instead of the newest
    #[arg(long)]
    oldest: bool,
}

impl Page {
    pub fn asked(&self) -> call::Page {
        let Self { limit, before, after, oldest } = self;
        let (before, after) = (before.as_deref().map(instant), after.as_deref().map(instant));
        call::Page { limit: Some(*limit), before, after, oldest_first: *oldest, cursor: None }
    }

    /// Prints the messages, the oldest first, and how to see more.
    pub async fn show(&self, target: &Target, call: Call<Messages>, span: Span) -> Result<ExitCode, CommandError> {
        let client = target.reader()?;
        let response = client.ask(&call.as_json()).await?;
        let page: PageJson<'_> = decode(&response)?;
        let messages = page.messages.into_vec();

        let mut lines = if span == Span::AllChannels {
            let names = ChannelNames::of(&client, messages.iter().map(|message| message.channel.0)).await;
            Vec::from_iter(messages.iter().map(|message| message_lines::with_channel(message, &names)))
        } else {
            Vec::from_iter(messages.iter().map(message_lines::plain))
        };
        if page.has_more {
            let id = messages.last().map(|last| last.id.to_string()).unwrap_or_default();
            lines.push(if self.oldest {
                format!("(later ones: --oldest --after {id})")
            } else {
                format!("(earlier ones: --before {id})")
            });
        }
        if !self.oldest {
            lines.reverse();
        }

        terminal::print(target.json, &response, lines);
        Ok(ExitCode::SUCCESS)
    }
}

/// Where the messages of a list come from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Span {
    OneChannel,
    AllChannels,
}

/// Adds the UTC zone to a time as messages show it, `2026-12-18 19:00:00`. The gateway refuses a time without a zone.
fn instant(typed: &str) -> String {
    let utc = format!("{typed}Z");
    if utc.parse::<jiff::Timestamp>().is_ok() { utc } else { typed.to_owned() }
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { channel, page, target } = arguments;
    page.show(&target, call::history(&channel, &page.asked()), Span::OneChannel).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::common::terminal::moment;
    use lockstep_parse::instants;

    #[test]
    fn a_time_is_read_as_messages_show_it() {
        let shown = moment("2023-11-14T22:13:20.000123Z");
        assert_eq!(instants::parse(&instant(&shown)), instants::parse("1700000000.000000"), "{shown}");
        for other in ["1700000000.000123", "2023-11-14T22:13:20Z", "2023-11-14T23:13:20+01:00", "2023-11-14", "x"] {
            assert_eq!(instant(other), other);
        }
    }
}
