// The rows that describe the backups in one location: a node's disk, or the off-site destination.

import {badge} from '../../../components/widgets.js'
import {h, icon} from '../../../core/dom.js'
import {formatDateTime, formatNumber, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {callout, facts} from '../section.js'
import {DAY_MS, OFF_SITE, shownState} from './model.js'

/** @typedef {import('./model.js').Backups} Backups */
/** @typedef {import('./model.js').Location} Location */

/** @type {Record<string, string>} */
const TONES = {ok: 'good', attention: 'warn', skipped: 'bad', failed: 'bad'}

/** @param {Location} location */
function describeCheck({checked_ms: at, check_error: error}) {
  if (at == null) return t('backups-check-none')
  return t(error ? 'backups-check-failed' : 'backups-check-passed', {time: formatDateTime(at)})
}

/** @param {Location} location @returns {[string, string][]} */
const locationFacts = location => [
  [t('backups-newest'), formatDateTime(location.newest_ms)],
  [t('backups-oldest'), formatDateTime(location.oldest_ms)],
  [t('backups-count'), formatNumber(location.count)],
  [t('backups-check'), describeCheck(location)],
]

/**
 * @param {Backups} backups
 * @param {object} row
 * @param {string} row.subject The location's name in the list of problems.
 * @param {string} row.glyph
 * @param {string} row.title
 * @param {string} row.detail
 * @param {Location} row.location
 * @param {boolean} [row.isInactive]
 * @param {import('./model.js').OffSite['recording_copies']} [row.copies]
 */
function locationRow({problems}, {subject, glyph, title, detail, location, isInactive, copies}) {
  const state = shownState(location, {isInactive, hasAlarm: problems.some(it => it.subject === subject && it.is_alarm)})
  const {error, list_error: listError, check_error: checkError, check_skipped: checkSkipped} = location
  const errors = new Set([error, listError, checkError, checkSkipped, copies?.error])
  const shown = locationFacts(location)
  if (copies) shown.push([t('backups-recording-parts'), formatNumber(copies.parts)])
  return h(
    'li',
    {key: subject, class: 'setup-row backup-row', 'data-location': subject, 'data-state': state},
    h('span', {class: 'glyph is-neutral'}, icon(glyph)),
    h('div', {class: 'lines'}, h('b', null, h('bdi', null, title)), h('small', null, detail)),
    badge(t(`backups-state-${state}`), TONES[state] ?? 'neutral', {dot: true}),
    h(
      'div',
      {class: 'setup-row__notes'},
      facts(shown),
      [...errors].map(it => it && callout(it, 'bad')),
      location.is_incomplete && callout(t('backups-incomplete'), 'warn'),
    ),
  )
}

/** @param {Backups} backups */
export const nodeRows = backups =>
  backups.nodes.map(({node, site, directory, is_inactive: isInactive, backups: location}) =>
    locationRow(backups, {
      subject: String(node),
      glyph: 'site',
      title: site,
      detail: joinParts([t('backups-node', {node: String(node)}), directory]),
      location,
      isInactive,
    }),
  )

/** @param {Backups} backups @param {import('./model.js').OffSite} offSite */
export function offSiteRow(backups, offSite) {
  const {destination, endpoint, keep_ms: keepMs, recordings, uploader, backups: location} = offSite
  const site = backups.nodes.find(({node}) => node === uploader)?.site
  const detail = joinParts([
    endpoint,
    t('backups-kept', {count: Math.ceil(keepMs / DAY_MS)}),
    recordings && t('backups-with-recordings'),
    site && t('backups-uploader', {site}),
  ])
  const copies = offSite.recording_copies
  return locationRow(backups, {subject: OFF_SITE, glyph: 'globe', title: destination, detail, location, copies})
}

/** @param {import('./model.js').Former} former @param {ReturnType<typeof h>} action */
export function formerRow({destination, endpoint, expire_by_ms: expireByMs, backups: location}, action) {
  const detail = joinParts([endpoint, t('backups-former-expiry', {time: formatDateTime(expireByMs)})])
  const errors = [...new Set([location.error, location.list_error])].filter(it => it != null)
  return h(
    'li',
    {key: `${destination} ${endpoint}`, class: 'setup-row backup-row'},
    h('span', {class: 'glyph is-neutral'}, icon('globe')),
    h('div', {class: 'lines'}, h('b', null, h('bdi', null, destination)), h('small', null, detail)),
    action,
    errors.length > 0 &&
      h(
        'div',
        {class: 'setup-row__notes'},
        errors.map(it => callout(it, 'bad')),
      ),
  )
}
