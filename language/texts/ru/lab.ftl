# Demo, replay, bench; errors and explanations of the program.

# Promises that a cluster has to keep.

the-cluster-did-not-keep-a-promise = кластер не сдержал обещания
keep-the-folders-and-the-logs-of-its-nodes-and-report-it-with-them = сохраните папки и журналы его узлов и сообщите об этом вместе с ними

# A cluster on this machine. What a node does not do follows its number: “node 2 does not listen”.

node-node-what-its-log-log-ends-with = узел { $node } { $what }; конец его журнала { $log }:
does-not-listen = не открывает порт
does-not-start = не запускается
did-not-stop = не остановился
has-ended-by-itself = завершился сам
this-program-cannot-be-found-error = не удалось найти саму программу: { $error }
run-it-by-its-full-path = запустите её по полному пути
the-cluster-was-not-founded = кластер не создан
the-identity-was-not-issued = удостоверение не выдано
the-program-could-not-begin-its-work = программа не смогла начать работу
see-the-system-s-limits-on-open-files-and-threads = проверьте, сколько открытых файлов и потоков разрешает система
Ctrl-C-or-SIGTERM = Ctrl-C или SIGTERM

# The cluster that `replay` and `bench` work on.

no-cluster-was-reached = до кластера не добрались
name-its-nodes-endpoint-HOST-PORT-for-each = укажите его узлы: --endpoint HOST:PORT для каждого
have-the-identity-issued-again-with-quorumcall-node-issue = выдайте удостоверение заново через `quorumcall node issue`
see-whether-its-nodes-run-and-a-majority-of-them-reach-each-other-then-try-again = проверьте, работают ли узлы и есть ли связь у их большинства, и попробуйте ещё раз
the-cluster-does-not-let-these-identities-do-it = с этими удостоверениями кластер этого не разрешает
use-the-identity-of-an-admin-of-this-very-cluster-such-as-its-operator-identity = возьмите удостоверение администратора именно этого кластера, например его operator.identity
the-contact-centre-refused-a-command = контакт-центр отклонил команду
quorumcall-explain-CODE-explains-the-code-of-the-refusal = код отказа объяснит `quorumcall explain CODE`
a-node-could-not-do-what-it-was-asked-to = узел не смог выполнить запрос
look-at-the-node-s-log-it-and-this-program-should-be-of-one-release = посмотрите журнал узла; он и эта программа должны быть одного выпуска
make-it-where-the-cluster-s-ca-pem-is-quorumcall-node-issue-authority-ca-pem-principal-name-out-file = создайте его там, где лежит ca.pem кластера: quorumcall node issue --authority ca.pem --principal { $name } --out { $file }
check-the-file-s-owner-and-the-disk = проверьте владельца файла и диск
chmod-600-it-who-could-read-it-may-have-the-key-so-have-a-new-one-issued = выполните для него `chmod 600`; кто мог его прочитать, мог взять ключ, поэтому получите новое удостоверение
restore-it-as-it-was-issued-or-have-a-new-one-issued = восстановите его таким, каким его выдали, или получите новое
it-is-of-somebody-else-than-principal-or-of-another-cluster = оно выдано не для { $principal } или для другого кластера
have-one-issued-for-principal-with-quorumcall-node-issue = выдайте удостоверение для { $principal } через `quorumcall node issue`
no-cluster-could-be-started-on-this-machine = на этом компьютере не удалось запустить кластер
see-that-the-disk-has-room-and-the-folder-can-be-written-to-or-name-another-with-folder = проверьте, есть ли место на диске и можно ли писать в папку, или укажите другую через --folder
do-what-the-message-says = сделайте то, о чём говорится в сообщении
do-what-the-end-of-the-node-s-log-says-then-try-again = сделайте то, о чём говорится в конце журнала узла, и попробуйте ещё раз
folder-is-not-empty = папка { $folder } не пуста
name-a-folder-that-is-empty-or-not-there-yet = укажите папку, которая пуста или ещё не существует
name-another-folder-with-folder = укажите другую папку через --folder
starting-nodes-in-sites-path = запускаем узлы в { $sites }: { $path }
the-cluster-is-not-ready = кластер не готов
after-time-last = прошло { $time }: { $last }
a-node-does-not-serve-yet = один из узлов ещё не принимает запросы
a-node-does-not-say-whether-it-serves = один из узлов не сообщает, принимает ли запросы
found-of-expected-nodes-are-written-down = в кластере записано узлов: { $found } из { $expected }
see-the-logs-of-its-nodes-a-busy-machine-may-need-a-second-try = посмотрите журналы узлов; если компьютер перегружен, попробуйте ещё раз
the-logs-of-the-nodes-are-in-folder = журналы узлов лежат в { $folder }
a-node-had-to-be-killed-error = узел пришлось отключить принудительно: { $error }
path-was-left-behind-error = { $path } осталось на диске: { $error }
the-work-was-ended-before-its-time = работа прервана

# `demo`: what cannot be done.

the-demonstration-does-not-begin = демонстрация не началась
the-system-gives-no-threads-error = система не даёт потоков: { $error }
the-system-gives-no-signals-error = система не даёт сигналов: { $error }
end-something-else-or-raise-the-limit-and-run-it-again = закройте что-нибудь другое или поднимите ограничение и запустите ещё раз
it-may-take-from-1-ms-to-a-day = она может длиться от 1 мс до суток
give-duration-a-time-such-as-30s-or-10m = укажите время, например --duration 30s или 10m
this-cannot-be-done = это невозможно
kill-a-city-while-it-runs-restore-it-later-both-before-the-end-duration-30s-kill-lviv-10s-restore-lviv-20s = отключайте город, пока он работает, включайте позже, и всё — до конца: --duration 30s --kill lviv@10s --restore lviv@20s
there-is-no-city-city-the-cities-are-cities = города { $city } нет; есть { $cities }
at-time-it-is-over-already = к { $time } всё уже закончится
target-is-killed-twice = { $target } отключается дважды
target-is-restored-before-it-is-killed = { $target } включается раньше, чем отключается
target-is-cut-off-while-another-city-is-out = { $target } отрезается, пока не работает другой город
the-demonstration-was-ended-before-its-time = демонстрация прервана
what-happens-could-not-be-written = не удалось вывести, что происходит

# `demo`: its folder.

folder-cannot-be-used = папка { $folder } не годится
there-is-something-in-it-already = в ней уже что-то есть
a-hundred-like-it-are-there-already = таких уже сотня
give-data-a-folder-that-is-empty-or-not-there-yet-where-you-may-write = укажите через --data папку, которая пуста или ещё не существует и куда вам можно писать
everything-is-in-folder-the-logs-are-node-1-log-and-so-on = всё лежит в { $folder }; журналы — node-1.log и так далее
logs-folder-node-log = журналы: { $folder }/node-*.log
Logs-folder-node-log = Журналы: { $folder }/node-*.log
folder-could-not-be-tidied-up-error = { $folder } не удалось убрать: { $error }

# `demo`: how it goes on.

founding-a-cluster-of-three-cities = создаём кластер из трёх городов…
configuring-four-queues-and-sixty-agents = настраиваем четыре очереди и шестьдесят операторов…
agents-log-in = операторы входят в систему…
the-city-that-is-cut-off-comes-back-first = сначала возвращается город, который отрезан…
it-did-not-come-back-in-time = он не успел вернуться
closing-agents-end-their-conversations-and-log-out = закрываемся: операторы заканчивают разговоры и выходят…
some-agents-could-not-log-out-in-time = некоторые операторы не успели выйти
some-commands-have-no-outcome-yet = результат некоторых команд ещё неизвестен
comparing-what-was-acknowledged-with-what-the-cluster-knows = сравниваем подтверждённое с тем, что знает кластер…
stopping-the-nodes = останавливаем узлы…

# `demo`: what stands above the console. Lines have at most 86 letters.

Three-cities-on-this-machine-share-one-queue-of-contacts-and-one-roster-of-agents-Five-nodes-keep-them-each-a-process-of-its-own-customers-call-chat-and-lose-patience-sixty-agents-answer-Whoever-is-free-first-answers-in-whatever-city =
    У трёх городов на этом компьютере одна очередь обращений и одна команда операторов.
    Их ведут пять узлов, каждый — отдельный процесс; клиенты звонят, пишут и теряют
    терпение, а отвечают шестьдесят операторов. Кто освободился первым, тот и берёт.
Take-calls-in-a-browser-address = Отвечайте на звонки в браузере: { $address }
Wallboard-address = Табло: { $address }
no-pages-for-a-browser-why = страниц для браузера не будет: { $why }
the-gateway-does-not-start-log-says-why = шлюз не запускается; причина в { $log }
Leaving-the-console-q-or-Ctrl-C-ends-it = Выход из консоли (q) или Ctrl-C заканчивает демонстрацию.
Press-C-to-cut-it-off-instead-it-serves-its-own-callers = Нажмите C, чтобы лишь отрезать его: он сам будет обслуживать своих клиентов.

# `demo`: events.

waited-wait-talked-talk = ждут { $waited }, разговаривают { $talked }
waited-wait-talked-talk-city-is-lost = ждут { $waited }, разговаривают { $talked }: { $city } потерян
Nobody-waited = Никто не ждал.
waited-waited-all-kept-their-places = В очереди было { $waited }: каждый сохранил своё место.
waited-waited-PLACES-LOST-count = В очереди было { $waited }. ПОТЕРЯНО МЕСТ: { $count }.
talked-conversations-go-on = Разговоров продолжается: { $talked }.
talked-talked-CUT-OFF-count = Разговоров было { $talked }. ОБОРВАНО: { $count }.
n0-lost = Потеряно 0.
lost-LOST = ПОТЕРЯНО { $lost }.
city-is-killed-kill-9-to-all-of-its-nodes = { $city } отключён: kill -9 всем узлам
city-the-leader-s-city-is-killed-kill-9-to-all-of-its-nodes = { $city }, где был лидер, отключён: kill -9 всем узлам
city-is-down-already = { $city } уже отключён
node-node-in-site-the-leader-was-stopped-externally = узел { $node } в { $site }, который был лидером, остановлен извне
node-node-in-site-was-stopped-externally = узел { $node } в { $site } остановлен извне
restarting-node-node-in-site = перезапуск узла { $node } в { $site }
the-nodes-of-city-are-started-again = узлы в { $city } запускаются снова
city-is-cut-off-its-callers-wait = { $city } отрезан от других городов: кто туда звонит, ждёт
city-serves-its-own-callers-after-time-s = { $city } сам обслуживает своих клиентов, через { $time } с
city-is-back-What-it-did-alone-closed-calls-are-over-live-go-on = { $city } снова с другими. Что было без них: завершено звонков { $closed }, продолжается { $live }
city-was-not-cut-off-why = { $city } не отрезан: { $why }
there-is-no-leader-whose-city-could-be-cut-off = нет лидера, город которого можно отрезать
the-drill-did-not-begin = учения не начались
there-is-no-leader-whose-city-could-be-killed-or-restored = нет лидера, город которого можно отключить или включить
a-replica-differs-at-log-index-index = одна из копий отличается на записи { $index }
the-front-end-of-city-has-too-much-to-do = шлюз { $city } перегружен
the-desktop-of-agent-has-too-much-to-do = рабочее место { $agent } перегружено
contact-was-refused-why = { $contact }: отказ, { $why }
contact-came-to-nothing-why = { $contact }: ничего не вышло, { $why }
the-cluster-does-not-know-contact-any-more = кластер больше не знает { $contact }

# `demo`: calls by a phone of one’s own, “call 1: over after 61.0 s”.

call-number-what = звонок { $number }: { $what }
waits-in-the-queue-queue = ждёт в очереди { $queue }
agent-in-city-answered-after-time = через { $time } отвечает { $agent } ({ $city })
over-after-time = закончился через { $time }
over-after-time-before-anybody-answered = закончился через { $time }, никто не успел ответить
seconds-s = { $seconds } с
call-address-with-any-SIP-phone-an-agent-answers = позвоните на { $address } с любого SIP-телефона: ответит оператор
starting-an-Asterisk = запускаем Asterisk…
no-phones-why-to-call-an-agent-remedy = телефонов не будет: { $why }; чтобы позвонить оператору, { $remedy }
there-is-no-Asterisk-on-this-machine = на этом компьютере нет Asterisk
version-is-too-old = { $version } — слишком старая версия
program-does-not-start-error = { $program } не запускается: { $error }
install-Asterisk-version-or-newer-apt-install-asterisk-where-the-system-has-it = установите Asterisk { $version } или новее (`apt install asterisk`, если он есть в системе)
the-telephone-system-of-the-demonstration-does-not-start = телефонная станция демонстрации не запускается
it-has-ended-by-itself = Asterisk завершился сам
it-does-not-answer-SIP = Asterisk не отвечает по SIP
look-into-asterisk-log-and-gateway-log-in-folder-give-asterisk-listen-an-address-of-this-machine-or-leave-out-asterisk = посмотрите asterisk.log и gateway.log в { $folder }, укажите через --asterisk-listen адрес этого компьютера или уберите --asterisk

# `demo`: why it does not go on. The first ones are steps: “founding the cluster took longer than 60s”.

founding-the-cluster = создание кластера
connecting-front-ends-and-desktops = подключение шлюзов и рабочих мест
what-took-longer-than-within-the-last-that-went-wrong-last = { $what } длится дольше { $within }; последняя неудача: { $last }
count-of-all-nodes-answered = ответили узлы: { $count } из { $all }
there-of-all-were-there = подключились { $there } из { $all }
nothing = ничего
a-watch-ended-why = поток событий оборвался: { $why }
the-node-closed-it = его закрыл узел
who-at-endpoint-why = { $who }, { $endpoint }: { $why }
the-cluster-on-this-machine-does-not-work = кластер на этом компьютере не работает
look-at-its-words-a-port-that-was-taken-meanwhile-or-a-full-disk-is-cured-by-running-it-again-after-making-room = прочитайте, что он сообщает; если тем временем заняли порт или кончилось место на диске, освободите место и запустите ещё раз
the-centre-of-the-demonstration-why = контакт-центр демонстрации: { $why }
the-cluster-refuses-the-contact-centre-of-the-demonstration = кластер не принимает контакт-центр демонстрации
report-this-with-the-version-of-both-programs = сообщите об этом и укажите версии обеих программ
the-cluster-does-not-do-what-it-is-asked-to = кластер не выполняет то, что просят
if-cities-were-killed-leave-more-than-half-of-the-nodes-alive-else-look-into-the-logs-of-the-nodes-and-at-how-busy-this-machine-is = если отключали города, оставьте в работе больше половины узлов; если нет, посмотрите журналы узлов и проверьте, не перегружен ли компьютер
the-contact-centre-was-not-configured = контакт-центр не настроен
the-agents-cannot-be-listed = не удалось получить список операторов
the-cluster-cannot-be-talked-to = не удалось связаться с кластером
the-cluster-cannot-be-asked-at-the-end = в конце кластер не удалось опросить

# `demo`: a line every second.

offered-offered-answered-answered-abandoned-abandoned-waiting-waiting-offered-twice-twice = поступило { $offered }, ответили { $answered }, не дождались { $abandoned }, ждут { $waiting }, предложено дважды { $twice }
leader-node-node = лидер — узел { $node }
leader-none = лидера нет

# `demo`: the report. The names of numbers have at most 27 letters.

duration-s-seed-seed = { $duration } с, seed { $seed }
came = поступило
left-unanswered = не дождались
still-waiting = ещё ждут
ended-otherwise = завершено иначе
offered-twice = предложено дважды
answered-in-time-s = ответили за { $time } с
average-speed-of-answer = среднее время до ответа
occupancy = занятость
city = город
site-was-killed-at-at-s = { $site } отключён на { $at } с
site-was-killed-with-the-leader-at-at-s = { $site } отключён вместе с лидером на { $at } с
contacts-were-routed-again-after-ms-ms = обращения снова распределялись через { $ms } мс
contacts-were-not-routed-again = обращения больше не распределялись
started-again-at-at-s = снова запущен на { $at } с
site-was-cut-off-at-at-s = { $site } отрезан на { $at } с
it-served-its-own-callers-after-ms-ms-and-gave-back-closed-calls-that-were-over-and-live-others = через { $ms } мс он сам обслуживал своих клиентов и передал завершённых { $closed }, других { $live }
it-did-not-serve-its-own-callers = сам он никого не обслуживал
all-nodes-have-the-same-state-hash = состояние всех узлов одинаково: { $hash }
THE-NODES-DO-NOT-HAVE-THE-SAME-STATE = СОСТОЯНИЕ УЗЛОВ РАЗНОЕ

# `gateway run`.

the-gateway-cannot-start = шлюз не может начать работу
correct-the-file-docs-asterisk-md-and-docs-http-md-explain-each-setting = исправьте файл; каждый параметр объясняют docs/asterisk.md и docs/http.md
the-Asterisk-at-asterisk-refuses-the-connector = Asterisk по адресу { $asterisk } не принимает коннектор
compare-user-and-password-with-ari-conf-and-url-with-http-conf-ari-show-users-in-Asterisk-s-console-lists-who-may-come = сравните `user` и `password` с ari.conf, а `url` — с http.conf; кого Asterisk принимает, покажет `ari show users` в его консоли
programs-cannot-be-answered = программам не получится отвечать
see-whether-another-program-has-the-address-of-http-and-whether-its-certificate-and-key-go-together = проверьте, не заняла ли адрес из [http] другая программа и подходит ли ключ к сертификату
another-connector-serves-this-Asterisk = этот Asterisk обслуживает другой коннектор
run-one-connector-beside-each-Asterisk-stop-the-other-one-before-you-start-this-again = возле каждого Asterisk должен работать один коннектор: остановите другой, прежде чем снова запускать этот

# `man`, and people who come in by SSH.

the-manual-was-not-written = справка не записана
name-a-folder-that-is-there-and-that-you-may-write-to = укажите существующую папку, куда вам можно писать
you-are-not-let-in = вас не впустили
connect-again-quorumcall-explain-E-SSH-says-more = подключитесь ещё раз; подробнее — `quorumcall explain E-SSH`
a-quotation-mark-has-no-end = кавычки не закрыты
write-the-command-line-as-you-would-on-your-own-machine = напишите команду так, как на своём компьютере
you-came-in-by-SSH-and-this-command-starts-something-on-the-node-s-machine = вы зашли через SSH, а эта команда запускает что-то на машине узла
run-it-on-your-own-machine = выполните её на своём компьютере
