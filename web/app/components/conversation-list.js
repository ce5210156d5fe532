/** The pages of an inbox list. The screen must load the `inbox` messages and styles. */

import {get, now} from '../core/api.js'
import {h} from '../core/dom.js'
import {formatDateTime, formatRecent, joinParts} from '../core/format.js'
import {t} from '../core/i18n.js'
import {badge, button, emptyState, errorState, loadingState} from './widgets.js'

/** @typedef {import('../api-types.js').ListedConversation} Row */

const PAGE_SIZE = 50

/** @param {Row} row */
export const customerOf = ({name, customer}) => name || customer || t('transcript-customer')

/** Builds a row's state, with the time that matters in that state. @param {Row} row */
export function stateOf({state, owner, since, due_at: due, awaits_customer: awaitsCustomer}) {
  const isMissed = state === 'closed' && !owner
  const isOverdue = Date.parse(due ?? '') < now()
  const label = t(`inbox-state-${isMissed ? 'unanswered' : isOverdue ? 'overdue' : state}`)
  const time = due
    ? joinParts([t('inbox-due', {time: formatDateTime(due)}), awaitsCustomer ? t('inbox-awaits-customer') : ''])
    : formatRecent(since)
  return h(
    'span',
    {class: 'row row--wrap'},
    badge(label, isMissed || isOverdue ? 'warn' : 'neutral'),
    h('small', null, time),
  )
}

export class ConversationList {
  /** @type {{conversations: Row[], total: number, mailboxes: string[]} | undefined} */
  page
  /** @type {unknown} */
  #error
  #skip = 0
  #requests = 0

  /** @param {string} path @param {Record<string, string | null>} query @param {() => void} onChange */
  constructor(path, query, onChange) {
    this.path = path
    this.query = query
    this.onChange = onChange
  }

  get rows() {
    return this.page?.conversations ?? []
  }

  /** Reads a page. Never rejects. @returns {Promise<void>} */
  async load(skip = this.#skip) {
    const request = ++this.#requests
    const {page, error} = await get(this.path, {...this.query, cursor: skip, limit: PAGE_SIZE}).then(
      page => ({page, error: undefined}),
      error => ({page: undefined, error}),
    )
    if (request !== this.#requests) return
    if (skip > 0 && page?.total <= skip) return this.load(0)
    this.#skip = skip
    this.page = page
    this.#error = error
    this.onChange()
  }

  /** Builds the loading, error or empty state, or else the pager. */
  status() {
    if (this.#error) return errorState(this.#error, () => this.load())
    if (!this.page) return loadingState()
    const [skip, {total}] = [this.#skip, this.page]
    if (!total) return emptyState({icon: 'mail', title: t('inbox-empty')})
    /** @param {string} label @param {string} icon @param {number} to */
    const step = (label, icon, to) =>
      button(label, {icon, iconOnly: true, disabled: to < 0 || to >= total, onclick: () => this.load(to)})
    return h(
      'div',
      {key: 'pager', class: 'row inbox__pager'},
      h('small', {class: 'grow'}, t('inbox-range', {first: skip + 1, last: skip + this.rows.length, total})),
      total > PAGE_SIZE && [
        step(t('inbox-previous'), 'chevron-left', skip - PAGE_SIZE),
        step(t('inbox-next'), 'chevron-right', skip + PAGE_SIZE),
      ],
    )
  }
}
