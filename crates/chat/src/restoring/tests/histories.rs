//! Draws histories of grants, removals, backups and restores.

use crate::request::reach::Reader;
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;
use crate::{Authorizer, accounts, request::right::Right};
use fastrand::Rng;
use std::collections::BTreeSet;

const SEEDS: u64 = 150;
const STEPS: usize = 60;
const PEOPLE: [&str; 5] = ["ada", "bob", "eve", "kim", "lea"];

/// A conversation, with the time of its creation.
type Conversation = (ChannelName, Timestamp);

struct History {
    cluster: Cluster,
    rng: Rng,
    backups: Vec<Cluster>,
    /// The tokens so far have the numbers up to this one.
    last_token: u8,
    private_channels: usize,
}

fn conversations(cluster: &Cluster) -> BTreeSet<Conversation> {
    let all = [false, true].map(|is_private| export::list(&cluster.disk, is_private).expect("reads")).concat();
    all.into_iter().map(|listed| (listed.channel.name, listed.channel.created_at)).collect()
}

fn admins(cluster: &Cluster) -> Vec<&'static str> {
    let is_admin = |name: &&str| accounts::is_admin(&Overlay::new(&cluster.disk), &user(name)).expect("reads");
    PEOPLE.into_iter().filter(is_admin).collect()
}

fn texts(cluster: &Cluster) -> Result<Found, Refusal> {
    export::query(&cluster.disk, &history("general", page(100))).expect("reads")
}

impl History {
    fn new(seed: u64) -> Self {
        let (cluster, rng) = (Cluster::team(14), Rng::with_seed(seed));
        Self { backups: vec![cluster.backup()], cluster, rng, last_token: 3, private_channels: 0 }
    }

    fn new_token(&mut self) -> Box<TokenHash> {
        self.last_token += 1;
        token(self.last_token).into()
    }

    fn draw_change(&mut self) -> (&'static str, Action) {
        let name = PEOPLE[self.rng.usize(..PEOPLE.len())];
        let person = user(name);
        let channel = self.rng.choice(conversations(&self.cluster)).expect("a channel").0;
        let action = match self.rng.u8(..12) {
            0 => AddUser { user: person, is_admin: false, link: self.new_token() }.into(),
            1 => DisableUser { user: person }.into(),
            2 => CreatePasswordLink { user: person, link: self.new_token() }.into(),
            3 => ChangeUser { user: person, change: UserChange::Admin(self.rng.bool()).into() }.into(),
            4 | 5 => CreateToken { user: person, token: self.new_token(), kind: program(Scope::All).into() }.into(),
            6 => {
                let tokens = accounts::tokens(&Overlay::new(&self.cluster.disk), &person).expect("reads");
                RevokeToken { user: person, id: self.rng.choice(tokens).map(|token| token.id).unwrap_or_default() }
                    .into()
            }
            7 => AddMemberAsOperator { channel, member: person }.into(),
            8 => return (name, RemoveMember { channel, member: person }.into()),
            9 => make_guest(name, &["general"][..self.rng.usize(..2)], None).into(),
            10 => {
                self.private_channels += 1;
                return (name, numbered_channel(self.private_channels).into());
            }
            _ => return (name, rich_post("general", "news", Vec::new()).into()),
        };
        ("operator", action)
    }

    /// The tokens, each with a conversation that it can read.
    fn readers(&self, cluster: &Cluster, conversations: &BTreeSet<Conversation>) -> BTreeSet<(u8, ChannelName)> {
        let store = Overlay::new(&cluster.disk);
        let mut readers = BTreeSet::new();
        for number in 1..=self.last_token {
            let Some(Token { user, .. }) = accounts::token(&store, &token(number)).expect("reads") else { continue };
            if Authorizer::of(&store).check((&user, Proof::Token(token(number))), Right::Read).is_ok() {
                let names = conversations.iter().map(|(name, _)| name);
                let seen = names.filter(|name| Reader::user(&user).may_see(&store, name).expect("reads"));
                readers.extend(seen.map(|name| (number, name.clone())));
            }
        }
        readers
    }

    /// Returns whether the restore had to take access from somebody who has it in the backup.
    fn check_restore(&mut self, seed: u64) -> bool {
        let backup = &self.backups[self.rng.usize(..self.backups.len())];
        let before = self.cluster.backup();
        let differences = self.cluster.restore(backup);
        assert_eq!(texts(&self.cluster), texts(backup), "seed {seed}: the messages return to the backup");

        let common = &conversations(&before) & &conversations(backup);
        let [former, newer, restored] = [backup, &before, &self.cluster].map(|state| self.readers(state, &common));
        assert_eq!(&restored - &newer, BTreeSet::new(), "seed {seed}: tokens gain access");
        if !differences.has_diverged {
            assert_eq!(&newer - &restored, BTreeSet::new(), "seed {seed}: tokens lose access");
            assert_eq!(admins(&self.cluster), admins(&before), "seed {seed}: the admins change");
        }
        !former.is_subset(&newer)
    }

    /// A restore on a fresh machine, which knows nothing but the backup.
    fn lose_everything(&mut self) {
        let at = self.cluster.at;
        self.cluster = self.backups[self.rng.usize(..self.backups.len())].backup();
        self.cluster.at = at;
    }
}

#[test]
fn nobody_gains_access_by_a_restore_and_no_admin_is_locked_out() {
    let mut restores_after_removals = 0;
    for seed in 0..SEEDS {
        let mut history = History::new(seed);
        for _ in 0..STEPS {
            match history.rng.u8(..40) {
                0..3 => history.backups.push(history.cluster.backup()),
                3..6 => restores_after_removals += usize::from(history.check_restore(seed)),
                6 => history.lose_everything(),
                _ => {
                    let (name, action) = history.draw_change();
                    let _ = history.cluster.try_it(name, Proof::Operator, action); // A refusal is a part of a history, too.
                }
            }
        }
    }
    assert!(restores_after_removals > 200, "only {restores_after_removals} restores had anything to keep");
}
