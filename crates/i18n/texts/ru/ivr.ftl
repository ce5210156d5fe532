### IVR flows.

apply-object-flow = сценарий { $id }
apply-removed-flows = сценариев — { $gone } из { $all }
config-kind-flows = IVR-сценарии
flow-action-required = тупик: добавьте next или действие, например menu, queue или hang_up = true
flow-dead-end = тупик: в { $key } нужно указать следующий шаг
flow-digits-required = для input нужно digits — количество цифр
flow-key-invalid = клавишей может быть 0–9, * или #
flow-key-unused = { $key } не относится к действию этого шага; у шага одно действие
flow-loop = эти шаги повторялись бы бесконечно, если бы абонент не нажимал клавиш: { $steps }
flow-range-invalid = диапазон задают два внутренних номера одинаковой длины по возрастанию, до 8 цифр
flow-range-required = для `dial` нужен диапазон внутренних номеров `range`, например "200-299"
flow-speech-invalid = элемент речи — это идентификатор аудиосообщения или таблица с sound, number, digits, date либо amount с unit и subunit
flow-step-duplicate = у другого шага такой же идентификатор
flow-step-entry = сценарий { $flow }, шаг { $step }
flow-step-unknown = тупик: в сценарии нет шага { $target }
flow-step-unreachable = предупреждение: ни один абонент не может попасть на шаг { $step } сценария { $flow }
ivr-flow-not-found = сценария { $flow } нет
ivr-flow-not-found-remedy = проверьте идентификатор или протестируйте неприменённый сценарий с -f centre.toml
ivr-known-flows = имеющиеся сценарии: { $flows }
ivr-no-flows = в конфигурации нет сценариев
ivr-outcome-abandoned = абонент положил трубку
ivr-outcome-callback = заказан обратный звонок
ivr-outcome-voicemail = оставлено голосовое сообщение
ivr-outcome-contained = самообслуживание
ivr-outcome-disconnected = завершено сценарием
ivr-outcome-queued = направлено в очередь
ivr-outcome-transferred = переведено на номер
ivr-report-failed = не удалось создать отчёт об IVR
ivr-test-attribute-invalid = ожидается имя и значение, например balance=12.50
ivr-test-callback = заказывает обратный звонок в очереди { $queue }
ivr-test-voicemail = записывает голосовое сообщение для очереди { $queue }
ivr-test-disconnect = завершает звонок
ivr-test-found = CRM нашла клиента
ivr-test-hang-up = абонент кладёт трубку
ivr-test-keys = абонент нажимает { $keys }
ivr-test-keys-invalid = ожидается до 1000 клавиш: от 0 до 9, * и #, t — тайм-аут, h — положить трубку
ivr-test-lookup-failed = запрос к CRM не удаётся
ivr-test-no-callback = обратный звонок невозможен
ivr-test-no-voicemail = абонент не оставляет сообщения
ivr-test-not-found = CRM не нашла клиента
ivr-test-outcome = результат: { $outcome }
ivr-test-plays = воспроизводит { $speech }
ivr-test-plays-in = воспроизводит { $speech } ({ $language })
ivr-test-prompt = Клавиши (Enter — ждать, h — положить трубку):
ivr-test-queue = направляет абонента в очередь { $queue } с приоритетом { $priority }
ivr-test-timeout = нет нажатий в течение { $duration }
ivr-test-transfer = переводит абонента на { $number }
ivr-test-unreadable = ничего (атрибут { $attribute } отсутствует или некорректен)
ivr-timeline-step = шаг IVR { $step }

## Labels and parts of rejections, which are looked up by their English text.

ivr-attempts = количество попыток на шаге
ivr-cases-invalid = в меню или ветвлении нужен хотя бы один вариант, без повторов
ivr-column-callbacks = ОБРАТНЫЕ ЗВОНКИ
ivr-column-voicemails = ГОЛОСОВАЯ ПОЧТА
ivr-column-choices = ВЫБОР
ivr-column-containment = САМООБСЛУЖИВАНИЕ
ivr-column-disconnected = ЗАВЕРШЕНО СЦЕНАРИЕМ
ivr-column-flow = СЦЕНАРИЙ
ivr-column-transferred = ПЕРЕВЕДЕНО
ivr-digits-max = наибольшее количество цифр
ivr-digits-min = наименьшее количество цифр
ivr-flow-empty = в сценарии нужен хотя бы один шаг
ivr-flow-loop = в сценарии есть цикл без ввода
ivr-format-attribute = от 1 до 64 символов из A-Z, a-z, 0-9, '.', '_' и '-'
ivr-format-extension = от 1 до 32 символов из 0-9, '+', '*' и '#'
ivr-input-reserved = ввод не может задавать атрибуты from, to, name, flow и ivr
ivr-kind-flow = сценарий
ivr-kind-flows = сценарии
ivr-limit-bytes = байтов в сценарии
ivr-limit-cases = значений в ветвлении
ivr-limit-speech = элементов речи на шаге
ivr-limit-steps = шагов в сценарии
ivr-lookup-url-missing = у очереди шага lookup должен быть lookup_url
ivr-menu-keys = клавиши меню — это цифры от 0 до 9, * и #
ivr-report-empty = за этот период нет сеансов IVR
ivr-report-too-large = отчёт об IVR слишком велик; сократите период
ivr-step-duplicate = у двух шагов сценария одинаковый идентификатор
ivr-timeout-range = тайм-аут шага должен быть от 1s до 60s
ivr-value-keys = КЛАВИШИ
ivr-value-attribute = ИМЯ=ЗНАЧЕНИЕ

## Command-line help. The English must match the command's doc comment.

help-ivr = Тестировать IVR-сценарии
help-ivr-attribute = Атрибут, с которым поступает звонок, например from=+380441234567. Можно повторять
help-ivr-crm = Атрибут, который возвращает имитируемая CRM, например balance=12.50. Можно повторять
help-ivr-file = Прочитать сценарий из этого centre.toml, а не из кластера
help-ivr-flow = Идентификатор сценария
help-ivr-hours = Считать все календари открытыми или закрытыми. По умолчанию: их текущее состояние
help-ivr-keys = Клавиши абонента: `t` — тайм-аут, `h` — положить трубку. Без этого параметра терминал запрашивает клавиши
help-ivr-lookup = Результат запросов к CRM
help-ivr-no-callback = Имитировать неудачный заказ обратного звонка
help-ivr-no-voicemail = Не оставлять сообщения на шагах голосовой почты
help-ivr-test = Пройти IVR-сценарий как абонент, без телефона и без каких-либо изменений
help-report-ivr = Отчёт о самообслуживании по IVR-сценариям и о выборе и отказах по шагам

## Voicemail

queue-empty-destination = пустая очередь считается закрытой, поэтому в `empty` можно указать только сценарий или голосовую почту из `closed`
queue-key-destination = `keys` сопоставляет клавиши 0–9, * и # со сценарием или голосовой почтой
voicemail-limit-count = голосовые сообщения
voicemail-limit-minutes = минуты голосовых сообщений
voicemail-kind = голосовое сообщение
voicemail-island = в автономном режиме голосовые сообщения не доставляются
