//! Draws every operation, with sound and with odd arguments. A new operation does not compile without a line in `draws!`.
//!
//! An operation may need an earlier one, as a reaction needs a post. If the log lacks it, `?` draws that one instead.
//!
//! Not here: single values (`dice.rs`), compound ones (its neighbours), and the oracle's workload (`oracle/draw.rs`).

/// A recent operation of this kind that took effect.
macro_rules! earlier {
    ($dice:ident, $name:ident) => {{
        let effect = $dice.earlier(Kind::$name)?;
        let Action::$name(operation) = &effect.action else { unreachable!("it was chosen by its kind") };
        (operation, $dice.or_odd_time(effect.at))
    }};
}

/// Evaluates one of the expressions.
macro_rules! one_of {
    ($dice:ident; $($choice:expr),+ $(,)?) => {'chosen: {
        let chosen = $dice.below([$(stringify!($choice)),+].len());
        let mut places = 0..;
        $(if places.next() == Some(chosen) { break 'chosen $choice; })+
        unreachable!("one place was chosen")
    }};
}

mod alerts;
mod code_hosts;
mod dice;
mod incidents;
mod messages;
mod on_call;
mod passkeys;
mod people;
mod polls;
mod services;
#[cfg(test)]
mod tests;

use crate::reference::Reference;
use crate::team;
use dice::{Dice, Drawn};
use fastrand::Rng;
use lockstep_chat::{
    self as chat, Action, AlertTimer, FileId, OperationKind as Kind, PushDeviceId, ScheduledId, Timestamp, TokenId,
};
use lockstep_protocol::operation::{Operation, ScopedKey};

/// Half of a run's draws come from this many neighbours in the list of operations, so that they meet each other.
const FOCUS: usize = 8;

/// Draws a write for the state of the reference. Also returns whether an argument is odd.
pub(crate) fn write(rng: &mut Rng, reference: &Reference, key: &str, now: Timestamp) -> Option<(Operation, bool)> {
    let has_model = reference.team.is_some();
    let kinds = if has_model { team::KINDS } else { Kind::ALL };
    let place = if rng.bool() { reference.focus + rng.usize(..FOCUS) } else { rng.usize(..kinds.len()) };

    let has_alerts = reference.alerts.is_some();
    let dice = Dice::new(rng.fork(), reference, now, !has_model && !has_alerts && rng.u8(..3) == 0);
    let action = match dice.set_up() {
        Err(first) => *first,
        Ok(()) if has_alerts => dice.incident().unwrap_or_else(|first| *first),
        Ok(()) => dice.action(kinds[place % kinds.len()]),
    };
    if action.since() > reference.version || (has_model && !team::covers(&action)) {
        return None;
    }

    let is_odd = dice.was_odd();
    Some((with_caller(&dice, action, key)?, is_odd))
}

/// Draws a gateway's proposal to fire this timer.
pub(crate) fn proposal(
    rng: &mut Rng,
    reference: &Reference,
    timer: AlertTimer,
    key: &str,
    now: Timestamp,
) -> Option<Operation> {
    let dice = Dice::new(rng.fork(), reference, now, false);
    let due = dice.proposal(timer).ok()?.into();
    with_caller(&dice, chat::FireAlertTimer { due }.into(), key)
}

fn with_caller(dice: &Dice<'_>, action: Action, key: &str) -> Option<Operation> {
    let (user, proof) = dice.caller_of(&action);
    Some(Operation::new(ScopedKey::new(user.as_str(), key).ok()?, action).with_proof(proof))
}

/// Each line has the fields of an operation, or `=` and an expression.
macro_rules! draws {
    ($dice:ident; $($name:ident $({ $($fields:tt)* })? $(= $whole:expr)?,)*) => {
        #[allow(unused_variables, reason = "some operations have no arguments")]
        fn draw_of(kind: Kind) -> fn(&Dice<'_>) -> Drawn<Action> {
            match kind {
                $(Kind::$name => |$dice| Ok(Action::$name($(chat::$name { $($fields)* })? $($whole)?)),)*
            }
        }
    };
}

draws! { d;
    Post = d.post(),
    Star { id: d.message()? },
    Unstar { id: d.message()? },
    CreateChannel { channel: d.public_channel() },
    RemoveChannel { channel: d.channel() },
    MakePrivate { channel: d.channel() },
    DeleteChannel { channel: d.channel() },
    RestoreChannel { channel: d.or_odd_channel(&earlier!(d, DeleteChannel).0.channel) },
    EraseChannel { channel: d.or_odd_channel(&earlier!(d, DeleteChannel).0.channel) },
    MoveThread { id: d.message()?, channel: d.channel(), is_confirmed: d.bool() },
    DismissAddition { channel: d.channel() },
    RichPost = d.rich_post()?,
    CloseCluster {},
    Vote { id: d.poll()?, chosen: d.poll_vote() },
    ClosePoll { id: d.poll()? },
    ChangeBookmarks = d.change_bookmarks(),
    PostFromHost = d.post_from_host()?,
    SetWebhookSecret = d.set_webhook_secret()?,
    AddUser { user: d.newcomer(), is_admin: d.bool(), link: d.hash().into() },
    CreatePasswordLink { user: d.user(), link: d.hash().into() },
    DisableUser { user: d.user() },
    SetPassword { old: earlier!(d, UsePasswordLink).0.password.clone(), password: d.password() },
    SetPasswordKeepingDevices {
        set: chat::SetPassword { old: earlier!(d, UsePasswordLink).0.password.clone(), password: d.password() }.into(),
    },
    CreateToken { user: d.owner(), token: d.hash().into(), kind: d.token_kind().into() },
    RevokeToken = {
        let (token, id) = earlier!(d, CreateToken);
        chat::RevokeToken { user: token.user.clone(), id: TokenId(id) }
    },
    OpenConversation = d.open_conversation(),
    AddMember { channel: d.channel(), member: d.owner() },
    RemoveMember { channel: d.channel(), member: d.owner() },
    ChangeChannel { channel: d.channel(), change: d.channel_change().into() },
    ChangeUser {
        user: d.user(),
        change: one_of!(d; chat::UserChange::Admin(d.bool()), chat::UserChange::DisplayName(d.title())).into(),
    },
    RecordTokenUse { token: d.or_odd(*earlier!(d, CreateToken).0.token, &[d.hash()]).into() },
    AddMemberAsOperator { channel: d.channel(), member: d.user() },
    EditMessage = d.edit()?,
    DeleteMessage { id: d.message()? },
    React { id: d.message()?, name: d.emoji(), on: d.mostly(), refuse_if_unchanged: d.bool() },
    MarkRead { channel: d.channel(), id: d.message()? },
    BeginFile { channel: d.busy_channel(), info: d.file_info().into(), bytes_max: d.u64(1_000) },
    AddPart { id: FileId(d.id_of(Kind::BeginFile)?), offset: d.u32(0), part: d.content().into() },
    Expire { channel: d.channel() },
    ChangeStar { id: d.message()?, on: d.bool() },
    BeginImport { channel: d.channel_to_import(), origin: d.origin().into() },
    Import { channel: d.imported_channel()?, messages: d.list(Dice::imported_message) },
    ImportFile { channel: earlier!(d, Import).0.channel.clone(), part: d.imported_part().into() },
    UsePasswordLink = {
        let (added, _) = earlier!(d, AddUser);
        d.act_as(&added.user);
        chat::UsePasswordLink { link: added.link.clone(), password: d.password() }
    },
    ExpireAt { channel: d.channel(), now: d.time() },
    RecordAct { act: d.act().into() },
    RecordImport { archive: chat::ImportedArchive { workspace: d.label(), name: d.label(), as_of: d.time() }.into() },
    ImportPeople { people: d.list(Dice::imported_person) },
    ImportConversation {
        channel: d.channel_to_import(),
        change: chat::SourceChange { origin: d.origin(), leaving: d.users(), as_of: d.time() }.into(),
    },
    UpdateImported { channel: earlier!(d, Import).0.channel.clone(), messages: d.list(Dice::imported_message) },
    ImportMarks {
        channel: earlier!(d, Import).0.channel.clone(),
        kind: d.pick(&[chat::ImportedMark::Star, chat::ImportedMark::Saved]),
        marks: (0..4).map(|_| (d.old_time(), d.user())).collect(),
    },
    ImportDescription { channel: d.imported_channel()?, description: d.imported_description().into() },
    MarkImportRead {
        channel: d.imported_channel()?,
        reading: chat::ImportReading { members: d.users(), stretches: vec![(Timestamp(0), d.time())] }.into(),
    },
    UndoImport { channel: d.imported_channel()?, posted_at: d.list(Dice::old_time).into(), is_copied: d.bool() },
    ReleaseImport { channel: d.imported_channel()?, keeps_source: d.bool() },
    SetAccountAttribute { user: d.owner(), attribute: d.account_attribute().into() },
    SetChannelAttribute { channel: d.channel(), attribute: d.channel_attribute().into() },
    SetPicture { user: d.owner(), picture: d.mostly().then(|| d.picture().into()) },
    SetClosed { channel: d.or_odd_channel(&earlier!(d, OpenConversation).0.channel), is_closed: d.bool() },
    ChangeTeam { change: d.team_change().into() },
    AddThumbnail { id: d.whole_file()?, image: d.bytes(2).into(), bytes_max: d.u64(1_000) },
    RichEdit { edit: d.edit()?.into(), mentions: d.mentions().into() },
    MarkThreadRead { thread: d.message()?, id: d.message()? },
    FollowThread { thread: d.message()?, is_followed: d.bool() },
    SetLevel { channel: d.channel(), level: d.pick(&[chat::Level::Mentions, chat::Level::All, chat::Level::Mute, chat::Level::AllWithReplies]) },
    MarkItems {
        ids: vec![d.message()?, d.message()?],
        mark: d.pick(&[chat::Mark::Done, chat::Mark::Saved]),
        is_on: d.mostly(),
    },
    TakeLease {
        job: d.pick(&chat::JobName::ALL),
        holder: d.label(),
        replaces: d.revision(Kind::TakeLease),
    },
    SaveProgress = {
        let (taken, lease) = earlier!(d, TakeLease);
        chat::SaveProgress { job: taken.job, lease, saved: d.saved().into() }
    },
    AddDevice { subscribed: d.subscribed().into() },
    RemoveDevice { id: PushDeviceId(d.id_of(Kind::AddDevice)?), user: d.owner() },
    ProposePushKey { key: chat::PushKey(d.bytes(32)) },
    ChangeEmail { user: d.owner(), change: d.email_change().into() },
    MailInvitation { user: earlier!(d, ChangeEmail).0.user.clone(), nonce: d.nonce().into() },
    RequestReset { address: d.address_with_password()?, link: (d.hash(), d.nonce()).into() },
    FinishLinkMail { mail: d.link_mail()?.into() },
    SetJoinLink { link: d.mostly().then(|| d.join_link().into()) },
    UseJoinLink = {
        d.earlier(Kind::SetJoinLink)?;
        d.act_as(&d.newcomer());
        chat::UseJoinLink { nonce: d.join_link().nonce, password: d.password() }
    },
    WriteMetadata {
        name: d.pick(&[chat::MetadataName::Bucket, chat::MetadataName::Settings, chat::MetadataName::Directory]),
        replaces: d.revision(Kind::WriteMetadata),
        content: d.content(),
    },
    ChangeSignIn = d.sign_in_change(),
    ChangeFactor { user: d.owner(), change: d.factor_change().into() },
    ChangePasskeys = d.change_passkeys()?,
    UsePasskey { assertion: d.assertion()?.into() },
    SignOn { visitor: d.visitor()?.into() },
    PlaceFile { id: d.whole_file()?, channel: d.channel(), content: (d.picture().kind, d.pixels()).into() },
    ChangeApp = d.app_change(),
    SaveAppProgress = {
        let (app, created_at) = earlier!(d, ChangeApp);
        let lease = d.lease_of(chat::JobName::Apps)?;
        chat::SaveAppProgress { lease, apps: vec![(app.name.clone(), created_at, d.app_progress())] }
    },
    BindName { name: chat::TypedName::new(&d.word()), channel: d.channel() },
    SaveLateEvents = {
        let (app, created_at) = earlier!(d, ChangeApp);
        let added = vec![chat::LateEvent { id: d.u64(1), change: d.content().0 }];
        let changes = chat::LateChanges { added, removed: vec![d.u64(2)] }.into();
        chat::SaveLateEvents { lease: d.lease_of(chat::JobName::Apps)?, app: app.name.clone(), created_at, changes }
    },
    SealFile {
        manifest: chat::Manifest::of(FileId(d.id_of(Kind::BeginFile)?), &d.content().0).into(),
        holders: Box::default(),
        is_operator: d.bool(),
    },
    AddFileText { id: d.whole_file()?, text: dice::valid(chat::FileText::new("text")), is_operator: d.bool() },
    GrowFile { id: FileId(d.id_of(Kind::BeginFile)?), bytes: d.u32(d.file_info().bytes.saturating_add(1) % 1_000) },
    PrepareOwnBot = chat::PrepareOwnBot,
    EraseTraces {
        channel: d.busy_channel(),
        traces: chat::Traces { user: d.leaver()?, ids: vec![d.message()?, d.message()?] }.into(),
    },
    EraseProfile { user: d.leaver()? },
    DeleteFirstAccount = d.disabled_first_account().map(|_| chat::DeleteFirstAccount)?,
    MoveFile { id: earlier!(d, SealFile).0.manifest.id, generation: d.u32(1), chosen_at: d.bucket()? },
    // No client may send it. The primary makes it while its clock is behind.
    Timed { wall: d.time(), action: d.action(Kind::CreateChannel).into() },
    SetReach { user: d.user(), change: d.reach_change().into() },
    AddGuest {
        add: chat::AddUser { user: d.newcomer(), is_admin: !d.mostly(), link: d.hash().into() }.into(),
        access: d.guest_access().into(),
    },
    LimitApp { change: d.app_change().into() },
    FireTimer { timer: d.timer()?.into() },
    AddGroup { group: d.new_group(d.pick(&[chat::Source::Admin, chat::Source::Admin, chat::Source::Ldap])).into() },
    ChangeGroup = d.change_group()?,
    FollowClaim { user: d.user(), groups: d.list(|d| d.new_group(chat::Source::Provider)).into() },
    ChangePeople {
        source: if d.mostly() { chat::Source::Ldap } else { chat::Source::Scim },
        changes: d.list(Dice::person_change),
    },
    UnblockUser { user: d.earlier(Kind::ChangePeople).map(|_| d.newcomer())? },
    ImportGuests = chat::ImportGuests(chat::ImportPeople { people: d.list(Dice::imported_person) }),
    ScheduleMessage { due_at: d.time(), text: d.text(), destination: d.destination().into() },
    ChangeScheduled { id: ScheduledId(d.id_of(Kind::ScheduleMessage)?), change: d.scheduled_change().into() },
    ReturnScheduled {
        ticket: d.ticket()?.into(),
        unsent: chat::Unsent { code: d.word(), detail: d.word() }.into(),
        notice: d.text(),
    },
    SetReminder { id: d.message()?, due_at: d.maybe_time() },
    SaveDraft {
        place: chat::DraftLocation { channel: d.busy_channel(), thread: d.revision(Kind::Post) }.into(),
        text: d.mostly().then(|| d.text()),
        replaces: d.revision(Kind::SaveDraft),
    },
    SaveSidebar = {
        let section = chat::Section { id: d.label(), name: d.title(), channels: d.channels(), is_folded: d.bool() };
        chat::SaveSidebar(chat::Sidebar { sections: vec![section], revision: d.revision(Kind::SaveSidebar) })
    },
    ChangeEmoji { name: d.emoji(), change: d.emoji_change().into() },
    NoteKeywords { id: d.earlier(Kind::AddMember).and_then(|_| d.message())?, users: d.users() },
    AddPreview { id: d.message()?, fetched: d.preview()?.into() },
    RemovePreview { id: d.message()? },
    RemoveFile = {
        let (id, file) = d.posted_file()?;
        chat::RemoveFile { id, file: FileId(d.or_odd_time(file.0)) }
    },
    MarkThreadUnread = chat::MarkThreadUnread(chat::MarkThreadRead { thread: d.message()?, id: d.message()? }),
    SteerCall { place: d.call()?.into(), steering: d.steering().into() },
    SetRing { channel: d.call()?.channel, user: d.user().into(), is_on: d.bool() },
    AddPiece { id: d.stream()?, piece: d.piece().into() },
    FinishMessage {
        id: d.stream()?,
        last: chat::FinalText { pieces: d.u32(d.bool().into()), text: d.text(), extras: d.extras_edit(), mentions: d.mentions() }
            .into(),
    },
    StopMessage { id: d.stream()? },
    CreateGrant { token: d.hash().into(), consent: d.consent()?.into() },
    ChangeGrant { id: TokenId(d.id_of(Kind::CreateGrant)?), terms: d.terms().into() },
    RecordActivity { id: TokenId(d.id_of(Kind::CreateGrant)?), user: d.owner().into(), added: d.list(Dice::activity).into() },
    StorePositions = {
        d.message()?;
        let moves = d.list(|d| chat::PositionMove {
            reader: chat::Caller {
                user: d.user(),
                proof: d.or_odd(chat::Proof::Gateway, &[chat::Proof::Claimed, chat::Proof::Token(d.hash())]),
            },
            channel: d.channel(),
            id: d.message().unwrap_or_default(),
        });
        chat::StorePositions { moves }
    },
    AddOnCallTeam { team: d.new_on_call_team()?.into() },
    ChangeOnCallTeam = d.change_on_call_team()?,
    ChangePager { change: d.pager_change()?.into(), user: d.owner() },
    ChangeOnCallSettings { change: d.on_call_setting()?.into() },
    NoteOnCall { note: d.on_call_note()?.into() },
    ReportAlert { report: d.source_report()?.into() },
    ReportAlertFrom = d.report_with_members()?,
    AnswerAlerts { answer: d.alerts_answer()?.into() },
    PageTeam { page: d.new_page()?.into() },
    PagePerson { page: d.new_page()?.into(), person: d.responder() },
    ActOnAlert = d.act_on_alert()?,
    FireAlertTimer { due: d.due_timer()?.into() },
    SendTestAlert { whom: d.tested()?.into(), now: d.clock() },
    SettleRings { settled: d.settled()?.into() },
    SilenceAlerts = chat::SilenceAlerts,
    BringBack { user: d.person_of_a_wrong_run()? },
    ResetStolen = chat::ResetStolen(chat::CreatePasswordLink { user: d.user(), link: d.hash().into() }),
    ResetStolenSince {
        link: chat::CreatePasswordLink { user: d.user(), link: d.hash().into() }.into(),
        since: d.pick(&[chat::Timestamp(0), d.time()]),
    },
    AwaitConfirmation { visitor: d.visitor_with_a_leavers_address()?.into() },
    ConfirmPerson { user: d.person_of_a_wrong_run()?, is_same_person: d.bool() },
    RecordProviderVerdict = d.provider_verdict()?,
}
