quality-tab-reviews = Reviews
quality-tab-report = Report
quality-tab-transcripts = Transcripts
quality-tab-cards = Score cards
quality-tab-policies = Policies
quality-not-found = Not found
quality-not-found-detail = This page does not exist, or you do not have access to it.
quality-incomplete = Some closed reviews may be missing
quality-incomplete-detail = The node lacks some records, or there are too many to search.
quality-more = Load more
quality-confirm = Confirm
quality-save = Save
quality-edit = Edit
quality-delete = Delete
quality-open-record = Open contact

# The list of reviews
quality-contact = Contact
quality-reviewer = Reviewer
quality-score = Score
quality-status = Status
quality-status-pending = Pending
quality-status-scored = Scored
quality-status-disputed = Disputed
quality-status-final = Final
quality-status-cancelled = Cancelled
quality-status-expired = Expired
quality-kind-sampled = Random sample
quality-kind-manual = Hand-picked
quality-kind-low-csat = Low CSAT
quality-kind-phrase = Phrase list
quality-kind-calibration = Calibration
quality-show-pending = To review
quality-show-disputed = Disputes
quality-show-scored = Completed
quality-show-all = All
quality-no-reviews = No reviews
quality-no-reviews-detail = A queue’s policy samples contacts automatically. You can also start a review from a contact’s record.
quality-no-own-reviews-detail = Your contacts appear here once a supervisor has scored them.

# Opening a review
quality-open = Review
quality-open-title = Review this contact
quality-open-subtitle = Hand-picked reviews do not count in mean scores.
quality-open-submit = Start review
quality-calibration-hint = Several reviewers score independently, then compare their answers. The agent does not see the result.
quality-existing = Reviews of this contact

# Scoring
quality-yes = Yes
quality-no = No
quality-not-applicable = Not applicable
quality-critical = Critical
quality-critical-failure = Critical failure
quality-weight-of = Weight { $weight }
quality-answered = { $count } of { $total } answered
quality-submit = Submit score
quality-submit-title = Submit a score of { $score }?
quality-submit-detail = The agent will see your answers and comments. You cannot change them afterwards.
quality-submit-calibration-detail = You will then see the other reviewers’ answers, and cannot change your own.
quality-next = Open next
quality-none-pending = No other reviews are pending
quality-skip = Cancel review
quality-skip-detail = The review closes without a score. No other contact is sampled in its place.
quality-unscored = No score
quality-unscored-detail = This review awaits a supervisor. Nobody can review their own contact.
quality-scored-by = Scored by { $name }
quality-original-score = Originally { $score }
quality-not-in-means = Not counted in mean scores
quality-conversation = Conversation
quality-content-missing = Not available
quality-content-missing-detail = The cluster has no recording or messages of this agent’s part of the contact.
quality-removed = The contact was erased or has expired
quality-removed-detail = Its content and the comments were deleted. Scores remain.

# Comments
quality-comments = Comments
quality-comment = New comment
quality-comment-hint = The comment marks the point in the recording at which you start typing.
quality-comment-subject = Subject of the comment
quality-whole-contact = General comment
quality-write-comment = Write a comment
quality-add-comment = Add comment
quality-remove-comment = Remove comment
quality-remove-time = Remove the time { $time }
quality-play-from = Play from { $time }
quality-too-many-comments = The review has reached its limit for comments. Remove one first.

# Disputes
quality-dispute = Dispute
quality-dispute-title = Dispute this item
quality-dispute-hint = You can dispute an item once. Another supervisor decides, and your score cannot fall.
quality-dispute-submit = Send dispute
quality-dispute-until = Can be disputed until { $time }
quality-dispute-open = Awaiting a second supervisor’s decision
quality-dispute-upheld = Dispute upheld by { $name }
quality-dispute-rejected = Dispute rejected by { $name }
quality-dispute-lapsed = Dispute closed without a decision
quality-explanation = Explanation
quality-decide = Decide
quality-decide-title = Decide the dispute
quality-decide-hint = The agent will see your explanation. The decision is final.
quality-decide-submit = Save decision
quality-decision = Decision
quality-keep-answer = Reject: keep “{ $name }”
quality-raise-answer = Uphold: change to “{ $name }”

# Calibration
quality-blind = Other scores ({ $count }) are hidden until you submit yours
quality-agreement = Agreement
quality-agreeing = { $agreeing } of { $total }
quality-end-calibration = End calibration
quality-end-calibration-detail = No more scores can be added, and the submitted answers are revealed.

# The report
quality-mean = Mean score
quality-team-mean = Team mean
quality-margin = Margin
quality-count = Reviews
quality-review-count = Reviews: { $count }
quality-count-pending = Pending
quality-count-skipped = Cancelled or expired
quality-count-critical-failures = Critical failures
quality-count-disputed = Disputed
quality-in-sample = In the sample
quality-by-agent = By agent
quality-by-item = By item
quality-by-week = By week
quality-item = Item
quality-week = Week
quality-too-few = Too few contacts
quality-no-scores = No sampled contacts of this period have been scored
quality-report-note = Only randomly sampled contacts count. Margins of error are in percentage points, at 95% confidence: a smaller difference may be chance.

# Transcript search
quality-search = Search
quality-search-label = Words spoken in a call
quality-search-title = Search call transcripts
quality-search-hint = Enter up to 8 consecutive words, or their beginnings. Only transcribed calls are searched, and searches are audited.
quality-hits = Matching calls
quality-hits-hint = Select a line to play the call from there
quality-no-hits = No calls found

# Score cards
quality-new-card = New score card
quality-no-cards = No score cards
quality-no-cards-detail = A score card lists the items that reviewers check. Create one, then choose it in a queue’s policy.
quality-queues = Queues
quality-items = Items
quality-critical-items = Critical items
quality-name = Name
quality-item-number = Item { $number }
quality-weight = Weight
quality-is-critical = Critical: 0 points make the whole score 0
quality-is-optional = Allow “Not applicable”
quality-add-item = Add item
quality-remove-item = Remove item
quality-move-up = Move up
quality-move-down = Move down
quality-answer = Answer
quality-points = Points
quality-default-choices = Answers: yes or no
quality-customise-choices = Customise answers
quality-reset-choices = Use yes or no
quality-add-choice = Add answer
quality-remove-choice = Remove answer
quality-choices-repeat = Give each answer a different name and different points.
quality-choices-need-zero = Give the worst answer 0 points.
quality-needs-required-item = At least one item must have a weight and always apply.
quality-card-revision-note = Changes apply only to new reviews
quality-card-read-only = Only administrators and supervisors of the whole centre can edit score cards
quality-card-saved = Score card saved
quality-card-deleted = Score card deleted
quality-delete-card = Delete score card
quality-delete-card-detail = Existing reviews keep their copy. A card cannot be deleted while a policy uses it.

# Policies
quality-policy = Quality policy
quality-policies-hint = How each queue’s contacts are sampled and transcribed
quality-sampling = Sample
quality-sampling-summary = { $count } per agent in { $period }
quality-next-sample = Next sample
quality-actions = Actions
quality-set-up = Set up
quality-no-card = None
quality-card-required = Sampling, the CSAT threshold and phrase lists require a score card.
quality-per-agent = Reviews per agent
quality-per-agent-hint = In each period. 0 turns sampling off.
quality-period = Sampling period
quality-csat-below = CSAT threshold
quality-csat-below-hint = Optional. A lower rating opens a review. The scale is 0–100: an answer of 3 out of 5 is 50.
quality-dispute-window = Time to dispute
quality-no-disputes = No disputes
quality-transcript-share = Share of recordings, %
quality-transcript-share-hint = Requires a gateway with a transcription service.
quality-language = Language code
quality-language-hint = Such as en or uk. Leave empty to detect it.
quality-phrase-lists = Phrase lists
quality-phrase-lists-hint = A match in a transcript opens a review. It never affects the score.
quality-list-id = List ID
quality-phrases = Phrases, one per line
quality-phrases-missing = Match only if none of the phrases was said
quality-add-list = Add phrase list
quality-remove-list = Remove list
quality-policy-saved = Policy saved
quality-delete-policy = Delete policy
quality-delete-policy-detail = Sampling and transcription stop in this queue. Existing reviews and transcripts remain.

# Rejections
error-code-own-review = You cannot review your own contact, or decide a dispute of your own review.
error-code-review-state = The review no longer allows this action. Reload the page to see its state.
error-code-review-exists = This agent’s part of the contact already has an open review.
