/** Whom a customer can be passed on to, or who can be asked: colleagues, queues, numbers outside. */
import {fillIn} from './dialogs.js'
import {write} from './figures.js'
import {ask} from './link.js'
import {called, namesOf} from './names.js'
import {make} from './page.js'
import {search} from './search.js'
import {t} from './text.js'
import {CALLS, beside, phone} from './words.js'

/**
 * @typedef {{
 *   queues: {id: string, name: string, waiting: number, open: boolean}[],
 *   colleagues: {id: string, name: string, ready: boolean, site: string}[],
 * }} Targets
 * @typedef {{agent?: string, queue?: string, number?: string}} Target one of them, as acts name it
 * @typedef {{to: Target, name: string, about: string}} Choice
 */

/**
 * Lets the agent choose.
 * @param {string} title
 * @param {import('./seat.js').Contact} contact
 * @returns {Promise<Target | null>}
 */
export async function pickTarget(title, contact) {
  const filled = await fillIn('targets', form => {
    write(/** @type {Element} */ (form.querySelector('h2')), title)
    search(form, {
      read: text => read(text, CALLS.includes(contact.channel)),
      key: ({to}) => JSON.stringify(to),
      isNamed: ({name}, text) => folded(name) === folded(text),
      hasWords: ({to, name}, text) => 'number' in to || wordsIn(text).every(word => wordsIn(name).includes(word)),
      make: makeChoice,
      show: showChoice,
    })
  })
  const to = filled?.get('to')
  return to ? JSON.parse(String(to)) : null
}

/** @param {string} text */
const folded = text => text.replace(/[`´ʼ‘’]/g, "'").normalize('NFKC').toLowerCase()

/** @param {string} text */
const wordsIn = text => folded(text).match(/[\p{L}\p{N}]+/gu) ?? []

/** Who fits a text. @param {string} text @param {boolean} isCall whether it may be a number outside */
async function read(text, isCall) {
  /** @type {Targets | null} */
  const found = await ask('GET', `/seat/targets?filter=${encodeURIComponent(text)}`).catch(() => null)
  await namesOf('sites', found?.colleagues.map(({site}) => site) ?? [])
  const number = isCall ? numberIn(text) : ''
  const outside = {to: {number}, name: phone(number), about: t('number outside')}
  const none = found ? t('Nothing found.') : t('The list cannot be loaded now.')
  return {rows: [...(number ? [outside] : []), ...choices(found)], none}
}

/** The 0 behind a country code, which is dialled within the country only: `+380 (0)44`. In Italy it belongs to the number. */
const WITHIN_COUNTRY = /^((?:\+|00)(?!39\D)\d{1,3}[\s-]*)\(0\)/

/** The number in a text, as acts take it; empty: there is none. @param {string} text */
export const numberIn = text =>
  /^\+?[\d\s()-]{2,40}$/.test(text) ? text.replace(WITHIN_COUNTRY, '$1').replace(/[^\d+]/g, '') : ''

/** @param {Targets | null} found @returns {Choice[]} */
function choices(found) {
  const colleagues = found?.colleagues.map(({id, name, ready, site}) => {
    return {to: {agent: id}, name, about: beside([ready ? t('free') : t('busy'), called('sites', site)])}
  })
  const queues = found?.queues.map(({id, name, waiting, open}) => {
    return {to: {queue: id}, name, about: open ? t('queue, {waiting} waiting', {waiting}) : t('queue, closed')}
  })
  return [...(colleagues ?? []), ...(queues ?? [])]
}

const makeChoice = () => make('button', {name: 'to'}, make('span'), make('span', {className: 'soft'}))

/** @param {HTMLButtonElement} button @param {Choice} choice */
function showChoice(button, {to, name, about}) {
  button.value = JSON.stringify(to)
  write(button.children[0], name)
  write(button.children[1], about)
}
