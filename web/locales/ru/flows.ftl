## Editor

flows-steps = Шаги
flows-step-count = { $count ->
    [one] { $count } шаг
    [few] { $count } шага
   *[other] { $count } шагов
}
flows-back = Назад к сценариям
flows-settings = Настройки сценария
flows-id-hint = На него ссылается план набора. Позже изменить нельзя.
flows-start-language = Начальный язык
flows-start-language-hint = Код, например uk. Если пусто, сохраняется язык звонка.
flows-first-step = Первый шаг
flows-add-step = Добавить шаг
flows-steps-full = В сценарии может быть до { $count } шагов
flows-start-here = Сделать первым
flows-delete-step = Удалить шаг
flows-delete-effect = Звонки на номера, направленные в этот сценарий, будут попадать в резервную очередь.

## Graph

flows-graph = Схема
flows-graph-hint = Выберите шаг, чтобы открыть его
flows-graph-keys = Переходите между шагами стрелками, а открывайте шаг клавишей Enter.
flows-tag-start = Начало
flows-tag-problem = Требует внимания
flows-tag-unreachable = Недостижим
flows-legend-step = Шаг
flows-legend-final = Выход из сценария
flows-legend-fallback = Резервный переход

## Actions and their exits

flows-action-next = Воспроизведение
flows-action-menu = Меню
flows-action-input = Ввод цифр
flows-action-calendar = Часы работы
flows-action-language = Смена языка
flows-action-lookup = Запрос к CRM
flows-action-branch = Ветвление
flows-action-callback = Обратный звонок
flows-action-voicemail = Голосовая почта
flows-action-queue = В очередь
flows-action-transfer = Перевод
flows-action-hang-up = Завершение
flows-exit-menu-otherwise = Нет выбора
flows-exit-input-next = Введено
flows-exit-input-otherwise = Не введено
flows-exit-lookup-next = Найден
flows-exit-lookup-otherwise = Не найден
flows-exit-branch-otherwise = Другое значение
flows-exit-callback-next = Заказан
flows-exit-callback-otherwise = Невозможен
flows-exit-voicemail-next = Записано
flows-exit-voicemail-otherwise = Без сообщения

## The keys of a step

flows-key-play = Речь
flows-key-invalid = После неверного ввода
flows-key-self-service = Считать самообслуживанием
flows-key-language = Язык
flows-key-calendar = Календарь
flows-key-open = Открыто
flows-key-closed = Закрыто
flows-key-input = Сохранить в атрибут
flows-key-digits = Количество цифр
flows-key-min-digits = Минимум цифр
flows-key-sensitive = Конфиденциальные данные
flows-key-attempts = Попытки
flows-key-timeout = Тайм-аут
flows-key-lookup = CRM очереди
flows-key-on-error = Ошибка CRM
flows-key-branch = Атрибут
flows-key-callback = Очередь обратных звонков
flows-key-voicemail = Очередь голосовой почты
flows-key-queue = Очередь
flows-key-priority = Приоритет
flows-key-transfer = Номер
flows-key-hang-up = Завершить звонок
flows-key-next = Следующий шаг
flows-key-otherwise = Резервный шаг
flows-menu-key = Клавиша { $value }
flows-branch-value = Значение { $value }

## The form of a step

flows-step-title = Шаг { $id }
flows-step-id = Идентификатор шага
flows-step-action = Действие
flows-exits = Переходы
flows-retry = Повторы
flows-choose = Выберите…
flows-none-available = Нет доступных
flows-new-step = Добавить новый шаг
flows-as-not-found = Как «Не найден»
flows-add-key = Добавить клавишу
flows-add-value = Добавить значение
flows-add-speech = Добавить элемент
flows-case-key = Клавиша варианта { $number }
flows-case-value = Значение варианта { $number }
flows-case-target = Шаг варианта { $number }
flows-case = Вариант { $number }
flows-part = { $list }, элемент { $number }
flows-part-kind = Тип: { $part }
flows-move-up = Переместить вверх: { $name }
flows-speech-prompt = Аудио
flows-speech-sound = Звук АТС
flows-speech-number = Число
flows-speech-digits = Цифры
flows-speech-amount = Сумма
flows-speech-date = Дата
flows-unit = Аудио для валюты
flows-subunit = Аудио для сотых
flows-callback-hint = В списке — очереди, принимающие обратные звонки.
flows-voicemail-hint = В списке — очереди, принимающие сообщения.
flows-lookup-hint = В списке — очереди, для которых задан lookup_url.
flows-transfer-hint = Номер в плане набора площадки, на которую поступил звонок.
flows-sensitive-hint = Для PIN-кода: отправляется в CRM, но не сохраняется и не озвучивается.
flows-self-service-hint = Абоненты, которые дошли до этого шага и обошлись без оператора, считаются обслуженными.

## Problems

flows-id-invalid = До 63 символов: строчные латинские буквы, цифры, точки, дефисы и подчёркивания. Первый символ — буква или цифра.
flows-id-taken = У другого шага такой же идентификатор.
flows-target-missing = Выберите следующий шаг.
flows-case-repeated = Уже есть в списке.
flows-number-invalid = Введите число от { $min } до { $max }.
flows-action-dial = Набрать внутренний номер
flows-key-dial = Атрибут с внутренним номером
flows-key-range = Разрешённые номера
flows-exit-dial-otherwise = Вне диапазона
flows-speech-month = Месяц
flows-speech-unreadable = Атрибут отсутствует или некорректен
flows-try = Попробовать
flows-try-hint = С несохранёнными изменениями. Без звонка и сохранения данных.
flows-try-log = Что слышит абонент
flows-try-attributes = Атрибуты звонка и результатов поиска
flows-try-open = В рабочие часы
flows-try-restart = Начать заново
flows-try-wait = Шаг { $step } ждёт клавишу.
flows-try-lookup = Шаг { $step } ищет клиента. Выберите результат.
flows-try-callback = Заказан обратный звонок из очереди { $target }. Выберите результат.
flows-try-voicemail = Абонент записывает сообщение для { $target }. Выберите результат.
flows-try-queue = Абонент встаёт в очередь { $target }.
flows-try-transfer = Звонок переведён на { $target }.
flows-try-hang-up = Звонок завершается на шаге { $step }.
flows-try-event-timeout = Без ответа
flows-try-event-found = Найдено
flows-try-event-not-found = Не найдено
flows-try-event-succeeded = Успешно
flows-try-event-failed = Ошибка
