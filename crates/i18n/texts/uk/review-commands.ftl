### Recordings, transcripts, score cards and reviews on the command line.

apply-object-quality-policy = політика якості { $id }
apply-object-score-card = форма оцінювання { $id }
apply-removed-quality-policies = політик якості — { $gone } із { $all }
apply-removed-score-cards = форм оцінювання — { $gone } із { $all }
config-kind-quality-policies = політики якості
config-kind-score-cards = форми оцінювання
customer-export-omits-comments = коментарі до цих оцінювань пропущено, доки не завершиться калібрування: { $reviews }
customer-export-omits-transcripts = можливі розшифровки цих дзвінків пропущено, бо ви не маєте для них ролі listener або їхніх записів немає у сховищі: { $contacts }
recording-agent-speech = оператор: { $text }
recording-customer-speech = клієнт: { $text }
recording-downloaded = частину { $part } із { $parts } збережено у { $file }
recording-list-empty = записів немає
recording-part-not-found = частину { $part } запису { $contact } не знайдено
recording-part-not-found-cause = частину не записано, ще не завантажено чи видалено, або вона поза вашою областю доступу
recording-sites-unreachable = частини записів може бракувати, бо недоступні майданчики: { $sites }
recording-transcript-failed = не вдалося розшифрувати
recording-transcript-none = не розшифровано
recording-transcript-pending = очікує розшифрування
recording-transcript-ready = розшифровано
review-contact-removed = Звернення стерто або строк його зберігання минув; коментарі видалено.
review-critical-item = { $name } (критичний)
review-dispute-rejected = відхилено ({ $reviewer })
review-dispute-undecided = без рішення
review-dispute-upheld = підвищено до { $points } ({ $reviewer })
review-kind-calibration = калібрування
review-kind-low-csat = низький CSAT
review-kind-manual = вручну
review-kind-phrase = фраза
review-kind-sampled = вибірка
review-not-applicable = н/з
review-report-overall = Оцінок у вибірці: { $count }. Середній бал: { $mean }. Похибка (довірча ймовірність 95%): { $margin }.
review-status-cancelled = скасовано
review-status-disputed = оскаржено
review-status-expired = прострочено
review-status-final = остаточна
review-status-pending = очікує
review-status-scored = оцінено
review-too-few-contacts = замало звернень

## Labels, which are looked up by their English text.

review-column-criterion = КРИТЕРІЙ
review-column-critical-failures = КРИТИЧНІ ПОМИЛКИ
review-column-dispute = АПЕЛЯЦІЯ
review-column-disputed = ОСКАРЖЕНО
review-column-duration = ТРИВАЛІСТЬ
review-column-margin = ПОХИБКА
review-column-mean-score = СЕРЕДНІЙ БАЛ
review-column-part = ЧАСТИНА
review-column-points = БАЛИ
review-column-reviewer = ОЦІНЮВАЧ
review-column-reviews = ОЦІНОК
review-column-sample = ВИБІРКА
review-column-score = БАЛ
review-column-score-card = ФОРМА
review-column-sites = МАЙДАНЧИКИ
review-column-status = СТАТУС
review-column-transcript = РОЗШИФРОВКА
review-column-unscored = НЕ ОЦІНЕНО
review-column-weight = ВАГА
review-list-empty = оцінок немає

## Command-line help. The English must match the command's doc comment.

help-recording-agent = Лише частини звернень цього оператора
help-recording-download = Зберегти частину запису у файл WAV
help-recording-file = Файл WAV для запису; `-` — стандартний вивід
help-recording-last = Найбільша кількість результатів; показуються найновіші
help-recording-list = Показати частини запису звернення й майданчики, що їх зберігають
help-recording-part = Номер частини з `recording list`
help-recording-search = Знайти дзвінки за розшифровками, від найновіших
help-recording-speaker = Лише слова цієї сторони: customer або agent
help-recording-transcript = Показати розшифровку дзвінка
help-recording-words = Слова поспіль або їхні початки, без урахування регістру
help-report-scores = Звіт про середні бали якості з похибками
help-report-scores-items = Звіт за критеріями форми, а не за операторами
help-review = Переглядати й експортувати оцінки якості
help-review-card = Лише оцінки за цією формою
help-review-id = Номер оцінки з `review list`
help-review-kind = Лише ці типи: sampled, manual, low-csat, phrase, calibration
help-review-list = Показати або експортувати оцінки звернень за період, від найновіших
help-review-show = Показати відповіді, апеляції та коментарі оцінки
help-review-status = Лише ці статуси: pending, scored, disputed, final, cancelled, expired
help-review-team = Лише оцінки теперішніх учасників цієї команди
