# Quorum, load and completeness of results.
NO-QUORUM = НЕМАЄ КВОРУМУ
NO-QUORUM-this-is-what-node-node-has = НЕМАЄ КВОРУМУ: це дані вузла { $node }
NO-QUORUM-start-the-stopped-nodes-or-restore-the-links-between-sites = НЕМАЄ КВОРУМУ: запустіть зупинені вузли або відновіть зв’язок між майданчиками
This-node-reaches-no-leader-with-a-quorum-so-it-routes-nothing-and-its-figures-and-other-alarms-are-frozen-Start-the-stopped-nodes-or-repair-the-network-Do-not-wipe-any-node = Вузол не має зв’язку з лідером, який має кворум: маршрутизацію зупинено, показники й інші тривоги не оновлюються. Запустіть зупинені вузли або відновіть мережу. Не стирайте дані вузлів.
STALE-node-node-cannot-confirm-that-leader-leader-has-a-quorum = ЗАСТАРІЛО: вузол { $node } не може підтвердити, що лідер { $leader } має кворум
ISLAND-site-is-partitioned-this-covers-only-that-site = ОСТРІВ: майданчик { $site } ізольовано; показано лише його дані
This-node-lacks-some-records-a-partitioned-site-is-not-merged-yet-or-the-node-is-catching-up-Results-may-be-incomplete-try-again-later = Вузол не має частини записів: дані ізольованого майданчика ще не об’єднано або вузол синхронізується. Результати можуть бути неповними; повторіть запит пізніше.
site-site-has-no-quorum = майданчик { $site } не має кворуму
it-runs-in-island-mode-and-serves-only-its-own-callers = він працює в автономному режимі й обслуговує лише власні дзвінки
restore-the-link-to-the-other-sites = відновіть зв’язок з іншими майданчиками
epoch-with-calls-that-may-not-be-merged-yet-keep-it = { $epoch }, дзвінки якого ще можуть бути не об’єднані з кластером: не видаляйте його
kept-island-epoch-which-is-merged-into-the-recovered-cluster = зберігається: острів { $epoch }, дані якого буде об’єднано з відновленим кластером
load-load = навантаження { $load }
OVERLOAD-at-the-other-sites-loads = ПЕРЕВАНТАЖЕННЯ інших майданчиків: { $loads }
OVERLOAD-at-the-other-sites-accept-load-loads = ПЕРЕВАНТАЖЕННЯ інших майданчиків (--accept-load): { $loads }
OVERLOAD-accepted-loads = ПЕРЕВАНТАЖЕННЯ дозволено: { $loads }
OVERLOAD-with-or-without-the-drill-loads = ПЕРЕВАНТАЖЕННЯ незалежно від навчань: { $loads }
