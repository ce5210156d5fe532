/** What is wrong, as the supervisors' page and the wallboard tell it: each thing once, with who has it and what to do about it. */
import {adviceOn, heldBy, lineOf} from './alarms.js'
import {clock} from './figures.js'
import {plea} from './queue.js'
import {newsOf} from './site.js'
import {t} from './text.js'
import {beside} from './words.js'

/** A wait is news if it is longer than this, and than so many times the target. */
const LONG_WAIT_MS = 120_000
const LONG_WAIT_TARGETS = 5

/**
 * Something that is wrong. `advice` is what its alarm means, and the command with which to begin. Empty: there is no alarm.
 * @typedef {{key: string, text: string, advice: string, critical: boolean}} News
 */

/**
 * The worst comes first. For some alarms, pages have words of their own.
 * @param {import('./queue.js').Queue[]} queues those on the page: the alarms of others are left out
 * @param {import('./site.js').Site[]} sites
 * @param {import('./alarms.js').Alarm[]} alarms
 * @returns {News[]}
 */
export function news(queues, sites, alarms) {
  const isElsewhere = (/** @type {string} */ id) => {
    const queue = /^queue-\w+:(.+)$/.exec(id)?.[1]
    return queue !== undefined && !queues.some(one => one.queue === queue)
  }
  const untold = new Map(alarms.filter(({id}) => !isElsewhere(id)).map(alarm => [alarm.id, alarm]))
  /** @param {string} key @param {string} text @param {string[]} ids of its alarms @param {boolean} critical without one */
  const tell = (key, text, ids, critical) => {
    const alarm = ids.map(id => untold.get(id)).find(Boolean)
    if (!text) return []
    if (!alarm) return [{key, text, advice: '', critical}]
    untold.delete(alarm.id)
    return [{key, text: beside([text, ...heldBy(alarm)]), advice: adviceOn(alarm, queues), critical: alarm.critical}]
  }
  const ofSites = sites.flatMap(site => {
    const {site: id, state} = site
    // Its alarm says that it was switched off as planned.
    if (untold.get(`site-lost:${id}`)?.critical === false) return []
    return tell(`site:${id}`, newsOf(site, sites), [`site-lost:${id}`, `site-silent:${id}`], /lost|suspect/.test(state))
  })
  const ofQueues = queues.flatMap(queue => {
    const {queue: id} = queue
    const unserved = plea(queue)
    return tell(`queue:${id}`, unserved || longWait(queue), [`queue-${unserved ? 'unserved' : 'waiting'}:${id}`], true)
  })
  const others = [...untold.values()].map(alarm => ({
    key: alarm.id,
    text: lineOf(alarm),
    advice: adviceOn(alarm, queues),
    critical: alarm.critical,
  }))
  return [...ofSites, ...ofQueues, ...others]
}

/** @param {import('./queue.js').Queue} queue */
function longWait({name: queue, longest_wait_ms: wait, target}) {
  const isLong = (wait ?? 0) > Math.max(LONG_WAIT_MS, LONG_WAIT_TARGETS * (target?.within_ms ?? 0))
  return isLong ? t('{queue}: somebody has been waiting for {time}.', {queue, time: clock(wait ?? 0)}) : ''
}
