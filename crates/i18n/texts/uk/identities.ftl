### Identities, credentials and contexts.

api-key-grants-access = будь-хто з цим ключем API має доступ через HTTP як { $principal }, поки ключ не відкликано
api-key-grants-access-days = { $days ->
    [one] хто має цей ключ, входить через HTTP як { $principal } протягом { $days } дня
   *[other] хто має цей ключ, входить через HTTP як { $principal } протягом { $days } днів
}
api-key-not-found-cause = такий ключ API не зареєстровано
api-key-not-found-remedy = ідентифікатори покаже `{ $command }`
api-key-revoke-effect = наступний запит із цим ключем буде відхилено, а його потоки подій закриються
context-add-failed = контекст { $name } не додано
context-added = { $name } додано; основним його зробить `quorumcall context use { $name }`
context-exists = контекст із таким іменем уже є
context-exists-remedy = виберіть інше ім’я або видаліть наявний: `quorumcall context remove`
context-file-not-saved = не вдалося оновити { $file }
context-file-unusable = не вдалося завантажити { $file }; файл не змінено
context-file-unusable-remedy = виправте його або приберіть і додайте контексти знову; з --identity FILE він не потрібен
context-identity-path-remedy = вкажіть повний шлях
context-limit-reached = досягнуто максимальної кількості контекстів: { $max }
context-limit-reached-remedy = видаліть непотрібний: `quorumcall context remove`
context-no-directory = не вдалося визначити, де зберігати контексти
context-no-directory-cause = ні XDG_CONFIG_HOME, ні HOME не містить абсолютного шляху
context-no-directory-remedy = задайте одну з цих змінних або вкажіть посвідчення через --identity
context-not-found = контекст { $name } не знайдено
context-not-found-cause = контекст із такою назвою не додавали
context-not-found-remedy = які контексти є, покаже `quorumcall context list`; новий додасть `quorumcall context add`
context-path-not-utf8 = шлях до посвідчення записано не в UTF-8
context-path-not-utf8-remedy = перейменуйте файл
context-removed = { $name } видалено
context-removed-current = { $name } видалено; основного контексту тепер немає
context-switched = { $name } тепер основний
context-too-many-endpoints = у контексті може бути не більше { $max } адрес
context-too-many-endpoints-remedy = вкажіть менше адрес: решту вузлів буде виявлено автоматично
context-variable-invalid = { $variable } містить некоректну назву контексту
context-variable-invalid-remedy = які контексти є, покаже `quorumcall context list`
context-variable-overrides = поки задано змінну { $variable }, перевагу має вона
credential-nodes-only = перевірені облікові дані надсилають лише вузли
enrolment-not-voter = зареєструвати шлюз свого майданчика може лише вузол із правом голосу
enrolment-other-roles = обліковий запис шлюзу повинен мати лише ролі gateway та ingress
identity-bad-certificate-remedy = перевірте, хто відповідав: `quorumcall cluster status` і журнал вузла
identity-ca-elsewhere-remedy = дотримуйтеся вказівок `quorumcall explain authority-elsewhere`, потім виконайте ту саму команду ще раз: вона продовжить із ключем у { $pending }
identity-certificate-summary = { $serial }, видано { $issued }, діє до { $expires }
identity-directory-remedy = перевірте, чи існує каталог і чи доступний він для запису
identity-ed25519-warning = ключ у { $file } — Ed25519, бо вузли першого випуску інших не підписують, а gRPC для Python, C++, Ruby і PHP з ним не працює. Якщо посвідчення для такої програми, замініть його після оновлення
identity-file-exists-remedy = виберіть інший файл або додайте --replace
identity-issue-audit-hint = щойно все буде виконано, це з’явиться в `quorumcall audit list --request { $request }`
identity-issue-plan = { $days ->
    [one] посвідчення { $principal } на { $days } день
    [few] посвідчення { $principal } на { $days } дні
   *[other] посвідчення { $principal } на { $days } днів
}
identity-issue-retry-remedy = виконайте ту саму команду ще раз: вона продовжить із ключем у { $pending }
identity-issued = { $file }: { $principal }, сертифікат { $serial }, діє до { $expires }
identity-no-role-warning = { $name } ще не має ролі, тож це посвідчення поки нічого не дозволяє. Додайте в centre.toml розділ [[principal]] з id = "{ $name }" і roles, а потім виконайте `quorumcall apply -f centre.toml`
identity-not-written = посвідчення не записано
identity-pending-key-remedy = повторіть команду, з якої це почалося, або видаліть { $file }, якщо той сертифікат нікому не потрібен; чи є він у списку, покаже `quorumcall identity list`
identity-revoke-all = усі сертифікати, навіть ті, яких немає в списку
identity-revoke-certificate = сертифікат { $serial }
identity-revoke-confirm-action = відкликати посвідчення
identity-revoke-effect = з’єднання з ними одразу обірвуться; скасувати це не можна
identity-revoke-outcome-unknown = чи відкликано посвідчення { $principal }
identity-revoke-own-cause = це посвідчення, з яким ви працюєте: результату ви не побачили б
identity-revoke-own-remedy = нехай це зробить інший адміністратор, або замініть посвідчення новим: `quorumcall identity rotate`
identity-revoke-plan-name = посвідчення { $principal }
identity-revoke-stale = сертифікати змінилися після складання плану
identity-revoke-unlisted = усі сертифікати, яких немає в списку
identity-roles-none = ще немає (без прав)
identity-rotate-confirm = відкликати всі інші сертифікати { $principal }?
identity-rotate-incomplete = { $file } записано, але інші сертифікати, можливо, ще чинні
identity-rotate-incomplete-remedy = виконайте ту саму команду ще раз, а для власного посвідчення — з `--identity { $file }`: вона продовжить з місця, де зупинилася, і прибере { $pending }
identity-rotate-others-outcome = інші сертифікати: { $outcome }
identity-rotate-stale = { $file } записано, але нічого не відкликано
identity-rotate-stale-cause = після складання плану для цього імені видали або відкликали інші сертифікати
identity-rotate-stale-remedy = погляньте ще раз: `quorumcall identity list`, а потім повторіть ту саму команду
identity-serial-format = потрібно від 4 до 32 шістнадцяткових цифр
identity-serial-invalid = некоректний серійний номер { $digits }: { $error }
identity-serial-invalid-remedy = номери покаже `quorumcall identity list`
identity-serial-prefix-matches = { $count ->
    [0] у списку немає сертифікатів { $principal }, номери яких починаються з { $start }
    [one] у списку { $count } сертифікат { $principal }, номер якого починається з { $start }
    [few] у списку { $count } сертифікати { $principal }, номери яких починаються з { $start }
   *[other] у списку { $count } сертифікатів { $principal }, номери яких починаються з { $start }
}
identity-serial-prefix-remedy = номери покаже `quorumcall identity list`; для сертифіката, якого немає в списку, вкажіть усі 32 цифри
identity-unlisted-all-revoked = УСІ ВІДКЛИКАНО
identity-unlisted-valid = чинні
identity-unlisted-valid-except = чинні, крім { $serials }
identity-unlisted-valid-since = чинні, якщо підписані після { $time }
invite-address-unknown = додайте перед цим шляхом адресу вебзастосунку або передайте її через --address
invite-created = за цим посиланням { $principal } може вибрати пароль протягом { $time }; його показано лише цього разу
invite-invalid-url = очікується URL, наприклад https://kyiv.desk.example
invite-outcome-unknown = чи запрошено { $principal }
invite-plan = створити посилання, за яким { $principal } встановить пароль
invite-whole-link = повне посилання: { $link }
key-add-plan-name = додати ключ { $name } для { $principal }
key-added = додано: { $name } для { $principal }, { $key }
key-change-outcome-unknown = чи змінено ключ
key-plan-title = план: { $plan }, { $key }
key-revoke-confirm = Відкликати { $name } у { $principal }?
key-revoke-plan-name = відкликати ключ { $name } у { $principal }
key-revoked = відкликано: { $name } у { $principal }, { $key }
password-delete-confirm = Видалити пароль { $principal }?
password-delete-effect = сеанси, відкриті з ним, одразу закінчаться, а видані посилання перестануть діяти
password-delete-plan-name = видалити пароль { $principal }
password-not-set = { $principal } не має пароля, і запрошення немає
principal-not-found = користувача { $principal } не знайдено
principal-not-found-cause = це ім’я не має ролі, і сертифікатів для нього в списку немає
principal-not-found-remedy = імена покаже `quorumcall identity list`; вузол виводить із кластера `quorumcall node remove`
response-missing-certificate-serial = не містить номера сертифіката
response-missing-principal = не містить даних цього користувача
revoke-failed = нічого не відкликано
ssh-key-already-registered = досі це ключ { $name } для { $principal }
ssh-key-grants-access = хто має цей ключ, входить як { $principal }, поки ключ не відкличуть
ssh-key-grants-access-days = { $days ->
    [one] хто має цей ключ, входить як { $principal } протягом { $days } дня
   *[other] хто має цей ключ, входить як { $principal } протягом { $days } днів
}
ssh-key-invalid-remedy = вкажіть ключ так, як він записаний у файлі .pub
ssh-key-not-found-remedy = відбитки покаже `{ $command }`
ssh-key-revoke-effect = з’єднання, відкриті цим ключем, одразу обірвуться
