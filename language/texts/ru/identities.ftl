# Identities, keys, contexts and backups.

# Said in other places, too.

run-the-command-again = выполните команду ещё раз
try-again = попробуйте ещё раз

# `identity issue`: a new identity, in a file.

an-identity-of-principal-for-days-days = { $days ->
    [one] удостоверение { $principal } на { $days } день
    [few] удостоверение { $principal } на { $days } дня
   *[other] удостоверение { $principal } на { $days } дней
}
none-yet-it-permits-nothing = пока нет: ничего не разрешает
new-identity = новое удостоверение
stays-good = остаётся в силе
serial-issued-issued-expires-expires = { $serial }, выдан { $issued }, действует до { $expires }
file-principal-certificate-serial-expires-expires = { $file }: { $principal }, сертификат { $serial }, действует до { $expires }
name-has-no-role-yet-so-this-identity-permits-nothing-yet-Give-it-one-a-principal-with-id-name-and-roles-in-centre-toml-then-quorumcall-apply-f-centre-toml = у { $name } ещё нет роли, поэтому удостоверение пока ничего не разрешает. Добавьте в centre.toml раздел [[principal]] с id = "{ $name }" и roles, а затем выполните `quorumcall apply -f centre.toml`
the-key-in-file-is-Ed25519-because-nodes-of-the-first-release-sign-no-other-gRPC-for-Python-C-Ruby-and-PHP-cannot-use-it-Rotate-the-identity-after-the-upgrade-if-it-is-for-one-of-them = ключ в { $file } — Ed25519, потому что узлы первого выпуска других не подписывают, а gRPC для Python, C++, Ruby и PHP с ним не работает. Если удостоверение для такой программы, замените его после обновления
run-the-same-command-again-it-continues-with-the-key-in-pending = выполните ту же команду ещё раз: она продолжит с ключом в { $pending }
quorumcall-explain-authority-elsewhere-says-what-to-do-then-run-the-same-command-again-it-continues-with-the-key-in-pending = что делать, объяснит `quorumcall explain authority-elsewhere`; затем выполните ту же команду ещё раз: она продолжит с ключом в { $pending }
quorumcall-audit-list-request-request-names-it-once-it-is-done = как только всё будет выполнено, это появится в `quorumcall audit list --request { $request }`
no-identity-was-written = удостоверение не записано
choose-another-file-or-give-replace = выберите другой файл или добавьте --replace
run-the-command-that-began-it-again-or-remove-file-if-nobody-needs-that-certificate-quorumcall-identity-list-shows-whether-it-is-listed = повторите команду, с которой это началось, или удалите { $file }, если тот сертификат никому не нужен; есть ли он в списке, покажет `quorumcall identity list`
see-whether-the-folder-is-there-and-can-be-written = проверьте, есть ли эта папка и можно ли в неё писать
see-whom-you-asked-quorumcall-cluster-status-and-the-log-of-the-node = проверьте, кто отвечал: `quorumcall cluster status` и журнал узла

# What is wrong with the answer of a node: «the answer …».

does-not-say-what-is-known-of-it = не говорит, что известно об этом имени
does-not-say-the-certificate-s-number = не содержит номера сертификата

# `identity rotate`: a new identity instead of all others.

all-certificates-that-are-not-listed = все сертификаты, которых нет в списке
connections-that-use-them-end-at-once-this-cannot-be-undone = соединения с ними сразу оборвутся; отменить это нельзя
revoke-all-other-certificates-of-principal = отозвать все остальные сертификаты { $principal }?
its-other-certificates-outcome = остальные сертификаты: { $outcome }
file-is-written-but-the-others-may-still-be-valid = { $file } записан, но остальные сертификаты, возможно, ещё действуют
run-the-same-command-again-with-identity-file-if-it-is-your-own-it-continues-where-it-stopped-and-forgets-pending = выполните ту же команду ещё раз, а для своего удостоверения — с `--identity { $file }`: она продолжит с места остановки и уберёт { $pending }
file-is-written-and-nothing-was-revoked = { $file } записан, но ничего не отозвано
other-certificates-of-the-name-were-issued-or-revoked-after-the-plan-was-made = после составления плана для этого имени выдали или отозвали другие сертификаты
look-again-quorumcall-identity-list-then-run-the-same-command-again = посмотрите ещё раз: `quorumcall identity list`, а затем повторите ту же команду

# `identity revoke`: certificates that are good no more.

identity-of-principal = удостоверение { $principal }
all-certificates-also-those-that-are-not-listed = все сертификаты, даже те, которых нет в списке
certificate-serial = сертификат { $serial }
# The name has to be typed «to …».
revoke-it = отозвать удостоверение
its-certificates-were-changed-after-the-plan-was-made = сертификаты изменились после составления плана
whether-principal-is-revoked = отозвано ли удостоверение { $principal }
nothing-was-revoked = ничего не отозвано
it-is-the-identity-that-you-use-you-would-not-see-the-result = это удостоверение, с которым вы работаете: результата вы бы не увидели
let-another-admin-do-it-or-have-a-new-one-issued-in-its-place-quorumcall-identity-rotate = пусть это сделает другой администратор, или замените удостоверение новым: `quorumcall identity rotate`
nobody-is-called-principal = нет никого с именем { $principal }
the-name-has-no-role-and-no-certificate-was-listed-for-it = у этого имени нет роли, и сертификатов для него в списке нет
quorumcall-identity-list-shows-the-names-a-node-is-removed-with-quorumcall-node-remove = имена покажет `quorumcall identity list`; узел выводит из кластера `quorumcall node remove`
count-listed-certificates-of-principal-have-numbers-that-begin-with-start = { $count ->
    [0] в списке нет сертификатов { $principal }, номера которых начинаются с { $start }
    [one] в списке { $count } сертификат { $principal }, номер которого начинается с { $start }
    [few] в списке { $count } сертификата { $principal }, номера которых начинаются с { $start }
   *[other] в списке { $count } сертификатов { $principal }, номера которых начинаются с { $start }
}
quorumcall-identity-list-shows-the-numbers = номера покажет `quorumcall identity list`
quorumcall-identity-list-shows-the-numbers-write-all-32-digits-for-one-that-is-not-listed = номера покажет `quorumcall identity list`; для сертификата, которого нет в списке, укажите все 32 цифры
digits-is-no-serial-number-error = { $digits } — не серийный номер: { $error }

# `identity list`: the kind of a name, and its certificates that are not listed.

person = человек
machine = машина
good = действуют
good-but-serials = действуют, кроме { $serials }
good-if-signed-after-time = действуют, если подписаны после { $time }
ALL-REVOKED = ВСЕ ОТОЗВАНЫ

# `identity key` and `identity ssh-key`: keys of programs and people.

FINGERPRINT = ОТПЕЧАТОК
no-keys = нет ключей
plan-plan-key = план: { $plan }, { $key }
add-the-key-name-of-principal = добавить ключ { $name } для { $principal }
revoke-the-key-name-of-principal = отозвать ключ { $name } у { $principal }
Revoke-name-of-principal = Отозвать { $name } у { $principal }?
whoever-has-the-key-comes-in-over-HTTP-as-principal-until-it-is-revoked = у кого есть этот ключ, входит через HTTP как { $principal }, пока ключ не отзовут
whoever-has-the-key-comes-in-over-HTTP-as-principal-for-days-days = { $days ->
    [one] у кого есть этот ключ, входит через HTTP как { $principal } в течение { $days } дня
   *[other] у кого есть этот ключ, входит через HTTP как { $principal } в течение { $days } дней
}
whoever-has-the-key-comes-in-as-principal-until-it-is-revoked = у кого есть этот ключ, входит как { $principal }, пока ключ не отзовут
whoever-has-the-key-comes-in-as-principal-for-days-days = { $days ->
    [one] у кого есть этот ключ, входит как { $principal } в течение { $days } дня
   *[other] у кого есть этот ключ, входит как { $principal } в течение { $days } дней
}
until-now-it-is-name-of-principal = до сих пор это ключ { $name } для { $principal }
the-next-request-with-the-key-is-refused-and-its-event-streams-end = следующий запрос с этим ключом будет отклонён, а его потоки событий закроются
connections-that-came-by-the-key-end-at-once = соединения, открытые этим ключом, сразу оборвутся
added-name-of-principal-key = добавлен: { $name } для { $principal }, { $key }
revoked-name-of-principal-key = отозван: { $name } у { $principal }, { $key }
whether-the-key-was-changed = изменён ли ключ
no-program-comes-in-by-this-key = ни одна программа не входит с этим ключом
nobody-comes-in-by-this-key = с этим ключом никто не входит
command-shows-the-ids = идентификаторы покажет `{ $command }`
command-shows-the-fingerprints = отпечатки покажет `{ $command }`
write-the-key-as-it-is-in-a-pub-file = укажите ключ так, как он записан в файле .pub

# `identity invite` and `identity delete-password`: passwords of people.

a-link-by-which-principal-chooses-a-password = ссылка, по которой { $principal } выберет пароль
whether-principal-was-invited = приглашён ли { $principal }
principal-chooses-a-password-by-this-link-in-the-next-time-it-is-shown-this-once = по этой ссылке { $principal } может выбрать пароль в течение { $time }; она показана только один раз
invited-until = приглашение до
password = пароль
delete-the-password-of-principal = удалить пароль { $principal }
Delete-the-password-of-principal = Удалить пароль { $principal }?
sessions-that-began-by-it-end-at-once-and-open-links-are-good-no-more = сеансы, открытые с ним, сразу закончатся, а выданные ссылки перестанут действовать
principal-has-no-password-and-is-not-invited = у { $principal } нет ни пароля, ни приглашения

# `webhook`: programs elsewhere that are told what happens.

URL = URL
no-webhooks = нет вебхуков
it-answered-410-and-gets-nothing-more = ответил 410 и больше ничего не получает
no-gateway-sends-it = ни один посредник его не обслуживает
webhook = вебхук
events = события
private-addresses = частные адреса
all = все
send-events-to-url = отправлять события на { $url }
Send-events-to-url = Отправлять события на { $url }?
send-no-more-events-to-url = больше не отправлять события на { $url }
Send-no-more-events-to-url = Больше не отправлять события на { $url }?
what-it-has-not-taken-yet-is-lost-to-it-also-if-it-is-added-again = чего он ещё не принял, для него потеряно, даже если добавить его снова
webhook-takes-events = { $webhook } принимает события
whether-webhook-is-tried = будет ли проверен { $webhook }
webhook-was-not-tried = { $webhook } не проверен
run-a-gateway-with-http-and-give-its-principal-the-role-gateway = запустите посредника с [http] и дайте ему роль gateway
webhook-did-not-take-the-event = { $webhook } не принял событие
look-at-its-URL-and-at-the-log-of-its-receiver = проверьте его URL и журнал программы, которая принимает события

# `context`: clusters by name.

no-contexts = нет контекстов
name-is-in-use = { $name } теперь основной
as-long-as-variable-is-set-it-takes-precedence = пока задана переменная { $variable }, приоритет у неё
name-was-added-quorumcall-context-use-name-makes-it-the-default = { $name } добавлен; основным его сделает `quorumcall context use { $name }`
name-was-removed = { $name } удалён
name-was-removed-no-context-is-in-use-now = { $name } удалён; основного контекста теперь нет
the-context-name-was-not-added = контекст { $name } не добавлен
there-is-one-of-this-name = контекст с таким именем уже есть
choose-another-name-or-quorumcall-context-remove-the-one-there-is = выберите другое имя или удалите имеющийся: `quorumcall context remove`
there-are-max-which-is-the-most = их уже { $max }, больше нельзя
quorumcall-context-remove-one-that-nobody-needs = удалите ненужный: `quorumcall context remove`
a-context-has-at-most-max-endpoints = в контексте может быть не больше { $max } адресов
name-some-of-them-the-others-are-found-by-those = оставьте несколько: остальные узлы найдём через них
the-path-of-its-identity-is-not-UTF-8 = путь к удостоверению записан не в UTF-8
rename-the-file = переименуйте файл
give-its-full-path = укажите полный путь

# `snapshot inspect`: what is in a backup. The authority is the one that issues certificates.

file-bytes-bytes = { $file } ({ $bytes } Б)
time-from-node-node = { $time }, с узла { $node }
hash-at-entry-index-term-term = { $hash }, запись { $index }, терм { $term }
sites-with-nodes-nodes = { $sites }, узлов: { $nodes }
bytes-bytes-in-files-files = { $bytes } Б, файлов: { $files }
its-key-is-in-it-sealed-by-a-passphrase = ключ есть в копии, защищён парольной фразой
not-in-it-after-a-restore-everybody-needs-a-new-identity = ключа в копии нет: после восстановления всем нужны новые удостоверения
all-of-it-by-the-passphrase = да, вся копия, парольной фразой
no-customers-numbers-are-in-it-in-clear-text = нет: номера клиентов в ней записаны открыто
file-cannot-be-read = не удалось прочитать { $file }
file-is-no-backup-that-could-be-restored = восстановить кластер из { $file } нельзя
its-state-why = состояние кластера в копии: { $why }
it-is-torn = данные обрываются
its-state-is-torn = состояние кластера в копии обрывается
it-has-no-head = в копии нет заголовка
it-is-of-no-place-in-the-log = в копии не указано место в журнале
take-another-copy-of-it-or-an-older-backup-look-at-the-disk-it-was-on = возьмите другой экземпляр или более старую резервную копию; проверьте диск, на котором она лежала

# `snapshot save`.

no-backup-was-taken = резервная копия не сделана
file-is-there-already = { $file } уже есть
name-another-file-or-force-to-replace-it = укажите другой файл или добавьте --force, чтобы заменить этот
warning-this-backup-does-not-include-the-authority-s-key-because-there-is-no-passphrase-to-seal-it-after-a-restore-everybody-needs-a-new-identity-passphrase-file-FILE-or-QUORUMCALL-PASSPHRASE-FILE-includes-the-key-without-authority-leaves-it-out-without-this-warning = внимание: в этой резервной копии нет ключа центра сертификации, потому что нет парольной фразы, чтобы его защитить: после восстановления всем понадобятся новые удостоверения. Чтобы ключ был в копии, задайте --passphrase-file FILE или QUORUMCALL_PASSPHRASE_FILE; чтобы не видеть этого предупреждения — --without-authority
node-sends-the-backup = { $node } отправляет резервную копию
sum-MB-so-far-of-records-done-of-all-MB = получено { $sum } МБ, записей — { $done } из { $all } МБ
checks-what-was-written = проверяем записанное
file-cannot-be-written = не удалось записать { $file }

# `snapshot restore`.

the-backup-was-not-restored = кластер из резервной копии не восстановлен
run-quorumcall-by-its-full-path = запустите quorumcall по полному пути
quorumcall-node-restore-ended-with-status = `quorumcall node restore` не справился: { $status }
do-what-it-says-above = сделайте то, что он написал выше
List-of-erased-customers-a-file-none-if-nobody-was-erased-Enter-without-a-list = Список стёртых клиентов (файл; none, если никого не стирали; Enter, если списка нет):
Without-an-answer-the-command-goes-on-after-a-minute = Без ответа команда через минуту пойдёт дальше.

# The passphrase of a backup.

Passphrase-for-the-authority-s-key = Парольная фраза для ключа центра сертификации:
Passphrase-of-the-backup = Парольная фраза резервной копии:
Once-more = Ещё раз:
the-passphrase-cannot-be-used = эта парольная фраза не подходит
it-has-bytes-bytes = длина — { $bytes } Б
the-two-entries-differ = дважды введено разное
there-is-no-terminal-to-type-it-at = нет терминала, чтобы её ввести
choose-12-to-1-024-bytes-because-anybody-who-has-the-file-can-keep-trying-passphrase-file-FILE-or-QUORUMCALL-PASSPHRASE-FILE-names-a-file-whose-first-line-is-read = выберите фразу от 12 до 1024 байт: у кого есть файл, может подбирать её сколько угодно; --passphrase-file FILE или QUORUMCALL_PASSPHRASE_FILE указывает файл, в первой строке которого она записана
Ctrl-C-at-a-question = в ответ на вопрос нажато Ctrl-C
