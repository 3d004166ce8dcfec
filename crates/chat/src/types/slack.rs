//! Slack-style ids of channels and users, such as `CGENERALZ9`. [`lockstep_text::ids`] has the encoding.

use crate::types::names::{ChannelName, UserName, is_private_id};
use lockstep_text::ids::{id, name};

/// The id of the only team.
pub const TEAM: &str = "TLOCKSTEP";

pub fn channel_id(channel: &ChannelName) -> String {
    if channel.is_generated() { channel.as_str().to_owned() } else { id('C', channel.as_str()) }
}

pub fn channel_of(id: &str) -> Option<ChannelName> {
    if is_private_id(id) {
        return ChannelName::new(id).ok();
    }
    ChannelName::new(&name('C', id)?).ok()
}

pub fn user_id(user: &str) -> String {
    id('U', user)
}

pub fn user_of(id: &str) -> Option<UserName> {
    UserName::new(&name('U', id)?).ok()
}

pub fn group_id(key: &UserName) -> String {
    id('S', key.as_str())
}

pub fn group_of(id: &str) -> Option<UserName> {
    UserName::new(&name('S', id)?).ok()
}

/// The id of a program that posts under the user's name.
pub fn bot_id(user: &str) -> String {
    id('B', user)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_has_one_id_and_is_found_by_it() {
        for (name, id) in [
            ("general", "CGENERALZ9"),
            ("a", "CAZ9Z9Z9Z9"),
            ("z9", "CZZ9Z9Z9Z9"),
            ("ops-2_zoo", "COPSZ02Z1ZZOO"),
            ("GABCDEFGHIJKLMNOPQRST", "GABCDEFGHIJKLMNOPQRST"),
        ] {
            let channel = ChannelName::new(name).expect("a name");
            assert_eq!(channel_id(&channel), id);
            assert_eq!(channel_of(id), Some(channel), "{id}");
            assert!(id.len() >= 9 && id.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit()));
        }
        for name in ["ada", "Ada.L", "z", "~!", "x_y-z"] {
            let user = UserName::new(name).expect("a name");
            assert_eq!(user_of(&user_id(name)), Some(user), "{name}");
        }
        assert_eq!((user_id("Ada"), bot_id("ada")), ("UZX41DAZ9".to_owned(), "BADAZ9Z9Z9".to_owned()));
    }

    #[test]
    fn a_malformed_id_has_no_name() {
        for id in ["", "C", "general", "CGENERAL", "CGENERALZ9Z9", "CgeneralZ9", "CZX", "CGENERALZXé", "UADAZ9Z9Z9"] {
            assert_eq!(channel_of(id), None, "{id}");
        }
        assert_eq!(user_of("CGENERALZ9"), None);
    }
}
