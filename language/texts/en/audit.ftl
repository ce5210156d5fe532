### Audit log commands.

audit-cursor-invalid-cause = it is not the cursor of an audit export
audit-cursor-invalid-remedy = name another cursor file, or delete this one to export from the start
audit-cursor-unwritable-warning = warning: { $file } cannot be written ({ $error }), so the export starts over after a rotation; use --cursor-file
audit-entries-expired = Acts from before { $time } are deleted.
audit-export-done = { $count ->
    [one] { $count } act added to { $file }
   *[other] { $count } acts added to { $file }
}
audit-export-failed = no acts are written
audit-export-foreign-file = its last line is no act of an audit trail
audit-export-incomplete-cause = the nodes that answer lack some records of that time
audit-export-incomplete-remedy = try again later, or ask another node, `--endpoint`; if no node has them any more, write what there is into another file: `quorumcall audit export - > FILE`
audit-export-locked = another export writes it now
audit-export-outdated-remedy = install the program of the cluster's release here
audit-gap = the audit trail has a gap
audit-gap-entries-missing = acts { $from } to { $to } are missing
audit-gap-entry-altered = act { $number } is not as it was written
audit-gap-entry-diverged = another act { $number } follows: the cluster began anew without its last acts
audit-gap-entry-missing = act { $from } is missing
audit-gap-remedy = if they were not deleted because of their age, export the trail from another node, `--endpoint`, and compare the files
audit-invalid-request-id = write it in hex, as it was told
audit-outcome-rejected = REFUSED { $code }
audit-retention-shortened = Since { $since }, { $principal } has acts kept for { $kept } only.
audit-syslog-send-failed = { $server } takes no acts
audit-syslog-send-failed-remedy = check the address and the log server; these acts are sent again the next time
audit-undo-confirm = { $count ->
    [one] Take { $count } act back?
   *[other] Take { $count } acts back?
}
audit-undo-incomplete = not all of it was taken back
audit-undo-not-found = nothing that can be taken back was done under { $request }
audit-undo-not-found-remedy = `quorumcall audit list` has the column UNDO; --since looks further back
audit-undo-outcome-unknown = whether all of it was taken back
audit-undo-superseded = left as { $who } has it
audit-verify-compare-hint = Compare the last hash with that of entry { $last } in `quorumcall audit list -o json`.
audit-verify-entries-missing = entries { $from } to { $to } are missing
audit-verify-entry-missing = entry { $from } is missing
audit-verify-failed = the audit export failed verification
audit-verify-failed-remedy = keep these files, export the audit log to a new file, and compare the two
audit-verify-field-altered = the field { $field } of entry { $number } was altered
audit-verify-hash-mismatch = entry { $number } does not match its hash
audit-verify-legacy-lines = lines without the bytes that their hash covers, as earlier releases wrote them: { $count }
audit-verify-malformed-line = the line is not an exported audit entry
audit-verify-no-entries = it has no verifiable entries
audit-verify-no-hash = the entry has no hash
audit-verify-out-of-order = entry { $number } is repeated or out of order
audit-verify-range-full = entries 1 to { $last }
audit-verify-range-partial = entries { $first } to { $last }; EARLIER ENTRIES ARE NOT INCLUDED
audit-verify-two-hashes = entry { $number } appears with two hashes, as after a restore from a backup
audit-verify-undecodable = entry { $number } is damaged or of a later release
response-empty-audit-entry = lists an act without saying which
