/** How a supervisor closes a queue, whatever its opening hours say, and opens it again. */
import {showField} from './dialogs.js'
import {span, write} from './figures.js'
import {get, time} from './fresh.js'
import {inCentre, lasts, offerEnd} from './lasting.js'
import {centresZone} from './lists.js'
import {done, forecaster, propose, whyRefused} from './propose.js'
import {t} from './text.js'
import {kind, sentences, when} from './words.js'

const MINUTE_MS = 60_000
const MINUTES = [15, 30, 60, 120, 240, 480, 1_440, 4_320]
const WAITING = ['scheduled', 'queued', 'stranded']

/** @typedef {import('./queue.js').Queue} Queue */

/**
 * Asks for the new state and the reason until it is done, or left.
 * @param {Queue} queue
 * @param {Map<string, string>} names of queues
 */
export function closeOrOpen(queue, names) {
  const path = `/v1/queues/${encodeURIComponent(queue.queue)}`
  let opened = 0
  return propose(
    'closing',
    form => {
      const {state, for_ms, sure} = /** @type {Record<string, HTMLInputElement>} */ (
        /** @type {unknown} */ (form.elements)
      )
      write(/** @type {Element} */ (form.querySelector('h2')), queue.name)
      const spans = MINUTES.map(minutes => new Option(span(minutes * MINUTE_MS), String(minutes * MINUTE_MS)))
      for_ms.replaceChildren(...spans)
      const foretell = forecaster()
      opened = time()
      return async () => {
        offerEnd(form, state.value !== 'open')
        // Nobody turns customers away by a slip.
        showField(sure, state.value === 'emptied')
        sure.setCustomValidity(sure.value.trim() === queue.name ? '' : t('The queue has another name.'))
        const filled = new FormData(form)
        // The same as long as nobody chooses another one, so that no node is asked again.
        const until = new Date(opened + lasts(filled, centresZone(), opened)).toISOString()
        const isClosed = ['closed', 'emptied'].includes(state.value)
        const close = {queue: queue.queue, until, flush: state.value === 'emptied'}
        const isReopened = state.value === 'open' && queue.closed_until
        const considered = isClosed ? {close} : isReopened && {reopen: {queue: queue.queue}}
        const forecast = considered ? await foretell(considered) : {}
        const ms = lasts(filled, centresZone(), time(), opened)
        return whyRefused(forecast) || sentences(plan(queue, names, state.value, ms, forecast))
      }
    },
    async (filled, change) => {
      const state = filled.get('state')
      const more = {revision: queue.revision, reason: filled.get('reason')}
      if (state === 'open' && !queue.closed_until) return t('Nothing would change.')
      try {
        if (state === 'open') await change(`${path}/reopen`, more)
        else {
          const length = lasts(filled, centresZone(), time(), opened)
          if (length <= 0) return t('That time has passed.')
          const until = new Date(time() + length).toISOString()
          await change(`${path}/close`, {until, flush: state === 'emptied', ...more})
        }
        done(queue)
      } catch (error) {
        // Somebody else may have changed it.
        queue = await get(path).catch(() => queue)
        throw error
      }
    },
  )
}

/**
 * What it means for customers, as the console says it, too.
 * @param {Pick<Queue, 'queue' | 'closed_until' | 'when_closed'>} queue
 * @param {Map<string, string>} names of queues
 * @param {string} wanted
 * @param {number} ms for how long
 * @param {import('./propose.js').Forecast} forecast
 */
export function plan({queue, closed_until: before, when_closed: meant}, names, wanted, ms, forecast) {
  const {refusal, fates = [], newcomers = []} = forecast
  const elsewhere = newcomers.filter(it => it.queue !== queue).map(it => newcomersWords(it, names))
  const unknown = refusal ? [t('no city can tell now what follows')] : []
  if (wanted === 'open') {
    if (!before) return [t('nobody has closed it: its opening hours say when it is open')]
    const all = [t('takes contacts again, as its opening hours say'), ...elsewhere]
    // Callbacks that have waited for it.
    const count = fates.reduce((sum, {state, contacts}) => (state === 'offered' ? sum + contacts : sum), 0)
    if (count) {
      all.push(
        t('{count} contact is offered to an agent at once', '{count} contacts are offered to agents at once', {count}),
      )
    }
    return [...all, ...unknown]
  }
  if (!wanted) return []
  const all = [t('closed until {time}', {time: when(time() + ms)})]
  const there = inCentre(time() + ms, centresZone())
  if (there) all.push(t('that is {time} in the centre', {time: there}))
  // If no node can tell, the queue's setting says what is meant.
  const told = newcomers.filter(it => it.queue === queue)
  const here = told.length ? told : [{queue, channels: [], fate: meant}]
  all.push(...here.map(it => newcomersWords(it, names, meant)), ...elsewhere)
  const count = (/** @type {(state: string) => boolean} */ is) =>
    fates.reduce((sum, fate) => (fate.queue === queue && is(fate.state) ? sum + fate.contacts : sum), 0)
  const gone = count(state => state === 'flushed')
  const stay = count(state => WAITING.includes(state))
  if (gone) all.push(t('{count} contact is TURNED AWAY', '{count} contacts are TURNED AWAY', {count: gone}))
  if (stay) {
    all.push(
      t('{count} contact waits, and keeps its place', '{count} contacts wait, and keep their places', {count: stay}),
    )
  }
  if (count(() => true) > gone + stay) all.push(t('agents keep the contacts that they have'))
  if (before) all.push(t('the closure until {time} is over then', {time: when(before)}))
  return [...all, ...unknown]
}

/**
 * What becomes of those who come to a queue, after the queue and the channels that it is about. What is not meant by a setting
 * comes of how queues are now, and may end with the next contact or hour.
 * @param {import('./propose.js').Newcomers} newcomers
 * @param {Map<string, string>} names of queues
 * @param {Queue['when_closed']} [meant] by the queue that is closed; none: it is another one, which is named
 */
function newcomersWords({queue, channels, fate}, names, meant) {
  const name = (/** @type {string} */ id) => names.get(id) ?? id
  const about = [...(meant ? [] : [name(queue)]), ...channels.map(kind)].join(', ')
  const after = (/** @type {string} */ words) => (about ? `${about}: ${words}` : words)
  if (typeof fate === 'string') {
    const what = fate === 'reject' ? t('new contacts are TURNED AWAY') : t('new callers are called back in their order')
    return after(fate === meant ? what : t('{what}, for now', {what}))
  }
  if (fate.queue === queue) return after(t('takes contacts again'))
  return after(t('new contacts wait in {queue} as long as it takes them', {queue: name(fate.queue)}))
}
