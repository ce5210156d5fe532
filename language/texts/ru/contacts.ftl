# Contacts, customers, recordings, alarms, the audit trail.

# Lists of contacts.

ORPHANED = СВЯЗЬ ПОТЕРЯНА
shown-of-count-contacts-more-with-skip-skip = { $count ->
    [one] { $shown } из { $count } обращения; дальше — с --skip { $skip }
   *[other] { $shown } из { $count } обращений; дальше — с --skip { $skip }
}

# One contact, a fact a line.

channel-priority-priority = { $channel }, приоритет { $priority }
when-at-site = { $when }, город { $site }
agent-at-site-offered-when-token-token = { $agent } ({ $site }), предложено { $when } (токен { $token })
ahead-of-it = впереди
failed-offers = неудачные предложения
talk-hold-wrap-up = разговор, удержание, итог
by-agent-at-site-after-waited = { $agent } ({ $site }), через { $waited }
by-agent-after-waited = { $agent }, через { $waited }
somebody = кто-то
notes = заметки
recording = запись разговора
consultation-for = консультация по
attribute-name = атрибут { $name }
after-duration = через { $duration }
customer-s-opinion = оценка клиента
score-of-100 = { $score } из 100
passed-on-to = передано на
noted-later = итог добавлен позже
nothing-is-known-of-contact = о { $contact } ничего не известно
it-is-not-live-and-the-node-that-answered-keeps-no-record-of-it = такого обращения сейчас нет, а у ответившего узла нет записи о нём
check-the-id = проверьте идентификатор

# What happened to a contact, after the time since its arrival.

waits-in-queue = ждёт в очереди { $queue }
goes-to-queue-why = переходит в очередь { $queue }: { $why }
passed-on-to-queue = передано в очередь { $queue }
offered-to-agent-at-site = предложено: { $agent } ({ $site })
comes-to-nothing-why = безрезультатно: { $why }
a-colleague-is-asked-consult = консультация с коллегой: { $consult }
the-colleague-talks-with-the-customer-too-consult = коллега присоединяется к разговору с клиентом: { $consult }
agent-has-wrapped-up = итог готов: { $agent }
agent-still-wraps-up-reports-count-all-of-it = итог ещё не готов: { $agent }; в отчётах учтено всё его время
and-count-more-moments = { $count ->
    [one] и ещё { $count } событие
    [few] и ещё { $count } события
   *[other] и ещё { $count } событий
}
is-to-be-called-back-why = нужно перезвонить: { $why }
off-hold = снято с удержания
the-customer-ended-the-conversation = клиент завершил разговор
the-agent-ended-the-conversation = оператор завершил разговор
the-call-back-is-put-off = обратный звонок отложен
its-front-end-is-gone = шлюз пропал
its-front-end-is-back = шлюз вернулся
agent-or-front-end-are-gone = потеряна связь с оператором или шлюзом
they-are-back = связь восстановлена
the-agent-wraps-up = оператор подводит итог
it-is-time-to-call-back = пора перезвонить
something-that-this-program-does-not-know = событие, которого эта программа не знает

# Why it went to another queue, or is to be called back.

the-customer-asked-for-it = по просьбе клиента
the-queue-was-closed = очередь была закрыта
the-queue-was-full = очередь была заполнена
it-waited-too-long = ждало слишком долго
a-supervisor-moved-it = перевёл супервизор
the-queue-was-deleted = очередь удалена
its-site-is-being-drained = город выводят из работы
for-a-reason-that-this-program-does-not-know = причина этой программе неизвестна

# Why a contact is where it is.

contact-contact-stage-in-queue = обращение { $contact } (очередь { $queue }): { $stage }
channel-priority-priority-at-site-by-ingress = { $channel }, приоритет { $priority }, город { $site }, шлюз { $ingress }
arrived-when = поступило { $when }
its-place-is-by-its-arrival = место в очереди — по времени поступления
its-place-is-as-if-it-had-arrived-duration-earlier = место в очереди — как будто поступило на { $duration } раньше
its-place-is-before-all-without-strict-priority = место в очереди — перед всеми без строгого приоритета
nobody-waits-in-an-earlier-place = впереди никого нет
count-contacts-wait-in-an-earlier-place = { $count ->
    [one] впереди { $count } обращение
    [few] впереди { $count } обращения
   *[other] впереди { $count } обращений
}
its-agent-or-ingress-is-GONE-in-the-middle-of-the-conversation = посреди разговора ПОТЕРЯНА СВЯЗЬ с оператором или шлюзом
in-this-queue-for-waited-in-step-step = в этой очереди { $waited }, шаг { $step }
in-this-queue-for-waited-in-step-step-of-steps = в этой очереди { $waited }, шаг { $step } из { $steps }
with-agent-at-site-offered-when-token-token = у оператора { $agent } ({ $site }), предложено { $when } (токен { $token })
because-reason = причина: { $reason }
why-no-agent-has-it-of-agents = почему его никто не взял (всего { $agents })
no-agent-is-excluded = ни один оператор не исключён
offers-that-failed = неудачные предложения
agent-end-after-duration = { $agent }: { $end }, через { $duration }
not-offered-it-again-for-another-duration = ещё { $duration } не получит его снова
contact-cannot-be-explained = объяснить { $contact } невозможно
check-the-id-with-linearizable-the-node-catches-up-before-it-answers = проверьте идентификатор; с --linearizable узел сначала получит все изменения, а потом ответит
contact-contact-closed = обращение { $contact } закрыто
contact-contact-closed-outcome-when = обращение { $contact } закрыто: { $outcome }, { $when }

# What happens next to a contact: below this title, after a time or without one.

next = дальше
its-time-comes-and-it-begins-to-wait = придёт его время, и оно встанет в очередь
it-goes-back-to-its-place-if-agent-has-not-answered = вернётся на своё место в очереди, если { $agent } не ответит
the-agent-answers-or-declines-or-it-goes-back-to-its-place = оператор ответит или откажется, иначе оно вернётся на своё место в очереди
the-front-end-connects-the-two-or-it-goes-back-to-its-place = шлюз соединит клиента с оператором, иначе обращение вернётся на своё место в очереди
the-agent-or-the-customer-ends-it = разговор завершит оператор или клиент
the-agent-finishes-or-wrap-up-runs-out = оператор закончит итог, или выйдет время на него
its-front-end-comes-back-and-it-keeps-its-place-or-the-place-is-given-up = если шлюз вернётся вовремя, место в очереди сохранится, иначе — пропадёт
an-agent-becomes-free-or-the-customer-leaves = освободится оператор, или клиент не дождётся
agents-of-other-sites-may-take-it-too = его смогут взять и операторы других городов
agent-may-be-offered-it-again = его снова можно будет предложить: { $agent }
it-waits-no-longer-for-one-agent-alone = больше не будет ждать одного определённого оператора
it-reaches-step-step-agents = перейдёт на шаг { $step }: { $agents }

# Who may take it in a step.

skills-skills = навыки { $skills }
agents-of-sites = операторы из { $sites }
also-agents-who-serve-queues = также операторы, которые обслуживают { $queues }
duration-ahead-in-the-queue = на { $duration } вперёд в очереди
any-agent-of-the-queue = любой оператор очереди

# A contact is moved to another queue, or removed.

move-contact-to-queue = перевести { $contact } в очередь { $queue }
remove-contact = удалить { $contact } из очереди
Move-contact-to-to = Перевести { $contact } в очередь { $to }?
Turn-contact-away = Удалить { $contact } из очереди?
channel-stage-in-queue-at-site = { $channel }, { $stage }, очередь { $queue }, город { $site }
queue-takes-its-kind-channel = очередь { $queue } принимает такие обращения: { $channel }
queue-does-not-take-its-kind-channel = очередь { $queue } не принимает такие обращения: { $channel }
it-is-in-queue = сейчас оно в очереди { $queue }
nobody-has-answered-it-it-is-stage = на него ещё не ответили: { $stage }
somebody-has-answered-it-it-is-stage = на него уже ответили: { $stage }
waits-in-queue-with-its-own-arrival = будет ждать в очереди { $queue }, время поступления не изменится
its-steps-begin-anew = шаги очереди начнутся сначала
waiting-there-waiting-free-agents-free = там ждут: { $waiting }, свободных операторов: { $free }
the-queue-is-CLOSED-now-it-waits-there-anyway = очередь сейчас ЗАКРЫТА, но оно будет там ждать
the-queue-is-CLOSED-now-the-customer-is-called-back-when-it-opens = очередь сейчас ЗАКРЫТА: клиенту перезвонят, когда она откроется
the-queue-is-CLOSED-now-and-sends-it-there = очередь сейчас ЗАКРЫТА и передаёт его туда
the-queue-is-closed-and-turns-such-contacts-away = очередь закрыта и отказывает таким обращениям
it-would-be-REFUSED-now-why = сейчас в этом БЫЛО БЫ ОТКАЗАНО: { $why }
no-node-can-tell-now-what-follows = ни один узел сейчас не может сказать, что будет дальше
an-agent-is-offered-it-at-once = его сразу предложат оператору
the-offer-to-agent-is-taken-back = предложение для { $agent } будет отозвано
the-customer-is-TURNED-AWAY-and-loses-the-place = клиент ПОЛУЧИТ ОТКАЗ и потеряет место в очереди
this-cannot-be-undone = отменить это невозможно
nothing-can-be-done-with-contact = с { $contact } уже ничего не сделать
it-is-over = обращение уже закрыто
quorumcall-contact-show-contact-shows-what-became-of-it = `quorumcall contact show { $contact }` покажет, чем оно закончилось

# A customer is erased.

erase-customer = стереть записи о { $customer }
Erase-customer-contacts-contacts-recordings-of-them-recorded = Стереть записи о { $customer }: обращений — { $contacts }, с записью разговора — { $recordings }
this-CANNOT-BE-UNDONE = ОТМЕНИТЬ ЭТО НЕВОЗМОЖНО
NOTHING-IS-RECORDED-under-this-name-write-a-number-with-and-its-country-code-and-an-id-as-the-front-end-does = НИЧЕГО НЕ ЗАПИСАНО под этим именем: пишите номер с + и кодом страны, а id — так, как это делает шлюз
NOTHING-IS-RECORDED-under-this-name-perhaps-you-mean-numbers = НИЧЕГО НЕ ЗАПИСАНО под этим именем: возможно, вы имели в виду { $numbers }
nobody-was-erased = ничего не стёрто
write-the-number-with-and-its-country-code = напишите номер с + и кодом страны
reports-keep-their-numbers-without-these-contacts-behind-them = цифры в отчётах останутся, а самих обращений за ними уже не будет
some-records-are-missing-or-damaged-if-no-node-has-them-recordings-that-only-they-name-are-KEPT-and-so-are-damaged-files = части записей нет или они повреждены: если их нет ни на одном узле, записи разговоров, известные только из них, ОСТАНУТСЯ, как и повреждённые файлы
callbacks-that-are-not-made-contacts = обратные звонки, которых не будет: { $contacts }
contacts-that-go-on-and-will-be-recorded-without-the-customer-contacts = обращения, которые продолжаются и попадут в записи без данных клиента: { $contacts }
backups-still-have-them-quorumcall-customer-erased-lists-whom-a-restore-is-to-leave-out = в резервных копиях записи останутся: `quorumcall customer erased` показывает, кого не восстанавливать
erase-them = стереть эти записи
file-lists-all-who-were-erased-a-restore-asks-for-it = { $file } содержит список всех, чьи записи стёрты; его запросит восстановление
keep-what-quorumcall-customer-erased-prints-outside-the-cluster-a-restore-asks-for-it = сохраните вывод `quorumcall customer erased` вне кластера: его запросит восстановление
the-customer-is-erased-write-what-quorumcall-customer-erased-prints-into-a-file-outside-the-cluster = записи о клиенте стёрты: сохраните вывод `quorumcall customer erased` в файле вне кластера

# The proof that a customer was erased.

customer-was-not-erased = записи о { $customer } не стирали
no-erased-customer-has-this-number-or-id = ни одно стирание не касается этого номера или идентификатора
write-it-as-the-front-end-does-quorumcall-customer-show-customer-lists-what-is-recorded = пишите его так, как это делает шлюз; `quorumcall customer show { $customer }` покажет, что записано
erased = стёрто
reason = причина
in-the-audit-trail = в журнале действий
yes-the-audit-trail-of-that-time-is-deleted = да; журнал действий за то время уже удалён

# The recording of a contact is played to a phone.

phone-rings-and-plays-the-recording-of-contact = { $phone } звонит: там прозвучит запись разговора { $contact }
phone-at-site-rings-and-plays-the-recording-of-contact = { $phone } ({ $site }) звонит: там прозвучит запись разговора { $contact }

# Alarms. What was done with one is one of the three words.

alarm-is-done = { $alarm }: { $done }
whether-alarm-is-done = действительно ли { $alarm } { $done }
acknowledged = подтверждено
shelved = отложено
unshelved = больше не отложено
CRITICAL = КРИТИЧНАЯ
for-left = ещё { $left }

# The audit trail.

REFUSED-code = ОТКАЗ { $code }
no-acts = действий не было

# What is wrong with the answer of a node: it …

has-a-hash-that-is-none = содержит неверный хеш
lists-an-act-without-saying-which = содержит действие, но не указывает, какое именно
