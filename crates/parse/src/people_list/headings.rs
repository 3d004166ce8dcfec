//! Determines what a heading means. Headings are compared without case, accents, blanks and punctuation.

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Heading {
    /// The full name, or the other part if the table has a column for one part only: `Name;Vorname`.
    Name,
    FullName,
    /// Often a nickname, so the other names go first.
    DisplayName,
    GivenName,
    /// Also a prefix of the family name, such as "van der".
    MiddleName,
    FamilyName,
    SecondFamilyName,
    Handle,
    Address,
    /// The person's second or private address.
    SecondAddress,
    /// Holds the person's address in some tables, and a street or an id in others.
    MaybeAddress,
    /// Holds the address of somebody else, or a remark.
    Foreign,
    Status,
    /// Distinguishes members from guests.
    Kind,
    Enabled,
    /// A flag or a date that marks a person who has left, or a bot.
    Disabled,
    /// A flag that marks a guest.
    Guest,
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
    (Heading::GivenName, "firstname first givenname forename primernombre vorname prenom voornaam fornamn imie 名"),
    (
        Heading::FamilyName,
        "lastname last familyname surname nachname familienname nomdefamille apellido apellidos primerapellido \
    cognome sobrenome achternaam efternamn nazwisko 姓",
    ),
    (Heading::MiddleName, "middlename zweitervorname deuxiemeprenom segundonombre tussenvoegsel"),
    (Heading::SecondFamilyName, "segundoapellido"),
    (Heading::Handle, "username handle benutzername nomdutilisateur"),
    (
        Heading::MaybeAddress,
        "address adresse login userprincipalname upn benutzerprinzipalname \
    nomdutilisateurprincipal",
    ),
    (Heading::Kind, "usertype accounttype benutzertyp kontotyp typedutilisateur role rolle"),
    (Heading::Enabled, "accountenabled enabled active isactive aktiv aktiviert actif"),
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

/// A heading that begins or ends with such a word names a status.
const STATUS_FIRST: &str = "statut etat estado";
const STATUS_LAST: &str = "status 状態 ステータス";
/// With such a word, a status says nothing about whether the person has left.
const OTHER_STATUS: &str = "marital civil limit mfa 2fa 2sv password licens";
const DISABLED: &str = "disabled suspended deactivated inactive archived deleted deletion blocked blockcredential \
    terminat isbot gesperrt deaktiviert austritt desactive";

/// Only these values of a status lead to an invitation. Any other wording may mean that the person has left.
const ACTIVE: &str = "active enabled employed current fulltime parttime contractor intern onboarding leave onleave member \
    admin owner primaryowner invited staged provisioned pendinguseraction passwordexpired lockedout recovery aktiv aktiviert \
    vollzeit teilzeit mitglied actif membre activo activa 有効 在籍";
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
            None if mentions(OTHER_STATUS) => Self::Unknown,
            None if mentions(DISABLED) => Self::Disabled,
            None if STATUS_FIRST.split(' ').any(|word| key.starts_with(word)) => Self::Status,
            None if STATUS_LAST.split(' ').any(|word| key.ends_with(word)) => Self::Status,
            None if mentions("guest isrestricted") => Self::Guest,
            None => Self::Unknown,
        }
    }

    /// Only these make a line the head of a table. The other words are also usual in rows.
    pub fn names_person(self) -> bool {
        let is_state = matches!(self, Self::Status | Self::Kind | Self::Enabled | Self::Disabled | Self::Guest);
        !is_state && !matches!(self, Self::Foreign | Self::Unknown)
    }

    /// Slack writes "Single-Channel Guest" as a status, and Entra puts a mark into the principal name.
    pub fn marks_guest(self, cell: &str) -> bool {
        let says_so = || cell.split([' ', '-', '_', '(']).any(|word| has(GUEST, &key(word)));
        let is_flagged = self == Self::Guest && !is_one_of(&[NO], cell);
        cell.contains("#EXT#") || is_flagged || (matches!(self, Self::Status | Self::Kind) && says_so())
    }

    /// Exports of members also list people who have left, in any wording. So a cell must say that the person is active.
    pub fn leaves_out(self, cell: &str) -> bool {
        (matches!(self, Self::Status | Self::Enabled) && !is_one_of(&[ACTIVE, YES], cell))
            || (self == Self::Disabled && !is_one_of(&[NO], cell))
    }
}

/// An empty cell counts, too, and so does the date `0000-00-00`. A remark in parentheses is ignored.
fn is_one_of(lists: &[&str], cell: &str) -> bool {
    let key = key(cell.split(" (").next().unwrap_or(cell));
    ["", "-", "0000-00-00"].contains(&cell.trim()) || lists.iter().any(|words| has(words, &key))
}
