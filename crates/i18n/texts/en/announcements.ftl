### Supervisor announcements.

announcement-audience-queue = queue { $queue }
announcement-audience-site = site { $site }
announcement-audience-team = team { $team }
announcement-duration-range = the duration must be between 1s and 7d
announcement-post-plan = post announcement { $id } to { $audience } for { $duration }
announcement-response-invalid = contains an invalid announcement
announcement-withdraw-plan = withdraw announcement { $id }

## Labels and parts of rejections, which are looked up by their English text.

announcement-column-audience = AUDIENCE
announcement-column-text = TEXT
announcement-control-characters = an announcement cannot contain line breaks or control characters
announcement-id-holder = another announcement
announcement-kind-team = team
announcement-length = announcement length in characters
announcement-limit-audience = announcements for one team, queue or site
announcement-limit-total = current announcements
announcement-list-empty = no announcements
announcement-value-name = ANNOUNCEMENT

## Command-line help. The English must match the command's doc comment.

help-announcement = Post, list and withdraw announcements for agents
help-announcement-duration = Time until the announcement expires, from 1s to 7d. Default: 8h
help-announcement-id = Announcement id, as shown by `announcement list`
help-announcement-list = List the current announcements
help-announcement-new-id = Id for the new announcement. Default: a random id
help-announcement-post = Post a short message to the agents of a team, queue or site
help-announcement-queue = Address the agents who serve this queue
help-announcement-site = Address the agents whose home site this is
help-announcement-team = Address the members of this team
help-announcement-text = The message: one line of up to 280 characters
help-announcement-withdraw = Withdraw an announcement before it expires
