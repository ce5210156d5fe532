### Command rejections. Each id is `rejection-` and the error code.

rejection-address-taken = этот адрес уже у узла { $node }; сначала уберите его или выберите другой
rejection-agent-busy = у { $agent } ещё есть обращения
rejection-already-initialised = кластер уже создан
rejection-authority-elsewhere = ключа центра сертификации нет ни на одном узле
rejection-bad-snapshot = снимок не принят: { $what }
rejection-channel-not-taken = очередь { $queue } не принимает обращений по этому каналу
rejection-contact-id-reused = идентификатор { $contact } у другого обращения
rejection-contact-over = обращение { $contact } закончено. Если это повтор запроса, всё сделано; если клиент снова чего-то хочет, создайте для этого обращение с другим id
rejection-customer-busy = клиент уже на линии, в обращении { $contact }
rejection-cut-off = { $site } отрезан от других городов и обслуживает только своих клиентов: спросите ещё раз, когда он вернётся
rejection-drill-over = сбой учений { $drill } уже закончился; город возвращается
rejection-drill-overload = во время учений работы будет больше, чем осилят операторы: очередь { $queue }
rejection-drill-running = учения { $drill } ещё идут; двух сразу не бывает
rejection-drill-unsafe = учения в { $site } стали бы настоящей аварией: { $why }
rejection-fewer-voters = { $count ->
    [one] с голосом останется { $count } узел вместо { $now }; если так и задумано, подтвердите, что хватит меньшего числа
    [few] с голосом останутся { $count } узла вместо { $now }; если так и задумано, подтвердите, что хватит меньшего числа
   *[other] с голосом останется { $count } узлов вместо { $now }; если так и задумано, подтвердите, что хватит меньшего числа
}
rejection-identity-revoked = удостоверение { $principal } отозвано
rejection-in-use = { $id } ещё используется: { $what }
rejection-invalid-address = «{ $text }» — не host:port
rejection-invalid-attributes = атрибуты не приняты: { $what }
rejection-invalid-config = настройки не приняты: { $what }
rejection-invalid-id = { $kind ->
    [telephone-number] «{ $text }» — не номер телефона
    [language] «{ $text }» — не код языка
    [key] «{ $text }» — не код: нужно от 1 до 4 цифр
   *[other] «{ $text }» не годится как идентификатор
}
rejection-invalid-label = текст должен занимать от 1 до 200 байт и не содержать управляющих символов: «{ $text }»
rejection-island-over = { $site } больше не отрезан: обратитесь к кластеру
rejection-last-admin = не останется ни одного администратора с действующим сертификатом; сначала выдайте сертификат другому
rejection-last-voter = не останется ни одного узла с голосом
rejection-leader-stays = лидер остаётся: { $why }
rejection-limit-reached = { $what }: не больше { $max }
rejection-malformed = неправильный запрос: { $what }
rejection-named-twice = { $kind ->
    [skill] навык { $text } назван дважды
    [queue] очередь { $text } названа дважды
    [site] город { $text } назван дважды
    [team] команда { $text } названа дважды
    [language] язык { $text } назван дважды
    [group] группа { $text } названа дважды
    [attribute] атрибут { $text } назван дважды
   *[other] { $text } названо дважды
}
rejection-needs-upgrade = для этого нужна версия правил { $needs }, а кластер работает по версии { $now }; завершите обновление: `quorumcall cluster finalize-upgrade`
rejection-no-connector = в { $site } ни один коннектор не связан с кластером
rejection-no-site = ни обращение, ни его шлюз не указывает города
rejection-node-dropped = узел { $node } уже не входит в кластер: через мгновение его уберут, и машина сможет присоединиться заново с пустой папкой
rejection-node-identity = { $name } — имя узла, и оно действует, пока узел в кластере; чтобы отозвать его, уберите узел: `node remove`
rejection-node-leaving = узел { $node } как раз убирают
rejection-node-stays = узел { $node } не убирают
rejection-not-a-replay = этот кластер создан не для воспроизведений; время журнала ведёт его лидер
rejection-not-elevated = ничего не изменено: { $why }. Чтобы получить разрешение на изменения на время, напишите в консоли `:elevate 15m ПРИЧИНА`
rejection-not-first = команда, которая переводит время, должна быть первой в своей записи
rejection-not-initialised = кластер ещё не создан
rejection-not-permitted = у { $principal } нет на это права; нужна одна из ролей: { $roles }
rejection-not-yours = { $principal } не может действовать от имени { $owner }
rejection-out-of-range = { $what }: { $value }, а нужно от { $min } до { $max }
rejection-out-of-scope = это вне команд, очередей и городов, которыми ограничены права { $principal }
rejection-part-missing = дальше город должен передать часть { $next }
rejection-phone-silent = { $phone } не звонит: { $why }
rejection-queue-closed = очередь { $queue } закрыта
rejection-reason-missing = нужна причина
rejection-request-from-future = запрос датирован будущим; проверьте часы
rejection-request-reused = этот идентификатор запроса уже у другой команды
rejection-request-too-old = запрос слишком старый, чтобы отличить его от повтора; проверьте, что есть сейчас, и повторите команду
rejection-reserved-name = имя { $name } занято: всё, что начинается с node-, принадлежит узлам
rejection-rules-unknown = кластер работает по версии правил { $version }, а эта программа знает версию { $known }: установите более новую программу
rejection-stale-revision = { $id }: сейчас ревизия { $actual }, а не { $expected }; проверьте ещё раз
rejection-stale-session = сеанс { $agent } закончился
rejection-stale-token = предложение обращения { $contact } уже недействительно: оно { $state }
rejection-time-goes-back = время журнала никогда не идёт назад
rejection-token-expired = срок действия токена истёк
rejection-token-known = токен с таким секретом уже есть
rejection-token-revoked = токен отозван
rejection-token-unknown = такого токена нет; возможно, он из другого кластера или давно недействителен
rejection-token-used = токен уже использован: по нему присоединился узел { $node }
rejection-unknown = { $kind ->
    [queue] очереди { $id } нет
    [agent] оператора { $id } нет
    [site] города { $id } нет
    [skill] навыка { $id } нет
    [calendar] календаря { $id } нет
    [principal] никого с именем { $id } нет
    [contact] обращения { $id } нет
    [live-contact] обращения { $id } нет среди незавершённых
    [recording-of] записи разговора для обращения { $id } нет
    [colleague] коллеги { $id } нет
    [consultation] консультации { $id } нет
    [drill] учений { $id } не было
    [elevation] разрешения на изменения { $id } нет
    [alarm] тревоги { $id } нет
    [node] узла { $id } нет
    [token] токена { $id } нет
    [timetable] правил { $id } нет
    [SSH-key] ключа SSH { $id } нет
    [session] сеанса { $id } нет
    [invitation] такого приглашения нет: оно использовано или уже не действует
    [word-of-the-OpenID-provider-for] нет подтверждения от провайдера OpenID для { $id }
    [password-of] у { $id } нет пароля
    [certificate] сертификата { $id } нет
    [ingress] шлюза { $id } нет
    [break] перерыва { $id } нет
    [disposition] итога { $id } нет
    [island] отрезанного города здесь нет
    [webhook] вебхука { $id } нет
    [sender] { $id } больше не отправляет события этого вебхука
   *[other] нет: { $kind } { $id }
}
rejection-wrong-node = узел { $node } никого не принимает: { $why }
rejection-wrong-site-state = состояние города { $site }: { $state }
rejection-wrong-state = обращение { $contact } сейчас не в том состоянии: { $state }
rejection-wrong-version = у кластера версия { $now }; поднять её можно до { $next }, а не до { $to }
