//! Draws the arguments of operations on polls and bookmarks.

use super::dice::{Dice, Drawn, valid};
use lockstep_chat::{
    Action, BookmarkChange, BookmarkId, BookmarkUrl, ChangeBookmarks, ImportedDescription, Label, NewPoll, PollVote,
    PostPart, Purpose, Timestamp,
};

impl Dice<'_> {
    pub(super) fn new_poll(&self) -> PostPart {
        let count = self.or_odd(3_u8, &[0, 1, 10, 17]);
        let options = (0..count).map(|number| valid(Label::new(&number.to_string()))).collect();
        let poll =
            NewPoll { options, is_multiple: self.bool(), is_anonymous: self.bool(), closes_at: self.maybe_time() };
        PostPart::Poll(poll.into())
    }

    pub(super) fn poll(&self) -> Drawn<Timestamp> {
        self.posted_with(self.new_poll())
    }

    pub(super) fn poll_vote(&self) -> PollVote {
        PollVote(self.or_odd(self.pick(&[0, 0b1, 0b10, 0b101]), &[0b1000, u16::MAX]))
    }

    pub(super) fn imported_description(&self) -> ImportedDescription {
        const ADDRESSES: [&str; 2] = ["https://example.org/plan", "http://a.example"];
        let bookmarks = self.list(|dice| (dice.label(), valid(BookmarkUrl::new(dice.pick(&ADDRESSES)))));
        ImportedDescription { purpose: Purpose::new(&self.word()).ok(), bookmarks }
    }

    pub(super) fn change_bookmarks(&self) -> ChangeBookmarks {
        let url = valid(BookmarkUrl::new(self.or_odd("https://example.org/plan", &["http://İ"])));
        let added = self.recent(&|action| {
            matches!(action, Action::ChangeBookmarks(one) if matches!(*one.change, BookmarkChange::Add { .. }))
        });

        if let Some(effect) = added
            && let Action::ChangeBookmarks(earlier) = &effect.action
            && self.bool()
        {
            let id = self.or_odd_time(effect.at);
            let edit =
                BookmarkChange::Edit { id: BookmarkId(id), title: self.title(), url: self.bool().then_some(url) };
            let change = self.pick(&[edit, BookmarkChange::Remove(BookmarkId(id))]).into();
            return ChangeBookmarks { channel: self.or_odd_channel(&earlier.channel), change };
        }
        ChangeBookmarks { channel: self.channel(), change: BookmarkChange::Add { title: self.label(), url }.into() }
    }
}
