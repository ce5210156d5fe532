/** The wallboard's alarms and other notices, shown one at a time. */
import {endsSoon} from '../../../signed-in.js'
import {h, icon} from '../../core/dom.js'
import {formatServiceLevel, formatTime, isolate} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {store} from '../../core/store.js'
import {alarmMeaning, notices} from '../dashboard/notices.js'
import {isBelowTarget, serviceLevel} from '../dashboard/queue-status.js'
import {areTrendsUnavailable} from './feed.js'

/** @typedef {Pick<import('../dashboard/notices.js').Notice, 'tone' | 'title' | 'detail' | 'alarms'>} TickerItem */

/**
 * Lists the notices, the most urgent first.
 * @param {import('./feed.js').Feed} feed
 * @param {boolean} isPaged Whether some queues are off the screen. Queues below target are then listed, too.
 * @returns {TickerItem[]}
 */
export function tickerItems(feed, isPaged) {
  const {user, island} = store.state
  const expiry = endsSoon(user ?? undefined, feed.time)
  const below = feed.queues
    .filter(queue => isPaged && queue.open && isBelowTarget(queue))
    .map(queue => `${isolate(queue.name)} ${formatServiceLevel(serviceLevel(queue))}`)
  const warnings = [
    island && t('status-island', {site: island}),
    below.length > 0 && t('wall-below-target', {queues: below.join(', ')}),
    expiry && t('wall-sign-in-by', {time: formatTime(expiry)}),
    feed.queues.length > 0 && areTrendsUnavailable() && t('wall-no-trends'),
  ]
  const tone = /** @type {const} */ ('warn')
  return [...notices(feed), ...warnings.flatMap(title => (title ? {tone, title, detail: '', alarms: []} : []))]
}

/** @param {import('./feed.js').Feed} feed @param {boolean} isPaged @param {number} turn */
export function ticker(feed, isPaged, turn) {
  const items = tickerItems(feed, isPaged)
  if (!items.length) return null
  const index = turn % items.length
  const {tone, title, detail, alarms} = items[index]
  return h(
    'section',
    {key: 'ticker', class: `wall__ticker is-${tone}`, 'aria-label': t('wall-alarms')},
    icon('alert'),
    h(
      'div',
      {class: 'lines grow'},
      h('b', {class: 'toned truncate'}, title),
      h('span', {class: 'num truncate'}, detail),
      alarms[0] && h('small', null, alarmMeaning(alarms[0])),
    ),
    items.length > 1 && h('span', {class: 'num'}, `${index + 1}/${items.length}`),
  )
}
