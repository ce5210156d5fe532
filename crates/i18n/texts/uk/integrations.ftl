### Changes that integrations make to contacts, and the demo's sandbox.

contact-event-annotated = інтеграція додала нотатки або результат
contact-event-attributes-changed = інтеграція змінила атрибути
contact-event-priority-lowered = інтеграція знизила пріоритет
contact-event-priority-raised = інтеграція підвищила пріоритет
demo-sandbox-chat = Почніть чат, на який відповість змодельований оператор:
demo-sandbox-key = HTTP API та ключ, чинний до завершення демонстрації:
outcome-discarded-detail = відкинуто інтеграцією чи як дублікат або відкладено; не враховується
