scheduler-backup-missing = резервної копії вже немає у сховищі
scheduler-directory-failed = не вдалося створити каталог { $directory }: { $error }
scheduler-list-stalled = сховище не відповідає
scheduler-no-space = недостатньо вільного місця в { $directory }
scheduler-no-space-cause = резервні копії залишають вільними { $percent } % диска
scheduler-no-space-remedy = звільніть місце на диску або перенесіть резервні копії на більший диск
scheduler-former-backups-missing = його копій немає на місці; змонтуйте мережевий ресурс або відмовтеся від сховища, якщо їх перенесено чи видалено
scheduler-recordings-damaged = пошкоджених частин записів, які неможливо замінити: { $count }
