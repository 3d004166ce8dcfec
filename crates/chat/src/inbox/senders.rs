//! Finds the sender of a message, who is the only user for whom it is never new.
//!
//! The sender is usually the author. But a webhook or a bridge can post under a person's account, with a name of its own.
//! That person has not seen the message, so it counts as sent by the account `webhook`.

use crate::accounts::attributes;
use crate::request::context::Context;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::extras;
use crate::types::feature::Feature;
use crate::types::model::MessageKey;
use crate::types::names::UserName;

/// A bot stays the sender under any name, so that it never answers itself.
pub(super) fn of(store: &Overlay<'_>, author: &UserName, (channel, id): MessageKey<'_>) -> Result<UserName> {
    let is_named = store.get(&keys::extras(channel, id))?.is_some_and(|json| extras::has_sender_name(&json));
    Ok(if is_named && !attributes::is_bot(store, author)? { UserName::webhook() } else { author.clone() })
}

/// For a message that the caller writes.
pub(super) fn of_own(context: &Context<'_, '_, '_>, message: MessageKey<'_>) -> Result<UserName> {
    if context.has(Feature::NamedSenders) { of(context.store, context.user, message) } else { Ok(context.user.clone()) }
}

#[cfg(test)]
mod tests {
    use crate::inbox::tests::team;
    use crate::testing::prelude::*;

    fn posts(cluster: &mut Cluster, words: &str, extras: &str, with: Option<PostPart>) -> Timestamp {
        let extras = PostPart::Extras(Extras::new(extras).expect("extras"));
        cluster.enriched("bob", rich_post("general", words, with.into_iter().chain([extras]).collect()))
    }

    /// The reasons in Bob's inbox after he has posted in each way that notifies others.
    fn reasons_after_own_posts(mut cluster: Cluster, extras: &str) -> Vec<Reason> {
        cluster.by("ada", add_group("ops")).expect("added");
        cluster.by("ada", change_group("ops", GroupChange::Join(vec![user("bob")]))).expect("filled");
        let thread = cluster.posts_text("bob", "Deploying");
        for words in ["@bob failed", "@ops failed", "@channel failed"] {
            posts(&mut cluster, words, extras, None);
        }
        posts(&mut cluster, "failed", extras, Some(PostPart::Reply { to: thread, is_shown: false }));
        cluster.inbox("bob").into_iter().map(|(_, reason)| reason).collect()
    }

    #[test]
    fn a_post_under_another_name_notifies_the_person_whose_account_it_uses() {
        let expected = [Reason::Mention, Reason::Mention, Reason::Everyone, Reason::Reply];
        assert_eq!(reasons_after_own_posts(team(14), r#"{"username":"CI"}"#), expected);
        assert_eq!(reasons_after_own_posts(team(14), r#"{"username":7}"#), []);
        assert_eq!(reasons_after_own_posts(team(13), r#"{"username":"CI"}"#), []);
    }

    #[test]
    fn a_bot_is_not_notified_of_its_own_posts_under_any_name() {
        let mut cluster = team(14);
        let attribute = AccountAttribute::Kind(Some(AccountKind::Bot)).into();
        cluster.operate(SetAccountAttribute { user: user("bob"), attribute });
        assert_eq!(reasons_after_own_posts(cluster, r#"{"username":"CI"}"#), []);
    }

    #[test]
    fn a_reply_under_another_name_lets_its_author_follow_the_thread() {
        let mut cluster = team(14);
        let thread = cluster.posts_text("ada", "Who deploys?");
        cluster.replies("eve", thread, "Not me");
        posts(
            &mut cluster,
            "Me",
            r#"{"username":"Bob on IRC"}"#,
            Some(PostPart::Reply { to: thread, is_shown: false }),
        );

        let answer = cluster.replies("ada", thread, "Thanks");
        assert_eq!(cluster.inbox("bob").last(), Some(&(answer, Reason::Reply)));
    }

    #[test]
    fn a_person_who_wants_all_messages_gets_those_of_their_webhook() {
        let mut cluster = team(14);
        cluster.chooses("bob", Level::All);
        cluster.posts_text("bob", "Deploying");
        let id = posts(&mut cluster, "failed", r#"{"username":"CI"}"#, None);
        assert_eq!(cluster.inbox("bob"), [(id, Reason::Channel)]);
    }

    #[test]
    fn a_keyword_reaches_the_author_only_from_another_sender() {
        let mut cluster = team(14);
        let own = cluster.posts_text("bob", "failed");
        let named = posts(&mut cluster, "failed", r#"{"username":"CI"}"#, None);
        let note = |id| NoteKeywords { id, users: vec![user("bob")] };

        assert_eq!(cluster.try_it("operator", Proof::Operator, note(own)), refused(Refusal::NothingToChange(own)));
        cluster.operate(note(named));
        assert_eq!(cluster.inbox("bob"), [(named, Reason::Keyword)]);
    }
}
