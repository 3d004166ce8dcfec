//! The codes of all errors, including those that only a gateway detects. Programs act on codes, so they never change.

macro_rules! codes {
    ($($code:ident: $status:literal, $name:literal, $meaning:literal;)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Code {
            $(#[doc = $meaning] $code,)*
        }

        impl Code {
            pub const ALL: &[Self] = &[$(Self::$code),*];

            /// The HTTP status code.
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
    Malformed: 400, "malformed", "The request cannot be parsed. Correct it before you send it again.";
    InvalidArgument: 400, "invalid_argument", "A part of the request is invalid. `field` names that part.";
    InvalidOnCall: 400, "invalid_on_call", "A schedule, policy, source or device breaks a rule. `detail` names the rule.";
    Unauthenticated: 401, "unauthenticated", "Sign in, or send a valid token.";
    WrongPassword: 401, "wrong_password", "The username or the password is wrong.";
    AdminNeeded: 403, "admin_needed", "Only an admin may do this.";
    TokenTooWeak: 403, "token_too_weak", "The scope of the token does not allow this.";
    NotAuthor: 403, "not_author", "Only its author can edit a message. Its author or an admin can delete it.";
    EditsOff: 403, "edits_off", "This gateway of a cluster without accounts requires a token for edits and deletions.";
    ForeignOrigin: 403, "foreign_origin", "A page of another website may not do this.";
    ForeignHost: 403, "foreign_host", "A cluster without accounts does not serve browsers under this host name.";
    AccountsNeeded: 403, "accounts_needed", "A gateway without accounts serves only clients on its own machine.";
    PasswordNeeded: 403, "password_needed", "Send the user's `password` with this request.";
    PasswordsOff: 403, "passwords_off",
        "The team does not allow this user to sign in with a password. Use single sign-on.";
    SignInNeeded: 403, "sign_in_needed",
        "A user without a password must have signed in within the last 10 minutes. The clocks of the gateway and the \
         primary must agree within that time. Sign in again; the provider decides whether it prompts the user.";
    CodeNeeded: 403, "code_needed", "Send a one-time code or a recovery code in `one_time_code`.";
    WrongCode: 403, "wrong_code", "The one-time code or the recovery code is wrong, or was used already.";
    SecondFactorNeeded: 403, "second_factor_needed",
        "The team requires two-factor authentication. Send `factor_secret` and `one_time_code`.";
    Restricted: 403, "restricted", "A guest, or an app that sees only its own conversations, may not do this.";
    ChannelReadOnly: 403, "channel_read_only", "Only admins and apps can post to this channel.";
    AssistantForbidden: 403, "assistant_forbidden", "The team does not allow this assistant. An admin can change that.";
    PasskeysOff: 403, "passkeys_off",
        "Passkeys are not available for this URL, account or caller. `detail` has the reason.";
    WrongPasskey: 403, "wrong_passkey",
        "The passkey is unknown, or its response was rejected. `detail` has the reason.";
    ProviderUp: 403, "provider_up", "This passkey works only while the provider is down. Use single sign-on.";
    SignOnTooOld: 403, "sign_on_too_old", "This passkey needs a sign-in at the provider within the last 30 days.";
    SsoNeeded: 403, "sso_needed", "The account is paused until its user signs in with single sign-on.";
    SsoRefused: 403, "sso_refused",
        "This sign-in at the provider does not give access to an account. `detail` has the reason.";
    NotInOnCallTeam: 403, "not_in_on_call_team", "Only admins and the members of the on-call team may do this.";
    NotFound: 404, "not_found", "No endpoint has this path.";
    ChannelNotFound: 404, "channel_not_found", "The channel does not exist, or the caller may not see it.";
    MessageNotFound: 404, "message_not_found", "The message does not exist, or the caller may not see it.";
    FileNotFound: 404, "file_not_found", "The file does not exist, or the caller may not use it.";
    UserNotFound: 404, "user_not_found", "No active account has this username.";
    TokenNotFound: 404, "token_not_found", "The caller has no such token. It may be revoked already.";
    PictureNotFound: 404, "picture_not_found", "The picture was replaced or removed. Read the account again.";
    DeviceNotFound: 404, "device_not_found",
        "The caller has no such device. Its session may have expired or been revoked.";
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
    RingDeviceNotFound: 404, "ring_device_not_found",
        "This device no longer receives the caller's alerts. Add it again.";
    UnknownCommand: 404, "unknown_command", "No app has this command. Nothing was posted.";
    MethodNotAllowed: 405, "method_not_allowed",
        "This path does not support the method. The `Allow` header lists the supported ones.";
    RequestTimeout: 408, "request_timeout", "The request body did not arrive in time.";
    Aborted: 409, "aborted",
        "The write never took effect and never will. Send it again with a new key, because the old key returns this \
         response for 24 hours. Some clients retry a request after 409 with the old key; turn that off.";
    UserExists: 409, "user_exists", "The username is taken. Choose another one, or create a new link for this user.";
    UnusedAccount: 409, "unused_account", "A person with this name has an account, and has not joined yet. Ask an admin for its link.";
    WebhookAccountTaken: 409, "webhook_account_taken",
        "The account `webhook` belongs to a person. `lockstep status` explains how to fix this.";
    HandleReserved: 409, "handle_reserved",
        "The username `operator` is reserved for the command line. Choose another one.";
    NameTaken: 409, "name_taken", "Another channel has or had this name. Choose another one.";
    ChannelInUse: 409, "channel_in_use", "The channel cannot be made private or deleted yet. `detail` has the next step.";
    ConfirmationNeeded: 409, "confirmation_needed", "The move changes who can read the messages of other people. Send it again with `confirm`.";
    EmojiTaken: 409, "emoji_taken", "A standard or a custom emoji has this name.";
    ChangedMeanwhile: 409, "changed_meanwhile",
        "Another device has changed this item. Read it again, and repeat the change.";
    ChallengeEnded: 409, "challenge_ended",
        "The passkey challenge was already used, or is older than 5 minutes. Get a new one.";
    TooManyPasskeys: 409, "too_many_passkeys", "An account has at most 20 passkeys. Remove one first.";
    EmailTaken: 409, "email_taken", "Another account has this email address.";
    AccountState: 409, "account_state",
        "The request does not apply to this kind of account, or to its current state. `detail` has the next step.";
    ManagedByDirectory: 409, "managed_by_directory", "The company's directory manages this. Change it there.";
    GroupConflict: 409, "group_conflict", "The team has too many groups, or the group has too many former handles.";
    AppConflict: 409, "app_conflict", "Another app has this name or command, or the team has 100 apps.";
    AppNotConnected: 409, "app_not_connected", "The app has no open socket, or its URL cannot be reached.";
    AppTimeout: 409, "app_timeout", "The app did not respond within 3 s. It may have acted on the request.";
    AppFailed: 409, "app_failed", "The app responded with an error, or its response is invalid.";
    AppNotInConversation: 409, "app_not_in_conversation", "The app may not read this message. Add its bot first.";
    CallEnded: 409, "call_ended", "The call has ended.";
    CallElsewhere: 409, "call_elsewhere", "The user is in a call on another device.";
    PollClosed: 409, "poll_closed", "The poll is closed, so its votes no longer change.";
    PollHasVotes: 409, "poll_has_votes", "The poll has votes, so its question no longer changes.";
    InteractionOutdated: 409, "interaction_outdated", "The message or the view no longer has this element, or is closed.";
    OnCallChanged: 409, "on_call_changed", "The on-call team has changed meanwhile. Send the request again.";
    OnCallTeamExists: 409, "on_call_team_exists", "The group has an on-call team already.";
    OnCallInUse: 409, "on_call_in_use", "Resolve the open alerts first, or move the on-call team to another channel.";
    CannotBeRung: 409, "cannot_be_rung",
        "Only an active person who is not a guest and can see the team's channel can be paged.";
    TooManyAlerts: 409, "too_many_alerts", "The source or the on-call team has too many open alerts. Resolve some first.";
    BodyTooLarge: 413, "too_large", "The body is larger than the limit.";
    UnsupportedMediaType: 415, "unsupported_media_type",
        "The endpoint cannot read a body of this media type, or a page of another website sent it.";
    RangeNotSatisfiable: 416, "range_not_satisfiable",
        "The header `Range` selects no byte of the file. `Content-Range` has the file's size.";
    KeyReused: 422, "idempotency_key_reused", "The idempotency key was used for a different request. Send a new key.";
    TooManyStars: 422, "too_many_stars", "1,000 other users have starred this message.";
    TooManyReactions: 422, "too_many_reactions",
        "The message has 50 different reactions, or reactions from 1,000 users, or 40 from the caller.";
    ChannelNotEmpty: 422, "channel_not_empty", "Only a channel that never had a message can be removed.";
    ChannelArchived: 422, "channel_archived", "The channel is archived. Its creator or an admin can change that.";
    ChannelTaken: 422, "channel_taken", "An import found other messages in its channel.";
    EditedMeanwhile: 422, "edited_meanwhile",
        "The message was edited in the meantime. Read it again before you edit it.";
    SourceChanged: 422, "source_changed", "The message's text is not `forward_text`. Read it again before you forward it.";
    ThreadMoved: 422, "thread_moved", "The thread has replies after `last_seen_id`. `replies` has them. Post again.";
    ItemDone: 422, "item_done", "The caller is done with the message in `answers_item`. Do not answer it again.";
    StillStreaming: 422, "still_streaming", "The message is still being streamed. Finish it before you edit it.";
    StreamEnded: 422, "stream_ended", "The message has ended, or was never streamed.";
    StreamStopped: 422, "stream_stopped", "Somebody has stopped the streamed message. Do not send any more pieces.";
    StreamFull: 422, "stream_full", "The message has 40,000 characters or 20,000 pieces. Finish it.";
    PieceMissing: 422, "piece_missing", "An earlier piece has not arrived. Send the pieces one after another.";
    MessageDeleted: 422, "message_deleted", "The message was deleted.";
    NothingToChange: 422, "nothing_to_change", "The message has the requested state already.";
    ThreadElsewhere: 422, "thread_elsewhere", "The message that a reply answers is in another channel.";
    CannotMove: 422, "cannot_move", "The thread cannot move to this channel. `detail` has the reason.";
    FileIncomplete: 422, "file_incomplete", "The file is incomplete. Repeat the upload with its idempotency key.";
    FileTaken: 422, "file_taken", "The file belongs to another message. Upload it again.";
    PartMisplaced: 422, "part_misplaced",
        "Two attempts at the same upload ran concurrently. Repeat the upload with its idempotency key.";
    FilesFull: 422, "files_full", "The files have reached `files.max_bytes`, or a disk is nearly full.";
    DiskFull: 422, "disk_full",
        "All disks are full, so no text can be stored. Send it again after an admin has freed disk space.";
    TooManyConversations: 422, "too_many_conversations",
        "The user is in too many conversations, and must leave some first.";
    MembersFixed: 422, "members_fixed", "The members of a direct conversation never change.";
    NotDirect: 422, "not_direct", "Only a direct conversation can be closed. Leave a channel instead.";
    ClusterOpen: 422, "cluster_open",
        "Private conversations need a cluster with accounts. An operator turns them on with `lockstep auth on`.";
    DeadLink: 422, "dead_link", "The link was already used, was replaced, or has expired. Ask for a new one.";
    MailOff: 422, "mail_off",
        "This gateway does not send email. An operator can turn that on with `lockstep set mail`.";
    CallsOff: 422, "calls_off", "The team has not turned this kind of call on.";
    CallFull: 422, "call_full", "The call has 25 people, or the server has reached its limit of concurrent calls.";
    NoEmail: 422, "no_email", "The account has no email address.";
    AccountInUse: 422, "account_in_use",
        "Once an account has been used, only its user or an operator can set its email address.";
    LastAdmin: 422, "last_admin", "This user is the last admin. Add another admin first.";
    TooManyKept: 422, "too_many_kept", "The list of scheduled or streamed messages, reminders, drafts or emoji is full. Remove some first.";
    TooManyTokens: 422, "too_many_tokens", "The user has too many tokens. Revoke one first.";
    SecondFactorState: 422, "second_factor_state",
        "Two-factor authentication is already on for this account, or is off and so cannot be changed.";
    SsoOff: 422, "sso_off", "The team has no single sign-on provider, or the caller's account is not connected to it.";
    ProviderFailed: 424, "provider_failed",
        "The single sign-on provider cannot be reached, or its response is invalid.";
    CallsUnavailable: 424, "calls_unavailable", "No gateway can host the call now. `detail` has the cause.";
    DirectoryFailed: 424, "directory_failed",
        "The LDAP server has failed, or its list of users was not applied. `detail` has the cause.";
    TooManyRequests: 429, "too_many_requests",
        "This client has exceeded its rate limit. Try again after `Retry-After` seconds.";
    TooManyTries: 429, "too_many_tries",
        "Too many wrong passwords or codes were sent for this user or from this IP address. Try again after \
         `Retry-After` seconds.";
    WaitYourTurn: 429, "wait_your_turn",
        "Many clients are connecting at once, so this one is queued. Repeat the request with `Lockstep-Arrival: \
         again` after `Retry-After` seconds.";
    TooManyMails: 429, "too_many_mails",
        "The account has recently requested three emails of this kind. Try again in 20 minutes.";
    HeaderTooLarge: 431, "too_large", "The header is larger than the limit.";
    Internal: 500, "internal", "The gateway failed. A write may have taken effect.";
    WriteFailed: 500, "write_failed",
        "A bug prevents the cluster from applying this write, so retrying does not help. It had no effect, but an \
         earlier one with the same key may have.";
    NoPrimary: 503, "no_primary",
        "The cluster has no primary. This request had no effect, but an earlier one with the same key may have. Try \
         again after `Retry-After` seconds.";
    TooFewReplicas: 503, "too_few_replicas", "Too few data nodes hold the data. Retry as for `no_primary`.";
    Overloaded: 503, "overloaded", "Too many requests are already waiting. Retry as for `no_primary`.";
    TooManyStreams: 503, "too_many_streams",
        "This gateway has too many event streams and WebSockets, in total or for this user. Try another gateway.";
    UpgradeUnfinished: 503, "upgrade_unfinished",
        "This request needs a newer cluster version. An operator finishes the upgrade with `lockstep upgrade`.";
    OutcomeUnknown: 504, "outcome_unknown",
        "The write may have taken effect. Repeat it with the key in `idempotency_key`: you get its result, and it takes \
         effect only once.";
}
