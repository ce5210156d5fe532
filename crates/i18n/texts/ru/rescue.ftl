### Redials and rescue callbacks.

contact-event-called-despite-island = клиент также был обслужен в островном режиме
contact-event-in-ivr = абонент был в IVR или слушал приветствие
contact-event-interrupted = разговор с { $agent } прерван
contact-event-island-conversation = обслужен в островном режиме; в кластере есть ещё одна запись этого вызова
contact-event-redial-of = позвонил снова и занял место { $contact }; личность не проверена
contact-event-redialled = клиент позвонил снова как { $contact }
contact-event-refused-to-carrier = отклонён без кворума; оператор связи мог направить вызов на другую площадку
contact-event-rescue-answered = клиент ответил на аварийный обратный звонок
contact-event-rescue-cancelled = аварийный обратный звонок отменён: исходный звонок продолжается
contact-event-rescue-offered = аварийный обратный звонок предложен { $agent } на площадке { $site }
contact-event-rescue-queued = в очереди как аварийный обратный звонок, так как площадка абонента потеряна
contact-event-turned-away = не попал в очередь: кластер был недоступен
outcome-redialled = перезвонил
outcome-redialled-detail = прервано; клиент позвонил снова
overflow-cause-site-lost = его площадка потеряна
site-check-no-interrupted-calls = площадка не потеряна, и у неё нет прерванных вызовов для обратного звонка
site-effect-no-rescue = абонентов площадки больше не удерживают для восстановления: уберите --no-callback, чтобы перезвонить им
site-effect-rescue = прерванных абонентов, которым перезвонят с другой площадки, сначала тем, кто разговаривал: { $count }
site-effect-rescue-island = если площадка лишь отрезана от сети, могут позвонить и клиентам, которых она обслуживает; `quorumcall report continuity` перечисляет каждый случай
site-effect-rescue-once = каждому абоненту с полным номером звонят не более одного раза; повторный звонок отменяет обратный
site-effect-rescue-only = состояние площадки не меняется: действие касается только прерванных вызовов
