### Reports.

mail-address-invalid = ожидается адрес вида noc@example.com
mail-not-sent = письмо не отправлено
mail-sendmail-failed-cause = ошибка { $program }: { $status }
mail-sendmail-failed-remedy = проверьте вывод выше и журнал почтовой системы и повторите попытку
mail-sendmail-missing-cause = не удалось запустить { $program }: { $error }
mail-sendmail-missing-remedy = установите почтовую систему с этой программой, например msmtp-mta или postfix, или укажите программу через --sendmail
mail-sent = отправлено: { $recipients }
mail-subject-invalid = это должна быть одна строка не длиннее 200 байт
mail-too-large-cause = размер вложений превышает { $megabytes } МБ — лимит большинства почтовых систем
mail-too-large-remedy = отправьте меньше файлов или отчёты с более длинными интервалами
report-comparison-note = { $days ->
    [one] в скобках — то же время на { $days } день раньше
    [few] в скобках — то же время на { $days } дня раньше
   *[other] в скобках — то же время на { $days } дней раньше
}
report-contacts-deleted = Обращения, закрытые до { $time }, уже удалены.
report-contacts-suffix-match = Точного совпадения с { $name } нет: показаны номера, оканчивающиеся этими цифрами.
report-contacts-truncated = Возможно, есть и более ранние обращения: их покажет большее число в `--last`.
report-drill-down-hint = чтобы увидеть обращения, учтённые в показателе, выполните `{ $command }` с его периодом в --from и --to
report-file-extension-invalid = имя файла должно заканчиваться на .csv, .xlsx или .parquet
report-interval-invalid = ожидается week, day или интервал, на который сутки делятся без остатка, например 15m, 30m или 1h
report-outbound-calls-note = { $calls ->
    [one] { $calls } звонок клиенту: его показывает `--calls`
    [few] { $calls } звонка клиентам: их показывает `--calls`
   *[other] { $calls } звонков клиентам: их показывает `--calls`
}
report-row-total = итого
report-rows-written = { $file }: строк — { $rows }
report-time-invalid = ожидается длительность (7d), дата (2026-12-20) или время (2026-12-20T08:00)
report-time-zone = часовой пояс: { $zone }
report-write-failed = не удалось записать { $file }
report-write-failed-remedy = проверьте путь или выберите другой; лист XLSX вмещает до 1 048 576 строк, у CSV ограничений нет
response-lacks-record = не содержит записи
response-time-out-of-range = содержит время после 2999 года
response-time-zone-invalid = содержит часовой пояс, который не удаётся прочитать: { $why }
report-period = период: с { $from } до { $to } (не включительно)
report-scoped = показаны только строки из вашей области доступа; вне её активность могла быть
report-definition-service-level = уровень сервиса: принятые вовремя / все поступившие в открытую очередь
report-definition-abandon-rate = доля потерянных: (потеряно { $abandoned } − сразу { $short }) / поступило { $offered } = { $rate }
report-definition-means = ожидание: среднее для принятых (ASA); AHT: (разговор + удержание + постобработка) / обработанные
report-definition-occupancy = занятость: время обработки / (время обработки + время доступности)
report-definition-fcr = FCR: первые обращения без повторного в течение { $days } дн. / первые обращения
report-definition-responses = решено: с ответом и обработаны до конца, с любым результатом; время — среднее от поступления
report-definition-surveys = CSAT: средняя оценка, 0–100; NPS: % сторонников − % критиков; ±: погрешность при доверительной вероятности 95 %
report-definition-containment = самообслуживание: сеансы, завершённые без оператора / все сеансы
report-open-contacts-note = ещё открытые обращения будут учтены после их закрытия
report-period-today = период итогов: текущий отчётный день, включая ещё открытые обращения
contact-event-agent-initiated = инициировано оператором
