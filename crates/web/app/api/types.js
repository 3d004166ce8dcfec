// The types of the API. `deno task types` writes this file from crates/api/openapi.json.
// deno-fmt-ignore-file

/**
 * @typedef {{
 *   accepted: boolean,
 * }} Accepted
 */

/**
 * @typedef {{
 *   browser_language?: string | null,
 *   email?: string | null,
 *   ends_at?: Instant | null,
 *   keywords?: Array<string> | null,
 *   kind?: AccountKind | null,
 *   language?: string | null,
 *   missed_mail?: boolean | null,
 *   new_email?: string | null,
 *   paused_until?: Instant | null,
 *   picture?: string | null,
 *   quiet_days?: QuietDays | null,
 *   quiet_hours?: QuietHours | null,
 *   reach?: Reach | null,
 *   status?: string | null,
 *   status_until?: Instant | null,
 *   time_zone?: string | null,
 *   title?: string | null,
 * }} AccountAttributes
 */

/**
 * @typedef {{
 *   error?: string | null,
 *   handle: string,
 *   link?: string | null,
 * }} AccountDecision
 */

/**
 * @typedef {{
 *   accounts: Array<AccountDecision>,
 * }} AccountDecisions
 */

/**
 * @typedef {"person" | "bot"} AccountKind
 */

/**
 * @typedef {{
 *   at: Instant,
 *   channel: string,
 *   user: string,
 * }} Addition
 */

/**
 * @typedef {{
 *   additions: Array<Addition>,
 * }} AdditionList
 */

/**
 * @typedef {{
 *   acknowledged?: AlertDeed | null,
 *   channel: string,
 *   count: number,
 *   fired_at: Instant,
 *   id: Id,
 *   labels: Array<AlertLabel>,
 *   links: Array<AlertLink>,
 *   low?: boolean,
 *   member_count?: number | null,
 *   members?: Array<AlertMember> | null,
 *   next_step?: NextStep | null,
 *   opened_at: Instant,
 *   origin: string,
 *   resolved?: AlertDeed | null,
 *   revision: Id,
 *   ringing: Array<string>,
 *   severity?: string | null,
 *   silence?: AlertSilence | null,
 *   source?: string | null,
 *   state: string,
 *   team: string,
 *   text: string,
 *   title: string,
 *   turn: number,
 *   unanswered?: boolean,
 * }} Alert
 */

/**
 * @typedef {{
 *   at: Instant,
 *   restore?: boolean,
 *   user?: string | null,
 *   way?: string | null,
 * }} AlertDeed
 */

/**
 * @typedef {{
 *   alert: Alert,
 *   timeline: Array<AlertMoment>,
 * }} AlertDetails
 */

/**
 * @typedef {{
 *   markdown: string,
 *   name: string,
 * }} AlertExport
 */

/**
 * @typedef {{
 *   name: string,
 *   value: string,
 * }} AlertLabel
 */

/**
 * @typedef {{
 *   title: string,
 *   url: string,
 * }} AlertLink
 */

/**
 * @typedef {{
 *   alerts: Array<Alert>,
 *   firing: number,
 *   next?: Id | null,
 *   open: number,
 * }} AlertList
 */

/**
 * @typedef {{
 *   name: string,
 *   new: boolean,
 * }} AlertMember
 */

/**
 * @typedef {{
 *   at: Instant,
 *   cause?: string | null,
 *   count?: number | null,
 *   due_at?: Instant | null,
 *   members?: Array<string> | null,
 *   people: Array<string>,
 *   restore?: boolean,
 *   round?: number | null,
 *   severity?: string | null,
 *   step?: number | null,
 *   target?: string | null,
 *   type: string,
 *   until?: Instant | null,
 *   user?: string | null,
 *   ways: Array<string>,
 * }} AlertMoment
 */

/**
 * @typedef {{
 *   alert?: Alert | null,
 *   at: Instant,
 *   id: Id,
 *   test?: boolean,
 *   turn: number,
 * }} AlertRing
 */

/**
 * @typedef {{
 *   all?: string | null,
 *   count: number,
 *   rings: Array<AlertRing>,
 * }} AlertRings
 */

/**
 * @typedef {{
 *   kind: string,
 *   until: Instant,
 * }} AlertSilence
 */

/**
 * @typedef {{
 *   error?: SourceError | null,
 *   every_s?: number | null,
 *   id: Id,
 *   key?: string | null,
 *   kind: string,
 *   name: string,
 *   only_high: boolean,
 *   paused_until?: Instant | null,
 *   received_at?: Instant | null,
 *   url?: string | null,
 * }} AlertSource
 */

/**
 * @typedef {{
 *   every_s?: number | null,
 *   name?: string | null,
 *   new_secret?: boolean | null,
 *   only_high?: boolean | null,
 *   pause_s?: number | null,
 * }} AlertSourceChange
 */

/**
 * @typedef {{
 *   sources: Array<AlertSource>,
 * }} AlertSources
 */

/**
 * @typedef {{
 *   at?: Instant | null,
 *   by?: string | null,
 *   id?: Id | null,
 *   people: Array<AlertTestAnswer>,
 * }} AlertTest
 */

/**
 * @typedef {{
 *   answered_at?: Instant | null,
 *   has_device: boolean,
 *   rang_at: Instant,
 *   user: string,
 *   way?: string | null,
 *   ways: Array<string>,
 * }} AlertTestAnswer
 */

/**
 * @typedef {{
 *   firing: number,
 *   open: number,
 * }} AnsweredAlerts
 */

/**
 * @typedef {{
 *   active: boolean,
 *   created_at: Instant,
 *   gap_at?: Instant | null,
 *   given_up?: GivenUpEvents | null,
 *   guests: boolean,
 *   name: string,
 *   reach: Reach,
 *   reads_messages: boolean,
 *   settings: AppSettings,
 *   sockets: number,
 *   trouble?: AppTrouble | null,
 * }} App
 */

/**
 * @typedef {{
 *   cause?: string | null,
 *   ok: boolean,
 * }} AppCheck
 */

/**
 * @typedef {{
 *   command: string,
 *   description?: string,
 *   should_escape?: boolean,
 *   url?: string | null,
 *   usage_hint?: string,
 * }} AppCommand
 */

/**
 * @typedef {{
 *   api_url: string,
 *   app_token: string,
 *   bot_token: string,
 *   signing_secret: string,
 *   verification_token: string,
 * }} AppCredentials
 */

/**
 * @typedef {{
 *   guests?: boolean | null,
 *   manifest?: string | null,
 *   name?: string | null,
 *   password?: string | null,
 *   reach?: Reach | null,
 *   reads_messages?: boolean | null,
 *   settings?: AppSettings | null,
 * }} AppDraft
 */

/**
 * @typedef {{
 *   apps: Array<App>,
 * }} AppList
 */

/**
 * @typedef {{
 *   commands: Array<AppCommand>,
 *   name: string,
 *   shortcuts: Array<AppShortcut>,
 *   title: string,
 * }} AppOffer
 */

/**
 * @typedef {{
 *   password?: string | null,
 * }} AppRenewal
 */

/**
 * @typedef {{
 *   assistant?: boolean,
 *   commands?: Array<AppCommand>,
 *   description?: string,
 *   events?: Array<string> | null,
 *   events_url?: string | null,
 *   options_url?: string | null,
 *   shortcuts?: Array<AppShortcut>,
 *   title?: string,
 *   url?: string | null,
 * }} AppSettings
 */

/**
 * @typedef {{
 *   callback_id: string,
 *   description?: string,
 *   name: string,
 *   type: ShortcutKind,
 * }} AppShortcut
 */

/**
 * @typedef {{
 *   at: Instant,
 *   cause: string,
 * }} AppTrouble
 */

/**
 * @typedef {{
 *   id: Id,
 * }} AppendedPiece
 */

/**
 * @typedef {{
 *   activity: Array<AssistantActivity>,
 *   channels?: Array<string> | null,
 *   ended: boolean,
 *   ends_at: Instant,
 *   host: string,
 *   id: Id,
 *   name: string,
 *   public_only?: boolean,
 *   write: boolean,
 * }} Assistant
 */

/**
 * @typedef {{
 *   at: Instant,
 *   channel?: string | null,
 *   count: number,
 *   message?: Id | null,
 *   tool: string,
 *   words?: string | null,
 * }} AssistantActivity
 */

/**
 * @typedef {{
 *   assistants: Array<Assistant>,
 * }} AssistantList
 */

/**
 * @typedef {{
 *   cancel_url: string,
 *   host: string,
 *   name: string,
 *   receiver: string,
 *   request: string,
 * }} AssistantRequest
 */

/**
 * @typedef {{
 *   channels: Array<string> | null,
 *   ends_at: string,
 *   public_only?: boolean,
 *   write: boolean,
 * }} AssistantTerms
 */

/**
 * @typedef {{
 *   height?: number | null,
 *   id: Id,
 *   name: string,
 *   size: number,
 *   type: string,
 *   width?: number | null,
 * }} Attachment
 */

/**
 * @typedef {{
 *   address?: string | null,
 *   channel?: string | null,
 *   message?: Id | null,
 *   name?: string | null,
 *   retention_days?: number | null,
 *   token?: Id | null,
 * }} AuditDetails
 */

/**
 * @typedef {AuditDetails & {
 *   at: Instant,
 *   by: string,
 *   number: number,
 *   type: string,
 *   user?: string | null,
 * }} AuditEntry
 */

/**
 * @typedef {{
 *   entries: Array<AuditEntry>,
 *   has_more: boolean,
 *   next?: number | null,
 * }} AuditList
 */

/**
 * @typedef {{
 *   url: string,
 * }} AuthorizationUrl
 */

/**
 * @typedef {{
 *   erase_failure?: string | null,
 *   file_failure?: string | null,
 *   lacking_files: number,
 *   lost_files: number,
 *   lost_ids: Array<string>,
 *   must_erase: boolean,
 *   node: number,
 * }} Backlog
 */

/**
 * @typedef {{
 *   at: Instant,
 *   bytes: number,
 *   is_damaged: boolean,
 *   sent_bytes: number,
 * }} Backup
 */

/**
 * @typedef {{
 *   hour: number,
 *   is_running: boolean,
 *   made: Array<Backup>,
 *   months: number,
 *   place: string,
 * }} BackupSetting
 */

/**
 * @typedef {{
 *   id: Id,
 *   title: string,
 *   url: string,
 * }} Bookmark
 */

/**
 * @typedef {{
 *   bookmarks: Array<Bookmark>,
 * }} BookmarkList
 */

/**
 * @typedef {{
 *   title?: string | null,
 *   url?: string | null,
 * }} BookmarkPatch
 */

/**
 * @typedef {{
 *   one_time_code?: string | null,
 *   password?: string | null,
 * }} BothFactors
 */

/**
 * @typedef {{
 *   url: string,
 * }} CalendarLink
 */

/**
 * @typedef {{
 *   answer: string,
 *   ice_servers?: Array<IceServer>,
 *   id: Id,
 *   number: number,
 * }} CallAnswer
 */

/**
 * @typedef {{
 *   call?: string | null,
 *   client: string,
 *   offer: string,
 *   resumes?: boolean,
 *   unreachable?: number | null,
 * }} CallOffer
 */

/**
 * @typedef {{
 *   fault?: string | null,
 *   name: string,
 * }} CallServer
 */

/**
 * @typedef {{
 *   servers: Array<CallServer>,
 * }} CallServers
 */

/**
 * @typedef {{
 *   ended_at?: Instant | null,
 *   number: number,
 *   people: Array<string>,
 *   ringing: Array<Ring>,
 * }} CallState
 */

/**
 * @typedef {{
 *   asked_by: number,
 *   reasons: Array<Reason>,
 *   seen_by: Array<Sign>,
 *   text: string,
 *   unheard: Array<string>,
 * }} Cause
 */

/**
 * @typedef {{
 *   ends_at: string,
 *   port: string,
 *   process: string,
 * }} Certificate
 */

/**
 * @typedef {{
 *   handle: string,
 *   reach: Reach,
 * }} ChangedAccess
 */

/**
 * @typedef {AccountAttributes & {
 *   display_name?: string | null,
 *   handle: string,
 * }} ChangedAccount
 */

/**
 * @typedef {{
 *   app: App,
 *   warnings: Array<string>,
 * }} ChangedApp
 */

/**
 * @typedef {{
 *   id: Id,
 * }} ChangedAssistant
 */

/**
 * @typedef {{
 *   id: Id,
 * }} ChangedBookmark
 */

/**
 * @typedef {{
 *   channel: string,
 * }} ChangedChannel
 */

/**
 * @typedef {Conversation & {
 *   read_revision?: Id | null,
 * }} ChangedConversation
 */

/**
 * @typedef {{
 *   name: string,
 * }} ChangedEmoji
 */

/**
 * @typedef {InboxSummary & {
 *   whole: boolean,
 * }} ChangedInbox
 */

/**
 * @typedef {{
 *   handle: string,
 *   picture?: string | null,
 * }} ChangedPicture
 */

/**
 * @typedef {{
 *   handle: string,
 * }} ChangedUser
 */

/**
 * @typedef {{
 *   archived?: boolean,
 *   bookmarked_at?: Instant | null,
 *   created_at: Instant,
 *   created_by: string,
 *   current_name?: string | null,
 *   name: string,
 *   private?: boolean,
 *   purpose?: string | null,
 *   read_only?: boolean,
 *   retention_days?: number | null,
 *   title?: string | null,
 *   topic?: string | null,
 * }} Channel
 */

/**
 * @typedef {{
 *   guests: Array<string>,
 *   last_post_at?: Instant | null,
 * }} ChannelDetails
 */

/**
 * @typedef {{
 *   channels: Array<Channel>,
 *   has_more: boolean,
 *   next?: string | null,
 * }} ChannelList
 */

/**
 * @typedef {{
 *   archived?: boolean | null,
 *   name?: string | null,
 *   private?: boolean | null,
 *   purpose?: string | null,
 *   read_only?: boolean | null,
 *   title?: string | null,
 *   topic?: string | null,
 * }} ChannelPatch
 */

/**
 * @typedef {{
 *   bytes: number,
 *   channel: string,
 *   files: number,
 *   title?: string | null,
 * }} ChannelStorage
 */

/**
 * @typedef {{
 *   created_at: Instant,
 *   user: string,
 * }} ChannelWebhook
 */

/**
 * @typedef {{
 *   webhooks: Array<ChannelWebhook>,
 * }} ChannelWebhookList
 */

/**
 * @typedef {{
 *   level: Level,
 * }} Choice
 */

/**
 * @typedef {{
 *   active: boolean,
 *   channel?: string | null,
 *   lasting?: boolean,
 *   people?: Array<string>,
 * }} ClientState
 */

/**
 * @typedef {{
 *   channel: string,
 *   closed: boolean,
 * }} ClosedState
 */

/**
 * @typedef {{
 *   backlogs: Array<Backlog>,
 *   certificates: Array<Certificate>,
 *   changes: Array<ViewChangeSummary>,
 *   cluster_id?: string | null,
 *   delays: Array<NodeDelays>,
 *   disk_problem?: DiskProblem | null,
 *   gateways: Array<Gateway>,
 *   last_backup_at?: string | null,
 *   missing_gateways: Array<MissingGateway>,
 *   nodes: Array<Node>,
 *   outlook?: Outlook | null,
 *   problems: Array<ClusterProblem>,
 *   stalls: Array<Stall>,
 *   sync?: Sync | null,
 *   tls_optional: Array<string>,
 *   version?: number | null,
 *   view?: View | null,
 *   witnesses: Array<Witness>,
 * }} Cluster
 */

/**
 * @typedef {{
 *   cause: string,
 *   id: string,
 *   kind: ProblemKind,
 *   machine?: string | null,
 *   remedy: string,
 * }} ClusterProblem
 */

/**
 * @typedef {{
 *   apps: Array<AppOffer>,
 * }} CommandList
 */

/**
 * @typedef {{
 *   email?: string | null,
 *   mail?: boolean,
 *   password?: string | null,
 * }} Confirmation
 */

/**
 * @typedef {ConversationHead & {
 *   archived: boolean,
 *   bookmarked_at?: Instant | null,
 *   closed?: boolean,
 *   current_name?: string | null,
 *   members: Array<string>,
 *   mentions: number,
 *   newest?: Id | null,
 *   purpose?: string | null,
 *   read?: Id | null,
 *   read_only?: boolean,
 *   retention_days?: number | null,
 *   topic?: string | null,
 * }} Conversation
 */

/**
 * @typedef {{
 *   created_at: Instant,
 *   created_by: string,
 *   direct: boolean,
 *   name: string,
 *   private: boolean,
 *   title?: string | null,
 * }} ConversationHead
 */

/**
 * @typedef {ChangedApp & AppCredentials} CreatedApp
 */

/**
 * @typedef {{
 *   id: Id,
 *   token?: string | null,
 * }} CreatedToken
 */

/**
 * @typedef {{
 *   channel: string,
 *   id: Id,
 *   url?: string | null,
 *   user: string,
 * }} CreatedWebhook
 */

/**
 * @typedef {{
 *   factor_secret?: string | null,
 *   handle: string,
 *   one_time_code?: string | null,
 *   password?: string | null,
 * }} Credentials
 */

/**
 * @typedef {{
 *   link?: JoinLink | null,
 * }} CurrentJoinLink
 */

/**
 * @typedef {{
 *   added_by?: string | null,
 *   alias_of?: string | null,
 *   name: string,
 *   picture?: string | null,
 * }} CustomEmoji
 */

/**
 * @typedef {{
 *   accepted: Array<string>,
 *   ballot: string,
 *   promised: Array<string>,
 *   votes: number,
 * }} Decision
 */

/**
 * @typedef {{
 *   channel: Channel,
 *   deleted_at: Instant,
 *   deleted_by: string,
 *   restorable_until?: Instant | null,
 * }} DeletedChannel
 */

/**
 * @typedef {{
 *   channels: Array<DeletedChannel>,
 * }} DeletedChannelList
 */

/**
 * @typedef {{
 *   added_at: Instant,
 *   id: Id,
 *   name: string,
 *   service: string,
 * }} Device
 */

/**
 * @typedef {{
 *   auth: string,
 *   p256dh: string,
 * }} DeviceKeys
 */

/**
 * @typedef {{
 *   devices: Array<Device>,
 * }} DeviceList
 */

/**
 * @typedef {{
 *   sources: Array<DirectorySource>,
 * }} Directory
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   next?: string | null,
 *   total: number,
 * }} DirectoryPlace
 */

/**
 * @typedef {{
 *   changed_at?: Instant | null,
 *   groups: number,
 *   host?: string | null,
 *   people: number,
 *   problem?: string | null,
 *   source: string,
 * }} DirectorySource
 */

/**
 * @typedef {{
 *   disabled: boolean,
 *   handle: string,
 * }} DisabledUser
 */

/**
 * @typedef {{
 *   free_bytes: number,
 *   kinds?: DiskKinds | null,
 *   room: string,
 *   used_bytes: number,
 * }} Disk
 */

/**
 * @typedef {{
 *   files_bytes: number,
 *   log_bytes: number,
 *   messages_bytes: number,
 *   reserve_bytes: number,
 *   search_bytes: number,
 * }} DiskKinds
 */

/**
 * @typedef {{
 *   remedy: string,
 *   room: string,
 *   text: string,
 * }} DiskProblem
 */

/**
 * @typedef {Record<string, any>} Document
 */

/**
 * @typedef {{
 *   channel: string,
 *   revision: Id,
 *   saved_at: Instant,
 *   text: string,
 *   thread?: Id | null,
 * }} Draft
 */

/**
 * @typedef {{
 *   drafts: Array<Draft>,
 *   has_more: boolean,
 *   next?: string | null,
 * }} DraftList
 */

/**
 * @typedef {{
 *   code: string,
 * }} EmailCode
 */

/**
 * @typedef {{
 *   emoji: Array<CustomEmoji>,
 * }} EmojiList
 */

/**
 * @typedef {{
 *   ended: number,
 * }} EndedSessions
 */

/**
 * @typedef {{
 *   from_markdown?: boolean,
 * }} Ending
 */

/**
 * @typedef {{
 *   turn?: number | null,
 * }} Escalation
 */

/**
 * @typedef {{
 *   repeats: number,
 *   round_s: number,
 *   steps: Array<EscalationStep>,
 *   until_answered?: boolean,
 * }} EscalationPolicy
 */

/**
 * @typedef {{
 *   after_s: number,
 *   target: string,
 *   team?: string | null,
 *   user?: string | null,
 * }} EscalationStep
 */

/**
 * @typedef {{
 *   account?: ChangedAccount | null,
 *   at: Instant,
 *   channel?: Channel | null,
 *   channel_created?: boolean,
 *   for_you?: boolean,
 *   group?: string | null,
 *   id: string,
 *   member?: string | null,
 *   message?: Message | null,
 *   moved_in?: Id | null,
 *   moved_out?: Id | null,
 *   reaction?: string | null,
 *   read?: Id | null,
 *   read_revision?: Id | null,
 *   type: string,
 *   user: string,
 * }} Event
 */

/**
 * @typedef {{
 *   handle?: string | null,
 *   secret?: string | null,
 * }} FactorOwner
 */

/**
 * @typedef {{
 *   password?: string | null,
 * }} FactorReset
 */

/**
 * @typedef {{
 *   max_bytes: number,
 *   max_file_bytes: number,
 * }} FileLimits
 */

/**
 * @typedef {{
 *   message: Message,
 *   read?: Id | null,
 * }} FollowedThread
 */

/**
 * @typedef {{
 *   following: boolean,
 * }} Following
 */

/**
 * @typedef {{
 *   channel?: string | null,
 *   file_count: number,
 *   id: Id,
 *   posted_at: Instant,
 *   text: string,
 *   user: string,
 * }} Forwarded
 */

/**
 * @typedef {Channel & {
 *   details?: ChannelDetails | null,
 *   joined: boolean,
 *   member_count: number,
 *   slack_id: string,
 * }} FoundChannel
 */

/**
 * @typedef {DirectoryPlace & {
 *   channels: Array<FoundChannel>,
 * }} FoundChannels
 */

/**
 * @typedef {User & {
 *   details?: UserDetails | null,
 *   invitation_expires_at?: Instant | null,
 *   member?: boolean | null,
 *   slack_id: string,
 * }} FoundUser
 */

/**
 * @typedef {DirectoryPlace & {
 *   users: Array<FoundUser>,
 * }} FoundUsers
 */

/**
 * @typedef {{
 *   name: string,
 *   url: string,
 * }} Gateway
 */

/**
 * @typedef {{
 *   url: string,
 * }} GivenConsent
 */

/**
 * @typedef {{
 *   at: Instant,
 *   cause: string,
 *   count: number,
 * }} GivenUpEvents
 */

/**
 * @typedef {{
 *   channels: Array<string>,
 *   handle: string,
 *   joined: boolean,
 *   key: string,
 *   member_count: number,
 *   role?: GroupRole | null,
 *   slack_id: string,
 *   source: string,
 *   title?: string | null,
 * }} Group
 */

/**
 * @typedef {{
 *   groups: Array<Group>,
 * }} GroupList
 */

/**
 * @typedef {{
 *   add?: Array<string>,
 *   channels?: Array<string> | null,
 *   handle?: string | null,
 *   password?: string | null,
 *   remove?: Array<string>,
 *   role?: GroupRole | null,
 *   title?: string | null,
 * }} GroupPatch
 */

/**
 * @typedef {"admin" | "guest"} GroupRole
 */

/**
 * @typedef {{
 *   status: string,
 * }} Health
 */

/**
 * @typedef {{
 *   credential: string,
 *   urls: Array<string>,
 *   username: string,
 * }} IceServer
 */

/**
 * @typedef {string} Id
 */

/**
 * @typedef {{
 *   handles: Array<string>,
 *   password?: string | null,
 *   same_person: boolean,
 * }} IdentityDecision
 */

/**
 * @typedef {{
 *   message: Message,
 *   reason?: string | null,
 * }} InboxItem
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   items: Array<InboxItem>,
 *   next?: string | null,
 * }} InboxPage
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   items: Array<NewItem>,
 *   levels: Record<string, any>,
 * }} InboxSummary
 */

/**
 * @typedef {string} Instant
 */

/**
 * @typedef {{
 *   action?: Record<string, any> | null,
 *   all?: boolean,
 *   app?: string | null,
 *   callback_id?: string | null,
 *   channel?: string | null,
 *   client: string,
 *   message?: string | null,
 *   seal?: string | null,
 *   text?: string | null,
 *   thread?: string | null,
 *   type: InteractionKind,
 *   values?: Record<string, any> | null,
 * }} Interaction
 */

/**
 * @typedef {"command" | "action" | "options" | "shortcut" | "submit" | "close"} InteractionKind
 */

/**
 * @typedef {Record<string, any>} InteractionResult
 */

/**
 * @typedef {{
 *   handle: string,
 *   link?: string | null,
 *   mail_error?: string | null,
 *   mailed?: boolean,
 * }} Invitation
 */

/**
 * @typedef {{
 *   gateway?: string | null,
 *   name: string,
 *   retrying: number,
 *   runs: boolean,
 *   trouble?: Trouble | null,
 * }} Job
 */

/**
 * @typedef {{
 *   all_jobs: Array<JobState>,
 *   jobs: Array<Job>,
 *   warnings: Array<string>,
 * }} JobList
 */

/**
 * @typedef {{
 *   cause?: string | null,
 *   gateways: Array<string>,
 *   name: string,
 *   runner: string,
 *   state: string,
 * }} JobState
 */

/**
 * @typedef {{
 *   expires_at: Instant,
 *   max_uses: number,
 *   url: string,
 *   usable: boolean,
 *   uses: number,
 * }} JoinLink
 */

/**
 * @typedef {{
 *   code: string,
 * }} JoinLinkCode
 */

/**
 * @typedef {{
 *   certain: boolean,
 *   channel?: string | null,
 *   id: Id,
 *   kind: string,
 *   name?: string | null,
 *   used_at?: Instant | null,
 *   user: string,
 * }} KnownSecret
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   reminders: Array<Reminder>,
 *   saved: Array<Id>,
 * }} Later
 */

/**
 * @typedef {"all" | "all_with_replies" | "mentions" | "mute"} Level
 */

/**
 * @typedef {{
 *   file_bytes_max: number,
 *   files_max: number,
 * }} Limits
 */

/**
 * @typedef {{
 *   display_name?: string | null,
 *   handle: string,
 *   may_choose_handle: boolean,
 * }} LinkOwner
 */

/**
 * @typedef {{
 *   secret: string,
 * }} LinkSecret
 */

/**
 * @typedef {{
 *   people: Array<ListedPerson>,
 * }} ListedPeople
 */

/**
 * @typedef {{
 *   error?: string | null,
 *   existing: boolean,
 *   handle?: string | null,
 *   invitation?: Invitation | null,
 *   line: number,
 *   text: string,
 * }} ListedPerson
 */

/**
 * @typedef {{
 *   email: string,
 * }} LostPassword
 */

/**
 * @typedef {{
 *   disk_bytes?: number | null,
 *   files_bytes?: number | null,
 *   flush_history_us: Array<number>,
 *   flush_us?: number | null,
 *   free_bytes?: number | null,
 *   gateways: Array<string>,
 *   host: string,
 *   is_here: boolean,
 *   lacking_files?: number | null,
 *   lag?: number | null,
 *   leads: boolean,
 *   messages_bytes?: number | null,
 *   name: string,
 *   nodes: Array<number>,
 *   people?: number | null,
 *   running_s?: number | null,
 *   state: string,
 * }} Machine
 */

/**
 * @typedef {{
 *   last_backup_at?: Instant | null,
 *   machines: Array<Machine>,
 *   problems: Array<ClusterProblem>,
 *   settings: TeamSettings,
 * }} MachineList
 */

/**
 * @typedef {{
 *   ticket: string,
 *   url: string,
 * }} MachineTicket
 */

/**
 * @typedef {{
 *   machines: Array<MachineTicket>,
 * }} MachineTickets
 */

/**
 * @typedef {{
 *   at_once: number,
 *   count: number,
 *   needed: Array<string>,
 *   text: string,
 * }} Machines
 */

/**
 * @typedef {{
 *   fault?: string | null,
 *   sent_to?: string | null,
 * }} MailTest
 */

/**
 * @typedef {{
 *   marked: boolean,
 * }} Marked
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   members: Array<string>,
 *   next?: string | null,
 * }} MemberList
 */

/**
 * @typedef {{
 *   channel: string,
 *   member: string,
 * }} Membership
 */

/**
 * @typedef {{
 *   alert?: Alert | null,
 *   broadcast?: boolean,
 *   call?: CallState | null,
 *   channel: string,
 *   deleted_at?: Instant | null,
 *   edited_at?: Instant | null,
 *   extras?: Record<string, any> | null,
 *   files?: Array<Attachment>,
 *   forwarded?: Forwarded | null,
 *   id: Id,
 *   last_living_reply_at?: Instant | null,
 *   last_reply_at?: Instant | null,
 *   living_reply_count?: number | null,
 *   moved_from?: Id | null,
 *   poll?: Poll | null,
 *   posted_at: Instant,
 *   preview?: Preview | null,
 *   reactions?: Array<Reaction>,
 *   reply_count?: number | null,
 *   starred_by?: Array<string> | null,
 *   stream?: Stream | null,
 *   text: string,
 *   thread?: Id | null,
 *   user: string,
 *   via?: string | null,
 * }} Message
 */

/**
 * @typedef {{
 *   edited_at?: string | null,
 *   extras?: Record<string, any> | null,
 *   text: string,
 * }} MessageEdit
 */

/**
 * @typedef {{
 *   ids: Array<string>,
 * }} MessageIds
 */

/**
 * @typedef {{
 *   forms?: Array<string>,
 *   has_more: boolean,
 *   messages: Array<Message>,
 *   next?: string | null,
 * }} MessagePage
 */

/**
 * @typedef {{
 *   name: string,
 *   silent_ms?: number | null,
 *   url?: string | null,
 * }} MissingGateway
 */

/**
 * @typedef {{
 *   channel: string,
 *   confirm?: boolean,
 * }} MoveTarget
 */

/**
 * @typedef {{
 *   id: Id,
 * }} MovedThread
 */

/**
 * @typedef {{
 *   channels?: Array<string> | null,
 *   ends_at?: string | null,
 *   password?: string | null,
 *   reach: Reach,
 * }} NewAccess
 */

/**
 * @typedef {{
 *   person?: string | null,
 *   team: string,
 *   text?: string | null,
 *   title: string,
 * }} NewAlert
 */

/**
 * @typedef {{
 *   every_s?: number | null,
 *   kind: string,
 *   name: string,
 * }} NewAlertSource
 */

/**
 * @typedef {{
 *   everybody?: boolean | null,
 *   team?: string | null,
 *   user?: string | null,
 * }} NewAlertTest
 */

/**
 * @typedef {{
 *   of: string,
 * }} NewAlias
 */

/**
 * @typedef {{
 *   title: string,
 *   url: string,
 * }} NewBookmark
 */

/**
 * @typedef {{
 *   request: string,
 *   terms: {
 *   channels: Array<string> | null,
 *   ends_at: string,
 *   public_only?: boolean,
 *   write: boolean,
 * },
 * }} NewConsent
 */

/**
 * @typedef {{
 *   members?: Array<string>,
 *   title?: string | null,
 * }} NewConversation
 */

/**
 * @typedef {{
 *   endpoint: string,
 *   expirationTime?: number | null,
 *   keys: DeviceKeys,
 *   name?: string | null,
 * }} NewDevice
 */

/**
 * @typedef {{
 *   revision?: string | null,
 *   text: string,
 *   thread?: string | null,
 * }} NewDraft
 */

/**
 * @typedef {{
 *   email: string,
 *   password?: string | null,
 * }} NewEmail
 */

/**
 * @typedef {{
 *   factor_secret: string,
 *   one_time_code: string,
 *   password: string,
 * }} NewFactor
 */

/**
 * @typedef {{
 *   channel: string,
 * }} NewFileCopy
 */

/**
 * @typedef {{
 *   channels: Array<string>,
 *   email?: string | null,
 *   ends_at?: string | null,
 *   handle?: string | null,
 *   password?: string | null,
 * }} NewGuest
 */

/**
 * @typedef {{
 *   broadcast?: boolean,
 *   channel: string,
 *   edited?: boolean,
 *   id: Id,
 *   reason: string,
 *   thread?: Id | null,
 * }} NewItem
 */

/**
 * @typedef {{
 *   days: number,
 *   max_uses: number,
 *   password?: string | null,
 * }} NewJoinLink
 */

/**
 * @typedef {{
 *   handle: string,
 * }} NewMember
 */

/**
 * @typedef {{
 *   answers_item?: string | null,
 *   broadcast?: boolean | null,
 *   extras?: Record<string, any> | null,
 *   files?: Array<string> | null,
 *   forward?: string | null,
 *   forward_text?: string | null,
 *   from_markdown?: boolean | null,
 *   last_seen_id?: string | null,
 *   poll?: NewPoll | null,
 *   streaming?: boolean | null,
 *   streaming_status?: string | null,
 *   text: string,
 *   thread?: string | null,
 * }} NewMessage
 */

/**
 * @typedef {{
 *   channel: string,
 *   group: string,
 *   policy?: EscalationPolicy | null,
 *   rotation?: Rotation | null,
 *   time_zone?: string | null,
 * }} NewOnCallTeam
 */

/**
 * @typedef {{
 *   password?: string | null,
 * }} NewOwnWebhook
 */

/**
 * @typedef {{
 *   attestation: string,
 *   client_data: string,
 *   name: string,
 *   state: string,
 * }} NewPasskey
 */

/**
 * @typedef {{
 *   factor_secret?: string | null,
 *   handle?: string | null,
 *   keep_ring_devices?: boolean | null,
 *   old?: string | null,
 *   one_time_code?: string | null,
 *   password: string,
 *   secret?: string | null,
 * }} NewPassword
 */

/**
 * @typedef {{
 *   number?: number | null,
 *   status?: string | null,
 *   text?: string,
 * }} NewPiece
 */

/**
 * @typedef {{
 *   anonymous?: boolean | null,
 *   closes_at?: string | null,
 *   multiple?: boolean | null,
 *   options: Array<string>,
 * }} NewPoll
 */

/**
 * @typedef {{
 *   channel: string,
 *   read: string,
 * }} NewPosition
 */

/**
 * @typedef {{
 *   positions: Array<NewPosition>,
 * }} NewPositions
 */

/**
 * @typedef {{
 *   at: string,
 *   channel?: string | null,
 *   repeat?: Repeat | null,
 *   text: string,
 * }} NewReminder
 */

/**
 * @typedef {{
 *   device?: string | null,
 *   key?: string | null,
 *   kind: string,
 *   name?: string | null,
 *   url?: string | null,
 * }} NewRingDevice
 */

/**
 * @typedef {{
 *   at: string,
 *   broadcast?: boolean | null,
 *   files?: Array<string> | null,
 *   text: string,
 *   thread?: string | null,
 * }} NewScheduled
 */

/**
 * @typedef {{
 *   seconds: number,
 * }} NewSnooze
 */

/**
 * @typedef {{
 *   name: string,
 *   password?: string | null,
 *   scope?: string | null,
 * }} NewToken
 */

/**
 * @typedef {{
 *   admin?: boolean,
 *   earlier?: boolean,
 *   email?: string | null,
 *   handle: string,
 *   password?: string | null,
 * }} NewUser
 */

/**
 * @typedef {{
 *   channel: string,
 *   password?: string | null,
 * }} NewWebhook
 */

/**
 * @typedef {{
 *   secret: string,
 * }} NewWebhookSecret
 */

/**
 * @typedef {{
 *   code: string,
 *   factor_secret?: string | null,
 *   handle: string,
 *   one_time_code?: string | null,
 *   password: string,
 *   unless_unused?: string | null,
 * }} Newcomer
 */

/**
 * @typedef {{
 *   at: Instant,
 *   target: string,
 *   team?: string | null,
 *   user?: string | null,
 * }} NextStep
 */

/**
 * @typedef {{
 *   address: string,
 *   applied?: number | null,
 *   detail?: string | null,
 *   disk?: Disk | null,
 *   id?: number | null,
 *   lag?: number | null,
 *   log_end?: number | null,
 *   speaks?: number | null,
 *   state: string,
 * }} Node
 */

/**
 * @typedef {{
 *   disk_ms: number,
 *   link_ms: number,
 *   node: number,
 *   pauses_ms: number,
 *   probation?: Probation | null,
 *   round_trip_ms?: number | null,
 *   slow?: Slowness | null,
 *   writes_ms: number,
 * }} NodeDelays
 */

/**
 * @typedef {{
 *   ticket: string,
 * }} OfferedTicket
 */

/**
 * @typedef {{
 *   teams: Array<OnCallTeam>,
 * }} OnCall
 */

/**
 * @typedef {{
 *   acknowledged_s?: number | null,
 *   channel: string,
 *   days: Array<Instant>,
 *   gaps: Array<Shift>,
 *   handle: string,
 *   may_edit: boolean,
 *   members: Array<string>,
 *   on_call?: string | null,
 *   overrides: Array<ShiftOverride>,
 *   policy: EscalationPolicy,
 *   rotation: Rotation,
 *   shifts: Array<Shift>,
 *   team: string,
 *   title: string,
 *   unreachable: Array<string>,
 * }} OnCallTeam
 */

/**
 * @typedef {{
 *   acknowledged_s?: number | null,
 *   channel?: string | null,
 *   policy?: EscalationPolicy | null,
 *   rotation?: Rotation | null,
 * }} OnCallTeamChange
 */

/**
 * @typedef {{
 *   channel: Channel,
 * }} OneChannel
 */

/**
 * @typedef {{
 *   message: Message,
 * }} OneMessage
 */

/**
 * @typedef {{
 *   alerts: Array<Alert>,
 *   firing: number,
 *   next?: Id | null,
 *   open: number,
 *   revision?: Id | null,
 * }} OpenAlerts
 */

/**
 * @typedef {{
 *   admin: boolean,
 *   handle: string,
 * }} OpenedAccount
 */

/**
 * @typedef {{
 *   channel: ConversationHead,
 * }} OpenedConversation
 */

/**
 * @typedef {{
 *   at_once: number,
 *   can_serve: boolean,
 *   machines?: Machines | null,
 *   needed: Array<string>,
 *   one_by_one: number,
 *   text: string,
 *   too_few_copies: boolean,
 *   waits_for: Array<Array<string>>,
 * }} Outlook
 */

/**
 * @typedef {{
 *   add?: Array<ShiftOverride>,
 *   remove?: Array<ShiftOverride>,
 * }} OverridesChange
 */

/**
 * @typedef {{
 *   conversations: Array<ChangedConversation>,
 *   groups?: Array<Group> | null,
 *   inbox?: ChangedInbox | null,
 *   lists?: SmallLists | null,
 *   next?: string | null,
 *   since?: string | null,
 *   stale_people?: Array<string> | null,
 *   whole?: boolean | null,
 * }} OwnChanges
 */

/**
 * @typedef {{
 *   conversations: Array<Conversation>,
 *   has_more?: boolean | null,
 *   next?: string | null,
 *   user: string,
 * }} OwnConversations
 */

/**
 * @typedef {{
 *   ldap?: boolean,
 *   password: boolean,
 *   recovery_codes_left: number,
 *   second_factor: boolean,
 *   sso: boolean,
 * }} OwnSignIn
 */

/**
 * @typedef {{
 *   options: Array<number>,
 * }} OwnVote
 */

/**
 * @typedef {{
 *   added_at: Instant,
 *   id: Id,
 *   name: string,
 *   synced: boolean,
 *   used_at?: Instant | null,
 * }} Passkey
 */

/**
 * @typedef {{
 *   options: Record<string, any>,
 *   state: string,
 * }} PasskeyChallenge
 */

/**
 * @typedef {{
 *   passkeys: Array<Passkey>,
 *   works: string,
 * }} PasskeyList
 */

/**
 * @typedef {{
 *   name: string,
 * }} PasskeyPatch
 */

/**
 * @typedef {{
 *   authenticator_data: string,
 *   client_data: string,
 *   credential: string,
 *   signature: string,
 *   state: string,
 *   user_handle: string,
 * }} PasskeyProof
 */

/**
 * @typedef {{
 *   dry_run?: boolean,
 *   list: string,
 *   password?: string | null,
 * }} PeopleList
 */

/**
 * @typedef {{
 *   accept_ms?: number | null,
 *   finish_ms: number,
 *   promise_ms?: number | null,
 *   serve_ms: number,
 *   suspect_ms?: number | null,
 *   trial_ms?: number | null,
 * }} Phases
 */

/**
 * @typedef {{
 *   anonymous: boolean,
 *   closed_at?: Instant | null,
 *   closes_at?: Instant | null,
 *   multiple: boolean,
 *   options: Array<PollOption>,
 *   voters: number,
 * }} Poll
 */

/**
 * @typedef {{
 *   count: number,
 *   text: string,
 *   users: Array<string>,
 * }} PollOption
 */

/**
 * @typedef {{
 *   options: Array<number>,
 *   user: string,
 * }} PollVoter
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   next?: string | null,
 *   voters: Array<PollVoter>,
 * }} PollVoterList
 */

/**
 * @typedef {{
 *   browser_language?: string | null,
 *   keywords?: Array<string> | null,
 *   language?: string | null,
 *   missed_mail?: boolean | null,
 *   paused_until?: string | null,
 *   quiet_days?: QuietDays | null,
 *   quiet_hours?: QuietHours | null,
 * }} PreferencesPatch
 */

/**
 * @typedef {{
 *   active: Array<string>,
 *   lasting?: boolean,
 * }} Presence
 */

/**
 * @typedef {{
 *   description?: string | null,
 *   picture?: PreviewPicture | null,
 *   site: string,
 *   title: string,
 *   url: string,
 * }} Preview
 */

/**
 * @typedef {{
 *   height: number,
 *   path: string,
 *   width: number,
 * }} PreviewPicture
 */

/**
 * @typedef {{
 *   left_ms: number,
 *   period_ms: number,
 * }} Probation
 */

/**
 * @typedef {{
 *   code: string,
 *   detail: string,
 *   field?: string | null,
 *   has_more?: boolean | null,
 *   idempotency_key?: string | null,
 *   replies?: Array<Record<string, any>> | null,
 *   status: number,
 *   title: string,
 *   type: string,
 * }} Problem
 */

/**
 * @typedef {"no_quorum" | "down" | "slow" | "disk" | "files" | "bucket" | "backup" | "no_backup" | "certificate" | "mail" | "bug" | "directory" | "app" | "dns" | "job" | "upgrade" | "settings" | "unanswered" | "on_call" | "lost_writes" | "rotation"} ProblemKind
 */

/**
 * @typedef {{
 *   factor_secret: string,
 *   qr: Array<string>,
 *   uri: string,
 * }} ProposedFactor
 */

/**
 * @typedef {{
 *   fallback_url?: string | null,
 *   url: string,
 * }} ProviderAddress
 */

/**
 * @typedef {{
 *   code: string,
 *   state: string,
 * }} ProviderAnswer
 */

/**
 * @typedef {{
 *   key: string,
 * }} PushKey
 */

/**
 * @typedef {{
 *   cause?: string | null,
 *   sent: boolean,
 *   step?: string | null,
 * }} PushTest
 */

/**
 * @typedef {{
 *   from: string,
 *   to: string,
 * }} QuietDay
 */

/**
 * @typedef {{
 *   days: Record<string, any>,
 *   time_zone: string,
 * }} QuietDays
 */

/**
 * @typedef {{
 *   from: string,
 *   time_zone: string,
 *   to: string,
 * }} QuietHours
 */

/**
 * @typedef {"team" | "invited" | "guest"} Reach
 */

/**
 * @typedef {{
 *   count: number,
 *   name: string,
 *   users: Array<string>,
 * }} Reaction
 */

/**
 * @typedef {{
 *   channel: string,
 *   read: Id,
 * }} ReadPosition
 */

/**
 * @typedef {{
 *   fault?: string | null,
 *   kind: string,
 *   ms?: number | null,
 *   part?: string | null,
 *   who?: string | null,
 * }} Reason
 */

/**
 * @typedef {{
 *   recovery_codes: Array<string>,
 * }} RecoveryCodes
 */

/**
 * @typedef {{
 *   channel: string,
 *   code: string,
 * }} RefusedPosition
 */

/**
 * @typedef {{
 *   at?: Instant | null,
 *   message: Id,
 * }} Reminder
 */

/**
 * @typedef {{
 *   at: string,
 * }} ReminderTime
 */

/**
 * @typedef {{
 *   admin: boolean,
 *   devices: Array<string>,
 *   invitations: Array<string>,
 *   join_link: boolean,
 *   mail: boolean,
 *   scheduled: number,
 *   secrets: Array<KnownSecret>,
 *   sessions: number,
 *   tokens: Array<string>,
 *   webhooks: number,
 * }} Removal
 */

/**
 * @typedef {{
 *   name: string,
 *   removed: boolean,
 * }} RemovedApp
 */

/**
 * @typedef {{
 *   id: Id,
 * }} RemovedDevice
 */

/**
 * @typedef {{
 *   removed: boolean,
 * }} RemovedFactor
 */

/**
 * @typedef {{
 *   handle: string,
 *   removed: boolean,
 * }} RemovedGroup
 */

/**
 * @typedef {{
 *   every: RepeatUnit,
 *   interval?: number | null,
 *   time_zone: string,
 *   weekdays?: Array<number> | null,
 * }} Repeat
 */

/**
 * @typedef {"day" | "week" | "month" | "year"} RepeatUnit
 */

/**
 * @typedef {{
 *   handles: Array<string>,
 *   password?: string | null,
 * }} Resumption
 */

/**
 * @typedef {{
 *   channel: string,
 *   read: Id,
 *   read_revision?: Id | null,
 * }} RevisedPosition
 */

/**
 * @typedef {{
 *   id: Id,
 *   revoked: boolean,
 * }} RevokedToken
 */

/**
 * @typedef {{
 *   id: Id,
 *   revoked: boolean,
 * }} RevokedWebhook
 */

/**
 * @typedef {{
 *   by: string,
 *   user: string,
 * }} Ring
 */

/**
 * @typedef {{
 *   counts: boolean,
 *   failing?: boolean,
 *   gone?: boolean,
 *   id: Id,
 *   key_end?: string | null,
 *   kind: string,
 *   link?: string | null,
 *   name: string,
 *   qr?: Array<string> | null,
 *   rang_at?: Instant | null,
 *   silent?: boolean,
 *   tested: boolean,
 *   url?: string | null,
 * }} RingDevice
 */

/**
 * @typedef {{
 *   acknowledged_by?: string | null,
 *   state: string,
 * }} RingOutcome
 */

/**
 * @typedef {{
 *   count: number,
 *   links: Array<AlertLink>,
 *   opened_at?: Instant | null,
 *   path: string,
 *   severity?: string | null,
 *   team?: string | null,
 *   text: string,
 *   title: string,
 * }} RingPreview
 */

/**
 * @typedef {{
 *   user: string,
 * }} RingSet
 */

/**
 * @typedef {{
 *   monthly_test: boolean,
 *   ntfy_servers: Array<string>,
 *   pushover: boolean,
 *   webhook?: string | null,
 *   webhook_counts: boolean,
 *   webhook_secret?: string | null,
 * }} RingSettings
 */

/**
 * @typedef {{
 *   monthly_test?: boolean | null,
 *   ntfy_servers?: Array<string> | null,
 *   pushover_token?: string | null,
 *   pushover_url?: string | null,
 *   webhook_counts?: boolean | null,
 *   webhook_url?: string | null,
 * }} RingSettingsChange
 */

/**
 * @typedef {{
 *   devices: Array<RingDevice>,
 *   last_test?: AlertTestAnswer | null,
 *   mail: boolean,
 *   ntfy_servers: Array<string>,
 *   pushover: boolean,
 *   webhook: boolean,
 * }} RingSetup
 */

/**
 * @typedef {{
 *   mail?: boolean | null,
 * }} RingSetupChange
 */

/**
 * @typedef {{
 *   accepted_by?: string | null,
 *   cause: string,
 *   id: string,
 *   remedy: string,
 * }} Risk
 */

/**
 * @typedef {{
 *   risks: Array<Risk>,
 * }} RiskList
 */

/**
 * @typedef {{
 *   at: string,
 *   every: string,
 *   people: Array<string>,
 *   starts_on: string,
 *   time_zone: string,
 * }} Rotation
 */

/**
 * @typedef {{
 *   call: CallState,
 *   channel: string,
 *   id: Id,
 * }} RunningCall
 */

/**
 * @typedef {{
 *   calls: Array<RunningCall>,
 *   service: string,
 * }} RunningCalls
 */

/**
 * @typedef {{
 *   revision?: Id | null,
 * }} SavedDraft
 */

/**
 * @typedef {{
 *   revision: Id,
 * }} SavedSidebar
 */

/**
 * @typedef {{
 *   at: Instant,
 *   broadcast?: boolean,
 *   channel?: string | null,
 *   failure?: SendFailure | null,
 *   files: Array<Id>,
 *   id: Id,
 *   reminder?: boolean,
 *   repeat?: Repeat | null,
 *   text: string,
 *   thread?: Id | null,
 * }} Scheduled
 */

/**
 * @typedef {{
 *   id: Id,
 * }} ScheduledId
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   next?: string | null,
 *   scheduled: Array<Scheduled>,
 * }} ScheduledList
 */

/**
 * @typedef {{
 *   at?: string | null,
 *   text?: string | null,
 * }} ScheduledPatch
 */

/**
 * @typedef {{
 *   code: string,
 *   detail: string,
 * }} SendFailure
 */

/**
 * @typedef {AccountAttributes & {
 *   account: boolean,
 *   admin: boolean,
 *   changes?: boolean,
 *   cluster: string,
 *   display_name?: string | null,
 *   edits: boolean,
 *   exposed?: boolean,
 *   machine_names?: boolean,
 *   mail?: boolean,
 *   on_call?: boolean,
 *   passkey_host?: string | null,
 *   sign_in?: SignInRules | null,
 *   team?: string | null,
 *   user?: string | null,
 * }} Session
 */

/**
 * @typedef {{
 *   from: Instant,
 *   instead_of?: string | null,
 *   override?: ShiftOverride | null,
 *   until: Instant,
 *   user?: string | null,
 * }} Shift
 */

/**
 * @typedef {{
 *   from: string,
 *   until: string,
 *   user: string,
 * }} ShiftOverride
 */

/**
 * @typedef {"global" | "message"} ShortcutKind
 */

/**
 * @typedef {{
 *   revision?: string | null,
 *   sections: Array<SidebarSection>,
 * }} Sidebar
 */

/**
 * @typedef {{
 *   channels?: Array<string>,
 *   folded?: boolean,
 *   id: string,
 *   name?: string | null,
 * }} SidebarSection
 */

/**
 * @typedef {{
 *   ms?: number | null,
 *   sign: string,
 *   voter: string,
 * }} Sign
 */

/**
 * @typedef {{
 *   password?: string | null,
 *   passwords?: string | null,
 *   second_factor_required?: boolean | null,
 *   sso_passkeys?: boolean | null,
 * }} SignInPatch
 */

/**
 * @typedef {{
 *   passwords: string,
 *   provider?: string | null,
 *   second_factor_required: boolean,
 *   sso_passkeys?: boolean,
 * }} SignInRules
 */

/**
 * @typedef {{
 *   connect?: boolean,
 *   next?: string | null,
 *   one_time_code?: string | null,
 *   password?: string | null,
 *   secret?: string | null,
 * }} SignOnWish
 */

/**
 * @typedef {{
 *   recovery_codes?: Array<string> | null,
 *   user?: string | null,
 * }} SignedIn
 */

/**
 * @typedef {{
 *   next: string,
 *   user: string,
 * }} SignedOn
 */

/**
 * @typedef {{
 *   part?: string | null,
 *   remedy: string,
 *   since: string,
 *   text: string,
 * }} Slowness
 */

/**
 * @typedef {{
 *   calls?: RunningCalls | null,
 *   drafts?: DraftList | null,
 *   later?: Later | null,
 *   scheduled?: ScheduledList | null,
 *   sidebar?: Sidebar | null,
 * }} SmallLists
 */

/**
 * @typedef {{
 *   at: Instant,
 *   message: string,
 * }} SourceError
 */

/**
 * @typedef {{
 *   at: string,
 *   ms: number,
 *   node?: number | null,
 *   text: string,
 * }} Stall
 */

/**
 * @typedef {Invitation & {
 *   opened?: Array<OpenedAccount> | null,
 *   suspended: boolean,
 *   tokens: Array<SuspendedToken>,
 * }} StolenReset
 */

/**
 * @typedef {{
 *   bytes: number,
 *   channels: Array<ChannelStorage>,
 *   files: number,
 *   max_bytes: number,
 *   private_bytes: number,
 *   private_files: number,
 *   users: Array<UserStorage>,
 * }} StorageUse
 */

/**
 * @typedef {{
 *   positions: Array<RevisedPosition>,
 *   refused: Array<RefusedPosition>,
 * }} StoredPositions
 */

/**
 * @typedef {{
 *   pieces?: number | null,
 *   state: string,
 *   status?: string | null,
 *   stopped_by?: string | null,
 * }} Stream
 */

/**
 * @typedef {{
 *   admin: boolean,
 *   app: boolean,
 *   display_name?: string | null,
 *   handle: string,
 *   inactive: boolean,
 *   reasons: Array<SuspensionReason>,
 *   until?: Instant | null,
 *   waiting?: WaitingPerson | null,
 * }} SuspendedAccount
 */

/**
 * @typedef {{
 *   channel?: string | null,
 *   id: Id,
 *   kind: string,
 *   name?: string | null,
 *   reason: SuspensionReason,
 *   user: string,
 * }} SuspendedToken
 */

/**
 * @typedef {{
 *   accounts: Array<SuspendedAccount>,
 *   tokens: Array<SuspendedToken>,
 *   unconfirmed: Array<string>,
 * }} SuspensionList
 */

/**
 * @typedef {{
 *   kind: string,
 *   user?: string | null,
 * }} SuspensionReason
 */

/**
 * @typedef {{
 *   bytes: number,
 *   bytes_total: number,
 *   index: number,
 *   node: number,
 *   percent?: number | null,
 *   phase: string,
 *   session: string,
 * }} Sync
 */

/**
 * @typedef {{
 *   at: Instant,
 *   id: Id,
 *   members: Array<string>,
 *   others: number,
 *   thread?: Id | null,
 *   type: string,
 *   user?: string | null,
 * }} SystemMessage
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   next?: string | null,
 *   system_messages: Array<SystemMessage>,
 * }} SystemMessageList
 */

/**
 * @typedef {{
 *   assistants: string,
 *   calls: string,
 *   default_channels: Array<string>,
 *   link_previews: boolean,
 *   mail_text: boolean,
 *   member_webhooks: boolean,
 *   name?: string | null,
 *   on_call?: boolean,
 *   push_text: boolean,
 * }} Team
 */

/**
 * @typedef {{
 *   assistants?: string | null,
 *   calls?: string | null,
 *   default_channels?: Array<string> | null,
 *   link_previews?: boolean | null,
 *   mail_text?: boolean | null,
 *   member_webhooks?: boolean | null,
 *   name?: string | null,
 *   push_text?: boolean | null,
 * }} TeamPatch
 */

/**
 * @typedef {{
 *   allowed_hosts: Array<string>,
 *   backups?: BackupSetting | null,
 *   bucket?: string | null,
 *   files: FileLimits,
 *   is_leaving_bucket: boolean,
 *   mail_from?: string | null,
 *   mail_host?: string | null,
 *   ping_host?: string | null,
 * }} TeamSettings
 */

/**
 * @typedef {{
 *   addresses: Array<string>,
 *   answer: string,
 *   ice_servers?: Array<IceServer>,
 *   in_container: boolean,
 *   web_addresses?: Array<string>,
 * }} TestAnswer
 */

/**
 * @typedef {{
 *   offer: string,
 *   server: string,
 * }} TestOffer
 */

/**
 * @typedef {{
 *   password?: string | null,
 *   since?: string | null,
 * }} Theft
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   next?: string | null,
 *   threads: Array<FollowedThread>,
 * }} ThreadPage
 */

/**
 * @typedef {{
 *   read: Id,
 * }} ThreadPosition
 */

/**
 * @typedef {{
 *   following: boolean,
 *   read?: Id | null,
 * }} ThreadState
 */

/**
 * @typedef {{
 *   id: Id,
 * }} ThumbnailSet
 */

/**
 * @typedef {{
 *   created_at: Instant,
 *   id: Id,
 *   kind: string,
 *   name?: string | null,
 *   scope?: string | null,
 *   used_at?: Instant | null,
 * }} Token
 */

/**
 * @typedef {{
 *   current?: Id | null,
 *   tokens: Array<Token>,
 * }} TokenList
 */

/**
 * @typedef {{
 *   at: Instant,
 *   cause: string,
 *   host: string,
 * }} Trouble
 */

/**
 * @typedef {{
 *   channel: string,
 * }} Typing
 */

/**
 * @typedef {{
 *   handle: string,
 * }} UnblockedUser
 */

/**
 * @typedef {{
 *   password?: string | null,
 * }} Unblocking
 */

/**
 * @typedef {{
 *   channel: string,
 *   count: number,
 *   first: Id,
 *   last: Id,
 *   thread: Id,
 * }} UnreadThread
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   threads: Array<UnreadThread>,
 * }} UnreadThreadList
 */

/**
 * @typedef {{
 *   file: Attachment,
 * }} UploadedFile
 */

/**
 * @typedef {{
 *   expires_at: Instant,
 * }} UsableJoinLink
 */

/**
 * @typedef {{
 *   url: string,
 * }} UsedTicket
 */

/**
 * @typedef {AccountAttributes & {
 *   added_at: Instant,
 *   admin: boolean,
 *   disabled: boolean,
 *   display_name?: string | null,
 *   handle: string,
 *   has_password: boolean,
 *   seen_at?: Instant | null,
 * }} User
 */

/**
 * @typedef {{
 *   blocked: boolean,
 *   channels: Array<string>,
 *   exempt: boolean,
 *   groups: Array<string>,
 *   hidden_channels: number,
 *   source: string,
 * }} UserDetails
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   next?: string | null,
 *   users: Array<User>,
 * }} UserList
 */

/**
 * @typedef {{
 *   admin?: boolean | null,
 *   display_name?: string | null,
 *   kind?: AccountKind | null,
 *   password?: string | null,
 *   status?: string | null,
 *   status_until?: string | null,
 *   time_zone?: string | null,
 *   title?: string | null,
 * }} UserPatch
 */

/**
 * @typedef {{
 *   bytes: number,
 *   files: number,
 *   user: string,
 * }} UserStorage
 */

/**
 * @typedef {{
 *   number: number,
 *   primary: number,
 *   replicas: Array<number>,
 *   witnesses: Array<string>,
 * }} View
 */

/**
 * @typedef {{
 *   at: string,
 *   cause: Cause,
 *   decision?: Decision | null,
 *   phases?: Phases | null,
 *   primary: number,
 *   replicas: Array<number>,
 *   stall_ms?: number | null,
 *   text: string,
 *   view: number,
 *   witnesses: Array<string>,
 * }} ViewChange
 */

/**
 * @typedef {{
 *   changes: Array<ViewChange>,
 * }} ViewChangeList
 */

/**
 * @typedef {{
 *   at: string,
 *   cause: string,
 *   stall_ms?: number | null,
 *   view: number,
 * }} ViewChangeSummary
 */

/**
 * @typedef {{
 *   email?: string | null,
 *   name?: string | null,
 *   source: string,
 * }} WaitingPerson
 */

/**
 * @typedef {{
 *   channel: string,
 *   created_at: Instant,
 *   created_by?: string | null,
 *   has_secret: boolean,
 *   id: Id,
 *   used_at?: Instant | null,
 *   user: string,
 * }} Webhook
 */

/**
 * @typedef {{
 *   has_more: boolean,
 *   next?: Id | null,
 *   webhooks: Array<Webhook>,
 * }} WebhookList
 */

/**
 * @typedef {{
 *   has_secret: boolean,
 *   id: Id,
 * }} WebhookSigning
 */

/**
 * @typedef {{
 *   active: boolean,
 *   admin: boolean,
 *   credentials: boolean,
 *   handle: string,
 *   tokens: number,
 *   until: Instant,
 * }} WithheldAccess
 */

/**
 * @typedef {{
 *   people: Array<WithheldAccess>,
 * }} WithheldList
 */

/**
 * @typedef {{
 *   address: string,
 *   detail?: string | null,
 *   name?: string | null,
 *   speaks?: number | null,
 *   state: string,
 * }} Witness
 */

/**
 * @typedef {{
 *   channel_created?: boolean,
 *   id?: Id | null,
 *   message?: Message | null,
 * }} WrittenMessage
 */

/**
 * @typedef {{
 *   "healthz": {
 *     "GET": Health,
 *   },
 *   "metrics": {
 *     "GET": unknown,
 *   },
 *   "readyz": {
 *     "GET": Health,
 *   },
 *   "v1": {
 *     "alerts": {
 *       "GET": AlertList,
 *       "POST": Alert,
 *       "*": {
 *         "GET": AlertDetails,
 *         "acknowledge": {
 *           "POST": Alert,
 *         },
 *         "escalate": {
 *           "POST": Alert,
 *         },
 *         "export": {
 *           "GET": AlertExport,
 *         },
 *         "resolve": {
 *           "POST": Alert,
 *         },
 *         "snooze": {
 *           "POST": Alert,
 *         },
 *       },
 *     },
 *     "apps": {
 *       "GET": AppList,
 *       "POST": CreatedApp,
 *       "*": {
 *         "DELETE": RemovedApp,
 *         "PUT": ChangedApp,
 *         "check": {
 *           "POST": AppCheck,
 *         },
 *         "secrets": {
 *           "POST": CreatedApp,
 *         },
 *       },
 *     },
 *     "assistants": {
 *       "GET": AssistantList,
 *       "consents": {
 *         "POST": GivenConsent,
 *       },
 *       "requests": {
 *         "POST": AssistantRequest,
 *       },
 *       "*": {
 *         "PUT": ChangedAssistant,
 *       },
 *     },
 *     "audit": {
 *       "GET": AuditList,
 *     },
 *     "backups": {
 *       "POST": TeamSettings,
 *     },
 *     "calls": {
 *       "GET": RunningCalls,
 *       "servers": {
 *         "POST": CallServers,
 *       },
 *       "test": {
 *         "POST": TestAnswer,
 *       },
 *     },
 *     "channels": {
 *       "GET": ChannelList,
 *       "*": {
 *         "DELETE": OneChannel,
 *         "GET": OneChannel,
 *         "PATCH": ChangedChannel,
 *         "PUT": OneChannel,
 *         "bookmarks": {
 *           "GET": BookmarkList,
 *           "POST": ChangedBookmark,
 *           "*": {
 *             "DELETE": ChangedBookmark,
 *             "PATCH": ChangedBookmark,
 *           },
 *         },
 *         "call": {
 *           "POST": CallAnswer,
 *           "link": {
 *             "POST": WrittenMessage,
 *           },
 *           "rings": {
 *             "*": {
 *               "DELETE": RingSet,
 *               "PUT": RingSet,
 *             },
 *           },
 *         },
 *         "closed": {
 *           "DELETE": ClosedState,
 *           "PUT": ClosedState,
 *         },
 *         "delete": {
 *           "POST": ChangedChannel,
 *         },
 *         "draft": {
 *           "PUT": SavedDraft,
 *         },
 *         "files": {
 *           "POST": UploadedFile,
 *         },
 *         "members": {
 *           "DELETE": Membership,
 *           "GET": MemberList,
 *           "POST": Membership,
 *         },
 *         "messages": {
 *           "GET": MessagePage,
 *           "POST": WrittenMessage,
 *         },
 *         "notifications": {
 *           "PUT": Choice,
 *         },
 *         "read": {
 *           "PUT": ReadPosition,
 *         },
 *         "restore": {
 *           "POST": ChangedChannel,
 *         },
 *         "scheduled": {
 *           "POST": ScheduledId,
 *         },
 *         "stars": {
 *           "GET": MessagePage,
 *         },
 *         "system-messages": {
 *           "GET": SystemMessageList,
 *         },
 *         "typing": {
 *           "POST": Typing,
 *         },
 *         "webhooks": {
 *           "GET": ChannelWebhookList,
 *           "POST": CreatedWebhook,
 *         },
 *       },
 *     },
 *     "cluster": {
 *       "GET": Cluster,
 *       "changes": {
 *         "GET": ViewChangeList,
 *       },
 *     },
 *     "commands": {
 *       "GET": CommandList,
 *     },
 *     "conversations": {
 *       "POST": OpenedConversation,
 *     },
 *     "deleted-channels": {
 *       "GET": DeletedChannelList,
 *     },
 *     "directory": {
 *       "channels": {
 *         "GET": FoundChannels,
 *       },
 *       "users": {
 *         "GET": FoundUsers,
 *       },
 *     },
 *     "drafts": {
 *       "GET": DraftList,
 *     },
 *     "emoji": {
 *       "GET": EmojiList,
 *       "*": {
 *         "DELETE": ChangedEmoji,
 *         "PUT": ChangedEmoji,
 *         "alias": {
 *           "PUT": ChangedEmoji,
 *         },
 *         "picture": {
 *           "GET": unknown,
 *         },
 *       },
 *     },
 *     "events": {
 *       "GET": unknown,
 *     },
 *     "files": {
 *       "*": {
 *         "GET": unknown,
 *         "copies": {
 *           "POST": UploadedFile,
 *         },
 *         "pdf": {
 *           "GET": unknown,
 *         },
 *         "thumbnail": {
 *           "GET": unknown,
 *           "PUT": ThumbnailSet,
 *         },
 *       },
 *     },
 *     "groups": {
 *       "GET": GroupList,
 *       "POST": Group,
 *       "*": {
 *         "DELETE": RemovedGroup,
 *         "PATCH": Group,
 *         "members": {
 *           "GET": MemberList,
 *         },
 *       },
 *     },
 *     "guests": {
 *       "POST": Invitation,
 *     },
 *     "inbox": {
 *       "GET": InboxPage,
 *       "additions": {
 *         "GET": AdditionList,
 *         "*": {
 *           "DELETE": ChangedChannel,
 *         },
 *       },
 *       "done": {
 *         "POST": Marked,
 *       },
 *       "summary": {
 *         "GET": InboxSummary,
 *       },
 *     },
 *     "interactions": {
 *       "POST": InteractionResult,
 *     },
 *     "invitations": {
 *       "POST": ListedPeople,
 *     },
 *     "jobs": {
 *       "GET": JobList,
 *     },
 *     "later": {
 *       "GET": Later,
 *     },
 *     "limits": {
 *       "GET": Limits,
 *     },
 *     "machines": {
 *       "GET": MachineList,
 *     },
 *     "mail": {
 *       "test": {
 *         "POST": MailTest,
 *       },
 *       "unsubscribe": {
 *         "*": {
 *           "GET": unknown,
 *           "POST": Accepted,
 *         },
 *       },
 *     },
 *     "me": {
 *       "GET": OwnConversations,
 *       "PATCH": ChangedUser,
 *       "changes": {
 *         "GET": OwnChanges,
 *       },
 *       "clients": {
 *         "*": {
 *           "PUT": Presence,
 *         },
 *       },
 *       "devices": {
 *         "GET": DeviceList,
 *         "POST": Device,
 *         "*": {
 *           "DELETE": RemovedDevice,
 *           "test": {
 *             "POST": PushTest,
 *           },
 *         },
 *       },
 *       "email": {
 *         "DELETE": Accepted,
 *         "PUT": Accepted,
 *         "confirm": {
 *           "POST": Accepted,
 *         },
 *       },
 *       "notifications": {
 *         "PATCH": AccountAttributes,
 *       },
 *       "passkeys": {
 *         "GET": PasskeyList,
 *         "POST": PasskeyList,
 *         "challenge": {
 *           "POST": PasskeyChallenge,
 *         },
 *         "*": {
 *           "PATCH": PasskeyList,
 *           "remove": {
 *             "POST": PasskeyList,
 *           },
 *         },
 *       },
 *       "picture": {
 *         "PUT": ChangedPicture,
 *       },
 *       "read": {
 *         "PUT": StoredPositions,
 *       },
 *       "recovery-codes": {
 *         "POST": RecoveryCodes,
 *       },
 *       "ring-devices": {
 *         "POST": RingDevice,
 *         "*": {
 *           "DELETE": RingSetup,
 *         },
 *       },
 *       "ring-setup": {
 *         "GET": RingSetup,
 *         "PATCH": RingSetup,
 *       },
 *       "rings": {
 *         "GET": AlertRings,
 *         "*": {
 *           "answer": {
 *             "POST": AlertRings,
 *           },
 *         },
 *       },
 *       "second-factor": {
 *         "PUT": RecoveryCodes,
 *         "remove": {
 *           "POST": RemovedFactor,
 *         },
 *       },
 *       "shifts": {
 *         "link": {
 *           "POST": CalendarLink,
 *         },
 *       },
 *       "sidebar": {
 *         "GET": Sidebar,
 *         "PUT": SavedSidebar,
 *       },
 *       "sign-in": {
 *         "GET": OwnSignIn,
 *       },
 *     },
 *     "messages": {
 *       "*": {
 *         "DELETE": WrittenMessage,
 *         "GET": OneMessage,
 *         "PATCH": WrittenMessage,
 *         "done": {
 *           "DELETE": Marked,
 *           "PUT": Marked,
 *         },
 *         "files": {
 *           "*": {
 *             "DELETE": WrittenMessage,
 *           },
 *         },
 *         "finish": {
 *           "POST": WrittenMessage,
 *         },
 *         "move": {
 *           "POST": MovedThread,
 *         },
 *         "pieces": {
 *           "POST": AppendedPiece,
 *         },
 *         "poll": {
 *           "close": {
 *             "POST": WrittenMessage,
 *           },
 *           "voters": {
 *             "GET": PollVoterList,
 *           },
 *         },
 *         "preview": {
 *           "DELETE": WrittenMessage,
 *           "picture": {
 *             "GET": unknown,
 *           },
 *         },
 *         "reactions": {
 *           "DELETE": WrittenMessage,
 *           "PUT": WrittenMessage,
 *         },
 *         "reminder": {
 *           "DELETE": Reminder,
 *           "PUT": Reminder,
 *         },
 *         "replies": {
 *           "GET": MessagePage,
 *         },
 *         "saved": {
 *           "DELETE": Marked,
 *           "PUT": Marked,
 *         },
 *         "star": {
 *           "DELETE": WrittenMessage,
 *           "PUT": WrittenMessage,
 *         },
 *         "stop": {
 *           "POST": WrittenMessage,
 *         },
 *         "vote": {
 *           "GET": OwnVote,
 *           "PUT": WrittenMessage,
 *         },
 *         "follow": {
 *           "DELETE": Following,
 *           "GET": ThreadState,
 *           "PUT": Following,
 *         },
 *         "read": {
 *           "PUT": ThreadPosition,
 *         },
 *       },
 *     },
 *     "on-call": {
 *       "GET": OnCall,
 *       "settings": {
 *         "GET": RingSettings,
 *         "PATCH": RingSettings,
 *       },
 *       "teams": {
 *         "POST": OnCallTeam,
 *         "*": {
 *           "DELETE": OnCall,
 *           "PATCH": OnCallTeam,
 *           "overrides": {
 *             "POST": OnCallTeam,
 *           },
 *           "sources": {
 *             "GET": AlertSources,
 *             "POST": AlertSource,
 *             "*": {
 *               "DELETE": AlertSources,
 *               "PATCH": AlertSources,
 *             },
 *           },
 *         },
 *       },
 *       "test": {
 *         "GET": AlertTest,
 *         "POST": AlertTest,
 *       },
 *     },
 *     "open-alerts": {
 *       "GET": OpenAlerts,
 *       "acknowledge": {
 *         "POST": AnsweredAlerts,
 *       },
 *       "resolve": {
 *         "POST": AnsweredAlerts,
 *       },
 *     },
 *     "openapi.json": {
 *       "GET": Document,
 *     },
 *     "password": {
 *       "POST": SignedIn,
 *       "forgotten": {
 *         "POST": Accepted,
 *       },
 *       "link": {
 *         "POST": LinkOwner,
 *       },
 *     },
 *     "pictures": {
 *       "*": {
 *         "GET": unknown,
 *       },
 *     },
 *     "push": {
 *       "key": {
 *         "GET": PushKey,
 *       },
 *     },
 *     "reminders": {
 *       "POST": ScheduledId,
 *     },
 *     "rings": {
 *       "*": {
 *         "GET": RingPreview,
 *         "POST": RingOutcome,
 *       },
 *     },
 *     "risks": {
 *       "GET": RiskList,
 *       "*": {
 *         "acceptance": {
 *           "DELETE": RiskList,
 *           "PUT": RiskList,
 *         },
 *       },
 *     },
 *     "scheduled": {
 *       "GET": ScheduledList,
 *       "*": {
 *         "DELETE": ScheduledId,
 *         "PATCH": ScheduledId,
 *         "send": {
 *           "POST": WrittenMessage,
 *         },
 *       },
 *     },
 *     "search": {
 *       "GET": MessagePage,
 *     },
 *     "second-factor": {
 *       "secret": {
 *         "POST": ProposedFactor,
 *       },
 *     },
 *     "session": {
 *       "DELETE": SignedIn,
 *       "GET": Session,
 *       "POST": SignedIn,
 *       "passkey": {
 *         "POST": SignedIn,
 *         "challenge": {
 *           "POST": PasskeyChallenge,
 *         },
 *       },
 *       "ticket": {
 *         "PUT": UsedTicket,
 *       },
 *       "tickets": {
 *         "POST": MachineTickets,
 *       },
 *     },
 *     "socket": {
 *       "GET": unknown,
 *     },
 *     "sso": {
 *       "POST": ProviderAddress,
 *       "finish": {
 *         "POST": SignedOn,
 *       },
 *     },
 *     "stars": {
 *       "GET": MessagePage,
 *     },
 *     "storage": {
 *       "GET": StorageUse,
 *     },
 *     "suspensions": {
 *       "GET": SuspensionList,
 *       "confirm": {
 *         "POST": AccountDecisions,
 *       },
 *       "resume": {
 *         "POST": AccountDecisions,
 *       },
 *     },
 *     "team": {
 *       "GET": Team,
 *       "PATCH": Team,
 *       "directory": {
 *         "GET": Directory,
 *         "sync": {
 *           "POST": Directory,
 *         },
 *       },
 *       "join": {
 *         "POST": SignedIn,
 *       },
 *       "join-link": {
 *         "DELETE": CurrentJoinLink,
 *         "GET": CurrentJoinLink,
 *         "POST": CurrentJoinLink,
 *         "check": {
 *           "POST": UsableJoinLink,
 *         },
 *       },
 *       "sign-in": {
 *         "PATCH": SignInRules,
 *       },
 *     },
 *     "threads": {
 *       "GET": ThreadPage,
 *       "unread": {
 *         "GET": UnreadThreadList,
 *       },
 *     },
 *     "tokens": {
 *       "GET": TokenList,
 *       "POST": CreatedToken,
 *       "*": {
 *         "DELETE": RevokedToken,
 *       },
 *     },
 *     "users": {
 *       "GET": UserList,
 *       "POST": Invitation,
 *       "*": {
 *         "DELETE": DisabledUser,
 *         "PATCH": ChangedUser,
 *         "access": {
 *           "PUT": ChangedAccess,
 *         },
 *         "bring-back": {
 *           "POST": UnblockedUser,
 *         },
 *         "link": {
 *           "POST": Invitation,
 *         },
 *         "passkeys": {
 *           "reset": {
 *             "POST": RemovedFactor,
 *           },
 *         },
 *         "picture": {
 *           "DELETE": ChangedPicture,
 *         },
 *         "removal": {
 *           "GET": Removal,
 *         },
 *         "second-factor": {
 *           "reset": {
 *             "POST": RemovedFactor,
 *           },
 *         },
 *         "sessions": {
 *           "DELETE": EndedSessions,
 *         },
 *         "stolen": {
 *           "POST": StolenReset,
 *         },
 *         "unblock": {
 *           "POST": UnblockedUser,
 *         },
 *       },
 *     },
 *     "webhooks": {
 *       "GET": WebhookList,
 *       "POST": CreatedWebhook,
 *       "*": {
 *         "DELETE": RevokedWebhook,
 *         "secret": {
 *           "DELETE": WebhookSigning,
 *           "PUT": WebhookSigning,
 *         },
 *       },
 *     },
 *     "withheld": {
 *       "GET": WithheldList,
 *     },
 *   },
 * }} Routes
 */
