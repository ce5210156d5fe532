# Status
softphone-offline = Софтфон не підключено
softphone-offline-detail = Цей комп’ютер не може приймати дзвінки. Перевірте мережу або скористайтеся настільним телефоном.
softphone-awaiting-permission = Дозвольте доступ до мікрофона на запит браузера.
softphone-standby = Дзвінки надходять в іншу вкладку або браузер
softphone-use-this-tab = Приймати тут
softphone-cannot-go-available = Ви ще не можете приймати дзвінки
softphone-no-audio = Не вдалося встановити аудіоз’єднання. Спробуйте ще раз або попросіть адміністратора перевірити брандмауер.

# Microphone problems
softphone-problem-blocked = Мікрофон заблоковано
softphone-remedy-blocked = Дозвольте доступ до мікрофона в налаштуваннях браузера для цього сайту.
softphone-problem-missing = Мікрофон не знайдено
softphone-remedy-missing = Підключіть гарнітуру або мікрофон.
softphone-problem-unavailable = Мікрофон недоступний
softphone-remedy-unavailable = Закрийте інші програми, які використовують мікрофон, або підключіть його знову.
softphone-problem-muted = Мікрофон вимкнено в системі
softphone-remedy-muted = Увімкніть його на гарнітурі або в системних налаштуваннях звуку.
softphone-try-again = Спробувати ще раз

# Calls
softphone-connecting = Підключення звуку…
softphone-reconnecting = Відновлення звуку…
softphone-audio-connected = Звук підключено
softphone-quality = { $rating ->
    [bad] Поганий зв’язок · Втрати { $loss } · Джитер { $jitter } мс
    [warn] Нестабільний зв’язок · Втрати { $loss } · Джитер { $jitter } мс
   *[good] Втрати { $loss } · Джитер { $jitter } мс
}
softphone-other-call = Дзвінок на цьому комп’ютері
softphone-answer = Відповісти
softphone-hang-up = Завершити
softphone-mute = Вимк. мікрофон
softphone-unmute = Увімк. мікрофон
softphone-monitoring = { $mode ->
    [whisper] Підказка: { $name }
    [barge] Втручання в розмову: { $name }
   *[listen] Прослуховування: { $name }
}
softphone-stop-monitoring = Відключитися
softphone-monitoring-ended = Прослуховування завершено

# Audio settings
softphone-settings = Налаштування звуку
softphone-settings-scope = Зміни діють одразу й зберігаються в цьому браузері.
softphone-microphone = Мікрофон
softphone-speaker = Динамік
softphone-ringer = Сигнал виклику
softphone-level = Рівень мікрофона
softphone-default-device = Системний пристрій
softphone-device = Пристрій { $number }
softphone-unplugged-device = Відключено (працює системний пристрій)
softphone-default-only = Цей браузер підтримує лише системний пристрій.
softphone-test-speaker = Перевірити динамік
softphone-test-ringer = Перевірити сигнал
softphone-echo-title = Ехо-тест
softphone-echo-start = Почати ехо-тест
softphone-echo-stop = Зупинити ехо-тест
softphone-echo-idle = Говоріть { $seconds } с, а потім послухайте себе. Під час дзвінка спершу вимкніть у ньому мікрофон.
softphone-echo-recording = Триває запис. Скажіть кілька слів…
softphone-echo-playing = Відтворення запису…
softphone-echo-done = Якщо ви добре себе чули, гарнітура готова до роботи.
softphone-echo-silent = Звук не записано. Перевірте вимикач мікрофона або виберіть інший мікрофон.
softphone-echo-failed = Перевірка не вдалася. Підключіть гарнітуру знову й повторіть спробу.
