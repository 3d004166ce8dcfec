//! Aliases and rights of custom emoji.

use crate::testing::prelude::*;

fn name(text: &str) -> Emoji {
    Emoji::new(text).expect("a name")
}

fn change(of: &str, change: EmojiChange) -> ChangeEmoji {
    ChangeEmoji { name: name(of), change: change.into() }
}

#[test]
fn an_alias_leads_to_the_picture_and_ends_with_it() {
    let mut cluster = Cluster::team(11);
    let before = cluster.count(b'G');
    let add = EmojiChange::Add(Picture { kind: MimeType::new("image/gif").expect("a type"), content: Packed(vec![1]) });
    cluster.by("bob", change("parrot", add.clone())).expect("added");
    assert_eq!(cluster.by("eve", change("parrot", add)), refused(Refusal::EmojiTaken(name("parrot"))));
    cluster.by("eve", change("bird", EmojiChange::AliasOfCustom(name("parrot")))).expect("an alias");
    cluster.by("eve", change("polly", EmojiChange::AliasOfCustom(name("bird")))).expect("an alias");
    let all = cluster.read("eve", ReadEmoji).expect("a list");
    assert_eq!(
        Vec::from_iter(all.into_iter().map(|one| one.alias_of)),
        [Some(name("parrot")), None, Some(name("parrot"))]
    );
    assert_eq!(cluster.by("eve", change("parrot", EmojiChange::Remove)), refused(Refusal::AdminNeeded));
    cluster.by("ada", change("parrot", EmojiChange::Remove)).expect("removed");
    assert_eq!((cluster.count(b'G'), cluster.count(b'S')), (before, 0));
}

#[test]
fn a_member_has_a_share_of_the_emoji_from_version_12_on() {
    let alias = |of: &str| change(of, EmojiChange::AliasOfStandard(name("tada")));
    for (version, refusal) in [(11, None), (12, Some(Refusal::TooManyKept(Kept::OwnEmoji)))] {
        let mut cluster = Cluster::team(version);
        for number in 0..super::OF_MEMBER_MAX {
            for by in ["ada", "bob"] {
                cluster.by(by, alias(&format!("{by}{number}"))).expect("added");
            }
        }

        assert_eq!(cluster.by("bob", alias("more")).err(), refusal);
        cluster.by("eve", alias("other")).expect("each member has a share");
        cluster.by("ada", alias("admin")).expect("an admin needs none");

        cluster.by("ada", change("bob0", EmojiChange::Remove)).expect("removed");
        cluster.by("bob", alias("again")).expect("the removal has freed a place");
    }
}
