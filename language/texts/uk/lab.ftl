# Demo, replay, bench; errors and explanations of the program.

# Promises that a cluster has to keep.

the-cluster-did-not-keep-a-promise = кластер не дотримав обіцянки
keep-the-folders-and-the-logs-of-its-nodes-and-report-it-with-them = збережіть теки й журнали його вузлів і повідомте про це разом із ними

# A cluster on this machine. What a node does not do follows its number: “node 2 does not listen”.

node-node-what-its-log-log-ends-with = вузол { $node } { $what }; кінець його журналу { $log }:
does-not-listen = не відкриває порт
does-not-start = не запускається
did-not-stop = не зупинився
has-ended-by-itself = завершився сам
this-program-cannot-be-found-error = не вдалося знайти саму програму: { $error }
run-it-by-its-full-path = запустіть її за повним шляхом
the-cluster-was-not-founded = кластер не створено
the-identity-was-not-issued = посвідчення не видано
the-program-could-not-begin-its-work = програма не змогла почати роботу
see-the-system-s-limits-on-open-files-and-threads = перевірте, скільки відкритих файлів і потоків дозволяє система
Ctrl-C-or-SIGTERM = Ctrl-C або SIGTERM

# The cluster that `replay` and `bench` work on.

no-cluster-was-reached = до кластера не дісталися
name-its-nodes-endpoint-HOST-PORT-for-each = вкажіть його вузли: --endpoint HOST:PORT для кожного
have-the-identity-issued-again-with-quorumcall-node-issue = видайте посвідчення знову через `quorumcall node issue`
see-whether-its-nodes-run-and-a-majority-of-them-reach-each-other-then-try-again = перевірте, чи працюють вузли й чи має зв’язок їхня більшість, і спробуйте ще раз
the-cluster-does-not-let-these-identities-do-it = із цими посвідченнями кластер цього не дозволяє
use-the-identity-of-an-admin-of-this-very-cluster-such-as-its-operator-identity = візьміть посвідчення адміністратора саме цього кластера, наприклад його operator.identity
the-contact-centre-refused-a-command = контакт-центр відхилив команду
quorumcall-explain-CODE-explains-the-code-of-the-refusal = код відмови пояснить `quorumcall explain CODE`
a-node-could-not-do-what-it-was-asked-to = вузол не зміг виконати запит
look-at-the-node-s-log-it-and-this-program-should-be-of-one-release = перегляньте журнал вузла; він і ця програма мають бути одного випуску
make-it-where-the-cluster-s-ca-pem-is-quorumcall-node-issue-authority-ca-pem-principal-name-out-file = створіть його там, де лежить ca.pem кластера: quorumcall node issue --authority ca.pem --principal { $name } --out { $file }
check-the-file-s-owner-and-the-disk = перевірте власника файлу і диск
chmod-600-it-who-could-read-it-may-have-the-key-so-have-a-new-one-issued = виконайте для нього `chmod 600`; хто міг його прочитати, міг узяти ключ, тож отримайте нове посвідчення
restore-it-as-it-was-issued-or-have-a-new-one-issued = відновіть його таким, яким його видали, або отримайте нове
it-is-of-somebody-else-than-principal-or-of-another-cluster = воно видане не для { $principal } або для іншого кластера
have-one-issued-for-principal-with-quorumcall-node-issue = видайте посвідчення для { $principal } через `quorumcall node issue`
no-cluster-could-be-started-on-this-machine = на цьому комп’ютері не вдалося запустити кластер
see-that-the-disk-has-room-and-the-folder-can-be-written-to-or-name-another-with-folder = перевірте, чи є місце на диску й чи можна писати в теку, або вкажіть іншу через --folder
do-what-the-message-says = зробіть те, про що йдеться в повідомленні
do-what-the-end-of-the-node-s-log-says-then-try-again = зробіть те, про що йдеться наприкінці журналу вузла, і спробуйте ще раз
folder-is-not-empty = тека { $folder } не порожня
name-a-folder-that-is-empty-or-not-there-yet = вкажіть теку, яка порожня або ще не існує
name-another-folder-with-folder = вкажіть іншу теку через --folder
starting-nodes-in-sites-path = запускаємо вузли в { $sites }: { $path }
the-cluster-is-not-ready = кластер не готовий
after-time-last = минуло { $time }: { $last }
a-node-does-not-serve-yet = один із вузлів ще не приймає запитів
a-node-does-not-say-whether-it-serves = один із вузлів не каже, чи приймає запити
found-of-expected-nodes-are-written-down = у кластері записано вузлів: { $found } із { $expected }
see-the-logs-of-its-nodes-a-busy-machine-may-need-a-second-try = перегляньте журнали вузлів; якщо комп’ютер перевантажений, спробуйте ще раз
the-logs-of-the-nodes-are-in-folder = журнали вузлів лежать у { $folder }
a-node-had-to-be-killed-error = вузол довелося вимкнути примусово: { $error }
path-was-left-behind-error = { $path } лишилося на диску: { $error }
the-work-was-ended-before-its-time = роботу перервано

# `demo`: what cannot be done.

the-demonstration-does-not-begin = демонстрація не почалася
the-system-gives-no-threads-error = система не дає потоків: { $error }
the-system-gives-no-signals-error = система не дає сигналів: { $error }
end-something-else-or-raise-the-limit-and-run-it-again = закрийте щось інше або підніміть обмеження і запустіть ще раз
it-may-take-from-1-ms-to-a-day = вона може тривати від 1 мс до доби
give-duration-a-time-such-as-30s-or-10m = вкажіть час, наприклад --duration 30s або 10m
this-cannot-be-done = це неможливо
kill-a-city-while-it-runs-restore-it-later-both-before-the-end-duration-30s-kill-lviv-10s-restore-lviv-20s = вимикайте місто, поки воно працює, вмикайте пізніше, і все — до кінця: --duration 30s --kill lviv@10s --restore lviv@20s
there-is-no-city-city-the-cities-are-cities = міста { $city } немає; є { $cities }
at-time-it-is-over-already = на { $time } усе вже закінчиться
target-is-killed-twice = { $target } вимикається двічі
target-is-restored-before-it-is-killed = { $target } вмикається раніше, ніж вимикається
target-is-cut-off-while-another-city-is-out = { $target } відрізається, поки не працює інше місто
the-demonstration-was-ended-before-its-time = демонстрацію перервано
what-happens-could-not-be-written = не вдалося вивести, що відбувається

# `demo`: its folder.

folder-cannot-be-used = тека { $folder } не годиться
there-is-something-in-it-already = у ній уже щось є
a-hundred-like-it-are-there-already = таких уже сотня
give-data-a-folder-that-is-empty-or-not-there-yet-where-you-may-write = вкажіть через --data теку, яка порожня або ще не існує і куди вам можна писати
everything-is-in-folder-the-logs-are-node-1-log-and-so-on = усе лежить у { $folder }; журнали — node-1.log і так далі
logs-folder-node-log = журнали: { $folder }/node-*.log
Logs-folder-node-log = Журнали: { $folder }/node-*.log
folder-could-not-be-tidied-up-error = { $folder } не вдалося прибрати: { $error }

# `demo`: how it goes on.

founding-a-cluster-of-three-cities = створюємо кластер із трьох міст…
configuring-four-queues-and-sixty-agents = налаштовуємо чотири черги і шістдесят операторів…
agents-log-in = оператори входять у систему…
the-city-that-is-cut-off-comes-back-first = спершу повертається місто, яке відрізано…
it-did-not-come-back-in-time = воно не встигло повернутися
closing-agents-end-their-conversations-and-log-out = закриваємося: оператори закінчують розмови й виходять…
some-agents-could-not-log-out-in-time = деякі оператори не встигли вийти
some-commands-have-no-outcome-yet = результат деяких команд ще невідомий
comparing-what-was-acknowledged-with-what-the-cluster-knows = порівнюємо підтверджене з тим, що знає кластер…
stopping-the-nodes = зупиняємо вузли…

# `demo`: what stands above the console. Lines have at most 86 letters.

Three-cities-on-this-machine-share-one-queue-of-contacts-and-one-roster-of-agents-Five-nodes-keep-them-each-a-process-of-its-own-customers-call-chat-and-lose-patience-sixty-agents-answer-Whoever-is-free-first-answers-in-whatever-city =
    Три міста на цьому комп’ютері мають одну чергу звернень і одну команду операторів.
    Їх ведуть п’ять вузлів, кожен — окремий процес; клієнти дзвонять, пишуть і втрачають
    терпіння, а відповідають шістдесят операторів. Хто звільнився перший, той і бере.
Take-calls-in-a-browser-address = Відповідайте на дзвінки в браузері: { $address }
Wallboard-address = Табло: { $address }
no-pages-for-a-browser-why = сторінок для браузера не буде: { $why }
the-gateway-does-not-start-log-says-why = шлюз не запускається; причина в { $log }
Leaving-the-console-q-or-Ctrl-C-ends-it = Вихід із консолі (q) або Ctrl-C закінчує демонстрацію.
Press-C-to-cut-it-off-instead-it-serves-its-own-callers = Натисніть C, щоб лише відрізати його: воно саме обслуговуватиме своїх клієнтів.

# `demo`: events.

waited-wait-talked-talk = чекають { $waited }, розмовляють { $talked }
waited-wait-talked-talk-city-is-lost = чекають { $waited }, розмовляють { $talked }: { $city } втрачено
Nobody-waited = Ніхто не чекав.
waited-waited-all-kept-their-places = У черзі було { $waited }: кожен зберіг своє місце.
waited-waited-PLACES-LOST-count = У черзі було { $waited }. ВТРАЧЕНО МІСЦЬ: { $count }.
talked-conversations-go-on = Розмов триває: { $talked }.
talked-talked-CUT-OFF-count = Розмов було { $talked }. ОБІРВАНО: { $count }.
n0-lost = Втрачено 0.
lost-LOST = ВТРАЧЕНО { $lost }.
city-is-killed-kill-9-to-all-of-its-nodes = { $city } вимкнено: kill -9 усім вузлам
city-the-leader-s-city-is-killed-kill-9-to-all-of-its-nodes = { $city }, де був лідер, вимкнено: kill -9 усім вузлам
city-is-down-already = { $city } уже вимкнено
node-node-in-site-the-leader-was-stopped-externally = вузол { $node } у { $site }, який був лідером, зупинено ззовні
node-node-in-site-was-stopped-externally = вузол { $node } у { $site } зупинено ззовні
restarting-node-node-in-site = перезапуск вузла { $node } у { $site }
the-nodes-of-city-are-started-again = вузли в { $city } запускаються знову
city-is-cut-off-its-callers-wait = { $city } відрізано від інших міст: хто туди дзвонить, чекає
city-serves-its-own-callers-after-time-s = { $city } сам обслуговує своїх клієнтів, через { $time } с
city-is-back-What-it-did-alone-closed-calls-are-over-live-go-on = { $city } знову з іншими. Що було без них: завершено дзвінків { $closed }, триває { $live }
city-was-not-cut-off-why = { $city } не відрізано: { $why }
there-is-no-leader-whose-city-could-be-cut-off = немає лідера, місто якого можна відрізати
the-drill-did-not-begin = навчання не почалися
there-is-no-leader-whose-city-could-be-killed-or-restored = немає лідера, місто якого можна вимкнути або ввімкнути
a-replica-differs-at-log-index-index = одна з копій відрізняється на записі { $index }
the-front-end-of-city-has-too-much-to-do = шлюз { $city } перевантажений
the-desktop-of-agent-has-too-much-to-do = робоче місце { $agent } перевантажене
contact-was-refused-why = { $contact }: відмова, { $why }
contact-came-to-nothing-why = { $contact }: нічого не вийшло, { $why }
the-cluster-does-not-know-contact-any-more = кластер більше не знає { $contact }

# `demo`: calls by a phone of one’s own, “call 1: over after 61.0 s”.

call-number-what = дзвінок { $number }: { $what }
waits-in-the-queue-queue = чекає в черзі { $queue }
agent-in-city-answered-after-time = через { $time } відповідає { $agent } ({ $city })
over-after-time = закінчився через { $time }
over-after-time-before-anybody-answered = закінчився через { $time }, ніхто не встиг відповісти
seconds-s = { $seconds } с
call-address-with-any-SIP-phone-an-agent-answers = подзвоніть на { $address } з будь-якого SIP-телефону: відповість оператор
starting-an-Asterisk = запускаємо Asterisk…
no-phones-why-to-call-an-agent-remedy = телефонів не буде: { $why }; щоб подзвонити операторові, { $remedy }
there-is-no-Asterisk-on-this-machine = на цьому комп’ютері немає Asterisk
version-is-too-old = { $version } — надто стара версія
program-does-not-start-error = { $program } не запускається: { $error }
install-Asterisk-version-or-newer-apt-install-asterisk-where-the-system-has-it = установіть Asterisk { $version } або новіший (`apt install asterisk`, якщо він є в системі)
the-telephone-system-of-the-demonstration-does-not-start = телефонна станція демонстрації не запускається
it-has-ended-by-itself = Asterisk завершився сам
it-does-not-answer-SIP = Asterisk не відповідає через SIP
look-into-asterisk-log-and-gateway-log-in-folder-give-asterisk-listen-an-address-of-this-machine-or-leave-out-asterisk = перегляньте asterisk.log і gateway.log у { $folder }, вкажіть через --asterisk-listen адресу цього комп’ютера або приберіть --asterisk

# `demo`: why it does not go on. The first ones are steps: “founding the cluster took longer than 60s”.

founding-the-cluster = створення кластера
connecting-front-ends-and-desktops = підключення шлюзів і робочих місць
what-took-longer-than-within-the-last-that-went-wrong-last = { $what } триває довше за { $within }; остання невдача: { $last }
count-of-all-nodes-answered = відповіли вузли: { $count } із { $all }
there-of-all-were-there = підключилися { $there } із { $all }
nothing = нічого
a-watch-ended-why = потік подій обірвався: { $why }
the-node-closed-it = його закрив вузол
who-at-endpoint-why = { $who }, { $endpoint }: { $why }
the-cluster-on-this-machine-does-not-work = кластер на цьому комп’ютері не працює
look-at-its-words-a-port-that-was-taken-meanwhile-or-a-full-disk-is-cured-by-running-it-again-after-making-room = прочитайте, що він повідомляє; якщо тим часом зайняли порт або скінчилося місце на диску, звільніть місце й запустіть ще раз
the-centre-of-the-demonstration-why = контакт-центр демонстрації: { $why }
the-cluster-refuses-the-contact-centre-of-the-demonstration = кластер не приймає контакт-центр демонстрації
report-this-with-the-version-of-both-programs = повідомте про це й вкажіть версії обох програм
the-cluster-does-not-do-what-it-is-asked-to = кластер не виконує те, що просять
if-cities-were-killed-leave-more-than-half-of-the-nodes-alive-else-look-into-the-logs-of-the-nodes-and-at-how-busy-this-machine-is = якщо вимикали міста, залиште в роботі більше половини вузлів; якщо ні, перегляньте журнали вузлів і перевірте, чи не перевантажений комп’ютер
the-contact-centre-was-not-configured = контакт-центр не налаштовано
the-agents-cannot-be-listed = не вдалося отримати список операторів
the-cluster-cannot-be-talked-to = не вдалося зв’язатися з кластером
the-cluster-cannot-be-asked-at-the-end = наприкінці кластер не вдалося опитати

# `demo`: a line every second.

offered-offered-answered-answered-abandoned-abandoned-waiting-waiting-offered-twice-twice = надійшло { $offered }, відповіли { $answered }, не дочекалися { $abandoned }, чекають { $waiting }, запропоновано двічі { $twice }
leader-node-node = лідер — вузол { $node }
leader-none = лідера немає

# `demo`: the report. The names of numbers have at most 27 letters.

duration-s-seed-seed = { $duration } с, seed { $seed }
came = надійшло
left-unanswered = не дочекалися
still-waiting = ще чекають
ended-otherwise = завершено інакше
offered-twice = запропоновано двічі
answered-in-time-s = відповіли за { $time } с
average-speed-of-answer = середній час до відповіді
occupancy = зайнятість
city = місто
site-was-killed-at-at-s = { $site } вимкнено на { $at } с
site-was-killed-with-the-leader-at-at-s = { $site } вимкнено разом із лідером на { $at } с
contacts-were-routed-again-after-ms-ms = звернення знову розподілялися через { $ms } мс
contacts-were-not-routed-again = звернення більше не розподілялися
started-again-at-at-s = знову запущено на { $at } с
site-was-cut-off-at-at-s = { $site } відрізано на { $at } с
it-served-its-own-callers-after-ms-ms-and-gave-back-closed-calls-that-were-over-and-live-others = через { $ms } мс воно саме обслуговувало своїх клієнтів і передало завершених { $closed }, інших { $live }
it-did-not-serve-its-own-callers = саме воно нікого не обслуговувало
all-nodes-have-the-same-state-hash = стан усіх вузлів однаковий: { $hash }
THE-NODES-DO-NOT-HAVE-THE-SAME-STATE = СТАН ВУЗЛІВ РІЗНИЙ

# `gateway run`.

the-gateway-cannot-start = шлюз не може почати роботу
correct-the-file-docs-asterisk-md-and-docs-http-md-explain-each-setting = виправте файл; кожен параметр пояснюють docs/asterisk.md і docs/http.md
the-Asterisk-at-asterisk-refuses-the-connector = Asterisk за адресою { $asterisk } не приймає конектор
compare-user-and-password-with-ari-conf-and-url-with-http-conf-ari-show-users-in-Asterisk-s-console-lists-who-may-come = порівняйте `user` і `password` з ari.conf, а `url` — з http.conf; кого Asterisk приймає, покаже `ari show users` у його консолі
programs-cannot-be-answered = програмам не вдасться відповідати
see-whether-another-program-has-the-address-of-http-and-whether-its-certificate-and-key-go-together = перевірте, чи не зайняла адресу з [http] інша програма і чи підходить ключ до сертифіката
another-connector-serves-this-Asterisk = цей Asterisk обслуговує інший конектор
run-one-connector-beside-each-Asterisk-stop-the-other-one-before-you-start-this-again = біля кожного Asterisk має працювати один конектор: зупиніть інший, перш ніж знову запускати цей

# `man`, and people who come in by SSH.

the-manual-was-not-written = довідку не записано
name-a-folder-that-is-there-and-that-you-may-write-to = вкажіть наявну теку, куди вам можна писати
you-are-not-let-in = вас не впущено
connect-again-quorumcall-explain-E-SSH-says-more = підключіться ще раз; докладніше — `quorumcall explain E-SSH`
a-quotation-mark-has-no-end = лапки не закрито
write-the-command-line-as-you-would-on-your-own-machine = напишіть команду так, як на своєму комп’ютері
you-came-in-by-SSH-and-this-command-starts-something-on-the-node-s-machine = ви зайшли через SSH, а ця команда запускає щось на машині вузла
run-it-on-your-own-machine = виконайте її на своєму комп’ютері
