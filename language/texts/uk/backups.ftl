# Backups and the audit log.
