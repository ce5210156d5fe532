## Kinds

config-kind-agent = Agent
config-kind-break = Reason code
config-kind-calendar = Calendar
config-kind-disposition = Disposition
config-kind-script = Script
config-kind-flow = IVR flow
config-kind-principal = User
config-kind-queue = Queue
config-kind-skill = Skill
config-kinds-agent = agents
config-kinds-break = reason codes
config-kinds-calendar = hours and holidays
config-kinds-disposition = dispositions
config-kinds-script = agent scripts
config-kinds-flow = IVR flows
config-kinds-principal = roles and accounts
config-kinds-queue = queues
config-kinds-skill = skills
config-title-agent = Agents
config-title-break = Reason codes
config-title-calendar = Hours and holidays
config-title-disposition = Dispositions
config-title-script = Agent scripts
config-title-flow = IVR flows
config-title-principal = Roles and accounts
config-title-queue = Queues
config-title-skill = Skills

## Lists and editors

config-about-break = Agents choose one when they are not ready
config-about-calendar = A queue follows the calendar chosen in its settings
config-about-disposition = Agents choose one to complete a contact
config-about-script = What agents say and record, step by step
config-about-flow = Menus and self-service, the same at every site
config-about-queue = Channels, targets and routing
config-about-skill = Agents have them, and queues can require them
config-add-break = Add reason code
config-add-calendar = Add calendar
config-add-disposition = Add disposition
config-add-script = Add script
config-add-flow = Add flow
config-add-queue = Add queue
config-add-skill = Add skill
config-delete-break = Delete reason code
config-delete-calendar = Delete calendar
config-delete-disposition = Delete disposition
config-delete-script = Delete script
config-delete-flow = Delete flow
config-delete-queue = Delete queue
config-delete-skill = Delete skill
config-empty-break = No reason codes yet
config-empty-calendar = No calendars yet, so all queues are always open
config-empty-disposition = No dispositions yet
config-empty-script = No scripts yet
config-empty-flow = No flows yet
config-empty-queue = No queues yet
config-empty-skill = No skills yet
config-filter = Filter by name
config-no-matches = Nothing matches the filter
config-read-only = Read-only: { $kinds }
config-file-owned = They are managed in centre.toml, and the next apply would undo a change made here. An admin can hand them to the web app.
config-needs-admin = Changes need the admin role.
config-needs-supervisor = Changes need the supervisor role, which an admin can grant under People.
config-id-hint = Cannot be changed later
config-unsaved = Unsaved changes
config-discard = Discard
config-remove-named = Remove { $name }
config-none = None
config-yes = Yes
config-no = No

## Fields and values

config-field-auto-answer = Answer automatically
config-field-call-back-abandoned = Call back callers who abandon
config-call-back-abandoned-hint = Requires the callback channel.
config-field-calendar = Opening hours
config-field-channels = Channels
config-field-closed = When closed
config-field-holidays = Holiday
config-field-home-site = Site
config-field-id = ID
config-field-key = Phone key
config-field-length-max = Maximum in queue
config-field-name = Name
config-field-offer-timeout = Ring time
config-field-only = Scope
config-field-overflow = On overflow
config-field-empty = When no agent is on duty
config-field-ring-all = Agents to ring at once
config-field-greeting = Greeting
config-field-music = Music while waiting
config-field-periodic-announcement = Periodic announcement
config-field-interval = Interval
config-field-phone = Phone
config-field-queues = Queues
config-field-roles = Roles
config-field-site = Site
config-field-softphone = Softphone
config-field-strategy = Agent selection
config-field-target-percent = Service level target
config-field-target-within = Answered within
config-field-teams = Teams
config-field-time-zone = Time zone
config-field-wait-max = Maximum wait
config-field-web-owned = Managed in the web app
config-field-resolves = Marks as resolved
config-field-work = Counts as work
config-field-wrap-up = Wrap-up time
config-row-capacity = Concurrent contacts: { $name }
config-row-name = Name ({ $language })
config-row-queue = Queue { $name }
config-row-skill = Skill { $name }
config-row-special = Hours on { $date }
config-in-percent = { $label } (%)
config-thresholds = Service-level thresholds by channel
config-thresholds-hint = By default, chats have the threshold of calls, messages and voicemail have 4 hours, and e-mail has 24 hours.
config-threshold-chat = Chats answered within
config-threshold-message = Messages and voicemail answered within
config-threshold-email = E-mail answered within
config-in-hours = { $label } (h)
config-in-seconds = { $label } (s)
config-field-recording = Call recording
config-recording-share = Calls to record (%)
config-recording-keep = Retention (days)
config-recording-hint = With 0, agents record on request. An empty share disables recording, and stored recordings no longer expire.
config-recording-summary = { $share }% of calls, kept for { $keep }
config-priority = Priority { $number }
config-level = Level { $number }
config-not-assigned = Not assigned
config-channel-callback = Callback
config-channel-chat = Chat
config-channel-email = E-mail
config-channel-message = Messaging
config-channel-voice = Voice
config-role-admin = Admin
config-role-gateway = Gateway
config-role-ingress = Ingress
config-role-listener = Listener
config-role-operator = Operator
config-role-supervisor = Supervisor
config-role-viewer = Viewer
config-role-wallboard = Wallboard

## Queues

config-strategy-least-occupied = Least occupied
config-strategy-longest-idle = Longest idle
config-strategy-most-skilled = Most skilled
config-strategy-round-robin = Round robin
config-treatment-callback = Offer a callback
config-treatment-queue = Send to { $name }
config-treatment-reject = Reject
config-always-open = Always open
config-no-limit = No limit
config-target = { $percent }% in { $time }
config-routing = Routing
config-limits = Limits and overflow
config-keep-waiting = Keep waiting
config-pbx-music = PBX default
config-prompt-every = { $prompt }, every { $interval }
config-no-prompts = Upload audio under Prompts to select it here.
config-prompts-unavailable = The prompts failed to load. Reload the page to select one.
config-skills-required = Minimum levels
config-required-by = Required by queues
config-skills-first-step = For the first routing step

## Hours and holidays

config-weekly = Weekly hours
config-closed = Closed
config-copy-monday = Copy Monday to weekdays
config-hours-hint = For example 9-13, 14-18. Use 0-24 for a whole day, and 22-6 for a night.
config-hours-invalid = Enter hours such as 09:00-18:00, or leave the field empty if closed.
config-title-holiday = Holidays
config-title-special = Special hours
config-hint-holiday = Closed all day
config-hint-special = Replace the weekly hours
config-add-holiday = Add holiday
config-add-special = Add day
config-date-holiday = Holiday { $number }
config-date-special = Special day { $number }
config-hours-special = Hours of special day { $number }
config-date-missing = Enter the date for these hours.
config-date-twice = This date is already listed.
config-next-holiday = Next holiday
config-more-holidays = and { $count } more
config-unused = Not used
config-fixed-periods = Fixed periods until { $date }
config-replaces-periods = This calendar lists fixed periods. Saving this form replaces them with weekly hours.

## Codes

config-translations = Translations
config-translations-hint = Optional
config-key-hint = 1 to 4 digits that select the code on a phone. Optional.
config-all-queues = All queues
config-queues-hint = All queues if none is listed

## Review

config-review = Review changes
config-review-hint = Nothing changes until you apply.
config-plan = Planned changes
config-setting = Setting
config-current = Current
config-becomes = becomes
config-new = New
config-change = Change
config-change-added = Added
config-change-changed = Edited
config-change-removed = Removed
config-more-objects = Further objects that change: { $count }
config-effect-arrivals = New contacts in { $name }, from now: { $action }.
config-effect-opens = { $name } admits new contacts again.
config-effect-staffing = Logged-in agents in { $name }: { $before } now, { $after } afterwards.
config-reason = Reason (required)
config-reason-hint = Recorded in the audit log with your name and the time.
config-reason-missing = Enter a reason.
config-merged = Another user changed this while you were editing. The plan now applies your edits to their version. Review it before you apply.
config-interrupted = The cluster did not confirm all changes. Confirmed: { $done } of { $count }. The plan lists the rest: apply again to finish. No change is applied twice.
config-no-conflicts = No conflicts
config-back = Back to editing
config-apply = { $count ->
    [one] Apply { $count } change
   *[other] Apply { $count } changes
}
config-applied = { $count ->
    [one] { $count } change applied
   *[other] { $count } changes applied
}
config-no-changes = Nothing to change
config-rejected = These changes cannot be applied
config-unchanged = Nothing was changed.

## Import

config-import = Import people
config-import-help = Each row adds a person, or updates the person with that login. Empty cells leave a value as it is, and nobody is removed.
config-import-template = Download template
config-import-file = CSV file or workbook
config-import-hint = Columns: login, name, site, queues, skills, teams, phone, roles.
config-import-too-large = The file is larger than { $megabytes } MB. Split it.
config-import-unreadable = The file could not be read. Choose it again.
config-import-bad-rows = Nothing was imported. Correct these rows, and choose the file again.
config-import-row = Row
config-import-error = Error
config-import-people = People in the file: { $count }
config-import-ignored = These columns are not imported: { $columns }.
config-import-privileged = These people gain control of the cluster: { $grants }. For someone who only takes calls, write “agent”.

## Ownership and export

config-ownership = Ownership
config-ownership-help = Each kind is edited in one place
config-kind = Kind
config-count = Objects
config-owner = Managed in
config-owner-file = centre.toml
config-owner-web = Web app
config-hand-to-file = Hand to the file
config-hand-to-web = Hand to the web app
config-hand-to-file-effect = The forms become read-only. Export the configuration before the next apply, or it will undo the changes made here.
config-hand-to-web-effect = The forms become editable, and quorumcall apply ignores these objects in the file.
config-change-owner = Change owner
config-owner-changed = Owner changed
config-owner-needs-admin = Only an admin can change an owner.
config-owner-needs-upgrade = Editing in the web app becomes available when the cluster’s upgrade is finalised.
config-always-file = The options of sites and most settings are managed in centre.toml.
config-export = Export
config-export-help = Save the running configuration, including the changes made here, to keep it in version control. The file contains no passwords or keys.
config-download = Download centre.toml
config-export-command = The same on the command line:

## Canned replies

config-canned-add = Add reply
config-canned-copy = Copy the replies of another queue
config-canned-hint = Agents insert these texts into chats and e-mails. { $customer } and { $agent } are replaced by names.
config-canned-invalid = Use only letters, digits, - and _.
config-canned-row = Canned reply { $name }
config-canned-shortcut = Shortcut { $number }
config-canned-text = Text { $number }
config-canned-title = Canned replies
config-canned-too-long = This text is too long. The limit is 4,000 bytes.
config-canned-twice = Another reply has this shortcut.
config-import-meaning-login = Login
config-import-meaning-name = Full name
config-import-meaning-first-name = First name
config-import-meaning-last-name = Last name
config-import-meaning-site = Site
config-import-meaning-queues = Queues
config-import-meaning-skills = Skills
config-import-meaning-teams = Teams
config-import-meaning-phone = Phone
config-import-meaning-roles = Roles
config-kind-channel = Channel
config-kinds-channel = channels
config-delete-channel = Delete channel
config-title-all = All kinds
config-hand-all = Unlock all
config-field-pick = Let agents pick conversations from the inbox
config-treatment-flow = Continue in flow { $name }
config-treatment-voicemail = Take a voicemail for { $name }
config-exit-keys = Keys for waiting callers
config-exit-keys-hint = Announce them in a prompt
config-exit-key = Phone key
config-exit-target = Destination
config-exit-key-repeated = Each key can have only one destination.
config-field-survey = Survey questions
config-field-survey-csat = Survey question (1–5)
config-field-survey-nps = Survey question (0–10)
config-exit-key-add = Add key
