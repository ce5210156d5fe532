### Commands for agents and teams.

agent-change-failed = { $agent }: не { $done }
agent-change-failed-many = { $agent } і ще { $others }: не { $done }
agent-change-impossible-remedy = не вказуйте цього оператора; хто на місці, показує `quorumcall agent list`
agent-change-outcome-unknown = чи { $done }: { $agent }
agent-change-stale-remedy = перевірте решту операторів, перш ніж повторювати
agent-done-logged-out = виведено із системи
agent-done-moved-back = повернуто до своїх черг
agent-done-not-ready = переведено в стан «не готовий»
agent-done-ready = переведено в стан «готовий»
agent-end-move-confirm = { $count ->
    [one] Повернути { $count } оператора до своїх черг?
   *[other] Повернути { $count } операторів до своїх черг?
}
agent-end-move-failed = нікого не повернуто до своїх черг
agent-history-ongoing = поки що { $duration }
agent-id-lookup-hint = щоб знайти ідентифікатор за ім’ям, виконайте `quorumcall agent list --text NAME`
agent-id-suggestion = спробуйте `{ $id }`
agent-list-home-site = ОСН. МАЙДАНЧИК
agent-list-more = показано операторів: { $shown } із { $total }; далі — з --after { $next }
agent-log-out-confirm = { $count ->
    [one] Вивести із системи { $count } оператора?
   *[other] Вивести із системи { $count } операторів?
}
agent-log-out-confirm-busy = { $count ->
    [one] Вивести із системи { $count } оператора (РОЗМОВЛЯЮТЬ ЗАРАЗ: { $talking })?
   *[other] Вивести із системи { $count } операторів (РОЗМОВЛЯЮТЬ ЗАРАЗ: { $talking })?
}
agent-log-out-failed = нікого не виведено із системи
agent-monitor-ambiguous = { $agent } веде кілька розмов ({ $count }): { $contacts }
agent-monitor-failed = неможливо почати прослуховування
agent-monitor-failed-remedy = вкажіть розмову через --contact; список показує `quorumcall agent show`
agent-monitor-no-conversation = { $agent } зараз ні з ким не розмовляє
agent-monitor-ringing-barge = телефон { $phone } ({ $site }) дзвонить: з нього можна вступити в розмову { $contact } оператора { $agent }
agent-monitor-ringing-listen = телефон { $phone } ({ $site }) дзвонить: з нього чутно розмову { $contact } оператора { $agent }
agent-monitor-ringing-whisper = телефон { $phone } ({ $site }) дзвонить: з нього можна підказувати операторові { $agent } в розмові { $contact }
agent-monitor-wrong-contact = { $agent } розмовляє не з { $contact }, а з { $others }
agent-move-confirm = { $count ->
    [one] Перевести { $count } оператора до { $queues } { $span }?
   *[other] Перевести { $count } операторів до { $queues } { $span }?
}
agent-move-confirm-queues-site = { $count ->
    [one] Перевести { $count } оператора до { $queues } (у звітах — до { $site }) { $span }?
   *[other] Перевести { $count } операторів до { $queues } (у звітах — до { $site }) { $span }?
}
agent-move-confirm-site = { $count ->
    [one] Перевести { $count } оператора у звітах до { $site } { $span }?
   *[other] Перевести { $count } операторів у звітах до { $site } { $span }?
}
agent-move-failed = нікого не переведено
agent-move-invalid-grade = напишіть QUEUE=N, де N — ранг від 1 до 10
agent-move-not-in-queue = { $agent } не обслуговує { $queue }, тож замінювати нічого
agent-move-not-in-queue-remedy = приберіть --from, щоб замінити всі черги, або не вказуйте цього оператора
agent-move-replaces-existing = { $agent }: уже є переведення до { $until }; нове його замінить
agent-move-summary = { $count ->
    [one] { $count } оператор переходить
    [few] { $count } оператори переходять
   *[other] { $count } операторів переходять
}
agent-move-summary-expiry = автоматичне повернення { $until }
agent-move-summary-site = у звітах належать до { $site }
agent-not-ready-confirm = { $count ->
    [one] Перевести { $count } оператора в стан «не готовий»?
   *[other] Перевести { $count } операторів у стан «не готовий»?
}
agent-not-ready-failed = нікого не переведено в стан «не готовий»
agent-plan-log-out-orphans = { $count ->
    [one] не в системі; { $count } розмова триватиме БЕЗ ОПЕРАТОРА
    [few] не в системі; { $count } розмови триватимуть БЕЗ ОПЕРАТОРА
   *[other] не в системі; { $count } розмов триватимуть БЕЗ ОПЕРАТОРА
}
agent-plan-not-logged-in = не в системі
agent-plan-pending-not-ready = не готовий, щойно звільниться
agent-plan-stale-conversation = { $agent } уже розмовляє: розмова почалася після складання плану
agent-plan-unreachable = без зв’язку; після повторного підключення повернеться до попереднього стану
agent-ready-confirm = { $count ->
    [one] Перевести { $count } оператора в стан «готовий»?
   *[other] Перевести { $count } операторів у стан «готовий»?
}
agent-ready-failed = нікого не переведено в стан «готовий»
agent-selection-too-large = підходить операторів: { $count }, а за раз можна змінити не більше { $max }
agent-selection-too-large-remedy = звузьте фільтр і зробіть це частинами
agent-show-moved = до { $until }; у звітах поки що { $site }
agent-show-phone = { $phone }, { $site }
agent-show-phone-only = { $phone }, { $site }; працює лише з телефону
agent-show-session = { $site }, вузол { $node }
agent-block-maintenance = сесія на виведеному майданчику { $site }
agent-block-missed-offers = усі канали призупинено після пропусків
agent-block-no-capacity = нульова місткість
agent-block-no-queues = немає черг
agent-block-no-softphone = софтфон не під’єднано
agent-block-off-duty = операторів { $site } знято зі зміни
agent-block-phone-drained = телефон на виведеній АТС { $site }
agent-block-site-down = сесія на недоступному майданчику { $site }
agent-block-site-returning = сесія на майданчику { $site }, що повертається
agent-state-no-calls = без викликів: { $why }
agent-state-no-offers = без звернень: { $why }
agent-state-some-offers = лише місцеві звернення: { $why }
agent-state-break = перерва: { $reason }
agent-state-by-phone = з телефону { $phone } ({ $site })
agent-state-pending-not-ready = потім не готовий: { $why }
duration-permanent = безстроково
plan-stale-review-remedy = перегляньте новий план, перш ніж повторювати
queue-not-found-cause = у кластері немає черги з таким id
queue-not-found-remedy = які черги є, показує `quorumcall queue list`
response-agent-without-name = містить оператора без імені
response-agent-without-site = містить розмову оператора без майданчика
response-invalid-agent-id = містить оператора з неправильним id
response-invalid-agent-queues = містить оператора з неправильними id черг
response-invalid-contact-id = містить звернення з неправильним id
response-invalid-site-id = містить некоректний id майданчика
response-missing-agent = не містить даних оператора
