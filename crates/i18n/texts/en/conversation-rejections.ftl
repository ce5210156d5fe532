### Details of rejected conversation commands.

conversation-rejected-limit-text = bytes of a message
conversation-rejected-limit-attachments = attachments of a message
conversation-rejected-limit-metadata = bytes of a message's metadata
conversation-rejected-limit-inboxes = inboxes
conversation-rejected-limit-outbox = undelivered replies
conversation-rejected-limit-outbox-size = MiB of undelivered attachments
conversation-rejected-limit-chat = messages in a chat
conversation-rejected-limit-presence = threads in a presence renewal
conversation-rejected-empty = a message needs a text, a subject or an attachment
conversation-rejected-attachment-missing = an attachment of a reply has no content
conversation-rejected-attachment-in-chat = a chat message cannot have attachments
conversation-rejected-inbound-assets = only an agent's reply can refer to assets
conversation-rejected-channel = a conversation's channel is chat, email or message
conversation-rejected-attachment-method = a reply with attachments must be sent to the Messages service
conversation-rejected-inboxes-method = this command must be sent to the Inboxes service
conversation-rejected-bounce-method = report a failed reply with ReportDelivery
conversation-rejected-set-aside-kind = set-aside message
