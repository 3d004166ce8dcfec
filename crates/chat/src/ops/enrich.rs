//! Adds to an operation what only the primary can log: whom its text mentions, and the time. It also drops proofs.

use crate::inbox::mentions::Mentions;
use crate::ops::{Action, FinishMessage, PostPart, RichEdit, RichPost};
use crate::types::time::Timestamp;

impl Action {
    /// The text whose mentions are logged. A streamed post gets them with its end.
    fn calling_text(&self) -> &str {
        if let Self::Post(post) = self {
            post.text.as_str()
        } else if let Self::RichPost(rich) = self {
            if rich.is_streamed() { "" } else { rich.post.text.as_str() }
        } else if let Self::EditMessage(edit) = self {
            edit.text.as_str()
        } else if let Self::FinishMessage(finish) = self {
            finish.last.text.as_str()
        } else {
            ""
        }
    }

    /// Parses the text. The primary does so within the panic boundary of validation, because a state machine has none.
    pub fn mentions(&self) -> Mentions {
        Mentions::of(self.calling_text())
    }

    /// Both steps at once, for tests and models.
    pub fn enrich(&mut self, wall: Option<Timestamp>) {
        self.enrich_with(self.mentions(), wall);
    }

    /// `wall` becomes the time of an operation that has none.
    pub fn enrich_with(&mut self, mentions: Mentions, wall: Option<Timestamp>) {
        if let Self::FinishMessage(FinishMessage { last, .. }) = self {
            last.mentions.clone_from(&mentions);
        } else if let Self::StorePositions(positions) = self {
            positions.drop_proofs();
        }

        if let Self::Post(post) = self {
            // A post without parts keeps its shorter encoding.
            let with = parts(mentions, wall);
            if !with.is_empty() {
                *self = RichPost { post: Box::new(post.clone()), with }.into();
            }
        } else if let Self::RichPost(rich) = self {
            let wall = if rich.posted_at().is_some() { None } else { wall };
            rich.with.extend(parts(mentions, wall));
        } else if let Self::EditMessage(edit) = self {
            *self = RichEdit { edit: edit.clone().into(), mentions: mentions.into() }.into();
        } else if let Some(wall) = wall {
            self.add_time(wall);
        }
    }
}

fn parts(mentions: Mentions, wall: Option<Timestamp>) -> Vec<PostPart> {
    let Mentions { users, is_everyone, is_for_active } = mentions;
    let parts = [
        wall.map(PostPart::PostedAt),
        (!users.is_empty()).then_some(PostPart::Mentions(users)),
        is_everyone.then_some(PostPart::Everyone),
        is_for_active.then_some(PostPart::ForActive),
    ];
    parts.into_iter().flatten().collect()
}
