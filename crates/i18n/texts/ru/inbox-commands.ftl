### Transcripts, inboxes, canned replies and response times on the command line.

inbox-delete-confirm = Удалить ящик?
inbox-delete-effect = позиция чтения будет потеряна, поэтому новый ящик с этим именем может пропустить или повторить сообщения
inbox-delete-plan = удалить ящик { $inbox }
inbox-delete-unsent = ответов, которые не будут доставлены: { $count }
inbox-lease-expired = НЕТ (аренда истекла)
transcript-attachment = вложение: { $name } ({ $bytes } Б)
transcript-author-agent = от оператора { $agent }
transcript-author-customer = от клиента
transcript-author-system = автоматическое сообщение
transcript-delivery-failed = НЕ ДОСТАВЛЕНО: { $why }
transcript-delivery-pending = ожидает доставки
transcript-empty = сообщения не найдены
transcript-more-matches = Есть и более ранние совпадения: увеличьте --last или уточните поиск.
transcript-subject = тема: { $subject }
transcript-truncated = сокращено; полный текст хранится в источнике

## Labels and parts of rejections, which are looked up by their English text.

canned-reply-invalid-text = шаблон ответа не может быть пустым или содержать управляющие символы
canned-reply-limit-count = шаблоны ответов в очереди
canned-reply-limit-text = байты в шаблоне ответа
canned-reply-limit-total = байты во всех шаблонах ответов очереди
inbox-column-adapter = АДАПТЕР
inbox-column-inbox = ЯЩИК
inbox-column-oldest = САМЫЙ СТАРЫЙ
inbox-column-reader = ЧИТАЕТ
inbox-column-unsent = НЕ ОТПРАВЛЕНО
inbox-list-empty = ящиков нет
responses-column-first = ПЕРВЫЙ ОТВЕТ
responses-column-resolution = ВРЕМЯ РЕШЕНИЯ
responses-column-responded = С ОТВЕТОМ
responses-fact-first = первый ответ
responses-fact-messages = сообщений
responses-fact-resolution = время решения

## Command-line help. The English must match the command's doc comment.

help-inbox = Управлять ящиками чатов, почты и мессенджеров
help-inbox-delete = Удалить ненужный ящик с его позицией чтения и неотправленными ответами
help-inbox-list = Показать ящики, их шлюзы, диалоги и неотправленные ответы
help-inbox-name = Имя ящика из `inbox list`
help-message = Читать и искать сообщения чатов, почты и мессенджеров
help-message-agent = Только сообщения, написанные, когда обращение обрабатывал этот оператор
help-message-list = Показать переписку обращения
help-message-queue = Только сообщения, написанные, когда обращение было в этой очереди
help-message-search = Найти сообщения по тексту, начиная с новых
help-message-words = Слова, каждое из которых должно быть в тексте или теме, без учёта регистра
help-report-responses = Вместо этого показать время первого ответа и решения для чатов, писем и сообщений
help-message-release = Передать отложенное сообщение операторам
help-message-set-aside = Только отложенные и не переданные операторам сообщения, например автоответы
help-message-missed = Только чаты, которые закрылись во время ожидания

## Set-aside messages and undelivered replies.

message-release-confirm = Передать сообщение операторам?
message-release-effect = сообщение добавится в открытую переписку или встанет в очередь как новое обращение
message-release-plan = передать операторам отложенное сообщение { $contact }
transcript-released = передано операторам
transcript-returned = ответ в обращении { $contact } НЕ ДОСТАВЛЕН:
transcript-set-aside = отложено: { $reason }
help-customer-unlink = Удалить связь между идентификаторами клиента, которую оператор создал во время обращения
help-report-opening-hours = Считать только рабочие часы, без времени ожидания клиента
customer-unlink-confirm = Удалить связь?
customer-unlink-effect = у обоих идентификаторов снова будут отдельные история, экспорт и стирание
customer-unlink-plan = удалить связь клиента из обращения { $contact }
customer-erase-linked = эти связанные идентификаторы тоже будут стёрты: { $ids }
customer-fact-linked = связанные идентификаторы
transcript-author-note = внутренняя заметка: { $name }
help-inbox-import = Импортировать непрочитанные письма, полученные до добавления ящика
help-inbox-skip-import = Отказаться от импорта непрочитанных писем ящика
inbox-import-confirm = Применить это решение?
inbox-import-effect = письма встанут в очередь как новые и сохранят время поступления
inbox-import-offer = Непрочитанных писем, полученных до добавления { $inbox }: { $count }. Выполните `quorumcall inbox import { $inbox }`.
inbox-import-plan = импортировать непрочитанные письма { $inbox } ({ $count })
inbox-skip-import-effect = письма останутся в ящике, импорт больше не будет предложен
inbox-skip-import-plan = пропустить непрочитанные письма { $inbox } ({ $count })
