### Channels as configuration objects.

apply-object-channel = channel { $id }
apply-removed-channels = { $gone } of { $all } channels
channel-address-invalid = a mailbox needs an e-mail address
channel-address-not-allowed = { $address } is a private address and is not on the allow list
channel-connect-failed = failed to connect to { $server }: { $why }
channel-has-no-secret = only mailboxes and bots have a secret
channel-host-unresolved = failed to resolve the host name: { $error }
channel-imap-invalid = the IMAP server must be imaps://HOST[:PORT], or imap:// for STARTTLS
channel-kind-fixed = the kind of a channel cannot change
channel-kind-missing = a channel needs exactly one of chat, mailbox, telegram and phone
channel-limit-addresses = private addresses of a channel
channel-limit-origins = web sites of a widget
channel-limit-template = bytes of an automatic text
channel-login-rejected = { $server } rejected the login, so check the user and credentials: { $why }
channel-no-chat-server = no gateway serves widgets: set `chat.address` in gateway.toml
channel-no-pbx = no site has a working Asterisk
channel-number-invalid = a dialled number must be digits, with an optional + in front
channel-origin-invalid = a web site must be a URL without a path, such as https://shop.example
channel-overridden = gateway.toml has an inbox with this name, which takes precedence
channel-private-address-invalid = a private address must be an IP address
channel-queue-unsuitable = the queue does not accept this type of contact; enable it in the queue first
channel-smtp-invalid = the SMTP server must be smtps://HOST[:PORT], or smtp:// for STARTTLS
channel-source-taken = the channel "{ $name }" already uses this number or mailbox
channel-survey-invalid = a survey may list csat and nps, once each
channel-token-invalid = the secret must be only the token from @BotFather
config-kind-channels = channels
