quality-tab-reviews = Оцінювання
quality-tab-report = Звіт
quality-tab-transcripts = Розшифровки
quality-tab-cards = Форми оцінювання
quality-tab-policies = Політики
quality-not-found = Не знайдено
quality-not-found-detail = Цієї сторінки не існує, або ви не маєте до неї доступу.
quality-incomplete = Деяких завершених оцінювань може бракувати
quality-incomplete-detail = На вузлі бракує частини записів, або їх забагато для пошуку.
quality-more = Завантажити ще
quality-confirm = Підтвердити
quality-save = Зберегти
quality-edit = Змінити
quality-delete = Видалити
quality-open-record = Відкрити звернення

# The list of reviews
quality-contact = Звернення
quality-reviewer = Оцінювач
quality-score = Бал
quality-status = Статус
quality-status-pending = Очікує
quality-status-scored = Оцінено
quality-status-disputed = Апеляція
quality-status-final = Завершено
quality-status-cancelled = Скасовано
quality-status-expired = Прострочено
quality-kind-sampled = Випадкова вибірка
quality-kind-manual = Вибрано вручну
quality-kind-low-csat = Низький CSAT
quality-kind-phrase = Список фраз
quality-kind-calibration = Калібрування
quality-show-pending = Очікують
quality-show-disputed = Апеляції
quality-show-scored = Оцінені
quality-show-all = Усі
quality-no-reviews = Оцінювань немає
quality-no-reviews-detail = Політика черги відбирає звернення автоматично. Оцінювання також можна почати з картки звернення.
quality-no-own-reviews-detail = Ваші звернення з’являться тут, коли їх оцінить супервізор.

# Opening a review
quality-open = Оцінити
quality-open-title = Оцінити звернення
quality-open-subtitle = Вибрані вручну звернення не впливають на середній бал.
quality-open-submit = Почати оцінювання
quality-calibration-hint = Кілька оцінювачів працюють незалежно, а потім порівнюють відповіді. Оператор не бачить результату.
quality-existing = Оцінювання цього звернення

# Scoring
quality-yes = Так
quality-no = Ні
quality-not-applicable = Не застосовується
quality-critical = Критичний
quality-critical-failure = Критична помилка
quality-weight-of = Вага { $weight }
quality-answered = Заповнено { $count } із { $total }
quality-submit = Надіслати оцінку
quality-submit-title = Надіслати оцінку { $score }?
quality-submit-detail = Оператор побачить ваші відповіді й коментарі. Змінити їх потім не можна.
quality-submit-calibration-detail = Після цього ви побачите відповіді інших оцінювачів і не зможете змінити свої.
quality-next = Відкрити наступне
quality-none-pending = Інших звернень для оцінювання немає
quality-skip = Скасувати оцінювання
quality-skip-detail = Оцінювання закриється без бала. Інше звернення замість нього не відбирається.
quality-unscored = Бала немає
quality-unscored-detail = Звернення має оцінити супервізор. Власні звернення оцінювати не можна.
quality-scored-by = Оцінювач: { $name }
quality-original-score = До апеляції: { $score }
quality-not-in-means = Не впливає на середній бал
quality-conversation = Листування
quality-content-missing = Недоступно
quality-content-missing-detail = У кластері немає запису чи повідомлень цього оператора в цьому зверненні.
quality-removed = Звернення стерто, або минув строк зберігання
quality-removed-detail = Його вміст і коментарі видалено. Бали збережено.

# Comments
quality-comments = Коментарі
quality-comment = Новий коментар
quality-comment-hint = Коментар позначає момент запису, у який ви почали його вводити.
quality-comment-subject = Тема коментаря
quality-whole-contact = Загальний коментар
quality-write-comment = Написати коментар
quality-add-comment = Додати коментар
quality-remove-comment = Видалити коментар
quality-remove-time = Прибрати позначку { $time }
quality-play-from = Відтворити з { $time }
quality-too-many-comments = Досягнуто ліміту коментарів. Спершу видаліть один із них.

# Disputes
quality-dispute = Оскаржити
quality-dispute-title = Оскаржити оцінку за критерієм
quality-dispute-hint = Критерій можна оскаржити один раз. Рішення ухвалює інший супервізор, і ваш бал не знизиться.
quality-dispute-submit = Подати апеляцію
quality-dispute-until = Можна оскаржити до { $time }
quality-dispute-open = Очікує рішення другого супервізора
quality-dispute-upheld = Апеляцію задоволено: { $name }
quality-dispute-rejected = Апеляцію відхилено: { $name }
quality-dispute-lapsed = Апеляцію закрито без рішення
quality-explanation = Пояснення
quality-decide = Розглянути
quality-decide-title = Розглянути апеляцію
quality-decide-hint = Оператор побачить ваше пояснення. Рішення остаточне.
quality-decide-submit = Зберегти рішення
quality-decision = Рішення
quality-keep-answer = Відхилити: залишити «{ $name }»
quality-raise-answer = Задовольнити: змінити на «{ $name }»

# Calibration
quality-blind = Інші оцінки ({ $count }) приховано, доки ви не надішлете свою
quality-agreement = Збіг
quality-agreeing = { $agreeing } із { $total }
quality-end-calibration = Завершити калібрування
quality-end-calibration-detail = Додавати оцінки більше не можна буде, а надіслані відповіді стануть видимими.

# The report
quality-mean = Середній бал
quality-team-mean = Середній бал команди
quality-margin = Похибка
quality-count = Оцінок
quality-review-count = Оцінок: { $count }
quality-count-pending = Очікують
quality-count-skipped = Закрито без бала
quality-count-critical-failures = Критичні помилки
quality-count-disputed = Апеляції
quality-in-sample = У вибірці
quality-by-agent = За операторами
quality-by-item = За критеріями
quality-by-week = За тижнями
quality-item = Критерій
quality-week = Тиждень
quality-too-few = Замало звернень
quality-no-scores = У вибірці за цей період немає оцінених звернень
quality-report-note = Враховано лише випадкову вибірку. Похибку наведено у відсоткових пунктах для довірчого рівня 95%: менша різниця може бути випадковою.

# Transcript search
quality-search = Знайти
quality-search-label = Слова з розмови
quality-search-title = Пошук у розшифровках розмов
quality-search-hint = Введіть до 8 слів поспіль або їхні початки. Пошук охоплює лише розшифровані розмови й фіксується в журналі аудиту.
quality-hits = Знайдені розмови
quality-hits-hint = Виберіть репліку, щоб слухати з цього місця
quality-no-hits = Розмов не знайдено

# Score cards
quality-new-card = Нова форма
quality-no-cards = Форм оцінювання немає
quality-no-cards-detail = Форма містить критерії оцінювання. Створіть її та виберіть у політиці черги.
quality-queues = Черги
quality-items = Критеріїв
quality-critical-items = Критичних
quality-name = Назва
quality-item-number = Критерій { $number }
quality-weight = Вага
quality-is-critical = Критичний: 0 балів обнуляє всю оцінку
quality-is-optional = Дозволити «Не застосовується»
quality-add-item = Додати критерій
quality-remove-item = Видалити критерій
quality-move-up = Перемістити вгору
quality-move-down = Перемістити вниз
quality-answer = Відповідь
quality-points = Бали
quality-default-choices = Відповіді: так або ні
quality-customise-choices = Налаштувати відповіді
quality-reset-choices = Лише «так» або «ні»
quality-add-choice = Додати відповідь
quality-remove-choice = Видалити відповідь
quality-choices-repeat = Назви й бали відповідей не повинні повторюватися.
quality-choices-need-zero = Найгірша відповідь повинна мати 0 балів.
quality-needs-required-item = Принаймні один критерій повинен мати вагу й застосовуватися завжди.
quality-card-revision-note = Зміни діють лише для нових оцінювань
quality-card-read-only = Форми можуть змінювати лише адміністратори й супервізори всього центру
quality-card-saved = Форму збережено
quality-card-deleted = Форму видалено
quality-delete-card = Видалити форму
quality-delete-card-detail = Наявні оцінювання збережуть свою копію. Форму не можна видалити, доки її використовує політика.

# Policies
quality-policy = Політика контролю якості
quality-policies-hint = Як відбираються й розшифровуються звернення кожної черги
quality-sampling = Вибірка
quality-sampling-summary = { $count } на оператора за { $period }
quality-next-sample = Наступна вибірка
quality-actions = Дії
quality-set-up = Налаштувати
quality-no-card = Немає
quality-card-required = Для вибірки, порога CSAT і списків фраз потрібна форма оцінювання.
quality-per-agent = Оцінок на оператора
quality-per-agent-hint = За кожен період. 0 вимикає вибірку.
quality-period = Період вибірки
quality-csat-below = Поріг CSAT
quality-csat-below-hint = Необов’язково. Звернення з нижчим CSAT іде на оцінювання. Шкала 0–100: відповідь 3 із 5 дорівнює 50.
quality-dispute-window = Строк апеляції
quality-no-disputes = Без апеляцій
quality-transcript-share = Частка записів, %
quality-transcript-share-hint = Потрібен шлюз зі службою розпізнавання мовлення.
quality-language = Код мови
quality-language-hint = Наприклад, uk або en. Залиште порожнім для автовизначення.
quality-phrase-lists = Списки фраз
quality-phrase-lists-hint = Збіг у розшифровці надсилає розмову на оцінювання, але не впливає на бал.
quality-list-id = Ідентифікатор списку
quality-phrases = Фрази, по одній у рядку
quality-phrases-missing = Спрацьовує, лише якщо жодна фраза не прозвучала
quality-add-list = Додати список фраз
quality-remove-list = Видалити список
quality-policy-saved = Політику збережено
quality-delete-policy = Видалити політику
quality-delete-policy-detail = Вибірка й розшифрування в цій черзі припиняться. Наявні оцінювання й розшифровки залишаться.

# Rejections
error-code-own-review = Не можна оцінювати власне звернення чи розглядати апеляцію на власну оцінку.
error-code-review-state = Ця дія вже недоступна. Оновіть сторінку, щоб побачити стан оцінювання.
error-code-review-exists = Для цього оператора у зверненні вже є відкрите оцінювання.
