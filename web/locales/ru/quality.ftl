quality-tab-reviews = Оценки
quality-tab-report = Отчёт
quality-tab-transcripts = Расшифровки
quality-tab-cards = Формы оценки
quality-tab-policies = Политики
quality-not-found = Не найдено
quality-not-found-detail = Этой страницы не существует, или у вас нет к ней доступа.
quality-incomplete = Некоторые завершённые оценки могут отсутствовать
quality-incomplete-detail = На узле нет части записей, или их слишком много для поиска.
quality-more = Загрузить ещё
quality-confirm = Подтвердить
quality-save = Сохранить
quality-edit = Изменить
quality-delete = Удалить
quality-open-record = Открыть обращение

# The list of reviews
quality-contact = Обращение
quality-reviewer = Проверяющий
quality-score = Балл
quality-status = Статус
quality-status-pending = Ожидает
quality-status-scored = Оценено
quality-status-disputed = Апелляция
quality-status-final = Завершено
quality-status-cancelled = Отменено
quality-status-expired = Просрочено
quality-kind-sampled = Случайная выборка
quality-kind-manual = Выбрано вручную
quality-kind-low-csat = Низкий CSAT
quality-kind-phrase = Список фраз
quality-kind-calibration = Калибровка
quality-show-pending = Ожидают
quality-show-disputed = Апелляции
quality-show-scored = Оценённые
quality-show-all = Все
quality-no-reviews = Оценок нет
quality-no-reviews-detail = Политика очереди отбирает обращения автоматически. Оценку также можно начать из карточки обращения.
quality-no-own-reviews-detail = Ваши обращения появятся здесь, когда их оценит супервизор.

# Opening a review
quality-open = Оценить
quality-open-title = Оценить обращение
quality-open-subtitle = Выбранные вручную обращения не влияют на средний балл.
quality-open-submit = Начать оценку
quality-calibration-hint = Несколько проверяющих работают независимо, а затем сравнивают ответы. Оператор не видит результата.
quality-existing = Оценки этого обращения

# Scoring
quality-yes = Да
quality-no = Нет
quality-not-applicable = Неприменимо
quality-critical = Критичный
quality-critical-failure = Критическая ошибка
quality-weight-of = Вес { $weight }
quality-answered = Заполнено { $count } из { $total }
quality-submit = Отправить оценку
quality-submit-title = Отправить оценку { $score }?
quality-submit-detail = Оператор увидит ваши ответы и комментарии. Изменить их потом нельзя.
quality-submit-calibration-detail = После этого вы увидите ответы других проверяющих и не сможете изменить свои.
quality-next = Открыть следующую
quality-none-pending = Других обращений для оценки нет
quality-skip = Отменить оценку
quality-skip-detail = Оценка закроется без балла. Другое обращение взамен не отбирается.
quality-unscored = Балла нет
quality-unscored-detail = Обращение должен оценить супервизор. Собственные обращения оценивать нельзя.
quality-scored-by = Проверяющий: { $name }
quality-original-score = До апелляции: { $score }
quality-not-in-means = Не влияет на средний балл
quality-conversation = Переписка
quality-content-missing = Недоступно
quality-content-missing-detail = В кластере нет записи или сообщений этого оператора в этом обращении.
quality-removed = Обращение стёрто, или истёк срок хранения
quality-removed-detail = Его содержимое и комментарии удалены. Баллы сохранены.

# Comments
quality-comments = Комментарии
quality-comment = Новый комментарий
quality-comment-hint = Комментарий отмечает момент записи, в который вы начали его вводить.
quality-comment-subject = Тема комментария
quality-whole-contact = Общий комментарий
quality-write-comment = Написать комментарий
quality-add-comment = Добавить комментарий
quality-remove-comment = Удалить комментарий
quality-remove-time = Убрать отметку { $time }
quality-play-from = Воспроизвести с { $time }
quality-too-many-comments = Достигнут лимит комментариев. Сначала удалите один из них.

# Disputes
quality-dispute = Оспорить
quality-dispute-title = Оспорить оценку по критерию
quality-dispute-hint = Критерий можно оспорить один раз. Решение принимает другой супервизор, и ваш балл не снизится.
quality-dispute-submit = Подать апелляцию
quality-dispute-until = Можно оспорить до { $time }
quality-dispute-open = Ожидает решения второго супервизора
quality-dispute-upheld = Апелляция удовлетворена: { $name }
quality-dispute-rejected = Апелляция отклонена: { $name }
quality-dispute-lapsed = Апелляция закрыта без решения
quality-explanation = Пояснение
quality-decide = Рассмотреть
quality-decide-title = Рассмотреть апелляцию
quality-decide-hint = Оператор увидит ваше пояснение. Решение окончательное.
quality-decide-submit = Сохранить решение
quality-decision = Решение
quality-keep-answer = Отклонить: оставить «{ $name }»
quality-raise-answer = Удовлетворить: изменить на «{ $name }»

# Calibration
quality-blind = Другие оценки ({ $count }) скрыты, пока вы не отправите свою
quality-agreement = Совпадение
quality-agreeing = { $agreeing } из { $total }
quality-end-calibration = Завершить калибровку
quality-end-calibration-detail = Добавлять оценки больше будет нельзя, а отправленные ответы станут видны.

# The report
quality-mean = Средний балл
quality-team-mean = Средний балл команды
quality-margin = Погрешность
quality-count = Оценок
quality-review-count = Оценок: { $count }
quality-count-pending = Ожидают
quality-count-skipped = Закрыто без балла
quality-count-critical-failures = Критические ошибки
quality-count-disputed = Апелляции
quality-in-sample = В выборке
quality-by-agent = По операторам
quality-by-item = По критериям
quality-by-week = По неделям
quality-item = Критерий
quality-week = Неделя
quality-too-few = Мало обращений
quality-no-scores = В выборке за этот период нет оценённых обращений
quality-report-note = Учтена только случайная выборка. Погрешность дана в процентных пунктах для уровня доверия 95%: меньшая разница может быть случайной.

# Transcript search
quality-search = Найти
quality-search-label = Слова из разговора
quality-search-title = Поиск по расшифровкам разговоров
quality-search-hint = Введите до 8 слов подряд или их начала. Поиск охватывает только расшифрованные разговоры и фиксируется в журнале аудита.
quality-hits = Найденные разговоры
quality-hits-hint = Выберите реплику, чтобы слушать с этого места
quality-no-hits = Разговоры не найдены

# Score cards
quality-new-card = Новая форма
quality-no-cards = Форм оценки нет
quality-no-cards-detail = Форма содержит критерии оценки. Создайте её и выберите в политике очереди.
quality-queues = Очереди
quality-items = Критериев
quality-critical-items = Критичных
quality-name = Название
quality-item-number = Критерий { $number }
quality-weight = Вес
quality-is-critical = Критичный: 0 баллов обнуляет всю оценку
quality-is-optional = Разрешить «Неприменимо»
quality-add-item = Добавить критерий
quality-remove-item = Удалить критерий
quality-move-up = Переместить вверх
quality-move-down = Переместить вниз
quality-answer = Ответ
quality-points = Баллы
quality-default-choices = Ответы: да или нет
quality-customise-choices = Настроить ответы
quality-reset-choices = Только «да» или «нет»
quality-add-choice = Добавить ответ
quality-remove-choice = Удалить ответ
quality-choices-repeat = Названия и баллы ответов не должны повторяться.
quality-choices-need-zero = Худший ответ должен давать 0 баллов.
quality-needs-required-item = Хотя бы один критерий должен иметь вес и применяться всегда.
quality-card-revision-note = Изменения действуют только для новых оценок
quality-card-read-only = Формы могут изменять только администраторы и супервизоры всего центра
quality-card-saved = Форма сохранена
quality-card-deleted = Форма удалена
quality-delete-card = Удалить форму
quality-delete-card-detail = Существующие оценки сохранят свою копию. Форму нельзя удалить, пока её использует политика.

# Policies
quality-policy = Политика контроля качества
quality-policies-hint = Как отбираются и расшифровываются обращения каждой очереди
quality-sampling = Выборка
quality-sampling-summary = { $count } на оператора за { $period }
quality-next-sample = Следующая выборка
quality-actions = Действия
quality-set-up = Настроить
quality-no-card = Нет
quality-card-required = Для выборки, порога CSAT и списков фраз нужна форма оценки.
quality-per-agent = Оценок на оператора
quality-per-agent-hint = За каждый период. 0 отключает выборку.
quality-period = Период выборки
quality-csat-below = Порог CSAT
quality-csat-below-hint = Необязательно. Обращение с более низким CSAT идёт на оценку. Шкала 0–100: ответ 3 из 5 равен 50.
quality-dispute-window = Срок апелляции
quality-no-disputes = Без апелляций
quality-transcript-share = Доля записей, %
quality-transcript-share-hint = Нужен шлюз со службой распознавания речи.
quality-language = Код языка
quality-language-hint = Например, ru или uk. Оставьте пустым для автоопределения.
quality-phrase-lists = Списки фраз
quality-phrase-lists-hint = Совпадение в расшифровке отправляет разговор на оценку, но не влияет на балл.
quality-list-id = Идентификатор списка
quality-phrases = Фразы, по одной в строке
quality-phrases-missing = Срабатывает, только если ни одна фраза не прозвучала
quality-add-list = Добавить список фраз
quality-remove-list = Удалить список
quality-policy-saved = Политика сохранена
quality-delete-policy = Удалить политику
quality-delete-policy-detail = Выборка и расшифровка в этой очереди прекратятся. Существующие оценки и расшифровки останутся.

# Rejections
error-code-own-review = Нельзя оценивать собственное обращение или рассматривать апелляцию на собственную оценку.
error-code-review-state = Это действие уже недоступно. Обновите страницу, чтобы увидеть состояние оценки.
error-code-review-exists = Для этого оператора в обращении уже есть открытая оценка.
