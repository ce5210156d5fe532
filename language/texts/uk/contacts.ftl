# Contacts, customers, recordings, alarms, the audit trail.

# Lists of contacts.

ORPHANED = ЗВ’ЯЗОК ВТРАЧЕНО
shown-of-count-contacts-more-with-skip-skip = { $count ->
    [one] { $shown } із { $count } звернення; далі — з --skip { $skip }
   *[other] { $shown } із { $count } звернень; далі — з --skip { $skip }
}

# One contact, a fact a line.

channel-priority-priority = { $channel }, пріоритет { $priority }
when-at-site = { $when }, місто { $site }
agent-at-site-offered-when-token-token = { $agent } ({ $site }), запропоновано { $when } (токен { $token })
ahead-of-it = попереду
failed-offers = невдалі пропозиції
talk-hold-wrap-up = розмова, утримання, підсумок
by-agent-at-site-after-waited = { $agent } ({ $site }), через { $waited }
by-agent-after-waited = { $agent }, через { $waited }
somebody = хтось
notes = нотатки
recording = запис розмови
consultation-for = консультація щодо
attribute-name = атрибут { $name }
after-duration = через { $duration }
customer-s-opinion = оцінка клієнта
score-of-100 = { $score } зі 100
passed-on-to = передано на
noted-later = підсумок додано пізніше
nothing-is-known-of-contact = про { $contact } нічого не відомо
it-is-not-live-and-the-node-that-answered-keeps-no-record-of-it = такого звернення зараз немає, а вузол, який відповів, не має про нього запису
check-the-id = перевірте ідентифікатор

# What happened to a contact, after the time since its arrival.

waits-in-queue = чекає в черзі { $queue }
goes-to-queue-why = переходить у чергу { $queue }: { $why }
passed-on-to-queue = передано в чергу { $queue }
offered-to-agent-at-site = запропоновано: { $agent } ({ $site })
comes-to-nothing-why = безрезультатно: { $why }
a-colleague-is-asked-consult = консультація з колегою: { $consult }
the-colleague-talks-with-the-customer-too-consult = колега приєднується до розмови з клієнтом: { $consult }
agent-has-wrapped-up = підсумок готовий: { $agent }
agent-still-wraps-up-reports-count-all-of-it = підсумок ще не готовий: { $agent }; у звітах враховано весь його час
and-count-more-moments = { $count ->
    [one] і ще { $count } подія
    [few] і ще { $count } події
   *[other] і ще { $count } подій
}
is-to-be-called-back-why = треба передзвонити: { $why }
off-hold = знято з утримання
the-customer-ended-the-conversation = клієнт завершив розмову
the-agent-ended-the-conversation = оператор завершив розмову
the-call-back-is-put-off = зворотний дзвінок відкладено
its-front-end-is-gone = шлюз зник
its-front-end-is-back = шлюз повернувся
agent-or-front-end-are-gone = втрачено зв’язок з оператором або шлюзом
they-are-back = зв’язок відновлено
the-agent-wraps-up = оператор підбиває підсумок
it-is-time-to-call-back = час передзвонити
something-that-this-program-does-not-know = подія, якої ця програма не знає

# Why it went to another queue, or is to be called back.

the-customer-asked-for-it = на прохання клієнта
the-queue-was-closed = черга була закрита
the-queue-was-full = черга була заповнена
it-waited-too-long = чекало надто довго
a-supervisor-moved-it = перевів супервізор
the-queue-was-deleted = чергу видалено
its-site-is-being-drained = місто виводять з роботи
for-a-reason-that-this-program-does-not-know = причина цій програмі невідома

# Why a contact is where it is.

contact-contact-stage-in-queue = звернення { $contact } (черга { $queue }): { $stage }
channel-priority-priority-at-site-by-ingress = { $channel }, пріоритет { $priority }, місто { $site }, шлюз { $ingress }
arrived-when = надійшло { $when }
its-place-is-by-its-arrival = місце в черзі — за часом надходження
its-place-is-as-if-it-had-arrived-duration-earlier = місце в черзі — наче надійшло на { $duration } раніше
its-place-is-before-all-without-strict-priority = місце в черзі — перед усіма без строгого пріоритету
nobody-waits-in-an-earlier-place = попереду нікого немає
count-contacts-wait-in-an-earlier-place = { $count ->
    [one] попереду { $count } звернення
    [few] попереду { $count } звернення
   *[other] попереду { $count } звернень
}
its-agent-or-ingress-is-GONE-in-the-middle-of-the-conversation = посеред розмови ВТРАЧЕНО ЗВ’ЯЗОК з оператором або шлюзом
in-this-queue-for-waited-in-step-step = у цій черзі { $waited }, крок { $step }
in-this-queue-for-waited-in-step-step-of-steps = у цій черзі { $waited }, крок { $step } із { $steps }
with-agent-at-site-offered-when-token-token = в оператора { $agent } ({ $site }), запропоновано { $when } (токен { $token })
because-reason = причина: { $reason }
why-no-agent-has-it-of-agents = чому його ніхто не взяв (усього { $agents })
no-agent-is-excluded = жодного оператора не виключено
offers-that-failed = невдалі пропозиції
agent-end-after-duration = { $agent }: { $end }, через { $duration }
not-offered-it-again-for-another-duration = ще { $duration } не отримає його знову
contact-cannot-be-explained = пояснити { $contact } неможливо
check-the-id-with-linearizable-the-node-catches-up-before-it-answers = перевірте ідентифікатор; з --linearizable вузол спершу отримає всі зміни, а тоді відповість
contact-contact-closed = звернення { $contact } закрито
contact-contact-closed-outcome-when = звернення { $contact } закрито: { $outcome }, { $when }

# What happens next to a contact: below this title, after a time or without one.

next = далі
its-time-comes-and-it-begins-to-wait = настане його час, і воно стане в чергу
it-goes-back-to-its-place-if-agent-has-not-answered = повернеться на своє місце в черзі, якщо { $agent } не відповість
the-agent-answers-or-declines-or-it-goes-back-to-its-place = оператор відповість або відмовиться, інакше воно повернеться на своє місце в черзі
the-front-end-connects-the-two-or-it-goes-back-to-its-place = шлюз з’єднає клієнта з оператором, інакше звернення повернеться на своє місце в черзі
the-agent-or-the-customer-ends-it = розмову завершить оператор або клієнт
the-agent-finishes-or-wrap-up-runs-out = оператор закінчить підсумок, або вийде час на нього
its-front-end-comes-back-and-it-keeps-its-place-or-the-place-is-given-up = якщо шлюз повернеться вчасно, місце в черзі збережеться, інакше — пропаде
an-agent-becomes-free-or-the-customer-leaves = звільниться оператор, або клієнт не дочекається
agents-of-other-sites-may-take-it-too = його зможуть узяти й оператори інших міст
agent-may-be-offered-it-again = його знову можна буде запропонувати: { $agent }
it-waits-no-longer-for-one-agent-alone = більше не чекатиме на одного певного оператора
it-reaches-step-step-agents = перейде на крок { $step }: { $agents }

# Who may take it in a step.

skills-skills = навички { $skills }
agents-of-sites = оператори з { $sites }
also-agents-who-serve-queues = також оператори, які обслуговують { $queues }
duration-ahead-in-the-queue = на { $duration } вперед у черзі
any-agent-of-the-queue = будь-який оператор черги

# A contact is moved to another queue, or removed.

move-contact-to-queue = перевести { $contact } у чергу { $queue }
remove-contact = вилучити { $contact } з черги
Move-contact-to-to = Перевести { $contact } у чергу { $to }?
Turn-contact-away = Вилучити { $contact } з черги?
channel-stage-in-queue-at-site = { $channel }, { $stage }, черга { $queue }, місто { $site }
queue-takes-its-kind-channel = черга { $queue } приймає такі звернення: { $channel }
queue-does-not-take-its-kind-channel = черга { $queue } не приймає таких звернень: { $channel }
it-is-in-queue = зараз воно в черзі { $queue }
nobody-has-answered-it-it-is-stage = на нього ще не відповіли: { $stage }
somebody-has-answered-it-it-is-stage = на нього вже відповіли: { $stage }
waits-in-queue-with-its-own-arrival = чекатиме в черзі { $queue }, час надходження не зміниться
its-steps-begin-anew = кроки черги почнуться спочатку
waiting-there-waiting-free-agents-free = там чекають: { $waiting }, вільних операторів: { $free }
the-queue-is-CLOSED-now-it-waits-there-anyway = черга зараз ЗАКРИТА, але воно там чекатиме
the-queue-is-CLOSED-now-the-customer-is-called-back-when-it-opens = черга зараз ЗАКРИТА: клієнтові передзвонять, коли вона відкриється
the-queue-is-CLOSED-now-and-sends-it-there = черга зараз ЗАКРИТА і передає його туди
the-queue-is-closed-and-turns-such-contacts-away = черга закрита й відмовляє таким зверненням
it-would-be-REFUSED-now-why = зараз у цьому БУЛО Б ВІДМОВЛЕНО: { $why }
no-node-can-tell-now-what-follows = жоден вузол зараз не може сказати, що буде далі
an-agent-is-offered-it-at-once = його відразу запропонують оператору
the-offer-to-agent-is-taken-back = пропозицію для { $agent } буде відкликано
the-customer-is-TURNED-AWAY-and-loses-the-place = клієнт ОТРИМАЄ ВІДМОВУ і втратить місце в черзі
this-cannot-be-undone = скасувати це неможливо
nothing-can-be-done-with-contact = з { $contact } уже нічого не зробити
it-is-over = звернення вже закрито
quorumcall-contact-show-contact-shows-what-became-of-it = `quorumcall contact show { $contact }` покаже, чим воно закінчилося

# A customer is erased.

erase-customer = стерти записи про { $customer }
Erase-customer-contacts-contacts-recordings-of-them-recorded = Стерти записи про { $customer }: звернень — { $contacts }, із записом розмови — { $recordings }
this-CANNOT-BE-UNDONE = СКАСУВАТИ ЦЕ НЕМОЖЛИВО
NOTHING-IS-RECORDED-under-this-name-write-a-number-with-and-its-country-code-and-an-id-as-the-front-end-does = НІЧОГО НЕ ЗАПИСАНО під цим ім’ям: пишіть номер із + і кодом країни, а id — так, як це робить шлюз
NOTHING-IS-RECORDED-under-this-name-perhaps-you-mean-numbers = НІЧОГО НЕ ЗАПИСАНО під цим ім’ям: можливо, ви мали на увазі { $numbers }
nobody-was-erased = нічого не стерто
write-the-number-with-and-its-country-code = напишіть номер із + і кодом країни
reports-keep-their-numbers-without-these-contacts-behind-them = цифри у звітах залишаться, а самих звернень за ними вже не буде
some-records-are-missing-or-damaged-if-no-node-has-them-recordings-that-only-they-name-are-KEPT-and-so-are-damaged-files = частини записів немає або вони пошкоджені: якщо їх немає на жодному вузлі, записи розмов, відомі лише з них, ЗАЛИШАТЬСЯ, як і пошкоджені файли
callbacks-that-are-not-made-contacts = зворотні дзвінки, яких не буде: { $contacts }
contacts-that-go-on-and-will-be-recorded-without-the-customer-contacts = звернення, що тривають і потраплять у записи без даних клієнта: { $contacts }
backups-still-have-them-quorumcall-customer-erased-lists-whom-a-restore-is-to-leave-out = у резервних копіях записи залишаться: `quorumcall customer erased` показує, кого не відновлювати
erase-them = стерти ці записи
file-lists-all-who-were-erased-a-restore-asks-for-it = { $file } містить список усіх, чиї записи стерто; його запитає відновлення
keep-what-quorumcall-customer-erased-prints-outside-the-cluster-a-restore-asks-for-it = збережіть вивід `quorumcall customer erased` поза кластером: його запитає відновлення
the-customer-is-erased-write-what-quorumcall-customer-erased-prints-into-a-file-outside-the-cluster = записи про клієнта стерто: збережіть вивід `quorumcall customer erased` у файлі поза кластером

# The proof that a customer was erased.

customer-was-not-erased = записи про { $customer } не стирали
no-erased-customer-has-this-number-or-id = жодне стирання не стосується цього номера чи ідентифікатора
write-it-as-the-front-end-does-quorumcall-customer-show-customer-lists-what-is-recorded = пишіть його так, як це робить шлюз; `quorumcall customer show { $customer }` покаже, що записано
erased = стерто
reason = причина
in-the-audit-trail = у журналі дій
yes-the-audit-trail-of-that-time-is-deleted = так; журнал дій за той час уже видалено

# The recording of a contact is played to a phone.

phone-rings-and-plays-the-recording-of-contact = { $phone } дзвонить: там прозвучить запис розмови { $contact }
phone-at-site-rings-and-plays-the-recording-of-contact = { $phone } ({ $site }) дзвонить: там прозвучить запис розмови { $contact }

# Alarms. What was done with one is one of the three words.

alarm-is-done = { $alarm }: { $done }
whether-alarm-is-done = чи { $alarm } справді { $done }
acknowledged = підтверджено
shelved = відкладено
unshelved = більше не відкладено
CRITICAL = КРИТИЧНА
for-left = ще { $left }

# The audit trail.

REFUSED-code = ВІДМОВА { $code }
no-acts = дій не було

# What is wrong with the answer of a node: it …

has-a-hash-that-is-none = містить неправильний хеш
lists-an-act-without-saying-which = містить дію, але не вказує, яку саме
