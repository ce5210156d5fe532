### The health of gateways and external services.

advice-conversations-overdue = Их очереди заполнены более чем наполовину, или ни одна очередь не принимает их канал. Добавьте операторов или увеличьте `length_max`. Операторы также могут возобновить их из списка входящих.
advice-pbx-feature-failing = Для `current-dial-plan` выполните `quorumcall gateway setup`; если вы изменяли план набора, перенесите в него изменения из образца и перезагрузите его. Для `current-connector` обновите шлюз площадки; до тех пор операторы не могут входить там с чужих телефонов. Для `trunk-options` выполните `quorumcall gateway setup` и перечитайте конфигурацию Asterisk или задайте для этого транка `allow_transfer = no`; до тех пор клиент может перевести оператора. Для `amd` загрузите app_amd и выполните `quorumcall gateway setup`; до этого каждый ответ попадает к оператору. Для звуков установите базовые звуки Asterisk на этом языке; до этого сценарии читают числа по-английски. Для `rtp-filter` выполните `nft --file stale-rtp.nft` от имени root в каталоге площадки; до этого новый звонок может получить звук аварийно прерванного. Для `flow-transfer` исправьте номер в сценарии IVR или разрешите его префикс; до тех пор абоненты попадают в резервную очередь.
advice-queue-exit-missing = Сценария не существует, или у очереди голосовой почты нет канала `message`. Исправьте `closed`, `overflow` или `keys` очереди.
advice-sent-folder-failing = Клиенты получают ответы, и они есть в переписке. Проверьте квоту ящика и `sent_folder`. Следующий скопированный ответ снимет тревогу.
service-gateway-reporting = отправляет отчёты
service-gateway-silent = НЕТ ОТЧЁТОВ
service-retire-confirm = Вывести шлюз из эксплуатации?
service-retire-effect = его сервисы исчезнут из списка, а отсутствие отчётов не будет вызывать тревогу, пока он снова не отправит отчёт
service-retire-plan = вывести шлюз { $gateway } из эксплуатации
service-state-failing = СБОЙ: { $cause }
service-state-healthy = исправен

## Explanations of alarms.

advice-gateway-silent = Процесс шлюза не отправляет отчёты уже 30 с, поэтому состояние его сервисов неизвестно. Запустите его или восстановите сеть: `systemctl status quorumcall-gateway`. Если он намеренно удалён или возвращён к старой версии, выполните `quorumcall service retire`.
advice-pbx-failing = Коннектор не может управлять Asterisk, поэтому площадка не принимает новые звонки. Запустите или перезапустите Asterisk и сверьте [asterisk] в gateway.toml с ari.conf.
advice-site-trunk-failing = Абоненты этой площадки не могут соединиться с операторами другой. Причину показывает `quorumcall service list`. Откройте RTP-порты Asterisk (UDP) между двумя площадками и выполните `quorumcall gateway setup` на обеих АТС.
advice-trunk-failing = Исходящие звонки не проходят через транк. Проверьте его регистрацию и учётные данные в Asterisk и счёт у оператора связи. Тревога исчезнет, когда звонок пройдёт.
advice-inbox-receive-failing = Новые сообщения ждут на почтовом сервере или в мессенджере; Telegram удаляет их через 24 часа. Проверьте сервер и пароль или токен командой `quorumcall gateway check`.
advice-inbox-send-failing = Ответы ждут в очереди отправки, попытки повторяются. Проверьте квоту отправки, а сервер и учётные данные — командой `quorumcall gateway check`.
advice-crm-failing = Обращения маршрутизируются без данных CRM. Проверьте CRM, lookup_url очереди и секрет в [lookups]. Тревога исчезнет после успешного поиска.
advice-webhook-failing = События хранятся три дня и будут доставлены по порядку, когда получатель восстановится. Проверьте, работает ли получатель и есть ли у него секрет вебхука.
advice-transcription-failing = Записи сохраняются и будут распознаны, когда сервис восстановится. Проверьте сервис, его ключ API и квоту командой `quorumcall gateway check`.
advice-recording-files-failing = Не удаётся удалить звук, записанный во время пауз. Дайте пользователю шлюза право записи в каталог записей Asterisk и его файлы. Если в логе указан повреждённый файл журнала выгрузки, проверьте его запись на АТС и удалите этот файл.

## Labels and parts of alarms, which are looked up by their English text.

service-column-backlog = ОЖИДАЮТ
service-column-error = ПОСЛЕДНЯЯ ОШИБКА
service-column-gateway = ШЛЮЗ
service-column-processes = ПРОЦЕССЫ
service-failure-credentials = учётные данные отклонены
service-failure-rejected = запросы отклоняются
service-failure-throttled = квота исчерпана
service-failure-timeout = нет ответа на запросы
service-failure-unreachable = не удаётся подключиться
service-limit-gateways = шлюзов под мониторингом
service-limit-services = сервисов шлюза
service-list-empty = нет отчётов о внешних сервисах
service-list-no-gateways = ни один шлюз не отправил отчёт

## Command-line help. The English must match the command's doc comment.

help-service = Следить за шлюзами и их внешними сервисами
help-service-gateway = Учётная запись шлюза из `service list`
help-service-list = Показать состояние шлюзов, АТС, транков, ящиков, CRM, вебхуков и сервисов распознавания
help-service-retire = Прекратить мониторинг шлюза, который отключён навсегда
advice-inbox-routing-failing = Письма по этому правилу ждут в собственной очереди ящика. Исправьте правило или создайте его очередь либо навык; `quorumcall gateway check` показывает отсутствующие. Тревогу снимает следующее письмо, направленное правилом, или изменение правил.
advice-inbox-rerouted = Сообщения ждут в другой очереди. Создайте названную очередь с каналом `message` или исправьте очередь адаптера либо бота. После исправления тревога исчезает в течение трёх дней.
advice-inbox-import-offered = Операторы не увидят эти письма, пока администратор их не импортирует. Примите решение в разделе «Каналы» веб-приложения или командой `quorumcall inbox import` либо `quorumcall inbox skip-import`.
advice-webhook-rejected = Получатель час отклонял некоторые события, хотя принимал другие. Исправьте получателя и отправьте события повторно. Через три дня повторная отправка лишь отметит их как пропущенные.
