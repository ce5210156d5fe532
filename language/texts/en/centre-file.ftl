### Parsing, importing and applying centre.toml.

apply-centre-invalid = { $file } makes no contact centre
apply-change-failed = that of { $object } was not
apply-change-partial = that of { $object } was made only in part
apply-change-unknown = it is not known whether that of { $object } was
apply-changes-applied = { $count ->
    [one] { $count } change made
   *[other] { $count } changes made
}
apply-changes-partly-applied = { $count ->
    [one] { $count } change made, { $not_done } not
   *[other] { $count } changes made, { $not_done } not
}
apply-confirm = Change { $cluster } ({ $summary })?
apply-confirm-removal = Write `{ $words }` to change { $cluster } ({ $removal } GO):
apply-conflict-remedy = somebody else changed it: look at the difference again, then decide
apply-count-added = { $count } added
apply-count-changed = { $count } changed
apply-count-removed = { $count } removed
apply-count-renewed = { $count } renewed
apply-file-empty-cause = it names nothing: no site, queue, agent or anything else
apply-file-empty-remedy = see whether it was written whole: a disk may have been full
apply-file-invalid = { $file } is no centre.toml
apply-list-and-more = { $shown } and { $more } more
apply-mass-removal-cause = the plan removes { $what }
apply-mass-removal-remedy = see whether the file is whole, and look at the plan with `quorumcall diff --prune`; if it is meant, add --removes { $count }
apply-no-changes = no changes: the centre is as { $file } says
apply-not-confirmed-remedy = correct the file, or say what is asked for
apply-object-agent = agent { $id }
apply-object-break = break { $id }
apply-object-calendar = calendar { $id }
apply-object-disposition = disposition { $id }
apply-object-principal = principal { $id }
apply-object-queue = queue { $id }
apply-object-site = site { $id }
apply-object-skill = skill { $id }
apply-outcome-skipped = not tried
apply-overflow-loop-cause = queues would overflow in a circle: { $queues }
apply-overflow-loop-remedy = let one of them overflow elsewhere, or not at all
apply-own-principal-kept = kept: { $object }, which is you
apply-partial-summary = { $done } of { $all } changes were made
apply-principal-loses-access = { $principal } is CUT OFF, and needs a new certificate if it is ever put back
apply-rate-limit-cause = the plan has { $changes } changes, and below feature level 5 the cluster accepts only { $max } administrative requests in ten minutes
apply-rate-limit-remedy = run `quorumcall cluster finalize-upgrade` first, or apply smaller files ten minutes apart
apply-removal-count-mismatch = the plan removes { $count }, not { $said }
apply-removed-agents = { $gone } of { $all } agents
apply-removed-breaks = { $gone } of { $all } breaks
apply-removed-calendars = { $gone } of { $all } calendars
apply-removed-dispositions = { $gone } of { $all } dispositions
apply-removed-principals = { $gone } of { $all } principals
apply-removed-queues = { $gone } of { $all } queues
apply-removed-sites = { $gone } of { $all } sites
apply-removed-skills = { $gone } of { $all } skills
apply-retry-remedy = then apply the file again: changes that were made are not repeated
apply-summary-mass-removal = { $summary }: { $most } GO
apply-too-many-objects = more objects than a centre can have
apply-unconfirmed-remedy = look at the plan with `quorumcall diff`, then apply it with --yes
calendar-date-conflict = calendar { $id }: { $date } is a holiday and a special day
calendar-field-missing = calendar { $id }: local hours need a { $field }
calendar-holiday-special-conflict = no holiday is a special day
calendar-hours-missing = calendar { $id }: write time_zone and [calendar.weekly] for local hours, or covers_until and open for instants
calendar-hours-mixed = calendar { $id }: hours are either local (time_zone, weekly, holidays, special) or instants (covers_until, open)
calendar-interval-reversed = interval { $number } ends before it starts
calendar-intervals-overlap = interval { $second } starts before interval { $first } is over
calendar-opening-count = { $count ->
    [one] { $count } opening
   *[other] { $count } openings
}
config-duplicate-code-key = another one has this key
config-duplicate-entry = { $entry } is there twice
config-duplicate-entry-remedy = keep one entry of { $entry }
config-expected-or-keyword = { $error }, or "{ $word }"
config-invalid-duration = { $text } is no duration: write a whole number and a unit (d, h, m, s, ms), such as "20s" or "1h30m"
config-invalid-entry-remedy = correct the entry of { $entry }
config-invalid-format = { $why }: write { $form }
config-invalid-keyword = { $text } is no { $kind }: write one of { $words }
config-invalid-priority = { $text } is no priority: write 0 to 9
config-invalid-timestamp = { $text } is no instant: write date, time and offset, such as "2027-02-01T07:00:00Z", not before 1970
config-limit-empty = the limit names nothing
config-limit-without-roles = a group without roles has a limit
config-object-not-serialisable = it cannot be written
config-reporting-days-conflict = reporting days come from time_zone or from day_starts, not from both
config-serialise-failed = the centre cannot be written: { $what }
config-syntax-error = line { $line }, column { $column }: { $message }
config-syntax-error-remedy = correct line { $line }
config-too-many-values = line { $line }: the file has more values than any contact centre
config-undefined-reference = { $entry } names the { $kind } { $id }, which is not in the file
config-undefined-reference-remedy = add a [[{ $kind }]] with id = "{ $id }", or name one that is there
config-wrong-file-remedy = give the file of a contact centre
diff-found = the centre is not as the file says
diff-found-remedy = apply it with `quorumcall apply -f { $file }`, or correct it
import-comments-hint = Its comments say what could not be carried over.
import-file-line = { $file } line { $line }
import-files-too-large = the files have more than { $max } bytes
import-filter-invalid = +{ $filter } is not understood: write name=value
import-forbidden-remedy = run as a user who may read Asterisk's files
import-include-depth = more than { $max } files include each other
import-include-missing = there is no file { $file } to include
import-missing-bracket = the { $sign } is missing
import-not-asterisk = { $folder } is no configuration of Asterisk
import-not-asterisk-cause = there is no queues.conf in it
import-not-asterisk-remedy = give the folder that has it, usually /etc/asterisk
import-not-regular-file = it is not a regular file
import-parse-failed = the configuration of Asterisk was not understood
import-parse-failed-remedy = correct the line: Asterisk does not load such a file either
import-render-failed = the contact centre could not be written
import-section-to-extend-missing = there is no section [{ $name }] to go on with
import-setting-outside-section = there is no [section] above it
import-summary = { $file }: { $queues } queues and { $agents } agents, from an Asterisk with { $phones } phones
import-template-missing = there is no section [{ $name }] to make it from
import-too-many-files = there are more than { $max } files
import-too-many-settings = there are more than { $max } settings
import-unreadable = the configuration of Asterisk cannot be read
import-unreadable-remedy = check the file and try again
import-write-failed = { $file } was not written
import-write-failed-remedy = name a file in a folder that you may write to
queue-card-requires-url = card needs card_url
queue-lookup-requires-url = lookup_within and lookup_addresses need lookup_url
response-unknown-object = has an object that this program does not know
