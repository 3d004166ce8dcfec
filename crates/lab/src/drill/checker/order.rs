//! Derives the edges of the graph from the answers.
//!
//! A page comes after its newest post, and before the next post that it would have shown. A read of a flag comes after
//! the version that it shows, and before the next one. If a long read fits several versions, all possible ones are
//! tried.
//!
//! `contents.rs` checks the contents of answers, and `graph.rs` checks the edges against real time.

use super::super::history::{Answer, Client, ClientRequest, End, Flag, Id, Operation, Page, Shown};
use super::contents::Posts;
use super::explain;
use super::flags::{Register, Registers};
use super::graph::{Bounds, Conflict, Graph, Reason};
use super::violation::{Broken, Violation, flag_name, id_text, post_name};

type Checked = Result<(), Box<Violation>>;

/// A flag of which an answer may have seen several versions.
#[derive(Clone, Debug)]
struct Open {
    read: usize,
    message: Id,
    flag: Flag,
    versions: Vec<usize>,
}

struct Order<'a> {
    calls: &'a [ClientRequest],
    posts: &'a Posts,
    flags: &'a Registers,
    graph: Graph<'a>,
    open: Vec<Open>,
}

/// Finds an order that explains all answers. Returns the number of choices.
pub fn check(calls: &[ClientRequest], posts: &Posts, flags: &Registers) -> Result<usize, Box<Violation>> {
    let mut order = Order { calls, posts, flags, graph: Graph::new(calls), open: Vec::new() };
    for pair in posts.all.windows(2) {
        order.graph.add(pair[0].call, pair[1].call, Reason::LowerId);
    }
    for (place, call) in calls.iter().enumerate() {
        order.call(place, call)?;
    }
    let Order { mut graph, open, .. } = order;
    let choices = open.len();
    solve(flags, &mut graph, open).map_err(|conflict| Box::new(explain::conflict(calls, &conflict)))?;
    Ok(choices)
}

impl Order<'_> {
    fn call(&mut self, place: usize, call: &ClientRequest) -> Checked {
        match call.operation {
            Operation::Star { message, .. } | Operation::React { message, .. } | Operation::Edit { message, .. }
                if !matches!(call.end, End::Refused { .. }) =>
            {
                self.about_one(place, message, call, true)
            }
            Operation::Message { message } => self.about_one(place, message, call, false),
            Operation::History(page) => match call.answer() {
                Some(Answer::Page(shown)) => self.history(place, page, shown),
                Some(Answer::Message(_) | Answer::NotFound | Answer::Unreadable) | None => Ok(()),
            },
            Operation::Stars { channel, of, limit } => match call.answer() {
                Some(Answer::Page(shown)) => self.starred(place, (channel, of, limit), shown),
                Some(Answer::Message(_) | Answer::NotFound | Answer::Unreadable) | None => Ok(()),
            },
            Operation::Post { .. } | Operation::Star { .. } | Operation::React { .. } | Operation::Edit { .. } => {
                Ok(())
            }
        }
    }

    /// Adds the edges for a call that names one message.
    fn about_one(&mut self, place: usize, message: Id, call: &ClientRequest, is_write: bool) -> Checked {
        let post = self.posts.place(message).map(|post| self.posts.all[post].call);
        match (call.answer(), post) {
            (Some(Answer::NotFound), Some(post)) => self.graph.add(place, post, Reason::Misses(message)),
            (Some(Answer::Message(shown)), Some(post)) => {
                let reason = if is_write { Reason::NeedsPost(message) } else { Reason::Shows(message) };
                self.graph.add(post, place, reason);
                let own = call.operation.flag(call.client).map(|(_, flag, _)| flag);
                // The answer to a repeated write shows the other stars as they were then. It shows the text and the
                // reactions as they are now.
                let is_repeated = is_write && call.tries > 1;
                self.flags_on(place, shown, |flag| Some(flag) == own || (is_repeated && !flag.is_star()))?;
            }
            (None, Some(post)) if is_write => self.graph.add(post, place, Reason::NeedsPost(message)),
            (Some(Answer::NotFound | Answer::Message(_) | Answer::Page(_) | Answer::Unreadable) | None, _) => {}
        }
        Ok(())
    }

    fn history(&mut self, place: usize, page: Page, shown: &[Shown]) -> Checked {
        in_order(place, page.ascending, page.limit, shown)?;
        let all = self.posts.channel(page.channel);
        let id_at = |at: usize| self.posts.all[all[at]].id;
        let first = page.after.map_or(0, |after| all.partition_point(|post| self.posts.all[*post].id <= after));
        let (oldest, newest) = bounds(page.ascending, shown);
        self.of_this_channel(place, page.channel, shown)?;
        if let (Some(oldest), Some(after)) = (oldest, page.after)
            && oldest <= after
        {
            return broken(
                Broken::Page,
                format!("a page after {} shows {}", id_text(after), id_text(oldest)),
                &[place],
            );
        }
        // The number of the channel's posts that must have existed.
        let there = newest.map_or(0, |newest| all.partition_point(|post| self.posts.all[*post].id <= newest));
        let expected = if shown.is_empty() {
            0..0
        } else if page.ascending {
            first..there
        } else {
            first.max(there.saturating_sub(page.limit))..there
        };
        let mut ids: Vec<_> = shown.iter().map(|message| message.id).collect();
        ids.sort_unstable();
        if let Some(missed) = expected.clone().map(id_at).find(|id| ids.binary_search(id).is_err()) {
            return Err(Box::new(self.gap(place, missed, shown)));
        }
        if !shown.is_empty()
            && let Some(newest) = there.checked_sub(1)
        {
            self.graph.add(self.posts.all[all[newest]].call, place, Reason::Shows(id_at(newest)));
        }
        let is_full = page.ascending && shown.len() == page.limit;
        let next = if shown.is_empty() { first } else { there };
        if next < all.len() && !is_full {
            self.graph.add(place, self.posts.all[all[next]].call, Reason::Misses(id_at(next)));
        }
        shown.iter().try_for_each(|message| self.flags_on(place, message, |_| false))
    }

    /// Checks a page of the newest starred messages. A message that it skips must have had no matching star.
    fn starred(&mut self, place: usize, asked: (u32, Option<Client>, usize), shown: &[Shown]) -> Checked {
        let (channel, of, limit) = asked;
        let is_asked_for = |flag: Flag| of.map_or(flag.is_star(), |user| flag == Flag::Star(user));
        in_order(place, false, limit, shown)?;
        self.of_this_channel(place, channel, shown)?;
        for message in shown {
            if !message.flags.iter().copied().any(is_asked_for) {
                let text = format!("{} is shown as starred and has no such star", id_text(message.id));
                return broken(Broken::Page, text, &[place]);
            }
            if let Some(post) = self.posts.place(message.id) {
                self.graph.add(self.posts.all[post].call, place, Reason::Shows(message.id));
            }
            self.flags_on(place, message, |_| false)?;
        }
        let all = self.posts.channel(channel);
        let oldest = if shown.len() == limit { shown.last().map(|message| message.id) } else { None };
        let first = oldest.map_or(0, |oldest| all.partition_point(|post| self.posts.all[*post].id <= oldest));
        let ids: std::collections::BTreeSet<_> = shown.iter().map(|message| message.id).collect();
        let left_out: Vec<_> = all[first..].iter().map(|post| self.posts.all[*post].id).collect();
        for message in left_out.into_iter().filter(|id| !ids.contains(id)) {
            for (flag, _) in self.flags.of(message).filter(|(flag, _)| is_asked_for(*flag)) {
                self.flag(place, message, flag, false)?;
            }
        }
        Ok(())
    }

    fn of_this_channel(&self, place: usize, channel: u32, shown: &[Shown]) -> Checked {
        match shown.iter().find(|message| message.channel != Some(channel)) {
            Some(other) => {
                let text =
                    format!("{} of channel {:?} is shown in channel {channel}", id_text(other.id), other.channel);
                broken(Broken::OtherChannel, text, &[place])
            }
            None => Ok(()),
        }
    }

    fn gap(&self, place: usize, missed: Id, shown: &[Shown]) -> Violation {
        let post = self.posts.place(missed).map(|post| self.posts.all[post]);
        let name = post.map_or_else(String::new, |post| post_name(post.post));
        let newest = shown.iter().map(|message| message.id).max().unwrap_or_default();
        let newest_call = self.posts.place(newest).map(|post| self.posts.all[post].call);
        let calls: Vec<_> = post.map(|post| post.call).into_iter().chain(newest_call).chain([place]).collect();
        let is_lost = !explain::is_shown_later(self.calls, missed, self.calls[place].called);
        let what = if is_lost { ", and no later answer shows it" } else { "" };
        let text = format!("{name} ({}) is left out before {}{what}", id_text(missed), id_text(newest));
        Violation::new(if is_lost { Broken::Lost } else { Broken::Gap }, text, &calls)
    }

    /// Checks the flags of a message, except those that `is_left_out` selects.
    fn flags_on(&mut self, place: usize, shown: &Shown, is_left_out: impl Fn(Flag) -> bool) -> Checked {
        let flags = self.flags;
        if let Some(flag) = shown.flags.iter().find(|flag| flags.get(shown.id, **flag).is_none()) {
            let text = format!("{} is shown, and nobody set it", flag_name(shown.id, *flag));
            return broken(Broken::FlagStrange, text, &[place]);
        }
        for (flag, _) in flags.of(shown.id).filter(|(flag, _)| !is_left_out(*flag)) {
            self.flag(place, shown.id, flag, shown.flags.contains(&flag))?;
        }
        Ok(())
    }

    /// Records that `read` saw this flag as present (`on`) or absent.
    fn flag(&mut self, read: usize, message: Id, flag: Flag, on: bool) -> Checked {
        let Some(register) = self.flags.get(message, flag) else { return Ok(()) };
        let (called, returned) = (self.calls[read].called, self.calls[read].returned());
        let versions = register.candidates(self.calls, on, called, returned);
        match versions[..] {
            [] => Err(Box::new(explain::no_version(self.calls, register, (read, message, flag), on))),
            [version] => {
                see(&mut self.graph, register, read, message, version);
                Ok(())
            }
            [..] => {
                self.open.push(Open { read, message, flag, versions });
                Ok(())
            }
        }
    }
}

fn broken(broken: Broken, text: String, calls: &[usize]) -> Checked {
    Err(Box::new(Violation::new(broken, text, calls)))
}

fn in_order(place: usize, ascending: bool, limit: usize, shown: &[Shown]) -> Checked {
    let wrong = |pair: &&[Shown]| (pair[0].id >= pair[1].id) == ascending || pair[0].id == pair[1].id;
    if let Some(pair) = shown.windows(2).find(wrong) {
        let text = format!("{} is shown after {}", id_text(pair[1].id), id_text(pair[0].id));
        return broken(Broken::Page, text, &[place]);
    }
    if shown.len() > limit {
        return broken(Broken::Page, format!("{} messages were asked for, {} shown", limit, shown.len()), &[place]);
    }
    Ok(())
}

/// The oldest and the newest message of a page.
fn bounds(ascending: bool, shown: &[Shown]) -> (Option<Id>, Option<Id>) {
    let (first, last) = (shown.first().map(|message| message.id), shown.last().map(|message| message.id));
    if ascending { (first, last) } else { (last, first) }
}

/// Places `read` between this version of a flag and the next one.
fn see(graph: &mut Graph<'_>, register: &Register, read: usize, message: Id, version: usize) {
    if let Some((written, _)) = version.checked_sub(1).map(|place| register.writes[place]) {
        graph.add(written, read, Reason::SawFlag(message));
    }
    if let Some((next, _)) = register.writes.get(version) {
        graph.add(read, *next, Reason::BeforeFlag(message));
    }
}

/// Searches, with backtracking, for versions in `open` that allow an order.
fn solve(flags: &Registers, graph: &mut Graph<'_>, open: Vec<Open>) -> Result<(), Conflict> {
    let open = narrow_all(flags, graph, open)?;
    let Some((first, rest)) = open.split_first() else { return Ok(()) };
    let mark = graph.len();
    // Usually any choice works.
    for Open { read, message, flag, versions } in &open {
        let Some(register) = flags.get(*message, *flag) else { continue };
        see(graph, register, *read, *message, versions[0]);
    }
    if graph.schedule().is_ok() {
        return Ok(());
    }
    let mut why = None;
    for version in &first.versions {
        graph.truncate(mark);
        let Some(register) = flags.get(first.message, first.flag) else { continue };
        see(graph, register, first.read, first.message, *version);
        match solve(flags, graph, rest.to_vec()) {
            Ok(()) => return Ok(()),
            Err(conflict) => why = why.or(Some(conflict)),
        }
    }
    Err(why.unwrap_or(Conflict::NoVersion { read: first.read, message: first.message, flag: first.flag }))
}

/// Removes versions that time and the edges forbid, until nothing changes. A choice with one version left becomes
/// edges.
fn narrow_all(flags: &Registers, graph: &mut Graph<'_>, mut open: Vec<Open>) -> Result<Vec<Open>, Conflict> {
    loop {
        let bounds = graph.schedule()?;
        let before = open.len();
        let mut still = Vec::new();
        for mut one in open {
            let Some(register) = flags.get(one.message, one.flag) else { continue };
            one.versions.retain(|version| fits(&bounds, register, one.read, *version));
            match one.versions[..] {
                [] => return Err(Conflict::NoVersion { read: one.read, message: one.message, flag: one.flag }),
                [version] => see(graph, register, one.read, one.message, version),
                [..] => still.push(one),
            }
        }
        open = still;
        if open.len() == before {
            return Ok(open);
        }
    }
}

fn fits(bounds: &Bounds, register: &Register, read: usize, version: usize) -> bool {
    let written = version.checked_sub(1).map(|place| register.writes[place].0);
    let next = register.writes.get(version).map(|(call, _)| *call);
    written.is_none_or(|written| bounds.earliest[written] < bounds.latest[read])
        && next.is_none_or(|next| bounds.earliest[read] < bounds.latest[next])
}
