/** Changes by supervisors: a form says what will happen, and stays until that is done, or the form is closed. */
import {fillIn} from './dialogs.js'
import {write} from './figures.js'
import {presentTime} from './fresh.js'
import {COUNTS_FOR_MS, ask, isOpen} from './link.js'
import {t} from './text.js'
import {whyNot} from './words.js'

const REASON_BYTES_MAX = 200
const SLOW_MS = 200
/** The last plan that was asked for, in whatever form: one that comes late does not replace it. */
let latest = 0
/** For so long people see that something was done. Screen readers find it later, too. */
const SEEN_MS = 6_000

/** @typedef {(path: string, what: object) => Promise<any>} Change */

/**
 * @param {string} id of the dialog
 * @param {(form: HTMLFormElement) => () => string | Promise<string>} prepare fills the form, and gives what tells the plan
 * @param {(filled: FormData, change: Change) => Promise<string | void>} carryOut gives why it was not done; nothing: it was
 */
export async function propose(id, prepare, carryOut) {
  /** @type {[string, FormDataEntryValue][]} */
  let before = []
  let trouble = ''
  for (;;) {
    const filled = await fillIn(id, form => {
      const find = (/** @type {string} */ what) => /** @type {HTMLElement} */ (form.querySelector(what))
      const plan = prepare(form)
      for (const [name, value] of before) Object.assign(form.elements.namedItem(name) ?? {}, {value})
      const reason = /** @type {HTMLInputElement} */ (form.elements.namedItem('reason'))
      form.oninput = async () => {
        const isLong = new TextEncoder().encode(reason.value).length > REASON_BYTES_MAX
        reason.setCustomValidity(isLong ? t('This is too long.') : '')
        const mine = (latest += 1)
        // The plan of another choice does not stay while a node is asked.
        const slow = setTimeout(() => mine === latest && write(find('.plan'), '…'), SLOW_MS)
        const told = await plan()
        clearTimeout(slow)
        if (mine === latest) write(find('.plan'), told)
      }
      write(find('.note'), trouble)
      form.dispatchEvent(new Event('input'))
    })
    if (!filled) return
    before = [...filled]
    const change = changer()
    let isSent = false
    /** @type {Change} */
    const send = (path, what) => {
      isSent = true
      return change(path, what)
    }
    try {
      trouble = (await carryOut(filled, send)) ?? ''
    } catch (error) {
      // Before a change, pages look whether all is as it was.
      const isUndone = !isSent && isOpen(error)
      trouble = isUndone ? t('No city has answered in time, so it was not done.') : whyNot(error)
    }
    if (!trouble) return
  }
}

/**
 * Gives what makes changes for whoever has just pressed a button. Each is made once, however many gateways are asked, and only while the
 * button counts: the key of the change also says until when.
 * @returns {Change}
 */
export function changer() {
  const now = presentTime()
  const until = now ? `;until=${Math.round(now + COUNTS_FOR_MS)}` : ''
  return (path, what) =>
    ask('POST', path, what, undefined, {headers: {'Idempotency-Key': `"${crypto.randomUUID()}"${until}`}})
}

/**
 * What would become of customers, agents, and queues that more or fewer agents would serve; or why nobody can tell.
 * @typedef {{queue: string, callback: boolean, state: string, contacts: number, first: string[]}} Fate
 * @typedef {{queue: string, agents_now: number, agents_then: number}} Staffing
 * @typedef {{agent: string, presence: string, once_free?: boolean, left?: number}} AgentFate
 * @typedef {{queue: string, channels: string[], fate: import('./queue.js').Queue['when_closed']}} Newcomers
 * @typedef {{fates?: Fate[], queues?: Staffing[], agents?: AgentFate[], newcomers?: Newcomers[], refusal?: any}} Forecast
 */

/**
 * Why a change would be refused. Empty: it would not, or nobody can tell now: gateways of earlier releases are asked in vain, too.
 * @param {Forecast} forecast
 * @param {string} [known] the code of a refusal for which the plan has words of its own
 */
export function whyRefused({refusal}, known) {
  const isUnknown = !refusal || isOpen(refusal) || [400, 404].includes(refusal.status)
  return isUnknown || refusal.code === known ? '' : whyNot(refusal)
}

/**
 * Lets a node foretell what follows, once for each choice.
 * @returns {(what: object) => Promise<Forecast>}
 */
export function forecaster() {
  let asked = ''
  /** @type {Promise<Forecast>} */
  let told = Promise.resolve({})
  return what => {
    const text = JSON.stringify(what)
    if (text !== asked) {
      asked = text
      told = ask('POST', '/seat/forecast', what).catch(refusal => {
        // It may be gone with the next question.
        if (asked === text) asked = ''
        return {refusal}
      })
    }
    return told
  }
}

/** @type {ReturnType<typeof setTimeout> | undefined} */
let seen

/** Tells that something was done with an agent, a queue or a contact. @param {{name: string}} what */
export function done({name}) {
  const place = /** @type {Element} */ (document.getElementById('done'))
  write(place, t('{name}: done', {name}))
  place.classList.remove('unseen')
  clearTimeout(seen)
  seen = setTimeout(() => place.classList.add('unseen'), SEEN_MS)
}
