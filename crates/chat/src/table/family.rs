//! The families of keys, and how a restore treats each one. `keys.rs` describes their records.
//!
//! Every key begins with the prefix of its family, and `keys::compose` takes nothing but a family. So a new kind of
//! record does not compile until it has a line here. If it lets somebody in or keeps somebody out, it is access.

use crate::table::kv::KeyRange;

/// The way in which a restore treats the records of a family (`restoring`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Restored {
    /// They return to the backup.
    Content,
    /// They take their newer values. The text names them for the operator.
    Access(&'static str),
    /// Some records, or some parts of each record, are access.
    Mixed(MixedFamily),
    /// They hold a channel's identity or its members, which a restore compares channel by channel.
    OfChannel,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MixedFamily {
    Attributes,
    Vault,
    Timers,
    /// Privacy is access, and a deletion is content.
    Restrictions,
    /// The backup's record stays, and the newer one fills a gap.
    Progress,
}

macro_rules! families {
    ($($family:ident = $prefix:literal => $restored:ident $(($detail:expr))?,)*) => {
        /// The records whose keys have one prefix.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Family {
            $($family,)*
        }

        impl Family {
            pub(crate) const ALL: &[Self] = &[$(Self::$family),*];

            /// For a family with a single record, this is its whole key.
            pub const fn prefix(self) -> &'static [u8] {
                match self { $(Self::$family => $prefix),* }
            }

            pub(crate) const fn restored(self) -> Restored {
                match self { $(Self::$family => Restored::$restored $(($detail))?),* }
            }
        }
    };
}

families! {
    // Accounts and their credentials.
    Account = b"p" => Access("accounts"),
    AccountAttributes = b"D" => Mixed(MixedFamily::Attributes),
    Token = b"z" => Access("tokens and sessions"),
    TokenOfUser = b"q" => Access("tokens and sessions"),
    TokenMaker = b"Gk\0" => Access("tokens and sessions"),
    SessionStart = b"Gs\0" => Access("tokens and sessions"),
    LinkByAdmin = b"V" => Access("password links"),
    JoinLink = b"Gi\0" => Access("the join link"),
    Passkeys = b"Gpasskeys\0" => Access("passkeys"),
    SignIn = b"Gsign-in\0" => Access("single sign-on and two-factor authentication"),
    ProviderConfirmation = b"Gconfirmed\0" => Access("single sign-on and two-factor authentication"),
    Grant = b"Ggrant\0" => Access("assistants"),
    GrantActivity = b"Gactivity\0" => Access("assistants"),
    Reach = b"Greach\0" => Access("guests and limited apps"),
    Group = b"Ggroup\0" => Access("groups"),
    Listing = b"Glisted\0" => Access("the directory"),
    Withheld = b"Gwithheld\0" => Access("the directory"),
    Suspension = b"Gsuspension\0" => Access("suspensions"),
    ImportedPerson = b"Ip\0" => Access("accounts"),
    ImportedGuest = b"Ig\0" => Access("guests and limited apps"),
    Address = b"Sa\0" => Access("email addresses"),
    InvitedAddress = b"Si\0" => Access("email addresses"),
    FormerAddress = b"Sx\0" => Access("email addresses"),
    LinkMail = b"Sl\0" => Access("password links"),
    LinkMailQuota = b"Sq\0" => Access("password links"),
    RequestedLink = b"Sr\0" => Access("password links"),
    PushDevices = b"Sd\0" => Access("devices"),
    PushKey = b"Sk" => Access("devices"),
    App = b"Sapp\0" => Access("apps"),
    WebhookSecret = b"Swebhook\0" => Access("webhooks"),
    Audit = b"j" => Access("the audit log"),
    FirstAuditNumber = b"O" => Access("the audit log"),

    // The settings of the team.
    HasAccounts = b"y" => Access("the settings of the team"),
    Team = b"G" => Access("the settings of the team"),
    MailTextHidden = b"Gm\0" => Access("the settings of the team"),
    LinkPreviews = b"Gpreviews\0" => Access("the settings of the team"),
    MemberWebhooks = b"Gmember-webhooks\0" => Access("the settings of the team"),
    CallService = b"Gcalls\0" => Access("the settings of the team"),
    AssistantPolicy = b"Gassistants\0" => Access("the settings of the team"),
    Vault = b"Sv\0" => Mixed(MixedFamily::Vault),

    // On call.
    OnCallTeam = b"Son-call\0team\0" => Access("on-call teams"),
    OnCallGroup = b"Son-call\0group\0" => Access("on-call teams"),
    OnCallSettings = b"Son-call\0settings\0" => Access("on-call teams"),
    RingKey = b"Son-call\0key\0" => Access("on-call teams"),
    Source = b"Son-call\0source\0" => Access("sources of alerts"),
    SourceOfTeam = b"Son-call\0sources\0" => Access("sources of alerts"),
    SourceSecret = b"Son-call\0secret\0" => Access("sources of alerts"),
    SourceMaker = b"Son-call\0maker\0" => Access("sources of alerts"),
    Pager = b"Son-call\0pager\0" => Access("devices"),
    PagerTopic = b"Son-call\0topic\0" => Access("devices"),
    PagerCalendar = b"Son-call\0calendar\0" => Access("devices"),
    Alert = b"Salert\0" => Content,
    AlertTimer = b"Son-call\0timer\0" => Content,
    EndedInstance = b"Son-call\0ended\0" => Content,
    EndedMember = b"Son-call\0over\0" => Content,
    HeldFiring = b"Son-call\0held\0" => Content,
    Review = b"Son-call\0review\0" => Content,
    MonthlyTest = b"Son-call\0monthly\0" => Content,

    // Conversations.
    PublicChannel = b"c" => OfChannel,
    PrivateChannel = b"d" => OfChannel,
    PublicDetails = b"d+\0" => OfChannel,
    PrivateDetails = b"d-\0" => OfChannel,
    RemovedChannel = b"l" => OfChannel,
    Member = b"rm\0" => OfChannel,
    ImportedMember = b"Ib\0" => OfChannel,
    Restriction = b"Grestriction\0" => Mixed(MixedFamily::Restrictions),
    RestrictionsChangedAt = b"Grestricted-at\0" => Mixed(MixedFamily::Progress),
    Joined = b"rj\0" => Content,
    MembershipCounts = b"Z" => Content,
    ChannelAttributes = b"C" => Content,
    FormerChannel = b"Gr\0" => Content,
    FurtherName = b"Gn\0" => Content,
    NameTaken = b"Gt\0" => Content,
    NameBinding = b"Gb\0" => Content,
    Bookmarks = b"Gbookmarks\0" => Content,
    Call = b"Scall\0" => Content,
    SystemMessages = b"Ssystem\0" => Content,

    // Messages.
    Block = b"m" => Content,
    Segment = b"h" => Content,
    EntryIndex = b"i" => Content,
    Notes = b"o" => Content,
    EditedText = b"T" => Content,
    Extras = b"E" => Content,
    Reply = b"A" => Content,
    HiddenReply = b"H" => Content,
    HiddenRunEnd = b"B" => Content,
    Placeholder = b"Gplaceholder\0" => Content,
    Stars = b"s" => Content,
    StarOfUser = b"u" => Content,
    StarUsers = b"w" => Content,
    Reactions = b"R" => Content,
    ReactionUsers = b"W" => Content,
    Mention = b"M" => Content,
    Mentioned = b"Q" => Content,
    GroupMention = b"Gmention\0" => Content,
    Forward = b"Gforward\0" => Content,
    Preview = b"Gpreview\0" => Content,
    Vote = b"Gvote\0" => Content,
    Stream = b"Sstream\0" => Content,
    HostCard = b"Shost-card\0" => Content,
    HostCardOf = b"Shost-card-of\0" => Content,
    RecentWrites = b"Sonce\0" => Content,
    Import = b"I" => Content,
    MovedTo = b"Smoved-to\0" => Content,
    MovedByTime = b"Smoved-by-time\0" => Content,

    // Files and pictures.
    File = b"F" => Content,
    FilePart = b"P" => Content,
    Thumbnail = b"K" => Content,
    FileText = b"Sfile-text\0" => Content,
    UnattachedFile = b"U" => Content,
    IncompleteFile = b"Y" => Content,
    Uploads = b"X" => Content,
    Manifest = b"Gh\0" => Content,
    MovedFile = b"Go\0" => Content,
    PostedBytes = b"Gf\0" => Content,
    RecoveryGap = b"Grecovery\0" => Content,
    Picture = b"J" => Content,
    Emoji = b"Gemoji\0" => Content,
    EmojiPicture = b"Gemoji-picture\0" => Content,

    // Each person's own state.
    Inbox = b"N" => Content,
    ReadPosition = b"L" => Content,
    ClosedConversation = b"Gc\0" => Content,
    Scheduled = b"Slater\0" => Content,
    Draft = b"Sdraft\0" => Content,
    Sidebar = b"Ssidebar\0" => Content,
    Keywords = b"Skeywords\0" => Content,
    KeywordsChangedAt = b"Skeywords-at\0" => Content,

    // Work in the background.
    Timer = b"Stimer\0" => Mixed(MixedFamily::Timers),
    Job = b"Sj\0" => Mixed(MixedFamily::Progress),
    WaitingReceiver = b"Sw\0" => Content,
    AppProgress = b"Sapp-progress\0" => Mixed(MixedFamily::Progress),
    LateEvent = b"Sapp-late\0" => Content,
    EraseRequest = b"Ge\0" => Content,
    Count = b"Scount\0" => Content,
}

impl Family {
    /// All keys of the family.
    pub(crate) fn range(self) -> KeyRange {
        let prefix = self.prefix();
        // The single keys of these two families are also the beginning of other families' keys.
        if matches!(self, Self::Team | Self::PushKey) {
            return KeyRange { from: prefix.to_vec(), to: Some(KeyRange::after(prefix).from) };
        }

        let mut to = prefix.to_vec();
        if let Some(last) = to.last_mut() {
            *last += 1;
        }
        KeyRange { from: prefix.to_vec(), to: Some(to) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_family_that_a_restore_copies_covers_no_other_family() {
        let is_copied = |family: &&Family| matches!(family.restored(), Restored::Access(_) | Restored::Mixed(_));
        for copied in Family::ALL.iter().filter(is_copied) {
            let KeyRange { from, to } = copied.range();
            for other in Family::ALL.iter().filter(|other| *other != copied) {
                let prefix = other.prefix().to_vec();
                assert!(prefix < from || Some(prefix) >= to, "{copied:?} covers {other:?}");
            }
        }
    }
}
