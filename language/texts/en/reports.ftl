### Reports.

mail-address-invalid = write it as noc@example.com
mail-not-sent = the mail was not sent
mail-sendmail-failed-cause = { $program } failed: { $status }
mail-sendmail-failed-remedy = see what it wrote above, and the log of the mail system; then send it again
mail-sendmail-missing-cause = { $program } cannot be run: { $error }
mail-sendmail-missing-remedy = install a mail system that has it, such as msmtp-mta or postfix, or name it with --sendmail
mail-sent = sent to { $recipients }
mail-subject-invalid = it is one line of at most 200 bytes
mail-too-large-cause = the files have more than { $megabytes } MB, which few mail systems take
mail-too-large-remedy = send fewer files, or reports with longer intervals
report-comparison-note = { $days ->
    [one] in brackets: the same time { $days } day before
   *[other] in brackets: the same time { $days } days before
}
report-contacts-deleted = Contacts that were closed before { $time } are deleted.
report-contacts-suffix-match = NOBODY is known as { $name }: these numbers end so.
report-contacts-truncated = There may be earlier contacts: a larger `--last` shows them.
report-drill-down-hint = contacts behind a number: `{ $command }`, with its time as --from and --to
report-file-extension-invalid = its name must end with .csv, .xlsx or .parquet
report-interval-invalid = write week, day, or 15m, 30m, 1h …: a whole number of intervals makes 24 hours
report-outbound-calls-note = { $calls ->
    [one] { $calls } call to a customer, which `--calls` shows
   *[other] { $calls } calls to customers, which `--calls` shows
}
report-row-total = all of it
report-rows-written = { $rows ->
    [one] { $file }: { $rows } row
   *[other] { $file }: { $rows } rows
}
report-time-invalid = write a duration (7d), a day (2026-12-20) or a time (2026-12-20T08:00)
report-time-zone = times of { $zone }
report-write-failed = { $file } could not be written
report-write-failed-remedy = look at the place, or take another one; a sheet of XLSX has 1,048,576 rows at most, CSV any number
response-lacks-record = lacks a record
response-time-out-of-range = has a time beyond the year 2999
response-time-zone-invalid = has a time zone that cannot be read: { $why }
