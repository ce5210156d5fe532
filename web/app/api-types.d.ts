// Generated from the OpenAPI document by .ci/api-types.mjs. To update it, run
// UPDATE_DOCS=1 cargo test --workspace --test system openapi::

/** A former off-site destination, as the status names it. */
export type AbandonedDestination = {
  destination: string
  endpoint?: string | null
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
}

/** The credentials of a user or an integration. */
export type Account = {
  api_keys: ApiKey[]
  /** Number of registered certificates. */
  certificates: number
  /** Whether all credentials are revoked, so that the principal cannot sign in. */
  deactivated: boolean
  /** Expiry of the latest unused invitation; null if there is none. */
  invited_until: string | null
  /** Null if there is no password. */
  password_set_at: string | null
  principal: string
  /** An opaque value that changes with the roles and credentials. Each change must name it. */
  revision: string
  /** Includes `agent` for a member of the roster, and roles granted by the OpenID provider. */
  roles: string[]
  /** Number of current sessions. */
  sessions: number
  /** Start of the latest current session. */
  signed_in_at: string | null
  /** Number of SSH keys. */
  ssh_keys: number
  ssh_public_keys: SshKey[]
  /** The only SSO identity that can sign in to the account; null if the account is not bound. */
  sso: SsoBinding | null
}

/** A request to deactivate, reactivate or unbind an account. */
export type AccountChange = {
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The account's current `revision`. */
  revision: string
}

/** The rows that were added to a campaign. */
export type AddedRows = {
  /** The columns of a call list that may concern consent. */
  consent: ConsentColumn[]
  /** The choices without which the file cannot be imported. Empty except in a preview. */
  decisions: string[]
  /** The usable rows that were left out, because the campaign already has their numbers. */
  duplicates: number
  file: FileAccount
  /** The first 10,000 unusable rows. */
  problems: UnusableRow[]
  /** How many numbers of a call list refuse calls. An import stops their rows in all campaigns. */
  refused: number
  /** The number of usable rows. */
  rows: number
  /** The rows of a call list that are called only while the hours hold in several time zones. */
  rows_in_several_zones: number
  /** The rows of all campaigns that the file's refusals have stopped. */
  stopped: number
  /** The number of a call list's rows with struck-through text. */
  struck_rows: number
  /** The number of rows that are left out. */
  unusable: number
}

/** An agent and the agent's current activity. */
export type Agent = {
  agent: string
  /** The time at which this data was current. */
  as_of?: string | null
  contacts: {
    contact: string
    queue: string
    state: string
  }[]
  /** The agent's home site. */
  home_site: string
  /** Site whose servers carry the agent's session. Omitted if it is `site`. */
  host?: string | null
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** Temporary move to other queues; null if there is none. */
  moved: {
    home_site: string
    queues: {[key: string]: number}
    /** An RFC 3339 timestamp. */
    until: string | null
  } | null
  /** Display name. */
  name: string
  /** What keeps offers from the agent, apart from presence and workload. Omitted if nothing does. */
  offer_block?: {
    /** `off-duty`, `maintenance`, `site-down`, `site-returning`, `no-queues`, `no-capacity`, `missed-offers`, `phone-drained` or `no-softphone`. Later releases may add causes. */
    cause: string
    /** The site that the cause concerns; null if none. */
    site: string | null
    /** Whether the agent gets no offers at all, rather than no calls or only the contacts of `site`. */
    total: boolean
  } | null
  /** The agent's usual queues, ignoring any temporary move. */
  queues: string[]
  /** Not-ready reason given by the agent or a supervisor. */
  reason: string | null
  /** Source of the not-ready reason (rona: the agent missed a call); null if the agent is ready or absent. */
  reason_kind: "logged-in" | "rona" | "said" | "supervisor" | "phone-off" | "other-call" | "other" | null
  /** Revision, incremented on each change to the agent. Omitted from lists. */
  revision?: number
  /** Principal who set the agent to ready or not ready; null if set by the agent or automatically. */
  set_by: string | null
  /** An RFC 3339 timestamp. */
  since: string | null
  /** Site where the agent is currently working; null if none. */
  site: string | null
  /** Agent state: talking, writing, connecting, ringing, on-hold, wrap-up, ready, not-ready, unreachable or offline. */
  state: string
  /** The agent's teams. */
  teams: string[]
  /** The agent's usual queues with their grades, ignoring any temporary move. Omitted from lists. */
  usual_queues?: {[key: string]: number}
}

/** Number of agents in each state. */
export type AgentCounts = {
  /** Agents handling at least one contact. */
  busy: number
  /** Agents who are ready and idle, and can be offered contacts. */
  free: number
  /** Agents who are logged in but not ready, and have no contacts. */
  not_ready: number
  /** Not logged in. */
  offline: number
  /** Agents who are ready and idle at a site that receives no offers (drained, lost or returning). */
  out_of_service: number
  /** Agents whose session was lost. */
  unreachable: number
}

/** An agent logged in. */
export type AgentLoggedInEvent = {
  data: {
    /** Site at which the agent works. */
    site: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.agent.logged-in"
}

/** An agent logged out, or was logged out. */
export type AgentLoggedOutEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.agent.logged-out"
}

/** An agent became not ready, for example for a break or after a missed offer. */
export type AgentNotReadyEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.agent.not-ready"
}

/** An unreachable agent did not reconnect in time. */
export type AgentOfflineEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.agent.offline"
}

/** One agent's sampled reviews. */
export type AgentQuality = {
  /** ID of the agent. */
  agent: string
  /** Reviews in which a critical item has 0 points. */
  critical_failures: number
  /** Reviews with a dispute. */
  disputed: number
  /** Reviews that await a reviewer. */
  pending: number
  /** The scores after corrections. */
  score: MeanScore
  /** Reviews that were cancelled or expired. */
  skipped: number
  /** Whether the agent had too few contacts to fill a period's sample. */
  too_few_contacts: boolean
}

/** An agent became ready for contacts. */
export type AgentReadyEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.agent.ready"
}

/** The connection to an agent's desktop or site was lost. */
export type AgentUnreachableEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.agent.unreachable"
}

/** A supervisor's message to the agents of a team, queue or site. */
export type Announcement = {
  audience: Audience
  /** An RFC 3339 timestamp. */
  expires_at: string | null
  id: string
  /** An RFC 3339 timestamp. */
  posted_at: string | null
  /** The principal that posted the announcement. */
  posted_by: string
  /** Plain text. Escape it before inserting it into HTML. */
  text: string
}

/** An API key, without its secret. */
export type ApiKey = {
  /** An RFC 3339 timestamp. */
  added_at: string | null
  /** Null if the key is valid until revoked. */
  expires_at: string | null
  id: string
  name: string
}

/** The outcome of applying edits. */
export type AppliedChanges = {
  /** The changes that this request made and the cluster confirmed. */
  changes: ConfigChange[]
  /** The code of the error that stopped the remaining edits; null if all are in effect. Edits that were in flight may still take effect: plan the same edits again to see what remains. */
  interrupted_by: string | null
}

/** A file attached to a message. */
export type Attachment = {
  /** The file name, as given by the sender. */
  name: string
  /** The size in bytes. */
  size: number
}

/** The agents who receive an announcement. */
export type Audience = {
  team: string
} | {
  queue: string
} | {
  site: string
}

/** A field's old and new value, as `centre.toml` would have them. */
export type AuditChange = {
  after: string | null
  before: string | null
  field: string
}

/** An entry of the audit log. */
export type AuditEntry = {
  /** The ID that all commands of one action share. */
  action: string | null
  /** An RFC 3339 timestamp. */
  at: string | null
  /** The kind of an audit entry. */
  category: "change" | "data-access" | "sign-in"
  /** The changed fields, or the criteria of a search. */
  changes: AuditChange[]
  /** The command's name, as in `quorumcall audit list`, such as `agent put`. */
  command: string
  /** The hash of this entry and all before it. */
  hash: string | null
  /** The position in the replicated log, which is unique. */
  id: string
  /** Whether a backup contains the CA key; null unless the command is `snapshot save`. */
  includes_ca_key: boolean | null
  /** The sequence number in the hash chain. */
  number: number | null
  /** The authentication method and source address. */
  origin: string | null
  principal: string
  reason: string | null
  /** Why the command was rejected; null if it was applied. */
  rejection: string | null
  /** The ID of the command's target; empty if it has none. */
  subject: string
  /** Whether the command has an undo. */
  undoable: boolean
}

/** A page of the audit log. */
export type AuditPage = {
  /** Newest first. A page ends between two milliseconds, so it may exceed `limit`. */
  entries: AuditEntry[]
  /** Whether the node may lack entries, such as those of an island that is not merged yet. */
  incomplete: boolean
  /** The `cursor` of the next page; null on the last page. It may follow an empty page. */
  next_cursor: string | null
}

/** A problem as plain text, in the language of `Accept-Language`. The wording may change. */
export type BackupAdvice = {
  problem: string
  remedy: string
}

/** The backups in one location. */
export type BackupLocation = {
  /** Why that check failed, as human-readable text. */
  check_error: string | null
  /** Why the check that is due could not start, as human-readable text. */
  check_skipped: string | null
  /** When the latest restore check ended. */
  checked_ms: number | null
  /** The number of backups. Null until the location has been reported. */
  count: number | null
  /** Why the latest attempt produced no backup, as human-readable text. */
  error: string | null
  /** Whether the newest backup lacks records that no node had. */
  is_incomplete: boolean
  /** Why that list is outdated, as human-readable text. */
  list_error: string | null
  /** When the list of erasures, objections and revocations was last written. */
  list_ms: number | null
  /** When the newest backup was taken. */
  newest_ms: number | null
  /** When the oldest backup was taken. */
  oldest_ms: number | null
  /** The result of the latest attempt: `ok`, `pending` (none has ended), `skipped` or `failed`. */
  state: string
  /** The bytes that the newest backup added. */
  written_bytes: number | null
}

/** A reason why the backups may not restore the centre. */
export type BackupProblem = {
  /** Whether the problem has lasted long enough for an alarm. */
  is_alarm: boolean
  /** The kind of its alarm, such as `backup-old`. */
  kind: string
  /** A node's id or `off-site`. Null if the problem concerns the whole centre. */
  subject: string | null
  /** The text of its alarm, in English. */
  text: string
}

/** The automatic backups, with a verdict. */
export type BackupReport = {
  /** In the order of `problems`. */
  advice: BackupAdvice[]
  /** The time at which this data was current. */
  as_of?: string | null
  /** The time by which today's backups will have been deleted. Null if no node takes backups. */
  expire_by_ms: number | null
  /** The former off-site destinations whose backups have not expired, oldest first. */
  former: FormerDestination[]
  /** Whether the cluster's feature level has automatic backups. */
  is_enabled: boolean
  /** Whether a backup exists, and there are no `problems`. */
  is_protected: boolean
  /** The recovery key. Null until a node that has it has reported. */
  key: RecoveryKeyStatus | null
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** When the newest backup in any location was taken. Null if there is none. */
  newest_ms: number | null
  /** The backups on each node's own disk. */
  nodes: NodeBackups[]
  /** The off-site destination. Null if there is none. */
  off_site: OffSiteBackups | null
  /** Empty if the backups protect the centre. */
  problems: BackupProblem[]
}

/** The audio quality of one or more softphone calls. Packet loss is `lost` / `packets`. */
export type CallQuality = {
  /** Mean jitter per packet, in ms. */
  jitter_ms: number
  /** Number of lost packets. */
  lost: number
  /** Number of RTP packets expected, including lost ones. */
  packets: number
}

/** The text of a recording's part. */
export type CallTranscript = {
  /** Whether the audio could not be transcribed. */
  failed: boolean
  /** Language code; null if unknown. */
  language: string | null
  /** In order of time. Empty if nobody spoke. */
  segments: TranscriptSegment[]
}

/** An outbound campaign with its progress. */
export type Campaign = {
  /** `dialling`, or the reason why not: `paused`, `ended`, `completed`, `outside-hours`, `queue-closed`, `no-trunk`, `suspended`, `no-agents` or `waiting`. */
  activity: string
  /** The time at which this data was current. */
  as_of?: string | null
  /** The IDs of the pending callbacks that agents have promised. Omitted if there are none, from the list of campaigns, and for roles other than supervisor and admin. */
  callbacks?: string[] | null
  /** The calls in progress. */
  calls: number
  /** Whether today's abandonment leaves room for more lines than agents. */
  can_overdial: boolean
  /** An RFC 3339 timestamp. */
  created_at: string | null
  created_by: string
  /** Each calendar day, oldest first. Omitted from the list of campaigns. */
  days?: CampaignCounts[] | null
  id: string
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** The stored rows that refuse calls, and are not dialled. Omitted from the list of campaigns, and if the node could not count them. */
  refusing_rows?: number | null
  /** The rows that are in progress or have an attempt left. */
  remaining: number
  /** The number of rows by latest result, such as `pending`, `reached` or `no-answer`. */
  results: {[key: string]: number}
  /** Changes with the settings, the status and the list. */
  revision: number
  /** The predictive lines among `calls` that are ringing. */
  ringing: number
  /** The number of rows in the list. */
  rows: number
  settings: CampaignSettings
  /** `running`, `paused` or `ended`. */
  status: string
  /** The sites whose carriers reject the campaign's calls. */
  suspensions: CampaignSuspension[]
  today: CampaignCounts
  total: CampaignCounts
}

/** A request to change a campaign's settings. */
export type CampaignChange = {
  /** Reason for the audit log. */
  reason?: string | null
  /** If given, the change is rejected unless the campaign still has this revision. */
  revision?: number | null
  /** Omitted settings keep their values, and null clears an optional setting. */
  settings: CampaignSettingsPatch
}

/** A campaign's finished attempts in a period. */
export type CampaignCounts = {
  /** Answered calls without an agent, and calls that a failure dropped. */
  abandoned: number
  /** Calls that a person answered, including abandoned calls. */
  answered: number
  attempts: number
  conversions: number
  /** The sum of talk and wrap-up time. */
  handle_ms: number
  /** Calls that an answering machine took. */
  machines: number
  /** The start of the day in the campaign's time zone. Null for the total. */
  start: string | null
}

/** A request to call the rows with one result again. */
export type CampaignReset = {
  /** Reason for the audit log. */
  reason?: string | null
  /** The rows' latest result. */
  result: "no-answer" | "busy" | "invalid-number" | "answering-machine" | "call-again" | "abandoned" | "failed" | "skipped"
}

/** A campaign's settings. */
export type CampaignSettings = {
  /** The limit on abandoned calls per 1,000 answered calls and day, at most 50. */
  abandon_limit_permille: number
  /** The prompt that an abandoned call hears. Required in predictive mode. */
  abandon_prompt: string | null
  /** Attempts per row, from 1 to 15. */
  attempts: number
  /** Attempts per row and day, from 1 to 7. */
  attempts_per_day: number
  /** The number that customers see. */
  caller_id: string
  /** The basis of consent for rows without a `consent` value; at most 200 bytes. */
  consent: string | null
  /** The disposition codes that count as conversions; at most 16. */
  conversion_dispositions: string[]
  /** No call starts from this time. At most 400 days after the campaign's creation. */
  ends_at: string | null
  /** The start of the calling hours in the customer's time zone, such as `09:00`. */
  hours_from: string
  /** The end of the calling hours, at most `24:00`. */
  hours_to: string
  /** The number of the queue's agents that stay available for inbound contacts. If null, a tenth of those who also take inbound calls. */
  inbound_reserve: number | null
  /** The disposition code with which agents mark an answering machine. */
  machine_disposition: string | null
  /** Enables answering-machine detection: of 1,000 detected machines, 1 to 500 count as abandoned people. */
  machine_error_permille: number | null
  /** How calls start. */
  mode: "preview" | "progressive" | "predictive"
  /** The key with which the customer of an abandoned call opts out of marketing calls, or `off`. If null, 9. */
  opt_out_key: string | null
  /** The queue whose agents make the calls. It needs the voice channel. */
  queue: string
  retry_busy_minutes: number
  /** The disposition codes after which a row is retried, as after no answer; at most 16. */
  retry_dispositions: string[]
  retry_machine_minutes: number
  /** The delay after no answer, a failure, an abandoned call or a skipped preview. */
  retry_no_answer_minutes: number
  /** The IANA time zone of the campaign's calendar day, and of rows without their own. It cannot change. */
  time_zone: string
  /** The calling days, from 1 (Monday) to 7. */
  weekdays: number[]
}

/** A campaign's settings. */
export type CampaignSettingsPatch = {
  /** The limit on abandoned calls per 1,000 answered calls and day, at most 50. */
  abandon_limit_permille?: number
  /** The prompt that an abandoned call hears. Required in predictive mode. */
  abandon_prompt?: string | null
  /** Attempts per row, from 1 to 15. */
  attempts?: number
  /** Attempts per row and day, from 1 to 7. */
  attempts_per_day?: number
  /** The number that customers see. */
  caller_id?: string
  /** The basis of consent for rows without a `consent` value; at most 200 bytes. */
  consent?: string | null
  /** The disposition codes that count as conversions; at most 16. */
  conversion_dispositions?: string[]
  /** No call starts from this time. At most 400 days after the campaign's creation. */
  ends_at?: string | null
  /** The start of the calling hours in the customer's time zone, such as `09:00`. */
  hours_from?: string
  /** The end of the calling hours, at most `24:00`. */
  hours_to?: string
  /** The number of the queue's agents that stay available for inbound contacts. If null, a tenth of those who also take inbound calls. */
  inbound_reserve?: number | null
  /** The disposition code with which agents mark an answering machine. */
  machine_disposition?: string | null
  /** Enables answering-machine detection: of 1,000 detected machines, 1 to 500 count as abandoned people. */
  machine_error_permille?: number | null
  /** How calls start. */
  mode?: "preview" | "progressive" | "predictive"
  /** The key with which the customer of an abandoned call opts out of marketing calls, or `off`. If null, 9. */
  opt_out_key?: string | null
  /** The queue whose agents make the calls. It needs the voice channel. */
  queue?: string
  retry_busy_minutes?: number
  /** The disposition codes after which a row is retried, as after no answer; at most 16. */
  retry_dispositions?: string[]
  retry_machine_minutes?: number
  /** The delay after no answer, a failure, an abandoned call or a skipped preview. */
  retry_no_answer_minutes?: number
  /** The IANA time zone of the campaign's calendar day, and of rows without their own. It cannot change. */
  time_zone?: string
  /** The calling days, from 1 (Monday) to 7. */
  weekdays?: number[]
}

/** A request to pause, resume or end a campaign. */
export type CampaignStatusChange = {
  /** Reason for the audit log. */
  reason?: string | null
}

/** A site at which a campaign makes only test calls, until one gets through. */
export type CampaignSuspension = {
  /** The hang-up cause; null if Asterisk could not use the trunk. */
  q850_cause: number | null
  /** An RFC 3339 timestamp. */
  since: string | null
  /** The carrier's final response; null if there was none. */
  sip_status: number | null
  site: string
}

/** The state of the channels beyond their configuration. `/v1/services` has their health. */
export type ChannelOverview = {
  /** The time at which this data was current. */
  as_of?: string | null
  /** The origins of the servers that provide `/widgets/ID/widget.js`, this site's first. */
  chat_servers: string[]
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** The ids of the channels that have a password or token. */
  with_secret: string[]
}

/** The result of a connection test. */
export type ChannelTest = {
  /** Where customers reach the channel, or why the test failed. Plain text. */
  detail: string
  passed: boolean
}

/** A closed contact: all fields of `Record`, and its amendments. */
export type ClosedContact = {
  /** Last agent who handled the contact. */
  agent: string | null
  /** Site at which the agent worked. */
  agent_site: string | null
  /** Amendments made after the contact closed. */
  amendments: ({
    /** The customer's rating, from 0 to 100. */
    csat?: number
    /** `true` if a supervisor dismissed the contact from the list of unserved customers. */
    dismissed?: boolean
    /** Disposition code assigned by an agent after a transfer or after wrap-up ended. */
    disposition?: string
    /** Notes added later by an agent. */
    notes?: string
    /** The customer's answer to the Net Promoter Score (NPS) question, from 0 to 10. */
    nps?: number
    /** External number to which an agent transferred the customer. */
    passed_out?: string
    /** Location of the recording, as reported later by the ingress. */
    recording?: string
    /** Whether the customer's issue was resolved. */
    resolved?: boolean | null
  })[]
  /** Time at which the contact was last answered. */
  answered_at: string | null
  /** Use `answered_at` instead. */
  answered_ms: number | null
  /** Arrival time. */
  arrived_at: string | null
  /** Use `arrived_at` instead. */
  arrived_ms: number
  /** Custom data attached to the contact, at most 4,096 bytes in total. `from` and `customer` link it to the customer's earlier contacts. */
  attributes: {[key: string]: string}
  /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** Closing time. */
  closed_at: string | null
  /** Use `closed_at` instead. */
  closed_ms: number
  /** ID of the contact. */
  contact: string
  /** Disposition code. */
  disposition: string | null
  /** Time of entry into the last queue. */
  entered_queue_at: string | null
  /** Use `entered_queue_at` instead. */
  entered_queue_ms: number
  /** Number of unsuccessful offers. */
  failed_offers: number
  /** Hold time. */
  hold_ms: number
  /** Use `put_in_by` instead. */
  ingress: string
  /** Agents' notes. Omitted from events. */
  notes?: string | null
  /** Final outcome of a contact. */
  outcome: "handled" | "abandoned" | "waited-too-long" | "turned-away-closed" | "turned-away-full" | "flushed" | "lost-ingress" | "orphaned" | "removed" | "consult-over" | "cut" | "unreached" | "withdrawn" | "no-answer" | "busy" | "wrong-number" | "passed-out" | "redialled" | "discarded"
  /** Priority, from 0 to 9. */
  priority: number
  /** Ingress or client that enqueued the contact. */
  put_in_by: string
  /** The contact's last queue. */
  queue: string
  /** Location of the recording. */
  recording: string | null
  /** Whether the customer's issue was resolved. */
  resolved: boolean | null
  /** Answers to the agent script. Omitted if no script was started. */
  script?: ScriptResult | null
  /** Site that carried the contact's media. */
  site: string
  /** Talk time, excluding hold. */
  talk_ms: number
  /** Number of transfers by agents. */
  transfers: number
  /** The contact's history in chronological order. Empty if it only waited in one queue until it closed. Omitted from events. */
  way?: ({
    /** Time since the contact arrived, in ms. */
    after_ms: number
    /** Agent who received the offer, or who finished wrap-up after a transfer. */
    agent?: string
    /** Reason for the move to another queue, or for the unsuccessful offer. */
    cause?: string
    /** Contact id of the consultation. */
    consult?: string
    /** Id of the other contact, for `redial-of` and `redialled`. */
    contact?: string
    /** Number of omitted events, for `left-out` (and `shortened` in older records). */
    count?: number
    /** Hold time within the omitted events, for `shortened`. */
    hold_ms?: number
    /** Audio quality of the agent's softphone, for `call-quality`. */
    quality?: CallQuality | null
    /** Queue that the contact entered. */
    queue?: string
    /** Site where the agent was working. */
    site?: string
    /** Event type: enqueued, overflowed, transferred, offered, offer-ended, connected, held, retrieved, consulted, conferred, became-callback, hung-up, ended, wrap-up, wrapped-up, … */
    what: string
  })[]
  /** Total wrap-up time of all agents. */
  wrap_up_ms: number
}

/** The CloudEvents 1.0 envelope of any event. `Event` describes the data of each type. */
export type CloudEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: string
}

/** A node of the cluster. */
export type ClusterNode = {
  address: string
  id: number
  is_witness: boolean
  site: string
  /** `joining`, `catching-up`, `ready`, `leaving` or `unreachable`. */
  state: string
}

/** The cluster's nodes, and what their placement survives. */
export type ClusterNodes = {
  /** The time at which this data was current. */
  as_of?: string | null
  /** The sites whose loss would stop the cluster now. */
  critical_sites: string[]
  /** How the responding gateway's site runs: `serve`, `service` or `separate`. */
  installation: string
  /** Whether all nodes have loopback addresses, so that no other machine can join. */
  is_local: boolean
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  nodes: ClusterNode[]
  /** The sites that have no node, as after a recovery. */
  sites_without_nodes: string[]
  /** `any-site` if the reachable voters survive the loss of any one site. Otherwise `one-site`, `two-sites`, or `degraded` with three or more. */
  tolerance: string
}

/** The use of one column. */
export type ColumnAccount = {
  /** The column's first distinct values. */
  examples: string[]
  /** The column's heading, which may be empty. */
  heading: string
  /** Whether the column is hidden. */
  hidden: boolean
  /** One of the file's `meanings`. */
  meaning: string
  /** The column's position, from 1. */
  position: number
}

/** A completed erasure. */
export type CompletedErasure = {
  /** When the automatic backups that hold the data will have expired. `null` if none is known. */
  backups_expire_at: string | null
  /** Always `true`. */
  done: boolean
}

/** The change to one configuration object. */
export type ConfigChange = {
  /** `added`, `changed` or `removed`. */
  change: string
  fields: ConfigFieldChange[]
  id: string
  kind: string
}

/** The creation, replacement or removal of one configuration object. */
export type ConfigEdit = {
  /** The object's whole table in `centre.toml`, or null to remove the object. */
  entry: {[key: string]: any} | null
  id: string
  /** `skill`, `calendar`, `queue`, `flow`, `script`, `channel`, `agent`, `break`, `disposition` or `principal`. */
  kind: string
  /** The revision on which the edit is based, or 0 for a new object. */
  revision: number
}

/** Edits of the configuration. */
export type ConfigEdits = {
  edits: ConfigEdit[]
  /** Reason for the audit log. */
  reason?: string | null
}

/** The change to one field, with values as in `centre.toml`. */
export type ConfigFieldChange = {
  after: string | null
  before: string | null
  /** The field's name, dotted for nested tables. Each holiday is a change of its own. */
  field: string
}

/** A configuration object. */
export type ConfigObject = {
  /** The object's table in `centre.toml`. An absent field has its default value. */
  entry: {[key: string]: any}
  /** The revision to send with an edit. */
  revision: number
}

/** The changes that edits make, and their immediate effects. */
export type ConfigPlan = {
  /** The queues whose treatment of new contacts changes. */
  arrivals: ({
    queue: string
    /** Where new contacts go. Names the queue itself if it admits them. */
    treatment: "reject" | "callback" | {
      queue: string
    }
  })[]
  /** One change for each object that differs. */
  changes: ConfigChange[]
  /** The queues whose number of logged-in agents changes. */
  staffing: {
    after: number
    before: number
    queue: string
  }[]
  /** The single points of failure that the edits create, as plain text. */
  warnings: string[]
}

/** The running configuration. Each list is sorted by ID. */
export type Configuration = {
  agents: ConfigObject[]
  /** The time at which this data was current. */
  as_of?: string | null
  backups: ConfigObject[]
  breaks: ConfigObject[]
  calendars: ConfigObject[]
  channels: ConfigObject[]
  /** The country calling code of the default numbering plan, if there is one. */
  country: string | null
  dispositions: ConfigObject[]
  feature_level: number
  flows: ConfigObject[]
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** The centre's name, if the settings have one. */
  name: string | null
  /** For each kind that the web app can edit, its owner: `file` or `web`. */
  owners: {[key: string]: string}
  principals: ConfigObject[]
  /** Unlike other entries, these include default values. */
  queues: ConfigObject[]
  scripts: ConfigObject[]
  sites: ConfigObject[]
  skills: ConfigObject[]
  /** The time zone of reporting days, if one is set. */
  time_zone: string | null
  /** The sites that have only witnesses, and so serve no agents. */
  witness_sites: string[]
}

/** A column that may concern consent. */
export type ConsentColumn = {
  heading: string
  /** The column's position, from 1. */
  position: number
  /** The sheet's name. Empty for a text file. */
  sheet: string
  /** Up to 20 frequent values for each effect. */
  values: ConsentValue[]
}

/** A value of a column that may concern consent. */
export type ConsentValue = {
  /** `call`, `exclude`, `undecided`, or `none` if the value does not concern calls. */
  effect: string
  /** The number of rows with the value. */
  rows: number
  /** The start of the cell. Null stands for all further values with this effect. */
  value: string | null
}

/** A live or closed contact. */
export type Contact = {
  /** Agent assigned to the contact. */
  agent: string | null
  /** Site at which the agent worked. */
  agent_site?: string | null
  /** Number of contacts ahead in the queue. Omitted from lists. */
  ahead?: number | null
  /** Changes after closing, oldest first. A reused id also lists those of its earlier contacts. */
  amendments?: ({
    /** The customer's rating, from 0 to 100. */
    csat?: number
    /** `true` if a supervisor dismissed the contact from the list of unserved customers. */
    dismissed?: boolean
    /** Disposition code assigned by an agent after a transfer or after wrap-up ended. */
    disposition?: string
    /** Notes added later by an agent. */
    notes?: string
    /** The customer's answer to the Net Promoter Score (NPS) question, from 0 to 10. */
    nps?: number
    /** External number to which an agent transferred the customer. */
    passed_out?: string
    /** Location of the recording, as reported later by the ingress. */
    recording?: string
    /** Whether the customer's issue was resolved. */
    resolved?: boolean | null
  })[]
  /** Time at which the contact was last answered. */
  answered_at?: string | null
  /** An RFC 3339 timestamp. */
  arrived_at: string | null
  /** The time at which this data was current. */
  as_of?: string | null
  /** Custom data attached to the contact. Lists include only `name`, `callback` and `from` (or `to` for an outbound call). */
  attributes?: {[key: string]: string}
  /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** Closing time. */
  closed_at?: string | null
  contact: string
  /** Disposition code. */
  disposition?: string | null
  /** Time of entry into the last queue. */
  entered_queue_at?: string | null
  /** Number of unsuccessful offers. */
  failed_offers?: number
  /** Hold time. */
  hold_ms?: number
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** Agents' notes. Omitted from events and lists. */
  notes?: string | null
  /** Final outcome of a contact. */
  outcome?: "handled" | "abandoned" | "waited-too-long" | "turned-away-closed" | "turned-away-full" | "flushed" | "lost-ingress" | "orphaned" | "removed" | "consult-over" | "cut" | "unreached" | "withdrawn" | "no-answer" | "busy" | "wrong-number" | "passed-out" | "redialled" | "discarded"
  /** Priority, from 0 to 9. */
  priority?: number
  /** Ingress or client that enqueued the contact. */
  put_in_by: string
  /** The contact's current queue. */
  queue?: string
  /** Location of the recording. */
  recording?: string | null
  /** Whether the customer's issue was resolved. */
  resolved?: boolean | null
  /** Answers to the agent script. Omitted if no script was started. */
  script?: ScriptResult | null
  /** Site that carries the contact's media. */
  site?: string
  /** Contact state: queued, offered, accepted, connected, held, wrap-up, scheduled, stranded or closed. */
  state: string
  /** Talk time, excluding hold. */
  talk_ms?: number
  /** Number of transfers by agents. */
  transfers?: number
  /** Channel on which the contact waits, if different from its own: a callback whose customer is on the line waits as `voice`. */
  waits_as?: string | null
  /** The contact's history in chronological order. Empty if it only waited in one queue until it closed. Omitted from events. */
  way?: ({
    /** Time since the contact arrived, in ms. */
    after_ms: number
    /** Agent who received the offer, or who finished wrap-up after a transfer. */
    agent?: string
    /** Reason for the move to another queue, or for the unsuccessful offer. */
    cause?: string
    /** Contact id of the consultation. */
    consult?: string
    /** Id of the other contact, for `redial-of` and `redialled`. */
    contact?: string
    /** Number of omitted events, for `left-out` (and `shortened` in older records). */
    count?: number
    /** Hold time within the omitted events, for `shortened`. */
    hold_ms?: number
    /** Audio quality of the agent's softphone, for `call-quality`. */
    quality?: CallQuality | null
    /** Queue that the contact entered. */
    queue?: string
    /** Site where the agent was working. */
    site?: string
    /** Event type: enqueued, overflowed, transferred, offered, offer-ended, connected, held, retrieved, consulted, conferred, became-callback, hung-up, ended, wrap-up, wrapped-up, … */
    what: string
  })[]
  /** Total wrap-up time of all agents. */
  wrap_up_ms?: number
}

/** An agent accepted an offer. */
export type ContactAcceptedEvent = {
  data: {
    /** ID of the agent. */
    agent: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.accepted"
}

/** An integration added notes or set the disposition, possibly after the contact closed. */
export type ContactAnnotatedEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.annotated"
}

/** Notes and a disposition for a live or closed contact. Omitted fields stay unchanged. */
export type ContactAnnotation = {
  /** New disposition code. */
  disposition?: string | null
  /** Lines to merge into the contact's notes. */
  notes?: string | null
  /** Whether the customer's issue was resolved. */
  resolved?: boolean | null
}

/** An integration changed a contact's attributes. Read the contact for the new values. */
export type ContactAttributesChangedEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.attributes-changed"
}

/** A waiting call became a callback. */
export type ContactBecameCallbackEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.became-callback"
}

/** A contact closed. The data is its record, without notes and history. */
export type ContactClosedEvent = {
  data: Record
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.closed"
}

/** The conversation started. */
export type ContactConnectedEvent = {
  data: {
    /** ID of the agent. */
    agent: string
    /** The customer's waiting time. */
    waited_ms: number
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.connected"
}

/** The customer rated a contact, possibly after it closed. */
export type ContactCsatReceivedEvent = {
  data: {
    /** The score, from 0 to 100. */
    csat: number
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.csat-received"
}

/** The disposition or the resolved flag was set, possibly after the contact closed. */
export type ContactDispositionSetEvent = {
  data: {
    /** Disposition code. Absent if unchanged. */
    disposition?: string | null
    /** Whether the customer's issue was resolved. Absent if unchanged. */
    resolved?: boolean | null
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.disposition-set"
}

/** A contact arrived. */
export type ContactEnqueuedEvent = {
  data: {
    /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
    channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
    /** Priority, from 0 to 9. */
    priority: number
    /** Ingress or client that enqueued the contact. */
    put_in_by: string
    /** The requested queue. */
    queue: string
    /** Site that carries the contact's media. */
    site: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.enqueued"
}

/** The agent put the customer on hold. */
export type ContactHeldEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.held"
}

/** The customer answered the Net Promoter Score (NPS) question, possibly after the contact closed. */
export type ContactNpsReceivedEvent = {
  data: {
    /** The answer, from 0 to 10. */
    nps: number
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.nps-received"
}

/** An offer ended without a conversation. */
export type ContactOfferEndedEvent = {
  data: {
    /** ID of the agent. */
    agent: string
    /** The cause, such as `declined` or `bridge-failed`. */
    how: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.offer-ended"
}

/** A contact was offered to an agent. A ring-all queue emits one event per agent. */
export type ContactOfferedEvent = {
  data: {
    /** ID of the agent. */
    agent: string
    /** The queue in which the contact waited. */
    queue: string
    /** The contact's details. Null if the contact closed before the event was sent. */
    screen_pop: ScreenPop | null
    /** Site at which the agent works. */
    site: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.offered"
}

/** A waiting contact overflowed, or was moved, to another queue. */
export type ContactOverflowedEvent = {
  data: {
    /** The previous queue. */
    from: string
    /** The new queue. */
    to: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.overflowed"
}

/** Changes to a waiting contact. Omitted fields stay unchanged. */
export type ContactPatch = {
  /** Attributes to set. Null or an empty string removes an attribute. Attributes that identify the customer cannot change. */
  attributes?: {[key: string]: string | null}
  /** New priority. */
  priority?: number | null
  /** New queue, which must be open and accept the contact's channel. */
  queue?: string | null
}

/** An integration changed a waiting contact's priority. */
export type ContactPriorityChangedEvent = {
  data: {
    /** The previous priority. */
    from: number
    /** The new priority. */
    to: number
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.priority-changed"
}

/** A contact is waiting again, or in another queue. A new contact emits `contact.enqueued`. */
export type ContactQueuedEvent = {
  data: {
    /** The queue in which the contact waits. */
    queue: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.queued"
}

/** The ingress reported a recording, possibly after the contact closed. */
export type ContactRecordingSetEvent = {
  data: {
    /** Location of the recording. */
    recording: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.recording-set"
}

/** The agent took the customer off hold. */
export type ContactRetrievedEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.retrieved"
}

/** The reviewed agent disputed an item. */
export type ContactReviewDisputedEvent = {
  data: ReviewEvent
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.review-disputed"
}

/** A supervisor decided a dispute, which may have raised the score. */
export type ContactReviewResolvedEvent = {
  data: ReviewEvent
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.review-resolved"
}

/** A supervisor scored an agent's part in a contact. Calibrations emit no events. */
export type ContactReviewScoredEvent = {
  data: ReviewEvent
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.review-scored"
}

/** An agent transferred a contact. */
export type ContactTransferredEvent = {
  data: {
    /** The transferring agent. */
    agent: string
    /** The previous queue. */
    from: string
    /** The new queue. */
    to: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.transferred"
}

/** The conversation ended, and the agent started wrap-up. */
export type ContactWrapUpStartedEvent = {
  data: {
    /** ID of the agent. */
    agent: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.contact.wrap-up-started"
}

/** An action on conversations, which are named by their threads' latest contacts. */
export type ConversationAction = {
  action: "assign"
  agent: string
  contacts: string[]
} | {
  action: "close"
  contacts: string[]
} | {
  action: "block"
  contact: string
  /** Blocks an e-mail's `From` address for all authors, such as all users of a web form. */
  whole_sender?: boolean
} | {
  action: "unblock"
  contact: string
} | {
  action: "whisper"
  contact: string
  text: string
} | {
  action: "name"
  contact: string
  name: string
} | {
  action: "change-customer"
  contact: string
  email: string
} | {
  action: "link"
  contact: string
  customer: string
} | {
  action: "unlink"
  contact: string
}

/** The figures of one closed chat, e-mail or messenger conversation. */
export type ConversationFigures = {
  /** Time from arrival to an agent's first reply. Null if no agent replied. */
  first_response_ms: number | null
  /** The inbox that received the conversation. */
  inbox: string
  /** Number of messages. */
  messages: number
  /** Time from arrival to the end, without wrap-up. Null unless an agent replied and the contact was handled. */
  resolution_ms: number | null
}

/** Contact counters and derived ratios. */
export type Counters = {
  /** (Abandoned − short abandons) / offered. */
  abandon_rate: number | null
  /** Contacts abandoned before being answered. */
  abandoned: number
  /** Contacts abandoned within the service level threshold. */
  abandoned_in_target: number
  /** Average handling time: (talk + hold + wrap-up) / handled. */
  aht_ms: number | null
  /** Contacts answered. */
  answered: number
  /** Contacts answered within the queue's service level threshold. */
  answered_in_target: number
  /** Average speed of answer: `wait_ms` / answered. */
  asa_ms: number | null
  /** Contacts converted to callbacks. */
  callbacks: number
  /** Contacts rejected or overflowed because the queue was closed. Excluded from service levels. */
  closed: number
  /** Offers declined by an agent. */
  declined: number
  /** Contacts handled to completion. */
  handled: number
  /** Total hold time. */
  hold_ms: number
  /** Contacts dropped because their ingress was lost, or because they were removed or withdrawn. */
  lost: number
  /** Contacts offered, counted when their wait ends. */
  offered: number
  /** Contacts that overflowed to another queue or to a callback. */
  overflowed: number
  /** Contacts rejected. */
  rejected: number
  /** Offers missed by an agent (ring on no answer). */
  rona: number
  /** The four standard service level variants, to four decimal places; null if there is no data. */
  service_level: {
    /** Answered in target / answered. */
    answered: number | null
    /** Answered in target / (offered − abandoned in target). */
    ignore: number | null
    /** Answered in target / (offered − closed). Tables and dashboards show this variant. */
    negative: number | null
    /** (Answered + abandoned) in target / offered. */
    positive: number | null
  }
  /** Short abandons: contacts abandoned so early that they count as misdialled. */
  short_abandons: number
  /** Total talk time, excluding hold. */
  talk_ms: number
  /** Contacts transferred by an agent. */
  transferred: number
  /** Histogram of answered contacts' wait times: up to 5, 10, 15, 20, 30, 45, 60, 120, 300, 600, 1,800 s, and longer. */
  wait_histogram: number[]
  /** Longest wait time. */
  wait_max_ms: number
  /** Total wait time of answered contacts. */
  wait_ms: number
  /** Total wrap-up time. */
  wrap_up_ms: number
}

/** A created API key. */
export type CreatedApiKey = {
  /** The secret. It is shown only once; null on a retry. */
  key: string | null
}

/** An invitation, valid for three days. */
export type CreatedInvitation = {
  /** An RFC 3339 timestamp. */
  expires_at: string | null
  /** The link, relative to the web app's address. It is shown only once; null on a retry. */
  link: string | null
}

/** A summary of customer satisfaction scores. */
export type CsatResult = {
  /** The margin of error of `score`, at 95% confidence. */
  margin: number | null
  /** Number of contacts with a score. */
  responses: number
  /** The mean, from 0 to 100; null without responses. */
  score: number | null
  /** Sum of the scores, for combining rows. */
  sum: number
  /** Sum of the scores' squares, for combining rows. */
  sum_of_squares: number
}

/** All data held on a customer. */
export type CustomerExport = {
  /** The transcript of each recorded part. */
  call_transcripts: ({
    /** Agent who handled the call. */
    agent: string | null
    /** Number of audio channels. */
    channels: number
    /** ID of the contact. */
    contact: string
    /** Length of the audio. */
    duration_ms: number
    /** The contact's queue at the time. */
    queue: string
    /** The utterances, in order. */
    segments: {
      /** Offset of the end within the part. */
      end_ms: number
      /** `customer`, `agent`, or `mixed` in a mono recording. */
      speaker: string
      /** Offset of the start within the part. */
      start_ms: number
      /** The recognised words. */
      text: string
    }[]
    /** Start time, in ms since the Unix epoch. */
    started_ms: number
    /** Progress of the transcription: `none`, `pending`, `failed` or `ready`. */
    transcript: string
  })[]
  /** The customer's rows in campaigns' lists. */
  campaign_rows: ({
    /** Number of times that the row was dialled. */
    attempts: number
    /** ID of the campaign. */
    campaign: string
    /** Line in the imported file. */
    line: number
    /** Number to dial. */
    number: string
    /** Latest result, such as `pending` or `no-answer`. */
    result: string
    /** The row's own time zone. */
    time_zone: string | null
    /** The other values, by column. */
    values: {[key: string]: string}
  })[]
  /** Closed contacts and consultations, oldest first. */
  contacts: ExportedContact[]
  /** The voicemails, screenshots and sent files of these contacts. */
  files: ({
    /** ID of the contact. */
    contact: string
    /** The content, in Base64. */
    content: string
    /** The `seq` of the file's message. Null for a voicemail. */
    message: number | null
    /** File name. */
    name: string
  })[]
  /** The reasons why data may be missing. */
  gaps: ("records" | "scope" | "transcripts" | "campaign-rows" | "review-comments" | "country-code" | "files")[]
  /** Whether `gaps` has any entry. */
  incomplete: boolean
  /** The customer's other IDs, whose data is included. */
  linked_customers?: string[]
  /** Live contacts. */
  live: ExportedLiveContact[]
  /** The messages of all these contacts. */
  messages: ({
    /** The author's ID, if the author is an agent. */
    agent: string | null
    /** Time when the message reached its mailbox or messenger, if known, or else `at_ms`. */
    arrived_at_ms: number
    /** Time when the cluster recorded the message, in ms since the Unix epoch. */
    at_ms: number
    /** Attached files, without their content. */
    attachments: {
      /** Size in bytes. */
      bytes: number
      /** File name. */
      name: string
    }[]
    /** `customer`, `agent` or `system`. */
    author: string
    /** Addresses in an e-mail's `Cc` header. */
    cc: string[]
    /** ID of the contact. */
    contact: string
    /** `pending`, `sent` or `failed`. Null if the message needs no delivery, and in searches. */
    delivery: string | null
    /** Reason why the delivery failed. */
    failure: string | null
    /** Address in an e-mail's `From` header. */
    from: string | null
    /** ID of the inbox. */
    inbox: string
    /** Whether the message is an internal note, which was not sent. */
    note: boolean
    /** Whether this is the notice that the conversation may have been answered before a restore. */
    possibly_answered: boolean
    /** Whether a supervisor has passed the set-aside message to the agents. */
    released: boolean
    /** Address to which replies go. */
    reply_to: string | null
    /** Display name of the sender. */
    sender_name: string | null
    /** Position in the conversation, from 1. */
    seq: number
    /** Reason why the message was not routed to an agent. */
    set_aside: string | null
    /** Subject of an e-mail. */
    subject: string | null
    /** Plain text. */
    text: string
    /** Addresses in an e-mail's `To` header. */
    to: string[]
    /** Whether the original's text is longer. */
    truncated: boolean
    /** The contact of the undelivered reply that this notice reports. */
    undelivered_contact: string | null
  })[]
  /** Calibrations whose comments are still hidden from the caller. */
  omitted_reviews: number[]
  /** Calls whose recordings are hidden from the caller, or are not in the recording store. */
  omitted_transcripts: string[]
  /** The comments of the contacts' quality reviews. */
  review_comments: ({
    /** Time of writing, in ms since the Unix epoch. */
    at_ms: number
    /** User who wrote the comment. */
    author: string
    /** ID of the reviewed contact. */
    contact: string
    /** Score card item that the comment concerns. */
    item: string | null
    /** Position within that part. */
    offset_ms: number | null
    /** Start time of the recording part that the comment concerns. */
    part: number | null
    /** ID of the review. */
    review: number
    /** The comment. */
    text: string
  })[]
  /** Contacts whose sender only claimed the customer's address, and may be a stranger. */
  unverified: {
    /** Closed contacts and consultations, oldest first. */
    contacts: ExportedContact[]
    /** The voicemails, screenshots and sent files of these contacts. */
    files: ({
      /** ID of the contact. */
      contact: string
      /** The content, in Base64. */
      content: string
      /** The `seq` of the file's message. Null for a voicemail. */
      message: number | null
      /** File name. */
      name: string
    })[]
    /** Live contacts. */
    live: ExportedLiveContact[]
    /** The messages of all these contacts. */
    messages: ({
      /** The author's ID, if the author is an agent. */
      agent: string | null
      /** Time when the message reached its mailbox or messenger, if known, or else `at_ms`. */
      arrived_at_ms: number
      /** Time when the cluster recorded the message, in ms since the Unix epoch. */
      at_ms: number
      /** Attached files, without their content. */
      attachments: {
        /** Size in bytes. */
        bytes: number
        /** File name. */
        name: string
      }[]
      /** `customer`, `agent` or `system`. */
      author: string
      /** Addresses in an e-mail's `Cc` header. */
      cc: string[]
      /** ID of the contact. */
      contact: string
      /** `pending`, `sent` or `failed`. Null if the message needs no delivery, and in searches. */
      delivery: string | null
      /** Reason why the delivery failed. */
      failure: string | null
      /** Address in an e-mail's `From` header. */
      from: string | null
      /** ID of the inbox. */
      inbox: string
      /** Whether the message is an internal note, which was not sent. */
      note: boolean
      /** Whether this is the notice that the conversation may have been answered before a restore. */
      possibly_answered: boolean
      /** Whether a supervisor has passed the set-aside message to the agents. */
      released: boolean
      /** Address to which replies go. */
      reply_to: string | null
      /** Display name of the sender. */
      sender_name: string | null
      /** Position in the conversation, from 1. */
      seq: number
      /** Reason why the message was not routed to an agent. */
      set_aside: string | null
      /** Subject of an e-mail. */
      subject: string | null
      /** Plain text. */
      text: string
      /** Addresses in an e-mail's `To` header. */
      to: string[]
      /** Whether the original's text is longer. */
      truncated: boolean
      /** The contact of the undelivered reply that this notice reports. */
      undelivered_contact: string | null
    })[]
  }
}

/** A customer whose data is exported. */
export type CustomerExportQuery = {
  /** Whether to return an export with `gaps`, instead of the error `export-incomplete`. */
  allow_incomplete?: boolean
  /** Phone number with its country code, or the customer ID that the ingress assigned. */
  customer: string
}

/** An agent on the dashboard. */
export type DashboardAgent = {
  agent: string
  contacts: {
    contact: string
    queue: string
    state: string
  }[]
  /** Contacts handled today, with outbound conversations; null unless the agent is wholly within the caller's scope. */
  handled: number | null
  /** The agent's home site. */
  home_site: string
  /** Site whose servers carry the agent's session. Omitted if it is `site`. */
  host?: string | null
  /** The time from which the current activity counts as unusually long; null if it never does. */
  long_from: string | null
  /** Temporary move to other queues; null if there is none. */
  moved: {
    home_site: string
    queues: {[key: string]: number}
    /** An RFC 3339 timestamp. */
    until: string | null
  } | null
  /** Display name. */
  name: string
  /** What keeps offers from the agent, apart from presence and workload. Omitted if nothing does. */
  offer_block?: {
    /** `off-duty`, `maintenance`, `site-down`, `site-returning`, `no-queues`, `no-capacity`, `missed-offers`, `phone-drained` or `no-softphone`. Later releases may add causes. */
    cause: string
    /** The site that the cause concerns; null if none. */
    site: string | null
    /** Whether the agent gets no offers at all, rather than no calls or only the contacts of `site`. */
    total: boolean
  } | null
  /** The agent's usual queues, ignoring any temporary move. */
  queues: string[]
  /** Not-ready reason given by the agent or a supervisor. */
  reason: string | null
  /** Source of the not-ready reason (rona: the agent missed a call); null if the agent is ready or absent. */
  reason_kind: "logged-in" | "rona" | "said" | "supervisor" | "phone-off" | "other-call" | "other" | null
  /** Revision, incremented on each change to the agent. Omitted from lists. */
  revision?: number
  /** Principal who set the agent to ready or not ready; null if set by the agent or automatically. */
  set_by: string | null
  /** An RFC 3339 timestamp. */
  since: string | null
  /** Site where the agent is currently working; null if none. */
  site: string | null
  /** Agent state: talking, writing, connecting, ringing, on-hold, wrap-up, ready, not-ready, unreachable or offline. */
  state: string
  /** The agent's teams. */
  teams: string[]
  /** The agent's usual queues with their grades, ignoring any temporary move. Omitted from lists. */
  usual_queues?: {[key: string]: number}
}

/** Changes to the list of agents. */
export type DashboardAgents = {
  /** New and changed agents. */
  changed: DashboardAgent[]
  /** The IDs of agents who were deleted or have left the caller's scope. */
  removed: string[]
  /** Whether to discard all agents first. Set in a stream's first event. */
  reset: boolean
}

/** The data of an `agents`, `snapshot` or `beat` event. */
export type DashboardEvent = DashboardAgents | DashboardSnapshot | {
  /** The gateway's clock. */
  now: string | null
}

/** A node of the cluster. */
export type DashboardNode = {
  leader: boolean
  site: string
  /** Whether the responding node or the leader can reach the node. */
  up: boolean
  voter: boolean
}

/** A queue on the dashboard. */
export type DashboardQueue = {
  /** Agents who serve the queue, by state. */
  agents: AgentCounts
  channels: ("voice" | "chat" | "email" | "message" | "callback" | "outgoing")[]
  /** End of a closure by a supervisor or operator; null if there is none. */
  closed_until: string | null
  expected_wait_ms: number | null
  /** Service level over the last 15 minutes, as in the console; null if it has not been evaluated yet. */
  judged_by: LevelNow | null
  longest_wait_ms: number | null
  /** The wait that is longest relative to its channel's service-level threshold; absent if no contact is waiting. */
  most_urgent?: UrgentWait | null
  /** Display name. */
  name: string
  /** Number of contacts that are ringing at an agent or being connected. */
  offered: number
  /** Whether the queue currently accepts contacts. */
  open: boolean
  queue: string
  /** Revision number, incremented on every change to the queue. */
  revision: number
  /** Answered within target / offered, over the last 15 minutes; null if no wait ended in them. */
  service_level: number | null
  /** Number of contacts whose ingress is disconnected. They keep their queue positions. */
  stranded: number
  /** Service-level target: the share of contacts to answer within a threshold. The threshold is that of the queue's first channel among voice, callback, chat, message and e-mail. */
  target: {
    /** Percentage of contacts to answer within the threshold. */
    percent: number
    /** Service level threshold, in ms. */
    within_ms: number
  } | null
  /** The counters of the reporting day. */
  today: Counters
  /** Number of waiting calls, chats and due callbacks that no agent on duty can take now or within a minute. */
  unserved: number
  /** Number of waiting contacts. */
  waiting: number
  /** Handling of contacts that arrive while the queue is closed: rejection, callback or overflow to another queue. */
  when_closed: "reject" | "callback" | {
    queue: string
  }
  with_agents: number
}

/** The queues, sites and alarms within the caller's scope. */
export type DashboardSnapshot = {
  /** Active alarms, excluding shelved ones. */
  alarms: ({
    /** User who last acknowledged the alarm; null if unacknowledged. */
    acknowledged_by: string | null
    /** Time of the acknowledgement; null if unacknowledged, or acknowledged before the cluster recorded such times. */
    acknowledged_since_ms: number | null
    /** Suggested first command, without the `quorumcall` prefix. An ellipsis marks a part to fill in. */
    command: string
    /** Suggested command if none of the queue's agents is on a break; null for other kinds of alarm. */
    command_without_breaks: string | null
    /** Whether the alarm needs immediate attention. */
    critical: boolean
    /** Alarm type and subject, such as `site-lost:lviv`. */
    id: string
    /** What the alarm means, and when it clears. */
    meaning: string
    /** Translations, keyed by language code. */
    meanings: {[key: string]: string}
    /** Handover note for the next shift. */
    note: string | null
    /** Time until which the alarm is shelved; null if it is not shelved. */
    shelved_until_ms: number | null
    /** Time when the alarm was raised, in ms since the Unix epoch. */
    since_ms: number
    /** Description of the problem, in English. */
    text: string
    /** Translations, keyed by language code. */
    texts: {[key: string]: string}
  })[]
  /** The time at which this data was current. It stops while there is no quorum. */
  as_of: string | null
  /** Today's agent time spent available. */
  available_ms: number
  /** Today's agent time with at least one contact. */
  handling_ms: number
  /** The site in island mode that this data covers; null if it covers the whole centre. */
  island: string | null
  nodes: DashboardNode[]
  queues: DashboardQueue[]
  sites: Site[]
  /** The centre's time zone, such as Europe/Kyiv; empty for UTC. */
  time_zone: string
  /** The sites that have only witnesses, and so serve no agents. */
  witness_sites: string[]
}

/** The final result of a reply's delivery. */
export type DeliveryReport = {
  contact: string
  /** Why the reply cannot be delivered, for the agent: at most 200 bytes. Omit it on success. */
  failure?: string | null
  seq: number
}

/** The result of the off-site destination's connection test. */
export type DestinationTest = {
  /** Why the test failed, as plain text. Null if it passed. */
  error: string | null
}

/** The handled contacts of one queue, agent or site that have one disposition. */
export type DispositionCount = {
  contacts: number
  /** The last disposition that an agent set; null for contacts without one. */
  disposition: string | null
  /** ID of the queue, agent or site. */
  id: string
  /** The subset of `contacts` that an agent or the disposition marked as resolved. */
  resolved: number
}

/** The decision of a dispute. */
export type DisputeDecision = {
  /** At most 2,000 bytes. */
  comment?: string | null
  item: string
  /** The corrected points, which must exceed the original points. Null rejects the dispute. */
  points?: number | null
}

/** Who changed the do-not-call list, when and why. */
export type DoNotCallChange = {
  /** An RFC 3339 timestamp. */
  at: string | null
  by: string
  reason: string | null
}

/** An imported bulk list. */
export type DoNotCallList = {
  change: DoNotCallChange
  id: string
  /** Present if only campaigns' calls are blocked. */
  marketing?: boolean
  /** The number of entries. */
  numbers: number
}

/** A request to look up a number. */
export type DoNotCallQuery = {
  number: string
}

/** A request to add or remove a number. */
export type DoNotCallRequest = {
  /** Whether an added number is blocked only for campaigns. A removal applies to both scopes. */
  marketing?: boolean
  /** In E.164, or in national format if the centre has a numbering plan. */
  number: string
  /** Stored with the entry, even after the customer's erasure. At most 200 bytes. */
  reason?: string | null
}

/** The result of a lookup. */
export type DoNotCallStatus = {
  /** The change that listed or removed the number, if any. */
  change: DoNotCallChange | null
  /** The ID of the bulk list, if that change is an import. */
  list: string | null
  /** Whether the number must not be called. */
  listed: boolean
  /** Present if only campaigns' calls are blocked. */
  marketing?: boolean
  /** The number in E.164. */
  number: string
}

/** What draining a site would affect. */
export type DrainPlan = {
  /** The site's logged-in agents, who stop working in an off-duty drain. */
  agents: number
  /** The time at which this data was current. */
  as_of?: string | null
  /** Whether the cluster keeps its quorum if the site's nodes stop. */
  keeps_quorum: boolean
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** The effect of a drain for maintenance. Null below feature level 7, where every drain takes the site's agents off duty. */
  maintenance: {
    /** The agents with desk phones on the site's PBX, who get no calls. */
    desk_phones: number
    /** Whether another site can take the sessions. */
    has_other_host: boolean
    /** The queues in which only those agents take calls. */
    queues_without_phones: string[]
    /** The sessions on the site's servers. */
    sessions: number
  } | null
  /** The site's revision, which a drain must name. */
  revision: number
  /** The queues that only the site's agents serve. */
  unstaffed_queues: string[]
}

/** The measurements of a drill. */
export type DrillMeasurement = {
  /** The drill's id. */
  id: number
  /** The longest gap between log entries. */
  pause_ms: number
  /** The time until the site was declared lost. Null if no site was. */
  recovery_ms: number | null
  /** The service level during the failure. Null if no wait ended. */
  service_level: number | null
  /** When the drill began, in ms since 1970. */
  started_ms: number
}

/** A request to switch the emergency message on or off. */
export type EmergencyChange = {
  /** Whether callers hear the message. */
  on: boolean
  /** The prompt to play. Required if `on` is true. */
  prompt?: string | null
  /** Reason for the audit log. */
  reason?: string | null
}

/** The prompt that callers at all sites hear first. */
export type EmergencyMessage = {
  prompt: string
  /** The principal that switched the message on. */
  set_by: string
  /** An RFC 3339 timestamp. */
  since: string | null
}

/** The encoding of a text file. */
export type EncodingAccount = {
  /** Whether the encoding was guessed. If `sample` is garbled, specify the encoding. */
  guessed: boolean
  /** The encoding's name, such as `UTF-8` or `windows-1251`. */
  name: string
  /** Words with non-ASCII letters, as they were decoded. Empty unless the encoding was guessed. */
  sample: string
}

/** The customers erased so far. */
export type ErasureList = {
  /** Number of erased IDs. Each form of a phone number counts separately. */
  count: number
  /** The contents of the file for `quorumcall node restore --erased`. From feature level 7, it is encrypted with the recovery key, if the cluster has one. */
  file: string
}

/** The data that an erasure would remove. */
export type ErasurePlan = {
  /** When the automatic backups that hold the data will have expired. `null` if none is known. */
  backups_expire_at: string | null
  /** Number of closed contacts. */
  contacts: number
  /** Number of live chats, e-mails and messenger conversations, which the erasure ends at once. */
  conversations: number
  /** Whether there may be further records. The erasure removes those too. */
  incomplete: boolean
  /** An RFC 3339 timestamp. */
  last_contact_at: string | null
  /** The customer's other IDs, whose data is counted and erased too. */
  linked_customers: string[]
  /** Number of live contacts. Pending callbacks are cancelled; the others are stored anonymously. */
  live: number
  /** Number of closed contacts with a recording. */
  recordings: number
  /** Whether a restore or a damaged file may hide recordings from the erasure. `null` if unknown, for example because the caller is not an admin. */
  recordings_may_remain: boolean | null
  /** Changes when the customer gains or loses a contact. The erasure must name it. */
  revision: number
  /** If the customer has no contacts: recent numbers that end with the same digits. */
  similar: string[]
}

/** A customer whose erasure is planned. */
export type ErasureQuery = {
  /** Phone number with its country code, or the customer ID that the ingress assigned. */
  customer: string
}

/** An event of a stream or a webhook. Later releases may add types and fields. */
export type Event = ContactEnqueuedEvent | ContactQueuedEvent | ContactOfferedEvent | ContactOfferEndedEvent | ContactAcceptedEvent | ContactConnectedEvent | ContactHeldEvent | ContactRetrievedEvent | ContactTransferredEvent | ContactOverflowedEvent | ContactPriorityChangedEvent | ContactAttributesChangedEvent | ContactAnnotatedEvent | ContactBecameCallbackEvent | ContactWrapUpStartedEvent | ContactDispositionSetEvent | ContactRecordingSetEvent | ContactCsatReceivedEvent | ContactNpsReceivedEvent | ContactClosedEvent | ContactReviewScoredEvent | ContactReviewDisputedEvent | ContactReviewResolvedEvent | AgentLoggedInEvent | AgentReadyEvent | AgentNotReadyEvent | AgentUnreachableEvent | AgentOfflineEvent | AgentLoggedOutEvent | StreamCheckpointEvent | StreamEventsMissedEvent | WebhookTestEvent | WebhookEventsMissedEvent

/** A closed contact of the customer. */
export type ExportedContact = {
  /** Last agent who handled the contact. */
  agent: string | null
  /** Site where the agent was working. */
  agent_site: string | null
  /** Information added after the contact closed. */
  amendments: ({
    /** The customer's rating, from 0 to 100. */
    csat: number | null
    /** `true` if a supervisor dismissed the contact from the list of unserved customers. */
    dismissed?: boolean | null
    /** Disposition code assigned by an agent after a transfer or after wrap-up ended. */
    disposition: string | null
    /** Notes added later by an agent. */
    notes: string | null
    /** The customer's answer to the Net Promoter Score (NPS) question, from 0 to 10. */
    nps?: number | null
    /** External number to which an agent transferred the customer. */
    passed_out: string | null
    /** Location of the recording, as reported later by the ingress. */
    recording: string | null
    /** Whether the customer's issue was resolved. */
    resolved: boolean | null
  })[]
  /** Time when the contact was last answered, in ms since the Unix epoch. */
  answered_ms: number | null
  /** Arrival time, in ms since the Unix epoch. */
  arrived_ms: number
  /** All attributes, in order. */
  attributes: {
    /** Name, which may repeat. */
    name: string
    /** Value. */
    value: string
  }[]
  /** Channel at the time the contact was closed. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** Time when the contact was closed, in ms since the Unix epoch. */
  closed_ms: number
  /** For a consultation: the contact that it was about. */
  consult_of: string | null
  /** ID of the contact. */
  contact: string
  /** Message count and response times. Omitted if the contact has no messages. */
  conversation?: ConversationFigures | null
  /** The customer's ID, or else number. */
  customer: string | null
  /** Disposition code assigned by an agent. */
  disposition: string | null
  /** Time of entry into the last queue, in ms since the Unix epoch. */
  entered_queue_ms: number
  /** Number of unsuccessful offers. */
  failed_offers: number
  /** Hold time. */
  hold_ms: number
  /** Ingress that enqueued the contact. */
  ingress: string
  /** Agents' notes. Notes written after the contact was closed are in `amendments`. */
  notes: string | null
  /** Number at which the customer can be called back. */
  number: string | null
  /** Final outcome. */
  outcome: "handled" | "abandoned" | "waited-too-long" | "turned-away-closed" | "turned-away-full" | "flushed" | "lost-ingress" | "orphaned" | "removed" | "consult-over" | "cut" | "unreached" | "withdrawn" | "no-answer" | "busy" | "wrong-number" | "passed-out" | "redialled" | "discarded"
  /** Priority, from 0 to 9; higher priorities are answered first. */
  priority: number
  /** The contact's last queue. */
  queue: string
  /** Location of the recording. */
  recording: string | null
  /** Whether the customer's issue was resolved. */
  resolved: boolean | null
  /** Answers to the agent script. Omitted if no script was started. */
  script?: ScriptResult | null
  /** Cluster-wide sequence number. */
  seq: number
  /** Site that carried the contact's media. */
  site: string
  /** Talk time, excluding hold. */
  talk_ms: number
  /** Token of the last offer. */
  token: number | null
  /** Number of transfers by agents. */
  transfers: number
  /** The contact's history. */
  way: ({
    /** Time since the contact arrived, in ms. */
    after_ms: number
    /** Agent who received the offer, or who finished wrap-up after a transfer. */
    agent: string | null
    /** Reason for the move to another queue, or for the unsuccessful offer. */
    cause: string | null
    /** Contact id of the consultation. */
    consult: string | null
    /** Id of the other contact, for `redial-of` and `redialled`. */
    contact?: string | null
    /** Number of omitted events, for `left-out` (and `shortened` in older records). */
    count: number | null
    /** Hold time within the omitted events, for `shortened`. */
    hold_ms: number | null
    /** Audio quality of the agent's softphone, for `call-quality`. */
    quality?: CallQuality | null
    /** Queue that the contact entered. */
    queue: string | null
    /** Site where the agent was working. */
    site: string | null
    /** Event type: enqueued, overflowed, transferred, offered, offer-ended, connected, held, retrieved, consulted, conferred, became-callback, hung-up, ended, wrap-up, wrapped-up, … */
    what: string
  })[]
  /** Total wrap-up time of all agents. */
  wrap_up_ms: number
}

/** A live contact of the customer. */
export type ExportedLiveContact = {
  /** Number of contacts ahead in the queue. */
  ahead: number | null
  /** Arrival time, in ms since the Unix epoch. */
  arrived_ms: number
  /** All attributes, in order. */
  attributes: {
    /** Name, which may repeat. */
    name: string
    /** Value. */
    value: string
  }[]
  /** Current channel. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** Arrival time that determines the queue position. */
  effective_ms: number
  /** Time of entry into the queue, in ms since the Unix epoch. */
  entered_queue_ms: number
  /** Number of unsuccessful offers. */
  failed_offers: number
  /** ID of the contact. */
  id: string
  /** Ingress that enqueued the contact. */
  ingress: string
  /** Whether the agent is muted. */
  muted: boolean
  /** Agents' notes so far. */
  notes: string | null
  /** Whether the agent or ingress was lost during the conversation. */
  orphaned: boolean
  /** Priority, from 0 to 9. */
  priority: number
  /** The contact's current queue. */
  queue: string
  /** Answers to the agent script so far. Omitted if no script was started. */
  script?: ScriptResult | null
  /** Cluster-wide sequence number. */
  seq: number
  /** Site that carries the contact's media. */
  site: string
  /** Current stage, such as `queued` or `connected`. */
  stage: string
  /** Routing step reached, from 0. */
  step: number
  /** Number of transfers by agents. */
  transfers: number
  /** Time waited in the queue. Null if the contact has been answered or is not due yet. */
  waited_ms: number | null
  /** The history so far. */
  way: ({
    /** Time since the contact arrived, in ms. */
    after_ms: number
    /** Agent who received the offer, or who finished wrap-up after a transfer. */
    agent: string | null
    /** Reason for the move to another queue, or for the unsuccessful offer. */
    cause: string | null
    /** Contact id of the consultation. */
    consult: string | null
    /** Id of the other contact, for `redial-of` and `redialled`. */
    contact?: string | null
    /** Number of omitted events, for `left-out` (and `shortened` in older records). */
    count: number | null
    /** Hold time within the omitted events, for `shortened`. */
    hold_ms: number | null
    /** Audio quality of the agent's softphone, for `call-quality`. */
    quality?: CallQuality | null
    /** Queue that the contact entered. */
    queue: string | null
    /** Site where the agent was working. */
    site: string | null
    /** Event type: enqueued, overflowed, transferred, offered, offer-ended, connected, held, retrieved, consulted, conferred, became-callback, hung-up, ended, wrap-up, wrapped-up, … */
    what: string
  })[]
  /** Current offer or assignment. */
  with: {
    /** ID of the agent. */
    agent: string
    /** Time of the offer, in ms since the Unix epoch. */
    offered_ms: number
    /** Site where the agent was working. */
    site: string
    /** Token of the offer. */
    token: number
  } | null
}

/** An external service, as observed by one gateway. */
export type ExternalService = {
  /** Number of items that wait for the service. Null if unknown. */
  backlog: number | null
  /** For a failing service: `unreachable`, `timeout`, `credentials`, `throttled` or `rejected`. */
  cause: string | null
  /** The gateway's principal. */
  gateway: string
  /** `pbx`, `pbx-feature`, `trunk`, `site-trunk`, `inbox-receive`, `inbox-send`, `inbox-routing`, `sent-folder`, `crm`, `webhook`, `transcription`, `recording-files` or `https-name`. */
  kind: string
  /** The latest error, even if the service has recovered. Plain text. */
  last_error: string | null
  name: string
  /** When the state began. */
  since: string | null
  /** The gateway's site. */
  site: string
  /** `healthy`, `failing`, or `unknown` if the service is unused or its gateway is silent. */
  state: string
}

/** The predicted effect of one failure. */
export type FailureAssessment = {
  /** The callers whose calls would be disconnected now. */
  callers_to_rescue: number
  /** The latest completed drill of this failure. */
  drill: DrillMeasurement | null
  /** Whether a quorum remains. */
  keeps_quorum: boolean
  /** `site`, `site-and-agents`, `node`, `link`, `gateway`, `pbx` or `site-pair`. Null if unknown. */
  kind: string | null
  /** The number of weaknesses that are not listed. */
  more_weaknesses: number
  /** The node, for the kind `node`. */
  node: number | null
  /** How long routing pauses at all sites. Null if no quorum remains. */
  pause_ms: number | null
  /** The same at the forecast peak. */
  peak_service_level: number | null
  /** The time until contacts are routed around the failure. Null if no quorum remains. */
  recovery_ms: number | null
  /** The service level of all queues after the recovery. Null if it was not predicted. */
  service_level: number | null
  /** Two sites for a link or a pair, and otherwise one. */
  sites: string[]
  /** `tolerated`, `degraded` or `critical`. Null if unknown. */
  verdict: string | null
  /** The number of voters. */
  voters: number
  /** The most voters that one remaining voter reaches, including itself. */
  voters_left: number
  /** Critical ones first; at most 32. */
  weaknesses: Weakness[]
}

/** One failure as plain text. */
export type FailureText = {
  name: string
  verdict: string
  /** In the order of the failure's `weaknesses`. */
  weaknesses: WeaknessText[]
}

/** How an imported file was read. `rows_read` equals `rows_used` plus the rows in `skipped`. */
export type FileAccount = {
  /** The encoding of a text file. */
  encoding: EncodingAccount | null
  /** The first rows that were used, as they were understood. */
  first_rows: InterpretedRow[]
  /** `csv`, `xlsx`, `xls` or `ods`. */
  format: string
  /** The meanings that a column can be given, including `ignored`. */
  meanings: string[]
  /** The rows that are not blank, including titles and headers. */
  rows_read: number
  /** The rows that contribute to the import. */
  rows_used: number
  /** Every sheet of the file. A text file has one. */
  sheets: SheetAccount[]
  /** The remaining rows, by reason. */
  skipped: SkippedRows[]
}

/** The sessions of one IVR flow. */
export type FlowReport = {
  /** Share of the sessions that were contained, from 0 to 1; null without sessions. */
  containment: number | null
  /** ID of the flow. */
  flow: string
  /** How those sessions ended. */
  outcomes: IvrOutcomes
  /** Number of sessions that ended in the period. */
  sessions: number
  /** The steps at which callers made choices or sessions ended, sorted by ID. */
  steps: FlowStepReport[]
}

/** What callers did at one step of an IVR flow. */
export type FlowStepReport = {
  /** How often the step was left by each choice: a key, a branch's value, a language, or a keyword such as `open`, `entered` or `timeout`. */
  choices: {[key: string]: number}
  /** The sessions that ended at this step. */
  outcomes: IvrOutcomes
  /** ID of the step. */
  step: string
}

/** A former off-site destination. The cluster updates its list, and expires its backups. */
export type FormerDestination = {
  /** The backups. */
  backups: BackupLocation
  /** An absolute directory, or `s3://BUCKET[/PREFIX]`. */
  destination: string
  /** The URL of storage other than AWS. */
  endpoint: string | null
  /** The time by which its backups will have been deleted, unless backups fail. */
  expire_by_ms: number
}

/** A lease on an inbox. */
export type InboxLease = {
  /** The stored read position. */
  cursor: string | null
}

/** An outage or a sustained service-level breach. */
export type Incident = {
  /** The duration, so far if the incident is open. */
  duration_ms: number
  /** Null while the incident is open. */
  ended_at: string | null
  /** The sequential id. Null for a provisional incident. */
  id: number | null
  /** The most severe condition: `service-level`, `ingress-loss`, `site-loss`, `island` or `quorum-loss`. */
  kind: string
  /** The queues that were below their service level target. */
  queues: string[]
  /** `critical` for an outage, and `warning` for a service-level breach. */
  severity: string
  /** The sites that were lost or in island mode; for `ingress-loss`, those of the PBXs and gateways. */
  sites: string[]
  /** An RFC 3339 timestamp. */
  started_at: string | null
  /** `open`, `resolved`, or `provisional` if only the responding node knows the incident. */
  state: string
}

/** The likely cause and the figures of an incident. They cover the whole centre for an outage, and otherwise the incident's queues. */
export type IncidentAnalysis = {
  /** Up to 30 minutes before the onset. Null if there are no dashboard snapshots. */
  baseline: IncidentFigures | null
  /** `volume`, `handle-time`, `staffing`, `change`, `drain`, `drill`, `site`, `partition`, `quorum`, `ingress` or `undetermined`. */
  cause: string
  /** The sites that the cause refers to. */
  cause_sites: string[]
  /** The affected contacts. Null if there are no dashboard snapshots. */
  impact: IncidentImpact | null
  /** The period of an outage, or up to 10 minutes on each side of a breach's start. */
  onset: IncidentFigures | null
  /** The service level target. Null if the queues have different targets. */
  target_percent: number | null
}

/** One action of an operator, which may consist of several commands. */
export type IncidentChange = {
  /** An RFC 3339 timestamp. */
  at: string | null
  /** The name of the first command, such as `agent move`. */
  command: string
  /** The number of commands. */
  commands: number
  /** Whether this change is the incident's likely cause. */
  is_cause: boolean
  principal: string
  reason: string | null
  /** The id of the first command's target. Empty if it has none. */
  subject: string
}

/** An event in an incident's timeline. */
export type IncidentEvent = {
  /** An RFC 3339 timestamp. */
  at: string | null
  /** The number of contacts merged from an island. */
  contacts: number | null
  /** The length of the period without a leader or a quorum. */
  duration_ms: number | null
  /** Such as `site-lost`, `leader-elected`, `quorum-restored` or `breach-started`. */
  kind: string
  node: number | null
  /** The site or queue; for an event of a node, its site. */
  subject: string | null
  /** The sites that the node could not reach. */
  unreachable_sites: string[]
}

/** Traffic and staffing in a period. */
export type IncidentFigures = {
  /** The mean number of busy and available agents. */
  agents: number
  /** The average handling time. Null if no handling ended. */
  aht_ms: number | null
  /** The arrival rate. Null if the period is empty. */
  arrivals_per_minute: number | null
  /** The length of the period. */
  duration_ms: number
  /** Answered in target / offered. Null if no wait ended. */
  service_level: number | null
}

/** The contacts that an incident affected, from dashboard snapshots. */
export type IncidentImpact = {
  /** Contacts abandoned, excluding short abandons. */
  abandoned: number
  /** The largest sampled number of agents of lost sites who had reconnected at other sites. */
  agents_failed_over: number
  /** The largest sampled number of agents of lost sites who were unreachable. */
  agents_unreachable: number
  /** Contacts answered within the service level threshold. */
  answered_in_target: number
  /** The longest sampled wait. */
  longest_wait_ms: number
  /** Contacts dropped because their ingress was lost, or because they were removed. */
  lost: number
  /** The lowest rolling service level. Null if no wait ended. */
  lowest_service_level: number | null
  /** Contacts whose wait ended during the incident. */
  offered: number
  /** The largest sampled number of waiting contacts. */
  peak_waiting: number
}

/** A note on an incident. */
export type IncidentNote = {
  /** An RFC 3339 timestamp. */
  at: string | null
  author: string
  /** Plain text. Escape it before inserting it into HTML. */
  text: string
}

/** A point of an incident's time series. */
export type IncidentPoint = {
  /** Busy and available agents. */
  agents: number
  /** The arrival rate since the previous point. */
  arrivals_per_minute: number
  /** An RFC 3339 timestamp. */
  at: string | null
  /** The service level over the rolling window. Null if no wait ended in it. */
  service_level: number | null
  /** Waiting contacts. */
  waiting: number
}

/** An incident with everything that its post-mortem needs. */
export type IncidentReport = {
  /** Null for a provisional incident, and if it covers queues outside the caller's scope. */
  analysis: IncidentAnalysis | null
  /** The time at which this data was current. */
  as_of?: string | null
  /** The actions from 30 minutes before the incident to its end. Empty unless the caller may read the audit log. */
  changes: IncidentChange[]
  /** The duration, so far if the incident is open. */
  duration_ms: number
  /** Null while the incident is open. */
  ended_at: string | null
  /** The sequential id. Null for a provisional incident. */
  id: number | null
  /** Whether the responding node lacks records that may hold further changes or notes. */
  incomplete: boolean
  /** The most severe condition: `service-level`, `ingress-loss`, `site-loss`, `island` or `quorum-loss`. */
  kind: string
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** Oldest first. Empty unless the caller may read the audit log. */
  notes: IncidentNote[]
  /** The queues that were below their service level target. */
  queues: string[]
  /** Up to 60 points from before the incident to after it. */
  series: IncidentPoint[]
  /** `critical` for an outage, and `warning` for a service-level breach. */
  severity: string
  /** The sites that were lost or in island mode; for `ingress-loss`, those of the PBXs and gateways. */
  sites: string[]
  /** An RFC 3339 timestamp. */
  started_at: string | null
  /** `open`, `resolved`, or `provisional` if only the responding node knows the incident. */
  state: string
  /** Oldest first. */
  timeline: IncidentEvent[]
  /** Whether events, changes or notes were omitted because there are too many. */
  truncated: boolean
}

/** The location of an error in a request. */
export type InputError = {
  /** The field at fault, dotted for nested tables. */
  field: string | null
  /** The ID of the configuration object at fault. */
  id: string | null
  /** The kind of the configuration object at fault. */
  kind: string | null
  message: string
  /** The one-based row of an imported file. */
  row: number | null
}

/** A row as the importer understood it. */
export type InterpretedRow = {
  /** The row's number, from 1. */
  row: number
  /** The sheet's name. Empty for a text file. */
  sheet: string
  /** The imported values, by meaning or attribute name. */
  values: {[key: string]: string}
}

/** How far a calibration's reviewers agree on an item. */
export type ItemAgreement = {
  /** Number of reviewers who gave the most common answer. */
  agreeing: number
  item: string
  /** Number of reviewers. */
  total: number
}

/** The results of one item of a score card. */
export type ItemQuality = {
  /** ID of the score card. */
  card: string
  /** ID of the item. */
  item: string
  /** The item's name in the latest revision used. */
  name: string
  /** Percentages of the item's maximum points, excluding "not applicable". */
  score: MeanScore
}

/** Numbers of IVR sessions by outcome. */
export type IvrOutcomes = {
  /** The caller hung up without having been served. */
  abandoned: number
  /** The call ended after a callback was requested. */
  callback: number
  /** The call ended after a self-service step, without an agent. */
  contained: number
  /** The flow ended the call without having served the caller. */
  disconnected: number
  /** The caller was sent to a queue. */
  queued: number
  /** The caller was transferred to a number. */
  transferred: number
  /** The call ended after the caller left a voicemail. */
  voicemail: number
}

/** How to add a site, or to replace its machine. */
export type JoinCommand = {
  /** The command for the new machine, which works once, within an hour. Null for a retry, because the token is not stored. */
  command: string | null
  /** The DNS name that must lead to the new machine, if the command obtains a certificate. */
  host: string | null
}

/** A confirmation that a copy of the recovery key is kept outside the cluster. */
export type KeyConfirmation = {
  /** The fingerprint of the key that is kept. */
  fingerprint: string
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason?: string | null
}

/** An API key to revoke. */
export type KeyRevocation = {
  id: string
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The account's current `revision`. */
  revision: string
}

/** A request for an inbox's lease. */
export type LeaseRequest = {
  /** A read position to store: at most 200 bytes. Accepted only from the current holder. */
  cursor?: string | null
  /** A string that is unique to this run of the adapter: at most 200 bytes. */
  holder: string
}

/** Current service level of a queue. */
export type LevelNow = {
  /** Start of the measured period, in ms since the Unix epoch. */
  from_ms: number
  /** Answered within target / offered over the rolling 15-minute window; null if no contacts were counted. */
  service_level: number | null
}

/** The range in which a service level is predicted to lie with a probability of 80 %. */
export type LevelRange = {
  /** The 90th percentile. */
  high: number
  /** The 10th percentile. */
  low: number
}

/** The result of validating a file. */
export type ListReport = {
  /** The columns of a call list that may concern consent. */
  consent: ConsentColumn[]
  /** The choices without which the file cannot be imported. Empty except in a preview. */
  decisions: string[]
  file: FileAccount
  /** The first 10,000 unusable rows. */
  problems: UnusableRow[]
  /** How many numbers of a call list refuse calls. An import stops their rows in all campaigns. */
  refused: number
  /** The number of usable rows. */
  rows: number
  /** The rows of a call list that are called only while the hours hold in several time zones. */
  rows_in_several_zones: number
  /** The number of a call list's rows with struck-through text. */
  struck_rows: number
  /** The number of rows that are left out. */
  unusable: number
}

/** A live, pending or recently closed conversation, or a blocked sender. */
export type ListedConversation = {
  /** Whether a pending conversation waits for the customer. */
  awaits_customer: boolean
  /** For a block, the address from which `customer` wrote. If it is another address, such as a web form's, only mail through it is blocked. If null, the block also covers the mail that `customer` sends for other authors. */
  blocked_through: string | null
  /** Null for a blocked sender. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing" | null
  /** The thread's latest contact. */
  contact: string
  /** The customer's id. */
  customer: string | null
  /** When a pending conversation is due. */
  due_at: string | null
  name: string | null
  /** The current, last or assigned agent. */
  owner: string | null
  queue: string
  /** When a live contact arrived, or any other ended. */
  since: string | null
  /** `waiting`, `open`, `pending`, `closed` or `blocked`. */
  state: string
  /** The latest subject, or the start of the customer's last message. */
  subject: string | null
}

/** A mailbox's offer to import unread mail. */
export type MailImport = {
  /** Whether the import has been accepted. */
  accepted: boolean
  inbox: string
  /** The number of mails that have not been imported. */
  unread: number
}

/** The answer to a mailbox's offer. */
export type MailImportDecision = {
  /** Whether to import the mail. Otherwise it is never offered again. */
  accept: boolean
  /** Reason for the audit log. */
  reason?: string | null
}

/** An e-mail's position in its thread. */
export type MailPosition = {
  /** Whether the mail was received, and the customer wrote or got it. A forward includes such mails by default. */
  customer_mail: boolean
  /** Whether the mail is from or to the customer, outside side conversations. A reply answers the last such mail by default. */
  default_parent: boolean
  /** The further recipients of a reply to all, without the mailbox and its aliases. */
  reply_all_cc: string[]
  /** The recipient of a reply to the mail. */
  reply_to: string
  /** Whether the mail is a forward, or descends from one. */
  side: boolean
  /** Whether the mail was received from an address that had not taken part in the thread. */
  unverified: boolean
}

/** A mean of percentages, with its margin of error. */
export type MeanScore = {
  /** Number of values. */
  count: number
  /** Half the width of the 95% confidence interval; null with fewer than two values. */
  margin: number | null
  /** From 0 to 100; null without values. */
  mean: number | null
}

/** A message of a chat, an e-mail thread or a messenger. */
export type Message = {
  /** The agent who wrote the message; null for other authors. */
  agent: string | null
  /** When the message reached its mailbox or messenger, if known, or else `stored_at`. */
  at: string | null
  attachments: Attachment[]
  /** The kind of author. `system` marks automatic replies, and notices such as bounces. */
  author: "customer" | "agent" | "system"
  cc: string[]
  /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** The idempotency key of an agent's message. */
  client_id: string | null
  contact: string
  /** Whether this is the notice that an agent has made the address in `text` the customer. */
  customer_change: boolean
  /** Null for incoming messages and in web chats. */
  delivery: "pending" | "sent" | "failed" | null
  /** Why the delivery failed. */
  failure: string | null
  /** Whether an agent's e-mail forwards the thread. */
  forward: boolean
  /** The From address of a received e-mail. */
  from: string | null
  /** Whether the original has an HTML version. */
  has_html: boolean
  /** Whether the original and its attachments can be requested from their source. */
  has_original: boolean
  /** Present for an e-mail that can be answered. Always null in search results. */
  mail: MailPosition | null
  /** Whether this is an internal note by `sender_name`. The customer never receives it. */
  note: boolean
  /** The address or alias at which the mailbox received the e-mail. */
  own_address: string | null
  /** Whether this is the notice that the conversation may have been answered before a restore. */
  possibly_answered: boolean
  /** The contact's queue at the time. */
  queue: string
  /** Whether a supervisor has released the set-aside message. */
  released: boolean
  /** Whether this is the notice that a pending conversation is due. */
  reminder: boolean
  /** The address to which replies go. */
  reply_to: string | null
  /** The author's display name. Customers choose their own. */
  sender_name: string | null
  /** The message's number within the contact, from 1. */
  seq: number
  /** Why the message was set aside instead of being routed to an agent. */
  set_aside: "automatic-reply" | "delivery-report" | "own-message" | "other" | "blocked" | null
  /** When the cluster stored the message. A search's period refers to this time. */
  stored_at: string | null
  subject: string | null
  /** Plain text. Escape it before inserting it into HTML. */
  text: string
  /** The To addresses of an e-mail. */
  to: string[]
  /** Whether the original's text is longer. */
  truncated: boolean
  /** In a notice about an undelivered reply: the reply's contact. `text` is the failure. */
  undelivered_contact: string | null
}

/** The ID of a stored message. */
export type MessageId = {
  contact: string
  /** The message's number within the contact, from 1. */
  seq: number
}

/** The gateway processes that share a principal and a site. */
export type MonitoredGateway = {
  /** The gateway's principal. */
  id: string
  /** Number of processes that are expected to report. */
  processes: number
  /** Since when a process has not reported. Null while all report. */
  silent_since: string | null
  site: string
}

/** An announcement to post. */
export type NewAnnouncement = {
  audience: Audience
  /** Time until the announcement expires. The default is 8 hours. */
  for_ms?: number | null
  /** Announcement ID: lower-case letters, digits, `.`, `_` and `-`. Generated by default. */
  id?: string | null
  /** Reason for the audit log. */
  reason?: string | null
  /** One line of plain text. */
  text: string
}

/** An API key to create. */
export type NewApiKey = {
  /** Validity in days. By default, the key is valid until revoked. */
  days?: number | null
  /** The key's purpose: 1 to 200 bytes. */
  name: string
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The account's current `revision`. Required except for a wallboard key, whose role is fixed. */
  revision?: string | null
}

/** The off-site destination's secret access key, which no request returns. */
export type NewBackupSecret = {
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The destination's revision, so that the secret goes only to the storage that the user has seen. */
  revision: number
  secret: string
}

/** A request to call a customer. */
export type NewCallback = {
  /** The earliest time, within the queue's opening hours. By default, as soon as possible. */
  at?: string | null
  /** Custom data attached to the contact, at most 4,096 bytes in total. `from` and `customer` link it to the customer's earlier contacts. */
  attributes?: {[key: string]: string}
  /** A language tag, such as `uk`, which the agent sees as the attribute `language`. To require an agent who speaks the language, name its skill in `skills`. */
  language?: string | null
  /** Text that the agent sees before the call, as the attribute `notes`. */
  notes?: string | null
  /** In E.164, or in national format if the centre has a numbering plan. */
  number: string
  /** A queue with the callback channel. */
  queue: string
  /** The site that dials. By default, the site whose numbering plan is closest to the number. */
  site?: string | null
  /** The skills that the agent must have. */
  skills?: string[]
}

/** A request to create a campaign. */
export type NewCampaign = {
  /** Lower-case letters, digits, `.`, `_` and `-`. */
  id: string
  /** The `list` from `POST /v1/call-lists`. */
  list: string[]
  /** Whether the campaign starts paused. */
  paused?: boolean
  /** Reason for the audit log. */
  reason?: string | null
  /** `queue`, `caller_id`, `time_zone` and `ends_at` are required. */
  settings: CampaignSettingsPatch
}

/** The centre's basic settings. */
export type NewCentreProfile = {
  /** The country calling code, such as `380`. */
  country: string
  name: string
  /** Reason for the audit log. */
  reason?: string | null
  /** An IANA name, such as `Europe/Kyiv`. */
  time_zone: string
}

/** A mailbox's password or a bot's token, which no request returns. */
export type NewChannelSecret = {
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The channel's revision, so that the secret goes only to the servers that the user has seen. */
  revision: number
  secret: string
}

/** A new contact submitted by a client. */
export type NewContact = {
  /** Custom data attached to the contact, at most 4,096 bytes in total. `from` and `customer` link it to the customer's earlier contacts. */
  attributes?: {[key: string]: string}
  /** Channel of the contact. Voice calls arrive through the PBX instead. */
  channel: "chat" | "email" | "message"
  /** Agent for whom the contact waits first. */
  preferred_agent?: string | null
  priority?: number
  /** Queue to place the contact in. */
  queue: string
  /** Site of the contact. Defaults to the site of the API key's principal. */
  site?: string | null
  /** Required agent skills: names, or names with levels from 1 to 10. */
  skills?: string[] | {[key: string]: number}
}

/** An agent's dispute of one item. */
export type NewDispute = {
  /** At most 2,000 bytes. */
  comment?: string | null
  /** An item that has less than its maximum points. */
  item: string
}

/** A customer to erase. */
export type NewErasure = {
  /** Phone number with its country code, or the customer ID that the ingress assigned. */
  customer: string
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The `revision` of the plan. */
  revision: number
}

/** A reviewer's answers and comments. */
export type NewEvaluation = {
  /** One answer for each item of the review's card. */
  answers: ReviewAnswer[]
  /** At most 50, with 16,000 bytes of text in total. */
  comments?: NewReviewComment[]
}

/** A note to append. */
export type NewIncidentNote = {
  /** Plain text of up to 2,000 bytes. Do not name customers. */
  text: string
}

/** A request for a link with which a user sets a password. */
export type NewInvitation = {
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** Also delete the current password and earlier invitations, and end their sessions. */
  reset?: boolean
  /** The account's current `revision`. */
  revision: string
}

/** A customer's message. */
export type NewMessage = {
  /** Custom data attached to the contact, at most 4,096 bytes in total. `from` and `customer` link it to the customer's earlier contacts. */
  attributes?: {[key: string]: string}
  /** The messenger's ID of the message, unique within the thread. A repeated ID adds nothing. */
  id: string
  /** The queue of a new contact. It must take the `message` channel. */
  queue: string
  /** Plain text, at most 16,384 bytes in UTF-8. */
  text: string
  /** The messenger's ID of the chat: printable ASCII without spaces. */
  thread: string
}

/** A change of ownership. */
export type NewOwner = {
  /** A kind of object, as in an edit, or `all`. */
  kind: string
  /** `file` or `web`. */
  owner: string
  /** Reason for the audit log. */
  reason?: string | null
}

/** A hand-picked review or a calibration. Neither counts in means. */
export type NewReview = {
  /** The agent to review. Defaults to the last agent who answered. */
  agent?: string | null
  /** Whether several reviewers score the contact independently. */
  calibration?: boolean
  /** ID of the score card. Defaults to the card of the queue's policy. */
  card?: string | null
  /** A closed contact. */
  contact: string
  /** Reason for the audit log. */
  reason?: string | null
}

/** A comment on the whole contact, on an item, or on a moment of the recording. */
export type NewReviewComment = {
  item?: string | null
  /** Position within that part. */
  offset_ms?: number | null
  /** ID of the recording's part. */
  part?: number | null
  /** Plain text of 1 to 2,000 bytes. */
  text: string
}

/** A site to add, or whose machine to replace. */
export type NewSite = {
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The site's node that the new machine replaces, with its role. */
  replaces?: number | null
  site: string
  /** Whether the site only votes. */
  witness?: boolean
}

/** An SSH key to register. A key that is already registered passes to this account. */
export type NewSshKey = {
  /** Validity in days. By default, the key is valid until revoked. */
  days?: number | null
  /** The contents of an OpenSSH `.pub` file, or of a public key file in the format of RFC 4716. */
  key: string
  /** 1 to 200 bytes. By default, the key's comment. */
  name?: string | null
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The account's current `revision`. */
  revision: string
}

/** The desired configuration of a webhook. */
export type NewWebhook = {
  /** Private network addresses to which events may be delivered. All other private addresses are blocked. */
  addresses?: string[]
  /** Events to deliver, such as `contact` or `contact.closed`. Empty means all. Reviews are opt-in. */
  events?: string[]
  /** Rotate the secret of an existing webhook. */
  new_secret?: boolean
  /** Limits contact events to contacts that are or were in one of these queues. Empty means all. */
  queues?: string[]
  /** Reason for the audit log. */
  reason?: string | null
  /** The webhook's current revision, or 0 if it must not exist yet. Not checked by default. */
  revision?: number | null
  /** Delivery URL. Plain `http` is allowed only for addresses listed in `addresses`. */
  url: string
}

/** The backups on a node's own disk. */
export type NodeBackups = {
  /** The backups. */
  backups: BackupLocation
  /** The backups' directory. Null until the node has reported. */
  directory: string | null
  /** Whether the node has the recovery key. Other nodes mirror a voter's backups. */
  has_key: boolean
  /** Whether the node is down or being retired, so that no backup is expected. */
  is_inactive: boolean
  /** The node's id. */
  node: number
  /** The node's site. */
  site: string
}

/** A summary of answers to the NPS question. */
export type NpsResult = {
  /** Answers of 0 to 6. */
  detractors: number
  /** The margin of error of `score`, at 95% confidence. */
  margin: number | null
  /** Answers of 7 or 8. */
  passives: number
  /** Answers of 9 or 10. */
  promoters: number
  /** Number of contacts with an answer. */
  responses: number
  /** The percentage of promoters minus that of detractors; null without responses. */
  score: number | null
}

/** The off-site destination and its backups. */
export type OffSiteBackups = {
  /** Null for a directory, and with workload identity. */
  access_key_id: string | null
  /** The backups. */
  backups: BackupLocation
  /** An absolute directory, or `s3://BUCKET[/PREFIX]`. */
  destination: string
  /** The URL of storage other than AWS. */
  endpoint: string | null
  /** Whether the secret access key is stored. */
  has_secret: boolean
  /** The retention. */
  keep_ms: number
  /** The recordings at the destination. Null if it has none, or until they have been compared. */
  recording_copies: RecordingCopies | null
  /** Whether the backups include recordings. */
  recordings: boolean
  /** The bucket's region. */
  region: string | null
  /** The revision to send with an edit or a secret. */
  revision: number
  /** The node that uploads. Null until one has been chosen. */
  uploader: number | null
}

/** An offer of a contact to an agent. */
export type Offer = {
  agent: string
  /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  contact: string
  /** An RFC 3339 timestamp. */
  offered_at: string | null
  queue: string
  screen_pop: ScreenPop
  /** Site at which the agent works. */
  site: string
}

/** Response times in the queue's opening hours, without the time spent waiting for the customer. */
export type OpeningHoursTimes = {
  /** Their total time. */
  first_response_sum_ms: number
  /** `first_response_sum_ms` / `responded`. */
  mean_first_response_ms: number | null
  /** `resolution_sum_ms` / `resolved`. */
  mean_resolution_ms: number | null
  /** Their total time. */
  resolution_sum_ms: number
  /** Number of resolutions that were measured in opening hours. */
  resolved: number
  /** Number of first responses that were measured in opening hours. */
  responded: number
}

/** An inbox's undelivered replies. */
export type Outbox = {
  /** The oldest replies, in the order in which they must be delivered. */
  replies: OutboxReply[]
  /** The number of all undelivered replies. */
  total: number
}

/** A file attached to a reply that awaits delivery. */
export type OutboxAttachment = {
  /** The media type, as declared by the agent's browser. */
  media_type: string | null
  /** The file name, as given by the sender. */
  name: string
  /** The URL path from which the adapter downloads the file, before it reports the delivery. */
  path: string
  /** The size in bytes. */
  size: number
}

/** A reply that awaits delivery. */
export type OutboxReply = {
  /** An RFC 3339 timestamp. */
  at: string | null
  attachments: OutboxAttachment[]
  contact: string
  /** The agent's display name. */
  sender_name: string | null
  /** The reply's number within the contact. */
  seq: number
  /** Plain text. May be empty if the reply has attachments. */
  text: string
  /** The thread to which the reply goes. */
  thread: string
}

/** Outbound calls made by agents. Not included in `contacts`. */
export type OutgoingCounters = {
  /** Number of calls made. */
  calls: number
  /** Total talk, hold and wrap-up time, up to any transfer. */
  handling_ms: number
  /** Number of calls that the customer answered. */
  reached: number
  /** Total talk time, excluding hold. */
  talk_ms: number
}

/** The edits that would import a file of people. */
export type PeopleEdits = {
  /** The edits to plan and apply. People whom the file does not change have none. */
  edits: ConfigEdit[]
  /** The first errors of a preview. */
  errors: InputError[]
  /** How the file was read. `null` in the preview of an unreadable file. */
  file: FileAccount | null
  /** The headings that were not recognised. */
  ignored_columns: string[]
  /** The number of people in the file. */
  people: number
  /** The `admin` and `operator` roles that the edits grant. */
  privileged_roles: PrivilegedRole[]
}

/** A CSV, XLSX, XLS or ODS file of people. */
export type PeopleFile = {
  /** The file's bytes in base64. The encoding and the separator are detected. */
  file: string
}

/** Phrases that select a transcribed call for review. */
export type PhraseList = {
  id: string
  /** Whether the list matches if none of the phrases was said, instead of any. */
  missing: boolean
  /** 1 to 50 phrases. */
  phrases: string[]
  /** The side of a call whose speech is searched. */
  speaker: "any" | "customer" | "agent"
}

/** The arguments of one agent's `move` or `move-back`. */
export type PlannedMove = {
  agent: string
  /** All queues that the agent will serve, each with a grade; null for a return. */
  queues: {[key: string]: number} | null
  revision: number | null
}

/** A role that controls the cluster, and its new holder. */
export type PrivilegedRole = {
  login: string
  role: string
}

/** Problem details (RFC 9457). */
export type Problem = {
  code: string
  detail: string
  /** The invalid parts of the request, where they are known. */
  errors?: InputError[]
  status: number
  /** URL of a page that explains the error and its remedy. */
  type: string
  /** Values mentioned in a rejection's detail, keyed by the names on its code's page. */
  values?: {[key: string]: string}
}

/** Audio that callers hear, in one or more languages. */
export type Prompt = {
  /** The default audio comes first, and the rest is sorted by language. */
  audio: PromptAudio[]
  /** An RFC 3339 timestamp. */
  changed_at: string | null
  /** The principal that last changed the prompt. */
  changed_by: string
  id: string
  /** The objects that use the prompt, such as `queue support`. A prompt that is in use cannot be deleted. */
  used_by: string[]
}

/** A prompt's audio in one language. */
export type PromptAudio = {
  duration_ms: number
  /** A lower-case language tag, such as `uk` or `pt-br`. Null for the default audio. */
  language: string | null
  /** The SHA-256 of the stored WAV file, in hexadecimal. */
  sha256: string
}

/** Result of enqueuing a contact. */
export type PutIn = {
  /** An RFC 3339 timestamp. */
  arrived_at?: string | null
  contact: string
  /** Whether the request repeats one whose contact has since closed, so that nothing was enqueued. */
  over?: boolean
  /** Why the queue rejected the contact: closed or full. */
  queue_is?: string
  state?: "queued" | "turned-away" | "closed"
}

/** How a queue's contacts are reviewed and transcribed. */
export type QualityPolicy = {
  /** ID of the score card. Required for sampling, `csat_below` and phrase lists. */
  card: string | null
  /** A CSAT score below this value, from 1 to 100, opens a review. */
  csat_below: number | null
  /** Time in which an agent can dispute a score, up to 30 days. 0 disables disputes. */
  dispute_window_ms: number
  /** Contacts sampled per agent and period, from 0 to 20. */
  per_agent: number
  /** The sampling period, up to 31 days. */
  period_ms: number
  /** At most 16. */
  phrase_lists: PhraseList[]
  queue: string
  /** When saving: the revision on which the edit is based, 0 for a new policy, or null to overwrite any revision. */
  revision: number | null
  /** The calls' language (ISO 639), or null to detect it. */
  transcript_language: string | null
  /** Percentage of recorded calls to transcribe. */
  transcript_share: number
}

/** The statistics of the sampled reviews that the caller can see. */
export type QualityReport = {
  /** Sorted by ID, not by score. Includes the agents of sampled queues who have no reviews. */
  agents: AgentQuality[]
  /** The time at which this data was current. */
  as_of?: string | null
  /** Whether closed reviews may be missing. */
  incomplete: boolean
  items: ItemQuality[]
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  overall: MeanScore
  period: ReportPeriod
  /** For an agent, the mean of their teams, if at least three other agents contribute. */
  team: MeanScore | null
  /** Oldest first. Omits weeks without scores. */
  weeks: WeekQuality[]
}

/** Current state of a queue. */
export type Queue = {
  /** Agents who serve the queue, by state. */
  agents: AgentCounts
  /** The time at which this data was current. */
  as_of?: string | null
  channels: ("voice" | "chat" | "email" | "message" | "callback" | "outgoing")[]
  /** End of a closure by a supervisor or operator; null if there is none. */
  closed_until: string | null
  expected_wait_ms: number | null
  /** Service level over the last 15 minutes, as in the console; null if it has not been evaluated yet. */
  judged_by: LevelNow | null
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  longest_wait_ms: number | null
  /** The wait that is longest relative to its channel's service-level threshold; absent if no contact is waiting. */
  most_urgent?: UrgentWait | null
  /** Display name. */
  name: string
  /** Number of contacts that are ringing at an agent or being connected. */
  offered: number
  /** Whether the queue currently accepts contacts. */
  open: boolean
  queue: string
  /** Revision number, incremented on every change to the queue. */
  revision: number
  /** Answered within target / offered, over the last 15 minutes; null if no wait ended in them. */
  service_level: number | null
  /** Number of contacts whose ingress is disconnected. They keep their queue positions. */
  stranded: number
  /** Service-level target: the share of contacts to answer within a threshold. The threshold is that of the queue's first channel among voice, callback, chat, message and e-mail. */
  target: {
    /** Percentage of contacts to answer within the threshold. */
    percent: number
    /** Service level threshold, in ms. */
    within_ms: number
  } | null
  /** Number of waiting calls, chats and due callbacks that no agent on duty can take now or within a minute. */
  unserved: number
  /** Number of waiting contacts. */
  waiting: number
  /** Handling of contacts that arrive while the queue is closed: rejection, callback or overflow to another queue. */
  when_closed: "reject" | "callback" | {
    queue: string
  }
  with_agents: number
}

/** A queue's demand and capacity. */
export type QueueBalance = {
  /** The average handle time, including ringing. */
  aht_ms: number
  /** The queue's share of the agents on duty. */
  allocated: number
  /** The current arrival rate. */
  arrivals_per_minute: number
  /** Whether the queue has a persistent backlog. */
  backlog: boolean
  /** The service level of the contacts that arrived within the last horizon. Null if there were none. */
  measured: number | null
  /** The agents who are occupied by the queue's outbound calls, such as those of a campaign. */
  outbound: number
  /** The predicted service level without any action. Null if no contacts are expected. */
  predicted: number | null
  /** The range of `predicted`. Null if it is unknown. */
  predicted_range: LevelRange | null
  /** The queue. */
  queue: string
  /** The agents who are needed to meet the target (Erlang A), plus `outbound`. */
  required: number
  /** Ordered by site. */
  sites: SiteBalance[]
  /** The service level target. */
  target: number
}

/** An action's predicted effect on one queue. */
export type QueueEffect = {
  /** The service level with the action. Null if no contacts are expected. */
  after: number | null
  /** The range of `after`. Null if it is unknown. */
  after_range: LevelRange | null
  /** The agents on duty who would serve the queue. */
  agents_after: number
  /** The agents on duty who serve the queue now. */
  agents_before: number
  /** The service level without the action. Null if no contacts are expected. */
  before: number | null
  /** The share of its outbound capacity that a donor queue loses. Null if it loses none. */
  outbound_loss: number | null
  /** The queue. */
  queue: string
  /** The queue's waiting contacts. */
  waiting: number
}

/** A way to give a queue more capacity. */
export type RebalancingAction = {
  action: "move" | "return" | "widen" | "overflow"
  /** The agents of a move or a return, at most 500. */
  agents?: string[]
  /** For an overflow, the queue whose agents help. */
  helper?: string | null
  /** The queue that gains capacity. */
  queue: string
}

/** An action with its predicted outcome. */
export type RebalancingOption = {
  /** `move`, `return`, `widen` or `overflow`. */
  action: string
  /** The agents who are moved or returned. */
  agents: string[]
  /** The time after which the action expires by default. Null if it does not expire. */
  duration_ms: number | null
  /** The action's own queue, followed by the other affected queues, worst first. */
  effects: QueueEffect[]
  /** For an overflow, the queue whose agents help. */
  helper: string | null
  /** The queue that gains capacity. */
  queue: string
  /** Whether the action is worth taking. */
  recommended: boolean
  /** `meets-target`, `helps`, `ineffective` or `harms-donor`. */
  verdict: string
}

/** An action's predicted outcome, and the changes that apply it. */
export type RebalancingPreview = {
  /** The period from now that the prediction covers. */
  horizon_ms: number
  /** One entry per agent of a move or a return. */
  moves: PlannedMove[]
  option: RebalancingOption
}

/** The record of a closed contact. */
export type Record = {
  /** Last agent who handled the contact. */
  agent: string | null
  /** Site at which the agent worked. */
  agent_site: string | null
  /** Time at which the contact was last answered. */
  answered_at: string | null
  /** Arrival time. */
  arrived_at: string | null
  /** Custom data attached to the contact, at most 4,096 bytes in total. `from` and `customer` link it to the customer's earlier contacts. */
  attributes: {[key: string]: string}
  /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** Closing time. */
  closed_at: string | null
  /** ID of the contact. */
  contact: string
  /** Disposition code. */
  disposition: string | null
  /** Time of entry into the last queue. */
  entered_queue_at: string | null
  /** Number of unsuccessful offers. */
  failed_offers: number
  /** Hold time. */
  hold_ms: number
  /** Agents' notes. Omitted from events. */
  notes?: string | null
  /** Final outcome of a contact. */
  outcome: "handled" | "abandoned" | "waited-too-long" | "turned-away-closed" | "turned-away-full" | "flushed" | "lost-ingress" | "orphaned" | "removed" | "consult-over" | "cut" | "unreached" | "withdrawn" | "no-answer" | "busy" | "wrong-number" | "passed-out" | "redialled" | "discarded"
  /** Priority, from 0 to 9. */
  priority: number
  /** Ingress or client that enqueued the contact. */
  put_in_by: string
  /** The contact's last queue. */
  queue: string
  /** Location of the recording. */
  recording: string | null
  /** Whether the customer's issue was resolved. */
  resolved: boolean | null
  /** Answers to the agent script. Omitted if no script was started. */
  script?: ScriptResult | null
  /** Site that carried the contact's media. */
  site: string
  /** Talk time, excluding hold. */
  talk_ms: number
  /** Number of transfers by agents. */
  transfers: number
  /** The contact's history in chronological order. Empty if it only waited in one queue until it closed. Omitted from events. */
  way?: ({
    /** Time since the contact arrived, in ms. */
    after_ms: number
    /** Agent who received the offer, or who finished wrap-up after a transfer. */
    agent?: string
    /** Reason for the move to another queue, or for the unsuccessful offer. */
    cause?: string
    /** Contact id of the consultation. */
    consult?: string
    /** Id of the other contact, for `redial-of` and `redialled`. */
    contact?: string
    /** Number of omitted events, for `left-out` (and `shortened` in older records). */
    count?: number
    /** Hold time within the omitted events, for `shortened`. */
    hold_ms?: number
    /** Audio quality of the agent's softphone, for `call-quality`. */
    quality?: CallQuality | null
    /** Queue that the contact entered. */
    queue?: string
    /** Site where the agent was working. */
    site?: string
    /** Event type: enqueued, overflowed, transferred, offered, offer-ended, connected, held, retrieved, consulted, conferred, became-callback, hung-up, ended, wrap-up, wrapped-up, … */
    what: string
  })[]
  /** Total wrap-up time of all agents. */
  wrap_up_ms: number
}

/** A part of a recording, and its copies. */
export type Recording = {
  /** Null if unknown. */
  agent: string | null
  /** 1, or 2 with the customer on the left and the agent on the right. */
  channels: number
  contact: string
  duration_ms: number
  /** ID of the part within its contact. */
  part: number
  pauses: RecordingPause[]
  queue: string
  /** The reachable sites that have a copy. */
  sites: string[]
  /** An RFC 3339 timestamp. */
  started_at: string | null
  transcript: "none" | "pending" | "failed" | "ready"
}

/** The recordings at the off-site destination. */
export type RecordingCopies = {
  /** When they were last compared with a holder, and a sample was read back. */
  compared_ms: number | null
  /** Why the latest comparison failed, as human-readable text. */
  error: string | null
  /** The number of recording parts at that time. Null before the first comparison. */
  parts: number | null
}

/** A stretch in which recording was paused. */
export type RecordingPause = {
  duration_ms: number
  /** Offset in the audio. */
  start_ms: number
}

/** The key that decrypts the backups. */
export type RecoveryKey = {
  /** Identifies the key without revealing it. */
  fingerprint: string
  key: string
}

/** The recovery key's fingerprint and confirmation. */
export type RecoveryKeyStatus = {
  /** That administrator. */
  confirmed_by: string | null
  /** When the copy was confirmed. */
  confirmed_ms: number | null
  /** Identifies the key without revealing it. */
  fingerprint: string
  /** Whether an administrator has confirmed keeping a copy outside the cluster. */
  is_confirmed: boolean
}

/** A created or updated webhook. */
export type Registered = {
  /** Revision number, incremented on every change. */
  revision: number | null
  /** Signing secret, as in Standard Webhooks. It is shown only once, not even on a retry; null if the secret is unchanged. */
  secret: string | null
  webhook: string
}

/** A change that removes a weakness. */
export type Remedy = {
  /** The number of agents or sites. */
  count: number | null
  /** `add-sites`, `repair-cluster`, `spread-voters`, `enable-island`, `assign-agents`, `give-skill`, `give-capacity`, `allow-site`, `bring-on-duty`, `duplicate` or `staff`. Null if unknown. */
  kind: string | null
  /** For `repair-cluster`, the links to repair, each as its two sites. */
  links: string[][]
  /** For `repair-cluster`, the nodes to repair. */
  nodes: number[]
  /** The site at which to make the change. */
  site: string | null
  /** The queue or skill to change. */
  subject: string | null
}

/** Repeat contacts in a queue. Customers are identified by the `customer` attribute, or else by number or address. */
export type RepeatCounters = {
  /** Resolved / first contacts. */
  first_contact_resolution: number | null
  /** Answered contacts with no answered contact in the preceding repeat window, and whose own window has closed. */
  first_contacts: number
  /** Contacts from customers who were already answered in this queue within the repeat window. */
  repeats: number
  /** First contacts with no repeat within the window. */
  resolved: number
  /** First contacts whose repeat window is still open. */
  undecided: number
  /** Answered contacts whose customer could not be identified. */
  unknown: number
}

export type Report = {
  /** An RFC 3339 timestamp. */
  as_of: string | null
  /** Whether the responding node may lack records for the period, so that counts may be too low. */
  incomplete: boolean
  /** The `cursor` of the next page; null on the last page. A short or empty page may have one. */
  next_cursor: string | null
  period: ReportPeriod
  /** The window of repeat contacts and first-contact resolution, in days; null unless requested. */
  repeat_days: number | null
  /** Rows sorted by interval, then by ID. Rows without activity are omitted. */
  rows: ReportRow[]
  /** Whether the caller has a scope, outside which rows are omitted. */
  scoped: boolean
}

/** The period that a report covers, after defaults and rounding. */
export type ReportPeriod = {
  /** The start, inclusive, in ms since the Unix epoch. */
  from_ms: number
  /** The end, exclusive, in ms since the Unix epoch. */
  to_ms: number
}

/** Statistics for one queue, agent or site in one interval. */
export type ReportRow = {
  /** Contacts that entered the queue in this interval. Null before feature level 5. */
  arrived: number | null
  /** Time that agents spent available (ready, with no contact). */
  available_ms: number
  /** Contact counters. */
  contacts: Counters
  /** The same statistics for the comparison period, with this row's `from_ms`; null if that period had no activity or `compare_days` was not requested. */
  earlier: ReportRow | null
  /** Start of the interval, in ms since the Unix epoch. */
  from_ms: number
  /** Time that agents spent handling at least one contact. */
  handling_ms: number
  /** Id of the queue, agent or site. */
  id: string
  /** Time that agents spent not ready, by reason. */
  not_ready_ms: {[key: string]: number}
  /** Handling / (handling + available). */
  occupancy: number | null
  /** Outbound calls made by agents. */
  outgoing: OutgoingCounters
  /** Audio quality of softphone calls. Omitted if there were none. */
  quality?: CallQuality | null
  /** Time that agents spent ready. */
  ready_ms: number
  /** Repeat contact counters; null unless `repeat_days` was requested. */
  repeats: RepeatCounters | null
  /** Response times of chats, e-mails and messages. Omitted if no agent replied to any. */
  responses?: ResponseTimes | null
  /** Total wait of the contacts that were not answered. Null before feature level 5. */
  unanswered_wait_ms: number | null
  /** Time that agents spent unreachable after losing their session. */
  unreachable_ms: number
}

/** An accepted request for a callback. */
export type RequestedCallback = {
  /** The callback's contact ID. */
  contact: string
}

/** The predicted effect of each failure, with its description. */
export type ResilienceReport = {
  /** The time at which this data was current. */
  as_of?: string | null
  /** The problems of the backups, which the loss of all sites would expose. */
  backup_weaknesses: BackupProblem[]
  /** Ordered by kind, and then by site or node. */
  failures: FailureAssessment[]
  /** The period from now that `service_level` covers. Null if nothing was predicted. */
  horizon_ms: number | null
  /** Whether the responding node lacks records that another node may have. */
  incomplete: boolean
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** The gateways that count as working although their heartbeats are overdue, as `PRINCIPAL@SITE`. */
  overdue_gateways: string[]
  /** The start of the next 24 hours' busiest half-hour, in ms since 1970. Null without a forecast. */
  peak_from_ms: number | null
  /** The service level in that half-hour without a failure. */
  peak_service_level: number | null
  /** The service level of all queues without a failure. Null if no contacts are expected. */
  service_level: number | null
  text: ResilienceText
}

/** The matrix as plain text, in the language of `Accept-Language`. The wording may change. */
export type ResilienceText = {
  /** In the order of the matrix's `backup_weaknesses`. */
  backup_weaknesses: WeaknessText[]
  /** In the order of the matrix's `failures`. */
  failures: FailureText[]
  /** The verdict on the centre, which counts only single failures. */
  summary: string
}

/** The response times of chats, e-mails and messages, counted when their contacts close. */
export type ResponseTimes = {
  /** Total time from arrival to an agent's first reply. */
  first_response_sum_ms: number
  /** `first_response_sum_ms` / `responded`. */
  mean_first_response_ms: number | null
  /** `resolution_sum_ms` / `resolved`. */
  mean_resolution_ms: number | null
  /** The same figures in opening hours. Absent if none were measured, as below feature level 6. */
  opening_hours?: OpeningHoursTimes | null
  /** Total time from arrival to the end of those conversations, without wrap-up. */
  resolution_sum_ms: number
  /** Number of conversations with a reply that were handled to their end. */
  resolved: number
  /** Number of conversations in which an agent replied. */
  responded: number
}

/** The review of one agent's part in a contact. */
export type Review = {
  agent: string
  /** ID of the score card. */
  card: string
  card_revision: number
  /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** When an open review closes automatically, or when the review closed. */
  closes_at: string | null
  contact: string
  /** An RFC 3339 timestamp. */
  contact_at: string | null
  /** Whether a critical item has 0 points after corrections. */
  critical_failure: boolean
  /** End of the dispute window, once scored. */
  dispute_until: string | null
  disputes: ReviewDispute[]
  /** The original evaluation. A calibration has several, hidden until the caller has scored it. */
  evaluations: ReviewEvaluation[]
  id: number
  /** Why the review was opened. Only sampled reviews count in means. */
  kind: "sampled" | "manual" | "low-csat" | "phrase" | "calibration"
  /** An RFC 3339 timestamp. */
  opened_at: string | null
  /** Null if the review was opened automatically. */
  opened_by: string | null
  /** ID of the phrase list that matched. */
  phrase_list: string | null
  /** The queue from which the agent answered. */
  queue: string
  /** The score after corrections, from 0 to 100. Null until scored, and for calibrations. */
  score: number | null
  /** Whether the agent had too few contacts to fill the period's sample. */
  short_sample: boolean
  status: "pending" | "scored" | "disputed" | "final" | "cancelled" | "expired"
}

/** The answer to one item of a score card. */
export type ReviewAnswer = {
  item: string
  /** The points of one of the item's choices, or null for "not applicable". */
  points: number | null
}

export type ReviewClosure = {
  /** Reason for the audit log. */
  reason?: string | null
}

/** A comment on a review. */
export type ReviewComment = {
  /** An RFC 3339 timestamp. */
  at: string | null
  author: string
  item: string | null
  /** Position within that part. */
  offset_ms: number | null
  /** ID of the recording's part. */
  part: number | null
  /** The action that the comment accompanied. */
  step: "scored" | "disputed" | "resolved"
  /** Plain text. Escape it before inserting it into HTML. */
  text: string
}

/** A review with its card, its comments, and the actions that the caller can take. */
export type ReviewDetails = {
  /** For a calibration with visible evaluations, one entry per item. */
  agreement: ItemAgreement[]
  /** The time at which this data was current. */
  as_of?: string | null
  can_close: boolean
  can_dispute: boolean
  can_resolve: boolean
  can_score: boolean
  card: ScoreCard
  /** Oldest first. */
  comments: ReviewComment[]
  /** Whether the contact was erased or has expired, and the comments with it. */
  contact_removed: boolean
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  review: Review
  /** The principals who have scored, even if their evaluations are hidden. */
  reviewers: string[]
}

/** An agent's dispute of one item. */
export type ReviewDispute = {
  /** An RFC 3339 timestamp. */
  at: string | null
  item: string
  /** The corrected points, if the dispute was upheld. */
  points: number | null
  /** An RFC 3339 timestamp. */
  resolved_at: string | null
  /** Null while undecided. */
  resolved_by: string | null
}

/** One reviewer's answers. */
export type ReviewEvaluation = {
  answers: ReviewAnswer[]
  /** An RFC 3339 timestamp. */
  at: string | null
  critical_failure: boolean
  reviewer: string
  /** From 0 to 100. */
  score: number
}

/** The state of a review after a step, without comments. */
export type ReviewEvent = {
  /** The reviewed agent. */
  agent: string
  /** ID of the score card. */
  card: string
  /** Whether a critical item has 0 points. */
  critical_failure: boolean
  /** The disputed item. */
  item?: string | null
  /** `sampled`, `manual`, `low-csat` or `phrase`. Only sampled reviews count in means. */
  kind: string
  /** The queue from which the agent answered. */
  queue: string
  /** ID of the review. */
  review: number
  /** The current score, from 0 to 100. */
  score: number
}

/** An evaluation form. */
export type ScoreCard = {
  id: string
  /** 1 to 50 items, of which at least one has a weight and is not optional. */
  items: ScoreItem[]
  name: string
  /** When saving: the revision on which the edit is based, 0 for a new card, or null to overwrite any revision. */
  revision: number | null
}

/** A possible answer to an item. */
export type ScoreChoice = {
  name: string
  /** From 0 to 100. */
  points: number
}

/** One criterion of a score card. */
export type ScoreItem = {
  /** 2 to 11 choices in ascending order of points, starting at 0. Empty means no (0) or yes (1). */
  choices: ScoreChoice[]
  /** Whether 0 points make the whole score 0. */
  critical: boolean
  id: string
  name: string
  /** Whether "not applicable" is a valid answer. */
  optional: boolean
  /** Relative weight, from 1 to 100. A critical item may have 0. */
  weight: number
}

/** The details of an offered contact with which a CRM finds and shows the customer. */
export type ScreenPop = {
  /** Arrival time. */
  arrived_at: string | null
  /** Custom data attached to the contact, at most 4,096 bytes in total. `from` and `customer` link it to the customer's earlier contacts. */
  attributes: {[key: string]: string}
  /** Channel of a contact. `callback` is a call back to the customer; `outgoing` is an outbound call made by an agent. */
  channel: "voice" | "chat" | "email" | "message" | "callback" | "outgoing"
  /** Priority, from 0 to 9. */
  priority: number
}

/** A contact's answers to an agent script. */
export type ScriptResult = {
  /** Each answered step's value or choice ID, by step ID. */
  answers: {[key: string]: string}
  /** Disposition of the ending. Null if the script was not finished. */
  ending: string | null
  /** ID of the script. */
  id: string
  /** Revision of the script. */
  revision: number
  /** First unanswered step. Null if the script was finished. */
  stopped_at_step: string | null
}

/** What the centre has done in the last 7 days. A field is null if a brief search was inconclusive. */
export type SetupProgress = {
  has_handled_call: boolean | null
  has_handled_contact: boolean | null
  has_verified_backup: boolean | null
}

/** The use of one sheet. */
export type SheetAccount = {
  /** The columns that have a heading or a value. */
  columns: ColumnAccount[]
  /** The row of the headings, if the sheet has one. */
  header_row: number | null
  /** Whether the sheet is hidden. */
  hidden: boolean
  /** The sheet's name. Empty for a text file. */
  name: string
  /** Whether the sheet is imported. Otherwise it is ignored. */
  used: boolean
}

/** Current state of a site. */
export type Site = {
  agents: AgentCounts
  /** The time at which this data was current. */
  as_of?: string | null
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** Time at which the site was lost; null if it is not lost. */
  lost_since: string | null
  /** Display name. */
  name: string
  site: string
  /** Service state of the site. */
  state: "active" | "suspect" | "lost" | "returning" | "draining" | "drained" | "unknown"
  /** Number of waiting contacts whose media is at this site. */
  waiting: number
  with_agents: number
}

/** A queue's demand and capacity at one site. */
export type SiteBalance = {
  /** The queue's agents on duty at the site. */
  agents: number
  /** The subset of `agents` without a contact. */
  available: number
  /** The site. */
  site: string
  /** The waiting contacts that entered at the site. */
  waiting: number
}

/** The remaining work of a site's removal. */
export type SiteRemovalStatus = {
  /** The consequences of the remaining steps, as plain text. */
  consequences: string[]
  /** What the removal waits for, as plain text. Null for a plan. */
  detail: string | null
  /** Whether the removal needs `fewer`. */
  loses_tolerance: boolean
  /** `planned`, `waiting`, `in-use` or `removed`. Repeat the request until it is `removed`. */
  state: string
  /** The site that takes over. */
  successor: string
}

/** The rows that were skipped for one reason. */
export type SkippedRows = {
  /** The first of these rows, such as `7` or `March!7`. */
  examples: string[]
  /** The reason's stable identifier, such as `header`, `hidden` or `ignored-sheet`. */
  reason: string
  /** The number of rows. */
  rows: number
  /** The reason in the user's language. */
  text: string
}

/** A registered SSH public key. */
export type SshKey = {
  /** An RFC 3339 timestamp. */
  added_at: string | null
  /** Null if the key is valid until revoked. */
  expires_at: string | null
  /** As `ssh-keygen -l` prints it. */
  fingerprint: string
  /** The type and the key, without the comment. */
  key: string
  name: string
}

/** An SSH key to revoke. */
export type SshKeyRevocation = {
  fingerprint: string
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The account's current `revision`. */
  revision: string
}

/** A user at the OpenID provider, to whom an account is bound. */
export type SsoBinding = {
  /** An RFC 3339 timestamp. */
  bound_at: string | null
  issuer: string
  /** The provider's permanent id for the user: the `sub` claim. */
  subject: string
}

/** The forecast and the staffing of one day. */
export type StaffingPlan = {
  date: string
  /** The number of earlier days behind the forecast; 0 if it extrapolates the current rate. */
  history_days: number
  /** Whether the responding node lacks records, and so may underestimate the demand. */
  incomplete: boolean
  /** The share of scheduled time in which agents are expected to be ready; null if unknown. */
  presence: number | null
  /** Ordered by time and queue. Half-hours without contacts and agents are omitted. */
  rows: StaffingRow[]
  /** The source of the scheduled agents: `schedule`, `actual`, `last-week` or `logged-in`. */
  shifts: string
}

/** One queue in one half-hour. */
export type StaffingRow = {
  /** The expected arrivals. */
  contacts: number
  /** The start of the half-hour, in ms since the Unix epoch. */
  from_ms: number
  /** The part of `scheduled` that is likely to be ready. */
  present: number
  queue: string
  /** The agents who are needed to meet the target (Erlang A). */
  required: number
  /** The queue's share of the scheduled agents. */
  scheduled: number
  /** The expected service level; null if no contacts are expected. */
  service_level: number | null
  /** The service level target. */
  target: number
}

/** Streams only, as the SSE event `checkpoint`: advances `Last-Event-ID`. */
export type StreamCheckpointEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.stream.checkpoint"
}

/** Streams only, as the SSE event `events-missed`: an erased customer's events may be missing. */
export type StreamEventsMissedEvent = {
  data: {
    /** End of the affected period. */
    to: string | null
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.stream.events-missed"
}

/** A customer's answers about a live or closed contact. Questions that the customer has already answered are ignored. */
export type SurveyAnswers = {
  /** Customer satisfaction. Send a five-point scale as 0, 25, 50, 75 and 100. */
  csat?: number | null
  /** How likely the customer is to recommend the company. */
  nps?: number | null
}

/** The survey results of one queue, agent or site in one interval. */
export type SurveyRow = {
  /** Customer satisfaction. */
  csat: CsatResult
  /** Start of the interval in which the contacts closed, in ms since the Unix epoch. */
  from_ms: number
  /** Number of handled contacts, with or without answers. */
  handled: number
  /** ID of the contacts' last queue, their last agent, or that agent's site. */
  id: string
  /** Net Promoter Score. */
  nps: NpsResult
}

/** A temporary change of a queue's routing. */
export type TemporaryRouting = {
  /** The queue. */
  queue: string
  /** When the change expires, in ms since 1970. */
  until_ms: number
}

/** A part whose transcript matches a search. */
export type TranscriptHit = {
  /** Null if unknown. */
  agent: string | null
  /** 1, or 2 with the customer on the left and the agent on the right. */
  channels: number
  contact: string
  duration_ms: number
  /** ID of the part within its contact. */
  part: number
  pauses: RecordingPause[]
  queue: string
  /** The first segments, up to three, in which a match begins. */
  segments: TranscriptSegment[]
  /** An RFC 3339 timestamp. */
  started_at: string | null
}

/** One utterance of a call. */
export type TranscriptSegment = {
  end_ms: number
  /** `mixed` if the recording is mono. */
  speaker: "customer" | "agent" | "mixed"
  /** Offset in the audio. */
  start_ms: number
  /** Plain text, with digit sequences masked. */
  text: string
}

/** The commands that would undo an action. */
export type UndoPlan = {
  /** Number of the action's other changes, which have no undo. */
  irreversible: number
  steps: UndoStep[]
}

/** A request to undo an action. */
export type UndoRequest = {
  /** The time of one of the action's entries. */
  at: string
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The number of steps that the plan did not skip. The request is rejected if it has changed. */
  steps: number
}

/** The outcome of an undo. */
export type UndoResult = {
  /** The messages of the rejected steps. */
  rejections: string[]
  /** Number of applied steps. */
  undone: number
}

/** The undo of one command. */
export type UndoStep = {
  /** The principal that has since changed the same object. If set, the step is skipped. */
  changed_by: string | null
  changes: AuditChange[]
  /** The name of the command that would be sent, such as `queue reopen`. */
  command: string
  subject: string
}

/** A row that is left out of a list. */
export type UnusableRow = {
  code: string
  /** The row's number in the file, from 1. */
  line: number
  message: string
  /** The sheet's name. Empty for a text file. */
  sheet: string
  /** The content of the cell at fault. */
  value: string
}

/** A validated call list. */
export type UploadedList = {
  /** The columns that become attributes of the calls. */
  columns: string[]
  /** The columns of a call list that may concern consent. */
  consent: ConsentColumn[]
  /** The choices without which the file cannot be imported. Empty except in a preview. */
  decisions: string[]
  file: FileAccount
  /** Opaque references to the stored rows, for creating a campaign. Empty after a dry run. */
  list: string[]
  /** The first 10,000 unusable rows. */
  problems: UnusableRow[]
  /** How many numbers of a call list refuse calls. An import stops their rows in all campaigns. */
  refused: number
  /** The number of usable rows. */
  rows: number
  /** The rows of a call list that are called only while the hours hold in several time zones. */
  rows_in_several_zones: number
  /** The rows of all campaigns that the file's refusals have stopped. */
  stopped: number
  /** The number of a call list's rows with struck-through text. */
  struck_rows: number
  /** The number of rows that are left out. */
  unusable: number
}

/** A contact's wait, and the service-level threshold that applies to the contact. */
export type UrgentWait = {
  /** Service-level threshold of the contact's channel, in ms. */
  threshold_ms: number
  /** Time in the queue, in ms. */
  wait_ms: number
}

/** A consequence of a failure, with its remedy. */
export type Weakness = {
  /** `quorum`, `isolated-site`, `queue`, `skill`, `inbound-calls`, `outbound-calls`, `inbox`, `web-app`, `integration`, `records`, `assets`, `ca-key`, `recordings`, `name`, `file`, `setting`, `ssh-login`, `below-target` or `below-target-at-peak`. Null if unknown. */
  kind: string | null
  /** The affected medium, if a queue or skill keeps agents for its other media. */
  medium: string | null
  /** The smallest change that removes the weakness. */
  remedy: Remedy
  /** The affected site, queue, skill, inbox, integration, DNS name or key of `gateway.toml`. */
  subject: string | null
}

/** One weakness as plain text. */
export type WeaknessText = {
  effect: string
  remedy: string
}

/** A webhook and its delivery status. */
export type Webhook = {
  /** Private network addresses to which events may be delivered. All other private addresses are blocked. */
  addresses: string[]
  /** The time at which this data was current. */
  as_of?: string | null
  /** Position up to which all events have been delivered. Pass it to `/v1/events` as `Last-Event-ID` to continue from there. */
  cursor: string
  /** Time of the event at `cursor`. */
  delivered_until: string | null
  /** Events to deliver, such as `contact` or `contact.closed`. Empty means all. Reviews are opt-in. */
  events: string[]
  /** Reason why the last delivery failed; null if it succeeded. */
  failure: string | null
  /** Whether the receiver returned HTTP 410, which suspends delivery until the webhook is updated. */
  gone: boolean
  /** Pass this to `/v1/events` as `since` to receive all later changes. Null if the data comes from a site in island mode. */
  last_event_id?: string | null
  /** Period whose events could not be delivered in time; null if there was none recently. */
  missed: {
    /** Start of the affected period. */
    from: string
    /** End of the affected period. */
    to: string
  } | null
  /** Limits contact events to contacts that are or were in one of these queues. Empty means all. */
  queues: string[]
  /** Time of the first event that the receiver kept rejecting; null if there is none to replay. */
  rejected_since: string | null
  /** Revision number, incremented on every change. */
  revision: number
  /** Gateway that delivers the events; null if there is none. */
  sent_by: string | null
  /** Why delivery of the test event failed; null if it succeeded. */
  test_failure: string | null
  /** Whether a test event has been sent since the last change. */
  tested: boolean
  /** Delivery URL. Plain `http` is allowed only for addresses listed in `addresses`. */
  url: string
  /** Number of events read but not yet delivered. */
  waiting: number
  webhook: string
}

/** Webhooks only: events expired before delivery, or were withheld after an erasure. */
export type WebhookEventsMissedEvent = {
  /** Period whose events could not be delivered to a webhook in time. */
  data: {
    /** Start of the affected period. */
    from: string
    /** End of the affected period. */
    to: string
  }
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.webhook.events-missed"
}

/** A request to remove a webhook. */
export type WebhookRemoval = {
  /** The reason for a change, which the audit log records: 1 to 200 bytes. */
  reason: string
  /** The webhook's current revision. */
  revision: number
}

/** A request to replay a webhook's rejected events. */
export type WebhookReplay = {
  /** Reason for the audit log. */
  reason?: string | null
}

/** Webhooks only: sent when a webhook is saved or tested. */
export type WebhookTestEvent = {
  data: {[key: string]: any}
  datacontenttype: string
  /** Event ID, identical across gateways and redeliveries. */
  id: string
  /** The cluster that emitted the event. */
  source: string
  specversion: string
  /** ID of the contact, agent or webhook. */
  subject: string
  /** Time of the event. Absent from `stream` events. */
  time?: string | null
  type: "quorumcall.webhook.test"
}

/** The scores of one week's contacts. */
export type WeekQuality = {
  /** Monday, 00:00 UTC. */
  from: string | null
  score: MeanScore
}

/** A change to a simulated day. */
export type WhatIfChange = {
  /** For `agents`, `train` and `skill`: the number of agents. `agents` removes agents if it is negative. */
  agents?: number
  /** For `volume` and `handle-time`: a factor from 0 to 10. For `skill`: the share of contacts that need the new skill. */
  factor?: number | null
  /** For `agents` and `lose-site`: the start, in minutes after local midnight. */
  from_minute?: number
  kind: "agents" | "lose-site" | "merge" | "train" | "skill" | "volume" | "handle-time"
  /** Two or more for `merge`, one for `train` and `skill`, and otherwise one or none for all. */
  queues?: string[]
  /** For `agents` and `lose-site`. */
  site?: string | null
  /** For `agents` and `lose-site`: the end; null for the end of the day. */
  to_minute?: number | null
}

/** The means of several simulation runs. */
export type WhatIfFigures = {
  /** The share of contacts that abandoned. */
  abandoned: number
  /** Average speed of answer. */
  asa_ms: number
  contacts: number
  service_level: number
}

/** A day without and with the changes. */
export type WhatIfResult = {
  /** Whether the responding node lacks records, and so may underestimate the demand. */
  incomplete: boolean
  /** All contacts, then each queue, then each hour. */
  rows: WhatIfRow[]
  /** The number of pairs of simulation runs. */
  runs: number
  /** The source of the shifts: `schedule`, `actual`, `last-week` or `logged-in`. */
  shifts: string
}

/** The figures of a group of contacts. */
export type WhatIfRow = {
  /** What really happened; null for a forecast day. */
  actual: WhatIfFigures | null
  after: WhatIfFigures
  before: WhatIfFigures
  /** The start of the hour in ms since the Unix epoch, if the group is an hour. */
  from_ms: number | null
  /** Half the width of the 95 % confidence interval of the change in service level. */
  margin: number
  /** The queue, if the group is a queue. */
  queue: string | null
}

/** A day to simulate. */
export type WhatIfScenario = {
  /** At most 16, applied in order. */
  changes?: WhatIfChange[]
  /** A day in the centre's calendar. A past day is replayed from its records; today and later days are drawn from the forecast. */
  date: string
  /** The start of the simulated period, in minutes after local midnight. */
  from_minute?: number
  /** The end of the simulated period; null for the end of the day. */
  to_minute?: number | null
}
