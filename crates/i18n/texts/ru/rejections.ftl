### Command rejections. Each id is `rejection-` and the error code.

rejection-address-taken = этот адрес использует узел { $node }; сначала выведите его из кластера или выберите другой адрес
rejection-agent-busy = у оператора { $agent } ещё есть активные обращения
rejection-agent-unavailable = оператор { $agent } недоступен для этого канала
rejection-already-initialised = кластер уже создан
rejection-authority-elsewhere = ключа центра сертификации нет ни на одном узле
rejection-bad-snapshot = некорректный снимок: { $what }
rejection-channel-not-taken = очередь { $queue } не принимает обращений по этому каналу
rejection-contact-id-reused = идентификатор { $contact } уже используется другим обращением
rejection-contact-over = обращение { $contact } завершено. Если это повтор запроса, ничего делать не нужно; для нового запроса клиента создайте обращение с другим id
rejection-conversation-taken = переписка { $contact } уже взята или изменилась; обновите список
rejection-customer-busy = клиент уже на линии, в обращении { $contact }
rejection-cut-off = площадка { $site } в автономном режиме и обслуживает только местных клиентов: повторите после восстановления связи
rejection-drill-over = фаза сбоя учений { $drill } завершилась; площадка восстанавливается
rejection-drill-overload = учения перегрузят очередь { $queue }
rejection-drill-running = учения { $drill } ещё идут; одновременно можно проводить только одни учения
rejection-drill-unsafe = учения в { $site } стали бы настоящей аварией: { $why }
rejection-fewer-voters = число узлов с голосом уменьшится с { $now } до { $count }; если так и задумано, подтвердите уменьшение
rejection-identity-revoked = удостоверение { $principal } отозвано
rejection-in-use = { $id } ещё используется: { $what }
rejection-invalid-address = «{ $text }» — не host:port
rejection-invalid-attributes = некорректные атрибуты: { $what }
rejection-invalid-config = некорректная конфигурация: { $what }
rejection-invalid-id = { $kind ->
    [telephone-number] «{ $text }» — не номер телефона
    [language] «{ $text }» — не код языка
    [key] «{ $text }» — не код: нужно от 1 до 4 цифр
   *[other] «{ $text }» — некорректный идентификатор
}
rejection-invalid-label = текст должен занимать от 1 до 200 байт и не содержать управляющих символов: «{ $text }»
rejection-island-over = площадка { $site } вышла из автономного режима: отправьте запрос кластеру
rejection-last-admin = не останется ни одного администратора с действующим сертификатом; сначала выдайте сертификат другому
rejection-last-voter = не останется ни одного узла с голосом
rejection-leader-stays = лидерство не передано: { $why }
rejection-limit-reached = превышен лимит ({ $what }): не больше { $max }
rejection-malformed = некорректные данные: { $what }
rejection-named-twice = { $kind ->
    [skill] навык { $text } указан дважды
    [queue] очередь { $text } указана дважды
    [site] площадка { $text } указана дважды
    [team] команда { $text } указана дважды
    [language] язык { $text } указан дважды
    [group] группа { $text } указана дважды
    [attribute] атрибут { $text } указан дважды
   *[other] { $text } указано дважды
}
rejection-needs-upgrade = требуется уровень функций { $needs }, а кластер работает на уровне { $now }; завершите обновление: `quorumcall cluster finalize-upgrade`
rejection-no-connector = в { $site } ни один коннектор не связан с кластером
rejection-no-site = площадка не указана ни в обращении, ни для его входного шлюза
rejection-node-dropped = узел { $node } больше не входит в кластер и скоро будет удалён; чтобы присоединить машину снова, очистите её каталог данных, кроме `island`, `backups` и `recording-store`
rejection-node-identity = { $name } — имя узла, и оно действует, пока узел в кластере; чтобы отозвать его, удалите узел: `node remove`
rejection-node-leaving = узел { $node } выводят из кластера
rejection-node-stays = узел { $node } не выводится из кластера
rejection-not-a-replay = этот кластер создан не для воспроизведений; время журнала ведёт его лидер
rejection-not-elevated = ничего не изменено: { $why }. Чтобы получить право на изменения на время, введите в консоли `:elevate 15m ПРИЧИНА`
rejection-not-first = команда, которая переводит время, должна быть первой в своей записи
rejection-not-initialised = кластер ещё не создан
rejection-not-permitted = доступ запрещён: для { $principal } нужна одна из ролей: { $roles }
rejection-not-yours = { $principal } не может действовать от имени { $owner }
rejection-out-of-range = { $what }: { $value }, а должно быть от { $min } до { $max }
rejection-out-of-scope = запрос выходит за пределы команд, очередей и площадок, доступных { $principal }
rejection-part-missing = нарушен порядок слияния: ожидается часть { $next }
rejection-phone-silent = не удалось вызвать { $phone }: { $why }
rejection-queue-closed = очередь { $queue } закрыта
rejection-reason-missing = нужна причина
rejection-request-from-future = запрос датирован будущим; проверьте часы
rejection-request-reused = этот идентификатор запроса уже использован для другой команды
rejection-request-too-old = запрос слишком старый для проверки на повтор; проверьте текущее состояние и отправьте новый запрос
rejection-reserved-name = имя { $name } недоступно: префикс node- зарезервирован для узлов
rejection-rules-unknown = кластер работает на уровне функций { $version }, а эта программа поддерживает уровни до { $known }: установите более новый выпуск
rejection-stale-revision = { $id } изменён (ревизия { $actual }, ожидалась { $expected }); обновите данные и повторите попытку
rejection-stale-session = сеанс оператора { $agent } завершён
rejection-stale-token = предложение обращения { $contact } уже недействительно: оно { $state }
rejection-time-goes-back = время журнала не может идти назад
rejection-token-expired = срок действия токена истёк
rejection-token-known = токен с таким секретом уже есть
rejection-token-revoked = токен отозван
rejection-token-unknown = такого токена нет; возможно, он из другого кластера или давно недействителен
rejection-token-used = токен уже использован: по нему присоединился узел { $node }
rejection-trunk-full = все исходящие каналы транка заняты; попробуйте чуть позже
rejection-unknown = { $kind ->
    [queue] очередь { $id } не найдена
    [agent] оператор { $id } не найден
    [site] площадка { $id } не найдена
    [team] команда { $id } не найдена
    [announcement] объявление { $id } не найдено
    [gateway] шлюз { $id } не найден
    [prompt] аудиосообщение { $id } не найдено
    [inbox] ящик { $id } не найден
    [conversation] переписка { $id } не найдена
    [campaign] кампания { $id } не найдена
    [do-not-call-list] стоп-лист { $id } не найден
    [score-card] форма оценки { $id } не найдена
    [score-card-item] критерий { $id } не найден
    [quality-policy] политика качества очереди { $id } не найдена
    [review] оценка { $id } не найдена
    [reviewable-contact] завершённое обращение { $id } с участием оператора не найдено
    [time-zone] часовой пояс { $id } не найден
    [asset] ресурс { $id } не найден
    [incident] инцидент { $id } не найден
    [skill] навык { $id } не найден
    [calendar] календарь { $id } не найден
    [principal] учётная запись { $id } не найдена
    [contact] обращение { $id } не найдено
    [live-contact] активное обращение { $id } не найдено
    [recording-of] запись разговора для обращения { $id } не найдена
    [colleague] коллега { $id } не найден
    [consultation] консультация { $id } не найдена
    [drill] учения { $id } не найдены
    [elevation] право на изменения { $id } не найдено
    [alarm] тревога { $id } не найдена
    [node] узел { $id } не найден
    [token] токен { $id } не найден
    [timetable] правила { $id } не найдены
    [SSH-key] ключ SSH { $id } не найден
    [session] сеанс { $id } не найден
    [invitation] приглашение не найдено: оно использовано или уже не действует
    [word-of-the-OpenID-provider-for] нет подтверждения от провайдера OpenID для { $id }
    [password-of] у { $id } нет пароля
    [certificate] сертификат { $id } не найден
    [ingress] входной шлюз { $id } не найден
    [break] перерыв { $id } не найден
    [disposition] результат обращения { $id } не найден
    [island] площадка не находится в автономном режиме
    [webhook] вебхук { $id } не найден
    [sender] { $id } больше не отправляет события этого вебхука
   *[other] не найдено: { $kind } { $id }
}
rejection-wrong-node = узел { $node } не принимает сеансы: { $why }
rejection-wrong-site-state = операция недоступна, состояние площадки { $site }: { $state }
rejection-wrong-state = операция недоступна, состояние обращения { $contact }: { $state }
rejection-wrong-version = уровень функций кластера — { $now }; его можно повысить до { $next }, а не до { $to }

## Campaigns and the do-not-call list.

rejection-callback-pending = обратный звонок на этот номер уже ожидает
rejection-campaign-active = кампания { $campaign } идёт или имеет активные звонки
rejection-campaign-ended = кампания { $campaign } завершена
rejection-campaign-exists = кампания { $campaign } уже существует
rejection-dial-rejected = номер из этой строки сейчас нельзя набрать
rejection-outside-calling-hours = это время вне разрешённых часов звонков клиенту
rejection-do-not-call = номер находится в стоп-листе
rejection-do-not-call-stale = стоп-лист загружается; повторите через несколько секунд
rejection-incomplete-number = неполный номер телефона: укажите его с + и кодом страны
rejection-premium-number = это номер с повышенным тарифом
rejection-impossible-number = такого номера телефона не существует; проверьте цифры
rejection-lease-lost = аренда ящика потеряна
rejection-unread-messages = клиент отправил новое сообщение
rejection-own-review = нельзя оценивать своё обращение или рассматривать апелляцию на свою оценку
rejection-review-state = текущее состояние оценки не допускает этого действия
rejection-review-exists = у части обращения этого оператора уже есть открытая оценка
review-rejected-answer = для критерия { $item } выберите один из его вариантов
