conversation-typing = Typing…
conversation-is-typing = { $customer } is typing
conversation-waiting = Waiting
conversation-draft = Draft: { $text }
conversation-unread = { $count } unread
conversation-new-from = New message from { $customer }
conversation-show-new = Show new messages
conversation-left = The customer has left
conversation-ended = Your part of the conversation has ended
conversation-load-failed = Messages may be missing.
conversation-transcript = Transcript
conversation-no-messages = No messages to show

conversation-placeholder = Write a reply, or type / for canned replies
conversation-recipient = To: { $address }
conversation-send = Send
conversation-too-long = The reply exceeds 16 KB. Shorten it, or send it in parts.
conversation-still-sending = A reply is still being sent. Try again when it has a tick.
conversation-lost-reply = Your last reply to { $customer } was not sent.
conversation-discard-title = Discard your unsent reply?
conversation-discard-detail = The customer has not received it, and you cannot send it after you leave the conversation.
conversation-discard = Discard reply

conversation-attach = Attach a file
conversation-uploading = Uploading…
conversation-remove-file = Remove { $name }
conversation-attach-failed = { $name } was not attached
conversation-attach-limit = A reply can have { $count } files of up to { $size } each.
conversation-attach-again = Attach the files again before you send the reply.

conversation-canned = Canned replies
conversation-canned-select = Select
conversation-canned-insert = Insert
conversation-canned-none = This queue has no canned replies.
conversation-canned-no-match = No matches. Press Esc to keep your text.
