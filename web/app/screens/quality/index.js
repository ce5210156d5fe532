/** Quality management for supervisors: reviews, their report, transcript search, score cards and policies. */
import {loadingState} from '../../components/widgets.js'
import {t} from '../../core/i18n.js'
import {canRead, hasRole} from '../../core/store.js'
import {watchAlarmCount} from '../dashboard/alarm-count.js'
import {loadDirectory} from '../reports/directory.js'
import {showCardEditor} from './card-editor.js'
import {showCards} from './cards.js'
import {showReviews} from './list.js'
import {showPolicies} from './policies.js'
import {showReport} from './report.js'
import {showReview} from './review/index.js'
import {showTranscriptSearch} from './search.js'
import {mountViews} from './views.js'

/** @param {import('../../core/router.js').ScreenContext} screen */
export async function mount(screen) {
  screen.root.append(loadingState())
  const directory = await loadDirectory()
  watchAlarmCount(screen.signal)
  mountViews(screen, {base: '/quality', title: t('nav-quality'), directory, isOwn: false}, [
    {name: 'reviews', show: showReviews, showItem: showReview},
    {name: 'report', show: showReport},
    ...(hasRole('listener') ? [{name: 'transcripts', show: showTranscriptSearch}] : []),
    {name: 'cards', show: showCards, showItem: showCardEditor},
    ...(canRead('queue') ? [{name: 'policies', show: showPolicies}] : []),
  ])
}
