// The list of messages.

import {h, icon} from './dom.js'
import {formatTime, t} from './texts.js'

/** @import {Message, OutgoingMessage} from './chat.js' */
/** @typedef {Partial<Message & OutgoingMessage> & {text: string}} Row */

/** Messages of one author within this time share a caption. */
const GROUP_MS = 120_000

/** @param {string} text */
const linkify = text =>
  text
    .split(/(https?:\/\/[^\s<>"]*[^\s<>".,;:!?)»])/)
    .map((part, index) => (index % 2 ? h('a', {href: part, target: '_blank', rel: 'noreferrer'}, part) : part))

/** @param {Row} row */
const authorOf = row => (row.id ? t('you') : row.name || t('agent'))

/** @param {Row} row */
function caption(row) {
  if (!row.at && !row.isStored) return [t('sending')]
  const time = formatTime(row.at ?? Date.now())
  return row.id ? [time, icon('tick'), h('span', {class: 'spoken'}, t('sent'))] : [`${authorOf(row)} · ${time}`]
}

export class Transcript {
  element = h('div', {role: 'log', 'aria-label': t('messages')})
  /** @type {Map<string | undefined, HTMLElement>} */
  #rows = new Map()

  /**
   * Updates the list in place, so that screen readers announce only new messages.
   * @param {Row[]} rows
   */
  render(rows) {
    const previous = this.#rows
    this.#rows = new Map()
    rows.forEach((row, index) => {
      const key = row.id ?? row.cursor
      const element =
        previous.get(key) ??
        h(
          'div',
          {class: row.id ? 'message own' : 'message'},
          h('span', {class: 'spoken'}, `${authorOf(row)}:`),
          h('p', {class: 'bubble', dir: 'auto'}, ...linkify(row.image ? t('screenshot') : row.text)),
          h('small', {'aria-live': 'off'}),
        )
      const status = row.at || row.isStored ? 'stored' : 'pending'
      if (element.dataset.status !== status) element.lastElementChild?.replaceChildren(...caption(row))
      element.dataset.status = status
      const next = rows[index + 1]
      const isGrouped = row.at && next?.at && authorOf(next) === authorOf(row) && next.at - row.at < GROUP_MS
      element.classList.toggle('grouped', Boolean(isGrouped))
      const occupant = this.element.children[index] ?? null
      if (occupant !== element) this.element.insertBefore(element, occupant)
      this.#rows.set(key, element)
      previous.delete(key)
    })
    for (const element of previous.values()) element.remove()
  }
}
