### Prompts, audio files and the emergency message.

audio-damaged = файл пошкоджений або обрізаний; скопіюйте його ще раз або відновіть уцілілий звук командою `{ $command }`
audio-opposite-phase = канали у протифазі, тому абоненти чули б тишу; залиште один канал командою `{ $command }`
audio-sample-rate = частота дискретизації { $rate } Гц не підтримується
audio-too-large = файл більший за { $mebibytes } MiB
audio-too-long = аудіо довше за 10 хвилин
audio-too-short = аудіо порожнє або коротше за 0,1 секунди
audio-unknown-format = це не аудіофайл WAV, MP3, M4A, Ogg Vorbis чи FLAC і не файл .ulaw, .alaw чи .sln; конвертуйте його командою `{ $command }`
audio-unsupported-codec = файл використовує кодек, який не підтримується, наприклад Opus або GSM; конвертуйте його командою `{ $command }`
prompt-call-discarded = дзвінок завершився до збереження запису
prompt-call-failed = дзвінок не вдався, або шлюз майданчика його не розпочав
prompt-call-incomplete = не виконано: { $name }
prompt-call-remedy = перевірте аудіоповідомлення командою `{ $command }` і повторіть спробу
prompt-call-ringing = Виклик на { $phone }.
prompt-call-unanswered = телефон зайнятий, недоступний або не відповідає
prompt-delete-audio-plan = видалити аудіо повідомлення { $prompt } (мова: { $language })
prompt-delete-plan = видалити аудіоповідомлення { $prompt }
prompt-downloaded = Аудіоповідомлення { $prompt } ({ $audio }) збережено у { $file }.
prompt-emergency-is-off = Екстрене повідомлення вимкнено.
prompt-emergency-is-on = Екстрене повідомлення ввімкнено: { $prompt } ({ $who }, { $since }).
prompt-emergency-off-plan = вимкнути екстрене повідомлення на всіх майданчиках
prompt-emergency-on-plan = відтворювати { $prompt } як екстрене повідомлення на всіх майданчиках
prompt-file-remedy = експортуйте аудіо у WAV (PCM), MP3, M4A, Ogg Vorbis або FLAC тривалістю до 10 хвилин
prompt-file-unusable = не можна використати { $file } як аудіоповідомлення
prompt-invalid-audio-reference = очікується LANGUAGE:SHA256:BYTES, як у команді скасування в журналі аудиту
prompt-invalid-language = очікується код мови, наприклад `uk` чи `pt-br`, або `default`
prompt-not-uploaded = { $entry } посилається на аудіоповідомлення { $id }, якого не завантажено
prompt-not-uploaded-remedy = спершу виконайте `quorumcall prompt upload { $id } FILE` або виправте ідентифікатор
prompt-play-plan = відтворити аудіоповідомлення { $prompt } (мова: { $language }) на телефоні { $phone }, майданчик { $site }
prompt-record-instructions = Говоріть після сигналу, потім натисніть #. Після відтворення натисніть 1, щоб зберегти, або 2, щоб записати знову.
prompt-record-plan = записати аудіоповідомлення { $prompt } (мова: { $language }) з телефону { $phone }, майданчик { $site }
prompt-response-invalid = містить некоректне аудіоповідомлення
prompt-restore-plan = відновити попереднє аудіо повідомлення { $prompt }
prompt-site-ambiguous = не вдалося визначити майданчик телефону { $phone }
prompt-site-ambiguous-remedy = вкажіть майданчик телефону в `--site`
prompt-upload-plan = завантажити аудіоповідомлення { $prompt } (мова: { $language }, { $duration })

## Labels, and messages from nodes, which are looked up by their English text.

asset-backup-corrupt = ресурс у резервній копії пошкоджений
asset-budget-exhausted = у дисковій квоті для файлів звернень немає місця для цього файлу: адміністратор має розширити том даних
asset-disk-low = на цьому вузлі замало місця на диску для зберігання ресурсів
prompt-audio-not-fetched = цей вузол ще не отримав аудіо від інших вузлів
prompt-column-audio = АУДІО
prompt-column-changed = ЗМІНЕНО
prompt-column-used-by = ДЕ ВИКОРИСТАНО
prompt-interval-range = інтервал періодичного оголошення має бути від 1s до 1h
prompt-island-read-only = в автономному режимі аудіоповідомлення змінювати не можна
prompt-limit-calls = дзвінки для запису та прослуховування аудіоповідомлень
prompt-limit-calls-at-site = дзвінки для запису та прослуховування аудіоповідомлень на одному майданчику
prompt-limit-count = аудіоповідомлення
prompt-limit-minutes = хвилини аудіо в усіх аудіоповідомленнях
prompt-list-empty = аудіоповідомлень немає
prompt-uploads-busy = цей вузол приймає забагато завантажень
prompt-user-emergency = екстрене повідомлення
prompt-value-name = АУДІОПОВІДОМЛЕННЯ

## Command-line help. The English must match the command's doc comment.

help-prompt = Керувати аудіо, яке чують абоненти, та екстреним повідомленням
help-prompt-audio = Аудіо однією мовою, як у команді скасування в журналі аудиту. Можна вказати кілька разів
help-prompt-delete = Видалити аудіоповідомлення або одну з його мов
help-prompt-delete-language = Видалити лише цю мову, а з `default` — лише типове аудіо
help-prompt-download = Зберегти аудіоповідомлення у файл WAV
help-prompt-download-file = Файл WAV для запису або `-` для стандартного виводу
help-prompt-download-language = Зберегти аудіо, яке чують абоненти з цією мовою
help-prompt-emergency = Увімкнути або вимкнути екстрене повідомлення на всіх майданчиках
help-prompt-emergency-off = Вимкнути екстрене повідомлення
help-prompt-emergency-prompt = Аудіоповідомлення, яке всі абоненти чують першим
help-prompt-id = Ідентифікатор аудіоповідомлення
help-prompt-language = Мова аудіо, наприклад `uk` або `pt-br`. Типово — аудіо для всіх інших мов
help-prompt-list = Показати аудіоповідомлення, їхні мови та використання
help-prompt-play = Відтворити аудіоповідомлення на телефоні
help-prompt-record = Записати аудіоповідомлення телефоном
help-prompt-restore = Відновити аудіо, замінене або видалене за останні 7 днів
help-prompt-site = Майданчик телефону. Типово — єдиний майданчик або єдиний, де цей телефон є у списку операторів
help-prompt-upload = Завантажити аудіофайл як аудіоповідомлення або замінити його аудіо
help-prompt-upload-file = Файл WAV, MP3, M4A, Ogg Vorbis, FLAC, .ulaw, .alaw або .sln до 10 хвилин і 64 MiB або `-` для стандартного вводу
