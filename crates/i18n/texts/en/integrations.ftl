### Changes that integrations make to contacts, and the demo's sandbox.

contact-event-annotated = an integration added notes or a disposition
contact-event-attributes-changed = an integration changed the attributes
contact-event-priority-lowered = an integration lowered the priority
contact-event-priority-raised = an integration raised the priority
demo-sandbox-chat = Start a chat that a simulated agent answers:
demo-sandbox-key = The HTTP API and its key, valid until the demo ends:
outcome-discarded-detail = discarded by an integration or as a duplicate, or set aside; not counted
