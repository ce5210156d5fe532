scheduler-backup-missing = резервной копии уже нет в хранилище
scheduler-directory-failed = не удалось создать каталог { $directory }: { $error }
scheduler-list-stalled = хранилище не отвечает
scheduler-no-space = недостаточно свободного места в { $directory }
scheduler-no-space-cause = резервные копии оставляют свободными { $percent } % диска
scheduler-no-space-remedy = освободите место на диске или перенесите резервные копии на диск большего размера
scheduler-former-backups-missing = его копий нет на месте; смонтируйте сетевой ресурс или откажитесь от хранилища, если они перенесены или удалены
scheduler-recordings-damaged = повреждённых частей записей, которые невозможно заменить: { $count }
