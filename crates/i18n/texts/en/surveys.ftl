### Surveys: CSAT and NPS.

help-report-surveys = Report customer satisfaction (CSAT) and Net Promoter Score (NPS)
help-report-surveys-group = Count each contact under its last queue, its last agent, or that agent's site
survey-column-csat = CSAT
survey-column-csat-answers = CSAT ANSWERS
survey-column-nps = NPS
survey-column-nps-answers = NPS ANSWERS
survey-nps-answer = NPS answer
survey-nps-score = { $score } out of 10
survey-report-empty = no handled contacts in this period
survey-report-failed = cannot report survey results
survey-report-old-node = the node's release has no survey report
survey-report-old-node-remedy = upgrade every node, then request the report again
survey-timeline-nps = NPS answer: { $score } out of 10
