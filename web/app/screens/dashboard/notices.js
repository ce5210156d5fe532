/** Lists what needs attention: each troubled site or queue once, with its alarms, and all other alarms. */
import {formatDuration, formatRecent, formatServiceLevel, isolate, joinParts} from '../../core/format.js'
import {nameOf, t} from '../../core/i18n.js'
import {isBelowTarget, mostUrgent, queueStatus, serviceLevel} from './queue-status.js'

/**
 * @typedef {import('../../api-types.js').Queue} Queue
 * @typedef {import('../../api-types.js').Site} Site
 * @typedef {import('../../api-types.js').DashboardSnapshot['alarms'][number]} Alarm
 * @typedef {object} Notice
 * @property {string} key
 * @property {'bad' | 'warn'} tone
 * @property {string} title
 * @property {string} detail The cause, the time, and who acknowledged the alarm.
 * @property {Alarm[]} alarms Empty until the cluster raises an alarm for the condition.
 * @property {Queue} [queue]
 * @property {Site} [site]
 */

/** Returns the id of the queue that an alarm is about, if any. @param {Alarm} alarm */
const queueOf = ({id}) => /^queue-\w+:(.+)$/.exec(id)?.[1]
/** @param {Alarm} alarm */
const alarmText = ({text, texts}) => nameOf({name: text, names: texts}).replace(/^./u, first => first.toUpperCase())
/** Returns an alarm's consequences in the user's language. @param {Alarm} alarm */
export const alarmMeaning = ({meaning, meanings}) => nameOf({name: meaning, names: meanings})
/** @param {Pick<Site, 'state'>} site */
export const siteTone = ({state}) =>
  state === 'active' ? 'good' : state === 'lost' || state === 'suspect' ? 'bad' : 'warn'

/** @param {string} cause @param {Alarm[]} alarms */
function describe(cause, alarms) {
  const {acknowledged_by: name, note} = alarms.find(alarm => alarm.acknowledged_by) ?? {}
  const raised = alarms[0] && t('status-notice-raised', {time: formatRecent(alarms[0].since_ms)})
  return joinParts([cause, raised, name && t('status-notice-acknowledged', {name}), note])
}

/** @param {Site} site @param {Site[]} sites @param {Alarm[]} all @returns {Notice[]} */
function siteNotice(site, sites, all) {
  if (site.state === 'active') return []
  const alarms = all.filter(({id}) => id === `site-lost:${site.site}` || id === `site-silent:${site.site}`)
  // The alarm of a site that was switched off as planned is not critical.
  const isDown = site.state === 'suspect' || (site.state === 'lost' && (alarms[0]?.critical ?? true))
  const values = {site: isolate(site.name), state: t(`status-site-${site.state}`)}
  const active = sites.filter(({state}) => state === 'active').map(({name}) => isolate(name))
  const cause = active.length ? t('status-notice-continues', {sites: active.join(', ')}) : ''
  const title = site.state === 'lost' ? t('status-notice-site-down', values) : t('status-notice-site-state', values)
  return [
    {key: `site:${site.site}`, tone: isDown ? 'bad' : 'warn', title, detail: describe(cause, alarms), alarms, site},
  ]
}

/** @param {Queue} queue @param {Alarm[]} all @returns {Notice[]} */
function queueNotice(queue, all) {
  const alarms = all.filter(alarm => queueOf(alarm) === queue.queue)
  const status = queueStatus(queue)
  if (status.tone !== 'bad' && !alarms.length) return []
  const values = {queue: isolate(queue.name), count: queue.waiting, level: formatServiceLevel(serviceLevel(queue))}
  let title = alarms[0] ? alarmText(alarms[0]) : ''
  if (status.id === 'unserved') title = t('status-notice-unserved', values)
  else if (status.id === 'critical') title = t('status-notice-backlog', values)
  else if (alarms[0]?.id.startsWith('queue-behind:')) {
    // The alarm clears only after the service level has stayed on target for a while.
    title = isBelowTarget(queue) ? t('status-notice-below-target', values) : t('status-notice-recovering', values)
  }
  const urgent = mostUrgent(queue)
  const wait = {wait: formatDuration(urgent?.wait_ms), target: formatDuration(urgent?.threshold_ms)}
  const detail = describe(queue.waiting ? t('status-notice-wait', wait) : '', alarms)
  return [{key: `queue:${queue.queue}`, tone: status.tone === 'bad' ? 'bad' : 'warn', title, detail, alarms, queue}]
}

/**
 * Returns the notices, critical ones first. Alarms of queues that are not in `queues` are left out.
 * @param {{queues: Queue[], sites: Site[], alarms: Alarm[]}} centre
 * @returns {Notice[]}
 */
export function notices({queues, sites, alarms}) {
  const known = [
    ...sites.flatMap(site => siteNotice(site, sites, alarms)),
    ...[...queues].sort((one, other) => other.unserved - one.unserved).flatMap(queue => queueNotice(queue, alarms)),
  ]
  const others = alarms
    .filter(alarm => !queueOf(alarm) && !known.some(notice => notice.alarms.includes(alarm)))
    .map(alarm => ({
      key: alarm.id,
      tone: alarm.critical ? /** @type {const} */ ('bad') : /** @type {const} */ ('warn'),
      title: alarmText(alarm),
      detail: describe('', [alarm]),
      alarms: [alarm],
    }))
  return [...known, ...others].sort((one, other) => Number(other.tone === 'bad') - Number(one.tone === 'bad'))
}
