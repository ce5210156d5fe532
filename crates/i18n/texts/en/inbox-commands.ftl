### Transcripts, inboxes, canned replies and response times on the command line.

inbox-delete-confirm = Delete the inbox?
inbox-delete-effect = its read position is forgotten, so a new inbox of this name can skip or repeat messages
inbox-delete-plan = delete inbox { $inbox }
inbox-delete-unsent = replies that will never be delivered: { $count }
inbox-lease-expired = NONE (lease expired)
transcript-attachment = attachment: { $name } ({ $bytes } B)
transcript-author-agent = from agent { $agent }
transcript-author-customer = from the customer
transcript-author-system = automatic message
transcript-delivery-failed = NOT DELIVERED: { $why }
transcript-delivery-pending = awaiting delivery
transcript-empty = no messages found
transcript-more-matches = Older messages match too: raise --last, or narrow the search.
transcript-subject = subject: { $subject }
transcript-truncated = shortened; the full text is at its source

## Labels and parts of rejections, which are looked up by their English text.

canned-reply-invalid-text = a canned reply cannot be empty or contain control characters
canned-reply-limit-count = canned replies in a queue
canned-reply-limit-text = bytes in a canned reply
canned-reply-limit-total = bytes in all canned replies of a queue
inbox-column-adapter = ADAPTER
inbox-column-inbox = INBOX
inbox-column-oldest = OLDEST UNSENT
inbox-column-reader = READER
inbox-column-unsent = UNSENT
inbox-list-empty = no inboxes
responses-column-first = FIRST RESPONSE
responses-column-resolution = RESOLUTION TIME
responses-column-responded = RESPONDED
responses-fact-first = first response
responses-fact-messages = message count
responses-fact-resolution = resolution time

## Command-line help. The English must match the command's doc comment.

help-inbox = Manage the inboxes of chat widgets, mailboxes and messengers
help-inbox-delete = Delete a retired inbox with its read position and unsent replies
help-inbox-list = List the inboxes with their readers, conversations and unsent replies
help-inbox-name = Inbox name, as shown by `inbox list`
help-message = Read and search the messages of chats, e-mails and messengers
help-message-agent = Only messages written while this agent handled their contact
help-message-list = Print a contact's transcript
help-message-queue = Only messages written while their contact was in this queue
help-message-search = Find messages by text, newest first
help-message-words = Words that must all occur in the text or subject, ignoring case
help-report-responses = Report the first-response and resolution times of chats, e-mails and messages instead
help-message-release = Pass a set-aside message to the agents
help-message-set-aside = Only unreleased messages that were set aside, such as automatic replies
help-message-missed = Only chats that closed while they were waiting

## Set-aside messages and undelivered replies.

message-release-confirm = Release the message?
message-release-effect = the message joins its thread's open conversation, or is queued as a new contact
message-release-plan = release the set-aside message { $contact }
transcript-released = released to the agents
transcript-returned = a reply in contact { $contact } was NOT DELIVERED:
transcript-set-aside = set aside: { $reason }
help-customer-unlink = Remove the link between customer ids that an agent made during a contact
help-report-opening-hours = Count only opening hours, without the time spent waiting for the customer
customer-unlink-confirm = Remove the link?
customer-unlink-effect = the two ids have separate histories, exports and erasures again
customer-unlink-plan = remove the customer link of contact { $contact }
customer-erase-linked = these linked ids are erased too: { $ids }
customer-fact-linked = linked ids
transcript-author-note = internal note by { $name }
help-inbox-import = Import the unread mail from before a mailbox was added
help-inbox-skip-import = Decline the import of a mailbox's unread mail
inbox-import-confirm = Apply this decision?
inbox-import-effect = the mail is queued like new mail, and keeps its time of arrival
inbox-import-offer = Unread mails from before { $inbox } was added: { $count }. Run `quorumcall inbox import { $inbox }`.
inbox-import-plan = import the unread mail of { $inbox } ({ $count })
inbox-skip-import-effect = the mail stays in the mailbox, and is not offered again
inbox-skip-import-plan = skip the unread mail of { $inbox } ({ $count })
