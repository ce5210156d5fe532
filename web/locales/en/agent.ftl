## Status

agent-available = Available
agent-not-ready = Not ready
agent-unreachable = Unreachable
agent-offline = Offline
agent-connecting = Connecting
agent-break = Break
agent-status-menu = Change status
agent-status-label = Status:
agent-status-after-contacts = Applies after your current contacts
agent-status-next = Next: { $status }
agent-go-available = Go available
agent-go-online = Go online
agent-go-offline = Go offline
agent-connected-to = Connected to { $site }
agent-reconnecting = Reconnecting…
agent-extension-number = Ext. { $phone }
agent-cause-rona = You missed a call (RONA).
agent-cause-phone-off = Your phone is unreachable.
agent-cause-other-call = Your phone is on another call.
agent-cause-logged-in = Your session has just started.
agent-cause-set-by = Status set by { $name }.
agent-cause-supervisor = Status set by a supervisor.
agent-waiting = Waiting for the next contact
agent-waiting-detail = An offer rings and appears here.
agent-enable-ring = Click anywhere to enable the ringtone.
agent-not-receiving = You are not receiving contacts
agent-queue-unserved = Customers are waiting in { $queue }, and no agents are available.
agent-offline-title = You are offline
agent-taken-over = Your session has moved
agent-taken-over-detail = You logged in from another browser or by phone.
agent-forced = You were logged out
agent-forced-by = { $name } ended your session.
agent-forced-by-supervisor = A supervisor ended your session.

## Interactions

agent-interactions = Interactions
agent-no-interactions = No active interactions
agent-next-interaction = Select the next interaction
agent-previous-interaction = Select the previous interaction
agent-unknown-customer = Unknown customer
agent-visitor = Visitor { $id }
agent-channel-voice = Inbound call
agent-channel-callback = Callback
agent-channel-outgoing = Outbound call
agent-channel-chat = Chat
agent-channel-email = E-mail
agent-channel-message = Message
agent-channel-voicemail = Voicemail
agent-voicemail-play = Play
agent-voicemail-pause = Pause
agent-voicemail-call-back = Call back
agent-voicemail-failed = The recording could not be loaded.
agent-voicemail-retry = Try again
agent-ivr-flow = IVR flow
agent-ivr-choices = IVR choices
agent-consultation = Consultation
agent-state-offered = { $medium ->
    [voice] Incoming call
    [chat] Incoming chat
    [email] Incoming e-mail
   *[other] Incoming message
}
agent-state-connecting = Connecting
agent-state-connected = { $medium ->
    [voice] On call
    [chat] In chat
   *[other] In progress
}
agent-state-held = On hold
agent-state-wrap-up = Wrap-up
agent-waited = Waited { $time }
agent-why-preferred = You are this customer’s preferred agent.
agent-why-passed-on = Transferred to you by a colleague.
agent-why-asked = A colleague is consulting you about this customer.
agent-why-callback = This customer is expecting a callback.
agent-redial-title = Redial, identity unverified.
agent-redial-detail = Only the number matches an interrupted call. Verify the caller before you discuss the notes.
agent-unverified = Unverified
agent-notes-so-far = Notes so far:
agent-offer-announcement = { $status }: { $customer }, { $queue }. Press { $keys } to answer.
agent-offer-timeout-call = If the timer runs out, the call returns to the queue and counts as missed.
agent-offer-timeout-other = If the timer runs out, the contact returns to the queue. Unless you have other work, this channel is paused for you.
agent-layout-changed = The page has just changed. Check it and try again.

## Controls

agent-controls = Controls
agent-answer = Answer
agent-reply = Reply
agent-decline = Decline
agent-mute = Mute
agent-unmute = Unmute
agent-muted = Muted
agent-hold = Hold
agent-resume = Resume
agent-keypad = Keypad
agent-keypad-digits = Tones sent
agent-keypad-not-sent = The tones were not sent. Enter them again.
agent-keypad-recipient = Sends tones to { $party }
agent-record = Record
agent-pause-recording = Pause recording
agent-recording = Recording
agent-pause-unconfirmed = Pause not confirmed
agent-recording-unknown = May be recording
agent-mute-unconfirmed = Mute not confirmed
agent-unmute-unconfirmed = Unmute not confirmed
agent-hold-unconfirmed = Hold not confirmed
agent-recording-paused = Recording paused
agent-consult = Consult
agent-transfer = Transfer
agent-conference = Conference
agent-complete-transfer = Complete transfer
agent-end-consult = End consult
agent-end = End the conversation
agent-end-contact = { $medium ->
    [voice] End call
    [chat] End chat
   *[other] End
}
agent-colleague = Colleague
agent-consult-calling = Waiting for an answer
agent-consult-talking = Consulting; the customer hears music
agent-consult-writing = Consulting
agent-consult-conference = In conference with you and the customer

## Notes and disposition

agent-notes = Notes
agent-notes-placeholder = Start typing. Colleagues see these notes too.
agent-notes-internal = Colleagues see these notes. The customer does not.
agent-notes-saved = Saved
agent-notes-saving = Saving…
agent-notes-unsaved = Not saved yet; kept in this browser
agent-notes-truncated = The notes are full, so the end was removed
agent-disposition = Disposition
agent-resolved = Resolved
agent-complete = Complete
agent-complete-hint = End the conversation to complete

## Customer

agent-customer = Customer
agent-phone = Phone
agent-address = Address
agent-repeat-contact = Repeat contact
agent-open-crm = Open in CRM
agent-crm-automatic = Open automatically
agent-crm-page = The customer in the CRM
agent-crm-placeholder = The next customer’s CRM page opens here.
agent-history = History
agent-show-transcript = Show transcript
agent-history-empty = No earlier contacts to show.
agent-history-failed = The history could not be loaded.
agent-history-more = Show earlier contacts ({ $count })
agent-loading = Loading…
agent-records-incomplete = This site does not have all records, so contacts may be missing.
agent-you = You
agent-outcome = { $outcome ->
    [handled] No disposition
    [abandoned] Abandoned
    [passed-out] Transferred externally
    [unreached] Not reached
    [no-answer] No answer
    [busy] Busy
    [wrong-number] Wrong number
    [withdrawn] Cancelled
    [discarded] Discarded
    [redialled] Interrupted, dialled again
   *[other] Not handled
}

## Search and recent contacts

agent-search = Search customers
agent-search-label = Name, number or e-mail
agent-search-submit = Search
agent-search-audited = Searches are recorded in the audit log.
agent-search-short = Enter at least { $count } letters or digits.
agent-search-long = The search text is too long.
agent-search-results = Results
agent-search-empty = No contacts found
agent-search-scope = The search covers closed contacts of your queues and of shared queues.
agent-search-more = Older contacts are not listed. A complete number or address searches the whole history.
agent-recent = My recent contacts
agent-recent-empty = No contacts yet
agent-recent-empty-detail = Contacts that you complete appear here.
agent-times-in = Times in { $zone }
agent-call-customer = Call { $name }

## Queues and figures

agent-my-queues = My queues
agent-in-queue = In queue
agent-longest = Longest
agent-more-queues = More queues: { $count }
agent-my-day = My day
agent-figure-handled = Handled
agent-figure-aht = AHT
agent-figure-breaks = Breaks, min
agent-figure-csat = CSAT
agent-team-figure = team { $value }
agent-figures-incomplete = This site does not have all records, so figures may be too low.

## Notices

agent-announcement = Announcement
agent-announcements = Announcements
agent-acknowledge = Acknowledge
agent-dismiss = Dismiss
agent-no-offers = Cannot get contacts
agent-no-calls = Cannot get calls
agent-local-only = Local contacts only
agent-block-off-duty = The agents of { $site } have been taken off duty. Contacts resume when the site returns to service.
agent-block-maintenance = The servers of { $site } are under maintenance. Your session moves to another site as soon as one is in service and you are not on a call.
agent-block-site-down = Your session is at { $site }, which the other sites cannot reach.
agent-block-site-returning = Your session is at { $site }, which takes only its own contacts until it is back in service.
agent-block-no-quorum = Too few of the centre’s servers are reachable to route contacts. Routing resumes automatically.
agent-block-disconnected = This page cannot reach any site. It keeps trying.
agent-block-no-queues = You are not in any queue. Ask a supervisor to add you to one.
agent-block-no-capacity = Your settings allow no channel. Ask an administrator to change them.
agent-block-missed-offers = Missed offers have paused all your channels. Resume one to receive contacts.
agent-block-phone-drained = The phone system of { $site } is under maintenance. To take calls, choose another phone in the status menu.
agent-block-no-softphone = Your softphone is not connected. Allow the microphone, or choose another phone in the status menu.
agent-site-down = { $site } is down. You are connected through { $other }.
agent-site-returning = { $site } is back, and will soon receive contacts again.
agent-missed-offer = You missed an offer (RONA)
agent-medium-paused = That channel is paused for you.
agent-resume-medium = { $medium ->
    [chat] Resume chats
    [email] Resume e-mails
    [message] Resume messages
   *[other] Resume calls
}
agent-reassigned-colleague = You were disconnected from { $time }. { $colleague } took the contact over.
agent-reassigned-queue = You were disconnected from { $time }. The contact returned to the queue { $queue }.

## Dialogs

agent-dial = Dial
agent-call = Call
agent-number = Number
agent-number-invalid = Enter a telephone number, such as +380 44 123 45 67.
agent-queue = Queue
agent-dial-queue-hint = Reports count the call in this queue.
agent-schedule-callback = Schedule callback
agent-schedule = Schedule
agent-date = Date
agent-time = Time
agent-callback-routing = The callback is offered to you, or to a colleague if you are away.
agent-callback-exists = A callback is already scheduled for { $time }. A new one to the same number replaces it.
agent-callback-past = Choose a time in the future.
agent-callback-local = Customer’s time: { $time } ({ $zone }).
agent-callback-hours = Calling hours: { $hours }, { $days }.
agent-callback-note = Callback: { $time }
agent-callback-scheduled = Callback scheduled
agent-preview = Preview
agent-preview-call = Call
agent-preview-skip = Skip
agent-campaign-call = Campaign { $campaign }, attempt { $attempt }
agent-attribute-campaign = Campaign
agent-attribute-attempt = Attempt
agent-attribute-consent = Consent
agent-attribute-inbox = Inbox
agent-attribute-page = Page
agent-attribute-customer = Customer
agent-attribute-language = Language
agent-attribute-requested_by = Requested by
agent-attribute-abandoned_call = Abandoned call
agent-do-not-call = Do not call again
agent-do-not-call-effect = No campaign or agent can call this number until a supervisor allows it.
agent-do-not-call-reason = Customer’s request
agent-do-not-call-late = This contact is no longer assigned to you. Ask a supervisor to add the number.
agent-do-not-call-done = Added to the do-not-call list
agent-my-phone = My phone
agent-phone-scope = Applies until you go offline.
agent-phone-in-use = Finish your call before changing the device.
agent-extension = Extension
agent-extension-hint = Leave empty to use your usual phone.
agent-extension-invalid = Use up to 64 Latin letters, digits and . _ + * # -
agent-site = Site
agent-home-site = Home site
agent-answer-by-phone = Answer calls by picking up the phone
agent-save = Save
agent-target-search = Queue, colleague or number
agent-target-queues = Queues
agent-target-agents = Colleagues
agent-target-external = External number
agent-target-waiting = { $count } in queue
agent-target-closed = Closed
agent-target-busy = Busy
agent-target-searching = Searching…
agent-target-none = No matches.
agent-target-failed = The list could not be loaded.
agent-target-empty = Type a name or number, or choose from the list.
agent-target-several = Several matches. Keep typing, or choose from the list.
agent-target-changed = The list has just changed. Check it and try again.
agent-target-slow = The search was slow. Check the list and press Enter again.

## Errors

agent-error-unknown = No site responded. The action may have succeeded, so check before you repeat it.
agent-error-not-loaded = This part of the workspace did not load. Reload the page; your contacts and notes are kept.
agent-error-too-late = No site responded in time. The action was not performed.
agent-error-stale-token = You no longer have this contact.
agent-error-wrong-state = The contact’s current state does not allow this action.
agent-error-unread-messages = The customer has written again. Read the new message first.
agent-error-agent-busy = Complete your contacts first.
agent-error-customer-busy = This customer is already in a queue or on a call.
agent-error-cut-off = This action is unavailable while the site is in island mode.
agent-error-no-connector = The PBX at that site is unreachable.
agent-error-queue-closed = The queue is closed at that time.
agent-error-outside-calling-hours = Choose a time within the customer’s calling hours.
agent-error-channel-not-taken = That queue does not accept this channel.
agent-error-not-permitted = Your role does not allow this action.
agent-error-number-not-callable = Enter the number with its area code, or with + and the country code.
agent-error-needs-upgrade = This action is unavailable until an administrator finalises the cluster’s upgrade.
agent-address-claimed = This address comes from a form or a Reply-To header, so its history is hidden.
agent-park = Park
agent-inbox = Inbox
agent-error-conversation-taken = A colleague has taken this conversation, or it has a new message.
agent-identify = Name or link customer
agent-identify-name = Name
agent-identify-link = Same customer as
agent-identify-hint = Search by name, phone, e-mail or id. Verify the customer first: history, export and erasure follow the link.
agent-identify-choose = Choose a customer from the results, or clear this field.
agent-identify-matches = Matching customers
agent-identify-unknown = No customers were found in your queues. Enter a full e-mail address or phone number to link it.
agent-identify-new = No earlier contacts
agent-identify-has-link = This contact already has a link. Unlink it to choose another customer.
agent-linked = Linked
agent-linked-by = By { $agent } in { $contact }
agent-unlink = Unlink
agent-attribute-claimed_email = E-mail (unverified)
agent-sign-in = Sign-in
agent-signature-valid = Verified by the web site
agent-signature-invalid = Not verified: invalid token
agent-signature-expired = Not verified: expired token
agent-identify-save = Save
agent-attribute-sender = Sent by
agent-target-flows = Flows and voicemail
agent-target-voicemail = Voicemail: { $name }
agent-target-returns = You stay on the call
agent-flow-running = The caller is in flow { $flow }. You hear nothing, and nothing is recorded. Resuming the call interrupts the flow.
agent-flow-unavailable = Flow { $flow } could not start.
agent-flow-interrupted = Flow { $flow } did not finish. Check its result before you repeat it.
agent-flow-ended = Flow { $flow } ended at step { $step }.
agent-attribute-exit_key = Left the queue with key
agent-do-not-call-marketing = Only marketing calls: agents and callbacks can still call
agent-error-trunk-full = All outbound lines are in use. Try again shortly.
