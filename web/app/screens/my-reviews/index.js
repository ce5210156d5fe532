/** An agent's own reviews and mean score. */
import {t} from '../../core/i18n.js'
import {showReviews} from '../quality/list.js'
import {showReport} from '../quality/report.js'
import {showReview} from '../quality/review/index.js'
import {mountViews} from '../quality/views.js'
import {Directory} from '../reports/directory.js'

/** @param {import('../../core/router.js').ScreenContext} screen */
export function mount(screen) {
  const {person, name} = screen.user
  // Agents cannot list queues or colleagues, so the views look up the names that they need.
  const directory = new Directory({queues: [], agents: [], sites: [], reasons: [], dispositions: []})
  directory.entries.agent.set(person, {name})
  mountViews(screen, {base: '/my-reviews', title: t('nav-my-reviews'), directory, isOwn: true}, [
    {name: 'reviews', show: showReviews, showItem: showReview},
    {name: 'report', show: showReport},
  ])
}
