## Frame

admin-sections = Administration
admin-section-people = People
admin-section-queues = Queues
admin-section-skills = Skills
admin-section-hours = Hours and holidays
admin-section-scripts = Scripts
admin-section-flows = IVR flows
admin-section-prompts = Prompts
admin-section-codes = Codes
admin-section-keys = Keys
admin-section-webhooks = Webhooks
admin-section-audit = Audit log
admin-section-erasure = Erasure
admin-section-backups = Backups
admin-section-configuration = Configuration
admin-export = Export configuration
admin-last-change = Last change: { $time } · { $user }

## Shared

admin-setting = Setting
admin-before = Before
admin-after = After
admin-added = Added
admin-edited = Edited
admin-all = All
admin-none = None
admin-add = Add
admin-id = ID
admin-name = Name
admin-key-name = Name
admin-actions = Actions
admin-review = Review changes
admin-discard = Discard
admin-copy = Copy
admin-copied = Copied
admin-copy-failed = The browser denied access to the clipboard. Copy the selected text yourself.
admin-link-local = Links work only on this machine. To invite colleagues, first restart with: quorumcall serve --domain YOUR-DOMAIN
admin-shown-once = This is shown only once. Save it before you close this dialog.
admin-secret-lost = The change was applied, but the response with the secret was lost. Create a new secret.
admin-change-filters = Change the filters to see more.
admin-remove-named = Remove { $name }
admin-choose-or-create = Choose an existing one, or type a new name.
admin-name-unusable = Enter a name with at least one letter or digit.
admin-already-listed = This is already in the list.
admin-queue = Queue
admin-queues = Queues
admin-skill = Skill
admin-skills = Skills
admin-team = Team
admin-teams = Teams
admin-site = Site
admin-sites = Sites
admin-role = Role
admin-roles = Roles
admin-add-queue = Add queue
admin-add-skill = Add skill
admin-add-team = Add team
admin-add-site = Add site

## Roles

admin-role-agent = Agent
admin-role-admin = Admin
admin-role-supervisor = Supervisor
admin-role-operator = Cluster operator
admin-role-listener = Listener
admin-role-viewer = Viewer
admin-role-ingress = Ingress
admin-role-gateway = Gateway
admin-role-wallboard = Wallboard
admin-role-admin-hint = Manages roles, accounts, keys and settings
admin-role-supervisor-hint = Manages agents, queues, hours and codes
admin-role-operator-hint = Manages sites, failover and drills, and moves agents
admin-role-listener-hint = Plays call recordings
admin-role-viewer-hint = Reads dashboards, reports, contacts and, without a scope, the audit log
admin-role-ingress-hint = Enqueues contacts
admin-role-wallboard-hint = Reads statistics and agent states, but no customer data

## People

admin-person = Person
admin-filter-by-name = Filter by name
admin-status = Account
admin-account = Account
admin-status-active = Active
admin-status-invited = Invited
admin-status-no-password = No password
admin-status-deactivated = Deactivated
admin-no-people = No matching people
admin-people-count = { $count ->
    [one] { $count } person
   *[other] { $count } people
}
admin-people-shown = People: { $shown } of { $count }
admin-select-named = Select { $name }
admin-select-all = Select all
admin-select-none = Clear selection
admin-selected = { $count } selected
admin-import = Import CSV
admin-add-person = Add person
admin-remove-person = Remove person
admin-remove-people = Remove people
admin-tab-profile = Profile and routing
admin-tab-access = Access
admin-tab-history = Change history
admin-signed-in = Signed in { $time }
admin-display-name = Display name
admin-home-site = Home site
admin-login = Login
admin-login-hint = Cannot be changed later.
admin-login-invalid = Use lower-case Latin letters, digits, dots, hyphens and underscores. Begin with a letter or digit.
admin-login-taken = This is already in use. Choose another.
admin-is-agent = Handles contacts as an agent
admin-role-needed = Give this person a role, or make them an agent.
admin-queues-hint = Priority 1 is served first
admin-skills-hint = Level 1 to 10
admin-priority = Priority { $level }
admin-level = Level { $level }
admin-queue-grade = Priority
admin-skill-grade = Level
admin-level-of-queue = Priority: { $name }
admin-level-of-skill = Level: { $name }
admin-channels = Channels
admin-phone = Phone extension
admin-softphone = Takes calls in the browser (softphone)
admin-chats = Concurrent chats
admin-scope = Scope
admin-scope-hint = Limits the roles to these teams, queues and sites. If all are empty, the roles cover the whole centre.
admin-unsaved = { $count ->
    [one] { $count } unsaved change
   *[other] { $count } unsaved changes
}
admin-applies-from-next-contact = Applies from the next contact. Contacts in progress are not affected.
admin-no-history = No changes in the last { $days } days
admin-open-in-audit = Open in the audit log
admin-bulk-actions = Actions
admin-edit-several = Edit selected people
admin-operation = Change
admin-assign-queue = Add to a queue
admin-remove-queue = Remove from a queue
admin-assign-skill = Give a skill
admin-remove-skill = Remove a skill
admin-assign-team = Add to a team
admin-remove-team = Remove from a team
admin-assign-site = Move to a site
admin-assign-role = Grant a role
admin-remove-role = Remove a role
admin-nobody-affected = This changes nothing for the selected people.

## Accounts

admin-password-set = Password set
admin-invited-until = Invitation expires
admin-open-sessions = Open sessions
admin-skipped = Skipped
admin-and-more = { $names } and { $count } more
admin-invite = Create invitation
admin-invite-effect = Each person gets a link with which to set a password or link single sign-on. The link works once, for three days, and replaces earlier links.
admin-reset = Reset password
admin-reset-effect = The current password stops working and its sessions end. You get a link with which to set a new password.
admin-deactivate = Deactivate
admin-deactivate-effect = Sessions end at once, and passwords, keys and certificates are revoked. Queues, roles and history are kept.
admin-deactivate-done = Accounts deactivated: { $count }
admin-unbind = Reset SSO link
admin-unbind-effect = Single sign-on sessions end, and the account can be linked again: at the next sign-in with its user name or, for a protected account, with its password or an invitation. To end all access, deactivate the account.
admin-unbind-done = SSO links reset: { $count }
admin-sso-identity = SSO user
admin-sso-bound = SSO linked
admin-reactivate = Reactivate
admin-reactivate-effect = Single sign-on works again. Revoked credentials stay revoked: create an invitation for a new password.
admin-reactivate-done = Accounts reactivated: { $count }
admin-invitations-created = { $count ->
    [one] Invitation created
   *[other] { $count } invitations created
}
admin-invitation-link = Invitation link
admin-invitation-usage = Send this link to { $name } over a private channel. Anyone who has it can set the password.
admin-invitations-usage = Send each person their own link over a private channel, then delete the file.
admin-download-links = Download links

## Keys

admin-api-key = API key
admin-api-keys = API keys
admin-api-keys-hint = For integrations. A key has its account’s roles.
admin-no-api-keys = No API keys
admin-wallboard-keys = Wallboard keys
admin-wallboard-keys-hint = For screens that show statistics without a sign-in.
admin-no-wallboard-keys = No wallboard keys
admin-create-key = Create API key
admin-create-wallboard-key = Create wallboard key
admin-add-service-account = Add service account
admin-edit-service-account = Edit service account
admin-service-accounts = Service accounts
admin-service-accounts-hint = Give each integration its own account.
admin-no-service-accounts = No service accounts
admin-remove-service-account-effect = The account’s keys and certificates stop working at once.
admin-edit = Edit
admin-edit-named = Edit { $name }
admin-remove = Remove
admin-choose-role = Choose at least one role.
admin-key-name-hint = What uses the key, such as “CRM import”.
admin-wallboard-name-hint = Where the screen is, such as “Second floor”.
admin-key-name-invalid = Enter a name of at most 200 bytes.
admin-validity = Validity
admin-days = { $days } days
admin-until-revoked = Until revoked
admin-created = Created
admin-expires = Expires
admin-expired = Expired
admin-key-effect = Anyone who has the key can act with these roles: { $roles }.
admin-wallboard-key-effect = The key reads statistics and agents’ states, but no customer data.
admin-key-created = Key created
admin-key-usage = Send the key in the header “Authorization: Bearer KEY”.
admin-wallboard-link = Wallboard link
admin-wallboard-usage = Open this link once in the screen’s browser. The browser stays signed in.
admin-revoke = Revoke
admin-revoke-named = Revoke { $name }
admin-revoke-key = Revoke key
admin-revoke-effect = The key stops working at once. This cannot be undone.
admin-key-revoked = Key revoked
admin-ssh-keys = SSH keys
admin-ssh-keys-hint = For the console: “ssh noc@SITE”. Run “sudo quorumcall ssh set-up” once at each site.
admin-no-ssh-keys = No SSH keys
admin-add-ssh-key = Add SSH key
admin-ssh-public-key = Public key
admin-ssh-public-key-hint = The contents of a .pub file, such as ~/.ssh/id_ed25519.pub. Its comment names the key.
admin-ssh-fingerprint = Fingerprint
admin-ssh-choose-account = Choose the account that the key logs in to.
admin-ssh-key-private = This is a private key, which must stay secret. It was not sent. Paste the contents of its .pub file.
admin-ssh-key-effect = The key’s owner can log in as { $principal }, with these roles: { $roles }.
admin-ssh-key-taken = The key is already registered to { $principal }. This replaces that registration.
admin-ssh-key-added = SSH key added
admin-ssh-revoke-effect = The key stops working, and its sessions end at once.

## Webhooks

admin-webhook = Webhook
admin-webhooks-hint = Webhooks deliver signed contact and agent events to your systems.
admin-no-webhooks = No webhooks
admin-no-webhooks-hint = Add one to notify a CRM when a contact closes, for example.
admin-add-webhook = Add webhook
admin-save-webhook = Save webhook
admin-webhook-saved = Webhook saved
admin-remove-webhook = Remove webhook
admin-remove-webhook-effect = Events that are still waiting are not delivered.
admin-webhook-removed = Webhook removed
admin-webhook-effect = A gateway sends a test event to the receiver. The list shows the result.
admin-webhook-changed = Someone else has changed this webhook since you opened it. The plan shows which of the current values you would replace.
admin-url = URL
admin-url-invalid = Enter a full address, such as https://crm.example/hook.
admin-url-needs-https = Use HTTPS, or allow the receiver’s private address below.
admin-addresses = Allowed private addresses
admin-addresses-hint = Needed only for a receiver in a private network.
admin-addresses-invalid = Enter IP addresses separated by commas, such as 10.0.0.5.
admin-events = Events
admin-events-default = All except reviews
admin-events-hint = All except reviews, unless you choose some
admin-events-contact = All contact events except reviews
admin-events-agent = All agent events
admin-empty-is-all = All, unless you choose some
admin-send-test = Send test event
admin-rotate-secret = Rotate secret
admin-secret-rotated = Secret rotated
admin-test-requested = Test event requested
admin-rotate-effect = The receiver cannot verify events until it has the new secret.
admin-signing-secret = Signing secret
admin-signing-secret-usage = The receiver verifies each event with this secret, as in Standard Webhooks.
admin-delivery = Delivery
admin-waiting = Waiting
admin-delivery-delivering = Delivering
admin-delivery-failing = Failing
admin-delivery-gone = Unsubscribed
admin-delivery-no-gateway = Waiting for a gateway
admin-delivery-testing = Testing
admin-delivery-test-failed = Test failed

## Audit log

admin-search-audit = Search actions and reasons
admin-kind = Kind
admin-kind-change = Changes
admin-kind-data-access = Data access
admin-kind-sign-in = Sign-ins
admin-kind-rejected = Rejected
admin-period = Period
admin-period-1 = Today
admin-period-7 = 7 days
admin-period-30 = 30 days
admin-period-90 = 90 days
admin-period-all = All time
admin-period-custom = Custom
admin-from = From
admin-to = To
admin-only-object = Object: { $id }
admin-time = Time
admin-user = User
admin-origin = Origin
admin-action = Action
admin-object = Object
admin-reason = Reason
admin-outcome = Outcome
admin-applied = Done
admin-rejected = Rejected
admin-changes = Changes
admin-command = Command
admin-action-id = Action ID
admin-entry-number = Entry number
admin-hash = Hash
admin-entries = { $count ->
    [one] { $count } entry
   *[other] { $count } entries
}
admin-times-in = Times in { $zone }
admin-no-entries = No matching entries
admin-load-more = Load older entries
admin-audit-incomplete = Some entries may be missing, because a node is still fetching records or an island is not merged yet.
admin-export-csv = Export CSV
admin-exported = Entries exported: { $count }
admin-undo = Undo action
admin-undo-summary = Changes to undo: { $pending } of { $count }.
admin-undo-superseded = Skipped: { $principal } has changed this since.
admin-nothing-to-undo = Nothing is left to undo.
admin-undone = Changes undone: { $undone } of { $count }

## Erasure

admin-erase-title = Export or erase a customer’s data
admin-erase-hint = For a request under data protection law.
admin-customer = Customer
admin-customer-number = Phone number or customer ID
admin-customer-hint = Include the country code, as in +380441234567.
admin-find-data = Find data
admin-closed-contacts = Closed contacts
admin-recordings = Recordings
admin-live-contacts = Live contacts
admin-last-contact = Last contact
admin-erasure-no-records = No records were found. Check the spelling. An erasure still removes this customer when a backup is restored.
admin-erasure-similar = No records have exactly this number. Choose the customer’s full number.
admin-erasure-linked = These linked IDs are exported and erased too: { $ids }
admin-erasure-incomplete = There may be more records than are counted here. They are erased too.
admin-erasure-recordings-may-remain = Recordings that have lost their link to the customer, for example in a restore, are not erased. For details, run: quorumcall customer erase --dry-run
admin-erasure-live = Pending callbacks are cancelled. Contacts in progress are stored without customer data.
admin-erasure-effect = This cannot be undone. Numbers, attributes, notes, script answers, recordings, transcripts and review comments are erased at all sites. Reports keep their totals.
admin-erase = Erase customer
admin-erase-permanently = Erase permanently
admin-erasure-confirm = Type { $customer } to confirm
admin-erasure-mismatch = This does not match the customer.
admin-export-customer = Export data
admin-export-saved = The customer’s data was saved as a JSON file.
admin-export-unverified = The file was saved. Its “unverified” section has contacts whose sender only claimed this address. Review them before you send the file.
admin-export-incomplete = The export would be incomplete, so no file was saved.
admin-export-anyway = Export incomplete data
admin-export-gap-records = A site is unreachable, or has lost records. Try again later.
admin-export-gap-scope = Your roles cover only a part of the centre.
admin-export-gap-files = The customer's files exceed 200 MiB, or you may not read some of them.
admin-export-gap-transcripts = Call transcripts need the listener role.
admin-export-gap-campaign-rows = Campaign lists need the supervisor or admin role, and upgraded nodes.
admin-export-gap-review-comments = The comments of a review are hidden until its calibration ends.
admin-export-gap-country-code = This number may be stored in another form. Enter it with + and the country code.
admin-erasure-conversation = This customer is in a conversation now. The erasure ends it at once, and undelivered replies are dropped. Consider waiting until the agent has finished.
admin-erased = Customer erased
admin-erasure-next-step = The customer was erased. If you take manual backups, download the updated erasure list.
admin-erasure-backups-expire = The last automatic backup with this customer’s data expires by { $time }. Manual backups keep the data until you delete them.
admin-erasure-backups-unknown = Earlier backups keep this customer’s data until they are deleted. The date is unknown.
admin-erasure-list = Erasure list
admin-erasure-list-hint = Earlier backups still contain erased customers, so a restore needs this list. Automatic backups keep it current. For manual backups, download it after each erasure, and keep it safe.
admin-download-list = Download list
admin-erased-count = Erased ids and number forms: { $count }
admin-delivery-rejected = Events rejected
admin-replay = Replay rejected events
admin-replay-effect = The rejected events are sent once more, with their original ids.
admin-replay-started = Replay started
