### Recordings, transcripts, score cards and reviews on the command line.

apply-object-quality-policy = политика качества { $id }
apply-object-score-card = форма оценки { $id }
apply-removed-quality-policies = политик качества — { $gone } из { $all }
apply-removed-score-cards = форм оценки — { $gone } из { $all }
config-kind-quality-policies = политики качества
config-kind-score-cards = формы оценки
customer-export-omits-comments = комментарии к этим оценкам пропущены, пока не завершится калибровка: { $reviews }
customer-export-omits-transcripts = возможные расшифровки этих звонков пропущены, так как у вас нет для них роли listener или их записей нет в хранилище: { $contacts }
recording-agent-speech = оператор: { $text }
recording-customer-speech = клиент: { $text }
recording-downloaded = часть { $part } из { $parts } сохранена в { $file }
recording-list-empty = записей нет
recording-part-not-found = часть { $part } записи { $contact } не найдена
recording-part-not-found-cause = часть не записана, ещё не загружена, удалена или находится вне вашей области доступа
recording-sites-unreachable = часть записей может отсутствовать, так как недоступны площадки: { $sites }
recording-transcript-failed = не удалось расшифровать
recording-transcript-none = не расшифровано
recording-transcript-pending = ожидает расшифровки
recording-transcript-ready = расшифровано
review-contact-removed = Обращение стёрто или срок его хранения истёк; комментарии удалены.
review-critical-item = { $name } (критический)
review-dispute-rejected = отклонена ({ $reviewer })
review-dispute-undecided = без решения
review-dispute-upheld = повышено до { $points } ({ $reviewer })
review-kind-calibration = калибровка
review-kind-low-csat = низкий CSAT
review-kind-manual = вручную
review-kind-phrase = фраза
review-kind-sampled = выборка
review-not-applicable = н/п
review-report-overall = Оценок в выборке: { $count }. Средний балл: { $mean }. Погрешность (доверительная вероятность 95%): { $margin }.
review-status-cancelled = отменено
review-status-disputed = оспорено
review-status-expired = просрочено
review-status-final = окончательная
review-status-pending = ожидает
review-status-scored = оценено
review-too-few-contacts = мало обращений

## Labels, which are looked up by their English text.

review-column-criterion = КРИТЕРИЙ
review-column-critical-failures = КРИТИЧЕСКИЕ ОШИБКИ
review-column-dispute = АПЕЛЛЯЦИЯ
review-column-disputed = ОСПОРЕНО
review-column-duration = ДЛИТЕЛЬНОСТЬ
review-column-margin = ПОГРЕШНОСТЬ
review-column-mean-score = СРЕДНИЙ БАЛЛ
review-column-part = ЧАСТЬ
review-column-points = БАЛЛЫ
review-column-reviewer = ОЦЕНЩИК
review-column-reviews = ОЦЕНОК
review-column-sample = ВЫБОРКА
review-column-score = БАЛЛ
review-column-score-card = ФОРМА
review-column-sites = ПЛОЩАДКИ
review-column-status = СТАТУС
review-column-transcript = РАСШИФРОВКА
review-column-unscored = НЕ ОЦЕНЕНО
review-column-weight = ВЕС
review-list-empty = оценок нет

## Command-line help. The English must match the command's doc comment.

help-recording-agent = Только части обращений этого оператора
help-recording-download = Сохранить часть записи в файл WAV
help-recording-file = Файл WAV для записи; `-` — стандартный вывод
help-recording-last = Наибольшее число результатов; показываются самые новые
help-recording-list = Показать части записи обращения и площадки, которые их хранят
help-recording-part = Номер части из `recording list`
help-recording-search = Найти звонки по расшифровкам, начиная с новых
help-recording-speaker = Только слова этой стороны: customer или agent
help-recording-transcript = Показать расшифровку звонка
help-recording-words = Слова подряд или их начала, без учёта регистра
help-report-scores = Отчёт о средних баллах качества с погрешностями
help-report-scores-items = Отчёт по критериям формы, а не по операторам
help-review = Просматривать и экспортировать оценки качества
help-review-card = Только оценки по этой форме
help-review-id = Номер оценки из `review list`
help-review-kind = Только эти типы: sampled, manual, low-csat, phrase, calibration
help-review-list = Показать или экспортировать оценки обращений за период, начиная с новых
help-review-show = Показать ответы, апелляции и комментарии оценки
help-review-status = Только эти статусы: pending, scored, disputed, final, cancelled, expired
help-review-team = Только оценки нынешних участников этой команды
