### Command rejections. Each id is `rejection-` and the error code.

rejection-address-taken = ця адреса вже у вузла { $node }; спершу приберіть його або виберіть іншу
rejection-agent-busy = у { $agent } ще є звернення
rejection-already-initialised = кластер уже створено
rejection-authority-elsewhere = ключа центру сертифікації немає на жодному вузлі
rejection-bad-snapshot = знімок не прийнято: { $what }
rejection-channel-not-taken = черга { $queue } не приймає звернень цим каналом
rejection-contact-id-reused = ідентифікатор { $contact } має інше звернення
rejection-contact-over = звернення { $contact } закінчено. Якщо це повтор запиту, усе зроблено; якщо клієнт хоче чогось знову, створіть для цього звернення з іншим id
rejection-customer-busy = клієнт уже на лінії, у зверненні { $contact }
rejection-cut-off = { $site } відрізано від інших міст, і воно обслуговує лише своїх клієнтів: запитайте ще раз, коли воно повернеться
rejection-drill-over = збій навчань { $drill } уже закінчився; місто повертається
rejection-drill-overload = під час навчань роботи буде більше, ніж подужають оператори: черга { $queue }
rejection-drill-running = навчання { $drill } ще тривають; двох одночасно не буває
rejection-drill-unsafe = навчання в { $site } стали б справжньою аварією: { $why }
rejection-fewer-voters = { $count ->
    [one] із голосом лишиться { $count } вузол замість { $now }; якщо так і задумано, підтвердьте, що досить меншої кількості
    [few] із голосом лишаться { $count } вузли замість { $now }; якщо так і задумано, підтвердьте, що досить меншої кількості
   *[other] із голосом лишиться { $count } вузлів замість { $now }; якщо так і задумано, підтвердьте, що досить меншої кількості
}
rejection-identity-revoked = посвідчення { $principal } відкликано
rejection-in-use = { $id } ще використовується: { $what }
rejection-invalid-address = «{ $text }» — не host:port
rejection-invalid-attributes = атрибути не прийнято: { $what }
rejection-invalid-config = налаштування не прийнято: { $what }
rejection-invalid-id = { $kind ->
    [telephone-number] «{ $text }» — не номер телефону
    [language] «{ $text }» — не код мови
    [key] «{ $text }» — не код: треба від 1 до 4 цифр
   *[other] «{ $text }» не годиться як ідентифікатор
}
rejection-invalid-label = текст має займати від 1 до 200 байтів і не містити керівних символів: «{ $text }»
rejection-island-over = { $site } уже не відрізано: зверніться до кластера
rejection-last-admin = не лишиться жодного адміністратора з чинним сертифікатом; спершу видайте сертифікат іншому
rejection-last-voter = не лишиться жодного вузла з голосом
rejection-leader-stays = лідер лишається: { $why }
rejection-limit-reached = { $what }: не більше { $max }
rejection-malformed = неправильний запит: { $what }
rejection-named-twice = { $kind ->
    [skill] навичку { $text } названо двічі
    [queue] чергу { $text } названо двічі
    [team] команду { $text } названо двічі
    [site] місто { $text } названо двічі
    [language] мову { $text } названо двічі
    [group] групу { $text } названо двічі
    [attribute] атрибут { $text } названо двічі
   *[other] { $text } названо двічі
}
rejection-needs-upgrade = для цього потрібна версія правил { $needs }, а кластер працює за версією { $now }; завершіть оновлення: `quorumcall cluster finalize-upgrade`
rejection-no-connector = у { $site } жоден конектор не має зв’язку з кластером
rejection-no-site = ні звернення, ні його шлюз не вказує міста
rejection-node-dropped = вузол { $node } вже не входить до кластера: за мить його приберуть, і машина зможе приєднатися заново з порожньою текою
rejection-node-identity = { $name } — ім’я вузла, і воно діє, доки вузол у кластері; щоб відкликати його, приберіть вузол: `node remove`
rejection-node-leaving = вузол { $node } саме прибирають
rejection-node-stays = вузол { $node } не прибирають
rejection-not-a-replay = цей кластер створено не для відтворень; час журналу веде його лідер
rejection-not-elevated = нічого не змінено: { $why }. Щоб отримати дозвіл на зміни на певний час, напишіть у консолі `:elevate 15m ПРИЧИНА`
rejection-not-first = команда, яка переводить час, має бути першою у своєму записі
rejection-not-initialised = кластер ще не створено
rejection-not-permitted = { $principal } не має на це права; потрібна одна з ролей: { $roles }
rejection-not-yours = { $principal } не може діяти від імені { $owner }
rejection-out-of-range = { $what }: { $value }, а треба від { $min } до { $max }
rejection-out-of-scope = це поза командами, чергами й містами, якими обмежено права { $principal }
rejection-part-missing = далі місто має передати частину { $next }
rejection-phone-silent = { $phone } не дзвонить: { $why }
rejection-queue-closed = черга { $queue } закрита
rejection-reason-missing = потрібна причина
rejection-request-from-future = запит датовано майбутнім; перевірте годинник
rejection-request-reused = цей ідентифікатор запиту вже має інша команда
rejection-request-too-old = запит надто старий, щоб відрізнити його від повтору; перевірте, що є зараз, і повторіть команду
rejection-reserved-name = ім’я { $name } зайняте: усе, що починається з node-, належить вузлам
rejection-rules-unknown = кластер працює за версією правил { $version }, а ця програма знає версію { $known }: установіть новішу програму
rejection-stale-revision = { $id }: зараз ревізія { $actual }, а не { $expected }; перевірте ще раз
rejection-stale-session = сеанс { $agent } закінчився
rejection-stale-token = пропозиція звернення { $contact } уже недійсна: воно { $state }
rejection-time-goes-back = час журналу ніколи не йде назад
rejection-token-expired = строк дії токена минув
rejection-token-known = токен із таким секретом уже є
rejection-token-revoked = токен відкликано
rejection-token-unknown = такого токена немає; можливо, він з іншого кластера або давно недійсний
rejection-token-used = токен уже використано: за ним приєднався вузол { $node }
rejection-unknown = { $kind ->
    [queue] черги { $id } немає
    [agent] оператора { $id } немає
    [site] міста { $id } немає
    [skill] навички { $id } немає
    [calendar] календаря { $id } немає
    [principal] нікого з ім’ям { $id } немає
    [contact] звернення { $id } немає
    [live-contact] звернення { $id } немає серед незавершених
    [recording-of] запису розмови для звернення { $id } немає
    [colleague] колеги { $id } немає
    [consultation] консультації { $id } немає
    [drill] навчань { $id } не було
    [elevation] дозволу на зміни { $id } немає
    [alarm] тривоги { $id } немає
    [node] вузла { $id } немає
    [token] токена { $id } немає
    [timetable] правил { $id } немає
    [SSH-key] ключа SSH { $id } немає
    [session] сеансу { $id } немає
    [invitation] такого запрошення немає: його використано або воно вже не діє
    [word-of-the-OpenID-provider-for] немає підтвердження від провайдера OpenID для { $id }
    [password-of] { $id } не має пароля
    [certificate] сертифіката { $id } немає
    [ingress] шлюзу { $id } немає
    [break] перерви { $id } немає
    [disposition] підсумку { $id } немає
    [island] відрізаного міста тут немає
    [webhook] вебхука { $id } немає
    [sender] { $id } більше не надсилає подій цього вебхука
   *[other] немає: { $kind } { $id }
}
rejection-wrong-node = вузол { $node } нікого не приймає: { $why }
rejection-wrong-site-state = стан міста { $site }: { $state }
rejection-wrong-state = звернення { $contact } зараз не в тому стані: { $state }
rejection-wrong-version = у кластера версія { $now }; підняти її можна до { $next }, а не до { $to }
