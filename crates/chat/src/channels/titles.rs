//! Keeps a message for a private channel out of a new public one.
//!
//! A private channel has a random name, so people write its title in its place. An unknown name would create a public
//! channel. The post is never redirected, because any user can add the caller to a private channel with any title.

use super::conversations;
use super::memberships::JOINED_MAX;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::overlay::Overlay;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;

/// So "Hiring 2027" is `hiring-2027`, and "Café" is `cafe`.
fn letters_of(text: &str) -> String {
    lockstep_text::fold(text).chars().filter(|letter| letter.is_alphanumeric()).collect()
}

/// Refuses a name that no public channel has, if it is the title of one of the user's own private channels.
///
/// Only validation calls it: a title that changes before the entry applies was not the one that the user meant.
pub(crate) fn require_no_title(
    store: &Overlay<'_>,
    name: &ChannelName,
    user: &UserName,
    version: u16,
) -> Result<(), Failure> {
    if !Feature::PrivateTitles.is_in(version) || name.is_private() || super::find(store, name)?.is_some() {
        return Ok(());
    }

    let wanted = letters_of(name.as_str());
    for key in store.first_pairs(&keys::joined_by_letter(user, b'G'..=b'G'), JOINED_MAX)?.keys() {
        let private = keys::name_of(key, 2, ChannelName::new)?;
        let title = conversations::details(store, &private)?.title;
        if title.is_some_and(|title| letters_of(title.as_str()) == wanted) {
            return Err(Refusal::PrivateTitle { name: name.clone(), private }.into());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;
    use crate::types::feature::Feature;

    /// Ada and bob are in a private channel with this title. Eve is not.
    fn with_title(title: &str) -> (Cluster, ChannelName) {
        let mut cluster = Cluster::of_version(Feature::PrivateTitles.since());
        for (number, name) in [(1, "ada"), (2, "bob"), (3, "eve")] {
            cluster.signed_in(name, name == "ada", number);
        }
        cluster.done("operator", Proof::Operator, CloseCluster {});

        let private = ChannelName::of_private([7; 20]);
        let opening = Opening { title: Label::new(title).ok(), members: vec![user("ada"), user("bob")] };
        cluster.by("ada", OpenConversation { channel: private.clone(), opening: opening.into() }).expect("opened");
        (cluster, private)
    }

    fn creating(name: &str) -> Post {
        Post { channel: channel(name), text: text("the offer"), create_channel: true }
    }

    #[test]
    fn a_post_to_the_title_of_an_own_private_channel_creates_no_public_one() {
        for (title, name) in [("hiring", "hiring"), ("Hiring 2027", "hiring-2027"), ("#Café 🔒", "cafe")] {
            let (mut cluster, private) = with_title(title);
            let refusal = refused(Refusal::PrivateTitle { name: channel(name), private });

            assert_eq!(cluster.by("bob", creating(name)), refusal);
            assert_eq!(cluster.by("bob", RichPost { post: creating(name).into(), with: Vec::new() }), refusal);
            assert!(cluster.by("bob", creating("other")).is_ok());
        }
    }

    #[test]
    fn a_title_tells_other_users_nothing_and_blocks_no_public_channel() {
        let (mut cluster, _) = with_title("hiring");

        assert!(cluster.by("eve", creating("hiring")).is_ok());
        assert!(cluster.by("bob", creating("hiring")).is_ok());
    }
}
