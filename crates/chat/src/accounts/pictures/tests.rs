//! Tests of profile pictures.

use crate::testing::prelude::*;

fn picture(bytes: usize) -> Picture {
    Picture { kind: MimeType::new("image/png").expect("a type"), content: Packed(vec![7; bytes]) }
}

fn set(name: &str, picture: Option<Picture>) -> SetPicture {
    SetPicture { user: user(name), picture: picture.map(Box::new) }
}

#[test]
fn a_new_picture_replaces_the_old_one_and_outlasts_retention() {
    let mut cluster = Cluster::team(10);
    let old = cluster.done("bob", Proof::Gateway, set("bob", Some(picture(1))));
    let id = cluster.done("bob", Proof::Gateway, set("bob", Some(picture(PICTURE_BYTES_MAX))));
    assert_eq!(cluster.changes(), [Change::UserChanged { user: user("bob") }]);
    assert_eq!(cluster.read("eve", ReadPicture { id: PictureId(old) }), Err(Refusal::PictureNotFound(PictureId(old))));
    cluster.keep_for(1);
    cluster.at += 30 * DAY_US;
    cluster.expire_at(cluster.at);
    assert_eq!(cluster.read("eve", ReadPicture { id: PictureId(id) }), Ok(picture(PICTURE_BYTES_MAX)));
    let accounts = cluster.read("eve", ReadAccounts { limit: 10, after: None }).expect("a page");
    assert_eq!(accounts.profiles[1].attributes.picture, Some(PictureId(id)));
    cluster.by("ada", set("bob", None)).expect("an admin removes it");
    assert_eq!((cluster.count(b'J'), cluster.count(b'D')), (0, 0));
    cluster.by("bob", set("bob", None)).expect("removed again");
    assert_eq!(cluster.changes(), []);
}

#[test]
fn nobody_takes_or_replaces_the_picture_of_another_user() {
    let mut cluster = Cluster::team(10);
    let id = cluster.done("bob", Proof::Gateway, set("bob", Some(picture(1))));
    assert_eq!(cluster.by("eve", set("bob", None)), refused(Refusal::AdminNeeded));
    let take =
        SetAccountAttribute { user: user("eve"), attribute: AccountAttribute::Picture(Some(PictureId(id))).into() };
    assert_eq!(cluster.by("eve", take), refused(Refusal::AdminNeeded));
    assert_eq!(cluster.by("eve", set("eve", Some(picture(PICTURE_BYTES_MAX + 1)))), refused(Refusal::FilesFull));
    assert_eq!(cluster.by("ada", set("nobody", None)), refused(Refusal::UserNotFound(user("nobody"))));
    assert_eq!(cluster.ask(ReadPicture { id: PictureId(id) }.into()), Err(Refusal::Unauthenticated));
}
