### Details of rejected quality management commands, and reviews in a contact's timeline.

review-rejected-limit-revisions = score card revisions in use
review-rejected-limit-items = items in a score card
review-rejected-limit-card-size = bytes in a score card
review-rejected-limit-choices = choices in an item
review-rejected-limit-phrase-lists = phrase lists in a policy
review-rejected-limit-phrases = phrases in a list
review-rejected-limit-phrases-size = bytes of phrases in a policy
review-rejected-limit-open = open reviews
review-rejected-limit-reviewers = reviewers in a calibration
review-rejected-limit-comments = comments in a review
review-rejected-limit-comments-size = bytes of comments in a review
review-rejected-no-weight = a score card needs an item that has a weight and is not optional
review-rejected-scale = an item needs at least two choices, with points that ascend from 0
review-rejected-language = the transcript language must be an ISO 639 code, such as en or uk
review-rejected-policy-card = a policy that opens reviews needs a score card
review-rejected-no-phrases = a phrase list needs at least one phrase
review-rejected-no-card = choose a score card, because the queue has none
review-rejected-full-points = only an item that lost points can be disputed
review-rejected-lower-points = upholding a dispute must raise the points
review-rejected-method = this command must be sent with Quality.Submit
review-rejected-nodes-only = only nodes select contacts for review
review-timeline-scored = reviewed with a score of { $score }
