/** A conversation's messages. The screen must load the `transcript` messages and styles. */
import {get} from '../core/api.js'
import {h, icon, patch, reconcile, setText} from '../core/dom.js'
import {dayOf, formatDateTime, formatRecent, timeZone} from '../core/format.js'
import {t} from '../core/i18n.js'
import {store} from '../core/store.js'
import {attachmentsOf, openOriginal} from './transcript-original.js'
import {splitLinks, splitMatches, splitQuote} from './transcript-text.js'
import {badge, button} from './widgets.js'

/**
 * @typedef {{name: string, size: number}} Attachment
 * @typedef {{
 *   reply_to: string, reply_all_cc: string[], side: boolean, unverified: boolean, default_parent: boolean,
 *   customer_mail: boolean,
 * }} MailPosition An e-mail's position in its thread.
 * @typedef {{
 *   contact: string, seq: number, at: string | null, author: string, text: string, attachments: Attachment[],
 *   agent?: string | null, sender_name?: string | null, client_id?: string | null,
 *   subject?: string | null, reply_to?: string | null, truncated?: boolean, has_html?: boolean,
 *   has_original?: boolean, delivery?: string | null, failure?: string | null, undelivered_contact?: string | null,
 *   possibly_answered?: boolean, from?: string | null, to?: string[], cc?: string[], own_address?: string | null,
 *   forward?: boolean, note?: boolean, reminder?: boolean, channel?: string,
 *   mail?: MailPosition | null, customer_change?: boolean,
 * }} Message `seq` is 0 until a quorum has stored the message.
 * @typedef {object} RenderOptions
 * @property {string} [customer] The customer's name.
 * @property {string} [highlight] The text to mark.
 * @property {string | false} [notice] A line above the messages.
 * @property {string | false} [typing] The label of the typing indicator.
 * @property {string | false} [event] A closing line, such as "The customer has left".
 * @property {((message: Message) => void) | false} [onEdit] Returns a failed reply to the reply box.
 * @property {((message: Message) => HTMLElement | null) | false} [actions] Builds the buttons below a message.
 */

/** A reader within this distance of the end follows new messages. */
const END_TOLERANCE_PX = 32

/** Reads all messages of a contact after the sequence number `after`. @param {string} contact */
export async function readMessages(contact, after = 0) {
  /** @type {Message[]} */
  const messages = []
  let cursor = after || null
  do {
    const page = await get(`/v1/contacts/${encodeURIComponent(contact)}/messages`, {cursor})
    messages.push(...page.messages)
    cursor = page.next_cursor
  } while (cursor)
  return messages
}

/**
 * Reads the messages that precede a contact in its thread.
 * @param {string} contact
 * @returns {Promise<{messages: Message[], incomplete: boolean}>}
 */
export const readEarlier = contact => get(`/v1/contacts/${encodeURIComponent(contact)}/earlier-messages?limit=200`)

/** A reply keeps its element when it is confirmed, so screen readers announce it once. @param {Message} message */
const keyOf = ({contact, seq, agent, client_id}) => `${contact} ${agent && client_id ? `${agent} ${client_id}` : seq}`

/** @param {Message} message */
const statusOf = ({seq, delivery}) =>
  delivery === 'failed' || delivery === 'sent' ? delivery : seq ? 'stored' : 'pending'

/** @param {string} text @param {string} highlight */
function richText(text, highlight) {
  const marked = (/** @type {string} */ part) =>
    splitMatches(part, highlight).map((piece, index) => (index % 2 ? h('mark', null, piece) : piece))
  return splitLinks(text).map((part, index) =>
    index % 2 ? h('a', {href: part, target: '_blank', rel: 'noopener noreferrer'}, marked(part)) : marked(part),
  )
}

/** Builds an e-mail's address lines, and marks a Reply-To that differs from the sender. @param {Message} message */
function addressLines({from, reply_to: replyTo, to = [], cc = []}) {
  const redirect = from && from.toLowerCase() !== replyTo?.toLowerCase() && replyTo
  const lines = Object.entries({from, 'reply-to': redirect, to: to.join(', '), cc: cc.join(', ')}).filter(
    ([, text]) => text,
  )
  return (
    lines.length > 0 &&
    h(
      'dl',
      {class: 'message__addresses'},
      lines.map(([name, text]) => [
        h('dt', null, t(`transcript-header-${name}`)),
        h(
          'dd',
          null,
          h('bdi', null, text),
          name === 'reply-to' && [' ', badge(t('transcript-other-reply-to'), 'warn')],
        ),
      ]),
    )
  )
}

/** @param {Message} message @param {string} highlight */
function bubble(message, highlight) {
  if (message.possibly_answered)
    return h('div', {class: 'bubble'}, h('b', {class: 'message__subject'}, t('transcript-possibly-answered')))
  if (message.reminder) return h('div', {class: 'bubble'}, t('transcript-reminder'))
  if (message.customer_change)
    return h('div', {class: 'bubble'}, t('transcript-customer-change', {address: message.text}))
  const {subject, text, truncated, mail} = message
  const isMail = Boolean(subject || message.reply_to)
  const {body, quote} = isMail ? splitQuote(text) : {body: text, quote: ''}
  const canOpen = message.has_original && (truncated || message.has_html)
  return h(
    'div',
    {class: ['bubble', isMail && 'bubble--mail', message.note && 'bubble--note', mail?.side && 'bubble--side']},
    (mail?.side || mail?.unverified) &&
      h(
        'div',
        {class: 'row row--wrap'},
        mail.side && badge(t('transcript-side'), 'violet'),
        mail.unverified && badge(t('transcript-unverified'), 'bad'),
      ),
    message.note && h('b', {class: 'message__subject'}, t('transcript-note')),
    message.undelivered_contact && h('b', {class: 'message__subject'}, t('transcript-returned')),
    subject && h('b', {class: 'message__subject'}, richText(subject, highlight)),
    addressLines(message),
    body && h('p', {class: 'message__text'}, richText(body, highlight)),
    quote &&
      h(
        'details',
        {class: 'message__quote', open: splitMatches(quote, highlight).length > 1},
        h('summary', null, icon('chevron-right', 'icon--sm'), t('transcript-quote')),
        h('blockquote', null, richText(quote, highlight)),
      ),
    message.attachments.length > 0 && h('div', {class: 'row row--wrap'}, attachmentsOf(message)),
    (truncated || canOpen) &&
      h(
        'div',
        {class: 'row row--wrap message__original'},
        canOpen &&
          button(t('transcript-open-original'), {small: true, icon: 'mail', onclick: () => openOriginal(message)}),
        truncated && h('small', null, t('transcript-shortened')),
      ),
  )
}

/** @param {Message} message @param {string} [customer] */
function authorOf({author, agent, sender_name, reply_to, note}, customer) {
  if (note && sender_name) return sender_name
  if (author === 'customer') return sender_name || reply_to || customer || t('transcript-customer')
  if (author !== 'agent') return t('transcript-automatic')
  return agent === store.state.user?.person ? t('transcript-you') : sender_name || agent
}

/** @param {Message} message */
function receipt({seq, author, delivery, note}) {
  if ((note && seq) || delivery === 'failed' || (author !== 'agent' && !delivery)) return null
  if (!seq) return [` · ${t('transcript-sending')}`, icon('clock', 'icon--sm')]
  if (delivery === 'pending') return [` · ${t('transcript-queued')}`, icon('check', 'icon--sm')]
  return [` · ${t('transcript-sent')}`, icon(delivery ? 'check-double' : 'check', 'icon--sm')]
}

/** @param {Message} message @param {RenderOptions} options */
const messageParts = (message, {customer, highlight = '', onEdit, actions}) => [
  bubble(message, highlight),
  h(
    'small',
    {class: 'message__meta'},
    h('bdi', null, authorOf(message, customer)),
    ' · ',
    h('time', {datetime: message.at, title: formatDateTime(message.at)}, formatRecent(message.at)),
    receipt(message),
  ),
  actions ? actions(message) : null,
  message.delivery === 'failed' &&
    h(
      'div',
      {class: 'callout is-bad message__failure'},
      icon('alert'),
      h('span', {class: 'lines grow'}, h('b', null, t('transcript-failed')), h('bdi', null, message.failure)),
      onEdit &&
        message.author === 'agent' &&
        button(t('transcript-edit'), {small: true, onclick: () => onEdit(message)}),
    ),
]

/** A scrolling list that follows new messages, unless the reader has scrolled back. Keep it outside `patch`. */
export class Transcript {
  #list = h('ol', {class: 'messages'})
  #start = h('p', {class: 'transcript__event', hidden: true})
  #end = h('div', {class: 'transcript__end'})
  element = h(
    'div',
    {class: 'transcript', role: 'log', 'aria-label': t('transcript-label'), tabindex: 0},
    this.#start,
    this.#list,
    this.#end,
  )
  /** The last message, other than an automatic acknowledgement. @type {Element | null} */
  #latest = null
  #isFollowing = true
  /** The scroll position that `#follow` set last. */
  #followedTo = 0
  /** The variable inputs of each item's last render. A message's content never changes. @type {WeakMap<Element, string>} */
  #rendered = new WeakMap()

  constructor() {
    const {element} = this
    element.addEventListener('scroll', () => {
      if (!element.clientHeight || (this.#isFollowing && element.scrollTop === this.#followedTo)) return
      this.#isFollowing = element.scrollHeight - element.clientHeight - element.scrollTop < END_TOLERANCE_PX
    })
    new ResizeObserver(() => this.#follow()).observe(element)
  }

  /** Whether the start of the last message has been scrolled into view. */
  get showsLatest() {
    const {scrollTop, clientHeight} = this.element
    return this.#isFollowing || this.#topOf(this.#latest) + END_TOLERANCE_PX < scrollTop + clientHeight
  }

  scrollToLatest() {
    this.#isFollowing = true
    this.#follow()
  }

  /** @param {readonly Message[]} messages @param {RenderOptions} [options] */
  render(messages, options = {}) {
    const {customer, highlight, typing, event, notice, onEdit, actions} = options
    this.#start.hidden = !notice
    setText(this.#start, notice || '')
    // The first mail has actions of its own, and a thread's earlier messages can load last.
    const first = messages[0] && keyOf(messages[0])
    const shared = [customer, highlight, Boolean(onEdit), Boolean(actions), first, timeZone(), dayOf(Date.now())]
    /** @param {Message} message */
    const create = ({author}) =>
      h('li', {class: ['message', author === 'agent' && 'message--own', author === 'system' && 'message--system']})
    reconcile(this.#list, messages, keyOf, create, (item, message) => {
      const inputs = JSON.stringify([message.seq, message.delivery, message.mail, shared])
      if (this.#rendered.get(item) === inputs) return
      this.#rendered.set(item, inputs)
      item.dataset.status = statusOf(message)
      patch(item, messageParts(message, options))
    })
    this.#latest = this.#list.children.item(
      messages.findLastIndex(({author, delivery}) => author !== 'system' || !delivery),
    )
    const dots = h('span', {class: 'bubble typing'}, h('i'), h('i'), h('i'))
    patch(
      this.#end,
      typing && h('div', {class: 'row', 'aria-live': 'off'}, dots, h('small', null, typing)),
      event && h('p', {class: 'transcript__event'}, event),
    )
    this.#follow()
  }

  /** @param {Element | null} item */
  #topOf(item) {
    return item instanceof HTMLElement ? item.offsetTop : 0
  }

  /** Scrolls to the first search match, or else to the last message. A long mail is shown from its start. */
  #follow() {
    if (!this.#isFollowing) return
    const target = this.#list.querySelector('mark') ?? this.#latest
    this.element.scrollTop = this.#topOf(target) - END_TOLERANCE_PX
    this.#followedTo = this.element.scrollTop
  }
}
