# Island mode and drills.
Drill-drill-partition-of-site = # Учения { $drill }: изоляция площадки { $site }
It-had-calls-calls-answered-or-not-the-merge-ended-at-after-the-fault = { $calls ->
    [one] - Был { $calls } звонок, включая пропущенные; слияние завершилось через { $at } после сбоя
    [few] - Было { $calls } звонка, включая пропущенные; слияние завершилось через { $at } после сбоя
   *[other] - Было { $calls } звонков, включая пропущенные; слияние завершилось через { $at } после сбоя
}
its-nodes-and-gateways-REACH-NO-OTHER-SITE-for-time = его узлы и шлюзы { $time } НЕ ИМЕЮТ СВЯЗИ С ДРУГИМИ ПЛОЩАДКАМИ
trunks-between-the-PBXs-stay-up-so-cross-site-conversations-continue = транки между АТС работают, поэтому разговоры между площадками продолжаются
drill-drill-failed = учения { $drill } не удались
site-started-no-island-so-its-callers-were-not-served = площадка { $site } не перешла в автономный режим, поэтому её клиентов не обслуживали
check-that-the-site-s-connector-is-running-then-repeat-the-drill = проверьте, работает ли коннектор площадки, и повторите учения
