/** The wallboard's header, footer and stale-data warning. */
import {button} from '../../components/widgets.js'
import {h, icon} from '../../core/dom.js'
import {formatDateTime, formatInstant, formatTime, joinParts, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {keyHint} from '../../core/shortcuts.js'
import {siteTone} from '../dashboard/notices.js'

/** @typedef {import('./feed.js').Feed} Feed */

/** The clock shows the time of the data, so it stops during an outage. @param {Feed} feed */
export const header = ({time}) =>
  h(
    'header',
    {class: 'wall__header'},
    h('span', {class: 'brand__mark'}, icon('logo')),
    h('h1', null, t('wall-title')),
    time > 0 && [
      h(
        'span',
        {class: 'wall__date muted'},
        joinParts([formatInstant(time, {weekday: 'long', day: 'numeric', month: 'long'}), timeZone()]),
      ),
      h('b', {class: 'wall__clock num'}, formatTime(time, {seconds: true})),
    ],
  )

/** @param {Feed['error']} error */
function describeCause(error) {
  if (!error) return t('wall-stale-no-updates')
  if (error.code === 'unreachable') return t('wall-stale-unreachable')
  if (error.status === 401) return t('wall-stale-signed-out')
  return error.status === 403 ? t('wall-stale-forbidden') : t('wall-stale-unavailable')
}

/** @param {Feed} feed */
export const staleWarning = ({time, error}) =>
  h(
    'p',
    {class: 'wall__warning', role: 'alert'},
    h('b', null, t('status-stale')),
    describeCause(error),
    time > 0 && ` ${t('wall-last-update', {time: formatDateTime(time)})}`,
  )

/** @param {Feed['sites'][number]} site */
const siteItem = site =>
  h(
    'li',
    {key: site.site, class: `is-${siteTone(site)}`},
    h('i', {class: 'dot'}),
    h('bdi', null, site.name),
    h('span', {class: 'toned'}, t(`status-site-${site.state}`)),
  )

/**
 * @param {Feed} feed
 * @param {{number: number, count: number}} page
 * @param {import('../../core/shortcuts.js').Shortcut[]} controls
 */
export const footer = ({sites}, {number, count}, controls) =>
  h(
    'footer',
    {class: 'wall__footer'},
    h('ul', {class: 'wall__sites grow', 'aria-label': t('wall-sites')}, sites.map(siteItem)),
    count > 1 && h('span', {class: 'num muted'}, t('wall-page', {number, count})),
    h(
      'div',
      {class: 'row wall__controls'},
      controls.map(({keys, label, run}) => button([label, keyHint(keys)], {onclick: run, 'aria-keyshortcuts': keys})),
    ),
  )
