# Quorum, load and completeness of results.
NO-QUORUM = НЕТ КВОРУМА
NO-QUORUM-this-is-what-node-node-has = НЕТ КВОРУМА: это данные узла { $node }
NO-QUORUM-start-the-stopped-nodes-or-restore-the-links-between-sites = НЕТ КВОРУМА: запустите остановленные узлы или восстановите связь между площадками
This-node-reaches-no-leader-with-a-quorum-so-it-routes-nothing-and-its-figures-and-other-alarms-are-frozen-Start-the-stopped-nodes-or-repair-the-network-Do-not-wipe-any-node = У узла нет связи с лидером, имеющим кворум: маршрутизация остановлена, показатели и другие тревоги не обновляются. Запустите остановленные узлы или восстановите сеть. Не стирайте данные узлов.
STALE-node-node-cannot-confirm-that-leader-leader-has-a-quorum = УСТАРЕЛО: узел { $node } не может подтвердить, что у лидера { $leader } есть кворум
ISLAND-site-is-partitioned-this-covers-only-that-site = ОСТРОВ: площадка { $site } изолирована; показаны только её данные
This-node-lacks-some-records-a-partitioned-site-is-not-merged-yet-or-the-node-is-catching-up-Results-may-be-incomplete-try-again-later = У узла нет части записей: данные изолированной площадки ещё не объединены или узел синхронизируется. Результаты могут быть неполными; повторите запрос позже.
site-site-has-no-quorum = у площадки { $site } нет кворума
it-runs-in-island-mode-and-serves-only-its-own-callers = она работает в автономном режиме и обслуживает только свои звонки
restore-the-link-to-the-other-sites = восстановите связь с другими площадками
epoch-with-calls-that-may-not-be-merged-yet-keep-it = { $epoch }, звонки которого ещё могут быть не объединены с кластером: не удаляйте его
kept-island-epoch-which-is-merged-into-the-recovered-cluster = сохраняется: остров { $epoch }, данные которого будут объединены с восстановленным кластером
load-load = нагрузка { $load }
OVERLOAD-at-the-other-sites-loads = ПЕРЕГРУЗКА других площадок: { $loads }
OVERLOAD-at-the-other-sites-accept-load-loads = ПЕРЕГРУЗКА других площадок (--accept-load): { $loads }
OVERLOAD-accepted-loads = ПЕРЕГРУЗКА разрешена: { $loads }
OVERLOAD-with-or-without-the-drill-loads = ПЕРЕГРУЗКА независимо от учений: { $loads }
