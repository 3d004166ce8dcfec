//! The people and conversations of a company. The same size always gives the same company.

use fastrand::Rng;
use lockstep_chat::ChannelName;

/// For each person: the number of channels of a kind, and the number of their members.
const PUBLIC: (usize, usize) = (20, 80);
const PRIVATE: (usize, usize) = (10, 8);
const DIRECT: usize = 30;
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

pub struct Room {
    pub key: String,
    pub kind: Kind,
    /// Sorted.
    pub members: Vec<usize>,
}

pub struct Chart {
    pub rooms: Vec<Room>,
    /// The rooms of each person.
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
    /// `people` must exceed the number of direct conversations of one person.
    pub fn of(people: usize) -> Self {
        let (mut chart, mut all) =
            (Self { rooms: Vec::new(), joined: vec![Vec::new(); people] }, Vec::from_iter(0..people));
        let mut random = Rng::with_seed(people as u64);
        chart.add(Kind::Everybody, &all);
        for (kind, (count, members)) in [(Kind::Public, PUBLIC), (Kind::Private, PRIVATE)] {
            for _ in 0..count {
                random.shuffle(&mut all);
                all.chunks(people.div_ceil((people / members).max(1))).for_each(|members| chart.add(kind, members));
            }
        }
        for place in 0..people {
            (1..=DIRECT / 2)
                .for_each(|distance| chart.add(Kind::Direct, &[all[place], all[(place + distance) % people]]));
        }
        chart
    }

    fn add(&mut self, kind: Kind, members: &[usize]) {
        let (number, mut members) = (self.rooms.len(), members.to_vec());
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
        self.rooms.push(Room { key, kind, members });
    }

    pub fn rooms_of(&self, person: usize, kind: Kind) -> Vec<usize> {
        self.joined[person].iter().copied().filter(|room| self.rooms[*room].kind == kind).collect()
    }

    /// The people in a person's sidebar.
    pub fn partners(&self, person: usize) -> impl Iterator<Item = usize> {
        let members = self.rooms_of(person, Kind::Direct).into_iter().flat_map(|room| &self.rooms[room].members);
        members.copied().filter(move |member| *member != person)
    }

    /// The conversation that a person has open.
    pub fn open_of(&self, person: usize) -> &Room {
        &self.rooms[self.joined[person][person % (1 + PUBLIC.0)]]
    }
}
