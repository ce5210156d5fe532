### Changes that integrations make to contacts, and the demo's sandbox.

contact-event-annotated = интеграция добавила заметки или результат
contact-event-attributes-changed = интеграция изменила атрибуты
contact-event-priority-lowered = интеграция понизила приоритет
contact-event-priority-raised = интеграция повысила приоритет
demo-sandbox-chat = Начните чат, на который ответит смоделированный оператор:
demo-sandbox-key = HTTP API и ключ, действующий до конца демонстрации:
outcome-discarded-detail = отброшено интеграцией или как дубликат либо отложено; не учитывается
