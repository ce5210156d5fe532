# Status
softphone-offline = Софтфон не подключён
softphone-offline-detail = Этот компьютер не может принимать звонки. Проверьте сеть или используйте настольный телефон.
softphone-awaiting-permission = Разрешите доступ к микрофону по запросу браузера.
softphone-standby = Звонки поступают в другую вкладку или браузер
softphone-use-this-tab = Принимать здесь
softphone-cannot-go-available = Вы пока не можете принимать звонки
softphone-no-audio = Не удалось установить аудиосоединение. Попробуйте ещё раз или попросите администратора проверить брандмауэр.

# Microphone problems
softphone-problem-blocked = Микрофон заблокирован
softphone-remedy-blocked = Разрешите доступ к микрофону в настройках браузера для этого сайта.
softphone-problem-missing = Микрофон не найден
softphone-remedy-missing = Подключите гарнитуру или микрофон.
softphone-problem-unavailable = Микрофон недоступен
softphone-remedy-unavailable = Закройте другие приложения, использующие микрофон, или подключите его заново.
softphone-problem-muted = Микрофон выключен в системе
softphone-remedy-muted = Включите его на гарнитуре или в системных настройках звука.
softphone-try-again = Попробовать ещё раз

# Calls
softphone-connecting = Подключение звука…
softphone-reconnecting = Восстановление звука…
softphone-audio-connected = Звук подключён
softphone-quality = { $rating ->
    [bad] Плохая связь · Потери { $loss } · Джиттер { $jitter } мс
    [warn] Нестабильная связь · Потери { $loss } · Джиттер { $jitter } мс
   *[good] Потери { $loss } · Джиттер { $jitter } мс
}
softphone-other-call = Звонок на этом компьютере
softphone-answer = Ответить
softphone-hang-up = Завершить
softphone-mute = Выкл. микрофон
softphone-unmute = Вкл. микрофон
softphone-monitoring = { $mode ->
    [whisper] Суфлёр: { $name }
    [barge] Вмешательство в разговор: { $name }
   *[listen] Прослушивание: { $name }
}
softphone-stop-monitoring = Отключиться
softphone-monitoring-ended = Прослушивание завершено

# Audio settings
softphone-settings = Настройки звука
softphone-settings-scope = Изменения действуют сразу и сохраняются в этом браузере.
softphone-microphone = Микрофон
softphone-speaker = Динамик
softphone-ringer = Сигнал вызова
softphone-level = Уровень микрофона
softphone-default-device = Системное устройство
softphone-device = Устройство { $number }
softphone-unplugged-device = Отключено (работает системное устройство)
softphone-default-only = Этот браузер поддерживает только системное устройство.
softphone-test-speaker = Проверить динамик
softphone-test-ringer = Проверить сигнал
softphone-echo-title = Эхо-тест
softphone-echo-start = Начать эхо-тест
softphone-echo-stop = Остановить эхо-тест
softphone-echo-idle = Говорите { $seconds } с, а затем послушайте себя. Во время звонка сначала выключите в нём микрофон.
softphone-echo-recording = Идёт запись. Скажите несколько слов…
softphone-echo-playing = Воспроизведение записи…
softphone-echo-done = Если вы хорошо себя слышали, гарнитура готова к работе.
softphone-echo-silent = Звук не записан. Проверьте выключатель микрофона или выберите другой микрофон.
softphone-echo-failed = Проверка не удалась. Подключите гарнитуру заново и повторите попытку.
