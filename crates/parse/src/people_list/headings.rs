//! Tells what a heading means. Headings are compared without case, accents, blanks and punctuation.

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Heading {
    /// The full name, or the other part if the table has a column for one part only: `Name;Vorname`.
    Name,
    FullName,
    /// Often a nickname, so the other names go first.
    DisplayName,
    GivenName,
    FamilyName,
    Handle,
    Address,
    /// The person's second or private address.
    SecondAddress,
    /// Holds the person's address in some tables, and a street or an id in others.
    MaybeAddress,
    /// Holds the address of somebody else, or a remark.
    Foreign,
    Status,
    /// Tells members from guests.
    Kind,
    Enabled,
    Disabled,
    Unknown,
}

const KNOWN: [(Heading, &str); 11] = [
    (Heading::Name, "name names nom nombre nome naam namn navn 名前"),
    (
        Heading::FullName,
        "fullname realname person employee employeename contactname membername mitarbeiter \
    vollstandigername vorundnachname nomcomplet nomprenom prenomnom nometprenom prenometnom \
    nombrecompleto nomecompleto 氏名 姓名",
    ),
    (Heading::DisplayName, "displayname anzeigename nomdaffichage nomaffiche"),
    (Heading::GivenName, "firstname first givenname forename vorname prenom voornaam fornamn imie 名"),
    (
        Heading::FamilyName,
        "lastname last familyname surname nachname familienname nomdefamille apellido apellidos \
    cognome sobrenome achternaam efternamn nazwisko 姓",
    ),
    (Heading::Handle, "username handle benutzername nomdutilisateur"),
    (
        Heading::MaybeAddress,
        "address adresse login userprincipalname upn benutzerprinzipalname \
    nomdutilisateurprincipal",
    ),
    (Heading::Status, "status accountstatus userstatus employmentstatus kontostatus statut etat"),
    (Heading::Kind, "usertype accounttype benutzertyp kontotyp typedutilisateur role rolle"),
    (Heading::Enabled, "accountenabled enabled active isactive aktiv aktiviert actif"),
    (
        Heading::Disabled,
        "disabled suspended deactivated archived deleted blockcredential gesperrt deaktiviert \
    desactive",
    ),
];

/// A heading of the person's own address has only such words. With any other word, it may be somebody else's.
const MAIL: &str = "email mail courriel messagerie correo メール 邮箱";
const BESIDE_MAIL: &str = "addresses address adresse work business primary value user employee your geschaftlich \
    dienstlich electronique electronico professionnelle professionnel principale pro de アドレス \
    1";
const SECOND: &str = "secondary second alternate other home personal personnelle personnel private privat 2 3 4";
const FOREIGN: &str = "manager supervisor boss reportsto lead assistant assistent sponsor mentor buddy approver \
    owner parent guardian spouse emergency invitedby createdby vorgesetzt leiter leitung \
    chef notfall responsable superieur urgence note notiz comment bemerkung remarque";

const INACTIVE: &str = "deactivated deprovisioned disabled suspended archived deleted inactive terminated left \
    blocked bot deaktiviert inaktiv gesperrt geloscht ausgeschieden ausgetreten desactive \
    desactivee inactif suspendu suspendue supprime";
const GUEST: &str = "guest gast invite external extern externe";
const YES: &str = "true yes y x 1 wahr ja vrai oui";
const NO: &str = "false no n 0 falsch nein faux non";

fn key(text: &str) -> String {
    lockstep_text::fold(text).replace(|letter: char| !letter.is_alphanumeric(), "")
}

fn has(words: &str, key: &str) -> bool {
    words.split(' ').any(|word| word == key)
}

/// Whether the key is a chain of words from these lists.
fn consists_of(mut key: &str, lists: &[&str]) -> bool {
    let words = || lists.iter().flat_map(|list| list.split(' '));
    while let Some(rest) = words().filter_map(|word| key.strip_prefix(word)).min_by_key(|rest| rest.len()) {
        key = rest;
    }
    key.is_empty()
}

impl Heading {
    pub fn of(text: &str) -> Self {
        // Google adds a remark in square brackets, and Okta puts "user." in front.
        let key = key(text.split(" [").next().unwrap_or(text).trim_start_matches("user."));
        let key = key.trim_end_matches("required").trim_end_matches("optional");
        let mentions = |words: &str| words.split(' ').any(|word| key.contains(word));
        match KNOWN.iter().find(|(_, words)| has(words, key)) {
            _ if text.contains('@') => Self::Unknown,
            Some((heading, _)) => *heading,
            None if mentions(FOREIGN) => Self::Foreign,
            None if mentions(MAIL) && consists_of(key, &[MAIL, BESIDE_MAIL]) => Self::Address,
            None if mentions(MAIL) && consists_of(key, &[MAIL, BESIDE_MAIL, SECOND]) => Self::SecondAddress,
            None => Self::Unknown,
        }
    }

    /// Only these make a line the head of a table. The other words are also usual in rows.
    pub fn names_person(self) -> bool {
        !matches!(self, Self::Foreign | Self::Status | Self::Kind | Self::Enabled | Self::Disabled | Self::Unknown)
    }

    /// Slack writes "Single-Channel Guest" as a status, and Entra puts a mark into the principal name.
    pub fn marks_guest(self, cell: &str) -> bool {
        let says_so = || cell.split([' ', '-', '_', '(']).any(|word| has(GUEST, &key(word)));
        cell.contains("#EXT#") || (matches!(self, Self::Status | Self::Kind) && says_so())
    }

    /// Exports of members also list people who have left.
    pub fn leaves_out(self, cell: &str) -> bool {
        let words = [(Self::Status, INACTIVE), (Self::Enabled, NO), (Self::Disabled, YES)];
        let says = |words| cell.split([' ', '(']).next().is_some_and(|word| has(words, &key(word)));
        words.into_iter().any(|(heading, words)| heading == self && says(words))
    }
}
