### IVR flows.

apply-object-flow = сценарій { $id }
apply-removed-flows = сценаріїв — { $gone } із { $all }
config-kind-flows = IVR-сценарії
flow-action-required = глухий кут: додайте next або дію, наприклад menu, queue чи hang_up = true
flow-dead-end = глухий кут: у { $key } потрібно вказати наступний крок
flow-digits-required = для input потрібне digits — кількість цифр
flow-key-invalid = клавішею може бути 0–9, * або #
flow-key-unused = { $key } не стосується дії цього кроку; крок має одну дію
flow-loop = ці кроки повторювалися б нескінченно, якби абонент не натискав клавіш: { $steps }
flow-range-invalid = діапазон задають два внутрішні номери однакової довжини за зростанням, до 8 цифр
flow-range-required = для `dial` потрібен діапазон внутрішніх номерів `range`, наприклад "200-299"
flow-speech-invalid = елемент мовлення — це ідентифікатор аудіоповідомлення або таблиця з sound, number, digits, date чи amount з unit і subunit
flow-step-duplicate = інший крок має такий самий ідентифікатор
flow-step-entry = сценарій { $flow }, крок { $step }
flow-step-unknown = глухий кут: у сценарії немає кроку { $target }
flow-step-unreachable = попередження: жоден абонент не може потрапити на крок { $step } сценарію { $flow }
ivr-flow-not-found = сценарію { $flow } немає
ivr-flow-not-found-remedy = перевірте ідентифікатор або протестуйте незастосований сценарій з -f centre.toml
ivr-known-flows = наявні сценарії: { $flows }
ivr-no-flows = у конфігурації немає сценаріїв
ivr-outcome-abandoned = абонент поклав слухавку
ivr-outcome-callback = замовлено зворотний дзвінок
ivr-outcome-voicemail = залишено голосове повідомлення
ivr-outcome-contained = самообслуговування
ivr-outcome-disconnected = завершено сценарієм
ivr-outcome-queued = спрямовано в чергу
ivr-outcome-transferred = переведено на номер
ivr-report-failed = не вдалося створити звіт про IVR
ivr-test-attribute-invalid = очікується назва та значення, наприклад balance=12.50
ivr-test-callback = замовляє зворотний дзвінок у черзі { $queue }
ivr-test-voicemail = записує голосове повідомлення для черги { $queue }
ivr-test-disconnect = завершує дзвінок
ivr-test-found = CRM знайшла клієнта
ivr-test-hang-up = абонент кладе слухавку
ivr-test-keys = абонент натискає { $keys }
ivr-test-keys-invalid = очікується до 1000 клавіш: від 0 до 9, * і #, t — тайм-аут, h — покласти слухавку
ivr-test-lookup-failed = запит до CRM не вдається
ivr-test-no-callback = зворотний дзвінок неможливий
ivr-test-no-voicemail = абонент не залишає повідомлення
ivr-test-not-found = CRM не знайшла клієнта
ivr-test-outcome = результат: { $outcome }
ivr-test-plays = відтворює { $speech }
ivr-test-plays-in = відтворює { $speech } ({ $language })
ivr-test-prompt = Клавіші (Enter — чекати, h — покласти слухавку):
ivr-test-queue = спрямовує абонента в чергу { $queue } з пріоритетом { $priority }
ivr-test-timeout = немає натискань протягом { $duration }
ivr-test-transfer = переводить абонента на { $number }
ivr-test-unreadable = нічого (атрибут { $attribute } відсутній або некоректний)
ivr-timeline-step = крок IVR { $step }

## Labels and parts of rejections, which are looked up by their English text.

ivr-attempts = кількість спроб на кроці
ivr-cases-invalid = меню чи розгалуження потребує принаймні одного варіанта, без повторів
ivr-column-callbacks = ЗВОРОТНІ ДЗВІНКИ
ivr-column-voicemails = ГОЛОСОВА ПОШТА
ivr-column-choices = ВИБІР
ivr-column-containment = САМООБСЛУГОВУВАННЯ
ivr-column-disconnected = ЗАВЕРШЕНО СЦЕНАРІЄМ
ivr-column-flow = СЦЕНАРІЙ
ivr-column-transferred = ПЕРЕВЕДЕНО
ivr-digits-max = найбільша кількість цифр
ivr-digits-min = найменша кількість цифр
ivr-flow-empty = сценарій потребує принаймні одного кроку
ivr-flow-loop = у сценарії є цикл без введення
ivr-format-attribute = від 1 до 64 символів з A-Z, a-z, 0-9, '.', '_' і '-'
ivr-format-extension = від 1 до 32 символів з 0-9, '+', '*' і '#'
ivr-input-reserved = введення не може задавати атрибути from, to, name, flow та ivr
ivr-kind-flow = сценарій
ivr-kind-flows = сценарії
ivr-limit-bytes = байтів у сценарії
ivr-limit-cases = значень у розгалуженні
ivr-limit-speech = елементів мовлення на кроці
ivr-limit-steps = кроків у сценарії
ivr-lookup-url-missing = черга кроку lookup повинна мати lookup_url
ivr-menu-keys = клавіші меню — це цифри від 0 до 9, * і #
ivr-report-empty = за цей період немає сеансів IVR
ivr-report-too-large = звіт про IVR завеликий; скоротіть період
ivr-step-duplicate = два кроки сценарію мають однаковий ідентифікатор
ivr-timeout-range = тайм-аут кроку має бути від 1s до 60s
ivr-value-keys = КЛАВІШІ
ivr-value-attribute = НАЗВА=ЗНАЧЕННЯ

## Command-line help. The English must match the command's doc comment.

help-ivr = Тестувати IVR-сценарії
help-ivr-attribute = Атрибут, з яким надходить дзвінок, наприклад from=+380441234567. Можна повторювати
help-ivr-crm = Атрибут, який повертає імітована CRM, наприклад balance=12.50. Можна повторювати
help-ivr-file = Прочитати сценарій із цього centre.toml, а не з кластера
help-ivr-flow = Ідентифікатор сценарію
help-ivr-hours = Вважати всі календарі відкритими чи закритими. Типово: їхній поточний стан
help-ivr-keys = Клавіші абонента: `t` — тайм-аут, `h` — покласти слухавку. Без цього параметра термінал запитує клавіші
help-ivr-lookup = Результат запитів до CRM
help-ivr-no-callback = Імітувати невдале замовлення зворотного дзвінка
help-ivr-no-voicemail = Не залишати повідомлення на кроках голосової пошти
help-ivr-test = Пройти IVR-сценарій як абонент, без телефона й без жодних змін
help-report-ivr = Звіт про самообслуговування за IVR-сценаріями та про вибір і відмови за кроками

## Voicemail

queue-empty-destination = порожня черга вважається закритою, тому в `empty` можна вказати лише сценарій чи голосову пошту з `closed`
queue-key-destination = `keys` зіставляє клавіші 0–9, * і # зі сценарієм або голосовою поштою
voicemail-limit-count = голосові повідомлення
voicemail-limit-minutes = хвилини голосових повідомлень
voicemail-kind = голосове повідомлення
voicemail-island = в автономному режимі голосові повідомлення не доставляються
