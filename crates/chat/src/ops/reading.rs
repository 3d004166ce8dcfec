//! Keeps the messages of other people from an app that has no reading scope.
//!
//! Such an app still posts, changes its own messages, and looks up people and channels. The gateways give it the events
//! and interactions that it has asked for, such as its mentions.

use crate::access::Authorizer;
use crate::accounts::attributes;
use crate::later::Destination;
use crate::ops::{Action, PostPart};
use crate::reads::Query;
use crate::request::operation::MessageToChange;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::types::caller::Proof;
use crate::types::names::UserName;
use crate::types::refusal::Refusal;

impl Authorizer<'_> {
    /// Runs after the check of the query's own right.
    pub(crate) fn check_reading(&mut self, (user, proof): (&UserName, Proof), query: &Query) -> Result<(), Failure> {
        if shows_no_message(query) || self.may_read_messages(user, proof)? {
            return Ok(());
        }

        let Query::Message(read) = query else { return Err(Refusal::TokenTooWeak.into()) };
        require(MessageToChange::find(self.store, read.id, user)?.author == *user, Refusal::TokenTooWeak)
    }

    pub(super) fn check_reading_write(
        &mut self,
        (user, proof): (&UserName, Proof),
        action: &Action,
    ) -> Result<(), Failure> {
        require(!shows_message_of_others(action) || self.may_read_messages(user, proof)?, Refusal::TokenTooWeak)
    }

    fn may_read_messages(&mut self, user: &UserName, proof: Proof) -> Result<bool> {
        Ok(!self.is_program(proof)? || attributes::of(self.store, user)?.reads_no_messages.is_none())
    }
}

/// A read that is not listed here counts as one of messages.
fn shows_no_message(query: &Query) -> bool {
    let is_of_caller = matches!(
        query,
        Query::Access(_) | Query::Writer(_) | Query::Binding(_) | Query::Scheduled(_) | Query::ScheduledPage(_)
    );
    let is_of_channels = matches!(
        query,
        Query::Channels(_)
            | Query::Channel(_)
            | Query::FindChannels(_)
            | Query::Namesakes(_)
            | Query::Joined(_)
            | Query::JoinedPage(_)
            | Query::Members(_)
            | Query::Memberships(_)
    );
    let is_of_team = matches!(
        query,
        Query::Accounts(_)
            | Query::FindUsers(_)
            | Query::Picture(_)
            | Query::Groups(_)
            | Query::GroupMembers(_)
            | Query::Addresses(_)
            | Query::AddressOwner(_)
            | Query::Team(_)
            | Query::Emoji(_)
            | Query::EmojiPicture(_)
    );
    is_of_caller || is_of_channels || is_of_team
}

/// The response to a star has the message, and a forward copies it.
fn shows_message_of_others(action: &Action) -> bool {
    let forwards = |parts: &[PostPart]| parts.iter().any(|part| matches!(part, PostPart::Forward(_)));
    match action {
        Action::RichPost(rich) => forwards(&rich.with),
        Action::ScheduleMessage(scheduled) => {
            matches!(&*scheduled.destination, Destination::Conversation(_, parts) if forwards(parts))
        }
        // These need the author or an admin, and an app is no admin.
        Action::EditMessage(_)
        | Action::RichEdit(_)
        | Action::DeleteMessage(_)
        | Action::RemoveFile(_)
        | Action::FinishMessage(_) => false,
        _ => action.returns_stored_message(),
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    #[test]
    fn a_bot_without_a_reading_scope_gets_only_its_own_messages() {
        let mut cluster = Cluster::team(14);
        let proof = Proof::Token(token(21));
        cluster.operate(CreateToken { user: user("bob"), token: token(21).into(), kind: program(Scope::All).into() });
        let [own, other] = ["bob", "ada"].map(|author| {
            cluster.by(author, rich_post("general", "hello", Vec::new())).expect("posted");
            Timestamp(cluster.at)
        });
        let attribute = AccountAttribute::ReadsNoMessages(Some(())).into();
        cluster.operate(SetAccountAttribute { user: user("bob"), attribute });

        let asks = |query: Query| cluster.ask(query.by(Caller { user: user("bob"), proof })).err();
        for query in [history("general", page(10)), ReadMessage { id: other }.into(), ReadVisibility.into()] {
            assert_eq!(asks(query.clone()), Some(Refusal::TokenTooWeak), "{query:?}");
        }
        for query in [ReadMessage { id: own }.into(), ReadChannel { channel: channel("general") }.into()] {
            assert_eq!(asks(query), None);
        }

        let forward = rich_post("general", "look", vec![PostPart::Forward(other)]);
        for action in [Action::from(Star { id: other }), forward.into()] {
            assert_eq!(cluster.try_it("bob", proof, action), refused(Refusal::TokenTooWeak));
        }
        for action in [Action::from(rich_post("general", "done", Vec::new())), DeleteMessage { id: own }.into()] {
            assert!(cluster.try_it("bob", proof, action).is_ok());
        }
    }
}
