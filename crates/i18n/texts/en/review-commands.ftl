### Recordings, transcripts, score cards and reviews on the command line.

apply-object-quality-policy = quality policy { $id }
apply-object-score-card = score card { $id }
apply-removed-quality-policies = { $gone } of { $all } quality policies
apply-removed-score-cards = { $gone } of { $all } score cards
config-kind-quality-policies = quality policies
config-kind-score-cards = score cards
customer-export-omits-comments = the comments of these reviews are omitted until their calibration ends: { $reviews }
customer-export-omits-transcripts = any transcripts of these calls are omitted, because you lack the listener role for them or their recordings are not in the store: { $contacts }
recording-agent-speech = agent: { $text }
recording-customer-speech = customer: { $text }
recording-downloaded = saved part { $part } of { $parts } to { $file }
recording-list-empty = no recordings
recording-part-not-found = part { $part } of the recording of { $contact } was not found
recording-part-not-found-cause = the part was not recorded, is not uploaded yet, was deleted, or is outside your scope
recording-sites-unreachable = recordings may be missing, because these sites are unreachable: { $sites }
recording-transcript-failed = transcription failed
recording-transcript-none = not transcribed
recording-transcript-pending = awaits transcription
recording-transcript-ready = transcribed
review-contact-removed = The contact was erased or has expired, and its comments were deleted.
review-critical-item = { $name } (critical)
review-dispute-rejected = rejected by { $reviewer }
review-dispute-undecided = undecided
review-dispute-upheld = raised to { $points } by { $reviewer }
review-kind-calibration = calibration
review-kind-low-csat = low CSAT
review-kind-manual = manual
review-kind-phrase = phrase
review-kind-sampled = sampled
review-not-applicable = n/a
review-report-overall = Sampled reviews: { $count }. Mean score: { $mean }. Margin of error (95% confidence): { $margin }.
review-status-cancelled = cancelled
review-status-disputed = disputed
review-status-expired = expired
review-status-final = final
review-status-pending = pending
review-status-scored = scored
review-too-few-contacts = too few contacts

## Labels, which are looked up by their English text.

review-column-criterion = CRITERION
review-column-critical-failures = CRITICAL FAILURES
review-column-dispute = DISPUTE
review-column-disputed = DISPUTED
review-column-duration = DURATION
review-column-margin = MARGIN
review-column-mean-score = MEAN SCORE
review-column-part = PART
review-column-points = POINTS
review-column-reviewer = REVIEWER
review-column-reviews = REVIEWS
review-column-sample = SAMPLE
review-column-score = SCORE
review-column-score-card = SCORE CARD
review-column-sites = SITES
review-column-status = STATUS
review-column-transcript = TRANSCRIPT
review-column-unscored = UNSCORED
review-column-weight = WEIGHT
review-list-empty = no reviews

## Command-line help. The English must match the command's doc comment.

help-recording-agent = Only this agent's parts of contacts
help-recording-download = Save a part of a recording as a WAV file
help-recording-file = WAV file to write; `-` is standard output
help-recording-last = Maximum number of results to show, keeping the most recent
help-recording-list = List the parts of a contact's recording, and the sites that store them
help-recording-part = Number of the part, as shown by `recording list`
help-recording-search = Find calls by their transcripts, newest first
help-recording-speaker = Only the words of this side: customer or agent
help-recording-transcript = Print a call's transcript
help-recording-words = Consecutive words, or their beginnings, ignoring case
help-report-scores = Report mean review scores, with their margins of error
help-report-scores-items = Report by score card item instead of by agent
help-review = List, show and export quality reviews
help-review-card = Only reviews that use this score card
help-review-id = Review id, as shown by `review list`
help-review-kind = Only these kinds: sampled, manual, low-csat, phrase, calibration
help-review-list = List or export the reviews of a period's contacts, newest first
help-review-show = Show a review's answers, disputes and comments
help-review-status = Only these statuses: pending, scored, disputed, final, cancelled, expired
help-review-team = Only reviews of this team's current members
