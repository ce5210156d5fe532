/** The list of canned replies, which opens when the agent types `/` in the reply box. */
import {describeError, get} from '../../../core/api.js'
import {h, patch, uniqueId} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {store} from '../../../core/store.js'
import {fillNames, matchReplies, shortcutAt} from './text.js'

const SHOWN_MAX = 5

export class CannedReplies {
  element = h('div', {
    class: 'canned',
    hidden: true,
    onmousedown: (/** @type {Event} */ event) => event.preventDefault(),
  })
  #id = uniqueId()
  /** @type {import('./text.js').CannedReply[] | undefined} */
  #replies
  /** @type {unknown} */
  #error
  /** The text after the slash, while the list is open. @type {string | undefined} */
  #search
  #index = 0

  /** @param {HTMLTextAreaElement} field @param {import('../interaction.js').Interaction} interaction */
  constructor(field, interaction) {
    this.field = field
    this.interaction = interaction
    field.addEventListener('input', () => this.#setSearch(this.#shortcut()))
    field.addEventListener('blur', () => this.#setSearch(undefined))
    for (const type of ['click', 'keyup']) {
      field.addEventListener(type, () => this.#shortcut() === this.#search || this.#setSearch(undefined))
    }
  }

  /** Opens the list, as if the agent had typed the slash. */
  open() {
    const {field} = this
    field.focus()
    if (this.#shortcut() !== undefined) return this.#setSearch(this.#shortcut())
    this.#replace(0, /\S/.test(field.value[field.selectionEnd - 1] ?? '') ? ' /' : '/')
  }

  /** Returns whether the list has consumed the key. @param {KeyboardEvent} event */
  onKeyDown({key, shiftKey}) {
    if (this.element.hidden || shiftKey) return false
    const matches = this.#matches()
    const step = {ArrowDown: 1, ArrowUp: -1}[key]
    if (key === 'Escape') this.#setSearch(undefined)
    else if (step && matches.length) {
      this.#index = (this.#index + step + matches.length) % matches.length
      this.#render()
    } else if ((key === 'Enter' || key === 'Tab') && matches.length) this.#insert(matches[this.#index].text)
    // Enter must not send a mistyped shortcut to the customer.
    else return key === 'Enter'
    return true
  }

  #shortcut() {
    return shortcutAt(this.field.value.slice(0, this.field.selectionEnd))
  }

  #matches() {
    return this.#search === undefined ? [] : matchReplies(this.#replies ?? [], this.#search)
  }

  /** @param {string | undefined} search */
  #setSearch(search) {
    if (search !== undefined && this.#search === undefined) this.#load()
    this.#search = search
    this.#index = 0
    this.#render()
  }

  async #load() {
    const {queue, attributes} = this.interaction.contact
    const names = {customer: attributes.name, agent: store.state.user?.name}
    try {
      /** @type {{replies: import('./text.js').CannedReply[]}} */
      const {replies} = await get('/seat/canned-replies', {queue})
      this.#replies = replies.map(({id, text}) => ({id, text: fillNames(text, names)}))
    } catch (error) {
      this.#error = error
    }
    if (this.#index >= this.#matches().length) this.#index = 0
    this.#render()
  }

  /** @param {string} text */
  #insert(text) {
    this.#replace(`/${this.#search}`.length, text)
    this.#setSearch(undefined)
  }

  /** Replaces the `length` characters before the caret. @param {number} length @param {string} text */
  #replace(length, text) {
    const {field} = this
    field.setRangeText(text, field.selectionEnd - length, field.selectionEnd, 'end')
    field.dispatchEvent(new Event('input'))
  }

  #emptyText() {
    if (this.#replies) return t(this.#replies.length ? 'conversation-canned-no-match' : 'conversation-canned-none')
    return this.#error ? describeError(this.#error) : t('agent-loading')
  }

  #render() {
    const matches = this.#matches()
    const first = Math.max(0, this.#index - SHOWN_MAX + 1)
    const options = matches.slice(first, first + SHOWN_MAX).map(({id, text}, offset) =>
      h(
        'div',
        {
          key: id,
          id: `${this.#id}-${id}`,
          class: 'menu__item',
          role: 'option',
          title: text,
          'aria-selected': first + offset === this.#index,
          'aria-posinset': first + offset + 1,
          'aria-setsize': matches.length,
          onclick: () => this.#insert(text),
        },
        h('b', {class: 'truncate'}, `/${id}`),
        h('span', {class: 'truncate'}, text),
      ),
    )
    const keys = [
      ['↑ ↓', t('conversation-canned-select')],
      ['Enter', t('conversation-canned-insert')],
      ['Esc', t('action-close')],
    ]
    const title = t('conversation-canned')
    this.element.hidden = this.#search === undefined
    patch(
      this.element,
      h(
        'small',
        {class: 'menu__title'},
        title,
        matches.length > SHOWN_MAX && h('span', {class: 'count'}, matches.length),
        h(
          'span',
          {class: 'row push hide-sm'},
          keys.map(([key, label]) => [h('kbd', null, key), label]),
        ),
      ),
      options.length
        ? h('div', {id: this.#id, role: 'listbox', 'aria-label': title}, options)
        : h('p', {class: 'canned__empty muted', role: 'status'}, this.#emptyText()),
    )
    const links = {'aria-controls': this.#id, 'aria-activedescendant': `${this.#id}-${matches[this.#index]?.id}`}
    for (const [name, id] of Object.entries(links)) {
      if (options.length) this.field.setAttribute(name, id)
      else this.field.removeAttribute(name)
    }
  }
}
