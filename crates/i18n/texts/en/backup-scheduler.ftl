# Why an automatic backup, its list or its restore check failed.

scheduler-backup-missing = the backup is no longer at its location
scheduler-directory-failed = cannot create the directory { $directory }: { $error }
scheduler-list-stalled = the storage does not respond
scheduler-no-space = not enough free space in { $directory }
scheduler-no-space-cause = backups leave { $percent } % of the disk free
scheduler-no-space-remedy = free disk space, or move the backups to a larger disk
scheduler-former-backups-missing = its backups are missing; mount the share, or abandon the destination if they were moved or deleted
scheduler-recordings-damaged = damaged recording parts that cannot be replaced: { $count }
