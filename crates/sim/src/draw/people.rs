//! Draws the arguments of operations on accounts, sign-in, guests, groups and assistants.

use super::dice::{Dice, Drawn, valid};
use lockstep_chat::{
    AccountAttribute, AccountKind, Action, Activity, AddUser, AssistantPolicy, ChangeEmail, ChangeGroup, ChangePeople,
    ChangeSignIn, ChangeUser, Concealed, Consent, DisableUser, EmailAddress, EmailChange, Factor, FactorChange,
    GrantTerms, Granted, GroupChange, GroupOrigin, GroupRole, GuestAccess, JoinLink, LinkKind, LinkMail, NewGroup,
    Nonce, OperationKind as Kind, PasswordUse, Person, PersonChange, Provider, ProviderVerdict, QuietHours, Reach,
    ReachChange, ReadGroups, RecordProviderVerdict, Scope, Source, SubjectHash, TeamChange, Timestamp, TokenHash,
    TokenId, TokenKind, UserChange, UserName, Visitor,
};

const ISSUER: &str = "https://id.example.org";

impl Dice<'_> {
    pub(super) fn leaver(&self) -> Drawn<UserName> {
        Ok(self.handle(&[earlier!(self, DisableUser).0.user.as_str()]))
    }

    /// Returns when the account was disabled.
    pub(super) fn disabled_first_account(&self) -> Drawn<Timestamp> {
        let user = UserName::first_account();
        self.after(AddUser { user: user.clone(), is_admin: false, link: TokenHash([0xad; 32]).into() }.into())?;
        self.after(DisableUser { user }.into())
    }

    pub(super) fn token_kind(&self) -> TokenKind {
        one_of!(self;
            self.or_odd(TokenKind::Browser, &[TokenKind::Link, TokenKind::Assistant(self.label())]),
            TokenKind::Program { name: self.label(), scope: self.pick(&[Scope::All, Scope::Read, Scope::Post]) },
            TokenKind::Webhook { channel: self.channel() },
        )
    }

    pub(super) fn account_attribute(&self) -> AccountAttribute {
        one_of!(self;
            AccountAttribute::Kind(self.pick(&[None, Some(AccountKind::Person), Some(AccountKind::Bot)])),
            AccountAttribute::RefusesGuests(Some(self.bool())),
            AccountAttribute::Status(self.title()),
            AccountAttribute::StatusUntil(self.maybe_time()),
            AccountAttribute::QuietHours(Some(QuietHours { from: self.or_odd(60, &[u16::MAX]), to: 0, zone: self.label() })),
            AccountAttribute::Keywords(self.mostly().then(|| self.list(Self::label))),
            self.or_odd(AccountAttribute::Language(self.title()), &[AccountAttribute::Reach(Some(Reach::Team))]),
        )
    }

    pub(super) fn nonce(&self) -> Nonce {
        Nonce { random: [self.bool().into(); 16], at: self.time() }
    }

    pub(super) fn email_change(&self) -> EmailChange {
        one_of!(self;
            EmailChange::Request(self.address(), self.nonce()),
            EmailChange::Confirm(self.address()),
            EmailChange::Assign(self.address()),
            EmailChange::Propose(self.address()),
            EmailChange::Remove,
        )
    }

    pub(super) fn address_with_password(&self) -> Drawn<EmailAddress> {
        let user = self.earlier(Kind::UsePasswordLink)?.user.clone();
        let address = valid(EmailAddress::new("reset@example.org"));
        self.after(ChangeEmail { user, change: EmailChange::Assign(address.clone()).into() }.into())?;
        Ok(address)
    }

    pub(super) fn link_mail(&self) -> Drawn<LinkMail> {
        let (invited, _) = earlier!(self, MailInvitation);
        let kind = self.or_odd(LinkKind::Invitation, &[LinkKind::Confirmation, LinkKind::Reset]);
        Ok(LinkMail {
            user: invited.user.clone(),
            kind,
            address: self.address(),
            nonce: *invited.nonce,
            inviter: self.title(),
        })
    }

    pub(super) fn join_link(&self) -> JoinLink {
        let days = self.or_odd(7, &[0, u16::MAX]);
        JoinLink {
            nonce: [self.or_odd(1, &[0]); 16],
            created_at: self.time(),
            days,
            uses: self.u32(0),
            uses_max: self.u32(2),
        }
    }

    pub(super) fn sign_in_change(&self) -> ChangeSignIn {
        one_of!(self;
            ChangeSignIn::Provider(self.mostly().then(|| self.provider().into())),
            ChangeSignIn::Passwords(self.pick(&[PasswordUse::On, PasswordUse::Admins, PasswordUse::Off])),
            ChangeSignIn::RequiresFactor(self.bool()),
            ChangeSignIn::SsoPasskeys(self.mostly()),
        )
    }

    fn provider(&self) -> Provider {
        Provider {
            name: self.label(),
            issuer: self.or_odd(ISSUER, &[""]).into(),
            client_id: self.word(),
            client_secret: Concealed(self.word()),
            scopes: self.list(Self::word),
            domains: vec!["example.org".into(); self.below(2)],
            groups: self.list(Self::word),
            groups_claim: self.word(),
            allows_anyone: self.bool(),
            trusts_addresses: self.bool(),
        }
    }

    pub(super) fn visitor(&self) -> Drawn<Visitor> {
        if self.recent(&|action| matches!(action, Action::ChangeSignIn(ChangeSignIn::Provider(Some(_))))).is_none() {
            return Err(Box::new(ChangeSignIn::Provider(Some(self.provider().into())).into()));
        }
        Ok(Visitor {
            issuer: ISSUER.into(),
            subject: SubjectHash([self.bool().into(); 32]),
            address: self.mostly().then(|| self.address()),
            is_verified: self.mostly(),
            is_allowed: self.mostly(),
            handle: self.newcomer(),
            name: self.title(),
            voucher: if self.mostly() { None } else { Some(*earlier!(self, AddUser).0.link) },
        })
    }

    pub(super) fn visitor_with_a_leavers_address(&self) -> Drawn<Visitor> {
        let visitor = self.visitor()?;
        let user = valid(UserName::new("u6"));
        let address = valid(lockstep_chat::EmailAddress::new("u6@example.org"));
        let change = lockstep_chat::EmailChange::Assign(address.clone()).into();

        self.after(AddUser { user: user.clone(), is_admin: false, link: TokenHash([0xa6; 32]).into() }.into())?;
        self.after(lockstep_chat::ChangeEmail { user: user.clone(), change }.into())?;
        self.after(DisableUser { user }.into())?;
        Ok(Visitor { address: Some(address), subject: SubjectHash([6; 32]), ..visitor })
    }

    pub(super) fn provider_verdict(&self) -> Drawn<RecordProviderVerdict> {
        let user = earlier!(self, SignOn).0.visitor.handle.clone();
        let refresh_token = self.bool().then(|| Concealed(self.word()));
        let follows = self.revision(Kind::RecordProviderVerdict);
        let verdict = match follows {
            Some(follows) if self.mostly() => ProviderVerdict::Refused { follows },
            _ if self.bool() => ProviderVerdict::Confirmed { follows, refresh_token },
            _ => ProviderVerdict::SignedIn { refresh_token },
        };
        Ok(RecordProviderVerdict { user, verdict: verdict.into() })
    }

    pub(super) fn factor_change(&self) -> FactorChange {
        let code = TokenHash([self.bool().into(); 32]);
        if self.bool() {
            let factor = Factor::new(Concealed([1; 20]), self.u64(1), vec![code]);
            return FactorChange::Add { factor, kept: self.revision(Kind::CreateToken).map(TokenId) };
        }
        one_of!(self;
            FactorChange::Try { step: self.bool().then(|| self.u64(2)), now_s: self.u64(60) },
            FactorChange::Recover(code),
            FactorChange::Renew(vec![code]),
            FactorChange::Remove,
            FactorChange::Reset,
        )
    }

    pub(super) fn guest_access(&self) -> GuestAccess {
        GuestAccess { ends_at: self.maybe_time(), channels: self.mostly().then(|| self.channels()) }
    }

    pub(super) fn reach_change(&self) -> ReachChange {
        if self.below(3) > 0 {
            return ReachChange::Guest(self.guest_access());
        }
        if self.mostly() { ReachChange::Team } else { ReachChange::Invited }
    }

    fn group_handle(&self) -> UserName {
        self.handle(&["g0", "g0", "g1", "u4"])
    }

    pub(super) fn new_group(&self, source: Source) -> NewGroup {
        NewGroup {
            handle: self.group_handle(),
            title: self.title(),
            origin: GroupOrigin { source, id: self.word(), data: self.word() },
        }
    }

    pub(super) fn change_group(&self) -> Drawn<ChangeGroup> {
        let all = self.reference.read(ReadGroups::All).unwrap_or_default();
        let found = all.iter().take(self.pick(&[1, 1, 2, 3])).next_back();
        let group = &found.ok_or_else(|| self.action(Kind::AddGroup))?.group;
        let change = one_of!(self;
            GroupChange::Role(self.pick(&[None, Some(GroupRole::Admin), Some(GroupRole::Admin), Some(GroupRole::Guest)])),
            GroupChange::Channels(self.channels()),
            GroupChange::Join(self.users()),
            GroupChange::Leave(self.users()),
            GroupChange::Renew(self.users()),
            self.rare_group_change(),
        );
        let source = if self.mostly() { group.origin.source } else { Source::Admin };
        Ok(ChangeGroup {
            group: self.handle(&[group.key.as_str(), group.handle.as_str()]),
            source,
            change: change.into(),
        })
    }

    fn rare_group_change(&self) -> GroupChange {
        one_of!(self;
            GroupChange::Handle(self.group_handle()),
            GroupChange::Describe(self.title(), self.word()),
            GroupChange::Renewed(self.revision(Kind::ChangeGroup).unwrap_or_default()),
            GroupChange::Remove,
            GroupChange::Release,
        )
    }

    pub(super) fn person_change(&self) -> PersonChange {
        let address = (!self.mostly()).then(|| self.address());
        let person = Person {
            id: self.word(),
            login: self.word(),
            name: self.title(),
            address,
            is_active: self.below(3) > 0,
            data: self.word(),
        };
        let user = self.newcomer();
        let is_guest = !self.mostly();
        if self.below(3) > 0 {
            return PersonChange::List { person, wish: user, is_guest };
        }
        one_of!(self;
            PersonChange::Update { person, user, is_guest, replaces: self.word() },
            PersonChange::Delete(user),
            PersonChange::Release(user),
            PersonChange::Hold(user),
        )
    }

    /// An admin whom SCIM has deactivated and activated again.
    pub(super) fn person_of_a_wrong_run(&self) -> Drawn<UserName> {
        let user = valid(UserName::new("u5"));
        let person = |is_active| Person { id: "u5".into(), login: "u5".into(), is_active, ..Person::default() };
        let run = |changes| Action::from(ChangePeople { source: Source::Scim, changes });
        let update = |is_active| PersonChange::Update {
            person: person(is_active),
            user: user.clone(),
            is_guest: false,
            replaces: String::new(),
        };

        self.after(run(vec![PersonChange::List { person: person(true), wish: user.clone(), is_guest: false }]))?;
        self.after(ChangeUser { user: user.clone(), change: UserChange::Admin(true).into() }.into())?;
        self.after(run(vec![update(false), update(true)]))?;
        Ok(self.or_odd(user, &[self.user()]))
    }

    pub(super) fn terms(&self) -> GrantTerms {
        let channels = one_of!(self; Granted::All, Granted::Only(self.channels()), Granted::Public);
        GrantTerms { may_write: self.bool(), channels, ends_at: self.time() }
    }

    pub(super) fn consent(&self) -> Drawn<Consent> {
        self.after_setting(TeamChange::Assistants(AssistantPolicy::All))?;
        Ok(Consent { name: self.label(), host: self.word(), terms: self.terms() })
    }

    pub(super) fn activity(&self) -> Activity {
        Activity {
            at: self.time(),
            tool: self.label(),
            is_write: self.bool(),
            channel: Some(self.channel()),
            message: self.maybe_time(),
            count: self.u32(1),
            words: self.title(),
        }
    }
}
