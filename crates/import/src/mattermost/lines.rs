//! The first pass over an export. The lines may come in any order.

use super::damage::{DAMAGED, count_left_out, skip};
use super::records::{
    self, Channel, DirectChannel, InTeam, Info, Line, Post, User, cause, has_role, parse, whole_number,
};
use super::spool::Head;
use super::survey::{Address, Survey, required};
use crate::report::Report;
use crate::unreadable::Unreadable;
use serde_json::value::RawValue;

/// Further unknown kinds of lines are counted together.
const KINDS_MAX: usize = 100;
/// The most channels or authors that one line may bring. Each takes about 1 KiB until the import ends.
const NAMES_MAX: usize = 50_000;
const MIXED_UP: &str = "Some direct conversations have posts of people who are no members. Old releases of Mattermost leave \
    deactivated members out, which mixes their conversations. Upgrade Mattermost, and export again";
const NO_MEMBERS: &str = "direct conversation that lists no members";
const NO_READERS: &str = "direct post that lists no members, so its readers are unknown";

enum Problem {
    Damaged(String),
    Fatal(Unreadable),
}

impl From<String> for Problem {
    fn from(cause: String) -> Self {
        Self::Damaged(cause)
    }
}

fn count_unknown(kind: &str, report: &mut Report) {
    let mut kind = format!("{kind:.40}");
    if report.unknown_lines.len() >= KINDS_MAX && !report.unknown_lines.contains_key(&kind) {
        kind = "other kinds".to_owned();
    }
    *report.unknown_lines.entry(kind).or_default() += 1;
}

fn needed<'a>(field: Option<&'a RawValue>, name: &str) -> Result<&'a str, String> {
    field.map(RawValue::get).ok_or_else(|| format!("`{name}` is missing"))
}

fn lists_nobody(members: &[String]) -> bool {
    members.iter().all(String::is_empty)
}

impl Survey {
    pub fn take(&mut self, number: u64, line: &str, report: &mut Report) -> Result<(), Unreadable> {
        match self.line(number, line, report) {
            Ok(()) => Ok(()),
            Err(Problem::Damaged(cause)) => skip(line.as_bytes(), DAMAGED, &format!("line {number}: {cause}"), report),
            Err(Problem::Fatal(error)) => Err(error),
        }
    }

    fn line(&mut self, number: u64, line: &str, report: &mut Report) -> Result<(), Problem> {
        let line: Line<'_> = serde_json::from_str(line).map_err(|error| cause(&error))?;
        let kind: String = parse(needed(line.kind, "type")?)?;
        let record = |field| needed(field, &kind);

        match kind.as_str() {
            "version" => self.version(record(line.version)?, line.info.map(RawValue::get))?,
            "team" => self.team(parse(record(line.team)?)?)?,
            "channel" => self.channel(parse(record(line.channel)?)?)?,
            "user" => self.user(parse(record(line.user)?)?, false)?,
            "bot" => self.user(parse(record(line.bot)?)?, true)?,
            "direct_channel" => self.direct_channel(number, parse(record(line.direct_channel)?)?, report)?,
            "post" => self.thread(number, record(line.post)?, false, report)?,
            "direct_post" => self.thread(number, record(line.direct_post)?, true, report)?,
            "emoji" => self.emoji.push(parse(record(line.emoji)?)?),
            "role" | "scheme" => {}
            unknown => count_unknown(unknown, report),
        }
        Ok(())
    }

    fn version(&mut self, version: &str, info: Option<&str>) -> Result<(), Problem> {
        if whole_number(version)? != 1 {
            return Err(Problem::Fatal(Unreadable::Version));
        }

        let created = info.and_then(|info| parse::<Info>(info).ok()?.created.parse::<jiff::Timestamp>().ok());
        self.cover(created.and_then(|at| u64::try_from(at.as_millisecond()).ok()).unwrap_or_default());
        Ok(())
    }

    fn team(&mut self, record: records::Team) -> Result<(), String> {
        let team = self.teams.entry(required(&record.name, "name")?).or_default();
        team.title = record.display_name;
        team.is_open = record.allow_open_invite;
        Ok(())
    }

    /// Of two records for one channel, a private one counts.
    fn channel(&mut self, record: Channel) -> Result<(), String> {
        let index = self.in_team(&record.team, &record.name)?;
        self.teams.entry(record.team.to_lowercase()).or_default();
        self.cover(record.deleted_at);

        let conversation = &mut self.conversations[index];
        if conversation.record.as_ref().is_none_or(Channel::is_open) {
            conversation.header.clone_from(&record.header);
            conversation.record = Some(record);
        }
        Ok(())
    }

    fn user(&mut self, mut record: User, is_bot: bool) -> Result<(), String> {
        let person = self.person(&record.username, "username")?;
        let teams = std::mem::take(&mut record.teams);
        self.cover(record.delete_at);

        let named = &mut self.people[person];
        named.is_bot |= is_bot;
        named.is_guest |= has_role(&record.roles, "system_guest");
        named.record = Some(record);

        let mut items = teams.len();
        for team in teams {
            let team: InTeam = parse(team.get())?;
            items += team.channels.len();
            if items > NAMES_MAX {
                return Err("a user has more than 50,000 teams and channels".to_owned());
            }

            self.people[person].is_guest |= has_role(&team.roles, "team_guest");
            self.teams.entry(required(&team.name, "team")?).or_default().members.insert(person);
            for channel in &team.channels {
                let index = self.in_team(&team.name, &channel.name)?;
                self.conversations[index].viewed_ms.insert(person, channel.last_viewed_at.unwrap_or(u64::MAX));
            }
        }
        Ok(())
    }

    fn direct_channel(&mut self, line: u64, mut record: DirectChannel, report: &mut Report) -> Result<(), String> {
        record.members.extend(record.participants.iter().map(|one| one.username.clone()));
        if lists_nobody(&record.members) {
            report.lose(NO_MEMBERS, &format!("line {line}"));
            return Ok(());
        }

        let index = self.among(&record.members)?;
        self.conversations[index].header = record.header;

        for participant in record.participants {
            let person = self.person(&participant.username, "username")?;
            self.conversations[index].viewed_ms.insert(person, participant.last_viewed_at);
        }
        Ok(())
    }

    fn thread(&mut self, line: u64, json: &str, is_direct: bool, report: &mut Report) -> Result<(), Problem> {
        let first: Post = parse(json)?;
        if is_direct && lists_nobody(&first.channel_members) {
            let posts = usize::from(!first.is_notice()) + first.replies.len();
            report.events += u64::from(first.is_notice());
            report.lose_many(NO_READERS, &format!("line {line}"), posts as u64);
            count_left_out(posts, report);
            return Ok(());
        }

        let index =
            if is_direct { self.among(&first.channel_members) } else { self.in_team(&first.team, &first.channel) };
        let begun = index.map_err(Problem::Damaged);
        let begun = begun.and_then(|index| self.post(index, line, &first, json, false, report).map(|()| index));
        // `skip` counts the first post.
        let index = begun.inspect_err(|_| count_left_out(first.replies.len(), report))?;

        let people_max = self.people.len() + NAMES_MAX;
        for (done, json) in first.replies.iter().map(|reply| reply.get()).enumerate() {
            if self.people.len() > people_max {
                report.lose(DAMAGED, &format!("line {line}: a thread has more than 50,000 unknown authors"));
                count_left_out(first.replies.len() - done, report);
                break;
            }

            let reply = parse::<Post>(json).map_err(|cause| Problem::Damaged(format!("a reply: {cause}")));
            match reply.and_then(|reply| self.post(index, line, &reply, json, true, report)) {
                Ok(()) => {}
                Err(Problem::Damaged(cause)) => {
                    report.lose(DAMAGED, &format!("line {line}: {cause}"));
                    count_left_out(1, report);
                }
                Err(fatal) => return Err(fatal),
            }
        }
        Ok(())
    }

    fn post(
        &mut self,
        index: usize,
        line: u64,
        post: &Post,
        json: &str,
        is_reply: bool,
        report: &mut Report,
    ) -> Result<(), Problem> {
        self.cover(post.create_at.max(post.edit_at));
        if post.is_notice() {
            report.events += 1;
            return Ok(());
        }
        post.check_time()?;

        let head = Head { created_ms: post.create_at, author: self.person(&post.user, "user")?, line, is_reply };
        let conversation = &mut self.conversations[index];
        if let Address::Direct(members) = &conversation.address
            && !members.contains(&head.author)
            && !report.notes.iter().any(|note| note == MIXED_UP)
        {
            report.notes.push(MIXED_UP.to_owned());
        }

        conversation.posts += 1;
        conversation.newest_ms = conversation.newest_ms.max(post.create_at);
        report.read += 1;
        self.spool.add(index, head, json).map_err(|error| Problem::Fatal(Unreadable::Spool(error)))
    }
}
