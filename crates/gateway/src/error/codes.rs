//! The codes of errors. Programs act on a code, so it never changes.

use actix_web::http::StatusCode;

macro_rules! codes {
    ($($code:ident: $status:ident, $name:literal, $meaning:literal;)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Code {
            $(#[doc = $meaning] $code,)*
        }

        impl Code {
            pub const ALL: &[Self] = &[$(Self::$code),*];

            pub fn status(self) -> StatusCode {
                match self { $(Self::$code => StatusCode::$status,)* }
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
    Malformed: BAD_REQUEST, "malformed", "The request cannot be read. Correct it before you send it again.";
    InvalidArgument: BAD_REQUEST, "invalid_argument", "A part of the request breaks a rule. `field` names the part.";
    InvalidOnCall: BAD_REQUEST, "invalid_on_call", "A schedule, policy, source or device breaks a rule. `detail` names the rule.";
    Unauthenticated: UNAUTHORIZED, "unauthenticated", "Sign in, or send a valid token.";
    WrongPassword: UNAUTHORIZED, "wrong_password", "The handle or the password is wrong.";
    AdminNeeded: FORBIDDEN, "admin_needed", "Only an admin may do this.";
    TokenTooWeak: FORBIDDEN, "token_too_weak", "The scope of the token does not allow this.";
    NotAuthor: FORBIDDEN, "not_author", "Only its author can edit a message. Its author or an admin can delete it.";
    EditsOff: FORBIDDEN, "edits_off", "This gateway of an open cluster allows no edits or deletions without a token.";
    ForeignOrigin: FORBIDDEN, "foreign_origin", "A page of another website may not do this.";
    ForeignHost: FORBIDDEN, "foreign_host", "An open cluster does not answer browsers under this host name.";
    PasswordNeeded: FORBIDDEN, "password_needed", "Send the user's `password` with this call.";
    PasswordsOff: FORBIDDEN, "passwords_off", "The team allows this user no password. Use single sign-on.";
    SignInNeeded: FORBIDDEN, "sign_in_needed", "A user without a password must have signed in within 10 minutes.";
    CodeNeeded: FORBIDDEN, "code_needed", "Send a one-time code or a recovery code in `one_time_code`.";
    WrongCode: FORBIDDEN, "wrong_code", "The one-time code or the recovery code is wrong, or was used already.";
    SecondFactorNeeded: FORBIDDEN, "second_factor_needed", "The team requires a second factor. Send `factor_secret` and `one_time_code`.";
    Restricted: FORBIDDEN, "restricted", "A guest, or an app that sees only its own conversations, may not do this.";
    ChannelReadOnly: FORBIDDEN, "channel_read_only", "Only admins and apps post to this channel.";
    AssistantForbidden: FORBIDDEN, "assistant_forbidden", "The team does not allow this assistant. An admin can change that.";
    PasskeysOff: FORBIDDEN, "passkeys_off", "This address, account or caller cannot have passkeys. `detail` has the reason.";
    WrongPasskey: FORBIDDEN, "wrong_passkey", "The passkey is unknown, or its answer is refused. `detail` has the reason.";
    ProviderUp: FORBIDDEN, "provider_up", "This passkey works only while the provider is down. Use single sign-on.";
    SignOnTooOld: FORBIDDEN, "sign_on_too_old", "This passkey needs a sign-in at the provider within the last 30 days.";
    SsoRefused: FORBIDDEN, "sso_refused", "This sign-in at the provider opens no account. `detail` has the reason.";
    NotInOnCallTeam: FORBIDDEN, "not_in_on_call_team", "Only admins and the members of the on-call team may do this.";
    NotFound: NOT_FOUND, "not_found", "No call has this path.";
    ChannelNotFound: NOT_FOUND, "channel_not_found", "The channel does not exist, or the caller may not see it.";
    MessageNotFound: NOT_FOUND, "message_not_found", "The message does not exist, or the caller may not see it.";
    FileNotFound: NOT_FOUND, "file_not_found", "The file does not exist, or the caller may not use it.";
    UserNotFound: NOT_FOUND, "user_not_found", "No active account has this handle.";
    TokenNotFound: NOT_FOUND, "token_not_found", "The caller has no such token. It may be revoked already.";
    PictureNotFound: NOT_FOUND, "picture_not_found", "The picture was replaced or removed. Read the account again.";
    DeviceNotFound: NOT_FOUND, "device_not_found", "The caller has no such device. Its session may have ended.";
    AppNotFound: NOT_FOUND, "app_not_found", "No app has this name, or its bot is disabled.";
    GroupNotFound: NOT_FOUND, "group_not_found", "There is no group with this handle.";
    ScheduledNotFound: NOT_FOUND, "scheduled_not_found", "The caller has no such scheduled message. It may have been sent.";
    EmojiNotFound: NOT_FOUND, "emoji_not_found", "There is no custom emoji with this name.";
    PollNotFound: NOT_FOUND, "poll_not_found", "The message has no poll.";
    PasskeyNotFound: NOT_FOUND, "passkey_not_found", "The account has no such passkey. It may be removed already.";
    BookmarkNotFound: NOT_FOUND, "bookmark_not_found", "The conversation has no such bookmark. It may be removed already.";
    OnCallTeamNotFound: NOT_FOUND, "on_call_team_not_found", "The on-call team does not exist, or the caller cannot see its channel.";
    AlertSourceNotFound: NOT_FOUND, "alert_source_not_found", "The on-call team has no such source.";
    AlertNotFound: NOT_FOUND, "alert_not_found", "The alert does not exist, or the caller cannot see its channel.";
    RingDeviceNotFound: NOT_FOUND, "ring_device_not_found", "This device no longer rings for the caller. Add it again.";
    UnknownCommand: NOT_FOUND, "unknown_command", "No app has this command. Nothing was posted.";
    MethodNotAllowed: METHOD_NOT_ALLOWED, "method_not_allowed", "The header `Allow` lists the methods of this path.";
    RequestTimeout: REQUEST_TIMEOUT, "request_timeout", "The body did not come in time.";
    Aborted: CONFLICT, "aborted",
        "The write never took effect and never will. Send it again with a new key: the old key keeps this answer for 24 \
         hours. Some clients repeat a request after 409 with the old key; turn that off.";
    UserExists: CONFLICT, "user_exists", "Choose another handle, or make a new link for this user.";
    WebhookAccountTaken: CONFLICT, "webhook_account_taken", "A person has the account `webhook`. `lockstep status` names the remedy.";
    HandleReserved: CONFLICT, "handle_reserved", "`operator` stands for the command line. Choose another handle.";
    NameTaken: CONFLICT, "name_taken", "Another channel has or had this name. Choose another one.";
    EmojiTaken: CONFLICT, "emoji_taken", "A standard or a custom emoji has this name.";
    ChangedMeanwhile: CONFLICT, "changed_meanwhile", "Another device has changed it. Read it again, and repeat the change.";
    ChallengeEnded: CONFLICT, "challenge_ended", "The challenge for a passkey is used, or older than 5 minutes. Get a new one.";
    TooManyPasskeys: CONFLICT, "too_many_passkeys", "An account has at most 20 passkeys. Remove one first.";
    EmailTaken: CONFLICT, "email_taken", "Another account has this e-mail address.";
    AccountState: CONFLICT, "account_state", "This does not fit a guest, a bot or a person. `detail` has the next step.";
    ManagedByDirectory: CONFLICT, "managed_by_directory", "The company's directory decides this. Change it there.";
    GroupConflict: CONFLICT, "group_conflict", "The team has too many groups, or the group too many former handles.";
    AppConflict: CONFLICT, "app_conflict", "Another app has this name or command, or the team has 100 apps.";
    AppNotConnected: CONFLICT, "app_not_connected", "The app has no socket, or its address cannot be reached.";
    AppTimeout: CONFLICT, "app_timeout", "The app did not answer within 3 s. It may have acted.";
    AppFailed: CONFLICT, "app_failed", "The app answered with an error, or its answer is invalid.";
    AppNotInConversation: CONFLICT, "app_not_in_conversation", "The app may not read this message. Add its bot first.";
    CallEnded: CONFLICT, "call_ended", "The call has ended.";
    CallElsewhere: CONFLICT, "call_elsewhere", "The user is in a call on another device.";
    PollClosed: CONFLICT, "poll_closed", "The poll is closed, so its votes no longer change.";
    PollHasVotes: CONFLICT, "poll_has_votes", "The poll has votes, so its question no longer changes.";
    InteractionOutdated: CONFLICT, "interaction_outdated", "The message or the view no longer has this element, or is closed.";
    OnCallChanged: CONFLICT, "on_call_changed", "The on-call team has changed meanwhile. Send the request again.";
    OnCallTeamExists: CONFLICT, "on_call_team_exists", "The group has an on-call team already.";
    OnCallInUse: CONFLICT, "on_call_in_use", "Resolve the open alerts first, or move the on-call team to another channel.";
    CannotBeRung: CONFLICT, "cannot_be_rung", "This needs an active person who is no guest and sees the team's channel.";
    TooManyAlerts: CONFLICT, "too_many_alerts", "The source or the on-call team has too many open alerts. Resolve some first.";
    BodyTooLarge: PAYLOAD_TOO_LARGE, "too_large", "The body is larger than the limit.";
    UnsupportedMediaType: UNSUPPORTED_MEDIA_TYPE, "unsupported_media_type",
        "The call cannot read a body of this type, or a page of another website sent it.";
    RangeNotSatisfiable: RANGE_NOT_SATISFIABLE, "range_not_satisfiable",
        "The header `Range` selects no byte of the file. `Content-Range` has the file's size.";
    KeyReused: UNPROCESSABLE_ENTITY, "idempotency_key_reused", "The key belongs to another request. Send a new key.";
    TooManyStars: UNPROCESSABLE_ENTITY, "too_many_stars", "1,000 other users have starred this message.";
    TooManyReactions: UNPROCESSABLE_ENTITY, "too_many_reactions", "The message has reactions of 50 names or of 1,000 users, or the caller has given 40.";
    ChannelNotEmpty: UNPROCESSABLE_ENTITY, "channel_not_empty", "Only a channel that never had a message can be removed.";
    ChannelArchived: UNPROCESSABLE_ENTITY, "channel_archived", "The channel is archived. Its creator or an admin can change that.";
    ChannelTaken: UNPROCESSABLE_ENTITY, "channel_taken", "An import found other messages in its channel.";
    EditedMeanwhile: UNPROCESSABLE_ENTITY, "edited_meanwhile", "Read the message again before you edit it.";
    SourceChanged: UNPROCESSABLE_ENTITY, "source_changed", "The message's text is not `forward_text`. Read it again before you forward it.";
    ThreadMoved: UNPROCESSABLE_ENTITY, "thread_moved", "The thread has replies after `last_seen_id`. `replies` has them. Post again.";
    ItemDone: UNPROCESSABLE_ENTITY, "item_done", "The caller is done with the message in `answers_item`. Do not answer it again.";
    StillStreaming: UNPROCESSABLE_ENTITY, "still_streaming", "Finish the message before you edit it.";
    StreamEnded: UNPROCESSABLE_ENTITY, "stream_ended", "The message has ended, or was never streamed.";
    StreamStopped: UNPROCESSABLE_ENTITY, "stream_stopped", "Somebody has stopped the message. Send no further piece.";
    StreamFull: UNPROCESSABLE_ENTITY, "stream_full", "The message has 40,000 characters or 20,000 pieces. Finish it.";
    PieceMissing: UNPROCESSABLE_ENTITY, "piece_missing", "An earlier piece has not arrived. Send the pieces one after another.";
    MessageDeleted: UNPROCESSABLE_ENTITY, "message_deleted", "The message was deleted.";
    NothingToChange: UNPROCESSABLE_ENTITY, "nothing_to_change", "The message has the requested state already.";
    ThreadElsewhere: UNPROCESSABLE_ENTITY, "thread_elsewhere", "The message that a reply answers is in another channel.";
    FileIncomplete: UNPROCESSABLE_ENTITY, "file_incomplete", "Repeat the upload with its idempotency key.";
    FileTaken: UNPROCESSABLE_ENTITY, "file_taken", "The file belongs to another message. Upload it again.";
    PartMisplaced: UNPROCESSABLE_ENTITY, "part_misplaced", "Two tries of one upload ran at once. Repeat it with its key.";
    FilesFull: UNPROCESSABLE_ENTITY, "files_full", "The files have reached `files.max_bytes`, or a disk is nearly full.";
    DiskFull: UNPROCESSABLE_ENTITY, "disk_full", "All disks are full, so no text is stored. Send it again when an admin has made room.";
    TooManyConversations: UNPROCESSABLE_ENTITY, "too_many_conversations", "The user must leave some conversations first.";
    MembersFixed: UNPROCESSABLE_ENTITY, "members_fixed", "The members of a direct conversation never change.";
    NotDirect: UNPROCESSABLE_ENTITY, "not_direct", "Only a direct conversation can be closed. Leave a channel instead.";
    ClusterOpen: UNPROCESSABLE_ENTITY, "cluster_open", "Private conversations need a closed cluster.";
    DeadLink: UNPROCESSABLE_ENTITY, "dead_link",
        "The link was used or replaced, or is too old. Ask for a new one.";
    MailOff: UNPROCESSABLE_ENTITY, "mail_off", "This gateway sends no mail. An operator turns it on with `lockstep set mail`.";
    CallsOff: UNPROCESSABLE_ENTITY, "calls_off", "The team has not turned this kind of call on.";
    CallFull: UNPROCESSABLE_ENTITY, "call_full", "The call has 25 people, or the server carries as many calls as it can.";
    NoEmail: UNPROCESSABLE_ENTITY, "no_email", "The account has no e-mail address.";
    AccountInUse: UNPROCESSABLE_ENTITY, "account_in_use", "Only the user or an operator sets the address of an account that was used.";
    LastAdmin: UNPROCESSABLE_ENTITY, "last_admin", "Add another admin first.";
    TooManyKept: UNPROCESSABLE_ENTITY, "too_many_kept", "The list of scheduled or streamed messages, reminders, drafts or emoji is full. Remove some first.";
    TooManyTokens: UNPROCESSABLE_ENTITY, "too_many_tokens", "Revoke a token first.";
    SecondFactorState: UNPROCESSABLE_ENTITY, "second_factor_state", "The account has a second factor already, or has none to change.";
    SsoOff: UNPROCESSABLE_ENTITY, "sso_off", "The team has no provider, or the caller's account is not connected to it.";
    ProviderFailed: FAILED_DEPENDENCY, "provider_failed", "The provider cannot be reached, or its answer is invalid.";
    CallsUnavailable: FAILED_DEPENDENCY, "calls_unavailable", "No gateway can carry the call now. `detail` has the cause.";
    DirectoryFailed: FAILED_DEPENDENCY, "directory_failed", "The LDAP server has failed, or its list is not used. `detail` has the cause.";
    TooManyRequests: TOO_MANY_REQUESTS, "too_many_requests",
        "This client sends too many requests. Try again after `Retry-After` seconds.";
    TooManyTries: TOO_MANY_REQUESTS, "too_many_tries",
        "Too many wrong passwords or codes came for this user or from this address. Try again after `Retry-After` seconds.";
    WaitYourTurn: TOO_MANY_REQUESTS, "wait_your_turn",
        "Many people arrive at once. Repeat the request with `Lockstep-Arrival: again` after `Retry-After` seconds.";
    TooManyMails: TOO_MANY_REQUESTS, "too_many_mails", "The account has asked for three such mails lately. Try again in 20 minutes.";
    HeaderTooLarge: REQUEST_HEADER_FIELDS_TOO_LARGE, "too_large", "The header is larger than the limit.";
    Internal: INTERNAL_SERVER_ERROR, "internal", "The gateway failed. A write may have taken effect.";
    WriteFailed: INTERNAL_SERVER_ERROR, "write_failed",
        "A bug keeps the cluster from taking this write, so a repeat is no use. It had no effect, but an earlier one with \
         the same key may have.";
    NoPrimary: SERVICE_UNAVAILABLE, "no_primary",
        "No data node leads. This request had no effect, but an earlier one with the same key may have. Try again after \
         `Retry-After` seconds.";
    TooFewReplicas: SERVICE_UNAVAILABLE, "too_few_replicas", "Too few data nodes hold the data. Act as for `no_primary`.";
    Overloaded: SERVICE_UNAVAILABLE, "overloaded", "Too many requests wait already. Act as for `no_primary`.";
    TooManyStreams: SERVICE_UNAVAILABLE, "too_many_streams",
        "This gateway has too many streams and web sockets, in all or of this user. Try another gateway.";
    UpgradeUnfinished: SERVICE_UNAVAILABLE, "upgrade_unfinished",
        "This call needs a newer cluster version. An operator finishes the upgrade with `lockstep upgrade`.";
    OutcomeUnknown: GATEWAY_TIMEOUT, "outcome_unknown",
        "The write may have taken effect. Repeat it with the key in `idempotency_key`: you get its result, and it takes \
         effect only once.";
}
