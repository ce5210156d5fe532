# Identities, keys, contexts and backups.

# Said in other places, too.

run-the-command-again = виконайте команду ще раз
try-again = спробуйте ще раз

# `identity issue`: a new identity, in a file.

an-identity-of-principal-for-days-days = { $days ->
    [one] посвідчення { $principal } на { $days } день
    [few] посвідчення { $principal } на { $days } дні
   *[other] посвідчення { $principal } на { $days } днів
}
none-yet-it-permits-nothing = ще немає: нічого не дозволяє
new-identity = нове посвідчення
stays-good = лишається чинним
serial-issued-issued-expires-expires = { $serial }, видано { $issued }, діє до { $expires }
file-principal-certificate-serial-expires-expires = { $file }: { $principal }, сертифікат { $serial }, діє до { $expires }
name-has-no-role-yet-so-this-identity-permits-nothing-yet-Give-it-one-a-principal-with-id-name-and-roles-in-centre-toml-then-quorumcall-apply-f-centre-toml = { $name } ще не має ролі, тож це посвідчення поки нічого не дозволяє. Додайте в centre.toml розділ [[principal]] з id = "{ $name }" і roles, а потім виконайте `quorumcall apply -f centre.toml`
the-key-in-file-is-Ed25519-because-nodes-of-the-first-release-sign-no-other-gRPC-for-Python-C-Ruby-and-PHP-cannot-use-it-Rotate-the-identity-after-the-upgrade-if-it-is-for-one-of-them = ключ у { $file } — Ed25519, бо вузли першого випуску інших не підписують, а gRPC для Python, C++, Ruby і PHP з ним не працює. Якщо посвідчення для такої програми, замініть його після оновлення
run-the-same-command-again-it-continues-with-the-key-in-pending = виконайте ту саму команду ще раз: вона продовжить із ключем у { $pending }
quorumcall-explain-authority-elsewhere-says-what-to-do-then-run-the-same-command-again-it-continues-with-the-key-in-pending = що робити, пояснить `quorumcall explain authority-elsewhere`; потім виконайте ту саму команду ще раз: вона продовжить із ключем у { $pending }
quorumcall-audit-list-request-request-names-it-once-it-is-done = щойно все буде виконано, це з’явиться в `quorumcall audit list --request { $request }`
no-identity-was-written = посвідчення не записано
choose-another-file-or-give-replace = виберіть інший файл або додайте --replace
run-the-command-that-began-it-again-or-remove-file-if-nobody-needs-that-certificate-quorumcall-identity-list-shows-whether-it-is-listed = повторіть команду, з якої це почалося, або видаліть { $file }, якщо той сертифікат нікому не потрібен; чи є він у списку, покаже `quorumcall identity list`
see-whether-the-folder-is-there-and-can-be-written = перевірте, чи є ця тека і чи можна в неї писати
see-whom-you-asked-quorumcall-cluster-status-and-the-log-of-the-node = перевірте, хто відповідав: `quorumcall cluster status` і журнал вузла

# What is wrong with the answer of a node: «the answer …».

does-not-say-what-is-known-of-it = не каже, що відомо про це ім’я
does-not-say-the-certificate-s-number = не містить номера сертифіката

# `identity rotate`: a new identity instead of all others.

all-certificates-that-are-not-listed = усі сертифікати, яких немає в списку
connections-that-use-them-end-at-once-this-cannot-be-undone = з’єднання з ними одразу обірвуться; скасувати це не можна
revoke-all-other-certificates-of-principal = відкликати всі інші сертифікати { $principal }?
its-other-certificates-outcome = інші сертифікати: { $outcome }
file-is-written-but-the-others-may-still-be-valid = { $file } записано, але інші сертифікати, можливо, ще чинні
run-the-same-command-again-with-identity-file-if-it-is-your-own-it-continues-where-it-stopped-and-forgets-pending = виконайте ту саму команду ще раз, а для власного посвідчення — з `--identity { $file }`: вона продовжить з місця, де зупинилася, і прибере { $pending }
file-is-written-and-nothing-was-revoked = { $file } записано, але нічого не відкликано
other-certificates-of-the-name-were-issued-or-revoked-after-the-plan-was-made = після складання плану для цього імені видали або відкликали інші сертифікати
look-again-quorumcall-identity-list-then-run-the-same-command-again = погляньте ще раз: `quorumcall identity list`, а потім повторіть ту саму команду

# `identity revoke`: certificates that are good no more.

identity-of-principal = посвідчення { $principal }
all-certificates-also-those-that-are-not-listed = усі сертифікати, навіть ті, яких немає в списку
certificate-serial = сертифікат { $serial }
# The name has to be typed «to …».
revoke-it = відкликати посвідчення
its-certificates-were-changed-after-the-plan-was-made = сертифікати змінилися після складання плану
whether-principal-is-revoked = чи відкликано посвідчення { $principal }
nothing-was-revoked = нічого не відкликано
it-is-the-identity-that-you-use-you-would-not-see-the-result = це посвідчення, з яким ви працюєте: результату ви не побачили б
let-another-admin-do-it-or-have-a-new-one-issued-in-its-place-quorumcall-identity-rotate = нехай це зробить інший адміністратор, або замініть посвідчення новим: `quorumcall identity rotate`
nobody-is-called-principal = немає нікого з іменем { $principal }
the-name-has-no-role-and-no-certificate-was-listed-for-it = це ім’я не має ролі, і сертифікатів для нього в списку немає
quorumcall-identity-list-shows-the-names-a-node-is-removed-with-quorumcall-node-remove = імена покаже `quorumcall identity list`; вузол виводить із кластера `quorumcall node remove`
count-listed-certificates-of-principal-have-numbers-that-begin-with-start = { $count ->
    [0] у списку немає сертифікатів { $principal }, номери яких починаються з { $start }
    [one] у списку { $count } сертифікат { $principal }, номер якого починається з { $start }
    [few] у списку { $count } сертифікати { $principal }, номери яких починаються з { $start }
   *[other] у списку { $count } сертифікатів { $principal }, номери яких починаються з { $start }
}
quorumcall-identity-list-shows-the-numbers = номери покаже `quorumcall identity list`
quorumcall-identity-list-shows-the-numbers-write-all-32-digits-for-one-that-is-not-listed = номери покаже `quorumcall identity list`; для сертифіката, якого немає в списку, вкажіть усі 32 цифри
digits-is-no-serial-number-error = { $digits } — не серійний номер: { $error }

# `identity list`: the kind of a name, and its certificates that are not listed.

person = людина
machine = машина
good = чинні
good-but-serials = чинні, крім { $serials }
good-if-signed-after-time = чинні, якщо підписані після { $time }
ALL-REVOKED = УСІ ВІДКЛИКАНО

# `identity key` and `identity ssh-key`: keys of programs and people.

FINGERPRINT = ВІДБИТОК
no-keys = немає ключів
plan-plan-key = план: { $plan }, { $key }
add-the-key-name-of-principal = додати ключ { $name } для { $principal }
revoke-the-key-name-of-principal = відкликати ключ { $name } у { $principal }
Revoke-name-of-principal = Відкликати { $name } у { $principal }?
whoever-has-the-key-comes-in-over-HTTP-as-principal-until-it-is-revoked = хто має цей ключ, входить через HTTP як { $principal }, поки ключ не відкличуть
whoever-has-the-key-comes-in-over-HTTP-as-principal-for-days-days = { $days ->
    [one] хто має цей ключ, входить через HTTP як { $principal } протягом { $days } дня
   *[other] хто має цей ключ, входить через HTTP як { $principal } протягом { $days } днів
}
whoever-has-the-key-comes-in-as-principal-until-it-is-revoked = хто має цей ключ, входить як { $principal }, поки ключ не відкличуть
whoever-has-the-key-comes-in-as-principal-for-days-days = { $days ->
    [one] хто має цей ключ, входить як { $principal } протягом { $days } дня
   *[other] хто має цей ключ, входить як { $principal } протягом { $days } днів
}
until-now-it-is-name-of-principal = досі це ключ { $name } для { $principal }
the-next-request-with-the-key-is-refused-and-its-event-streams-end = наступний запит із цим ключем буде відхилено, а його потоки подій закриються
connections-that-came-by-the-key-end-at-once = з’єднання, відкриті цим ключем, одразу обірвуться
added-name-of-principal-key = додано: { $name } для { $principal }, { $key }
revoked-name-of-principal-key = відкликано: { $name } у { $principal }, { $key }
whether-the-key-was-changed = чи змінено ключ
no-program-comes-in-by-this-key = жодна програма не входить із цим ключем
nobody-comes-in-by-this-key = із цим ключем ніхто не входить
command-shows-the-ids = ідентифікатори покаже `{ $command }`
command-shows-the-fingerprints = відбитки покаже `{ $command }`
write-the-key-as-it-is-in-a-pub-file = вкажіть ключ так, як він записаний у файлі .pub

# `identity invite` and `identity delete-password`: passwords of people.

a-link-by-which-principal-chooses-a-password = посилання, за яким { $principal } вибере пароль
whether-principal-was-invited = чи запрошено { $principal }
principal-chooses-a-password-by-this-link-in-the-next-time-it-is-shown-this-once = за цим посиланням { $principal } може вибрати пароль протягом { $time }; його показано лише цього разу
invited-until = запрошено до
password = пароль
delete-the-password-of-principal = видалити пароль { $principal }
Delete-the-password-of-principal = Видалити пароль { $principal }?
sessions-that-began-by-it-end-at-once-and-open-links-are-good-no-more = сеанси, відкриті з ним, одразу закінчаться, а видані посилання перестануть діяти
principal-has-no-password-and-is-not-invited = { $principal } не має пароля, і запрошення немає

# `webhook`: programs elsewhere that are told what happens.

URL = URL
no-webhooks = немає вебхуків
it-answered-410-and-gets-nothing-more = відповів 410 і більше нічого не отримує
no-gateway-sends-it = жоден посередник його не обслуговує
webhook = вебхук
events = події
private-addresses = приватні адреси
all = усі
send-events-to-url = надсилати події на { $url }
Send-events-to-url = Надсилати події на { $url }?
send-no-more-events-to-url = більше не надсилати подій на { $url }
Send-no-more-events-to-url = Більше не надсилати подій на { $url }?
what-it-has-not-taken-yet-is-lost-to-it-also-if-it-is-added-again = чого він ще не прийняв, для нього втрачено, навіть якщо додати його знову
webhook-takes-events = { $webhook } приймає події
whether-webhook-is-tried = чи буде перевірено { $webhook }
webhook-was-not-tried = { $webhook } не перевірено
run-a-gateway-with-http-and-give-its-principal-the-role-gateway = запустіть посередника з [http] і дайте йому роль gateway
webhook-did-not-take-the-event = { $webhook } не прийняв події
look-at-its-URL-and-at-the-log-of-its-receiver = перевірте його URL і журнал програми, яка приймає події

# `context`: clusters by name.

no-contexts = немає контекстів
name-is-in-use = { $name } тепер основний
as-long-as-variable-is-set-it-takes-precedence = поки задано змінну { $variable }, перевагу має вона
name-was-added-quorumcall-context-use-name-makes-it-the-default = { $name } додано; основним його зробить `quorumcall context use { $name }`
name-was-removed = { $name } видалено
name-was-removed-no-context-is-in-use-now = { $name } видалено; основного контексту тепер немає
the-context-name-was-not-added = контекст { $name } не додано
there-is-one-of-this-name = контекст із таким іменем уже є
choose-another-name-or-quorumcall-context-remove-the-one-there-is = виберіть інше ім’я або видаліть наявний: `quorumcall context remove`
there-are-max-which-is-the-most = їх уже { $max }, більше не можна
quorumcall-context-remove-one-that-nobody-needs = видаліть непотрібний: `quorumcall context remove`
a-context-has-at-most-max-endpoints = у контексті може бути не більше { $max } адрес
name-some-of-them-the-others-are-found-by-those = залиште кілька: решту вузлів знайдемо через них
the-path-of-its-identity-is-not-UTF-8 = шлях до посвідчення записано не в UTF-8
rename-the-file = перейменуйте файл
give-its-full-path = вкажіть повний шлях

# `snapshot inspect`: what is in a backup. The authority is the one that issues certificates.

file-bytes-bytes = { $file } ({ $bytes } Б)
time-from-node-node = { $time }, з вузла { $node }
hash-at-entry-index-term-term = { $hash }, запис { $index }, терм { $term }
sites-with-nodes-nodes = { $sites }, вузлів: { $nodes }
bytes-bytes-in-files-files = { $bytes } Б, файлів: { $files }
its-key-is-in-it-sealed-by-a-passphrase = ключ є в копії, захищений парольною фразою
not-in-it-after-a-restore-everybody-needs-a-new-identity = ключа в копії немає: після відновлення всім потрібні нові посвідчення
all-of-it-by-the-passphrase = так, уся копія, парольною фразою
no-customers-numbers-are-in-it-in-clear-text = ні: номери клієнтів у ній записано відкрито
file-cannot-be-read = не вдалося прочитати { $file }
file-is-no-backup-that-could-be-restored = відновити кластер із { $file } не можна
its-state-why = стан кластера в копії: { $why }
it-is-torn = дані обриваються
its-state-is-torn = стан кластера в копії обривається
it-has-no-head = у копії немає заголовка
it-is-of-no-place-in-the-log = у копії не вказано місця в журналі
take-another-copy-of-it-or-an-older-backup-look-at-the-disk-it-was-on = візьміть інший примірник або старішу резервну копію; перевірте диск, на якому вона лежала

# `snapshot save`.

no-backup-was-taken = резервну копію не зроблено
file-is-there-already = { $file } уже є
name-another-file-or-force-to-replace-it = вкажіть інший файл або додайте --force, щоб замінити цей
warning-this-backup-does-not-include-the-authority-s-key-because-there-is-no-passphrase-to-seal-it-after-a-restore-everybody-needs-a-new-identity-passphrase-file-FILE-or-QUORUMCALL-PASSPHRASE-FILE-includes-the-key-without-authority-leaves-it-out-without-this-warning = увага: у цій резервній копії немає ключа центру сертифікації, бо немає парольної фрази, щоб його захистити: після відновлення всім будуть потрібні нові посвідчення. Щоб ключ був у копії, задайте --passphrase-file FILE або QUORUMCALL_PASSPHRASE_FILE; щоб не бачити цього попередження — --without-authority
node-sends-the-backup = { $node } надсилає резервну копію
sum-MB-so-far-of-records-done-of-all-MB = отримано { $sum } МБ, записів — { $done } з { $all } МБ
checks-what-was-written = перевіряємо записане
file-cannot-be-written = не вдалося записати { $file }

# `snapshot restore`.

the-backup-was-not-restored = кластер із резервної копії не відновлено
run-quorumcall-by-its-full-path = запустіть quorumcall за повним шляхом
quorumcall-node-restore-ended-with-status = `quorumcall node restore` не впорався: { $status }
do-what-it-says-above = зробіть те, що він написав вище
List-of-erased-customers-a-file-none-if-nobody-was-erased-Enter-without-a-list = Список стертих клієнтів (файл; none, якщо нікого не стирали; Enter, якщо списку немає):
Without-an-answer-the-command-goes-on-after-a-minute = Без відповіді команда за хвилину піде далі.

# The passphrase of a backup.

Passphrase-for-the-authority-s-key = Парольна фраза для ключа центру сертифікації:
Passphrase-of-the-backup = Парольна фраза резервної копії:
Once-more = Ще раз:
the-passphrase-cannot-be-used = ця парольна фраза не підходить
it-has-bytes-bytes = довжина — { $bytes } Б
the-two-entries-differ = двічі введено різне
there-is-no-terminal-to-type-it-at = немає термінала, щоб її ввести
choose-12-to-1-024-bytes-because-anybody-who-has-the-file-can-keep-trying-passphrase-file-FILE-or-QUORUMCALL-PASSPHRASE-FILE-names-a-file-whose-first-line-is-read = виберіть фразу від 12 до 1024 байтів: хто має файл, може підбирати її скільки завгодно; --passphrase-file FILE або QUORUMCALL_PASSPHRASE_FILE вказує файл, у першому рядку якого вона записана
Ctrl-C-at-a-question = у відповідь на запитання натиснуто Ctrl-C
