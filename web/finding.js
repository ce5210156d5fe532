/** How a lead finds a contact that is over, by what they remember of it. What is looked for stands in the address. */
import {offerAll} from './dialogs.js'
import {later} from './period.js'
import {nameOf} from './text.js'

/** The days that are searched unless somebody chooses others. */
const DAYS = 7
const PAGE = '200'

const form = /** @type {HTMLFormElement} */ (document.getElementById('finding'))
const field = (/** @type {string} */ name) => /** @type {HTMLInputElement} */ (form.elements.namedItem(name))

/** Whether an address looks for contacts. Others have those behind a number. @param {URLSearchParams} query */
export const isSearch = query => query.has('text')

/** What the gateway is asked for. @param {URLSearchParams} query @param {string} today as the centre has it */
export function sought(query, today) {
  const filled = [...query].filter(([, value]) => value)
  const usual = {from: later(today, 1 - DAYS), to: later(today, 1), newest_first: 'true', limit: PAGE}
  return new URLSearchParams({...usual, ...Object.fromEntries(filled)})
}

/**
 * Shows what is looked for. Undefined: the list is another one.
 * @param {URLSearchParams | undefined} asked
 * @param {Map<string | null, string>} queues their names
 * @param {import('./contact.js').Disposition[]} results
 */
export function showSearch(asked, queues, results) {
  form.hidden = !asked
  // Whoever is typing goes on.
  if (!asked || form.contains(document.activeElement)) return
  offerAll(field('queue'), /** @type {[string, string][]} */ ([...queues]), asked.get('queue'))
  offerAll(field('disposition'), results.map(result => [result.id, nameOf(result)]), asked.get('disposition'))
  field('text').value = asked.get('text') ?? ''
  field('from').value = asked.get('from') ?? ''
  field('last').value = later(asked.get('to') ?? '', -1)
}

form.onsubmit = event => {
  event.preventDefault()
  const {last, ...filled} = /** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form)))
  // Then the list shows what was found, also in the fields.
  if (document.activeElement instanceof HTMLElement) document.activeElement.blur()
  location.hash = `#contacts?${new URLSearchParams({...filled, to: later(last, 1)})}`
}
