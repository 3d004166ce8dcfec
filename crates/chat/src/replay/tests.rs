//! Old entries that today's rules would refuse. Each test applies them without validation, as a restore does.

use crate::reactions::NAMES_OF_USER_MAX;
use crate::testing::prelude::*;

/// Returns whether the operation took effect.
fn replay(cluster: &mut Cluster, by: &str, action: impl Into<Action>) -> bool {
    let logged = cluster.operation(by, Proof::Claimed, action);
    cluster.run(cluster.at, vec![logged]) != [Outcome::Aborted]
}

#[test]
fn one_user_gives_a_41st_name_of_a_reaction_only_up_to_version_11() {
    assert_eq!(NAMES_OF_USER_MAX, 40, "entries of version 12 and later depend on this limit");

    for (version, expected) in [(9, 41), (11, 41), (12, 40), (13, 40)] {
        let mut cluster = Cluster::of_version(version);
        let id = cluster.post("ada", "vote");
        for number in 0..41 {
            let name = Emoji::new(&format!("n{number}")).expect("a name");
            let is_applied = replay(&mut cluster, "eve", React { id, name, on: true, refuse_if_unchanged: false });
            assert_eq!(is_applied, number < expected, "name {number} in version {version}");
        }

        let notes = cluster.shown(id).1;
        assert!(matches!(&notes[..], [Note::Reactions(all)] if all.len() == expected), "version {version}: {notes:?}");
    }
}

#[test]
fn a_removed_and_reinstated_admin_keeps_the_role_only_up_to_version_10() {
    for (version, is_admin) in [(9, true), (10, true), (11, false), (13, false)] {
        let mut cluster = Cluster::team(version);
        assert!(replay(&mut cluster, "ada", ChangeUser { user: user("bob"), change: UserChange::Admin(true).into() }));
        assert!(replay(&mut cluster, "ada", DisableUser { user: user("bob") }));
        assert!(replay(&mut cluster, "ada", CreatePasswordLink { user: user("bob"), link: token(9).into() }));
        assert!(replay(&mut cluster, "bob", use_link(9)));
        assert!(!profile(&cluster, "bob").account.is_disabled);

        let add = AddUser { user: user("kim"), is_admin: false, link: token(10).into() };
        assert_eq!(replay(&mut cluster, "bob", add), is_admin, "version {version}");
        assert_eq!(profile(&cluster, "bob").account.is_admin, is_admin, "version {version}");
    }
}
