### The health of gateways and external services.

advice-conversations-overdue = Their queues are more than half full, or no queue takes their channel. Add agents or raise `length_max`. Agents can also resume them from the inbox.
advice-pbx-feature-failing = For `current-dial-plan`, run `quorumcall gateway setup`; if you have edited the dial plan, copy the sample's changes into it and reload it. For `current-connector`, upgrade the site's gateway; until then, agents cannot hot-desk there. For `trunk-options`, run `quorumcall gateway setup` and reload Asterisk, or set `allow_transfer = no` for that trunk; until then, a customer can transfer an agent. For `amd`, load app_amd and run `quorumcall gateway setup`; until then, every answer goes to an agent. For sounds, install Asterisk's core sounds in that language; until then, flows read numbers in English. For `rtp-filter`, run `nft --file stale-rtp.nft` as root in the site's directory; until then, a new call can receive a crashed call's audio. For `flow-transfer`, correct the number in the flow, or allow its prefix; until then, its callers reach the fallback queue.
advice-queue-exit-missing = The flow does not exist, or the voicemail's queue lacks the channel `message`. Correct the queue's `closed`, `overflow` or `keys`.
advice-sent-folder-failing = Customers receive the replies, and the transcripts have them. Check the mailbox's quota and `sent_folder`. The next copied reply clears the alarm.
service-gateway-reporting = sends heartbeats
service-gateway-silent = NO HEARTBEAT
service-retire-confirm = Retire the gateway?
service-retire-effect = its services are no longer listed, and its silence raises no alarm until it reports again
service-retire-plan = retire gateway { $gateway }
service-state-failing = FAILING: { $cause }
service-state-healthy = healthy

## Explanations of alarms.

advice-gateway-silent = A gateway process has sent no heartbeat for 30 s, so the state of its services is unknown. Start it, or repair its network: `systemctl status quorumcall-gateway`. If it was removed or downgraded on purpose, run `quorumcall service retire`.
advice-pbx-failing = The connector cannot control Asterisk, so the site takes no new calls. Start or restart Asterisk, and compare [asterisk] in gateway.toml with ari.conf.
advice-site-trunk-failing = Callers at this site cannot reach the other site's agents. `quorumcall service list` shows the cause. Open Asterisk's RTP ports (UDP) between the two sites, and run `quorumcall gateway setup` on both PBXs.
advice-trunk-failing = Outbound calls fail at the trunk. Check its registration and credentials in Asterisk, and your account with the carrier. The alarm clears when a call gets through.
advice-inbox-receive-failing = New messages wait at the mail server or messenger; Telegram discards them after 24 hours. Check the server and the password or token with `quorumcall gateway check`.
advice-inbox-send-failing = Replies wait in the outbox and are retried. Check the sending quota, and test the server and the credentials with `quorumcall gateway check`.
advice-crm-failing = Contacts are routed without the CRM's data. Check the CRM, the queue's lookup_url and the secret in [lookups]. The alarm clears when lookups succeed.
advice-webhook-failing = Events are retained for three days, and delivered in order when the receiver recovers. Check that the receiver runs and has the webhook's secret.
advice-transcription-failing = Recordings are kept, and transcribed when the service recovers. Check the service, its API key and its quota with `quorumcall gateway check`.
advice-recording-files-failing = Audio from recording pauses cannot be discarded. Make Asterisk's recording directory and its files writable for the gateway's user. If the log names an unreadable upload journal entry, review its recording on the PBX, then delete the entry.

## Labels and parts of alarms, which are looked up by their English text.

service-column-backlog = BACKLOG
service-column-error = LAST ERROR
service-column-gateway = GATEWAY
service-column-processes = PROCESSES
service-failure-credentials = credentials are rejected
service-failure-rejected = requests are rejected
service-failure-throttled = quota is exhausted
service-failure-timeout = requests time out
service-failure-unreachable = connections fail
service-limit-gateways = monitored gateways
service-limit-services = services of a gateway
service-list-empty = no external services are reported
service-list-no-gateways = no gateway has reported

## Command-line help. The English must match the command's doc comment.

help-service = Monitor gateways and the external services that they use
help-service-gateway = The gateway's principal, as shown by `service list`
help-service-list = List the state of each gateway, PBX, trunk, inbox, CRM, webhook and transcription service
help-service-retire = Stop monitoring a gateway that was shut down for good
advice-inbox-routing-failing = The rule's mail waits in the mailbox's own queue. Correct the rule, or create its queue or skill; `quorumcall gateway check` lists the missing ones. The next mail that the rule routes clears the alarm, as does a change of the rules.
advice-inbox-rerouted = The messages wait in another queue. Create the named queue with the channel `message`, or correct the queue of the adapter or bot. After a correction, the alarm clears within three days.
advice-inbox-import-offered = No agent sees this mail until an administrator imports it. Decide under Channels in the web app, or with `quorumcall inbox import` or `quorumcall inbox skip-import`.
advice-webhook-rejected = The receiver rejected some events for an hour while it accepted others. Repair the receiver, and replay the events. After three days, a replay only reports them as missed.
