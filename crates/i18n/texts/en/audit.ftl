### Audit log commands.

action-agent-end-move = moved { $agents } back
action-agent-move = moved { $agents } to { $queues }
action-agent-put = configured { $agent }
action-alarm-acknowledge = acked the alarm for { $object }
action-by = { $by } { $action }
action-drill-run = started a drill: { $site }
action-identity-invite = invited { $user }
action-node-add = added a node at { $site }
action-queue-close = closed { $queue }
action-queue-put = configured queue { $queue }
action-queue-reopen = reopened { $queue }
action-settings-put = changed the settings
action-several = { $first } and { $more } more
action-site-drain = drained { $site }
action-site-put = configured site { $site }
audit-cursor-invalid-cause = the file is not an audit export cursor
audit-cursor-invalid-remedy = specify another cursor file, or delete this one to export from the start
audit-cursor-unwritable-warning = warning: cannot write { $file } ({ $error }), so the export will restart from the beginning after log rotation; use --cursor-file
audit-entries-expired = Entries before { $time } have been deleted.
audit-export-done = { $count ->
    [one] appended { $count } audit entry to { $file }
   *[other] appended { $count } audit entries to { $file }
}
audit-export-failed = no audit entries were exported
audit-export-foreign-file = its last line is not an audit entry
audit-export-incomplete-cause = the reachable nodes are missing some records for that period
audit-export-incomplete-remedy = try again later, or query another node with `--endpoint`; if no node still has the records, export the rest to another file: `quorumcall audit export - > FILE`
audit-export-locked = another export is writing to the file
audit-export-outdated-remedy = install the same release as the cluster on this machine
audit-gap = the audit log has a gap
audit-gap-entries-missing = audit entries { $from } to { $to } are missing
audit-gap-entry-altered = audit entry { $number } was altered after it was written
audit-gap-entry-diverged = a different entry { $number } follows: the cluster was recovered without its latest audit entries
audit-gap-entry-missing = audit entry { $from } is missing
audit-gap-remedy = unless the entries have expired, export the audit log from another node with `--endpoint` and compare the files
audit-invalid-request-id = expected a request id in hexadecimal
audit-outcome-rejected = REJECTED { $code }
audit-retention-shortened = On { $since }, { $principal } limited audit log retention to { $kept }.
audit-syslog-send-failed = cannot send audit entries to { $server }
audit-syslog-send-failed-remedy = check the address and the syslog server; the next export resends these entries
audit-undo-confirm = { $count ->
    [one] Undo { $count } change?
   *[other] Undo { $count } changes?
}
audit-undo-incomplete = some changes were not undone
audit-undo-not-found = request { $request } has no changes that can be undone
audit-undo-not-found-remedy = check the UNDO column of `quorumcall audit list`, or search further back with --since
audit-undo-outcome-unknown = whether all changes were undone
audit-undo-partial = other changes of this action have no undo, and remain: { $number }
audit-undo-superseded = skipped: since changed by { $who }
audit-verify-compare-hint = Compare the last hash with that of entry { $last } in `quorumcall audit list -o json`.
audit-verify-entries-missing = entries { $from } to { $to } are missing
audit-verify-entry-missing = entry { $from } is missing
audit-verify-failed = the audit export failed verification
audit-verify-failed-remedy = keep these files, export the audit log to a new file, and compare the two
audit-verify-field-altered = field { $field } of entry { $number } was altered
audit-verify-hash-mismatch = entry { $number } does not match its hash
audit-verify-legacy-lines = lines in an older format that omits the hashed bytes: { $count }
audit-verify-malformed-line = the line is not an exported audit entry
audit-verify-no-entries = the export has no verifiable entries
audit-verify-no-hash = the entry has no hash
audit-verify-out-of-order = entry { $number } is repeated or out of order
audit-verify-range-full = entries 1 to { $last }
audit-verify-range-partial = entries { $first } to { $last }; EARLIER ENTRIES ARE NOT INCLUDED
audit-verify-two-hashes = entry { $number } appears with two different hashes, which can happen after restoring a backup
audit-verify-undecodable = entry { $number } is corrupt or from a newer release
response-empty-audit-entry = contains an empty audit entry
