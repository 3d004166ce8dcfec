//! The people and conversations of a company. The same size always gives the same company.

use fastrand::Rng;
use lockstep_chat::ChannelName;

const PUBLIC_MEMBERS: usize = 80;
const PRIVATE_MEMBERS: usize = 8;
/// So many channels of each person change in the night, and two direct conversations.
const PUBLIC_AT_NIGHT: usize = 6;
const PRIVATE_AT_NIGHT: usize = 2;
/// A person opens one of their first channels.
const OPENED: usize = 21;
/// The number of the channel with all people.
pub const EVERYBODY: usize = 0;
const WORDS: f64 = 20_000.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Everybody,
    Public,
    Private,
    Direct,
}

pub struct Conversation {
    pub key: String,
    pub kind: Kind,
    /// Sorted.
    pub members: Vec<usize>,
    pub changes_at_night: bool,
}

pub struct Chart {
    pub conversations: Vec<Conversation>,
    /// The conversations of each person.
    pub joined: Vec<Vec<usize>>,
}

pub fn handle(person: usize) -> String {
    format!("person{person:06}")
}

/// A made-up word. As in a language, a few words are common, and most are rare.
pub fn word(random: &mut Rng) -> String {
    let mut letters = Rng::with_seed(WORDS.powf(random.f64()) as u64);
    (0..letters.usize(3..10)).map(|_| letters.lowercase()).collect()
}

/// About 100 bytes.
pub fn text(random: &mut Rng) -> String {
    Vec::from_iter((0..13).map(|_| word(random))).join(" ")
}

impl Chart {
    /// A third of a person's conversations are public, a sixth private, and half direct. `people` must exceed that half.
    pub fn of(people: usize, conversations: usize) -> Self {
        let mut chart = Self { conversations: Vec::new(), joined: vec![Vec::new(); people] };
        let mut all = Vec::from_iter(0..people);
        let mut random = Rng::with_seed(people as u64);
        chart.add(Kind::Everybody, &all, false);

        let public = (Kind::Public, conversations / 3, PUBLIC_MEMBERS, PUBLIC_AT_NIGHT);
        let private = (Kind::Private, conversations / 6, PRIVATE_MEMBERS, PRIVATE_AT_NIGHT);
        for (kind, count, size, at_night) in [public, private] {
            for round in 0..count {
                random.shuffle(&mut all);
                for members in all.chunks(people.div_ceil((people / size).max(1))) {
                    chart.add(kind, members, round < at_night);
                }
            }
        }

        for (place, person) in all.iter().enumerate() {
            for distance in 1..=conversations / 4 {
                chart.add(Kind::Direct, &[*person, all[(place + distance) % people]], distance == 1);
            }
        }
        chart
    }

    pub fn add(&mut self, kind: Kind, members: &[usize], changes_at_night: bool) {
        let number = self.conversations.len();
        let mut members = members.to_vec();
        let mut random = Rng::with_seed(number as u64);
        let digits = std::array::from_fn(|_| random.u8(..));
        let key = match kind {
            Kind::Everybody => "everybody".to_owned(),
            Kind::Public => format!("channel-{number}"),
            Kind::Private => ChannelName::of_private(digits).to_string(),
            Kind::Direct => ChannelName::of_direct(digits).to_string(),
        };
        members.sort_unstable();
        members.iter().for_each(|member| self.joined[*member].push(number));
        self.conversations.push(Conversation { key, kind, members, changes_at_night });
    }

    pub fn conversations_of(&self, person: usize, kind: Kind) -> Vec<usize> {
        self.joined[person]
            .iter()
            .copied()
            .filter(|conversation| self.conversations[*conversation].kind == kind)
            .collect()
    }

    /// The people in a person's sidebar.
    pub fn partners(&self, person: usize) -> impl Iterator<Item = usize> {
        let members = self
            .conversations_of(person, Kind::Direct)
            .into_iter()
            .flat_map(|conversation| &self.conversations[conversation].members);
        members.copied().filter(move |member| *member != person)
    }

    /// The conversation that a person has open.
    pub fn open_of(&self, person: usize) -> &Conversation {
        &self.conversations[self.joined[person][person % OPENED]]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ten_conversations_of_each_person_change_at_night_at_any_size() {
        for (people, conversations) in [(40, 60), (301, 60), (301, 600)] {
            let chart = Chart::of(people, conversations);
            for joined in &chart.joined {
                assert_eq!(joined.len(), conversations + 1);
                assert_eq!(
                    joined.iter().filter(|conversation| chart.conversations[**conversation].changes_at_night).count(),
                    10
                );
            }
        }
    }
}
