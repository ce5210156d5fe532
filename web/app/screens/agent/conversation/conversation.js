/** An interaction's written conversation: its transcript, its reply box and its lines in the list of interactions. */

import {COUNTS_FOR_MS} from '../../../../link.js'
import {isFirst} from '../../../../seat.js'
import {openDialog} from '../../../components/dialog.js'
import {announce, toast} from '../../../components/toast.js'
import {Transcript} from '../../../components/transcript.js'
import {button} from '../../../components/widgets.js'
import {describeError} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {formatNumber, isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {delay} from '../interaction.js'
import {addressOf, customerName, isTalking, parseNumber} from '../model.js'
import {chime, notify} from '../ring.js'
import {timer} from '../timer.js'
import {dial} from '../toolbar.js'
import {Composer} from './composer.js'
import {customerMails} from './envelope.js'
import {openKeptDraft, writtenBoxes} from './kept-draft.js'
import {openParkDialog} from './park.js'
import {ConversationState} from './state.js'
import {findNumber, previewText} from './text.js'

/** A message counts as read after this time on the screen. Until then, the cluster keeps the conversation open. */
const READ_AFTER_MS = 1_000
const PREVIEW_LENGTH = 80

export class Conversation {
  #transcript = new Transcript()
  #notice = h('div', {class: 'conversation__notice'})
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #readTimer
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #typingTimer
  #receivesTyping = false
  /** The supervisor who has taken the conversation from this agent, if any. */
  #reassignedBy = ''
  /** The draft that the agent last agreed to discard, as JSON. */
  #discardedDraft = ''

  /**
   * @param {import('../workspace.js').Workspace} workspace
   * @param {import('../interaction.js').Interaction} interaction
   * @param {import('../model.js').ConversationStatus} status
   */
  constructor(workspace, interaction, status) {
    this.workspace = workspace
    this.interaction = interaction
    this.state = new ConversationState(workspace, interaction, status)
    this.state.onIncoming = () => isFirst() && !(this.#isInView && document.hasFocus()) && chime()
    this.composer = new Composer(this.state, () => this.#showLatest())
    this.element = h('div', {class: 'conversation'}, this.#transcript.element, this.#notice, this.composer.element)
    this.#transcript.element.addEventListener('scroll', () => this.state.unreadCount && workspace.invalidate())
  }

  get #isInView() {
    return this.workspace.selected === this.interaction && !document.hidden && this.#transcript.showsLatest
  }

  /** Whether the agent can still write. */
  get #isOpen() {
    const {ended_unread: hasEnded, ended_waiting: acceptsReplies} = this.state.status
    return this.interaction.contact.state !== 'wrap-up' && (!hasEnded || Boolean(acceptsReplies))
  }

  /** The action that shows the draft, if it has text. */
  get #draftAction() {
    const content = this.state.draft.read()
    if (!writtenBoxes(content).length) return undefined
    return {label: t('conversation-show-draft'), run: () => openKeptDraft(content)}
  }

  get #reassignmentText() {
    const customer = isolate(customerName(this.interaction.contact))
    return t('conversation-reassigned', {supervisor: isolate(this.#reassignedBy), customer})
  }

  /** @param {string} supervisor */
  onReassigned(supervisor) {
    if (this.#reassignedBy) return
    this.#reassignedBy = supervisor
    announce(this.#reassignmentText)
    this.workspace.invalidate()
  }

  /** The number of new messages that the agent is not looking at. */
  get unreadCount() {
    const {unreadCount} = this.state
    return unreadCount && !this.#isInView ? unreadCount : 0
  }

  /** @param {import('../model.js').ConversationStatus} status */
  update(status) {
    const {state, interaction, workspace} = this
    if (status.last_customer_seq > state.status.last_customer_seq && isTalking(interaction.contact)) {
      const text = t('conversation-new-from', {customer: isolate(customerName(interaction.contact))})
      if (workspace.selected !== interaction) announce(text)
      if (isFirst()) notify(text)
    }
    state.update(status)
    clearTimeout(this.#typingTimer)
    if (state.typingMs) this.#typingTimer = setTimeout(workspace.invalidate, state.typingMs + 50)
  }

  /**
   * Deletes the draft of a contact that the agent no longer has, once its last replies are settled. The draft of a
   * contact that was taken from the agent stays until the contact closes, because it may return.
   */
  async discardDraft() {
    const {outbox, draft} = this.state
    const wasSending = outbox.next
    await outbox.flush()
    if (wasSending && outbox.replies.some(({failure}) => failure))
      toast(t('conversation-lost-reply', {customer: isolate(customerName(this.interaction.contact))}), {tone: 'bad'})
    const action = this.#draftAction
    // Without wrap-up time, a reassigned contact disappears while it is open, and no supervisor is named.
    const wasTaken = this.#isOpen && this.#discardedDraft !== JSON.stringify(writtenBoxes(draft.read()))
    if (!action || !(this.#reassignedBy || wasTaken)) return draft.remove()
    const customer = isolate(customerName(this.interaction.contact))
    toast(this.#reassignedBy ? this.#reassignmentText : t('conversation-taken-away', {customer}), {
      tone: 'warn',
      action,
    })
  }

  /** Resolves to whether the agent can end or transfer the conversation without losing a reply by accident. */
  async confirmRelease() {
    const {outbox, readReport} = this.state
    if (!this.#isOpen) return true
    await Promise.race([Promise.all([outbox.flush(), readReport]), delay(COUNTS_FOR_MS)])
    if (outbox.next) {
      toast(t('conversation-still-sending'), {tone: 'warn'})
      return false
    }
    if (!this.composer.hasDraft && !outbox.replies.some(({failure}) => failure)) return true
    const isConfirmed = await openDialog({
      title: t('conversation-discard-title'),
      body: h('p', null, t('conversation-discard-detail')),
      submitLabel: t('conversation-discard'),
      danger: true,
    })
    if (isConfirmed) this.#discardedDraft = JSON.stringify(writtenBoxes(this.state.draft.read()))
    return isConfirmed
  }

  async park() {
    if (await this.confirmRelease()) await openParkDialog(this.state)
  }

  /** Opens the dialler with the customer's number. The conversation stays open beside the call. */
  call() {
    const {contact} = this.interaction
    const {phone = '', customer, unverified} = contact.attributes
    const address = addressOf(contact)
    const {messages, transcript} = this.state
    // The numbers in a side conversation are not the customer's.
    const own = this.state.status.has_envelope ? customerMails(transcript) : messages
    const number = findNumber(own) || parseNumber(phone) || (address.startsWith('+') ? address : '')
    return dial(this.workspace, {number, customer: unverified ? undefined : customer || address || undefined})
  }

  /** Builds the line of the list that shows the latest activity and the unread mark. */
  preview() {
    const {unreadCount: count} = this
    const {text, tone} = this.#activity()
    return h(
      'span',
      {class: 'row'},
      h(
        'bdi',
        {class: ['truncate grow', tone ? `toned is-${tone}` : 'interaction__text']},
        text.slice(0, PREVIEW_LENGTH),
      ),
      count > 0 &&
        h(
          'span',
          {class: 'count count--new', role: 'img', 'aria-label': t('conversation-unread', {count})},
          formatNumber(count),
        ),
    )
  }

  /** Builds the time for which a chat's customer has been waiting for a reply, if they are. */
  waitingTime() {
    const {messages, status} = this.state
    const unanswered = messages.slice(messages.findLastIndex(({author}) => author === 'agent') + 1)
    const at = unanswered.find(({author}) => author === 'customer')?.at
    if (!at || status.customer_left || this.interaction.contact.channel !== 'chat') return null
    const since = Date.parse(at) - this.workspace.session.ahead
    return h('span', {class: 'toned is-warn', 'aria-hidden': 'true'}, `${t('conversation-waiting')} `, timer({since}))
  }

  render() {
    const {state, interaction, composer} = this
    const {contact} = interaction
    const isOpen = this.#isOpen
    const customer = contact.attributes.name || t('transcript-customer')
    composer.element.hidden = !isOpen
    composer.render()
    this.#transcript.render(state.transcript, {
      customer,
      notice: state.isEarlierIncomplete && t('transcript-earlier-incomplete'),
      typing: isOpen && state.typingMs > 0 && t('conversation-is-typing', {customer: isolate(customer)}),
      event: this.#lastEvent(),
      onEdit: isOpen && (reply => composer.edit(reply)),
      actions: isOpen && (message => composer.actionsOf(message)),
    })
    patch(this.#notice, this.#noticeContent())
    // Either the session or the transcript can be the first to report a message.
    this.element.toggleAttribute('data-unread', state.status.last_customer_seq > state.readSeq || state.unreadCount > 0)
    this.#trackReading()
    this.#directTyping(isOpen)
  }

  /** @returns {{text: string, tone?: string}} */
  #activity() {
    const {transcript, typingMs, status, draft} = this.state
    const last = transcript.at(-1)
    const {text} = draft.read()
    if (status.failed_seq || last?.delivery === 'failed' || last?.undelivered_contact)
      return {text: t('transcript-failed'), tone: 'bad'}
    if (status.customer_left && !this.unreadCount) return {text: t('conversation-left'), tone: 'warn'}
    if (typingMs) return {text: t('conversation-typing')}
    if (text && !this.unreadCount && this.workspace.selected !== this.interaction)
      return {text: t('conversation-draft', {text})}
    const preview = previewText(this.interaction.contact.channel, transcript)
    return {text: preview || t(status.last_seq ? 'agent-loading' : 'inbox-new-mail')}
  }

  /** Returns the line below the last message: why the conversation has ended, or how a reply reaches the customer. */
  #lastEvent() {
    const {customer_left: hasLeft, is_reply_mailed: isMailed} = this.state.status
    const {channel, attributes} = this.interaction.contact
    if (this.#reassignedBy) return this.#reassignmentText
    if (!hasLeft) return !this.#isOpen && t('conversation-ended')
    if (!this.#isOpen || channel !== 'chat') return t('conversation-left')
    const address = attributes.claimed_email
    if (!address) return t('conversation-left-no-address')
    return t(isMailed ? 'conversation-left-mailed' : 'conversation-left-not-mailed', {address: isolate(address)})
  }

  #noticeContent() {
    const {error} = this.state
    const action = this.#reassignedBy && this.#draftAction
    if (action) return h('div', {class: 'row'}, button(action.label, {small: true, onclick: action.run}))
    if (error)
      return h(
        'p',
        {class: 'callout is-warn', role: 'status'},
        icon('alert'),
        `${t('conversation-load-failed')} ${describeError(error)}`,
      )
    if (!this.state.unreadCount || this.#transcript.showsLatest) return null
    return button(t('conversation-show-new'), {
      kind: 'primary',
      small: true,
      icon: 'arrow-down',
      onclick: () => this.#showLatest(),
    })
  }

  #showLatest() {
    this.#transcript.scrollToLatest()
    this.workspace.invalidate()
  }

  #trackReading() {
    const {unreadCount, lastSeq} = this.state
    if (!unreadCount || !this.#isInView) {
      clearTimeout(this.#readTimer)
      this.#readTimer = undefined
      return
    }
    this.#readTimer ??= setTimeout(() => {
      this.#readTimer = undefined
      this.state.markRead(lastSeq)
      this.workspace.invalidate()
    }, READ_AFTER_MS)
  }

  /**
   * Gives the reply box the focus when the conversation is selected, unless it has merely replaced a closed
   * interaction: text meant for one customer must not reach another.
   * @param {boolean} isOpen
   */
  #directTyping(isOpen) {
    const {field} = this.composer
    const receivesTyping = isOpen && !this.workspace.isSelectionInherited && field.checkVisibility()
    const focused = document.activeElement
    const isTypingElsewhere = focused?.matches('input, textarea') && focused.checkVisibility()
    field.toggleAttribute('data-typed', receivesTyping)
    if (receivesTyping && !this.#receivesTyping && !isTypingElsewhere) field.focus({preventScroll: true})
    this.#receivesTyping = receivesTyping
  }
}
