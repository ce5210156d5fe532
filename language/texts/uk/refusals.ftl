# Why the contact centre refuses a command.

# What is asked for is not well formed.
malformed-what = неправильний запит: { $what }
text-is-not-a-kind-id = { $kind ->
    [telephone-number] «{ $text }» — не номер телефону
    [language] «{ $text }» — не код мови
    [key] «{ $text }» — не код: треба від 1 до 4 цифр
   *[other] «{ $text }» не годиться як ідентифікатор
}
text-must-have-1-to-200-bytes-and-no-control-characters-text = текст має займати від 1 до 200 байтів і не містити керівних символів: «{ $text }»
text-is-not-host-port = «{ $text }» — не host:port
attributes-refused-what = атрибути не прийнято: { $what }
what-is-value-must-be-min-to-max = { $what }: { $value }, а треба від { $min } до { $max }
kind-text-is-named-twice = { $kind ->
    [skill] навичку { $text } названо двічі
    [queue] чергу { $text } названо двічі
    [team] команду { $text } названо двічі
    [site] місто { $text } названо двічі
    [language] мову { $text } названо двічі
    [group] групу { $text } названо двічі
    [attribute] атрибут { $text } названо двічі
   *[other] { $text } названо двічі
}
name-is-reserved-names-that-start-with-node-belong-to-nodes = ім’я { $name } зайняте: усе, що починається з node-, належить вузлам
configuration-refused-what = налаштування не прийнято: { $what }
a-reason-is-needed = потрібна причина

# Who may do it.
principal-may-not-do-this-it-takes-one-of-the-roles-roles = { $principal } не має на це права; потрібна одна з ролей: { $roles }
principal-may-not-act-for-owner = { $principal } не може діяти від імені { $owner }
this-is-beyond-the-teams-queues-and-cities-of-principal = це поза командами, чергами й містами, якими обмежено права { $principal }
the-identity-of-principal-was-revoked = посвідчення { $principal } відкликано
no-admin-would-be-left-with-a-certificate-that-is-good-issue-one-to-another-admin-first = не лишиться жодного адміністратора з чинним сертифікатом; спершу видайте сертифікат іншому
nothing-is-changed-why-To-change-something-for-a-while-say-elevate-15m-REASON-in-the-console = нічого не змінено: { $why }. Щоб отримати дозвіл на зміни на певний час, напишіть у консолі `:elevate 15m ПРИЧИНА`
this-console-only-looks = ця консоль лише показує
its-elevation-is-somebody-else-s = її дозвіл на зміни належить іншій людині
its-elevation-is-over = її дозвіл на зміни закінчився
name-is-a-name-of-nodes-a-node-is-who-it-is-as-long-as-it-is-a-member-to-revoke-one-remove-it-with-node-remove = { $name } — ім’я вузла, і воно діє, доки вузол у кластері; щоб відкликати його, приберіть вузол: `node remove`

# What does not exist, was changed, or is in use.
the-cluster-has-been-initialised = кластер уже створено
the-cluster-has-not-been-initialised = кластер ще не створено
there-is-no-such-token-it-may-be-of-another-cluster-or-long-over = такого токена немає; можливо, він з іншого кластера або давно недійсний
there-is-no-path-here = тут немає { $path }
there-is-no-kind-id = { $kind ->
    [queue] черги { $id } немає
    [agent] оператора { $id } немає
    [site] міста { $id } немає
    [skill] навички { $id } немає
    [calendar] календаря { $id } немає
    [principal] нікого з ім’ям { $id } немає
    [contact] звернення { $id } немає
    [live-contact] звернення { $id } немає серед незавершених
    [recording-of] запису розмови для звернення { $id } немає
    [colleague] колеги { $id } немає
    [consultation] консультації { $id } немає
    [drill] навчань { $id } не було
    [elevation] дозволу на зміни { $id } немає
    [alarm] тривоги { $id } немає
    [node] вузла { $id } немає
    [token] токена { $id } немає
    [timetable] правил { $id } немає
    [SSH-key] ключа SSH { $id } немає
    [session] сеансу { $id } немає
    [invitation] такого запрошення немає: його використано або воно вже не діє
    [word-of-the-OpenID-provider-for] немає підтвердження від провайдера OpenID для { $id }
    [password-of] { $id } не має пароля
    [certificate] сертифіката { $id } немає
    [ingress] шлюзу { $id } немає
    [break] перерви { $id } немає
    [disposition] підсумку { $id } немає
    [island] відрізаного міста тут немає
    [webhook] вебхука { $id } немає
    [sender] { $id } більше не надсилає подій цього вебхука
   *[other] немає: { $kind } { $id }
}
id-is-at-revision-actual-not-expected-look-again = { $id }: зараз ревізія { $actual }, а не { $expected }; перевірте ще раз
id-is-used-by-what = { $id } ще використовується: { $what }
agent-agent = оператор { $agent }
contact-contact = звернення { $contact }
principal-principal = ім’я { $principal }
count-contacts = { $count ->
    [one] { $count } звернення
    [few] { $count } звернення
   *[other] { $count } звернень
}
calls-that-site-may-be-serving-alone = дзвінки, які { $site }, можливо, обслуговує самостійно
no-more-than-max-what = { $what }: не більше { $max }

# Contacts, queues, agents and cities.
contact-id-contact-is-another-contact-s = ідентифікатор { $contact } має інше звернення
queue-queue-does-not-take-this-channel = черга { $queue } не приймає звернень цим каналом
queue-queue-is-closed = черга { $queue } закрита
no-connector-of-site-is-connected-with-the-cluster = у { $site } жоден конектор не має зв’язку з кластером
neither-the-contact-nor-its-ingress-names-a-site = ні звернення, ні його шлюз не вказує міста
contact-contact-the-offer-is-over-the-contact-state = пропозиція звернення { $contact } уже недійсна: воно { $state }
waits = чекає
is-with-an-agent-under-another-token = в оператора за іншою пропозицією
is-closed = закрите
contact-contact-is-state = звернення { $contact } зараз не в тому стані: { $state }
no-customer-s-call = це не дзвінок клієнта
the-session-of-agent-is-over = сеанс { $agent } закінчився
agent-still-has-contacts = у { $agent } ще є звернення
the-customer-is-on-the-line-already-in-contact-contact = клієнт уже на лінії, у зверненні { $contact }
contact-contact-is-over-If-this-repeats-a-request-all-is-done-if-the-customer-wants-something-again-put-that-in-under-another-id = звернення { $contact } закінчено. Якщо це повтор запиту, усе зроблено; якщо клієнт хоче чогось знову, створіть для цього звернення з іншим id
phone-does-not-ring-why = { $phone } не дзвонить: { $why }
phone-does-not-ring-it-is-off-or-no-line-leads-to-it = { $phone } не дзвонить: телефон вимкнений, або до нього немає лінії
phone-does-not-ring-it-is-in-a-call = { $phone } не дзвонить: телефон зайнятий розмовою
it-is-in-a-call = телефон зайнятий розмовою
it-is-off-or-no-line-leads-to-it = телефон вимкнений, або до нього немає лінії
site-site-is-state = стан міста { $site }: { $state }

# The cluster, its rules and its time.
the-cluster-is-at-version-now-it-can-be-raised-to-next-not-to-to = у кластера версія { $now }; підняти її можна до { $next }, а не до { $to }
this-needs-version-needs-of-the-rules-and-the-cluster-goes-by-version-now-finish-the-upgrade-quorumcall-cluster-finalize-upgrade = для цього потрібна версія правил { $needs }, а кластер працює за версією { $now }; завершіть оновлення: `quorumcall cluster finalize-upgrade`
the-leader-stays-why = лідер лишається: { $why }
log-time-never-goes-back = час журналу ніколи не йде назад
this-cluster-was-not-initialised-for-replay-its-leader-owns-log-time = цей кластер створено не для відтворень; час журналу веде його лідер
a-command-that-moves-time-must-lead-its-entry = команда, яка переводить час, має бути першою у своєму записі

# Tokens and members.
the-token-has-expired = строк дії токена минув
the-token-has-been-used-node-node-joined-by-it = токен уже використано: за ним приєднався вузол { $node }
the-token-has-been-revoked = токен відкликано
there-is-a-token-with-this-secret-already = токен із таким секретом уже є
node-node-has-this-address-retire-it-first-or-choose-another = ця адреса вже у вузла { $node }; спершу приберіть його або виберіть іншу
node-node-is-not-being-retired = вузол { $node } не прибирають
nobody-would-be-left-to-vote = не лишиться жодного вузла з голосом
count-nodes-would-vote-instead-of-now-say-that-fewer-will-do-if-that-is-meant = { $count ->
    [one] із голосом лишиться { $count } вузол замість { $now }; якщо так і задумано, підтвердьте, що досить меншої кількості
    [few] із голосом лишаться { $count } вузли замість { $now }; якщо так і задумано, підтвердьте, що досить меншої кількості
   *[other] із голосом лишиться { $count } вузлів замість { $now }; якщо так і задумано, підтвердьте, що досить меншої кількості
}
node-node-takes-nobody-in-why = вузол { $node } нікого не приймає: { $why }
it-is-being-retired = його прибирають
it-is-a-witness = він свідок

# Drills.
drill-drill-goes-on-one-at-a-time = навчання { $drill } ще тривають; двох одночасно не буває
the-failure-of-drill-drill-is-over-its-city-comes-back = збій навчань { $drill } уже закінчився; місто повертається
a-drill-of-site-would-become-an-outage-why = навчання в { $site } стали б справжньою аварією: { $why }
its-clients-own-the-time-of-the-log-and-its-nodes-could-not-tell-when-it-is-over = час журналу ведуть клієнти, і вузли не знали б, коли навчання закінчаться
it-has-no-nodes-there-is-nothing-to-lose = вузлів там немає, втрачати нічого
no-other-city-could-take-its-people-in = його операторів не прийме жодне інше місто
without-its-voters-there-is-no-majority = без його вузлів із голосом немає більшості
too-few-voters-answer-elsewhere = в інших містах відповідає замало вузлів із голосом
nobody-would-serve-its-callers-as-island-is-not-set-for-it = його клієнтів ніхто не обслуговував би, бо для нього не задано `island`
a-drill-would-leave-more-work-than-hands-queue-queue = під час навчань роботи буде більше, ніж подужають оператори: черга { $queue }
site-is-cut-off-from-the-other-cities-and-only-serves-its-own-callers-ask-again-when-it-is-back = { $site } відрізано від інших міст, і воно обслуговує лише своїх клієнтів: запитайте ще раз, коли воно повернеться
site-is-no-longer-cut-off-ask-the-cluster = { $site } уже не відрізано: зверніться до кластера
part-next-is-the-next-that-the-island-hands-back = далі місто має передати частину { $next }

# Requests that are too old, repeated or unreadable.
the-request-is-too-old-to-be-told-apart-from-a-repeat-look-up-what-is-true-and-ask-anew = запит надто старий, щоб відрізнити його від повтору; перевірте, що є зараз, і повторіть команду
the-request-is-issued-in-the-future-check-the-clock = запит датовано майбутнім; перевірте годинник
the-request-id-belongs-to-another-command = цей ідентифікатор запиту вже має інша команда
the-cluster-goes-by-version-version-of-the-rules-this-program-knows-version-known-install-the-newer-program = кластер працює за версією правил { $version }, а ця програма знає версію { $known }: установіть новішу програму
snapshot-refused-what = знімок не прийнято: { $what }

# What is wrong with the configuration.
a-queue-takes-at-least-one-channel = черга приймає звернення хоча б одним каналом
a-priority-is-listed-twice = пріоритет указано двічі
a-queue-overflows-into-itself = черга переповнюється сама в себе
queues-overflow-in-a-circle = черги переповнюються по колу
a-queue-cannot-succeed-itself = черга не може замінити саму себе
the-first-step-starts-at-0 = перший крок починається з 0
steps-start-one-after-the-other = кроки починаються один за одним
the-first-step-gives-no-head-start-priorities-do = перший крок не дає фори; її дають пріоритети
a-site-s-share-is-1-to-1-000-and-there-is-at-least-one = частка міста — від 1 до 1000, і хоча б одне місто має частку
intervals-of-a-calendar-follow-each-other-without-overlap = проміжки календаря йдуть один за одним і не перетинаються
reporting-days-follow-each-other = звітні дні йдуть один за одним
a-timetable-has-no-control-characters = у правилах календаря не може бути керівних символів
counters-are-kept-for-at-least-as-long-as-contacts = лічильники зберігають не менше, ніж звернення
a-URL-begins-with-https-and-the-name-of-a-server = URL починається з https:// та імені сервера
what-agents-see-comes-over-https-or-from-their-own-machine = те, що бачать оператори, надходить через https:// або з їхнього власного комп’ютера
plain-HTTP-is-for-addresses-in-private-networks-that-are-named = HTTP без шифрування — лише для вказаних адрес у приватних мережах
a-URL-has-no-spaces-no-letters-beyond-ASCII-and-no-folders-of-dots = в URL немає пробілів, літер поза ASCII і тек із самих крапок
braces-in-a-URL-hold-names-of-attributes-and-stand-behind-the-server = у фігурних дужках URL — імена атрибутів, і стоять вони після сервера
a-break-belongs-to-no-queue = перерва не належить жодній черзі
a-disposition-takes-no-time = підсумок не має тривалості
a-provider-is-asked-over-HTTPS-only = провайдера питають лише через HTTPS
a-group-has-some-of-the-roles-viewer-supervisor-operator-admin-and-listener = група має якісь із ролей viewer, supervisor, operator, admin і listener
the-roles-node-and-agent-come-with-membership-and-the-roster = ролі вузла й оператора з’являються самі: зі складу кластера і зі списку операторів
the-last-admin-stays-admin = останній адміністратор лишається адміністратором
admins-and-gateways-have-no-limits = права адміністраторів і шлюзів не обмежують
programs-have-keys-not-passwords = програми мають ключі, а не паролі
only-callbacks-can-be-scheduled = на потім можна відкласти лише зворотний дзвінок
whoever-works-with-a-phone-alone-has-one = хто працює лише з телефоном, той має телефон
the-agent-is-not-moved-for-a-while = оператора не переведено на час
a-new-webhook-needs-a-secret = новому вебхуку потрібен секрет
a-webhook-s-secret-is-whsec-and-the-base64-of-24-to-64-bytes = секрет вебхука — це whsec_ і від 24 до 64 байтів у base64

# What is wrong with the form of a request.
the-key-is-not-the-one-by-which-this-cluster-erases-customers = це не той ключ, яким цей кластер стирає клієнтів
the-key-is-of-another-kind = ключ не того типу
text-is-no-SSH-key-of-a-kind-that-is-safe = { $text } — не ключ SSH безпечного типу
name-is-missing = немає { $name }
name-is-missing-or-unknown-to-this-version = { $name } немає або ця версія його не знає
the-request-is-missing-or-unknown-to-this-version = запиту немає або ця версія його не знає
name-is-value-which-is-unknown-to-this-version = { $name }: { $value }, а ця версія такого не знає
notes-have-control-characters-other-than-line-breaks = у нотатках є керівні символи, крім розривів рядка
more-than-4-096-bytes = понад 4096 байтів
more-than-32-attributes = понад 32 атрибути
an-attribute-has-more-than-a-name-and-a-value = в атрибуті є ще щось, крім імені та значення
a-country-code-has-1-to-3-digits-the-first-of-them-not-0 = код країни має від 1 до 3 цифр, і перша з них — не 0
area-codes-and-prefixes-of-telephone-numbers-have-at-most-5-digits = коди міст і префікси телефонних номерів мають щонайбільше 5 цифр
an-attribute-s-name-has-not-1-to-64-bytes = ім’я атрибута має займати від 1 до 64 байтів
not-UTF-8 = не UTF-8
not-an-encoded-Attributes-message = не закодоване повідомлення Attributes

# What is wrong with a snapshot.
item-item-what = елемент { $item }: { $what }
cut-short-it-ends-before-its-trailer = обривається: кінцевого елемента немає
something-follows-the-trailer = після кінцевого елемента є ще щось
the-state-read-has-another-hash-than-the-state-written = хеш прочитаного стану не збігається з записаним
format-version-version-this-program-knows-version-known = версія формату { $version }, а ця програма знає версію { $known }
a-snapshot-begins-with-its-header = знімок починається із заголовка
out-of-order-or-there-twice = не на своєму місці або двічі
the-checksum-is-not-that-of-the-bytes = контрольна сума не збігається

# What has a limit: “skills of an agent: no more than 40”.
skills-of-an-agent = навички оператора
queues-of-an-agent = черги оператора
teams-of-an-agent = команди оператора
teams-of-a-limit = команди в обмеженні
queues-of-a-limit = черги в обмеженні
sites-of-a-limit = міста в обмеженні
skill-level = рівень навички
grade = ранг
capacity = скільки звернень одночасно
required-skills = потрібні навички
priority = пріоритет
service-target = ціль рівня сервісу
percent-of-a-service-level = рівень сервісу у відсотках
length-max = довжина черги
steps-of-a-queue = кроки черги
sites-of-a-step = міста кроку
extra-queues-of-a-step = додаткові черги кроку
site-shares = частки міст
attempts-of-a-callback = спроби передзвонити
time-of-a-callback-from-now-ms = час до зворотного дзвінка, мс
recordings-of-100-conversations = записи зі 100 розмов
ms-to-keep-recordings = строк зберігання записів розмов, мс
ms-to-keep-records = строк зберігання записів, мс
ms-to-wait-for-a-CRM = очікування CRM, мс
bytes-of-notes = довжина нотаток, байтів
bytes-of-a-URL = довжина URL, байтів
addresses-of-a-CRM = адреси CRM
duration-in-ms = тривалість, мс
deadline-in-ms = строк, мс
end-of-a-closure = кінець закриття
intervals-of-a-calendar = проміжки календаря
bytes-of-a-timetable = правила календаря, байтів
queues-of-a-disposition = черги підсумку
languages = мови
scopes-of-a-provider = області (scopes) провайдера
groups-of-a-provider = групи провайдера
attributes-that-name-customers = атрибути, за якими знаходять клієнтів
names-in-the-limits-of-groups = назви в обмеженнях груп
open-lines = відкриті лінії
people-who-sign-in-by-the-provider = люди, що входять через провайдера
breaks = перерви
dispositions = підсумки
skills = навички
calendars = календарі
principals = імена з ролями
contacts-in-a-queue = звернення в черзі
contacts-in-a-re-attachment = звернення в повторному підключенні
distinct-demands-that-wait = різні набори вимог у тих, хто чекає
consultations-of-a-contact = консультації щодо звернення
transfers-of-a-contact = передачі звернення
CSAT-score = оцінка CSAT
requests-in-ten-minutes = запити за десять хвилин
customers-who-were-erased = стерті клієнти
customers-who-are-erased-at-once = клієнти, яких стирають разом
times-that-the-audit-trail-was-shortened = скільки разів скорочували журнал дій
recordings-of-a-customer = записи розмов клієнта
elevations-at-one-time = чинні дозволи на зміни
ms-of-an-elevation = тривалість дозволу на зміни, мс
alarms-at-one-time = тривоги одночасно
ms-for-which-an-alarm-is-shelved = на скільки відкладено тривогу, мс
ms-of-a-drill = тривалість навчань, мс
the-version-of-the-rules = версія правил
votes-of-a-checkpoint = голоси контрольної точки
tokens-that-are-open = невикористані токени
ms-for-which-a-token-is-good = строк дії токена, мс
SSH-keys = ключі SSH
end-of-a-key = кінець дії ключа
sessions-of-people = сеанси людей
end-of-a-session = кінець сеансу
passwords-of-people = паролі людей
invitations-of-people = запрошення людей
webhooks = вебхуки
kinds-of-events-of-a-webhook = види подій вебхука
queues-of-a-webhook = черги вебхука
addresses-of-a-webhook = адреси вебхука
end-of-an-invitation = кінець дії запрошення
end-of-a-certificate = кінець дії сертифіката
days-for-which-a-certificate-is-valid = строк дії сертифіката, днів
certificates-of-one-principal = сертифікати одного імені
revoked-certificates-of-one-principal = відкликані сертифікати одного імені
holders-of-certificates = власники сертифікатів
