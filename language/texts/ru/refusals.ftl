# Why the contact centre refuses a command.

# What is asked for is not well formed.
malformed-what = неправильный запрос: { $what }
text-is-not-a-kind-id = { $kind ->
    [telephone-number] «{ $text }» — не номер телефона
    [language] «{ $text }» — не код языка
    [key] «{ $text }» — не код: нужно от 1 до 4 цифр
   *[other] «{ $text }» не годится как идентификатор
}
text-must-have-1-to-200-bytes-and-no-control-characters-text = текст должен занимать от 1 до 200 байт и не содержать управляющих символов: «{ $text }»
text-is-not-host-port = «{ $text }» — не host:port
attributes-refused-what = атрибуты не приняты: { $what }
what-is-value-must-be-min-to-max = { $what }: { $value }, а нужно от { $min } до { $max }
kind-text-is-named-twice = { $kind ->
    [skill] навык { $text } назван дважды
    [queue] очередь { $text } названа дважды
    [site] город { $text } назван дважды
    [team] команда { $text } названа дважды
    [language] язык { $text } назван дважды
    [group] группа { $text } названа дважды
    [attribute] атрибут { $text } назван дважды
   *[other] { $text } названо дважды
}
name-is-reserved-names-that-start-with-node-belong-to-nodes = имя { $name } занято: всё, что начинается с node-, принадлежит узлам
configuration-refused-what = настройки не приняты: { $what }
a-reason-is-needed = нужна причина

# Who may do it.
principal-may-not-do-this-it-takes-one-of-the-roles-roles = у { $principal } нет на это права; нужна одна из ролей: { $roles }
principal-may-not-act-for-owner = { $principal } не может действовать от имени { $owner }
this-is-beyond-the-teams-queues-and-cities-of-principal = это вне команд, очередей и городов, которыми ограничены права { $principal }
the-identity-of-principal-was-revoked = удостоверение { $principal } отозвано
no-admin-would-be-left-with-a-certificate-that-is-good-issue-one-to-another-admin-first = не останется ни одного администратора с действующим сертификатом; сначала выдайте сертификат другому
nothing-is-changed-why-To-change-something-for-a-while-say-elevate-15m-REASON-in-the-console = ничего не изменено: { $why }. Чтобы получить разрешение на изменения на время, напишите в консоли `:elevate 15m ПРИЧИНА`
this-console-only-looks = эта консоль только показывает
its-elevation-is-somebody-else-s = её разрешение на изменения принадлежит другому человеку
its-elevation-is-over = её разрешение на изменения закончилось
name-is-a-name-of-nodes-a-node-is-who-it-is-as-long-as-it-is-a-member-to-revoke-one-remove-it-with-node-remove = { $name } — имя узла, и оно действует, пока узел в кластере; чтобы отозвать его, уберите узел: `node remove`

# What does not exist, was changed, or is in use.
the-cluster-has-been-initialised = кластер уже создан
the-cluster-has-not-been-initialised = кластер ещё не создан
there-is-no-such-token-it-may-be-of-another-cluster-or-long-over = такого токена нет; возможно, он из другого кластера или давно недействителен
there-is-no-path-here = здесь нет { $path }
there-is-no-kind-id = { $kind ->
    [queue] очереди { $id } нет
    [agent] оператора { $id } нет
    [site] города { $id } нет
    [skill] навыка { $id } нет
    [calendar] календаря { $id } нет
    [principal] никого с именем { $id } нет
    [contact] обращения { $id } нет
    [live-contact] обращения { $id } нет среди незавершённых
    [recording-of] записи разговора для обращения { $id } нет
    [colleague] коллеги { $id } нет
    [consultation] консультации { $id } нет
    [drill] учений { $id } не было
    [elevation] разрешения на изменения { $id } нет
    [alarm] тревоги { $id } нет
    [node] узла { $id } нет
    [token] токена { $id } нет
    [timetable] правил { $id } нет
    [SSH-key] ключа SSH { $id } нет
    [session] сеанса { $id } нет
    [invitation] такого приглашения нет: оно использовано или уже не действует
    [word-of-the-OpenID-provider-for] нет подтверждения от провайдера OpenID для { $id }
    [password-of] у { $id } нет пароля
    [certificate] сертификата { $id } нет
    [ingress] шлюза { $id } нет
    [break] перерыва { $id } нет
    [disposition] итога { $id } нет
    [island] отрезанного города здесь нет
    [webhook] вебхука { $id } нет
    [sender] { $id } больше не отправляет события этого вебхука
   *[other] нет: { $kind } { $id }
}
id-is-at-revision-actual-not-expected-look-again = { $id }: сейчас ревизия { $actual }, а не { $expected }; проверьте ещё раз
id-is-used-by-what = { $id } ещё используется: { $what }
agent-agent = оператор { $agent }
contact-contact = обращение { $contact }
principal-principal = имя { $principal }
count-contacts = { $count ->
    [one] { $count } обращение
    [few] { $count } обращения
   *[other] { $count } обращений
}
calls-that-site-may-be-serving-alone = звонки, которые { $site }, возможно, обслуживает самостоятельно
no-more-than-max-what = { $what }: не больше { $max }

# Contacts, queues, agents and cities.
contact-id-contact-is-another-contact-s = идентификатор { $contact } у другого обращения
queue-queue-does-not-take-this-channel = очередь { $queue } не принимает обращений по этому каналу
queue-queue-is-closed = очередь { $queue } закрыта
no-connector-of-site-is-connected-with-the-cluster = в { $site } ни один коннектор не связан с кластером
neither-the-contact-nor-its-ingress-names-a-site = ни обращение, ни его шлюз не указывает города
contact-contact-the-offer-is-over-the-contact-state = предложение обращения { $contact } уже недействительно: оно { $state }
waits = ждёт
is-with-an-agent-under-another-token = у оператора по другому предложению
is-closed = закрыто
contact-contact-is-state = обращение { $contact } сейчас не в том состоянии: { $state }
no-customer-s-call = это не звонок клиента
the-session-of-agent-is-over = сеанс { $agent } закончился
agent-still-has-contacts = у { $agent } ещё есть обращения
the-customer-is-on-the-line-already-in-contact-contact = клиент уже на линии, в обращении { $contact }
contact-contact-is-over-If-this-repeats-a-request-all-is-done-if-the-customer-wants-something-again-put-that-in-under-another-id = обращение { $contact } закончено. Если это повтор запроса, всё сделано; если клиент снова чего-то хочет, создайте для этого обращение с другим id
phone-does-not-ring-why = { $phone } не звонит: { $why }
phone-does-not-ring-it-is-off-or-no-line-leads-to-it = { $phone } не звонит: телефон выключен, или к нему нет линии
phone-does-not-ring-it-is-in-a-call = { $phone } не звонит: телефон занят разговором
it-is-in-a-call = телефон занят разговором
it-is-off-or-no-line-leads-to-it = телефон выключен, или к нему нет линии
site-site-is-state = состояние города { $site }: { $state }

# The cluster, its rules and its time.
the-cluster-is-at-version-now-it-can-be-raised-to-next-not-to-to = у кластера версия { $now }; поднять её можно до { $next }, а не до { $to }
this-needs-version-needs-of-the-rules-and-the-cluster-goes-by-version-now-finish-the-upgrade-quorumcall-cluster-finalize-upgrade = для этого нужна версия правил { $needs }, а кластер работает по версии { $now }; завершите обновление: `quorumcall cluster finalize-upgrade`
the-leader-stays-why = лидер остаётся: { $why }
log-time-never-goes-back = время журнала никогда не идёт назад
this-cluster-was-not-initialised-for-replay-its-leader-owns-log-time = этот кластер создан не для воспроизведений; время журнала ведёт его лидер
a-command-that-moves-time-must-lead-its-entry = команда, которая переводит время, должна быть первой в своей записи

# Tokens and members.
the-token-has-expired = срок действия токена истёк
the-token-has-been-used-node-node-joined-by-it = токен уже использован: по нему присоединился узел { $node }
the-token-has-been-revoked = токен отозван
there-is-a-token-with-this-secret-already = токен с таким секретом уже есть
node-node-has-this-address-retire-it-first-or-choose-another = этот адрес уже у узла { $node }; сначала уберите его или выберите другой
node-node-is-not-being-retired = узел { $node } не убирают
nobody-would-be-left-to-vote = не останется ни одного узла с голосом
count-nodes-would-vote-instead-of-now-say-that-fewer-will-do-if-that-is-meant = { $count ->
    [one] с голосом останется { $count } узел вместо { $now }; если так и задумано, подтвердите, что хватит меньшего числа
    [few] с голосом останутся { $count } узла вместо { $now }; если так и задумано, подтвердите, что хватит меньшего числа
   *[other] с голосом останется { $count } узлов вместо { $now }; если так и задумано, подтвердите, что хватит меньшего числа
}
node-node-takes-nobody-in-why = узел { $node } никого не принимает: { $why }
it-is-being-retired = его убирают
it-is-a-witness = он свидетель

# Drills.
drill-drill-goes-on-one-at-a-time = учения { $drill } ещё идут; двух сразу не бывает
the-failure-of-drill-drill-is-over-its-city-comes-back = сбой учений { $drill } уже закончился; город возвращается
a-drill-of-site-would-become-an-outage-why = учения в { $site } стали бы настоящей аварией: { $why }
its-clients-own-the-time-of-the-log-and-its-nodes-could-not-tell-when-it-is-over = время журнала ведут клиенты, и узлы не знали бы, когда учения закончатся
it-has-no-nodes-there-is-nothing-to-lose = узлов там нет, терять нечего
no-other-city-could-take-its-people-in = его операторов не примет ни один другой город
without-its-voters-there-is-no-majority = без его узлов с голосом нет большинства
too-few-voters-answer-elsewhere = в других городах отвечает слишком мало узлов с голосом
nobody-would-serve-its-callers-as-island-is-not-set-for-it = его клиентов никто не обслуживал бы, так как для него не задано `island`
a-drill-would-leave-more-work-than-hands-queue-queue = во время учений работы будет больше, чем осилят операторы: очередь { $queue }
site-is-cut-off-from-the-other-cities-and-only-serves-its-own-callers-ask-again-when-it-is-back = { $site } отрезан от других городов и обслуживает только своих клиентов: спросите ещё раз, когда он вернётся
site-is-no-longer-cut-off-ask-the-cluster = { $site } больше не отрезан: обратитесь к кластеру
part-next-is-the-next-that-the-island-hands-back = дальше город должен передать часть { $next }

# Requests that are too old, repeated or unreadable.
the-request-is-too-old-to-be-told-apart-from-a-repeat-look-up-what-is-true-and-ask-anew = запрос слишком старый, чтобы отличить его от повтора; проверьте, что есть сейчас, и повторите команду
the-request-is-issued-in-the-future-check-the-clock = запрос датирован будущим; проверьте часы
the-request-id-belongs-to-another-command = этот идентификатор запроса уже у другой команды
the-cluster-goes-by-version-version-of-the-rules-this-program-knows-version-known-install-the-newer-program = кластер работает по версии правил { $version }, а эта программа знает версию { $known }: установите более новую программу
snapshot-refused-what = снимок не принят: { $what }

# What is wrong with the configuration.
a-queue-takes-at-least-one-channel = очередь принимает обращения хотя бы по одному каналу
a-priority-is-listed-twice = приоритет указан дважды
a-queue-overflows-into-itself = очередь переполняется сама в себя
queues-overflow-in-a-circle = очереди переполняются по кругу
a-queue-cannot-succeed-itself = очередь не может заменить саму себя
the-first-step-starts-at-0 = первый шаг начинается с 0
steps-start-one-after-the-other = шаги начинаются один за другим
the-first-step-gives-no-head-start-priorities-do = первый шаг не даёт форы; её дают приоритеты
a-site-s-share-is-1-to-1-000-and-there-is-at-least-one = доля города — от 1 до 1000, и хотя бы у одного города есть доля
intervals-of-a-calendar-follow-each-other-without-overlap = промежутки календаря идут один за другим и не пересекаются
reporting-days-follow-each-other = отчётные дни идут один за другим
a-timetable-has-no-control-characters = в правилах календаря не может быть управляющих символов
counters-are-kept-for-at-least-as-long-as-contacts = счётчики хранят не меньше, чем обращения
a-URL-begins-with-https-and-the-name-of-a-server = URL начинается с https:// и имени сервера
what-agents-see-comes-over-https-or-from-their-own-machine = то, что видят операторы, поступает по https:// или с их собственного компьютера
plain-HTTP-is-for-addresses-in-private-networks-that-are-named = HTTP без шифрования — только для указанных адресов в частных сетях
a-URL-has-no-spaces-no-letters-beyond-ASCII-and-no-folders-of-dots = в URL нет пробелов, букв вне ASCII и папок из одних точек
braces-in-a-URL-hold-names-of-attributes-and-stand-behind-the-server = в фигурных скобках URL — имена атрибутов, и стоят они после сервера
a-break-belongs-to-no-queue = перерыв не относится ни к одной очереди
a-disposition-takes-no-time = у итога нет длительности
a-provider-is-asked-over-HTTPS-only = провайдера спрашивают только по HTTPS
a-group-has-some-of-the-roles-viewer-supervisor-operator-admin-and-listener = у группы есть какие-то из ролей viewer, supervisor, operator, admin и listener
the-roles-node-and-agent-come-with-membership-and-the-roster = роли узла и оператора появляются сами: из состава кластера и из списка операторов
the-last-admin-stays-admin = последний администратор остаётся администратором
admins-and-gateways-have-no-limits = права администраторов и шлюзов не ограничивают
programs-have-keys-not-passwords = у программ ключи, а не пароли
only-callbacks-can-be-scheduled = на потом можно отложить только обратный звонок
whoever-works-with-a-phone-alone-has-one = у кого из инструментов только телефон, у того он должен быть
the-agent-is-not-moved-for-a-while = оператор не переведён на время
a-new-webhook-needs-a-secret = новому вебхуку нужен секрет
a-webhook-s-secret-is-whsec-and-the-base64-of-24-to-64-bytes = секрет вебхука — это whsec_ и от 24 до 64 байт в base64

# What is wrong with the form of a request.
the-key-is-not-the-one-by-which-this-cluster-erases-customers = это не тот ключ, которым этот кластер стирает клиентов
the-key-is-of-another-kind = ключ не того типа
text-is-no-SSH-key-of-a-kind-that-is-safe = { $text } — не ключ SSH безопасного типа
name-is-missing = нет { $name }
name-is-missing-or-unknown-to-this-version = { $name } нет, или эта версия его не знает
the-request-is-missing-or-unknown-to-this-version = запроса нет, или эта версия его не знает
name-is-value-which-is-unknown-to-this-version = { $name }: { $value }, а эта версия такого не знает
notes-have-control-characters-other-than-line-breaks = в заметках есть управляющие символы, кроме переводов строки
more-than-4-096-bytes = больше 4096 байт
more-than-32-attributes = больше 32 атрибутов
an-attribute-has-more-than-a-name-and-a-value = в атрибуте есть ещё что-то, кроме имени и значения
a-country-code-has-1-to-3-digits-the-first-of-them-not-0 = код страны состоит из 1–3 цифр, и первая из них — не 0
area-codes-and-prefixes-of-telephone-numbers-have-at-most-5-digits = в кодах городов и префиксах телефонных номеров не больше 5 цифр
an-attribute-s-name-has-not-1-to-64-bytes = имя атрибута должно занимать от 1 до 64 байт
not-UTF-8 = не UTF-8
not-an-encoded-Attributes-message = не закодированное сообщение Attributes

# What is wrong with a snapshot.
item-item-what = элемент { $item }: { $what }
cut-short-it-ends-before-its-trailer = обрывается: конечного элемента нет
something-follows-the-trailer = после конечного элемента есть ещё что-то
the-state-read-has-another-hash-than-the-state-written = хеш прочитанного состояния не совпадает с записанным
format-version-version-this-program-knows-version-known = версия формата { $version }, а эта программа знает версию { $known }
a-snapshot-begins-with-its-header = снимок начинается с заголовка
out-of-order-or-there-twice = не на своём месте или дважды
the-checksum-is-not-that-of-the-bytes = контрольная сумма не совпадает

# What has a limit: “skills of an agent: no more than 40”.
skills-of-an-agent = навыки оператора
queues-of-an-agent = очереди оператора
teams-of-an-agent = команды оператора
teams-of-a-limit = команды в ограничении
queues-of-a-limit = очереди в ограничении
sites-of-a-limit = города в ограничении
skill-level = уровень навыка
grade = ранг
capacity = сколько обращений сразу
required-skills = нужные навыки
priority = приоритет
service-target = цель уровня сервиса
percent-of-a-service-level = уровень сервиса в процентах
length-max = длина очереди
steps-of-a-queue = шаги очереди
sites-of-a-step = города шага
extra-queues-of-a-step = дополнительные очереди шага
site-shares = доли городов
attempts-of-a-callback = попытки перезвонить
time-of-a-callback-from-now-ms = время до обратного звонка, мс
recordings-of-100-conversations = записи из 100 разговоров
ms-to-keep-recordings = срок хранения записей разговоров, мс
ms-to-keep-records = срок хранения записей, мс
ms-to-wait-for-a-CRM = ожидание CRM, мс
bytes-of-notes = длина заметок, байтов
bytes-of-a-URL = длина URL, байтов
addresses-of-a-CRM = адреса CRM
duration-in-ms = длительность, мс
deadline-in-ms = срок, мс
end-of-a-closure = конец закрытия
intervals-of-a-calendar = промежутки календаря
bytes-of-a-timetable = правила календаря, байт
queues-of-a-disposition = очереди итога
languages = языки
scopes-of-a-provider = области (scopes) провайдера
groups-of-a-provider = группы провайдера
attributes-that-name-customers = атрибуты, по которым находят клиентов
names-in-the-limits-of-groups = названия в ограничениях групп
open-lines = открытые линии
people-who-sign-in-by-the-provider = люди, которые входят через провайдера
breaks = перерывы
dispositions = итоги
skills = навыки
calendars = календари
principals = имена с ролями
contacts-in-a-queue = обращения в очереди
contacts-in-a-re-attachment = обращения в повторном подключении
distinct-demands-that-wait = разные наборы требований у тех, кто ждёт
consultations-of-a-contact = консультации по обращению
transfers-of-a-contact = переводы обращения
CSAT-score = оценка CSAT
requests-in-ten-minutes = запросы за десять минут
customers-who-were-erased = стёртые клиенты
customers-who-are-erased-at-once = клиенты, которых стирают вместе
times-that-the-audit-trail-was-shortened = сколько раз сокращали журнал действий
recordings-of-a-customer = записи разговоров клиента
elevations-at-one-time = действующие разрешения на изменения
ms-of-an-elevation = длительность разрешения на изменения, мс
alarms-at-one-time = тревоги одновременно
ms-for-which-an-alarm-is-shelved = на сколько отложена тревога, мс
ms-of-a-drill = длительность учений, мс
the-version-of-the-rules = версия правил
votes-of-a-checkpoint = голоса контрольной точки
tokens-that-are-open = неиспользованные токены
ms-for-which-a-token-is-good = срок действия токена, мс
SSH-keys = ключи SSH
end-of-a-key = конец действия ключа
sessions-of-people = сеансы людей
end-of-a-session = конец сеанса
passwords-of-people = пароли людей
invitations-of-people = приглашения людей
webhooks = вебхуки
kinds-of-events-of-a-webhook = виды событий вебхука
queues-of-a-webhook = очереди вебхука
addresses-of-a-webhook = адреса вебхука
end-of-an-invitation = конец действия приглашения
end-of-a-certificate = конец действия сертификата
days-for-which-a-certificate-is-valid = срок действия сертификата, дней
certificates-of-one-principal = сертификаты одного имени
revoked-certificates-of-one-principal = отозванные сертификаты одного имени
holders-of-certificates = владельцы сертификатов
