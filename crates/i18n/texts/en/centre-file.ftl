### Parsing, importing and applying centre.toml.

apply-centre-invalid = { $file } does not define a valid contact centre
apply-change-failed = the change to { $object } failed
apply-change-partial = the change to { $object } was only partly applied
apply-change-unknown = the outcome of the change to { $object } is unknown
apply-changes-applied = { $count ->
    [one] { $count } change applied
   *[other] { $count } changes applied
}
apply-changes-partly-applied = { $count ->
    [one] { $count } change applied, { $not_done } not applied
   *[other] { $count } changes applied, { $not_done } not applied
}
apply-confirm = Apply changes to { $cluster } ({ $summary })?
apply-confirm-removal = Type `{ $words }` to change { $cluster } (REMOVES { $removal }):
apply-conflict-remedy = another user changed the object: review the diff again before retrying
apply-count-added = { $count } added
apply-count-changed = { $count } changed
apply-count-removed = { $count } removed
apply-count-renewed = { $count } renewed
apply-file-empty-cause = the file defines no sites, queues, agents or other objects
apply-file-empty-remedy = check whether the file was truncated, for example by a full disk
apply-file-invalid = { $file } is not a valid centre.toml
apply-list-and-more = { $shown } and { $more } more
apply-mass-removal-cause = the plan removes { $what }
apply-mass-removal-remedy = check that the file is complete and review the plan with `quorumcall diff --prune`; if the removals are intended, add --removes { $count }
apply-no-changes = no changes: the running configuration matches { $file }
apply-no-file-owned-changes = no changes to the objects that { $file } owns
apply-no-listed-changes = no changes: the objects in { $file } are up to date
apply-not-confirmed-remedy = correct the file, or enter the requested confirmation
apply-object-agent = agent { $id }
apply-object-break = break { $id }
apply-object-calendar = calendar { $id }
apply-object-disposition = disposition { $id }
apply-object-principal = principal { $id }
apply-object-queue = queue { $id }
apply-object-site = site { $id }
apply-object-skill = skill { $id }
apply-outcome-skipped = skipped
apply-overflow-loop-cause = the queues' overflow targets form a loop: { $queues }
apply-overflow-loop-remedy = change or remove the overflow target of one of these queues
apply-own-principal-kept = kept { $object }: you cannot remove your own principal
apply-partial-summary = { $done } of { $all } changes were applied
apply-phone-shared = agents { $agents } share phone { $phone } at { $site }; its login code logs in only one of them
apply-principal-loses-access = { $principal } LOSES ACCESS, and will need a new certificate if it is added again
apply-rate-limit-cause = the plan has { $changes } changes, and below feature level 5 the cluster accepts only { $max } administrative requests in ten minutes
apply-rate-limit-remedy = run `quorumcall cluster finalize-upgrade` first, or apply smaller files ten minutes apart
apply-removal-count-mismatch = the number of removals in the plan is { $count }, not { $said }
apply-removed-agents = { $gone } of { $all } agents
apply-removed-breaks = { $gone } of { $all } breaks
apply-removed-calendars = { $gone } of { $all } calendars
apply-removed-dispositions = { $gone } of { $all } dispositions
apply-removed-principals = { $gone } of { $all } principals
apply-removed-queues = { $gone } of { $all } queues
apply-removed-sites = { $gone } of { $all } sites
apply-removed-skills = { $gone } of { $all } skills
apply-retry-remedy = then apply the file again; completed changes are not repeated
apply-summary-mass-removal = { $summary }: REMOVES { $most }
apply-too-many-objects = the response exceeds the maximum number of objects in a centre
apply-unconfirmed-remedy = review the plan with `quorumcall diff`, then apply it with --yes
apply-unlisted-accounts = not in the file, and NOT REMOVED: { $accounts }. To end their access, apply with --prune
calendar-date-conflict = calendar { $id }: { $date } is both a holiday and a special day
calendar-field-missing = calendar { $id }: local hours require { $field }
calendar-holiday-special-conflict = a holiday cannot also be a special day
calendar-hours-missing = calendar { $id }: set time_zone and [calendar.weekly] for local hours, or covers_until and open for absolute times
calendar-hours-mixed = calendar { $id }: use either local hours (time_zone, weekly, holidays, special) or absolute times (covers_until, open), not both
calendar-interval-reversed = interval { $number } ends before it starts
calendar-intervals-overlap = interval { $second } starts before interval { $first } ends
calendar-opening-count = { $count ->
    [one] { $count } opening period
   *[other] { $count } opening periods
}
config-duplicate-code-key = this key is already in use
config-duplicate-entry = { $entry } is defined twice
config-duplicate-entry-remedy = keep only one definition of { $entry }
config-expected-or-keyword = { $error }, or "{ $word }"
config-hourly-rate-invalid = expected an hourly rate from 0 to 10,000,000
config-invalid-duration = invalid duration { $text }: expected a whole number and a unit (d, h, m, s, ms), such as "20s" or "1h30m"
config-invalid-entry-remedy = fix the definition of { $entry }
config-invalid-format = { $why }: expected { $form }
config-invalid-keyword = invalid { $kind } { $text }: expected one of { $words }
config-invalid-priority = invalid priority { $text }: expected 0 to 9
config-invalid-timestamp = invalid timestamp { $text }: expected a date, time and offset, such as "2027-02-01T07:00:00Z", not before 1970
config-limit-empty = the limit is empty
config-limit-without-roles = a group without roles cannot have a limit
config-object-not-serialisable = the object cannot be serialised
config-reporting-days-conflict = set either time_zone or day_starts for reporting days, not both
config-serialise-failed = cannot serialise the configuration: { $what }
config-syntax-error = line { $line }, column { $column }: { $message }
config-syntax-error-remedy = fix line { $line }
config-too-many-values = line { $line }: the file has too many values for a contact centre configuration
config-undefined-reference = { $entry } refers to { $kind } { $id }, which is not defined in the file
config-undefined-reference-remedy = add a [[{ $kind }]] with id = "{ $id }", even if the cluster already has it; `quorumcall config export` prints a complete file
config-wrong-file-remedy = specify a contact centre configuration file
diff-found = the running configuration differs from the file
diff-found-remedy = apply the file with `quorumcall apply -f { $file }`, or correct the file
import-comments-hint = See the comments in the file for what could not be imported.
import-file-line = { $file } line { $line }
import-files-too-large = the files exceed { $max } bytes in total
import-filter-invalid = invalid filter +{ $filter }: expected name=value
import-forbidden-remedy = run as a user with read access to Asterisk's files
import-include-depth = includes are nested more than { $max } levels deep
import-include-missing = included file { $file } not found
import-missing-bracket = missing { $sign }
import-not-asterisk = { $folder } is not an Asterisk configuration directory
import-not-asterisk-cause = it contains no queues.conf
import-not-asterisk-remedy = specify the directory that contains queues.conf, usually /etc/asterisk
import-not-regular-file = not a regular file
import-names-unmatched = no row has the number of a queue or an agent
import-names-unmatched-remedy = give each row a number and a name, separated by a tab, comma or semicolon
import-parse-failed = failed to parse the Asterisk configuration
import-parse-failed-remedy = correct the line; Asterisk would also reject this file
import-render-failed = failed to generate centre.toml
import-section-to-extend-missing = no section [{ $name }] to append to
import-setting-outside-section = setting outside any [section]
import-summary = { $file }: imported queues: { $queues }, agents: { $agents }; phones in Asterisk: { $phones }
import-template-missing = no section [{ $name }] to inherit from
import-too-many-files = too many files (limit: { $max })
import-too-many-settings = too many settings (limit: { $max })
import-unreadable = cannot read the Asterisk configuration
import-unreadable-remedy = check the file and try again
import-write-failed = failed to write { $file }
import-write-failed-remedy = choose a file in a writable directory
queue-card-requires-url = card requires card_url
queue-lookup-requires-url = lookup_within and lookup_addresses require lookup_url
response-unknown-object = contains an object type unknown to this client
centre-unknown-country-code = warning: { $entry }: no country has the calling code { $code }, so telephone numbers may be completed wrongly; check `numbers.country`
