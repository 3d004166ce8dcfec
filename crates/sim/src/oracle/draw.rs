//! Random operations that the oracle has a model of. `access.rs`, `later.rs` and `answers.rs` draw further ones.

use fastrand::Rng;
use lockstep_chat::{
    Action, AddPart, BeginFile, Caller, ChangeChannel, ChangeStar, ChannelAttribute, ChannelChange, ChannelName,
    CreateChannel, DeleteMessage, EditMessage, Emoji, Expire, ExpireAt, Extras, ExtrasEdit, FileId, FileInfo, FileName,
    FollowThread, KnownEdit, Level, Manifest, Mark, MarkItems, MarkRead, MarkThreadRead, MimeType, Packed,
    PositionMove, Post, PostPart, Proof, Purpose, React, RemoveChannel, RichPost, SealFile, SetChannelAttribute,
    SetLevel, Star, StorePositions, TIMESTAMP_MAX, Text, Timestamp, Unstar, UserName,
};

/// The objects that a random operation may refer to.
pub struct Targets<'a> {
    /// A channel, which may be missing.
    pub channel: ChannelName,
    /// Draws a message, which may be missing.
    pub message: &'a dyn Fn(&mut Rng) -> Timestamp,
    /// The channel of an existing message.
    pub channel_of: &'a dyn Fn(Timestamp) -> Option<ChannelName>,
    pub file: &'a dyn Fn(&mut Rng) -> Option<DrawnFile>,
}

/// An upload.
pub struct DrawnFile {
    pub id: FileId,
    pub channel: ChannelName,
    /// Bytes stored so far.
    pub received: u32,
    /// Bytes still missing.
    pub rest: u32,
}

type Draw = fn(&mut Rng, &Targets<'_>) -> Option<Action>;

macro_rules! draws {
    ($($operation:ident: $frequency:literal => $draw:expr,)*) => {
        /// The relative frequency and the generator of each operation.
        const DRAWS: &[(u8, Draw)] = &[$(($frequency, $draw)),*];
    };
}

// A change of this list, even of its order, changes the run of every seed.
draws! {
    Post: 6 => |rng, targets| post(rng, targets).map(Action::Post),
    Star: 2 => |rng, targets| Some(Star { id: (targets.message)(rng) }.into()),
    Unstar: 1 => |rng, targets| Some(Unstar { id: (targets.message)(rng) }.into()),
    CreateChannel: 1 => |_, targets| Some(CreateChannel { channel: targets.channel.clone() }.into()),
    RemoveChannel: 1 => |_, targets| Some(RemoveChannel { channel: targets.channel.clone() }.into()),
    RichPost: 6 => rich_post,
    ChangeChannel: 1 => change_channel,
    EditMessage: 2 => edit_message,
    DeleteMessage: 1 => |rng, targets| Some(DeleteMessage { id: (targets.message)(rng) }.into()),
    React: 2 => react,
    MarkRead: 2 => |rng, targets| {
        Some(MarkRead { channel: targets.channel.clone(), id: (targets.message)(rng) }.into())
    },
    BeginFile: 1 => begin_file,
    AddPart: 2 => add_part,
    Expire: 1 => |_, targets| Some(Expire { channel: targets.channel.clone() }.into()),
    ChangeStar: 1 => |rng, targets| Some(ChangeStar { id: (targets.message)(rng), on: rng.bool() }.into()),
    ExpireAt: 1 => |rng, targets| {
        let now = if rng.bool() { (targets.message)(rng) } else { TIMESTAMP_MAX };
        Some(ExpireAt { channel: targets.channel.clone(), now }.into())
    },
    SetChannelAttribute: 1 => set_purpose,
    MarkThreadRead: 2 => |rng, targets| {
        let thread = (targets.message)(rng);
        Some(MarkThreadRead { thread, id: if rng.bool() { thread } else { (targets.message)(rng) } }.into())
    },
    FollowThread: 1 => |rng, targets| {
        Some(FollowThread { thread: (targets.message)(rng), is_followed: rng.bool() }.into())
    },
    SetLevel: 1 => |rng, targets| {
        let level = [Level::Mentions, Level::All, Level::Mute, Level::AllWithReplies][rng.usize(0..4)];
        Some(SetLevel { channel: targets.channel.clone(), level }.into())
    },
    MarkItems: 1 => |rng, targets| {
        let ids = (0..rng.u8(1..3)).map(|_| (targets.message)(rng)).collect();
        Some(MarkItems { ids, mark: Mark::Done, is_on: rng.u8(0..3) > 0 }.into())
    },
    SealFile: 3 => seal_file,
}

impl Targets<'_> {
    pub fn draw(&self, rng: &mut Rng) -> Option<Action> {
        let dice = rng.u8(0..DRAWS.iter().map(|(frequency, _)| frequency).sum());
        let mut faces = DRAWS.iter().flat_map(|(frequency, draw)| std::iter::repeat_n(draw, usize::from(*frequency)));
        match faces.nth(dice.into())?(rng, self)? {
            Action::MarkRead(_) if rng.u8(0..4) > 0 => store_positions(rng, self),
            action => Some(action),
        }
    }
}

/// The moves may repeat a position, and may name a conversation that their reader cannot see.
fn store_positions(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let mut moves = Vec::new();
    for _ in 0..rng.u8(1..6) {
        let user = UserName::new(["u0", "u1", "u2"][rng.usize(0..3)]).ok()?;
        let id = if rng.u8(0..8) == 0 { TIMESTAMP_MAX } else { (targets.message)(rng) };
        let channel = (targets.channel_of)(id).unwrap_or_else(|| targets.channel.clone());
        moves.push(PositionMove { reader: Caller { user, proof: Proof::Gateway }, channel, id });
    }
    Some(StorePositions { moves }.into())
}

fn rich_post(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let mut post = Box::new(post(rng, targets)?);
    let with = match rng.u8(0..6) {
        0 => PostPart::Extras(Extras::new(&format!(r#"{{"n":{}}}"#, rng.u32(..))).ok()?),
        1 => {
            let file = (targets.file)(rng)?;
            post.channel = file.channel;
            PostPart::Files(vec![file.id])
        }
        _ if rng.u8(0..3) == 0 => PostPart::PostedAt(Timestamp(rng.u64(..1 << 50))),
        _ => {
            let to = (targets.message)(rng);
            post.channel = (targets.channel_of)(to).unwrap_or(post.channel);
            PostPart::Reply { to, is_shown: rng.u8(0..4) == 0 }
        }
    };
    Some(RichPost { post, with: vec![with] }.into())
}

fn post(rng: &mut Rng, targets: &Targets<'_>) -> Option<Post> {
    let text = Text::new(&format!("text {}{}", rng.u32(..), call(rng))).ok()?;
    Some(Post { channel: targets.channel.clone(), text, create_channel: rng.u8(0..8) > 0 })
}

/// The end of a text.
fn call(rng: &mut Rng) -> &'static str {
    [" @u1", " @u1", " @u2 @u1", " @channel"].get(rng.usize(0..9)).copied().unwrap_or_default()
}

fn change_channel(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let retention_us = (rng.u8(0..4) > 0).then(|| rng.u64(0..2_000_000));
    Some(
        ChangeChannel { channel: targets.channel.clone(), change: ChannelChange::Retention(retention_us).into() }
            .into(),
    )
}

fn set_purpose(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let purpose = ["plans", "lunch", ""][rng.usize(0..3)];
    let attribute = ChannelAttribute::Purpose(Purpose::new(purpose).ok()).into();
    Some(SetChannelAttribute { channel: targets.channel.clone(), attribute }.into())
}

fn edit_message(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let text = Text::new(&format!("edit {}{}", rng.u32(..), call(rng))).ok()?.into();
    let known_edit = if rng.u8(0..4) == 0 { KnownEdit::Never } else { KnownEdit::Any };
    let extras = match rng.u8(0..8) {
        0 => ExtrasEdit::Set(Extras::new(&format!(r#"{{"edit":{}}}"#, rng.u32(..))).ok()?),
        1 => ExtrasEdit::Remove,
        _ => ExtrasEdit::Keep,
    };
    Some(EditMessage { id: (targets.message)(rng), text, known_edit, extras: extras.into() }.into())
}

fn react(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let name = Emoji::new(["tada", "+1", "eyes"][rng.usize(0..3)]).ok()?;
    Some(
        React { id: (targets.message)(rng), name, on: rng.u8(0..3) > 0, refuse_if_unchanged: rng.u8(0..4) == 0 }.into(),
    )
}

fn begin_file(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let name = FileName::new("plan.pdf").ok()?;
    let kind = MimeType::new("application/pdf").ok()?;
    let info = FileInfo { name, kind, bytes: rng.u32(1..20), pixels: None };
    let bytes_max = if rng.u8(0..8) == 0 { 30 } else { 1_000 };
    Some(BeginFile { channel: targets.channel.clone(), info: info.into(), bytes_max }.into())
}

fn add_part(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let DrawnFile { id, received, rest, .. } = (targets.file)(rng)?;
    let bytes = if rng.bool() { rest } else { rng.u32(1..=rest.max(1)) };
    let part = (0..bytes).map(|_| rng.u8(..)).collect();
    let offset = if rng.u8(0..8) == 0 { 0 } else { received };
    Some(AddPart { id, offset, part: Packed(part).into() }.into())
}

/// The caller adds the holders. Two drawn contents of one file may differ.
fn seal_file(rng: &mut Rng, targets: &Targets<'_>) -> Option<Action> {
    let DrawnFile { id, received, rest, .. } = (targets.file)(rng)?;
    let manifest = Manifest::of(id, &vec![rng.u8(0..2); (received + rest) as usize]).into();
    Some(SealFile { manifest, holders: Box::default(), is_operator: rng.bool() }.into())
}
