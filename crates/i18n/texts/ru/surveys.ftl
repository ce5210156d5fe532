### Surveys: CSAT and NPS.

help-report-surveys = Отчёт об удовлетворённости клиентов (CSAT) и индексе лояльности (NPS)
help-report-surveys-group = Группировать обращения по последней очереди, последнему оператору или его площадке
survey-column-csat = CSAT
survey-column-csat-answers = ОЦЕНОК CSAT
survey-column-nps = NPS
survey-column-nps-answers = ОЦЕНОК NPS
survey-nps-answer = оценка NPS
survey-nps-score = { $score } из 10
survey-report-empty = за этот период нет обработанных обращений
survey-report-failed = не удалось создать отчёт об опросах
survey-report-old-node = в версии узла нет отчёта об опросах
survey-report-old-node-remedy = обновите все узлы и повторите запрос отчёта
survey-timeline-nps = оценка NPS: { $score } из 10
