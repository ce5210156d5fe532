/** The numbers of reports as people read them, a column for each. */
import {timeOfBreaks} from './breaks.js'
import {clock, percent} from './figures.js'
import {t} from './text.js'

/**
 * `counted` finds the contacts behind a number. `earlier` is the same of the time before.
 * @typedef {Record<string, number>} Sums what the gateway counted, by its names
 * @typedef {{title: () => string, figure: (sums: Sums) => string | number, counted?: string}} Column
 * @typedef {{from: number, id: string, sums: Sums, earlier: Sums}} Row
 * @typedef {{
 *   contacts: Sums, outgoing: Sums, repeats: Sums | null, ready_ms: number, not_ready_ms: Record<string, number>,
 *   handling_ms: number, available_ms: number,
 * }} Counted what the gateway says of some time
 */

/** @param {number} part @param {number} whole */
const ratio = (part, whole) => (whole ? part / whole : null)
/** @param {number | null} ms */
const length = ms => (ms === null ? '–' : clock(ms))
/** @param {Sums} sums */
const handling = ({talk_ms, hold_ms, wrap_up_ms, handled}) => length(ratio(talk_ms + hold_ms + wrap_up_ms, handled))

/** @type {Column[]} */
export const OF_CONTACTS = [
  {title: () => t('Came'), figure: ({offered}) => offered, counted: 'offered'},
  {title: () => t('Answered'), figure: ({answered}) => answered, counted: 'answered'},
  {
    title: () => t('In time'),
    // Whoever came while a queue was closed was not kept waiting. Gateways of earlier releases do not tell them apart.
    figure: sums => percent(ratio(sums.answered_in_target, sums.offered - (sums.closed ?? 0))),
    counted: 'in-target',
  },
  {title: () => t('Gave up'), figure: ({abandoned}) => abandoned, counted: 'abandoned'},
  {title: () => t('Turned away'), figure: ({rejected}) => rejected, counted: 'rejected'},
  {
    title: () => t('Average wait'),
    figure: ({wait_ms, answered}) => length(ratio(wait_ms, answered)),
    counted: 'answered',
  },
  {title: () => t('Average handling'), figure: handling, counted: 'handled'},
]
/** @type {Column[]} */
export const OF_AGENTS = [
  {title: () => t('Answered'), figure: ({answered}) => answered, counted: 'answered'},
  {title: () => t('Average handling'), figure: handling, counted: 'handled'},
  {title: () => t('Passed on'), figure: ({transferred}) => transferred, counted: 'transferred'},
  {title: () => t('Declined'), figure: ({declined}) => declined, counted: 'declined'},
  {title: () => t('Let ring'), figure: ({rona}) => rona, counted: 'rang-in-vain'},
  {title: () => t('At work'), figure: ({ready_ms}) => clock(ready_ms), counted: 'at-work'},
  {title: () => t('Breaks'), figure: ({breaks_ms}) => clock(breaks_ms), counted: 'breaks'},
  {
    title: () => t('Busy'),
    figure: ({handling_ms, available_ms}) => percent(ratio(handling_ms, handling_ms + available_ms)),
    counted: 'handled',
  },
]

/** Customers who came again to a queue, or did not need to. @type {Column[]} */
export const OF_REPEATS = [
  {title: () => t('Came again'), figure: ({repeats}) => repeats, counted: 'repeat'},
  {
    title: () => t('Settled at once'),
    figure: ({resolved, first_contacts}) => percent(ratio(resolved, first_contacts)),
    counted: 'resolved',
  },
]

/** Calls that agents made to customers: shown if there were any. @type {Column[]} */
export const OF_CALLS = [
  {title: () => t('Calls made'), figure: ({calls}) => calls, counted: 'called'},
  {title: () => t('Calls answered'), figure: ({reached}) => reached, counted: 'reached'},
  {title: () => t('Talk in calls'), figure: ({calls_talk_ms}) => clock(calls_talk_ms), counted: 'reached'},
]

/**
 * A row of the gateway's answer.
 * @param {Counted & {from_ms: number, id: string, earlier: Counted | null}} row
 * @param {import('./menu.js').Reason[]} reasons
 * @returns {Row}
 */
export function rowOf({from_ms: from, id, earlier, ...now}, reasons) {
  const sums = sumsOf(now, reasons)
  const nothing = Object.fromEntries(Object.keys(sums).map(name => [name, 0]))
  return {from, id, sums, earlier: earlier ? sumsOf(earlier, reasons) : nothing}
}

/** @param {Counted} counted @param {import('./menu.js').Reason[]} reasons @returns {Sums} */
function sumsOf({contacts, outgoing, repeats, ready_ms, not_ready_ms, handling_ms, available_ms}, reasons) {
  const {calls, reached, talk_ms: calls_talk_ms} = outgoing
  const times = {ready_ms, breaks_ms: timeOfBreaks(not_ready_ms, reasons), handling_ms, available_ms}
  return {...contacts, ...repeats, calls, reached, calls_talk_ms, ...times}
}

/** Adds up what can be added up. @param {Sums[]} all */
export function sum(all) {
  /** @type {Sums} */
  const together = {}
  for (const sums of all) {
    for (const [name, value] of Object.entries(sums)) {
      if (typeof value === 'number') together[name] = (together[name] ?? 0) + value
    }
  }
  return together
}
