//! Draws the arguments of operations on the team's settings, jobs, apps and imports.

use super::dice::{Dice, Drawn, valid};
use lockstep_chat::{
    Act, Action, AppChange, AppProgress, AppSecrets, AppSettings, AssistantPolicy, CallService, ChangeApp, ChangeTeam,
    ChannelName, Concealed, Details, ImportedDetail, ImportedMessage, ImportedPart, ImportedPerson, JobName, LastError,
    ListedFile, MetadataName, OperationKind as Kind, Origin, Progress, PushDeviceId, PushUrl, Receiver, Saved,
    Subscribed, TakeLease, TeamChange, Timestamp, TokenId, Waiting, WriteMetadata,
};

impl Dice<'_> {
    pub(super) fn team_change(&self) -> TeamChange {
        one_of!(self;
            TeamChange::Name(self.title()),
            TeamChange::DefaultChannels(self.channels()),
            TeamChange::HidesPushText(self.bool()),
            TeamChange::HidesMailText(self.bool()),
            TeamChange::LinkPreviews(self.bool()),
            TeamChange::MemberWebhooks(self.bool()),
            TeamChange::Calls(self.pick(&[CallService::Off, CallService::BuiltIn, CallService::Link(self.word())])),
            TeamChange::Assistants(self.pick(&[AssistantPolicy::Off, AssistantPolicy::Only(vec![self.word()])])),
        )
    }

    pub(super) fn after_setting(&self, change: TeamChange) -> Drawn<Timestamp> {
        self.after(ChangeTeam { change: change.into() }.into())
    }

    pub(super) fn act(&self) -> Act {
        one_of!(self;
            self.pick(&[Act::Backup, Act::Import, Act::Restore, Act::Erase]),
            Act::SignIn { user: self.user(), id: TokenId(self.revision(Kind::CreateToken).unwrap_or_default()), address: self.label() },
            Act::SignInPause { user: self.bool().then(|| self.user()), address: self.label() },
            Act::PersonErase { user: self.user() },
        )
    }

    /// When the bucket was chosen.
    pub(super) fn bucket(&self) -> Drawn<Timestamp> {
        let name = MetadataName::Bucket;
        let chosen = self.recent(&|action| matches!(action, Action::WriteMetadata(written) if written.name == name));
        let first = || Action::from(WriteMetadata { name, replaces: None, content: self.content() });
        Ok(self.or_odd_time(chosen.ok_or_else(first)?.at))
    }

    pub(super) fn lease_of(&self, job: JobName) -> Drawn<Timestamp> {
        let taken = self.recent(&|action| matches!(action, Action::TakeLease(taken) if taken.job == job));
        let first = || Action::from(TakeLease { job, holder: self.label(), replaces: None });
        Ok(self.or_odd_time(taken.ok_or_else(first)?.at))
    }

    fn trouble(&self) -> Option<LastError> {
        self.bool().then(|| LastError { at: self.time(), host: self.word(), cause: self.word() })
    }

    pub(super) fn saved(&self) -> Saved {
        let progress =
            Progress { position: self.title(), through: self.time(), retrying: self.u32(0), trouble: self.trouble() };
        let receiver = Receiver { user: self.user(), device: self.revision(Kind::AddDevice).map(PushDeviceId) };
        let waiting = self.bool().then(|| Waiting { since: self.maybe_time(), sent_at: self.maybe_time() });
        Saved { progress, receivers: vec![(receiver, waiting)] }
    }

    pub(super) fn subscribed(&self) -> Subscribed {
        let endpoint = valid(PushUrl::new(self.or_odd("https://push.example.org/1", &["?"])));
        Subscribed {
            endpoint,
            public_key: self.bytes(65),
            secret: self.bytes(16),
            name: self.label(),
            token: self.revision(Kind::CreateToken).map(TokenId),
        }
    }

    pub(super) fn app_change(&self) -> ChangeApp {
        let settings = AppSettings { title: self.label(), commands: self.list(Self::label), json: self.word() };
        let secrets = AppSecrets { token: self.hash(), signing_secret: Concealed(self.word()) };
        let change = if self.bool() {
            AppChange::Add { settings, secrets, position: self.word() }
        } else {
            one_of!(self;
                AppChange::Set(settings),
                AppChange::Renew(secrets),
                AppChange::Allow(self.list(Self::word)),
                AppChange::Remove,
            )
        };
        ChangeApp { name: self.handle(&["app0", "app0", "u3"]), change: change.into() }
    }

    pub(super) fn app_progress(&self) -> AppProgress {
        AppProgress {
            position: self.word(),
            through: self.time(),
            finished: [self.u64(1)].into(),
            is_waiting: self.bool(),
            trouble: self.trouble(),
            gap_at: self.maybe_time(),
            given_up: self.trouble().map(|trouble| (self.u64(1), trouble)),
        }
    }

    pub(super) fn channel_to_import(&self) -> ChannelName {
        self.channel_among(&["imported"])
    }

    pub(super) fn imported_channel(&self) -> Drawn<ChannelName> {
        let channel =
            one_of!(self; &earlier!(self, BeginImport).0.channel, &earlier!(self, ImportConversation).0.channel);
        Ok(self.or_odd_channel(channel))
    }

    pub(super) fn origin(&self) -> Origin {
        let details = Details { title: self.title(), is_archived: !self.mostly(), ..Details::default() };
        Origin { source: self.label(), created_by: self.user(), details, members: self.users() }
    }

    pub(super) fn imported_message(&self) -> ImportedMessage {
        ImportedMessage {
            posted_at: self.old_time(),
            user: self.user(),
            text: self.text(),
            with: self.list(Self::imported_detail),
        }
    }

    fn imported_detail(&self) -> ImportedDetail {
        let named = ListedFile::Named { name_hash: 1, bytes: None };
        let file = self.pick(&[named, ListedFile::Hidden, ListedFile::Deleted]);
        one_of!(self;
            ImportedDetail::Reply { first: self.old_time(), is_shown: self.bool() },
            ImportedDetail::EditedAt(self.time()),
            ImportedDetail::DeletedAt(self.time()),
            ImportedDetail::Extras(self.extras()),
            ImportedDetail::Reaction(self.emoji(), self.users()),
            ImportedDetail::Stars(self.users()),
            ImportedDetail::ChangedHere(self.time()),
            ImportedDetail::Gone,
            ImportedDetail::Files(vec![file]),
            ImportedDetail::RemainingFiles(vec![file]),
            ImportedDetail::Uploads(self.or_odd(1, &[0, usize::MAX])),
        )
    }

    pub(super) fn imported_part(&self) -> ImportedPart {
        ImportedPart {
            posted_at: self.old_time(),
            position: self.or_odd(0, &[1, usize::MAX]),
            info: self.file_info(),
            offset: self.u32(0),
            content: self.content(),
            bytes_max: self.u64(1_000),
        }
    }

    pub(super) fn imported_person(&self) -> ImportedPerson {
        ImportedPerson {
            source: self.label(),
            user: self.newcomer(),
            name: self.title(),
            is_disabled: !self.mostly(),
            email: self.bool().then(|| self.address()),
            former_email: self.bool().then(|| self.address()),
        }
    }
}
