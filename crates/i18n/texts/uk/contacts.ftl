### Commands for contacts and customers.

contact-answered-by = { $agent }, через { $waited }
contact-answered-by-at-site = { $agent } ({ $site }), через { $waited }
contact-arrived-at-site = { $when }, майданчик { $site }
contact-callback-requested = на прохання клієнта
contact-change-closed = неможливо змінити звернення { $contact }
contact-change-closed-cause = звернення вже закрито
contact-change-closed-remedy = `quorumcall contact show { $contact }` покаже, чим воно закінчилося
contact-channel-priority = { $channel }, пріоритет { $priority }
contact-event-agent-ended = оператор завершив розмову
contact-event-callback = замінено зворотним дзвінком: { $why }
contact-event-callback-due = настав час зворотного дзвінка
contact-event-callback-postponed = зворотний дзвінок відкладено
contact-event-conference = розпочато конференцію: { $consult }
contact-event-consultation = консультація з колегою: { $consult }
contact-event-customer-ended = клієнт завершив розмову
contact-event-more = { $count ->
    [one] і ще { $count } подія
    [few] і ще { $count } події
   *[other] і ще { $count } подій
}
contact-event-offer-failed = пропозиція невдала: { $why }
contact-event-offered = запропоновано: { $agent } ({ $site })
contact-event-orphaned = втрачено зв’язок з оператором або шлюзом
contact-event-overflowed = переходить у чергу { $queue }: { $why }
contact-event-reconnected = зв’язок відновлено
contact-event-resumed = вхідний шлюз знову під’єднався
contact-event-stranded = вхідний шлюз від’єднався
contact-event-transferred = переведено в чергу { $queue }
contact-event-unknown = подія, якої ця програма не знає
contact-event-wrap-up = розпочато післяобробку
contact-event-wrapped-up = післяобробку завершено: { $agent }
contact-explain-ahead = { $count ->
    [one] попереду { $count } звернення
    [few] попереду { $count } звернення
   *[other] попереду { $count } звернень
}
contact-explain-arrived = надійшло { $when }
contact-explain-closed = звернення { $contact } закрито
contact-explain-closed-outcome = звернення { $contact } закрито: { $outcome }, { $when }
contact-explain-cool-down = ще { $duration } не отримає його знову
contact-explain-exclusions = причини виключення операторів (усього { $agents })
contact-explain-failed = пояснити { $contact } неможливо
contact-explain-failed-offers = невдалі пропозиції
contact-explain-failed-remedy = перевірте ідентифікатор; з --linearizable вузол спершу отримає всі зміни, а тоді відповість
contact-explain-first-in-queue = попереду нікого немає
contact-explain-origin = { $channel }, пріоритет { $priority }, майданчик { $site }, шлюз { $ingress }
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
contact-next-spill = його зможуть узяти й оператори інших майданчиків
contact-next-step = перейде на крок { $step }: { $agents }
contact-next-stranded = якщо шлюз повернеться вчасно, місце в черзі збережеться, інакше — пропаде
contact-next-wrap-up = оператор завершить післяобробку, або сплине її час
contact-not-found = звернення { $contact } не знайдено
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
contact-plan-queue-closed = черга закрита й відхиляє такі звернення
contact-plan-rejected = звернення буде ВІДХИЛЕНО, і воно втратить місце в черзі
contact-plan-remove-name = вилучити { $contact } з черги
contact-plan-steps-restart = кроки черги почнуться спочатку
contact-plan-summary = { $channel }, { $stage }, черга { $queue }, майданчик { $site }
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
contact-unknown-agent = невідомий оператор
contact-wrap-up-continues = { $agent } ще виконує післяобробку; у звітах враховано весь її час
customer-erase-active-contacts = звернення (листування завершаться, решта триватимуть), що потраплять у записи без даних клієнта: { $contacts }
customer-erase-after-restore = кластер відновлено { $time }: якщо дзвінка немає ні в резервній копії, ні у сховищі записів, його запис на АТС НЕ БУДЕ СТЕРТО; знайдіть такі дзвінки в журналі АТС і видаліть їхні файли
customer-erase-backups-remain = у резервних копіях записи залишаться: `quorumcall customer erased` показує, кого не відновлювати
customer-erase-callbacks-cancelled = зворотні дзвінки, які буде скасовано: { $contacts }
customer-erase-confirm-action = стерти ці записи
customer-erase-damaged-records = частини записів немає або вони пошкоджені: якщо їх немає на жодному вузлі, записи розмов, відомі лише з них, ЗАЛИШАТЬСЯ, як і пошкоджені файли
customer-erase-failed = нічого не стерто
customer-erase-list-failed-remedy = записи про клієнта стерто: збережіть вивід `quorumcall customer erased` у файлі поза кластером
customer-erase-list-reminder = збережіть вивід `quorumcall customer erased` поза кластером: його запитає відновлення
customer-erase-list-written = { $file } містить список усіх, чиї записи стерто; його запитає відновлення
customer-erase-number-remedy = напишіть номер із + і кодом країни
customer-erase-plan-name = стерти записи про { $customer }
customer-erase-reports-kept = підсумки у звітах не зміняться, але записи про ці звернення буде видалено
customer-erase-title = Стерти записи про { $customer }: звернень — { $contacts }, записаних розмов — { $recordings }
customer-erased-audit-expired = так; строк зберігання запису аудиту минув
customer-no-records = ЗАПИСІВ про цього клієнта НЕ ЗНАЙДЕНО; вкажіть номер із + і кодом країни або id точно так, як його передає вхідний шлюз
customer-no-records-suggestion = ЗАПИСІВ про цього клієнта НЕ ЗНАЙДЕНО; схожі номери: { $numbers }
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
recording-playing = виклик { $phone } для відтворення запису розмови { $contact }
recording-playing-at-site = виклик { $phone } ({ $site }) для відтворення запису розмови { $contact }
response-invalid-hash = містить неправильний хеш
