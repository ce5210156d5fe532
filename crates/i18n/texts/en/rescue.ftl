### Redials and rescue callbacks.

contact-event-called-despite-island = the customer had also been served in island mode
contact-event-in-ivr = the caller was in the IVR or a greeting
contact-event-interrupted = the conversation with { $agent } was interrupted
contact-event-island-conversation = served in island mode; the cluster has another record of this call
contact-event-redial-of = dialled again and took the place of { $contact }; identity unverified
contact-event-redialled = the customer dialled again as { $contact }
contact-event-refused-to-carrier = rejected without a quorum; the carrier may have tried another site
contact-event-rescue-answered = the customer answered the rescue callback
contact-event-rescue-cancelled = rescue callback cancelled: the original call is still connected
contact-event-rescue-offered = rescue callback offered to { $agent } at { $site }
contact-event-rescue-queued = queued as a rescue callback, because the caller's site was lost
contact-event-turned-away = never queued: the cluster was unreachable
outcome-redialled = redialled
outcome-redialled-detail = interrupted; the customer dialled again
overflow-cause-site-lost = its site was lost
site-check-no-interrupted-calls = the site is not lost, and has no interrupted calls to call back
site-effect-no-rescue = the site's callers are no longer kept for a rescue: omit --no-callback to call them back
site-effect-rescue = interrupted callers who are called back from another site, conversations first: { $count }
site-effect-rescue-island = if the site is only partitioned, customers that it is serving may be called too; `quorumcall report continuity` lists each case
site-effect-rescue-once = each caller with a complete number is dialled at most once; a redial cancels the callback
site-effect-rescue-only = the site keeps its state: only its interrupted calls are affected
