# Cities, nodes, the cluster, drills.

# States: of nodes, of join tokens, of drills.
leading = лидер
silent = молчит
halted = остановился
joining = входит
used = использовано
expired = просрочено
failing = идёт сбой
recovering = восстановление
over = завершено
aborted = прервано
aborted-recovering = прервано, восстановление
or = или

# Names of facts.
round-trip = время ответа
clock-offset = разница часов
rules-known = знает правила
disk-free = свободно на диске
is-meant-to-be = роль по плану
losses-now = потери сейчас
losses-then = потери потом
good-for = действует
asks-at = обращается к
state-hash = хеш состояния
agents-there = операторы там
work-there = работа там
cut-off-with-it = отрезано вместе с ним
in-service = вернётся в работу
left-there = осталось там
out-of-reach = недоступны
leader-priority = приоритет лидера
longest-wait-today = самое долгое ожидание сегодня
lines = связь между городами

# Empty lists.
no-nodes = нет узлов
no-sites = нет городов
no-drills = учений не было
no-tokens = нет токенов

# What an incomplete answer of a node lacks: “it does not describe the cluster”.
does-not-describe-the-cluster = не описывает кластер
does-not-describe-the-site = не описывает город
does-not-say-what-is-left-of-the-quorum = не сообщает, что останется от кворума
does-not-describe-the-drill = не описывает учения
does-not-say-what-was-measured = не содержит измерений
does-not-say-what-is-rehearsed = не сообщает, что отрабатывают
has-a-drill-that-this-program-does-not-know = содержит учения, которых эта программа не знает
does-not-say-which-token-was-made = не сообщает, какой токен создан

# Nodes and the leader.
node-node-site = узел { $node } ({ $site })
node-at-site = { $node }, город { $site }
duration-ago = { $duration } назад
leader-term-term = { $leader }, терм { $term }
at-a-site-that-is-state = а его город: { $state }
node-still-fetches-records-from-before-to = { $node } ещё получает от других узлов записи старше { $to }
node-still-fetches-records-from-from-to-to = { $node } ещё получает от других узлов записи за время с { $from } до { $to }
NONE-term-term = НЕТ, терм { $term }
NONE-known = НЕИЗВЕСТЕН
there-is-no-node-node = узла { $node } нет
no-member-of-the-cluster-has-this-number-numbers-are-never-reused = в кластере нет узла с этим номером; номера не используют повторно
quorumcall-node-list-shows-the-members = `quorumcall node list` покажет узлы кластера
node-node-has-not-reported-since = узел { $node } с тех пор ещё не отзывался
node-node-has-applied-applied-of-wanted = узел { $node } применил { $applied } из { $wanted }
without-another-voter-the-cluster-would-stop-not-caught-up-names = без ещё одного узла с голосом кластер остановился бы; не догнали: { $names }

# The cluster.
hash-at-index = { $hash }, запись { $index }
moved-by-clients-this-cluster-is-for-replays-and-tests = его задают клиенты: этот кластер для воспроизведений и тестов
the-cluster-decides-nothing-now = сейчас кластер ничего не решает
only-node-node-answers-and-it-has-stopped = отвечает только узел { $node }, а он остановился
see-whether-its-nodes-run-and-reach-each-other-ask-others-with-endpoint = проверьте, работают ли узлы и есть ли между ними связь; другие узлы можно спросить через --endpoint
count-CRITICAL = КРИТИЧЕСКИХ: { $count }
count-to-be-seen = новых: { $count }
count-shelved = отложенных: { $count }
see-quorumcall-alarm-list = смотрите `quorumcall alarm list`

# Which losses the cluster survives.
any-one-city-may-be-lost = можно потерять любой один город
any-one-city-may-be-lost-although-not-all-answer-silent = можно потерять любой один город, хотя отвечают не все: { $silent }
THE-CLUSTER-STOPS-IF-needed-IS-ALSO-LOST-silent = КЛАСТЕР ОСТАНОВИТСЯ, ЕСЛИ ПОТЕРЯТЬ ЕЩЁ И { $needed }: { $silent }
nodes-silent = не отвечает { $nodes }
nodes-catching-up = навёрстывает { $nodes }
NOTHING-IS-DECIDED-NOW-why = СЕЙЧАС НИЧЕГО НЕ РЕШАЕТСЯ: { $why }
answer-of-voters-voters-answer-needed-are-needed = из { $voters } узлов с голосом отвечает { $answer }, а нужно { $needed }
answer-of-voters-voters-answer-and-none-leads-them = из { $voters } узлов с голосом отвечает { $answer }, но лидера среди них нет
kept-without-it-answer-of-voters-voters-answer-elsewhere-needed-are-needed = сохранится и без этого города: в других отвечает { $answer } из { $voters } узлов с голосом, нужно { $needed }
LOST-without-it-answer-of-voters-voters-answer-elsewhere-needed-are-needed = ПРОПАДЁТ без этого города: в других отвечает { $answer } из { $voters } узлов с голосом, нужно { $needed }
quorum-state = кворум { $state }
do-not-switch-off-what-is-drained-already-drained-with-both-off-THE-CLUSTER-STOPS = не выключайте то, что уже выведено из работы ({ $drained }): без обоих КЛАСТЕР ОСТАНОВИТСЯ
automatic-failover-between-one-and-other-is-impossible-whichever-of-them-is-left-cannot-tell-a-lost-city-from-a-broken-line-and-both-must-not-decide-It-needs-a-third-place-quorumcall-cluster-join-token-site-PLACE-role-witness-a-small-machine-without-agents-is-enough = автоматическое переключение между { $one } и { $other } невозможно: оставшийся город не отличит потерю соседа от обрыва линии, а решать обоим нельзя. Нужно третье место: `quorumcall cluster join-token --site PLACE --role witness` (хватит небольшой машины без операторов)

# The rules of the contact centre and their upgrade.
version-rules = версия { $rules }
version-next-is-ready-quorumcall-cluster-finalize-upgrade-puts-it-in-force = версия { $next } готова: `quorumcall cluster finalize-upgrade` введёт её в действие
version-next-waits-for-nodes = версия { $next } ждёт { $nodes }
version-next-of-the-rules-waits-for-nodes = версия правил { $next } ждёт { $nodes }
the-node-that-answers-does-not-say-what-programs-know = ответивший узел не сообщает, какие версии знают программы
node-which-knows-version-known = { $node }, который знает версию { $known }
node-which-is-not-heard-of = { $node }, от которого нет вестей
rules-version-now = правила: версия { $now }
rules-version-now-next = правила: версия { $now } → { $next }
rules-version-now-next-There-is-no-way-back-a-program-that-does-not-know-version-next-stops-from-then-on = правила: версия { $now } → { $next }. Обратного пути нет: программа, которая не знает версии { $next }, с этого момента остановится.
the-upgrade-is-not-finished-and-cannot-be-now = обновление не завершено, и сейчас завершить его нельзя
the-node-that-answers-runs-a-program-that-does-not-know-of-upgrades = на ответившем узле старая программа: об обновлениях она не знает
upgrade-that-node-first-or-ask-one-that-runs-the-new-program-endpoint-HOST-PORT = сначала обновите этот узел или спросите тот, где уже новая программа: --endpoint HOST:PORT
install-the-new-program-there-and-start-it-if-it-is-gone-for-good-let-a-new-machine-join-first-then-quorumcall-node-remove-the-old-one-Then-ask-again = установите там новую программу и запустите её; если узла больше не будет, сначала добавьте новую машину, а потом уберите старый узел: `quorumcall node remove`. Затем повторите команду
shows-which-rules-are-in-force = показывает, какие правила действуют
whether-the-upgrade-is-finished = завершено ли обновление
version-now-of-the-rules-is-in-force-and-no-program-here-knows-a-later-one = действует версия правил { $now }, более новой здесь не знает ни одна программа
Put-version-next-of-the-rules-into-force = Ввести в действие версию правил { $next }?

# Another leader.
Move-the-lead-of-cluster = Передать лидерство в кластере «{ $cluster }»?
a-node-of-site = узел в городе { $site }
another-node-than-node = другой узел, не { $node }
a-node-of-another-site-than-site = узел в другом городе, не { $site }
from-leads-in-term-term-choice-takes-over = Сейчас лидер — { $from }, терм { $term }; его сменит { $choice }.
For-some-milliseconds-nothing-is-written-callers-and-agents-notice-nothing = Несколько миллисекунд ничего не записывается; абоненты и операторы этого не заметят.
site-has-leader-priority-priority-which-is-higher-the-lead-goes-there-when-it-has-been-elsewhere-for-a-minute-To-keep-it-away-drain-site-or-lower-its-priority = У { $site } выше приоритет лидера: { $priority }. Через минуту лидерство перейдёт туда. Чтобы этого не случилось, выведите { $site } из работы или понизьте приоритет.
leader-leads-now-before-it-was-from = теперь лидер — { $leader }; до этого был { $from }
leader-leads-as-before = лидер — { $leader }, как и был
leader-leads-and-not-choice = лидер — { $leader }, а не { $choice }
the-lead-was-given-away-and-the-election-went-another-way-who-was-asked-to-take-it-was-lost-or-too-slow = лидерство передано, но выборы прошли иначе: тот, кому его передавали, пропал или промедлил
look-at-quorumcall-cluster-status-then-ask-again = проверьте `quorumcall cluster status` и повторите команду
whether-the-lead-has-moved = перешло ли лидерство
no-node-leads-so-none-can-hand-over = лидера нет, поэтому передавать лидерство некому
the-node-that-answers-knows-of-no-leader = ответивший узел не знает лидера
see-with-quorumcall-cluster-status-whether-a-majority-of-the-nodes-is-up-ask-again-when-one-leads = проверьте через `quorumcall cluster status`, работает ли большинство узлов; повторите команду, когда появится лидер
the-cluster-has-no-such-site = в кластере такого города нет
the-cluster-has-no-such-node = в кластере такого узла нет
quorumcall-site-list-shows-the-sites = `quorumcall site list` покажет города
quorumcall-node-list-shows-what-there-is = какие узлы есть, показывает `quorumcall node list`

# Members: who votes, who leaves.
let-it-vote-node-node = Дать голос узлу { $node }?
take-its-vote-node-node = Забрать голос у узла { $node }?
make-it-a-witness-node-node = Сделать узел { $node } свидетелем?
keep-it-node-node = Оставить узел { $node }?
remove-a-node-of-it = убрать его узел
node-node-was-not-changed = узел { $node } не изменён
any-one-city-may-be-lost-now-and-then-losses = сейчас можно потерять любой один город, а потом: { $losses }
add-a-node-in-another-city-first-or-give-fewer-if-this-is-intended = сначала добавьте узел в другом городе или укажите --fewer, если так и задумано
agents-who-are-logged-in-at-this-node-lose-their-session-at-once-and-log-in-at-another-one-what-they-were-offered-goes-back-to-its-place-quorumcall-site-drain-first-spares-them-that = операторы, которые вошли через этот узел, сразу потеряют сеанс и войдут через другой; обращения, которые им предлагались, вернутся на свои места. Чтобы этого избежать, сначала выведите город из работы: `quorumcall site drain`
this-node-has-had-the-key-of-the-cluster-s-authority-it-deletes-it-when-it-loses-its-vote-If-somebody-else-may-have-its-disk-they-can-act-as-anybody-in-this-cluster-run-quorumcall-snapshot-save-FILE-without-authority-stop-all-nodes-and-start-again-with-quorumcall-node-restore-FILE-new-authority = на этом узле был ключ центра сертификации кластера; потеряв голос, узел его удалит. Если диск может быть в чужих руках, его владелец сможет действовать в кластере от любого имени: выполните `quorumcall snapshot save FILE --without-authority`, остановите все узлы и запустите кластер заново через `quorumcall node restore FILE --new-authority …`
the-members-were-changed-after-the-plan-was-made = состав кластера изменился после составления плана
whether-node-node-was-changed = изменён ли узел { $node }
node-node-has-the-address-address = адрес { $address } принадлежит узлу { $node }
only-the-machine-of-this-cluster-can-use-it-for-others-first-run-quorumcall-node-address-1-HOST-PORT-with-an-address-that-they-reach = он годится только на машине этого кластера: для других сначала выполните `quorumcall node address 1 HOST:PORT` с адресом, который им доступен
let-the-others-reach-node-node-at-address = Обращаться к узлу { $node } по адресу { $address }?
now-write-address-address-into-its-node-toml-and-listen-if-that-changes-and-restart-it-the-other-nodes-go-there-as-soon-as-it-answers = теперь запишите в его node.toml `address = "{ $address }"` (и `listen`, если он другой) и перезапустите узел: как только он там ответит, остальные будут обращаться туда
the-leader-does-the-rest-step-by-step-quorumcall-node-list-shows-how-far-it-is = остальное шаг за шагом сделает лидер: `quorumcall node list` покажет, как продвигается

# Join tokens.
a-token-that-lets-one-role-join-at-site = токен, по которому в городе { $site } присоединится один узел, роль: { $role }
whether-a-token-was-made = создан ли токен
token-token-lets-one-role-join-at-site-in-the-next-time-it-is-shown-this-once = токен { $token }: в городе { $site } может присоединиться один узел, роль: { $role }; действует { $time }; показывается только в этот раз
whether-token-token-is-still-valid = действует ли ещё токен { $token }
token-token-is-no-longer-valid = токен { $token } больше не действует
there-is-no-token-token = токена { $token } нет
no-token-has-this-number-or-it-ended-more-than-30-days-ago = токена с таким номером нет, или он закончился больше 30 дней назад
quorumcall-cluster-tokens-shows-what-there-is = какие токены есть, показывает `quorumcall cluster tokens`

# A city.
site-site = город { $site }
site-is-state = { $site }: { $state }
it-is-state = состояние города: { $state }
when-an-operator-says-so = только вручную
the-phones-of-site-tried-again-again = телефоны города { $site }; следующая попытка: { $again }
count-contacts-and-offers = { $count } (обращения и предложения)
count-with-their-media-there = { $count } на линии этого города
level-of-those-offered = { $level } всех поступивших
count-contacts-of-front-ends-there = { $count } (обращения через шлюзы этого города)
NOBODY = НИКОГО
offered-offered-talking-in-conversation-wrapping-up-in-wrap-up-waiting-wait-with-their-media-there = предлагается: { $offered }, разговаривают: { $talking }, итог: { $wrapping_up }; ждут на линии этого города: { $waiting }

# A city is drained.
deadline-time = срок: { $time }
deadline-has-passed = срок истёк
the-deadline-has-passed = срок уже истёк
who-waits-is-called-back-then = кто тогда ещё будет ждать, тому перезвонят
conversations-are-cut-then = разговоры тогда оборвутся
EXPIRED-while-the-site-was-not-well-its-cordon-stays = ВРЕМЯ ВЫШЛО, но город неисправен: для новой работы он остаётся закрытым
cordon-lifts-time = снова откроется: { $time }
the-drain-of-site-cannot-be-followed-it-continues = следить за выводом { $site } не удаётся; он продолжается
the-system-gives-this-program-no-signals-error = система не передаёт программе сигналов: { $error }
quorumcall-site-show-site-shows-how-far-it-has-come = `quorumcall site show { $site }` покажет, как он продвигается
no-answer-asking-again-the-drain-continues-why = нет ответа, спрашиваем ещё раз; вывод продолжается: { $why }
the-drain-of-site-ended-before-the-site-was-drained = вывод { $site } прекратился раньше, чем город вышел из работы
the-site-is-state-somebody-cancelled-it-it-expired-or-the-site-was-lost = состояние города: { $state }; вывод кто-то отменил, истекло его время или город потерян
quorumcall-site-show-site-shows-what-is-true-now = `quorumcall site show { $site }` покажет, что есть сейчас
the-drain-of-site-continues-this-program-stopped-following-it = вывод { $site } продолжается; программа лишь перестала за ним следить
Ctrl-C-or-SIGTERM-ends-this-program-not-what-belongs-to-the-cluster = Ctrl-C или SIGTERM останавливает программу, а не то, что выполняет кластер
quorumcall-site-show-site-shows-how-far-it-has-come-quorumcall-site-cancel-drain-site-ends-it = `quorumcall site show { $site }` покажет, как он продвигается, `quorumcall site cancel-drain { $site }` его прекратит

# Plans for a city. First what they do: “plan: drain kyiv”, “Write kyiv to drain it”.
drain-site = вывести { $site } из работы
cancel-drain-site = отменить вывод { $site }
failover-site = переключить { $site } на другие города
failover-unplanned-site = признать { $site } потерянным
return-site = вернуть { $site } в работу
drain-it = вывести его из работы
end-its-drain = отменить его вывод
move-its-work-elsewhere = перенести его работу в другие города
declare-it-lost = признать его потерянным
put-it-back-into-service = вернуть его в работу

# The same in the middle of two sentences: “drain of kyiv is not possible now”.
drain-of-site = вывести { $site } из работы
cancel-drain-of-site = отменить вывод { $site }
failover-of-site = переключить { $site } на другие города
failover-unplanned-of-site = признать { $site } потерянным
return-of-site = вернуть { $site } в работу
change-is-not-possible-now-nothing-was-changed = сейчас невозможно { $change }; ничего не изменено
whether-change-was-carried-out = удалось ли { $change }

# What else is said of a plan.
quorumcall-site-show-site-shows-the-current-state = `quorumcall site show { $site }` покажет текущее состояние
has-revision-revision-as-long-as-it-was-not = показывает ревизию { $revision }, пока не выполнено
site-site-was-changed-after-the-plan-was-made = город { $site } изменился после составления плана
revision-before-now = ревизия { $before } → { $now }
it-was-before-and-is-now = состояние было: { $before }, теперь: { $now }
somebody-drains-it = кто-то выводит город из работы
its-drain-is-over = вывод города прекращён
another-city-went-out-of-service-its-configuration-was-changed-or-it-was-drained-and-returned-meanwhile = другой город вышел из работы, изменились настройки этого или его тем временем вывели и вернули

# Preconditions.
it-is-lost-it-has-no-work-that-it-could-finish = город потерян: завершать там нечего
it-is-state-already-cancel-that-drain-first-or-return-the-site = состояние города уже: { $state }; сначала отмените тот вывод или верните город в работу
the-cordon-stands-for-expiry-the-deadline-is-in-deadline = закрыт для новой работы на { $expiry }, срок — через { $deadline }
it-is-lost-already = город уже признан потерянным
its-nodes-do-not-answer = узлы города не отвечают
its-nodes-answer = узлы города отвечают
its-nodes-answer-fail-over-without-unplanned-which-moves-its-work-away = узлы города отвечают: переключайте без --unplanned, тогда работа перейдёт в другие города
it-has-a-drain = город выводят из работы
it-has-no-drain = город не выводят из работы
it-is-lost-it-comes-back-when-its-nodes-answer-and-have-caught-up = город потерян: он вернётся, когда узлы ответят и догонят остальных
it-is-state-there-is-nothing-to-return-from = состояние города: { $state }; возвращать его неоткуда

# Consequences.
no-new-work-there-from-now-on = с этого момента новой работы там нет
the-leader-is-there-and-STAYS-no-voter-answers-elsewhere = лидер там и ОСТАЁТСЯ: в других городах ни один узел с голосом не отвечает
the-leader-is-there-the-lead-goes-to-another-city-first = лидер там: сначала лидерство перейдёт в другой город
in-time-what-is-still-offered-there-goes-back-to-its-place-offered-now = через { $time } всё, что там ещё предлагается, вернётся на свои места (сейчас { $offered })
in-time-the-cordon-is-lifted-by-itself-if-the-site-is-well = через { $time } город сам откроется для новой работы, если будет исправен
calls-and-chats-that-wait-then-with-their-media-there-are-called-back-count-wait-now = звонкам и чатам, которые тогда ещё будут ждать на линии этого города, перезвонят (сейчас ждут: { $count })
CONVERSATIONS-ARE-CUT-at-the-deadline-talking-now-and-wrapping-up-in-wrap-up = когда истечёт срок, РАЗГОВОРЫ ОБОРВУТСЯ (сейчас { $talking } и ещё { $wrapping_up } на итоге)
conversations-are-never-cut-and-go-on-after-the-deadline = разговоры не обрываются и продолжаются даже после срока
conversations-are-never-cut-once-it-is-drained-it-can-be-switched-off = разговоры не обрываются: как только город выйдет из работы, его можно выключать
it-comes-back-with-quorumcall-site-return-site = вернуть его: `quorumcall site return { $site }`
it-comes-back-with-quorumcall-site-return-site-once-its-nodes-answer = вернуть его, когда узлы будут отвечать: `quorumcall site return { $site }`
if-its-nodes-answer-it-comes-back-by-itself-after-time-to-keep-it-out-drain-it = если узлы ответят, город сам вернётся через { $time }; чтобы этого не было, выведите его из работы
it-gets-work-again = город снова получает работу
it-gets-work-again-at-once = город сразу снова получает работу
free-free-agents-there-get-contacts-again = свободные операторы там снова получают обращения: { $free }
its-agents-agents-are-unreachable-until-they-log-in-elsewhere = его операторы ({ $agents }) будут недоступны, пока не войдут в другом городе
offered-offers-go-back-to-their-places-at-once = предлагаемые обращения ({ $offered }) сразу вернутся на свои места
offered-offers-go-back-to-their-places = предлагаемые обращения ({ $offered }) вернутся на свои места
talking-conversations-go-on-if-their-talk-path-is-up = разговоры ({ $talking }) продолжатся, если есть связь
talking-conversations-go-on-if-their-talk-path-is-up-and-count-as-orphans = разговоры ({ $talking }) продолжатся, если есть связь, и будут считаться разговорами без оператора
contacts-contacts-lose-their-front-end-they-keep-their-places-and-are-not-offered-before-it-is-attached-elsewhere = обращения ({ $contacts }) потеряют свой шлюз: места за ними сохранятся, но предлагать их не будут, пока шлюз не подключится в другом городе
another-city-calls-the-customers-whom-its-lost-connector-was-calling-back-FIRST-MAKE-SURE-THAT-ITS-ASTERISK-IS-OFF = клиентам, которым перезванивал потерянный коннектор города, позвонит другой город: СНАЧАЛА УБЕДИТЕСЬ, ЧТО ASTERISK ТАМ ВЫКЛЮЧЕН
NOBODY-IS-LEFT-who-serves-queues = НЕ ОСТАНЕТСЯ НИКОГО, кто обслуживает { $queues }

# Drills.
drill-of-site = учения в городе { $site }
drill-drill-line = учения { $drill }: { $line }
DRILL-id-site-COMES-BACK-it-was-lost-on-purpose = УЧЕНИЯ { $id }: { $site } ВОЗВРАЩАЕТСЯ; его отключили намеренно
DRILL-id-IS-RUNNING-site-is-lost-on-purpose-until-time-quorumcall-drill-abort-id-ends-it = УЧЕНИЯ { $id } ИДУТ: { $site } отключён намеренно, конец: { $time }; `quorumcall drill abort { $id }` их прекратит
drill-id-of-site-begun-It-ends-by-itself-quorumcall-drill-show-id-reports = учения { $id } в городе { $site } начались. Они закончатся сами; отчёт: `quorumcall drill show { $id }`
lose-it-for-the-drill = отключить его на время учений
whether-the-drill-of-site-has-begun = начались ли учения в городе { $site }
a-drill-of-site-could-become-an-outage-nothing-was-changed = учения в городе { $site } могут стать настоящей аварией; ничего не изменено
docs-drills-md-says-what-a-drill-needs = что нужно для учений, написано в docs/drills.md
the-drill-was-not-started = учения не начаты
you-are-logged-in-by-SSH-at-site-and-would-be-cut-off-yourself = вы зашли по SSH в городе { $site } и сами потеряли бы связь
log-in-at-another-city-and-start-it-there = зайдите в другом городе и начните учения там
plan-drill-lose-site-for-time = план учений: отключить { $site } на { $time }

# Before a drill: what has to be, and what will come.
no-drill-is-running = других учений нет
drill-drill-is-running = идут учения { $drill }
all-cities-are-in-service = все города в работе
no-node-is-being-retired = ни один узел не убирают
node-node-is-being-retired = узел { $node } как раз убирают
the-remaining-agents-can-do-the-work = остальные операторы справятся с работой
its-nodes-SERVE-NOBODY-and-talk-to-nobody-for-time-then-come-back-by-themselves = его узлы НИКОГО НЕ ОБСЛУЖИВАЮТ и ни с кем не связываются { $time }, а потом вернутся сами
the-leader-is-there-another-city-elects-one-until-then-nothing-is-written = лидер там: другой город выберет нового, а до тех пор ничего не записывается
load-of-the-remaining-agents-load = нагрузка на остальных операторов: { $load }
it-is-aborted-when-another-voter-or-city-does-not-answer = учения прервутся, если не ответит ещё один узел с голосом или город
it-is-aborted-when-somebody-has-been-waiting-for-time = учения прервутся, если кто-то будет ждать уже { $time }
it-is-aborted-when-fewer-than-percent-are-answered-in-target-of-20-at-least = учения прервутся, если вовремя будут отвечать меньше чем на { $percent } % обращений (когда их наберётся 20)
the-city-is-in-service-again-time-after-it-is-back = город снова в работе через { $time } после возвращения
afterwards-it-takes-quorumcall-site-return-site-it-returns-by-hand = потом верните город вручную: `quorumcall site return { $site }`

# How a drill goes.
site-is-not-heard-of-since-time = { $site } молчит: связь пропала через { $time }
site-counts-as-lost-since-time = { $site } признан потерянным через { $time }
site-is-back-after-time-and-held = { $site } снова на связи через { $time }, но ещё не в работе
site-is-in-service-again-after-time-counting-on-for-a-while = { $site } снова в работе через { $time }; подсчёт ещё немного продлится
ABORTED-by-by-why-site-comes-back = ПРЕРВАНО, { $by }: { $why }; { $site } возвращается
no-answer-asking-again-why = нет ответа, спрашиваем ещё раз: { $why }
drill-drill-cannot-be-followed-it-continues = следить за учениями { $drill } не удаётся; они продолжаются
drill-drill-continues-and-ends-by-itself-this-program-stopped-following-it = учения { $drill } продолжаются и закончатся сами; программа лишь перестала за ними следить
quorumcall-drill-show-drill-shows-how-far-it-is = `quorumcall drill show { $drill }` покажет, как они идут
quorumcall-drill-show-drill-shows-how-far-it-is-quorumcall-drill-abort-drill-ends-it = `quorumcall drill show { $drill }` покажет, как они идут, `quorumcall drill abort { $drill }` их прекратит

# The end of a drill.
drill-abort-drill-outcome = прервать учения { $drill }: { $outcome }
there-is-nothing-to-abort-of-drill-drill-nothing-was-changed = в учениях { $drill } нечего прерывать; ничего не изменено
its-failure-is-over-it-is-state = сбой уже закончился; состояние: { $state }
quorumcall-drill-show-drill-tells-how-far-it-is = `quorumcall drill show { $drill }` расскажет, как они идут
drill-drill-site-is-lost-on-purpose-for-another-time-at-most = учения { $drill }: { $site } отключён намеренно, осталось не больше { $time }.
Its-nodes-come-back-within-seconds-what-was-measured-so-far-is-kept = Его узлы вернутся за несколько секунд; всё уже измеренное сохранится.
Abort-drill-drill = Прервать учения { $drill }?
whether-drill-drill-was-aborted = прерваны ли учения { $drill }
drill-drill-ended-before-its-time-its-city-is-called-back = учения { $drill } закончились раньше срока; город возвращают
see-what-it-was-then-rehearse-again-quorumcall-drill-show-drill = выясните причину и повторите учения: `quorumcall drill show { $drill }`
after-drill-drill-the-cluster-does-not-have-all-that-was-acknowledged = после учений { $drill } в кластере нет части подтверждённых действий
count-nodes-of-site-had-applied-an-entry-where-the-log-has-another-one-or-none = узлы города { $site } ({ $count }) применили запись, на месте которой в журнале другая или никакой
this-must-not-happen-keep-the-folders-and-journals-of-these-nodes-and-report-it-with-quorumcall-drill-show-drill = такого быть не должно: сохраните папки и журналы этих узлов и сообщите об этом, приложив отчёт `quorumcall drill show { $drill }`

# The report of a drill.
Drill-drill-loss-of-site = # Учения { $drill }: потеря города { $site }
Objective-objective = - Цель: { $objective }
Objective-none-was-said = - Цель: не указана
Scope-city-site-nodes-nodes-for-planned = - Объём: город { $site }, узлы { $nodes }, на { $planned }
no-reason-was-given = причина не указана
Run-by-who-reason = - Провёл: { $who } ({ $reason })
Would-be-aborted-when = - Прервались бы: { $when }
State-state = - Состояние: { $state }
Aborted-after-after-by-by-why = - **Прервано** через { $after }, { $by }: { $why }
Times = ## Время
what-when-after-the-fault-goal-verdict = | что | когда | после сбоя | цель | вывод |
MISSED = НЕ ДОСТИГНУТА
met = достигнута
met-for-profiles = достигнута для { $profiles }
Recovery = ## Восстановление
Seen-by-clients-nothing-was-committed-for-still-at-the-longest-to-0-1-s-from-from = - Для клиентов: дольше всего ничего не записывалось { $still } (с точностью до 0,1 с), с { $from }
Nobody-could-be-heard-for-gap-before-the-new-leader = - Без лидера: { $gap }, до появления нового
Seen-by-this-terminal-no-node-of-another-city-answered-for-silent-at-the-longest = - С этого терминала: узлы других городов дольше всего не отвечали { $silent }
Seen-by-this-terminal-it-did-not-watch = - С этого терминала: он не следил
Seen-by-this-terminal-it-watched-from-from-to-to-after-the-fault-and-no-node-answered-it-for-silent-at-the-longest = - С этого терминала: он следил от { $from } до { $to } после сбоя; дольше всего ни один узел не отвечал { $silent }
For-how-long-from-10s-to-1h-Without-an-answer-for-2m = На сколько, от 10s до 1h? Без ответа — на 2m:
What-should-the-drill-show-Its-report-begins-with-that = Что должны показать учения? С этого начинается отчёт:
Acknowledged-operations-lost-lost = - Потеряно подтверждённых действий: { $lost }
Work-that-moved = ## Работа, которая перешла
Offers-taken-back-offers = - Отозвано предложений: { $offers }
Contacts-without-their-front-end-stranded-of-which-came-back-resumed = - Обращений без шлюза: { $stranded }, из них вернулось: { $resumed }
Conversations-without-agent-or-front-end-orphaned = - Разговоров без оператора или шлюза: { $orphaned }
Agents-unreachable-agents-log-ins-in-other-cities-meanwhile-elsewhere = - Операторов без связи: { $agents }, входов в других городах за это время: { $elsewhere }
Service = ## Обслуживание
offered-answered-in-target-abandoned-service-level-longest-wait = | | поступило | ответили | вовремя | не дождались | уровень сервиса | самое долгое ожидание |
drill-before = до
drill-during = во время
drill-after = после
Deviations = ## Отклонения
when-another-voter-or-city-does-not-answer = если не ответит ещё один узел с голосом или город
when-somebody-waits-for-longer-than-wait = если кто-то будет ждать дольше { $wait }
when-fewer-than-level-are-answered-in-target = если вовремя будут отвечать меньше чем на { $level } %
another-leader-node-node-site = другой лидер: узел { $node } ({ $site })
another-leader-none-the-lead-was-elsewhere = другой лидер: не понадобился, лидер был в другом городе
first-offer-elsewhere-of-what-agents-there-had-contact = первое предложение в другом городе из обращений здешних операторов: { $contact }
first-offer-elsewhere-of-what-agents-there-had = первое предложение в другом городе из обращений здешних операторов
drill-fault = сбой
not-heard-of = молчит
detected-lost = признан потерянным
failure-over = сбой закончен
drill-back = снова на связи
full-return-in-service = полностью вернулся: в работе
account-closed = отчёт закрыт
node-node-verdict = узел { $node }: { $verdict }
same = та же
different = другая
entry-at-the-fault-in-the-cluster-s-log-logs = запись на момент сбоя в журнале кластера: { $logs }
AT-LEAST-least = НЕ МЕНЬШЕ { $least }

# Islands: cities that are cut off and serve their own callers.
island = остров
ISLAND-site = ОСТРОВ { $site }
ISLAND-of-site-since-time-progress = ОСТРОВ { $site } с { $time }: { $progress }
ONLY-site = ТОЛЬКО { $site }
ONLY-site-it-is-cut-off-and-serves-its-own-callers-alone = ТОЛЬКО { $site }: город отрезан и сам обслуживает своих клиентов
site-is-no-island-any-more-progress = { $site } уже не остров: { $progress }
count-calls = { $count ->
    [one] { $count } звонок
    [few] { $count } звонка
   *[other] { $count } звонков
}
count-to-hand-back = передать ещё { $count }
handed-back-calls-calls = { $calls ->
    [one] передан { $calls } звонок
    [few] передано { $calls } звонка
   *[other] передано { $calls } звонков
}
there-are-several-islands = островов несколько
name-the-node-of-one-quorumcall-cluster-status-shows-them = назовите узел одного из них: их показывает `quorumcall cluster status`
no-node-says-whether-it-is-cut-off = ни один узел не говорит, отрезан ли он
none-answers-or-their-programs-are-of-an-earlier-release = ни один не отвечает, или их программы — из предыдущего выпуска
name-a-node-of-the-city-with-endpoint = назовите узел этого города: --endpoint
node-runs-no-island = { $node }: острова здесь нет
node-hears-a-majority-the-cluster-serves-its-city = { $node } слышит большинство: его город обслуживает кластер
node-has-heard-no-majority-for-time = { $node } не слышит большинства уже { $time }
node-has-heard-no-majority-since-it-was-started = { $node } не слышал большинства с тех пор, как его запустили
Let-site-serve-its-own-callers = Пусть { $site } сам обслуживает своих клиентов?
forbid-its-island = запретить его остров
plan-site-serves-nobody-alone = план: { $site } никого не обслуживает сам
an-island-has-begun-and-may-serve = остров начался и, возможно, обслуживает клиентов
end-its-island = закончить его остров
who-waits-there-keeps-the-place-and-agents-who-work-there-get-the-calls = кто там ждёт, сохраняет место, а звонки получают операторы, которые там работают
nothing-else-is-done-there-no-e-mails-chats-callbacks-configuration = больше там ничего не делают: ни писем, ни чатов, ни обратных звонков, ни настроек
the-cluster-gets-all-of-it-when-the-city-hears-the-others-again = когда город снова услышит остальных, кластер получит всё, что он сделал
its-gateways-would-not-begin-it-now-why = его шлюзы сейчас не начали бы: { $why }
the-cluster-gets-all-that-it-did-alone-and-serves-the-city-again = кластер получит всё, что город делал сам, и снова его обслуживает
NOBODY-SERVES-ITS-CALLERS-until-it-hears-a-majority-then-the-cluster-gets-all-of-it = НИКТО НЕ ОБСЛУЖИВАЕТ ЕГО КЛИЕНТОВ, пока он не услышит большинство; тогда кластер получит всё
conversations-go-on = разговоры продолжаются
plan-site-serves-its-own-callers-by-node-node = план: { $site } сам обслуживает своих клиентов, узел { $node }
plan-end-the-island-of-site = план: закончить остров { $site }
quorumcall-cluster-status-shows-the-current-state = текущее состояние показывает `quorumcall cluster status`

# Drills in which a city is cut off, and not lost.
cut-it-off-for-the-drill = отрезать его для учений
plan-drill-cut-site-off-for-time = план: учения: отрезать { $site } на { $time }
it-serves-its-own-callers-alone-and-then-hands-them-back = он сам обслуживает своих клиентов, а потом их передаёт
site-serves-its-own-callers-after-time-without-the-others = { $site } сам обслуживает своих клиентов после { $time } без других городов
site-serves-its-own-callers-only-after-time-when-the-drill-is-over = { $site } сам обслуживает своих клиентов лишь после { $time }, когда учения уже закончатся
site-would-serve-nobody-island-is-not-set-for-it = { $site } никого не обслуживал бы: для него не задано `island`
What-site-did-alone = ## Что { $site } делал сам
It-served-its-own-callers-from-from-after-the-fault-on = - Сам обслуживал своих клиентов с { $from } после сбоя
It-has-handed-back-calls-calls-so-far = - Пока передал звонков: { $calls }
Of-these-live-went-on-in-the-cluster = - Из них в кластере продолжились: { $live }
It-has-handed-back-nothing = - Ничего не передал
Parted-from-their-agent-or-front-end-for-good-parted = - Окончательно лишились оператора или шлюза: { $parted }
