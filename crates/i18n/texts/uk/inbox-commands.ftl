### Transcripts, inboxes, canned replies and response times on the command line.

inbox-delete-confirm = Видалити скриньку?
inbox-delete-effect = позицію читання буде втрачено, тож нова скринька з цією назвою може пропустити або повторити повідомлення
inbox-delete-plan = видалити скриньку { $inbox }
inbox-delete-unsent = відповідей, які не буде доставлено: { $count }
inbox-lease-expired = НЕМАЄ (оренда минула)
transcript-attachment = вкладення: { $name } ({ $bytes } Б)
transcript-author-agent = від оператора { $agent }
transcript-author-customer = від клієнта
transcript-author-system = автоматичне повідомлення
transcript-delivery-failed = НЕ ДОСТАВЛЕНО: { $why }
transcript-delivery-pending = очікує доставлення
transcript-empty = повідомлень не знайдено
transcript-more-matches = Є й давніші збіги: збільште --last або уточніть пошук.
transcript-subject = тема: { $subject }
transcript-truncated = скорочено; повний текст зберігається в джерелі

## Labels and parts of rejections, which are looked up by their English text.

canned-reply-invalid-text = шаблон відповіді не може бути порожнім або містити керівні символи
canned-reply-limit-count = шаблони відповідей у черзі
canned-reply-limit-text = байти в шаблоні відповіді
canned-reply-limit-total = байти в усіх шаблонах відповідей черги
inbox-column-adapter = АДАПТЕР
inbox-column-inbox = СКРИНЬКА
inbox-column-oldest = НАЙДАВНІША
inbox-column-reader = ЧИТАЄ
inbox-column-unsent = НЕ НАДІСЛАНО
inbox-list-empty = скриньок немає
responses-column-first = ПЕРША ВІДПОВІДЬ
responses-column-resolution = ЧАС ВИРІШЕННЯ
responses-column-responded = З ВІДПОВІДДЮ
responses-fact-first = перша відповідь
responses-fact-messages = повідомлень
responses-fact-resolution = час вирішення

## Command-line help. The English must match the command's doc comment.

help-inbox = Керувати скриньками чатів, пошти й месенджерів
help-inbox-delete = Видалити непотрібну скриньку з її позицією читання й ненадісланими відповідями
help-inbox-list = Показати скриньки, їхні шлюзи, діалоги й ненадіслані відповіді
help-inbox-name = Назва скриньки з `inbox list`
help-message = Читати й шукати повідомлення чатів, пошти й месенджерів
help-message-agent = Лише повідомлення, написані, коли звернення обробляв цей оператор
help-message-list = Показати листування звернення
help-message-queue = Лише повідомлення, написані, коли звернення було в цій черзі
help-message-search = Знайти повідомлення за текстом, від найновіших
help-message-words = Слова, кожне з яких має бути в тексті або темі, без урахування регістру
help-report-responses = Натомість показати час першої відповіді й вирішення для чатів, листів і повідомлень
help-message-release = Передати відкладене повідомлення операторам
help-message-set-aside = Лише відкладені й не передані операторам повідомлення, як-от автовідповіді
help-message-missed = Лише чати, що закрилися під час очікування

## Set-aside messages and undelivered replies.

message-release-confirm = Передати повідомлення операторам?
message-release-effect = повідомлення долучиться до відкритої розмови або стане в чергу як нове звернення
message-release-plan = передати операторам відкладене повідомлення { $contact }
transcript-released = передано операторам
transcript-returned = відповідь у зверненні { $contact } НЕ ДОСТАВЛЕНО:
transcript-set-aside = відкладено: { $reason }
help-customer-unlink = Видалити зв’язок між ідентифікаторами клієнта, який оператор створив під час звернення
help-report-opening-hours = Рахувати лише робочі години, без часу очікування на клієнта
customer-unlink-confirm = Видалити зв’язок?
customer-unlink-effect = обидва ідентифікатори знову матимуть окремі історію, експорт і стирання
customer-unlink-plan = видалити зв’язок клієнта зі звернення { $contact }
customer-erase-linked = ці пов’язані ідентифікатори також буде стерто: { $ids }
customer-fact-linked = пов’язані ідентифікатори
transcript-author-note = внутрішня примітка: { $name }
help-inbox-import = Імпортувати непрочитані листи, отримані до додавання скриньки
help-inbox-skip-import = Відмовитися від імпорту непрочитаних листів скриньки
inbox-import-confirm = Застосувати це рішення?
inbox-import-effect = листи стануть у чергу як нові й збережуть час надходження
inbox-import-offer = Непрочитаних листів, отриманих до додавання { $inbox }: { $count }. Виконайте `quorumcall inbox import { $inbox }`.
inbox-import-plan = імпортувати непрочитані листи { $inbox } ({ $count })
inbox-skip-import-effect = листи залишаться у скриньці, імпорт більше не пропонуватиметься
inbox-skip-import-plan = пропустити непрочитані листи { $inbox } ({ $count })
