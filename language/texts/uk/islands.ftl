# Island mode and drills.
Drill-drill-partition-of-site = # Навчання { $drill }: ізоляція майданчика { $site }
It-had-calls-calls-answered-or-not-the-merge-ended-at-after-the-fault = { $calls ->
    [one] - Був { $calls } дзвінок, разом із пропущеними; злиття завершилося за { $at } після збою
    [few] - Було { $calls } дзвінки, разом із пропущеними; злиття завершилося за { $at } після збою
   *[other] - Було { $calls } дзвінків, разом із пропущеними; злиття завершилося за { $at } після збою
}
its-nodes-and-gateways-REACH-NO-OTHER-SITE-for-time = його вузли та шлюзи { $time } НЕ МАЮТЬ ЗВ’ЯЗКУ З ІНШИМИ МАЙДАНЧИКАМИ
trunks-between-the-PBXs-stay-up-so-cross-site-conversations-continue = транки між АТС працюють, тому розмови між майданчиками тривають
drill-drill-failed = навчання { $drill } не вдалися
site-started-no-island-so-its-callers-were-not-served = { $site } не перейшов в автономний режим, тому його клієнтів не обслуговували
check-that-the-site-s-connector-is-running-then-repeat-the-drill = перевірте, чи працює конектор майданчика, і повторіть навчання
