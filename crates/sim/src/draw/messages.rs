//! Draws the arguments of operations on conversations, messages, files and calls.

use super::dice::{Dice, Drawn, FILE_BYTES, valid};
use crate::access::private_channels;
use lockstep_chat::{
    Action, CallLocation, CallService, ChannelAttribute, ChannelChange, Destination, EditMessage, EmojiChange,
    ExtrasEdit, FetchedPreview, FileId, FileInfo, FileName, KnownEdit, Mentions, MimeType, Once, OpenConversation,
    Opening, OperationKind as Kind, Picture, Post, PostPart, Preview, Purpose, ReadTimers, ReminderPlan, Repeat,
    RepeatUnit, RichPost, ScheduledChange, ScheduledId, Steering, Task, TeamChange, TextHash, TextPiece, Ticket, Timer,
    Timestamp, Topic,
};

impl Dice<'_> {
    pub(super) fn open_conversation(&self) -> OpenConversation {
        let opening = Opening { title: self.title(), members: vec![self.handle(&["u0"]), self.handle(&["u1"])] };
        OpenConversation { channel: self.or_odd_channel(&self.pick(&private_channels())), opening: opening.into() }
    }

    pub(super) fn channel_change(&self) -> ChannelChange {
        one_of!(self;
            ChannelChange::Title(self.title()),
            ChannelChange::Topic(Topic::new(&self.word()).ok()),
            ChannelChange::Archived(!self.mostly()),
            ChannelChange::Retention(self.mostly().then(|| self.u64(1_000))),
        )
    }

    pub(super) fn channel_attribute(&self) -> ChannelAttribute {
        one_of!(self;
            ChannelAttribute::Purpose(Purpose::new(&self.word()).ok()),
            ChannelAttribute::Name(self.mostly().then(|| self.channel_among(&["renamed"]))),
            ChannelAttribute::ReadOnly(self.bool().then_some(())),
        )
    }

    pub(super) fn post(&self) -> Post {
        Post { channel: self.busy_channel(), text: self.text(), create_channel: self.bool() }
    }

    fn post_with(&self, part: PostPart) -> RichPost {
        RichPost { post: self.post().into(), with: vec![part] }
    }

    pub(super) fn rich_post(&self) -> Drawn<RichPost> {
        let mut post = self.post_with(self.part()?);
        for _ in 0..self.or_odd(self.below(2), &[4]) {
            post.with.push(self.part()?);
        }
        if post.with.iter().any(|part| matches!(part, PostPart::Forward(_))) && self.bool() {
            post.with.push(self.source_text());
        }
        Ok(post)
    }

    fn source_text(&self) -> PostPart {
        PostPart::SourceText(TextHash::of(self.text().as_str()))
    }

    /// The primary adds the time and the mentions.
    fn part(&self) -> Drawn<PostPart> {
        Ok(one_of!(self;
            PostPart::Reply { to: self.message()?, is_shown: true },
            PostPart::Reply { to: self.message()?, is_shown: false },
            PostPart::Extras(self.extras()),
            PostPart::Files(vec![self.whole_file()?; self.or_odd(1, &[0, 2])]),
            PostPart::Forward(self.message()?),
            self.source_text(),
            PostPart::Scheduled(self.ticket()?),
            PostPart::Call(self.label()),
            PostPart::LastSeen(self.message()?),
            PostPart::Answers(self.message()?),
            PostPart::Stream(self.title()),
            PostPart::Via(self.label()),
            self.new_poll(),
            PostPart::Once(Once { digest: [self.bool().into(); 16], sent_at: self.time() }),
        ))
    }

    /// A recent post with a part of this kind. Streams and calls end, so some draws begin another one.
    pub(super) fn posted_with(&self, part: PostPart) -> Drawn<Timestamp> {
        let is_like = |other: &PostPart| std::mem::discriminant(other) == std::mem::discriminant(&part);
        match self.recent(&|action| matches!(action, Action::RichPost(rich) if rich.with.iter().any(is_like))) {
            Some(effect) if self.mostly() => Ok(self.or_odd_time(effect.at)),
            Some(_) | None => Err(Box::new(self.post_with(part).into())),
        }
    }

    pub(super) fn edit(&self) -> Drawn<EditMessage> {
        let known_edit = one_of!(self; KnownEdit::Any, KnownEdit::of(self.revision(Kind::RichEdit)));
        Ok(EditMessage { id: self.message()?, text: self.text().into(), known_edit, extras: self.extras_edit().into() })
    }

    pub(super) fn extras_edit(&self) -> ExtrasEdit {
        one_of!(self; ExtrasEdit::Keep, ExtrasEdit::Remove, ExtrasEdit::Set(self.extras()))
    }

    pub(super) fn mentions(&self) -> Mentions {
        Mentions { users: self.users(), is_everyone: self.bool(), is_for_active: self.bool() }
    }

    pub(super) fn stream(&self) -> Drawn<Timestamp> {
        self.posted_with(PostPart::Stream(None))
    }

    pub(super) fn piece(&self) -> TextPiece {
        let number = self.bool().then(|| self.u32(1));
        TextPiece { number, text: self.word(), status: self.bool().then(|| self.title()), extras: self.extras_edit() }
    }

    pub(super) fn call(&self) -> Drawn<CallLocation> {
        self.after_setting(TeamChange::Calls(CallService::BuiltIn))?;
        let id = self.posted_with(PostPart::Call(self.label()))?;
        Ok(CallLocation { channel: self.busy_channel(), id, number: self.u32(self.pick(&[1, 1, 2])) })
    }

    pub(super) fn steering(&self) -> Steering {
        one_of!(self;
            Steering::MoveTo(self.label()),
            Steering::Attend { present: self.users(), unanswered: self.users() },
            self.pick(&[Steering::End, Steering::GiveUp]),
        )
    }

    pub(super) fn pixels(&self) -> Option<(u32, u32)> {
        self.or_odd(None, &[Some((0, 0)), Some((u32::MAX, u32::MAX))])
    }

    pub(super) fn picture(&self) -> Picture {
        Picture { kind: valid(MimeType::new(self.or_odd("image/png", &["?"]))), content: self.content() }
    }

    pub(super) fn file_info(&self) -> FileInfo {
        let name = valid(FileName::new(self.or_odd("plan.png", &[" ", "..."])));
        FileInfo { name, kind: self.picture().kind, bytes: self.u32(FILE_BYTES), pixels: self.pixels() }
    }

    pub(super) fn whole_file(&self) -> Drawn<FileId> {
        let id = one_of!(self; earlier!(self, AddPart).0.id, earlier!(self, SealFile).0.manifest.id);
        Ok(FileId(self.or_odd_time(id.0)))
    }

    /// A recent message, and one of its files. Files get removed, so some draws post another one.
    pub(super) fn posted_file(&self) -> Drawn<(Timestamp, FileId)> {
        let file_of = |action: &Action| {
            let Action::RichPost(rich) = action else { return None };
            rich.with.iter().find_map(|part| if let PostPart::Files(all) = part { all.first().copied() } else { None })
        };
        if let Some(effect) = self.recent(&|action| file_of(action).is_some())
            && let Some(file) = file_of(&effect.action)
            && self.mostly()
        {
            return Ok((self.or_odd_time(effect.at), FileId(self.or_odd_time(file.0))));
        }
        Err(Box::new(self.post_with(PostPart::Files(vec![self.whole_file()?])).into()))
    }

    pub(super) fn preview(&self) -> Drawn<FetchedPreview> {
        self.after_setting(TeamChange::LinkPreviews(true))?;
        let description = self.bool().then(|| self.word());
        let preview =
            Preview { url: self.word(), site: self.word(), title: self.word(), description, pixels: self.pixels() };
        Ok(FetchedPreview {
            preview,
            picture: self.bool().then(|| self.picture()),
            edited_at: self.revision(Kind::RichEdit),
        })
    }

    pub(super) fn emoji_change(&self) -> EmojiChange {
        one_of!(self;
            EmojiChange::Add(self.picture()),
            EmojiChange::AliasOfCustom(self.emoji()),
            EmojiChange::AliasOfStandard(self.emoji()),
            EmojiChange::Remove,
        )
    }

    fn reminder_plan(&self) -> ReminderPlan {
        let first = self.time();
        let repeat = Repeat { unit: RepeatUnit::Day, interval: 1, weekdays: 0, first, minute: 0, zone: self.label() };
        ReminderPlan { channel: self.bool().then(|| self.busy_channel()), repeat: self.mostly().then_some(repeat) }
    }

    /// The post of a scheduled message. That of a repeating reminder mostly names a next occurrence.
    fn scheduled_post(&self) -> Drawn<RichPost> {
        let ticket = self.ticket()?;
        let repeats = self.reference.effects.iter().any(|effect| {
            effect.at == ticket.id.0
                && matches!(&effect.action, Action::ScheduleMessage(new) if new.destination.repeat().is_some())
        });

        let mut post = self.post_with(PostPart::Scheduled(ticket));
        if self.or_odd(repeats, &[!repeats]) {
            post.with.push(PostPart::Next(self.time()));
        }
        Ok(post)
    }

    pub(super) fn destination(&self) -> Destination {
        one_of!(self;
            Destination::Conversation(self.busy_channel(), Vec::new()),
            Destination::Conversation(self.busy_channel(), self.part().into_iter().collect()),
            self.or_odd(Destination::Reminder, &[Destination::Notice, Destination::LostReminder(self.busy_channel())]),
            Destination::Planned(self.reminder_plan().into()),
        )
    }

    pub(super) fn scheduled_change(&self) -> ScheduledChange {
        let edit = ScheduledChange::Edit { text: self.bool().then(|| self.text()), due_at: self.maybe_time() };
        if self.mostly() { edit } else { ScheduledChange::Delete }
    }

    pub(super) fn ticket(&self) -> Drawn<Ticket> {
        let scheduled = self.earlier(Kind::ScheduleMessage)?;
        let revision = self.revision(Kind::ChangeScheduled).unwrap_or(scheduled.at);
        Ok(Ticket { user: scheduled.user.clone(), id: ScheduledId(self.or_odd_time(scheduled.at)), revision })
    }

    /// A waiting timer, or one that has fired. A scheduled message mostly gets its post instead.
    pub(super) fn timer(&self) -> Drawn<Timer> {
        let waiting = self.reference.read(ReadTimers { after: None }).unwrap_or_default();
        if waiting.is_empty() {
            return Err(self.action(self.pick(&[Kind::SetReach, Kind::SetReminder])).into());
        }
        if !self.mostly() {
            return Ok(*earlier!(self, FireTimer).0.timer.clone());
        }

        let Timer { due_at, task } = self.pick(&waiting);
        if matches!(task, Task::Send(..)) && self.mostly() {
            return Err(Box::new(self.scheduled_post()?.into()));
        }
        Ok(Timer { due_at: self.or_odd_time(due_at), task })
    }
}
