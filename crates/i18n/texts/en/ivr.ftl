### IVR flows.

apply-object-flow = flow { $id }
apply-removed-flows = { $gone } of { $all } flows
config-kind-flows = IVR flows
flow-action-required = dead end: add next, or an action such as menu, queue or hang_up = true
flow-dead-end = dead end: { $key } must name the step that follows
flow-digits-required = an input needs digits, the number of digits to collect
flow-key-invalid = a key must be 0 to 9, * or #
flow-key-unused = { $key } does not belong to this step's action; a step has one action
flow-loop = these steps would repeat for ever if the caller pressed no key: { $steps }
flow-range-invalid = a range needs two ascending extensions of equal length, up to 8 digits
flow-range-required = `dial` needs a `range` of extensions, such as "200-299"
flow-speech-invalid = speech must be a prompt's id, or a table with sound, number, digits, date, or amount with unit and subunit
flow-step-duplicate = another step has the same id
flow-step-entry = flow { $flow }, step { $step }
flow-step-unknown = dead end: the flow has no step { $target }
flow-step-unreachable = warning: no caller can reach step { $step } of flow { $flow }
ivr-flow-not-found = there is no flow { $flow }
ivr-flow-not-found-remedy = check the id, or test an unapplied flow with -f centre.toml
ivr-known-flows = the flows are: { $flows }
ivr-no-flows = the configuration has no flows
ivr-outcome-abandoned = abandoned
ivr-outcome-callback = callback requested
ivr-outcome-voicemail = voicemail left
ivr-outcome-contained = contained
ivr-outcome-disconnected = disconnected by the flow
ivr-outcome-queued = sent to a queue
ivr-outcome-transferred = transferred to a number
ivr-report-failed = cannot create the IVR report
ivr-test-attribute-invalid = expected a name and a value, such as balance=12.50
ivr-test-callback = requests a callback in queue { $queue }
ivr-test-voicemail = records a voicemail for queue { $queue }
ivr-test-disconnect = ends the call
ivr-test-found = CRM lookup: customer found
ivr-test-hang-up = caller hangs up
ivr-test-keys = caller presses { $keys }
ivr-test-keys-invalid = expected up to 1,000 keys: 0 to 9, * and #, t for a timeout, or h to hang up
ivr-test-lookup-failed = the CRM lookup fails
ivr-test-no-callback = a callback is not possible
ivr-test-no-voicemail = caller leaves no message
ivr-test-not-found = the CRM does not know the customer
ivr-test-outcome = outcome: { $outcome }
ivr-test-plays = plays { $speech }
ivr-test-plays-in = plays { $speech } ({ $language })
ivr-test-prompt = Keys (Enter to wait, h to hang up):
ivr-test-queue = sends the caller to queue { $queue } with priority { $priority }
ivr-test-timeout = no key for { $duration }
ivr-test-transfer = transfers the caller to { $number }
ivr-test-unreadable = nothing (attribute { $attribute } is missing or malformed)
ivr-timeline-step = IVR step { $step }

## Labels and parts of rejections, which are looked up by their English text.

ivr-attempts = number of attempts at a step
ivr-cases-invalid = a menu or branch needs distinct choices, and at least one
ivr-column-callbacks = CALLBACKS
ivr-column-voicemails = VOICEMAILS
ivr-column-choices = CHOICES
ivr-column-containment = CONTAINMENT
ivr-column-disconnected = DISCONNECTED
ivr-column-flow = FLOW
ivr-column-transferred = TRANSFERRED
ivr-digits-max = maximum number of digits
ivr-digits-min = minimum number of digits
ivr-flow-empty = a flow needs at least one step
ivr-flow-loop = the flow has a loop without input
ivr-format-attribute = 1 to 64 characters from A-Z, a-z, 0-9, '.', '_' and '-'
ivr-format-extension = 1 to 32 characters from 0-9, '+', '*' and '#'
ivr-input-reserved = an input cannot set the attributes from, to, name, flow and ivr
ivr-kind-flow = flow
ivr-kind-flows = flows
ivr-limit-bytes = bytes per flow
ivr-limit-cases = values per branch
ivr-limit-speech = parts of a step's speech
ivr-limit-steps = steps per flow
ivr-lookup-url-missing = the queue of a lookup step needs a lookup_url
ivr-menu-keys = a menu's keys are 0 to 9, * and #
ivr-report-empty = no IVR sessions in this period
ivr-report-too-large = the IVR report is too large; shorten the period
ivr-step-duplicate = two steps of the flow have the same id
ivr-timeout-range = a step's timeout must be from 1s to 60s
ivr-value-keys = KEYS
ivr-value-attribute = NAME=VALUE

## Command-line help. The English must match the command's doc comment.

help-ivr = Test IVR flows
help-ivr-attribute = An attribute that the call arrives with, such as from=+380441234567. Repeatable
help-ivr-crm = An attribute that the simulated CRM returns, such as balance=12.50. Repeatable
help-ivr-file = Read the flow from this centre.toml instead of the cluster
help-ivr-flow = The id of the flow
help-ivr-hours = Treat all calendars as open or as closed. Default: their state now
help-ivr-keys = The caller's keys, with `t` for a timeout and `h` for hanging up. Without it, a terminal prompts for keys
help-ivr-lookup = The result of CRM lookups
help-ivr-no-callback = Let requests for a callback fail
help-ivr-no-voicemail = Leave no message at voicemail steps
help-ivr-test = Walk through an IVR flow as a caller, without a phone and without changing anything
help-report-ivr = Report containment by IVR flow, and choices and hang-ups by step

## Voicemail

queue-empty-destination = an empty queue counts as closed, so `empty` can name only the flow or voicemail of `closed`
queue-key-destination = `keys` maps 0 to 9, * and # to a flow or voicemail
voicemail-limit-count = voicemails
voicemail-limit-minutes = minutes of voicemail
voicemail-kind = voicemail
voicemail-island = voicemails cannot be delivered in island mode
