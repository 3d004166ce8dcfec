//! The codes of all errors, also of those that only a gateway finds. Programs act on a code, so it never changes.

macro_rules! codes {
    ($($code:ident: $status:literal, $name:literal, $meaning:literal;)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Code {
            $(#[doc = $meaning] $code,)*
        }

        impl Code {
            pub const ALL: &[Self] = &[$(Self::$code),*];

            /// The status of HTTP.
            pub fn status(self) -> u16 {
                match self { $(Self::$code => $status,)* }
            }

            pub fn name(self) -> &'static str {
                match self { $(Self::$code => $name,)* }
            }

            /// The cause and the next step, for the OpenAPI document.
            pub fn meaning(self) -> &'static str {
                match self { $(Self::$code => $meaning,)* }
            }
        }
    };
}

codes! {
    Malformed: 400, "malformed", "The request cannot be read. Correct it before you send it again.";
    InvalidArgument: 400, "invalid_argument", "A part of the request breaks a rule. `field` names the part.";
    InvalidOnCall: 400, "invalid_on_call", "A schedule, policy, source or device breaks a rule. `detail` names the rule.";
    Unauthenticated: 401, "unauthenticated", "Sign in, or send a valid token.";
    WrongPassword: 401, "wrong_password", "The handle or the password is wrong.";
    AdminNeeded: 403, "admin_needed", "Only an admin may do this.";
    TokenTooWeak: 403, "token_too_weak", "The scope of the token does not allow this.";
    NotAuthor: 403, "not_author", "Only its author can edit a message. Its author or an admin can delete it.";
    EditsOff: 403, "edits_off", "This gateway of an open cluster allows no edits or deletions without a token.";
    ForeignOrigin: 403, "foreign_origin", "A page of another website may not do this.";
    ForeignHost: 403, "foreign_host", "An open cluster does not answer browsers under this host name.";
    AccountsNeeded: 403, "accounts_needed", "A gateway without accounts serves only clients on its own machine.";
    PasswordNeeded: 403, "password_needed", "Send the user's `password` with this call.";
    PasswordsOff: 403, "passwords_off", "The team allows this user no password. Use single sign-on.";
    SignInNeeded: 403, "sign_in_needed", "A user without a password must have signed in within 10 minutes.";
    CodeNeeded: 403, "code_needed", "Send a one-time code or a recovery code in `one_time_code`.";
    WrongCode: 403, "wrong_code", "The one-time code or the recovery code is wrong, or was used already.";
    SecondFactorNeeded: 403, "second_factor_needed", "The team requires a second factor. Send `factor_secret` and `one_time_code`.";
    Restricted: 403, "restricted", "A guest, or an app that sees only its own conversations, may not do this.";
    ChannelReadOnly: 403, "channel_read_only", "Only admins and apps post to this channel.";
    AssistantForbidden: 403, "assistant_forbidden", "The team does not allow this assistant. An admin can change that.";
    PasskeysOff: 403, "passkeys_off", "This address, account or caller cannot have passkeys. `detail` has the reason.";
    WrongPasskey: 403, "wrong_passkey", "The passkey is unknown, or its answer is refused. `detail` has the reason.";
    ProviderUp: 403, "provider_up", "This passkey works only while the provider is down. Use single sign-on.";
    SignOnTooOld: 403, "sign_on_too_old", "This passkey needs a sign-in at the provider within the last 30 days.";
    SsoNeeded: 403, "sso_needed", "The account is paused until its user signs in at the provider of single sign-on.";
    SsoRefused: 403, "sso_refused", "This sign-in at the provider opens no account. `detail` has the reason.";
    NotInOnCallTeam: 403, "not_in_on_call_team", "Only admins and the members of the on-call team may do this.";
    NotFound: 404, "not_found", "No call has this path.";
    ChannelNotFound: 404, "channel_not_found", "The channel does not exist, or the caller may not see it.";
    MessageNotFound: 404, "message_not_found", "The message does not exist, or the caller may not see it.";
    FileNotFound: 404, "file_not_found", "The file does not exist, or the caller may not use it.";
    UserNotFound: 404, "user_not_found", "No active account has this handle.";
    TokenNotFound: 404, "token_not_found", "The caller has no such token. It may be revoked already.";
    PictureNotFound: 404, "picture_not_found", "The picture was replaced or removed. Read the account again.";
    DeviceNotFound: 404, "device_not_found", "The caller has no such device. Its session may have ended.";
    AppNotFound: 404, "app_not_found", "No app has this name, or its bot is disabled.";
    GroupNotFound: 404, "group_not_found", "There is no group with this handle.";
    ScheduledNotFound: 404, "scheduled_not_found", "The caller has no such scheduled message. It may have been sent.";
    EmojiNotFound: 404, "emoji_not_found", "There is no custom emoji with this name.";
    PollNotFound: 404, "poll_not_found", "The message has no poll.";
    PasskeyNotFound: 404, "passkey_not_found", "The account has no such passkey. It may be removed already.";
    BookmarkNotFound: 404, "bookmark_not_found", "The conversation has no such bookmark. It may be removed already.";
    OnCallTeamNotFound: 404, "on_call_team_not_found", "The on-call team does not exist, or the caller cannot see its channel.";
    AlertSourceNotFound: 404, "alert_source_not_found", "The on-call team has no such source.";
    AlertNotFound: 404, "alert_not_found", "The alert does not exist, or the caller cannot see its channel.";
    RingDeviceNotFound: 404, "ring_device_not_found", "This device no longer rings for the caller. Add it again.";
    UnknownCommand: 404, "unknown_command", "No app has this command. Nothing was posted.";
    MethodNotAllowed: 405, "method_not_allowed", "The header `Allow` lists the methods of this path.";
    RequestTimeout: 408, "request_timeout", "The body did not come in time.";
    Aborted: 409, "aborted",
        "The write never took effect and never will. Send it again with a new key: the old key keeps this answer for 24 \
         hours. Some clients repeat a request after 409 with the old key; turn that off.";
    UserExists: 409, "user_exists", "Choose another handle, or make a new link for this user.";
    UnusedAccount: 409, "unused_account", "A person with this name has an account, and has not joined yet. Ask an admin for its link.";
    WebhookAccountTaken: 409, "webhook_account_taken", "A person has the account `webhook`. `lockstep status` names the remedy.";
    HandleReserved: 409, "handle_reserved", "`operator` stands for the command line. Choose another handle.";
    NameTaken: 409, "name_taken", "Another channel has or had this name. Choose another one.";
    ChannelInUse: 409, "channel_in_use", "The channel cannot be made private or deleted yet. `detail` has the next step.";
    ConfirmationNeeded: 409, "confirmation_needed", "The move changes who can read the messages of other people. Send it again with `confirm`.";
    EmojiTaken: 409, "emoji_taken", "A standard or a custom emoji has this name.";
    ChangedMeanwhile: 409, "changed_meanwhile", "Another device has changed it. Read it again, and repeat the change.";
    ChallengeEnded: 409, "challenge_ended", "The challenge for a passkey is used, or older than 5 minutes. Get a new one.";
    TooManyPasskeys: 409, "too_many_passkeys", "An account has at most 20 passkeys. Remove one first.";
    EmailTaken: 409, "email_taken", "Another account has this e-mail address.";
    AccountState: 409, "account_state", "This does not fit a guest, a bot or a person. `detail` has the next step.";
    ManagedByDirectory: 409, "managed_by_directory", "The company's directory decides this. Change it there.";
    GroupConflict: 409, "group_conflict", "The team has too many groups, or the group too many former handles.";
    AppConflict: 409, "app_conflict", "Another app has this name or command, or the team has 100 apps.";
    AppNotConnected: 409, "app_not_connected", "The app has no socket, or its address cannot be reached.";
    AppTimeout: 409, "app_timeout", "The app did not answer within 3 s. It may have acted.";
    AppFailed: 409, "app_failed", "The app answered with an error, or its answer is invalid.";
    AppNotInConversation: 409, "app_not_in_conversation", "The app may not read this message. Add its bot first.";
    CallEnded: 409, "call_ended", "The call has ended.";
    CallElsewhere: 409, "call_elsewhere", "The user is in a call on another device.";
    PollClosed: 409, "poll_closed", "The poll is closed, so its votes no longer change.";
    PollHasVotes: 409, "poll_has_votes", "The poll has votes, so its question no longer changes.";
    InteractionOutdated: 409, "interaction_outdated", "The message or the view no longer has this element, or is closed.";
    OnCallChanged: 409, "on_call_changed", "The on-call team has changed meanwhile. Send the request again.";
    OnCallTeamExists: 409, "on_call_team_exists", "The group has an on-call team already.";
    OnCallInUse: 409, "on_call_in_use", "Resolve the open alerts first, or move the on-call team to another channel.";
    CannotBeRung: 409, "cannot_be_rung", "This needs an active person who is no guest and sees the team's channel.";
    TooManyAlerts: 409, "too_many_alerts", "The source or the on-call team has too many open alerts. Resolve some first.";
    BodyTooLarge: 413, "too_large", "The body is larger than the limit.";
    UnsupportedMediaType: 415, "unsupported_media_type",
        "The call cannot read a body of this type, or a page of another website sent it.";
    RangeNotSatisfiable: 416, "range_not_satisfiable",
        "The header `Range` selects no byte of the file. `Content-Range` has the file's size.";
    KeyReused: 422, "idempotency_key_reused", "The key belongs to another request. Send a new key.";
    TooManyStars: 422, "too_many_stars", "1,000 other users have starred this message.";
    TooManyReactions: 422, "too_many_reactions", "The message has reactions of 50 names or of 1,000 users, or the caller has given 40.";
    ChannelNotEmpty: 422, "channel_not_empty", "Only a channel that never had a message can be removed.";
    ChannelArchived: 422, "channel_archived", "The channel is archived. Its creator or an admin can change that.";
    ChannelTaken: 422, "channel_taken", "An import found other messages in its channel.";
    EditedMeanwhile: 422, "edited_meanwhile", "Read the message again before you edit it.";
    SourceChanged: 422, "source_changed", "The message's text is not `forward_text`. Read it again before you forward it.";
    ThreadMoved: 422, "thread_moved", "The thread has replies after `last_seen_id`. `replies` has them. Post again.";
    ItemDone: 422, "item_done", "The caller is done with the message in `answers_item`. Do not answer it again.";
    StillStreaming: 422, "still_streaming", "Finish the message before you edit it.";
    StreamEnded: 422, "stream_ended", "The message has ended, or was never streamed.";
    StreamStopped: 422, "stream_stopped", "Somebody has stopped the message. Send no further piece.";
    StreamFull: 422, "stream_full", "The message has 40,000 characters or 20,000 pieces. Finish it.";
    PieceMissing: 422, "piece_missing", "An earlier piece has not arrived. Send the pieces one after another.";
    MessageDeleted: 422, "message_deleted", "The message was deleted.";
    NothingToChange: 422, "nothing_to_change", "The message has the requested state already.";
    ThreadElsewhere: 422, "thread_elsewhere", "The message that a reply answers is in another channel.";
    CannotMove: 422, "cannot_move", "The thread cannot move to this channel. `detail` has the reason.";
    FileIncomplete: 422, "file_incomplete", "Repeat the upload with its idempotency key.";
    FileTaken: 422, "file_taken", "The file belongs to another message. Upload it again.";
    PartMisplaced: 422, "part_misplaced", "Two tries of one upload ran at once. Repeat it with its key.";
    FilesFull: 422, "files_full", "The files have reached `files.max_bytes`, or a disk is nearly full.";
    DiskFull: 422, "disk_full", "All disks are full, so no text is stored. Send it again when an admin has made room.";
    TooManyConversations: 422, "too_many_conversations", "The user must leave some conversations first.";
    MembersFixed: 422, "members_fixed", "The members of a direct conversation never change.";
    NotDirect: 422, "not_direct", "Only a direct conversation can be closed. Leave a channel instead.";
    ClusterOpen: 422, "cluster_open", "Private conversations need a closed cluster.";
    DeadLink: 422, "dead_link",
        "The link was used or replaced, or is too old. Ask for a new one.";
    MailOff: 422, "mail_off", "This gateway sends no mail. An operator turns it on with `lockstep set mail`.";
    CallsOff: 422, "calls_off", "The team has not turned this kind of call on.";
    CallFull: 422, "call_full", "The call has 25 people, or the server carries as many calls as it can.";
    NoEmail: 422, "no_email", "The account has no e-mail address.";
    AccountInUse: 422, "account_in_use", "Only the user or an operator sets the address of an account that was used.";
    LastAdmin: 422, "last_admin", "Add another admin first.";
    TooManyKept: 422, "too_many_kept", "The list of scheduled or streamed messages, reminders, drafts or emoji is full. Remove some first.";
    TooManyTokens: 422, "too_many_tokens", "Revoke a token first.";
    SecondFactorState: 422, "second_factor_state", "The account has a second factor already, or has none to change.";
    SsoOff: 422, "sso_off", "The team has no provider, or the caller's account is not connected to it.";
    ProviderFailed: 424, "provider_failed", "The provider cannot be reached, or its answer is invalid.";
    CallsUnavailable: 424, "calls_unavailable", "No gateway can carry the call now. `detail` has the cause.";
    DirectoryFailed: 424, "directory_failed", "The LDAP server has failed, or its list is not used. `detail` has the cause.";
    TooManyRequests: 429, "too_many_requests",
        "This client sends too many requests. Try again after `Retry-After` seconds.";
    TooManyTries: 429, "too_many_tries",
        "Too many wrong passwords or codes came for this user or from this address. Try again after `Retry-After` seconds.";
    WaitYourTurn: 429, "wait_your_turn",
        "Many people arrive at once. Repeat the request with `Lockstep-Arrival: again` after `Retry-After` seconds.";
    TooManyMails: 429, "too_many_mails", "The account has asked for three such mails lately. Try again in 20 minutes.";
    HeaderTooLarge: 431, "too_large", "The header is larger than the limit.";
    Internal: 500, "internal", "The gateway failed. A write may have taken effect.";
    WriteFailed: 500, "write_failed",
        "A bug keeps the cluster from taking this write, so a repeat is no use. It had no effect, but an earlier one with \
         the same key may have.";
    NoPrimary: 503, "no_primary",
        "No data node leads. This request had no effect, but an earlier one with the same key may have. Try again after \
         `Retry-After` seconds.";
    TooFewReplicas: 503, "too_few_replicas", "Too few data nodes hold the data. Act as for `no_primary`.";
    Overloaded: 503, "overloaded", "Too many requests wait already. Act as for `no_primary`.";
    TooManyStreams: 503, "too_many_streams",
        "This gateway has too many streams and web sockets, in all or of this user. Try another gateway.";
    UpgradeUnfinished: 503, "upgrade_unfinished",
        "This call needs a newer cluster version. An operator finishes the upgrade with `lockstep upgrade`.";
    OutcomeUnknown: 504, "outcome_unknown",
        "The write may have taken effect. Repeat it with the key in `idempotency_key`: you get its result, and it takes \
         effect only once.";
}
