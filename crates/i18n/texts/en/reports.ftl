### Reports.

mail-address-invalid = expected an address such as noc@example.com
mail-not-sent = failed to send the e-mail
mail-sendmail-failed-cause = { $program } failed: { $status }
mail-sendmail-failed-remedy = check the output above and the mail log, then try again
mail-sendmail-missing-cause = cannot run { $program }: { $error }
mail-sendmail-missing-remedy = install a mail transfer agent such as msmtp-mta or postfix, or give its path with --sendmail
mail-sent = sent to { $recipients }
mail-subject-invalid = expected a single line of at most 200 bytes
mail-too-large-cause = the attachments exceed { $megabytes } MB, the limit of most mail systems
mail-too-large-remedy = attach fewer files, or use longer report intervals
report-comparison-note = { $days ->
    [one] in brackets: the same period { $days } day earlier
   *[other] in brackets: the same period { $days } days earlier
}
report-contacts-deleted = Contacts closed before { $time } have been deleted.
report-contacts-suffix-match = No exact match for { $name }: showing numbers that end with these digits.
report-contacts-truncated = There may be earlier contacts: increase `--last` to see them.
report-drill-down-hint = to list the contacts behind a figure, run `{ $command }` with its period as --from and --to
report-file-extension-invalid = the file name must end in .csv, .xlsx or .parquet
report-interval-invalid = expected week, day, or an interval that divides 24 hours evenly, such as 15m, 30m or 1h
report-outbound-calls-note = { $calls ->
    [one] { $calls } outbound call; use `--calls` to show it
   *[other] { $calls } outbound calls; use `--calls` to show them
}
report-row-total = total
report-rows-written = { $rows ->
    [one] { $file }: { $rows } row
   *[other] { $file }: { $rows } rows
}
report-time-invalid = expected a duration (7d), a date (2026-12-20) or a time (2026-12-20T08:00)
report-time-zone = time zone: { $zone }
report-write-failed = failed to write { $file }
report-write-failed-remedy = check the path or choose another; an XLSX sheet holds at most 1,048,576 rows, while CSV has no limit
response-lacks-record = contains no record
response-time-out-of-range = contains a time after the year 2999
response-time-zone-invalid = contains an invalid time zone: { $why }
report-period = period: from { $from } up to, but not including, { $to }
report-scoped = only rows within your scope are shown; other queues, agents and sites may have activity
report-definition-service-level = service level: answered in target / offered, excluding arrivals while closed
report-definition-abandon-rate = abandon rate: ({ $abandoned } abandoned − { $short } short abandons) / { $offered } offered = { $rate }
report-definition-means = wait: mean of answered contacts (ASA); AHT: (talk + hold + wrap-up) / handled
report-definition-occupancy = occupancy: handling time / (handling + available time)
report-definition-fcr = FCR: first contacts without a repeat in a { $days }-day window / first contacts
report-definition-responses = resolved: replied to and handled to the end, with any disposition; times are means since arrival
report-definition-surveys = CSAT: mean answer, 0–100; NPS: % promoters − % detractors; ±: margin of error at 95 % confidence
report-definition-containment = containment: sessions completed by self-service / all sessions
report-open-contacts-note = contacts that are still open are counted once they close
report-period-today = period of totals: the current reporting day, including contacts that are still open
contact-event-agent-initiated = initiated by an agent
