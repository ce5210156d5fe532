# Agents and queues.

# What agents do. These stand in narrow columns.


# How far an agent is with a contact.


# After what an agent does: “talking, then not ready: lunch, by phone 201 at kyiv”.

then-not-ready-why = потом не готов: { $why }
by-phone-phone-at-site = с телефона { $phone } ({ $site })

# `agent list` and `agent show`.

no-agents = нет операторов
no-contacts = нет обращений
shown-of-total-agents-more-with-after-next = показано операторов: { $shown } из { $total }; дальше — с --after { $next }
at-site-on-node-node = { $site }, узел { $node }
teams = команды
home-site = свой город
until-until-counts-for-site-meanwhile = до { $until }; в отчётах пока { $site }
phone-at-site = { $phone }, { $site }
phone-at-site-and-no-desktop = { $phone }, { $site }; работает только с телефона
closed-media = закрытые каналы
let-ring-today = без ответа сегодня
declined-today = отклонено сегодня
called-today = исходящих сегодня
configuration-as-centre-toml-has-it = настройки, как в centre.toml

# `agent history`.

Lists-the-states-of-an-agent-one-by-one-ready-or-not-why-for-how-long-and-who-set-each = Показывает состояния оператора одно за другим: готов или нет, почему, как долго и кто изменил состояние
SET-BY = КТО ИЗМЕНИЛ
duration-so-far = пока { $duration }
the-agent-was-not-logged-in = оператор не был в системе

# `agent listen`.

phone-at-site-rings-to-listen-in-contact-of-agent = телефон { $phone } ({ $site }) звонит: с него слышен разговор { $contact } оператора { $agent }
phone-at-site-rings-to-whisper-in-contact-of-agent = телефон { $phone } ({ $site }) звонит: с него можно подсказывать оператору { $agent } в разговоре { $contact }
phone-at-site-rings-to-barge-in-contact-of-agent = телефон { $phone } ({ $site }) звонит: с него можно вступить в разговор { $contact } оператора { $agent }
whether-the-phone-rings = звонит ли телефон
no-phone-rings = телефон не звонит
agent-is-in-no-conversation = { $agent } сейчас ни с кем не разговаривает
agent-is-not-in-conversation-with-contact-but-with-others = { $agent } разговаривает не с { $contact }, а с { $others }
agent-is-in-count-conversations-contacts = { $agent } ведёт несколько разговоров ({ $count }): { $contacts }
name-one-with-contact-quorumcall-agent-show-lists-them = укажите разговор через --contact; список показывает `quorumcall agent show`

# `agent ready`, `not-ready`, `log-out` and `end-move`.

Make-count-agents-ready = { $count ->
    [one] Перевести { $count } оператора в состояние «готов»?
   *[other] Перевести { $count } операторов в состояние «готов»?
}
Make-count-agents-not-ready = { $count ->
    [one] Перевести { $count } оператора в состояние «не готов»?
   *[other] Перевести { $count } операторов в состояние «не готов»?
}
Log-out-count-agents = { $count ->
    [one] Вывести из системы { $count } оператора?
   *[other] Вывести из системы { $count } операторов?
}
Log-out-count-agents-talking-IN-CONVERSATION = { $count ->
    [one] Вывести из системы { $count } оператора (РАЗГОВАРИВАЮТ СЕЙЧАС: { $talking })?
   *[other] Вывести из системы { $count } операторов (РАЗГОВАРИВАЮТ СЕЙЧАС: { $talking })?
}
Move-count-agents-back = { $count ->
    [one] Вернуть { $count } оператора к своим очередям?
   *[other] Вернуть { $count } операторов к своим очередям?
}
no-agent-matches = нет таких операторов
not-ready-once-free = не готов, как только освободится
offline-count-conversations-go-on-WITHOUT-THE-AGENT = { $count ->
    [one] не в системе; { $count } разговор продолжится БЕЗ ОПЕРАТОРА
    [few] не в системе; { $count } разговора продолжатся БЕЗ ОПЕРАТОРА
   *[other] не в системе; { $count } разговоров продолжатся БЕЗ ОПЕРАТОРА
}
serves-queues = обслуживает { $queues }

# After the name of an agent: “olha is not logged in”.

is-not-logged-in = не в системе
has-lost-the-session-and-is-as-before-when-it-is-back = без связи; как только она восстановится, всё будет как раньше

# What was done, and what was not: “anna was not made ready”.

made-ready = переведён в состояние «готов»
made-not-ready = переведён в состояние «не готов»
logged-out = выведен из системы
moved-back = возвращён к своим очередям
nobody-was-made-ready = никто не переведён в состояние «готов»
nobody-was-made-not-ready = никто не переведён в состояние «не готов»
nobody-was-logged-out = никто не выведен из системы
nobody-was-moved-back = никто не возвращён к своим очередям
leave-this-agent-out-quorumcall-agent-list-shows-who-is-there = не указывайте этого оператора; кто на месте, показывает `quorumcall agent list`
agent-has-begun-a-conversation-since-the-plan-was-made = { $agent } уже разговаривает: разговор начался после составления плана
look-again-then-decide = посмотрите ещё раз, тогда решайте
count-agents-match-and-at-most-max-are-changed-at-once = подходит операторов: { $count }, а за раз можно изменить не больше { $max }
narrow-the-filter-and-do-it-in-parts = сузьте фильтр и сделайте это по частям

# `agent move`. The span is “for good” or “for 1h”.

for-good = навсегда
Move-count-agents-to-queues-span = { $count ->
    [one] Перевести { $count } оператора в { $queues } { $span }?
   *[other] Перевести { $count } операторов в { $queues } { $span }?
}
Move-count-agents-to-queues-counted-for-site-span = { $count ->
    [one] Перевести { $count } оператора в { $queues } (в отчётах — в { $site }) { $span }?
   *[other] Перевести { $count } операторов в { $queues } (в отчётах — в { $site }) { $span }?
}
Move-count-agents-counted-for-site-span = { $count ->
    [one] Перевести { $count } оператора в отчётах в { $site } { $span }?
   *[other] Перевести { $count } операторов в отчётах в { $site } { $span }?
}
agent-is-moved-until-until-this-takes-its-place = { $agent }: уже есть перевод до { $until }; новый его заменит

# “3 agents move, counted for kyiv, back by themselves 2027-02-01 10:00:00Z, in 1h”, or “for good”.

count-agents-move = { $count ->
    [one] { $count } оператор переходит
    [few] { $count } оператора переходят
   *[other] { $count } операторов переходят
}
counted-for-site = в отчётах относятся к { $site }
back-by-themselves-until = автоматический возврат { $until }
nobody-was-moved = никто не переведён
agent-does-not-serve-queue-so-that-there-is-nothing-to-replace = { $agent } не обслуживает { $queue }, так что заменять нечего
leave-from-out-to-replace-all-that-they-serve-or-leave-this-agent-out = уберите --from, чтобы заменить все очереди, или не указывайте этого оператора

# What is not there.

there-is-no-queue-queue = очереди { $queue } нет
the-cluster-has-no-queue-with-this-id = в кластере нет очереди с таким id
the-centre-has-no-queue-with-this-id = в контакт-центре нет очереди с таким id
quorumcall-queue-list-shows-what-there-is = какие очереди есть, показывает `quorumcall queue list`
quorumcall-queue-list-shows-the-queues = очереди показывает `quorumcall queue list`

# `queue list` and `queue show`.

no-queues = нет очередей
closed-at-once = закрыта вручную
closed-at-once-until-until = закрыта вручную до { $until }
oldest-wait = ждут дольше всех
nobody-waits = никто не ждёт
waiting-and-nobody-is-there-for-count = { $waiting }; принять некому: { $count }
expected-wait = прогноз ожидания
head-by-the-head-of-the-line-length-by-the-length = { $head } по первому в очереди, { $length } по длине очереди
before-an-agent = предлагаются операторам
with-an-agent = у операторов
share-within-time = { $share } % за { $time }
offered-of-those-offered-answered-of-those-answered = { $offered } от всех, { $answered } от тех, кому ответили
abandoned-today = не дождались сегодня
abandoned-of-them-short-at-once = { $abandoned }, из них сразу { $short }
speed-of-answer = скорость ответа
handling-time = время обработки
time-on-average = в среднем { $time }

# `queue close` and `queue reopen`. The plan is “close billing”.

queue-queue = очередь { $queue }
close-queue = закрыть { $queue }
reopen-queue = снова открыть { $queue }
Close-queue-until-until = Закрыть { $queue } до { $until }?
Reopen-queue = Снова открыть { $queue }?
turn-away-those-who-wait = отказать тем, кто ждёт
waiting-the-longest-for-time = { $waiting }, дольше всех — { $time }
it-would-open-again-until = следующее открытие: { $until }
it-is-closed-until-until = она закрыта до { $until }
nobody-has-closed-it-its-opening-hours-say-when-it-is-open = её никто не закрывал: когда она открыта, определяют часы работы
takes-contacts-again-as-its-opening-hours-say = снова будет принимать обращения по графику работы
queue-is-closed-until-time-newcomers = { $queue } закрыта до { $time }: { $newcomers }
closed-until-time = закрыта до: { $time }
new-contacts-wait-in-queue-while-that-queue-accepts-them = новые обращения будут ждать в очереди { $queue }, пока она их принимает
takes-contacts-again = снова принимает обращения
what-for-now = пока что { $what }
new-callers-are-called-back-in-their-order = новым клиентам перезвонят по очереди
new-contacts-are-TURNED-AWAY = новым обращениям БУДЕТ ОТКАЗАНО
count-contacts-wait-and-keep-their-places = { $count ->
    [one] { $count } обращение ждёт и сохранит своё место
    [few] { $count } обращения ждут и сохранят свои места
   *[other] { $count } обращений ждут и сохранят свои места
}
count-contacts-are-offered-to-agents-at-once = { $count ->
    [one] { $count } обращение сразу предложат оператору
    [few] { $count } обращения сразу предложат операторам
   *[other] { $count } обращений сразу предложат операторам
}
count-contacts-are-TURNED-AWAY = { $count ->
    [one] { $count } обращение ПОЛУЧИТ ОТКАЗ
    [few] { $count } обращения ПОЛУЧАТ ОТКАЗ
   *[other] { $count } обращений ПОЛУЧАТ ОТКАЗ
}
agents-keep-the-contacts-that-they-have = обращения, которые уже у операторов, останутся у них
the-closure-until-time-is-over-then = прежнее закрытие перестанет действовать (должно было длиться до: { $time })

# What is wrong with a node's answer: “it has an agent without a name”.

does-not-describe-the-agent = не описывает оператора
has-an-agent-without-a-name = содержит оператора без имени
has-an-agent-of-no-proper-name = содержит оператора с неправильным id
has-an-agent-with-queues-of-no-proper-name = содержит оператора с неправильными id очередей
has-a-site-of-no-name = содержит город с неправильным id
has-a-contact-of-no-proper-name = содержит обращение с неправильным id
has-a-conversation-of-an-agent-who-works-nowhere = содержит разговор оператора, который нигде не работает
has-a-configuration-that-this-program-does-not-know = содержит настройки, которых эта программа не знает
has-a-queue-without-a-name = содержит очередь без названия
