### Surveys: CSAT and NPS.

help-report-surveys = Звіт про задоволеність клієнтів (CSAT) та індекс лояльності (NPS)
help-report-surveys-group = Групувати звернення за останньою чергою, останнім оператором або його майданчиком
survey-column-csat = CSAT
survey-column-csat-answers = ОЦІНОК CSAT
survey-column-nps = NPS
survey-column-nps-answers = ОЦІНОК NPS
survey-nps-answer = оцінка NPS
survey-nps-score = { $score } з 10
survey-report-empty = за цей період немає оброблених звернень
survey-report-failed = не вдалося створити звіт про опитування
survey-report-old-node = у версії вузла немає звіту про опитування
survey-report-old-node-remedy = оновіть усі вузли й повторіть запит звіту
survey-timeline-nps = оцінка NPS: { $score } з 10
