//! Random writes and searches of a small team.

use crate::store::Store;
use fastrand::Rng;
use lockstep_chat::Timestamp;
use lockstep_chat::*;

const USERS: [&str; 4] = ["ada", "bob", "eve", "kim"];
const CHANNELS: [&str; 4] = ["general", "brief", "GAAAAAAAAAAAAAAAAAAAA", "GBBBBBBBBBBBBBBBBBBBB"];
#[rustfmt::skip]
const WORDS: [&str; 28] = [
    "deploy", "Deployed", "redeploy", "Éclair", "straße", "c++", "v1.2", "?!", "部署完成", "完", "ทดสอบ", "배포를", "🎉", "*bold*",
    "`a_b`", "@ada", "@bob", "<@UADAZ9Z9Z9>", "<https://wiki.example/plan|map>", "&lt;div", "Love", "lace", "s", "(x)",
    "pneumonoultramicroscopicsilicovolcano", "pneumonoultramicroscopicsand", "Müller", "mueller",
];

pub fn user(random: &mut Rng) -> UserName {
    UserName::new(USERS[random.usize(..4)]).expect("a name")
}

pub fn channel(number: usize) -> ChannelName {
    ChannelName::new(CHANNELS[number]).expect("a name")
}

fn words(random: &mut Rng, most: usize) -> String {
    let all = (0..random.usize(1..=most))
        .flat_map(|_| [WORDS[random.usize(..WORDS.len())], [" ", " ", ""][random.usize(..3)]]);
    all.collect::<String>().trim().to_owned()
}

pub fn imported(posted_at: u64, text: &str) -> ImportedMessage {
    let (user, text) = (user(&mut Rng::with_seed(posted_at)), Text::new(text).expect("a text"));
    ImportedMessage { posted_at: Timestamp(posted_at), user, text, with: Vec::new() }
}

pub fn team() -> Store {
    let (mut store, members) = (Store::new(), USERS.map(|name| UserName::new(name).expect("a name")).to_vec());
    let mut apply = |action: Action| store.apply(vec![(UserName::operator(), action)]);
    for (number, user) in (0..).zip(members.clone()) {
        apply(AddUser { user, is_admin: true, link: TokenHash(std::array::from_fn(|_| number)).into() }.into());
    }
    apply(CloseCluster {}.into());
    for (number, name) in CHANNELS.into_iter().enumerate() {
        let (source, created_by) = (Label::new(name).expect("a label"), members[0].clone());
        let details = Details { retention_us: (number % 2 == 1).then_some(60), ..Details::default() };
        let change = ChannelChange::Retention(details.retention_us).into();
        apply(
            BeginImport {
                channel: channel(number),
                origin: Origin { source, created_by, details, members: members.clone() }.into(),
            }
            .into(),
        );
        apply(ChangeChannel { channel: channel(number), change }.into());
    }
    store
}

pub fn write(random: &mut Rng, last: Timestamp) -> (UserName, Action) {
    let (channel, member, id) = (channel(random.usize(..4)), user(random), Timestamp(last.0 - random.u64(..80)));
    let text = Text::new(&words(random, 5)).expect("a text");
    // Channels share these times, and one of them lies in the future.
    let old = imported([random.u64(1..6), 100_000 + 20 * random.u64(..4), 1 << 40][random.usize(..3)], text.as_str());
    let action = match random.u8(..24) {
        0..5 => Post { channel, text, create_channel: false }.into(),
        5..12 => {
            EditMessage { id, text: text.into(), known_edit: KnownEdit::Any, extras: ExtrasEdit::Keep.into() }.into()
        }
        12 => DeleteMessage { id }.into(),
        13 => AddMemberAsOperator { channel, member }.into(),
        14 => RemoveMember { channel, member }.into(),
        15 => ExpireAt { channel, now: last }.into(),
        16 => ChangeUser { user: member, change: UserChange::DisplayName(Label::new(&words(random, 2)).ok()).into() }
            .into(),
        17..20 => Import { channel, messages: vec![old] }.into(),
        20 => UpdateImported {
            channel,
            messages: vec![ImportedMessage { with: vec![ImportedDetail::EditedAt(last)], ..old }],
        }
        .into(),
        21 => UndoImport { channel, posted_at: [old.posted_at].into(), is_copied: false }.into(),
        _ => {
            let name = FileName::new(&format!("{}.txt", WORDS[random.usize(..5)])).expect("a name");
            let info = FileInfo { name, kind: MimeType::new("text/plain").expect("a type"), bytes: 1, pixels: None };
            let part = ImportedPart {
                posted_at: old.posted_at,
                position: 0,
                info,
                offset: 0,
                content: Packed(vec![1]),
                bytes_max: u64::MAX,
            };
            ImportFile { channel, part: part.into() }.into()
        }
    };
    (user(random), action)
}

pub fn search_for(terms: Vec<Term>, limit: u32) -> FindMessages {
    FindMessages { terms, period: Period::default(), ids: Period::default(), limit, resume: Box::default() }
}

pub fn search(random: &mut Rng, last: Timestamp) -> FindMessages {
    let phrase = |random: &mut Rng| {
        let letters = Vec::from_iter(fold(&words(random, 2)).chars());
        let from = if random.u8(..4) == 0 { random.usize(..letters.len()) } else { 0 };
        String::from_iter(&letters[from..=random.usize(from..letters.len())]).into()
    };
    let terms = (0..random.usize(1..3)).map(|place| match random.u8(..12) {
        0 => Term::From(user(random)),
        1 if place == 0 => Term::In(channel(random.usize(..4))),
        2 => [Term::HasFile, Term::HasLink][random.usize(..2)].clone(),
        3 if place > 0 => Term::Without(phrase(random)),
        4 if place > 0 => [Term::ToMe, Term::HasLink][random.usize(..2)].clone(),
        5..7 => Term::Loose(phrase(random)),
        7 => Term::Loose(["müller", "mueller", "muel", "volcano", "eploy", "velace"][random.usize(..6)].into()),
        8 => Term::AnyOf(vec![Wording::Words(phrase(random)), Wording::Loose(phrase(random))]),
        9 => Term::AnyOf(vec![Wording::FormOf { word: phrase(random), language: "en".into() }]),
        _ => Term::Words(phrase(random)),
    });
    let read = search_for(terms.collect(), [2, 20, 20][random.usize(..3)]);
    let mut bound = || (random.u8(..12) == 0).then(|| Timestamp(random.u64(99_990..last.0)));
    FindMessages {
        period: Period { before: bound(), after: bound() },
        ids: Period { before: bound(), after: bound() },
        ..read
    }
}
