### Supervisor announcements.

announcement-audience-queue = черга { $queue }
announcement-audience-site = майданчик { $site }
announcement-audience-team = команда { $team }
announcement-duration-range = тривалість має бути від 1s до 7d
announcement-post-plan = опублікувати оголошення { $id } ({ $audience }) на { $duration }
announcement-response-invalid = містить некоректне оголошення
announcement-withdraw-plan = відкликати оголошення { $id }

## Labels and parts of rejections, which are looked up by their English text.

announcement-column-audience = АДРЕСАТИ
announcement-column-text = ТЕКСТ
announcement-control-characters = оголошення не може містити розривів рядка чи керівних символів
announcement-id-holder = інше оголошення
announcement-kind-team = команда
announcement-length = довжина оголошення в символах
announcement-limit-audience = оголошення для однієї команди, черги чи майданчика
announcement-limit-total = чинні оголошення
announcement-list-empty = оголошень немає
announcement-value-name = ОГОЛОШЕННЯ

## Command-line help. The English must match the command's doc comment.

help-announcement = Публікувати, переглядати й відкликати оголошення для операторів
help-announcement-duration = Строк дії оголошення, від 1s до 7d. Типово — 8h
help-announcement-id = Ідентифікатор оголошення з `announcement list`
help-announcement-list = Показати чинні оголошення
help-announcement-new-id = Ідентифікатор нового оголошення. Типово — випадковий
help-announcement-post = Опублікувати коротке повідомлення для операторів команди, черги чи майданчика
help-announcement-queue = Адресувати операторам, які обслуговують цю чергу
help-announcement-site = Адресувати операторам, для яких цей майданчик основний
help-announcement-team = Адресувати учасникам цієї команди
help-announcement-text = Повідомлення: один рядок до 280 символів
help-announcement-withdraw = Відкликати оголошення до завершення строку дії
