## Editor

flows-steps = Steps
flows-step-count = { $count ->
    [one] { $count } step
   *[other] { $count } steps
}
flows-back = Back to the flows
flows-settings = Flow settings
flows-id-hint = The dial plan refers to it. Cannot be changed later.
flows-start-language = Initial language
flows-start-language-hint = A code such as uk. If empty, callers keep the language of their call.
flows-first-step = First step
flows-add-step = Add step
flows-steps-full = A flow has at most { $count } steps
flows-start-here = Make first step
flows-delete-step = Delete step
flows-delete-effect = Numbers that are routed to this flow will send callers to their fallback queue.

## Graph

flows-graph = Diagram
flows-graph-hint = Select a step to open it
flows-graph-keys = Use the arrow keys to move between steps, and Enter to open one.
flows-tag-start = Start
flows-tag-problem = Needs attention
flows-tag-unreachable = Unreachable
flows-legend-step = Step
flows-legend-final = Exit from the flow
flows-legend-fallback = Fallback

## Actions and their exits

flows-action-next = Play and continue
flows-action-menu = Menu
flows-action-input = Collect digits
flows-action-calendar = Check hours
flows-action-language = Set language
flows-action-lookup = CRM lookup
flows-action-branch = Branch
flows-action-callback = Request callback
flows-action-voicemail = Record voicemail
flows-action-queue = Send to queue
flows-action-transfer = Transfer
flows-action-hang-up = Hang up
flows-exit-menu-otherwise = No valid key
flows-exit-input-next = Entered
flows-exit-input-otherwise = No valid input
flows-exit-lookup-next = Found
flows-exit-lookup-otherwise = Not found
flows-exit-branch-otherwise = Other value
flows-exit-callback-next = Requested
flows-exit-callback-otherwise = Not possible
flows-exit-voicemail-next = Recorded
flows-exit-voicemail-otherwise = No message

## The keys of a step

flows-key-play = Speech
flows-key-invalid = After invalid input
flows-key-self-service = Counts as self-service
flows-key-language = Language
flows-key-calendar = Calendar
flows-key-open = Open
flows-key-closed = Closed
flows-key-input = Store in attribute
flows-key-digits = Number of digits
flows-key-min-digits = Minimum digits
flows-key-sensitive = Sensitive input
flows-key-attempts = Attempts
flows-key-timeout = Timeout
flows-key-lookup = CRM of queue
flows-key-on-error = CRM error
flows-key-branch = Attribute
flows-key-callback = Callback queue
flows-key-voicemail = Voicemail queue
flows-key-queue = Queue
flows-key-priority = Priority
flows-key-transfer = Number
flows-key-hang-up = Hang up
flows-key-next = Next step
flows-key-otherwise = Fallback step
flows-menu-key = Key { $value }
flows-branch-value = Value { $value }

## The form of a step

flows-step-title = Step { $id }
flows-step-id = Step ID
flows-step-action = Action
flows-exits = Next steps
flows-retry = Retries
flows-choose = Choose…
flows-none-available = None available
flows-new-step = Add a new step
flows-as-not-found = Same as “Not found”
flows-add-key = Add key
flows-add-value = Add value
flows-add-speech = Add speech
flows-case-key = Key of choice { $number }
flows-case-value = Value of choice { $number }
flows-case-target = Step of choice { $number }
flows-case = Choice { $number }
flows-part = { $list }, part { $number }
flows-part-kind = Type: { $part }
flows-move-up = Move up: { $name }
flows-speech-prompt = Prompt
flows-speech-sound = PBX sound
flows-speech-number = Number
flows-speech-digits = Digits
flows-speech-amount = Amount
flows-speech-date = Date
flows-unit = Currency prompt
flows-subunit = Subunit prompt
flows-callback-hint = Lists the queues that accept callbacks.
flows-voicemail-hint = Lists the queues that accept messages.
flows-lookup-hint = Lists the queues that have a lookup_url.
flows-transfer-hint = A number in the dial plan of the caller’s site.
flows-sensitive-hint = For a PIN: sent to the CRM, but never stored or read back.
flows-self-service-hint = Callers who reach this step and need no agent count as contained.

## Problems

flows-id-invalid = Use up to 63 lower-case Latin letters, digits, dots, hyphens and underscores. Begin with a letter or digit.
flows-id-taken = Another step has this ID.
flows-target-missing = Choose the step that follows.
flows-case-repeated = Already listed.
flows-number-invalid = Enter a number from { $min } to { $max }.
flows-action-dial = Dial an extension
flows-key-dial = Attribute with the extension
flows-key-range = Allowed extensions
flows-exit-dial-otherwise = Outside the range
flows-speech-month = Month
flows-speech-unreadable = Missing or unreadable attribute
flows-try = Try it
flows-try-hint = Includes unsaved changes. No call is made, and nothing is stored.
flows-try-log = What the caller hears
flows-try-attributes = Attributes of the call and of lookups
flows-try-open = Within opening hours
flows-try-restart = Start again
flows-try-wait = Step { $step } waits for a key.
flows-try-lookup = Step { $step } looks up the customer. Choose the result.
flows-try-callback = A callback from { $target } is requested. Choose the result.
flows-try-voicemail = The caller records a message for { $target }. Choose the result.
flows-try-queue = The caller joins queue { $target }.
flows-try-transfer = The call is transferred to { $target }.
flows-try-hang-up = The call ends at step { $step }.
flows-try-event-timeout = No input
flows-try-event-found = Found
flows-try-event-not-found = Not found
flows-try-event-succeeded = Succeeded
flows-try-event-failed = Failed
