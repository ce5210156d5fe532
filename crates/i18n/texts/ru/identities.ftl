### Identities, credentials and contexts.

api-key-grants-access = любой обладатель этого ключа API имеет доступ по HTTP как { $principal }, пока ключ не отозван
api-key-grants-access-days = { $days ->
    [one] у кого есть этот ключ, входит через HTTP как { $principal } в течение { $days } дня
   *[other] у кого есть этот ключ, входит через HTTP как { $principal } в течение { $days } дней
}
api-key-not-found-cause = такой ключ API не зарегистрирован
api-key-not-found-remedy = идентификаторы покажет `{ $command }`
api-key-revoke-effect = следующий запрос с этим ключом будет отклонён, а его потоки событий закроются
context-add-failed = контекст { $name } не добавлен
context-added = { $name } добавлен; основным его сделает `quorumcall context use { $name }`
context-exists = контекст с таким именем уже есть
context-exists-remedy = выберите другое имя или удалите имеющийся: `quorumcall context remove`
context-file-not-saved = не удалось обновить { $file }
context-file-unusable = не удалось загрузить { $file }; файл не изменён
context-file-unusable-remedy = исправьте его или уберите и добавьте контексты снова; с --identity FILE он не нужен
context-identity-path-remedy = укажите полный путь
context-limit-reached = достигнуто максимальное число контекстов: { $max }
context-limit-reached-remedy = удалите ненужный: `quorumcall context remove`
context-no-directory = не удалось определить, где хранить контексты
context-no-directory-cause = ни XDG_CONFIG_HOME, ни HOME не содержит абсолютного пути
context-no-directory-remedy = задайте одну из этих переменных или укажите удостоверение через --identity
context-not-found = контекст { $name } не найден
context-not-found-cause = контекст с таким именем не добавляли
context-not-found-remedy = какие контексты есть, покажет `quorumcall context list`; новый добавит `quorumcall context add`
context-path-not-utf8 = путь к удостоверению записан не в UTF-8
context-path-not-utf8-remedy = переименуйте файл
context-removed = { $name } удалён
context-removed-current = { $name } удалён; основного контекста теперь нет
context-switched = { $name } теперь основной
context-too-many-endpoints = в контексте может быть не больше { $max } адресов
context-too-many-endpoints-remedy = укажите меньше адресов: остальные узлы будут обнаружены автоматически
context-variable-invalid = { $variable } содержит некорректное имя контекста
context-variable-invalid-remedy = какие контексты есть, покажет `quorumcall context list`
context-variable-overrides = пока задана переменная { $variable }, приоритет у неё
credential-nodes-only = проверенные учётные данные отправляют только узлы
enrolment-not-voter = зарегистрировать шлюз своей площадки может только голосующий узел
enrolment-other-roles = учётная запись шлюза должна иметь только роли gateway и ingress
identity-bad-certificate-remedy = проверьте, кто отвечал: `quorumcall cluster status` и журнал узла
identity-ca-elsewhere-remedy = следуйте указаниям `quorumcall explain authority-elsewhere`, затем выполните ту же команду ещё раз: она продолжит с ключом в { $pending }
identity-certificate-summary = { $serial }, выдан { $issued }, действует до { $expires }
identity-directory-remedy = проверьте, существует ли каталог и доступен ли он для записи
identity-ed25519-warning = ключ в { $file } — Ed25519, потому что узлы первого выпуска других не подписывают, а gRPC для Python, C++, Ruby и PHP с ним не работает. Если удостоверение для такой программы, замените его после обновления
identity-file-exists-remedy = выберите другой файл или добавьте --replace
identity-issue-audit-hint = как только всё будет выполнено, это появится в `quorumcall audit list --request { $request }`
identity-issue-plan = { $days ->
    [one] удостоверение { $principal } на { $days } день
    [few] удостоверение { $principal } на { $days } дня
   *[other] удостоверение { $principal } на { $days } дней
}
identity-issue-retry-remedy = выполните ту же команду ещё раз: она продолжит с ключом в { $pending }
identity-issued = { $file }: { $principal }, сертификат { $serial }, действует до { $expires }
identity-no-role-warning = у { $name } ещё нет роли, поэтому удостоверение пока ничего не разрешает. Добавьте в centre.toml раздел [[principal]] с id = "{ $name }" и roles, а затем выполните `quorumcall apply -f centre.toml`
identity-not-written = удостоверение не записано
identity-pending-key-remedy = повторите команду, с которой это началось, или удалите { $file }, если тот сертификат никому не нужен; есть ли он в списке, покажет `quorumcall identity list`
identity-revoke-all = все сертификаты, даже те, которых нет в списке
identity-revoke-certificate = сертификат { $serial }
identity-revoke-confirm-action = отозвать удостоверение
identity-revoke-effect = соединения с ними сразу оборвутся; отменить это нельзя
identity-revoke-outcome-unknown = отозвано ли удостоверение { $principal }
identity-revoke-own-cause = это удостоверение, с которым вы работаете: результата вы бы не увидели
identity-revoke-own-remedy = пусть это сделает другой администратор, или замените удостоверение новым: `quorumcall identity rotate`
identity-revoke-plan-name = удостоверение { $principal }
identity-revoke-stale = сертификаты изменились после составления плана
identity-revoke-unlisted = все сертификаты, которых нет в списке
identity-roles-none = пока нет (без прав)
identity-rotate-confirm = отозвать все остальные сертификаты { $principal }?
identity-rotate-incomplete = { $file } записан, но остальные сертификаты, возможно, ещё действуют
identity-rotate-incomplete-remedy = выполните ту же команду ещё раз, а для своего удостоверения — с `--identity { $file }`: она продолжит с места остановки и уберёт { $pending }
identity-rotate-others-outcome = остальные сертификаты: { $outcome }
identity-rotate-stale = { $file } записан, но ничего не отозвано
identity-rotate-stale-cause = после составления плана для этого имени выдали или отозвали другие сертификаты
identity-rotate-stale-remedy = посмотрите ещё раз: `quorumcall identity list`, а затем повторите ту же команду
identity-serial-format = нужно от 4 до 32 шестнадцатеричных цифр
identity-serial-invalid = некорректный серийный номер { $digits }: { $error }
identity-serial-invalid-remedy = номера покажет `quorumcall identity list`
identity-serial-prefix-matches = { $count ->
    [0] в списке нет сертификатов { $principal }, номера которых начинаются с { $start }
    [one] в списке { $count } сертификат { $principal }, номер которого начинается с { $start }
    [few] в списке { $count } сертификата { $principal }, номера которых начинаются с { $start }
   *[other] в списке { $count } сертификатов { $principal }, номера которых начинаются с { $start }
}
identity-serial-prefix-remedy = номера покажет `quorumcall identity list`; для сертификата, которого нет в списке, укажите все 32 цифры
identity-unlisted-all-revoked = ВСЕ ОТОЗВАНЫ
identity-unlisted-valid = действуют
identity-unlisted-valid-except = действуют, кроме { $serials }
identity-unlisted-valid-since = действуют, если подписаны после { $time }
invite-address-unknown = добавьте перед этим путём адрес веб-приложения или передайте его через --address
invite-created = по этой ссылке { $principal } может выбрать пароль в течение { $time }; она показана только один раз
invite-invalid-url = ожидается URL, например https://kyiv.desk.example
invite-outcome-unknown = приглашён ли { $principal }
invite-plan = создать ссылку, по которой { $principal } установит пароль
invite-whole-link = полная ссылка: { $link }
key-add-plan-name = добавить ключ { $name } для { $principal }
key-added = добавлен: { $name } для { $principal }, { $key }
key-change-outcome-unknown = изменён ли ключ
key-plan-title = план: { $plan }, { $key }
key-revoke-confirm = Отозвать { $name } у { $principal }?
key-revoke-plan-name = отозвать ключ { $name } у { $principal }
key-revoked = отозван: { $name } у { $principal }, { $key }
password-delete-confirm = Удалить пароль { $principal }?
password-delete-effect = сеансы, открытые с ним, сразу закончатся, а выданные ссылки перестанут действовать
password-delete-plan-name = удалить пароль { $principal }
password-not-set = у { $principal } нет ни пароля, ни приглашения
principal-not-found = пользователь { $principal } не найден
principal-not-found-cause = у этого имени нет роли, и сертификатов для него в списке нет
principal-not-found-remedy = имена покажет `quorumcall identity list`; узел выводит из кластера `quorumcall node remove`
response-missing-certificate-serial = не содержит номера сертификата
response-missing-principal = не содержит данных этого пользователя
revoke-failed = ничего не отозвано
ssh-key-already-registered = до сих пор это ключ { $name } для { $principal }
ssh-key-grants-access = у кого есть этот ключ, входит как { $principal }, пока ключ не отзовут
ssh-key-grants-access-days = { $days ->
    [one] у кого есть этот ключ, входит как { $principal } в течение { $days } дня
   *[other] у кого есть этот ключ, входит как { $principal } в течение { $days } дней
}
ssh-key-invalid-remedy = укажите ключ так, как он записан в файле .pub
ssh-key-not-found-remedy = отпечатки покажет `{ $command }`
ssh-key-revoke-effect = соединения, открытые этим ключом, сразу оборвутся
