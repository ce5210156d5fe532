### Command rejections. Each id is `rejection-` and the error code.

rejection-address-taken = цю адресу використовує вузол { $node }; спершу виведіть його з кластера або виберіть іншу адресу
rejection-agent-busy = оператор { $agent } ще має активні звернення
rejection-agent-unavailable = оператор { $agent } недоступний для цього каналу
rejection-already-initialised = кластер уже створено
rejection-authority-elsewhere = ключа центру сертифікації немає на жодному вузлі
rejection-bad-snapshot = некоректний знімок: { $what }
rejection-channel-not-taken = черга { $queue } не приймає звернень цим каналом
rejection-contact-id-reused = ідентифікатор { $contact } уже використано для іншого звернення
rejection-contact-over = звернення { $contact } завершено. Якщо це повтор запиту, нічого робити не потрібно; для нового запиту клієнта створіть звернення з іншим id
rejection-conversation-taken = листування { $contact } уже взято або воно змінилося; оновіть список
rejection-customer-busy = клієнт уже на лінії, у зверненні { $contact }
rejection-cut-off = майданчик { $site } в автономному режимі й обслуговує лише місцевих клієнтів: повторіть після відновлення зв’язку
rejection-drill-over = фаза збою навчань { $drill } завершилася; майданчик відновлюється
rejection-drill-overload = навчання перевантажать чергу { $queue }
rejection-drill-running = навчання { $drill } ще тривають; одночасно можна проводити лише одні навчання
rejection-drill-unsafe = навчання в { $site } стали б справжньою аварією: { $why }
rejection-fewer-voters = кількість вузлів із голосом зменшиться з { $now } до { $count }; якщо так і задумано, підтвердьте зменшення
rejection-identity-revoked = посвідчення { $principal } відкликано
rejection-in-use = { $id } ще використовується: { $what }
rejection-invalid-address = «{ $text }» — не host:port
rejection-invalid-attributes = некоректні атрибути: { $what }
rejection-invalid-config = некоректна конфігурація: { $what }
rejection-invalid-id = { $kind ->
    [telephone-number] «{ $text }» — не номер телефону
    [language] «{ $text }» — не код мови
    [key] «{ $text }» — не код: треба від 1 до 4 цифр
   *[other] «{ $text }» — некоректний ідентифікатор
}
rejection-invalid-label = текст має займати від 1 до 200 байтів і не містити керівних символів: «{ $text }»
rejection-island-over = майданчик { $site } вийшов з автономного режиму: надішліть запит кластеру
rejection-last-admin = не лишиться жодного адміністратора з чинним сертифікатом; спершу видайте сертифікат іншому
rejection-last-voter = не лишиться жодного вузла з голосом
rejection-leader-stays = лідерство не передано: { $why }
rejection-limit-reached = перевищено ліміт ({ $what }): не більше { $max }
rejection-malformed = некоректні дані: { $what }
rejection-named-twice = { $kind ->
    [skill] навичку { $text } указано двічі
    [queue] чергу { $text } указано двічі
    [team] команду { $text } указано двічі
    [site] майданчик { $text } указано двічі
    [language] мову { $text } указано двічі
    [group] групу { $text } указано двічі
    [attribute] атрибут { $text } указано двічі
   *[other] { $text } указано двічі
}
rejection-needs-upgrade = потрібен рівень функцій { $needs }, а кластер працює на рівні { $now }; завершіть оновлення: `quorumcall cluster finalize-upgrade`
rejection-no-connector = у { $site } жоден конектор не має зв’язку з кластером
rejection-no-site = майданчик не вказано ні у зверненні, ні для його вхідного шлюзу
rejection-node-dropped = вузол { $node } більше не входить до кластера й невдовзі буде видалений; щоб приєднати машину знову, очистьте її каталог даних, крім `island`, `backups` і `recording-store`
rejection-node-identity = { $name } — ім’я вузла, і воно діє, доки вузол у кластері; щоб відкликати його, вилучіть вузол: `node remove`
rejection-node-leaving = вузол { $node } виводять із кластера
rejection-node-stays = вузол { $node } не виводиться з кластера
rejection-not-a-replay = цей кластер створено не для відтворень; час журналу веде його лідер
rejection-not-elevated = нічого не змінено: { $why }. Щоб отримати право на зміни на певний час, введіть у консолі `:elevate 15m ПРИЧИНА`
rejection-not-first = команда, яка переводить час, має бути першою у своєму записі
rejection-not-initialised = кластер ще не створено
rejection-not-permitted = доступ заборонено: для { $principal } потрібна одна з ролей: { $roles }
rejection-not-yours = { $principal } не може діяти від імені { $owner }
rejection-out-of-range = { $what }: { $value }, а має бути від { $min } до { $max }
rejection-out-of-scope = запит виходить за межі команд, черг і майданчиків, доступних { $principal }
rejection-part-missing = порушено порядок злиття: очікується частина { $next }
rejection-phone-silent = не вдалося викликати { $phone }: { $why }
rejection-queue-closed = черга { $queue } закрита
rejection-reason-missing = потрібна причина
rejection-request-from-future = запит датовано майбутнім; перевірте годинник
rejection-request-reused = цей ідентифікатор запиту вже використано для іншої команди
rejection-request-too-old = запит надто старий для перевірки на повтор; перевірте поточний стан і надішліть новий запит
rejection-reserved-name = ім’я { $name } недоступне: префікс node- зарезервовано для вузлів
rejection-rules-unknown = кластер працює на рівні функцій { $version }, а ця програма підтримує рівні до { $known }: установіть новіший випуск
rejection-stale-revision = { $id } змінено (ревізія { $actual }, очікувалася { $expected }); оновіть дані й повторіть спробу
rejection-stale-session = сеанс оператора { $agent } завершено
rejection-stale-token = пропозиція звернення { $contact } уже недійсна: воно { $state }
rejection-time-goes-back = час журналу не може йти назад
rejection-token-expired = строк дії токена минув
rejection-token-known = токен із таким секретом уже є
rejection-token-revoked = токен відкликано
rejection-token-unknown = такого токена немає; можливо, він з іншого кластера або давно недійсний
rejection-token-used = токен уже використано: за ним приєднався вузол { $node }
rejection-trunk-full = усі вихідні канали транка зайняті; спробуйте трохи пізніше
rejection-unknown = { $kind ->
    [queue] чергу { $id } не знайдено
    [agent] оператора { $id } не знайдено
    [site] майданчик { $id } не знайдено
    [team] команду { $id } не знайдено
    [announcement] оголошення { $id } не знайдено
    [gateway] шлюз { $id } не знайдено
    [prompt] аудіоповідомлення { $id } не знайдено
    [inbox] скриньку { $id } не знайдено
    [conversation] листування { $id } не знайдено
    [campaign] кампанію { $id } не знайдено
    [do-not-call-list] стоп-лист { $id } не знайдено
    [score-card] форму оцінювання { $id } не знайдено
    [score-card-item] критерій { $id } не знайдено
    [quality-policy] політику якості черги { $id } не знайдено
    [review] оцінювання { $id } не знайдено
    [reviewable-contact] завершене звернення { $id } за участю оператора не знайдено
    [time-zone] часовий пояс { $id } не знайдено
    [asset] ресурс { $id } не знайдено
    [incident] інцидент { $id } не знайдено
    [skill] навичку { $id } не знайдено
    [calendar] календар { $id } не знайдено
    [principal] обліковий запис { $id } не знайдено
    [contact] звернення { $id } не знайдено
    [live-contact] активне звернення { $id } не знайдено
    [recording-of] запис розмови для звернення { $id } не знайдено
    [colleague] колегу { $id } не знайдено
    [consultation] консультацію { $id } не знайдено
    [drill] навчання { $id } не знайдено
    [elevation] право на зміни { $id } не знайдено
    [alarm] тривогу { $id } не знайдено
    [node] вузол { $id } не знайдено
    [token] токен { $id } не знайдено
    [timetable] правила { $id } не знайдено
    [SSH-key] ключ SSH { $id } не знайдено
    [session] сеанс { $id } не знайдено
    [invitation] запрошення не знайдено: його використано або воно вже не діє
    [word-of-the-OpenID-provider-for] немає підтвердження від провайдера OpenID для { $id }
    [password-of] { $id } не має пароля
    [certificate] сертифікат { $id } не знайдено
    [ingress] вхідний шлюз { $id } не знайдено
    [break] перерву { $id } не знайдено
    [disposition] результат звернення { $id } не знайдено
    [island] майданчик не перебуває в автономному режимі
    [webhook] вебхук { $id } не знайдено
    [sender] { $id } більше не надсилає подій цього вебхука
   *[other] не знайдено: { $kind } { $id }
}
rejection-wrong-node = вузол { $node } не приймає сеансів: { $why }
rejection-wrong-site-state = операція недоступна, стан майданчика { $site }: { $state }
rejection-wrong-state = операція недоступна, стан звернення { $contact }: { $state }
rejection-wrong-version = рівень функцій кластера — { $now }; його можна підвищити до { $next }, а не до { $to }

## Campaigns and the do-not-call list.

rejection-callback-pending = зворотний дзвінок на цей номер уже очікує
rejection-campaign-active = кампанія { $campaign } триває або має активні дзвінки
rejection-campaign-ended = кампанію { $campaign } завершено
rejection-campaign-exists = кампанія { $campaign } уже існує
rejection-dial-rejected = номер із цього рядка зараз не можна набрати
rejection-outside-calling-hours = цей час поза дозволеними годинами дзвінків клієнту
rejection-do-not-call = номер є у стоп-листі
rejection-do-not-call-stale = стоп-лист завантажується; повторіть за кілька секунд
rejection-incomplete-number = неповний номер телефону: вкажіть його з + і кодом країни
rejection-premium-number = це номер із підвищеним тарифом
rejection-impossible-number = такого номера телефону не існує; перевірте цифри
rejection-lease-lost = оренду скриньки втрачено
rejection-unread-messages = клієнт надіслав нове повідомлення
rejection-own-review = не можна оцінювати власне звернення або розглядати апеляцію на власну оцінку
rejection-review-state = поточний стан оцінки не дозволяє цієї дії
rejection-review-exists = частина звернення цього оператора вже має відкриту оцінку
review-rejected-answer = для критерію { $item } виберіть один із його варіантів
