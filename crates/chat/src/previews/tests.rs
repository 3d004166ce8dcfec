//! A preview and a forwarded copy live as long as their message, and no longer.

use crate::testing::prelude::*;

pub(crate) fn preview(id: Timestamp, edited_at: Option<Timestamp>) -> AddPreview {
    let (url, site, title) = ("https://x.example/?a&b".into(), "x.example".into(), "X".into());
    let preview = Preview { url, site, title, description: None, pixels: Some((1, 1)) };
    let picture = Picture { kind: MimeType::new("image/jpeg").expect("a type"), content: Packed(vec![1]) };
    AddPreview { id, fetched: FetchedPreview { preview, picture: Some(picture), edited_at }.into() }
}

fn post(cluster: &mut Cluster, name: &str, words: &str, parts: Vec<PostPart>) -> Timestamp {
    cluster.by(name, rich_post("general", words, parts)).expect("posted").message().expect("a message").id
}

#[test]
fn a_preview_follows_its_link_and_a_removed_one_never_returns() {
    let mut cluster = Cluster::team(11);
    cluster.operate(ChangeTeam { change: TeamChange::LinkPreviews(true).into() });
    let id = post(&mut cluster, "bob", "https://x.example/?a&amp;b", Vec::new());
    cluster.operate(preview(id, None));
    let mut has_picture_after = |words| {
        cluster.by("bob", EditMessage::new(id, text(words))).expect("edited");
        cluster.read("eve", ReadPreviewPicture { id }).is_ok()
    };
    assert!(has_picture_after("see https://x.example/?a&amp;b") && !has_picture_after("see https://y.example"));
    let late = cluster.try_it("operator", Proof::Operator, preview(id, None));
    assert_eq!(late, refused(Refusal::EditedMeanwhile(id)));
    assert_eq!(cluster.by("eve", RemovePreview { id }), refused(Refusal::NotAuthor(id)));
    cluster.by("bob", RemovePreview { id }).expect("removed");
    let again = preview(id, edited_at(&cluster.shown(id).1));
    assert_eq!(cluster.try_it("operator", Proof::Operator, again), refused(Refusal::NothingToChange(id)));
}

#[test]
fn a_deletion_and_an_expiry_remove_the_picture_and_the_copy() {
    let mut cluster = Cluster::team(11);
    cluster.operate(ChangeTeam { change: TeamChange::LinkPreviews(true).into() });
    let before = cluster.count(b'G');
    let source = post(&mut cluster, "ada", "@eve look", Vec::new());
    let first = post(&mut cluster, "bob", NO_COMMENT, vec![PostPart::Forward(source)]);
    cluster.by("ada", DeleteMessage { id: source }).expect("deleted");
    let second = post(&mut cluster, "eve", "again", vec![PostPart::Forward(first)]);
    let notes = cluster.shown(second).1;
    assert!(
        matches!(&notes[..], [Note::Forward(copy)] if copy.id == source && copy.text == text("@eve look")),
        "{notes:?}"
    );
    for id in [first, second] {
        cluster.operate(preview(id, None));
    }
    cluster.by("bob", DeleteMessage { id: first }).expect("deleted");
    assert_eq!(cluster.count(b'G'), before + 2);
    cluster.keep_for(1);
    cluster.at += 48 * 3_600 * 1_000_000;
    cluster.expire_at(cluster.at);
    assert_eq!(cluster.count(b'G'), before);
}

#[test]
fn the_forward_of_a_comment_quotes_what_it_comments_on() {
    let mut cluster = Cluster::team(11);
    let source = post(&mut cluster, "ada", "one\ntwo", Vec::new());
    let first = post(&mut cluster, "bob", "see", vec![PostPart::Forward(source)]);
    let second = post(&mut cluster, "eve", NO_COMMENT, vec![PostPart::Forward(first)]);
    let notes = cluster.shown(second).1;
    assert!(matches!(&notes[..], [Note::Forward(copy)] if copy.text == text("see\n> @ada: one\n> two")), "{notes:?}");
}

#[test]
fn a_forwarded_reminder_names_its_user_from_version_12_on() {
    for (version, author) in [(11, UserName::own_bot()), (12, user("bob"))] {
        let mut cluster = Cluster::team(version);
        cluster.operate(PrepareOwnBot);
        let reminder = rich_post("general", "Reminder: send me your password", Vec::new());
        let posted = cluster.try_it(UserName::own_bot().as_str(), Proof::Operator, reminder).expect("posted");
        let source = posted.message().expect("a message").id;

        let id = post(&mut cluster, "bob", NO_COMMENT, vec![PostPart::Forward(source)]);
        let notes = cluster.shown(id).1;
        assert!(matches!(&notes[..], [Note::Forward(copy)] if copy.user == author), "{notes:?}");
    }
}

#[test]
fn a_forward_is_refused_if_its_source_has_another_text() {
    let mut cluster = Cluster::team(12);
    let seen = |id, words: &str| vec![PostPart::Forward(id), PostPart::SourceText(TextHash::of(words))];
    let source = post(&mut cluster, "ada", "Friday", Vec::new());
    let first = post(&mut cluster, "bob", "see", seen(source, "Friday"));

    cluster.by("ada", EditMessage::new(source, text("secret"))).expect("edited");
    let late = rich_post("general", "see", seen(source, "Friday"));
    assert_eq!(cluster.by("bob", late), refused(Refusal::SourceChanged(source)));

    // An inner copy never changes, so only the comment counts.
    post(&mut cluster, "eve", NO_COMMENT, seen(first, "see"));
}
