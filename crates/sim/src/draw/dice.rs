//! Draws callers and single values. Sound values come from small sets, so that operations meet at the same records.
//!
//! An odd value has the right type, but is empty, extreme, reserved, repeated, or the id of something else.

use crate::access::private_channels;
use crate::plan::SECOND;
use crate::reference::{Effect, Reference};
use fastrand::Rng;
use lockstep_chat::request::right::Right;
use lockstep_chat::{
    Action, AddUser, ChannelName, CloseCluster, CreateChannel, EmailAddress, Emoji, Extras, Invalid, Label,
    OperationKind as Kind, Packed, Password, Proof, TIMESTAMP_MAX, Text, Timestamp, TokenHash, UserName,
};
use std::cell::{Cell, RefCell};

/// A value, or the operation that has to come first.
pub(super) type Drawn<T> = Result<T, Box<Action>>;

pub(super) const FILE_BYTES: u32 = 8;

pub(super) const ADMIN: &str = "u0";
const ODD_USERS: &[&str] = &["nobody", "operator", "anonymous", "webhook", "lockstep:bot", "g0", "app0", "u0", "U/~"];

pub(super) struct Dice<'a> {
    rng: RefCell<Rng>,
    pub(super) reference: &'a Reference,
    now: Timestamp,
    may_be_odd: bool,
    was_odd: Cell<bool>,
    caller: RefCell<UserName>,
}

pub(super) fn valid<T>(parsed: Result<T, Invalid>) -> T {
    parsed.expect("even an odd value fits its type")
}

impl<'a> Dice<'a> {
    pub(super) fn new(mut rng: Rng, reference: &'a Reference, now: Timestamp, may_be_odd: bool) -> Self {
        let caller = valid(UserName::new([ADMIN, ADMIN, ADMIN, "u1", "u1", "u2", "u3"][rng.usize(..7)])).into();
        Self { rng: rng.into(), reference, now, may_be_odd, was_odd: false.into(), caller }
    }

    /// An operation of this kind, or one that it needs.
    pub(super) fn action(&self, kind: Kind) -> Action {
        super::draw_of(kind)(self).unwrap_or_else(|first| *first)
    }

    /// Most operations need a cluster with accounts, accounts and channels. A few draws come before these.
    pub(super) fn set_up(&self) -> Drawn<()> {
        let has = |is_step: &dyn Fn(&Action) -> bool| self.reference.effects.iter().any(|one| is_step(&one.action));
        let mut missing: Vec<Action> = Vec::new();
        if !has(&|action| action.kind() == Kind::CloseCluster) {
            missing.push(CloseCluster {}.into());
        }
        for name in [ADMIN, "u1", "u2"] {
            if !has(&|action| matches!(action, Action::AddUser(added) if added.user.as_str() == name)) {
                let user = valid(UserName::new(name));
                missing.push(AddUser { user, is_admin: name == ADMIN, link: self.hash().into() }.into());
            }
        }
        for name in ["c0", "c1"] {
            if !has(&|action| matches!(action, Action::CreateChannel(made) if made.channel.as_str() == name)) {
                missing.push(CreateChannel { channel: valid(ChannelName::new(name)) }.into());
            }
        }

        if missing.is_empty() || !self.mostly() {
            return Ok(());
        }
        self.act_as(&UserName::operator());
        Err(self.pick(&missing).into())
    }

    pub(super) fn act_as(&self, user: &UserName) {
        self.caller.replace(user.clone());
    }

    /// Mostly a caller who has the right.
    pub(super) fn caller_of(&self, action: &Action) -> (UserName, Proof) {
        let user = self.caller.borrow().clone();
        if self.is_odd() && self.bool() {
            return (self.user(), self.pick(&[Proof::Claimed, Proof::Gateway, Proof::Operator]));
        }
        match action.right() {
            Right::Link(hash) | Right::Token(hash) => (user, Proof::Token(*hash)),
            _ if matches!(action.kind(), Kind::ReportAlert | Kind::ReportAlertFrom | Kind::FireAlertTimer) => {
                (UserName::own_bot(), Proof::Operator)
            }
            _ if user == UserName::operator() || action.kind() == Kind::UseJoinLink => (user, Proof::Operator),
            Right::Operator => (UserName::operator(), Proof::Operator),
            Right::Admin if self.below(3) == 0 => (UserName::operator(), Proof::Operator),
            Right::Admin if self.mostly() => (valid(UserName::new(ADMIN)), Proof::Gateway),
            _ => (user, Proof::Gateway),
        }
    }

    /// One of the last fitting operations that took effect. Its caller mostly goes on.
    pub(super) fn recent(&self, fits: &dyn Fn(&Action) -> bool) -> Option<&'a Effect> {
        let fitting = self.reference.effects.iter().rev().filter(|effect| fits(&effect.action));
        let effect = fitting.take(self.pick(&[1, 1, 2, 3])).last()?;
        if self.mostly() {
            self.act_as(&effect.user);
        }
        Some(effect)
    }

    pub(super) fn earlier(&self, kind: Kind) -> Drawn<&'a Effect> {
        self.recent(&|action| action.kind() == kind).ok_or_else(|| self.action(kind).into())
    }

    /// The timestamp of exactly this operation.
    pub(super) fn after(&self, needed: Action) -> Drawn<Timestamp> {
        let effect = self.reference.effects.iter().rfind(|effect| effect.action == needed);
        Ok(self.or_odd_time(effect.ok_or(needed)?.at))
    }

    pub(super) fn id_of(&self, kind: Kind) -> Drawn<Timestamp> {
        Ok(self.or_odd_time(self.earlier(kind)?.at))
    }

    /// For an operation that replaces a record, or writes the first one.
    pub(super) fn revision(&self, kind: Kind) -> Option<Timestamp> {
        let effect = self.recent(&|action| action.kind() == kind)?;
        self.bool().then(|| self.or_odd_time(effect.at))
    }

    pub(super) fn message(&self) -> Drawn<Timestamp> {
        let effect = self.recent(&|action| matches!(action.kind(), Kind::Post | Kind::RichPost | Kind::Import));
        Ok(self.or_odd_time(effect.ok_or_else(|| self.action(Kind::Post))?.at))
    }

    pub(super) fn below(&self, end: usize) -> usize {
        self.rng.borrow_mut().usize(..end)
    }

    pub(super) fn bool(&self) -> bool {
        self.below(2) == 0
    }

    pub(super) fn mostly(&self) -> bool {
        self.below(5) > 0
    }

    pub(super) fn pick<T: Clone>(&self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }

    /// Decides about one value. Most values of an odd operation are sound, so that it passes its first checks.
    fn is_odd(&self) -> bool {
        let is_odd = self.may_be_odd && self.below(3) == 0;
        self.was_odd.set(self.was_odd() || is_odd);
        is_odd
    }

    pub(super) fn was_odd(&self) -> bool {
        self.was_odd.get()
    }

    pub(super) fn or_odd<T: Clone>(&self, sound: T, odd: &[T]) -> T {
        if self.is_odd() { self.pick(odd) } else { sound }
    }

    fn str<'s>(&self, sound: &[&'s str], odd: &[&'s str]) -> &'s str {
        self.or_odd(self.pick(sound), odd)
    }

    pub(super) fn list<T>(&self, draw: fn(&Self) -> T) -> Vec<T> {
        let mut all = Vec::new();
        for _ in 0..self.or_odd(1 + self.below(2), &[0, 0, 6, 26]) {
            all.push(draw(self));
        }
        all
    }

    pub(super) fn u32(&self, sound: u32) -> u32 {
        self.or_odd(sound, &[0, sound + 1, u32::MAX])
    }

    pub(super) fn u64(&self, sound: u64) -> u64 {
        self.or_odd(sound, &[0, sound + 1, u64::MAX])
    }

    pub(super) fn or_odd_time(&self, sound: Timestamp) -> Timestamp {
        let effects = &self.reference.effects;
        let other = effects.get(self.below(effects.len() + 1)).map_or(self.now, |effect| effect.at);
        self.or_odd(sound, &[other, other, Timestamp(0), TIMESTAMP_MAX, Timestamp(u64::MAX)])
    }

    /// The gateway's reading of the team's clock.
    pub(super) fn clock(&self) -> Timestamp {
        self.or_odd_time(self.now)
    }

    /// A time that has passed, that passes during the run, or that lies after it.
    pub(super) fn time(&self) -> Timestamp {
        self.or_odd_time(Timestamp(self.now.0 - SECOND + self.pick(&[0, 2, 5, 86_400, 86_400]) * SECOND))
    }

    pub(super) fn maybe_time(&self) -> Option<Timestamp> {
        self.mostly().then(|| self.time())
    }

    /// The time of an imported message.
    pub(super) fn old_time(&self) -> Timestamp {
        self.or_odd_time(Timestamp(self.pick(&[1, 2, 3]) * SECOND))
    }

    pub(super) fn handle(&self, sound: &[&str]) -> UserName {
        valid(UserName::new(self.str(sound, ODD_USERS)))
    }

    pub(super) fn user(&self) -> UserName {
        self.handle(&[ADMIN, "u1", "u1", "u1", "u2", "u2", "u3", "u3"])
    }

    pub(super) fn users(&self) -> Vec<UserName> {
        self.list(Self::user)
    }

    /// A user whom `set_up` does not add.
    pub(super) fn newcomer(&self) -> UserName {
        self.handle(&["u3", "u3", "u4"])
    }

    /// Mostly the caller.
    pub(super) fn owner(&self) -> UserName {
        if self.mostly() { self.handle(&[self.caller.borrow().as_str()]) } else { self.user() }
    }

    pub(super) fn or_odd_channel(&self, sound: &ChannelName) -> ChannelName {
        if !self.is_odd() {
            return sound.clone();
        }
        let [private, direct] = private_channels();
        let other = valid(ChannelName::new(self.pick(&["missing", "renamed", "imported", "c0"])));
        self.pick(&[private, direct, ChannelName::accounts(), other.clone(), other])
    }

    pub(super) fn channel_among(&self, sound: &[&str]) -> ChannelName {
        self.or_odd_channel(&valid(ChannelName::new(self.pick(sound))))
    }

    pub(super) fn public_channel(&self) -> ChannelName {
        self.channel_among(&["c0", "c1", "c1"])
    }

    pub(super) fn channel(&self) -> ChannelName {
        if self.mostly() { self.public_channel() } else { self.or_odd_channel(&private_channels()[0]) }
    }

    pub(super) fn channels(&self) -> Vec<ChannelName> {
        self.list(Self::channel)
    }

    /// A conversation for posts. `c1` gets none, so that it can be removed and restored.
    pub(super) fn busy_channel(&self) -> ChannelName {
        if self.mostly() { self.channel_among(&["c0"]) } else { self.pick(&private_channels()) }
    }

    pub(super) fn word(&self) -> String {
        self.str(&["a", "b"], &["", "\0", "İß\u{202e}", &"é".repeat(300)]).to_owned()
    }

    pub(super) fn label(&self) -> Label {
        valid(Label::new(self.str(&["plans", "text"], &[" ", "PLANS", &"İ".repeat(80)])))
    }

    pub(super) fn title(&self) -> Option<Label> {
        self.mostly().then(|| self.label())
    }

    pub(super) fn text(&self) -> Text {
        let sound = ["text", "text", "text @u1 @g0", "text @channel", "text https://example.org"];
        valid(Text::new(self.str(&sound, &[" ", "\0", "@ @nobody @here ``` <@", &"🦀".repeat(1_100)])))
    }

    pub(super) fn extras(&self) -> Extras {
        valid(Extras::new(self.str(&[r#"{"n":1}"#, r#"{"blocks":[]}"#], &["{}", r#"{"blocks":1,"blocks":2}"#, "{]}"])))
    }

    pub(super) fn emoji(&self) -> Emoji {
        valid(Emoji::new(self.str(&["tada", "party"], &["+", "tada::skin-tone-3", "了解", &"x".repeat(80)])))
    }

    pub(super) fn address(&self) -> EmailAddress {
        valid(EmailAddress::new(self.str(&["a@example.org", "b@example.org"], &["A@EXAMPLE.ORG", "~@x"])))
    }

    pub(super) fn password(&self) -> Password {
        valid(Password::new(self.str(&["$argon2id$a"], &["$argon2"])))
    }

    /// Never odd: gateways draw their secrets, so no two are equal.
    pub(super) fn hash(&self) -> TokenHash {
        let mut hash = [0; 32];
        self.rng.borrow_mut().fill(&mut hash);
        TokenHash(hash)
    }

    pub(super) fn bytes(&self, sound: usize) -> Packed {
        Packed(vec![7; self.or_odd(sound, &[0, 1, 2_000])])
    }

    pub(super) fn content(&self) -> Packed {
        self.bytes(FILE_BYTES as usize)
    }
}
