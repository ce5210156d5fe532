### Redials and rescue callbacks.

contact-event-called-despite-island = клієнта також обслужено в острівному режимі
contact-event-in-ivr = абонент був в IVR або слухав привітання
contact-event-interrupted = розмову з { $agent } перервано
contact-event-island-conversation = обслужено в острівному режимі; кластер має ще один запис цього виклику
contact-event-redial-of = зателефонував знову й зайняв місце { $contact }; особу не перевірено
contact-event-redialled = клієнт зателефонував знову як { $contact }
contact-event-refused-to-carrier = відхилено без кворуму; оператор зв’язку міг спрямувати виклик на інший майданчик
contact-event-rescue-answered = клієнт відповів на аварійний зворотний дзвінок
contact-event-rescue-cancelled = аварійний зворотний дзвінок скасовано: початковий дзвінок триває
contact-event-rescue-offered = аварійний зворотний дзвінок запропоновано { $agent } на майданчику { $site }
contact-event-rescue-queued = у черзі як аварійний зворотний дзвінок, бо майданчик абонента втрачено
contact-event-turned-away = не потрапив у чергу: кластер був недоступний
outcome-redialled = передзвонив
outcome-redialled-detail = перервано; клієнт зателефонував знову
overflow-cause-site-lost = його майданчик втрачено
site-check-no-interrupted-calls = майданчик не втрачено, і він не має перерваних викликів для зворотного дзвінка
site-effect-no-rescue = абонентів майданчика більше не утримують для відновлення: приберіть --no-callback, щоб передзвонити їм
site-effect-rescue = перерваних абонентів, яким передзвонять з іншого майданчика, спершу тим, хто розмовляв: { $count }
site-effect-rescue-island = якщо майданчик лише відрізано від мережі, можуть зателефонувати й клієнтам, яких він обслуговує; `quorumcall report continuity` перелічує кожен випадок
site-effect-rescue-once = кожному абонентові з повним номером телефонують не більше одного разу; повторний дзвінок скасовує зворотний
site-effect-rescue-only = стан майданчика не змінюється: дія стосується лише перерваних викликів
