### Prompts, audio files and the emergency message.

audio-damaged = файл повреждён или обрезан; скопируйте его ещё раз или восстановите уцелевший звук командой `{ $command }`
audio-opposite-phase = каналы в противофазе, поэтому абоненты слышали бы тишину; оставьте один канал командой `{ $command }`
audio-sample-rate = частота дискретизации { $rate } Гц не поддерживается
audio-too-large = файл больше { $mebibytes } MiB
audio-too-long = аудио длиннее 10 минут
audio-too-short = аудио пустое или короче 0,1 секунды
audio-unknown-format = это не аудиофайл WAV, MP3, M4A, Ogg Vorbis или FLAC и не файл .ulaw, .alaw или .sln; конвертируйте его командой `{ $command }`
audio-unsupported-codec = файл использует неподдерживаемый кодек, например Opus или GSM; конвертируйте его командой `{ $command }`
prompt-call-discarded = звонок завершился до сохранения записи
prompt-call-failed = звонок не удался, или шлюз площадки его не начал
prompt-call-incomplete = не выполнено: { $name }
prompt-call-remedy = проверьте аудиосообщение командой `{ $command }` и повторите попытку
prompt-call-ringing = Вызов на { $phone }.
prompt-call-unanswered = телефон занят, недоступен или не отвечает
prompt-delete-audio-plan = удалить аудио сообщения { $prompt } (язык: { $language })
prompt-delete-plan = удалить аудиосообщение { $prompt }
prompt-downloaded = Аудиосообщение { $prompt } ({ $audio }) сохранено в { $file }.
prompt-emergency-is-off = Экстренное сообщение выключено.
prompt-emergency-is-on = Экстренное сообщение включено: { $prompt } ({ $who }, { $since }).
prompt-emergency-off-plan = выключить экстренное сообщение на всех площадках
prompt-emergency-on-plan = воспроизводить { $prompt } как экстренное сообщение на всех площадках
prompt-file-remedy = экспортируйте аудио в WAV (PCM), MP3, M4A, Ogg Vorbis или FLAC длительностью до 10 минут
prompt-file-unusable = нельзя использовать { $file } как аудиосообщение
prompt-invalid-audio-reference = ожидается LANGUAGE:SHA256:BYTES, как в команде отмены в журнале аудита
prompt-invalid-language = ожидается код языка, например `uk` или `pt-br`, либо `default`
prompt-not-uploaded = { $entry } ссылается на аудиосообщение { $id }, которое не загружено
prompt-not-uploaded-remedy = сначала выполните `quorumcall prompt upload { $id } FILE` или исправьте идентификатор
prompt-play-plan = воспроизвести аудиосообщение { $prompt } (язык: { $language }) на телефоне { $phone }, площадка { $site }
prompt-record-instructions = Говорите после сигнала, затем нажмите #. После воспроизведения нажмите 1, чтобы сохранить, или 2, чтобы записать заново.
prompt-record-plan = записать аудиосообщение { $prompt } (язык: { $language }) с телефона { $phone }, площадка { $site }
prompt-response-invalid = содержит некорректное аудиосообщение
prompt-restore-plan = восстановить прежнее аудио сообщения { $prompt }
prompt-site-ambiguous = не удалось определить площадку телефона { $phone }
prompt-site-ambiguous-remedy = укажите площадку телефона в `--site`
prompt-upload-plan = загрузить аудиосообщение { $prompt } (язык: { $language }, { $duration })

## Labels, and messages from nodes, which are looked up by their English text.

asset-backup-corrupt = ресурс в резервной копии повреждён
asset-budget-exhausted = в дисковой квоте для файлов обращений нет места для этого файла: администратор должен расширить том данных
asset-disk-low = на этом узле слишком мало места на диске для хранения ресурсов
prompt-audio-not-fetched = этот узел ещё не получил аудио от других узлов
prompt-column-audio = АУДИО
prompt-column-changed = ИЗМЕНЕНО
prompt-column-used-by = ГДЕ ИСПОЛЬЗУЕТСЯ
prompt-interval-range = интервал периодического объявления должен быть от 1s до 1h
prompt-island-read-only = в автономном режиме аудиосообщения изменять нельзя
prompt-limit-calls = звонки для записи и прослушивания аудиосообщений
prompt-limit-calls-at-site = звонки для записи и прослушивания аудиосообщений на одной площадке
prompt-limit-count = аудиосообщения
prompt-limit-minutes = минуты аудио во всех аудиосообщениях
prompt-list-empty = аудиосообщений нет
prompt-uploads-busy = этот узел принимает слишком много загрузок
prompt-user-emergency = экстренное сообщение
prompt-value-name = АУДИОСООБЩЕНИЕ

## Command-line help. The English must match the command's doc comment.

help-prompt = Управлять аудио, которое слышат абоненты, и экстренным сообщением
help-prompt-audio = Аудио на одном языке, как в команде отмены в журнале аудита. Можно указать несколько раз
help-prompt-delete = Удалить аудиосообщение или один из его языков
help-prompt-delete-language = Удалить только этот язык, а с `default` — только аудио по умолчанию
help-prompt-download = Сохранить аудиосообщение в файл WAV
help-prompt-download-file = Файл WAV для записи или `-` для стандартного вывода
help-prompt-download-language = Сохранить аудио, которое слышат абоненты с этим языком
help-prompt-emergency = Включить или выключить экстренное сообщение на всех площадках
help-prompt-emergency-off = Выключить экстренное сообщение
help-prompt-emergency-prompt = Аудиосообщение, которое все абоненты слышат первым
help-prompt-id = Идентификатор аудиосообщения
help-prompt-language = Язык аудио, например `uk` или `pt-br`. По умолчанию — аудио для всех остальных языков
help-prompt-list = Показать аудиосообщения, их языки и использование
help-prompt-play = Воспроизвести аудиосообщение на телефоне
help-prompt-record = Записать аудиосообщение по телефону
help-prompt-restore = Восстановить аудио, заменённое или удалённое за последние 7 дней
help-prompt-site = Площадка телефона. По умолчанию — единственная площадка или единственная, где этот телефон есть в списке операторов
help-prompt-upload = Загрузить аудиофайл как аудиосообщение или заменить его аудио
help-prompt-upload-file = Файл WAV, MP3, M4A, Ogg Vorbis, FLAC, .ulaw, .alaw или .sln до 10 минут и 64 MiB или `-` для стандартного ввода
