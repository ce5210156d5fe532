### Commands for contacts and customers.

contact-answered-by = { $agent }, через { $waited }
contact-answered-by-at-site = { $agent } ({ $site }), через { $waited }
contact-arrived-at-site = { $when }, місто { $site }
contact-callback-requested = на прохання клієнта
contact-change-closed = з { $contact } уже нічого не зробити
contact-change-closed-cause = звернення вже закрито
contact-change-closed-remedy = `quorumcall contact show { $contact }` покаже, чим воно закінчилося
contact-channel-priority = { $channel }, пріоритет { $priority }
contact-event-agent-ended = оператор завершив розмову
contact-event-callback = треба передзвонити: { $why }
contact-event-callback-due = час передзвонити
contact-event-callback-postponed = зворотний дзвінок відкладено
contact-event-conference = колега приєднується до розмови з клієнтом: { $consult }
contact-event-consultation = консультація з колегою: { $consult }
contact-event-customer-ended = клієнт завершив розмову
contact-event-more = { $count ->
    [one] і ще { $count } подія
    [few] і ще { $count } події
   *[other] і ще { $count } подій
}
contact-event-offer-failed = безрезультатно: { $why }
contact-event-offered = запропоновано: { $agent } ({ $site })
contact-event-orphaned = втрачено зв’язок з оператором або шлюзом
contact-event-overflowed = переходить у чергу { $queue }: { $why }
contact-event-reconnected = зв’язок відновлено
contact-event-resumed = шлюз повернувся
contact-event-stranded = шлюз зник
contact-event-transferred = передано в чергу { $queue }
contact-event-unknown = подія, якої ця програма не знає
contact-event-wrap-up = оператор підбиває підсумок
contact-event-wrapped-up = підсумок готовий: { $agent }
contact-explain-ahead = { $count ->
    [one] попереду { $count } звернення
    [few] попереду { $count } звернення
   *[other] попереду { $count } звернень
}
contact-explain-arrived = надійшло { $when }
contact-explain-closed = звернення { $contact } закрито
contact-explain-closed-outcome = звернення { $contact } закрито: { $outcome }, { $when }
contact-explain-cool-down = ще { $duration } не отримає його знову
contact-explain-exclusions = чому його ніхто не взяв (усього { $agents })
contact-explain-failed = пояснити { $contact } неможливо
contact-explain-failed-offers = невдалі пропозиції
contact-explain-failed-remedy = перевірте ідентифікатор; з --linearizable вузол спершу отримає всі зміни, а тоді відповість
contact-explain-first-in-queue = попереду нікого немає
contact-explain-origin = { $channel }, пріоритет { $priority }, місто { $site }, шлюз { $ingress }
contact-explain-orphaned = посеред розмови ВТРАЧЕНО ЗВ’ЯЗОК з оператором або шлюзом
contact-explain-past-offer = { $agent }: { $end }, через { $duration }
contact-explain-reason = причина: { $reason }
contact-explain-title = звернення { $contact } (черга { $queue }): { $stage }
contact-explain-waited = у цій черзі { $waited }, крок { $step }
contact-explain-waited-steps = у цій черзі { $waited }, крок { $step } із { $steps }
contact-explain-with-agent = в оператора { $agent } ({ $site }), запропоновано { $when } (токен { $token })
contact-list-more = { $count ->
    [one] { $shown } із { $count } звернення; далі — з --skip { $skip }
   *[other] { $shown } із { $count } звернень; далі — з --skip { $skip }
}
contact-move-confirm = Перевести { $contact } у чергу { $to }?
contact-next-accepted = шлюз з’єднає клієнта з оператором, інакше звернення повернеться на своє місце в черзі
contact-next-connected = розмову завершить оператор або клієнт
contact-next-cool-down = його знову можна буде запропонувати: { $agent }
contact-next-offer-timeout = повернеться на своє місце в черзі, якщо { $agent } не відповість
contact-next-offered = оператор відповість або відмовиться, інакше воно повернеться на своє місце в черзі
contact-next-preferred-ends = більше не чекатиме на одного певного оператора
contact-next-queued = звільниться оператор, або клієнт не дочекається
contact-next-scheduled = настане його час, і воно стане в чергу
contact-next-spill = його зможуть узяти й оператори інших міст
contact-next-step = перейде на крок { $step }: { $agents }
contact-next-stranded = якщо шлюз повернеться вчасно, місце в черзі збережеться, інакше — пропаде
contact-next-wrap-up = оператор закінчить підсумок, або вийде час на нього
contact-not-found = про { $contact } нічого не відомо
contact-not-found-cause = такого звернення зараз немає, а вузол, який відповів, не має про нього запису
contact-not-found-remedy = перевірте ідентифікатор
contact-orphaned-flag = ЗВ’ЯЗОК ВТРАЧЕНО
contact-plan-already-answered = на нього вже відповіли: { $stage }
contact-plan-channel-accepted = черга { $queue } приймає такі звернення: { $channel }
contact-plan-channel-rejected = черга { $queue } не приймає таких звернень: { $channel }
contact-plan-closed-callback = черга зараз ЗАКРИТА: клієнтові передзвонять, коли вона відкриється
contact-plan-closed-overflow = черга зараз ЗАКРИТА і передає його туди
contact-plan-closed-waits = черга зараз ЗАКРИТА, але воно там чекатиме
contact-plan-current-queue = зараз воно в черзі { $queue }
contact-plan-destination-load = там чекають: { $waiting }, вільних операторів: { $free }
contact-plan-keeps-arrival = чекатиме в черзі { $queue }, час надходження не зміниться
contact-plan-move-name = перевести { $contact } у чергу { $queue }
contact-plan-offer-withdrawn = пропозицію для { $agent } буде відкликано
contact-plan-offered-immediately = його відразу запропонують оператору
contact-plan-queue-closed = черга закрита й відмовляє таким зверненням
contact-plan-rejected = клієнт ОТРИМАЄ ВІДМОВУ і втратить місце в черзі
contact-plan-remove-name = вилучити { $contact } з черги
contact-plan-steps-restart = кроки черги почнуться спочатку
contact-plan-summary = { $channel }, { $stage }, черга { $queue }, місто { $site }
contact-plan-unanswered = на нього ще не відповіли: { $stage }
contact-position-by-arrival = місце в черзі — за часом надходження
contact-position-head-start = місце в черзі — наче надійшло на { $duration } раніше
contact-position-strict-priority = місце в черзі — перед усіма без строгого пріоритету
contact-remove-confirm = Вилучити { $contact } з черги?
contact-show-with-agent = { $agent } ({ $site }), запропоновано { $when } (токен { $token })
contact-step-any-agent = будь-який оператор черги
contact-step-head-start = на { $duration } вперед у черзі
contact-step-queues = також оператори, які обслуговують { $queues }
contact-step-sites = оператори з { $sites }
contact-step-skills = навички { $skills }
contact-survey-score = { $score } зі 100
contact-unknown-agent = хтось
contact-wrap-up-continues = підсумок ще не готовий: { $agent }; у звітах враховано весь його час
customer-erase-active-contacts = звернення, що тривають і потраплять у записи без даних клієнта: { $contacts }
customer-erase-backups-remain = у резервних копіях записи залишаться: `quorumcall customer erased` показує, кого не відновлювати
customer-erase-callbacks-cancelled = зворотні дзвінки, яких не буде: { $contacts }
customer-erase-confirm-action = стерти ці записи
customer-erase-damaged-records = частини записів немає або вони пошкоджені: якщо їх немає на жодному вузлі, записи розмов, відомі лише з них, ЗАЛИШАТЬСЯ, як і пошкоджені файли
customer-erase-failed = нічого не стерто
customer-erase-list-failed-remedy = записи про клієнта стерто: збережіть вивід `quorumcall customer erased` у файлі поза кластером
customer-erase-list-reminder = збережіть вивід `quorumcall customer erased` поза кластером: його запитає відновлення
customer-erase-list-written = { $file } містить список усіх, чиї записи стерто; його запитає відновлення
customer-erase-number-remedy = напишіть номер із + і кодом країни
customer-erase-plan-name = стерти записи про { $customer }
customer-erase-reports-kept = цифри у звітах залишаться, а самих звернень за ними вже не буде
customer-erase-title = Стерти записи про { $customer }: звернень — { $contacts }, із записом розмови — { $recordings }
customer-erased-audit-expired = так; журнал дій за той час уже видалено
customer-no-records = НІЧОГО НЕ ЗАПИСАНО під цим ім’ям: пишіть номер із + і кодом країни, а id — так, як це робить шлюз
customer-no-records-suggestion = НІЧОГО НЕ ЗАПИСАНО під цим ім’ям: можливо, ви мали на увазі { $numbers }
customer-not-erased = записи про { $customer } не стирали
customer-not-erased-cause = жодне стирання не стосується цього номера чи ідентифікатора
customer-not-erased-remedy = пишіть його так, як це робить шлюз; `quorumcall customer show { $customer }` покаже, що записано
duration-after = через { $duration }
find-more-results = Можливо, є ще: звузьте пошук днем або більшою кількістю цифр.
label-attribute = атрибут { $name }
overflow-cause-closed = черга була закрита
overflow-cause-full = черга була заповнена
overflow-cause-unknown = причина цій програмі невідома
plan-irreversible = скасувати це неможливо
plan-irreversible-emphatic = СКАСУВАТИ ЦЕ НЕМОЖЛИВО
recording-playing = { $phone } дзвонить: там прозвучить запис розмови { $contact }
recording-playing-at-site = { $phone } ({ $site }) дзвонить: там прозвучить запис розмови { $contact }
response-invalid-hash = містить неправильний хеш
