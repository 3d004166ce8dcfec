//! Votes in polls. A post with the field `poll` begins one.

use super::messages::WrittenJson;
use actix_web::http::Method;
use lockstep_chat::{ClosePoll, Invalid, PollVote, ReadVote, ReadVoters, UserName, Vote, VoterPage};
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const OF_READS: &[Code] = &[Code::MessageNotFound, Code::MessageDeleted, Code::PollNotFound];

pub(super) fn routes() -> Vec<Route> {
    vec![Route::of::<GetVote>(), Route::of::<SetVote>(), Route::of::<ListVoters>(), Route::of::<Close>()]
}

#[derive(Deserialize, Serialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct OwnVote {
    /// The indexes of the chosen options, counted from 0. Empty for no vote.
    options: Vec<usize>,
}

impl JsonBody for OwnVote {
    const EXAMPLE: &str = r#"{"options": [0]}"#;
}

parameters! {
    /// Reads the caller's vote in a poll.
    pub(super) struct GetVote {
        /// The id of the poll's message.
        id: Timestamp,
    }
}

impl Endpoint for GetVote {
    const SPEC: Spec =
        Spec::new("own_vote", Method::GET, "/v1/messages/{id}/vote", Rights::Read).errors(OF_READS).answer_bytes(0);
    type Body = ();
    type Answer<'a> = OwnVote;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let chosen = context.read_own(ReadVote { id: self.id, user: context.me()? }).await?;
        Reply::of(&OwnVote { options: chosen.places().collect() })
    }
}

parameters! {
    /// Replaces the caller's vote in a poll. An empty list withdraws it. Repeating the request is not an error.
    pub(super) struct SetVote {
        /// The id of the poll's message.
        id: Timestamp,
    }
}

impl Endpoint for SetVote {
    const SPEC: Spec = Spec::new("vote", Method::PUT, "/v1/messages/{id}/vote", Rights::All)
        .errors(&[
            Code::MessageNotFound,
            Code::MessageDeleted,
            Code::PollNotFound,
            Code::PollClosed,
            Code::ChannelArchived,
            Code::TooManyKept,
        ])
        .answer_bytes(MESSAGE_BYTES);
    type Body = OwnVote;
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, vote: OwnVote) -> Answered<Self> {
        let chosen =
            PollVote::of(&vote.options).ok_or_else(|| Invalid::new("options", "must be numbers from 0 to 9"))?;
        Reply::of(&WrittenJson::from(&context.write(Vote { id: self.id, chosen }).await?))
    }
}

parameters! {
    /// Lists the voters of a poll by name. An anonymous poll lists none.
    pub(super) struct ListVoters {
        /// The id of the poll's message.
        id: Timestamp,
        /// The maximum number of voters on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Serialize, ToSchema)]
struct PollVoter<'a> {
    user: &'a str,
    /// The indexes of the chosen options, counted from 0.
    options: Vec<usize>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct PollVoterList<'a> {
    voters: Vec<PollVoter<'a>>,
    /// The `cursor` of the next page, if there is one.
    next: Option<&'a str>,
    has_more: bool,
}

impl<'a> From<&'a VoterPage> for PollVoterList<'a> {
    fn from(VoterPage { voters, has_more }: &'a VoterPage) -> Self {
        let next = if *has_more { voters.last().map(|(user, _)| user.as_str()) } else { None };
        let voters =
            voters.iter().map(|(user, vote)| PollVoter { user: user.as_str(), options: vote.places().collect() });
        Self { voters: voters.collect(), next, has_more: *has_more }
    }
}

impl Endpoint for ListVoters {
    const SPEC: Spec = Spec::new("voters", Method::GET, "/v1/messages/{id}/poll/voters", Rights::Read).errors(OF_READS);
    type Body = ();
    type Answer<'a> = PollVoterList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let after = self.cursor.decode(|text| UserName::new(text).ok())?;
        let page = context.read(ReadVoters { id: self.id, limit: self.limit.0, after }).await?;
        Reply::of(&PollVoterList::from(&page))
    }
}

parameters! {
    /// Closes a poll permanently. It needs the author or an admin. Repeating the request is not an error.
    pub(super) struct Close {
        /// The id of the poll's message.
        id: Timestamp,
    }
}

impl Endpoint for Close {
    const SPEC: Spec = Spec::new("close_poll", Method::POST, "/v1/messages/{id}/poll/close", Rights::All)
        .errors(&[Code::MessageNotFound, Code::MessageDeleted, Code::PollNotFound, Code::NotAuthor])
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&WrittenJson::from(&context.write(ClosePoll { id: self.id }).await?))
    }
}
