# Web chat, mailboxes and bots in `gateway check` and in the demo.

demo-chat-link = Chat as a customer: { $address }
gateway-check-chat-down = nothing is listening. Start the gateway, or look for the cause in its log.
gateway-check-offline-mailbox-missing = this file has no such mailbox; replies to offline messages are sent only if another gateway has it
gateway-check-chat-ok = the port accepts connections
gateway-check-inbox-ok = signed in as { $address }
gateway-check-queue-ok = accepts the channel { $channel }
gateway-check-queue-unsuitable = the queue does not exist or does not accept this channel. Create it, or add "{ $channel }" to its `channels`.
gateway-check-queues-unknown = the queues were not checked: { $error }
gateway-check-skill-missing = the skill does not exist. Create it, or remove it from the mailbox's rule.
