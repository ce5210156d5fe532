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
/** @typedef {import('./propose.js').Newcomers} Newcomers */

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
        // The same for a minute, so that no node is asked again for each key.
        const minute = time() - (time() % MINUTE_MS)
        const until = new Date(minute + lasts(filled, centresZone(), minute, opened)).toISOString()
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
  const name = (/** @type {string} */ id) => names.get(id) ?? id
  const told = newcomers.filter(it => it.queue === queue)
  const others = newcomers.filter(it => it.queue !== queue)
  const elsewhere = others.map(it =>
    about(it, areTaken(it) ? t('takes contacts again') : newcomersWords(it.fate, name), name(it.queue)),
  )
  const unknown = refusal ? [t('no city can tell now what follows')] : []
  if (wanted === 'open') {
    if (!before) return [t('nobody has closed it: its opening hours say when it is open')]
    // It is full, or outside its hours.
    const keptOut = told.filter(it => !areTaken(it))
    const here = keptOut.map(it => about(it, t('{what}, for now', {what: newcomersWords(it.fate, name)})))
    const all = [t('takes contacts again, as its opening hours say'), ...here, ...elsewhere]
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
  const here = told.length ? told : [{queue, channels: [], fate: meant}]
  all.push(...here.map(it => about(it, newcomersWords(it.fate, name))), ...elsewhere)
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
 * What becomes of those who come to a queue.
 * @param {Newcomers['fate']} fate
 * @param {(queue: string) => string} name
 */
function newcomersWords(fate, name) {
  if (fate === 'reject') return t('new contacts are TURNED AWAY')
  if (typeof fate === 'string') return t('new callers are called back in their order')
  return t('new contacts wait in {queue} while that queue accepts them', {queue: name(fate.queue)})
}

/** Whether they would wait in the queue that they come to. @param {Newcomers} newcomers */
function areTaken({queue, fate}) {
  return typeof fate !== 'string' && fate.queue === queue
}

/**
 * Puts the queue and the channels that words are about before them.
 * @param {Newcomers} newcomers
 * @param {string} words
 * @param {string} [queue] its name
 */
function about({channels}, words, queue) {
  const all = [...(queue ? [queue] : []), ...channels.map(kind)]
  return all.length ? `${all.join(', ')}: ${words}` : words
}
