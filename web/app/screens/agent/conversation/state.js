/** The messages of one interaction. The session reports each change, and this class then reads what is new. */

import {readEarlier, readMessages} from '../../../components/transcript.js'
import {post} from '../../../core/api.js'
import {Draft} from '../../../core/drafts.js'
import {delay} from '../interaction.js'
import {addressOf, isTalking} from '../model.js'
import {defaultEnvelope, toHeaders} from './envelope.js'
import {modeOf, withChosenMail, withMode} from './modes.js'
import {isTransient, Outbox} from './outbox.js'

/** @typedef {import('../../../components/transcript.js').Message} Message */
/** @typedef {import('../../../core/drafts.js').Envelope} Envelope */

const RETRY_MIN_MS = 100
const RETRY_MAX_MS = 3_000
const TYPING_INTERVAL_MS = 5_000

/** @param {Message} message */
const isIncoming = ({author, undelivered_contact, note, client_id}) =>
  author === 'customer' || Boolean(undelivered_contact || (note && !client_id))

export class ConversationState {
  /** The stored messages, in order. @type {Message[]} */
  messages = []
  /** The messages of the thread's earlier contacts. @type {Message[]} */
  earlier = []
  /** Whether `earlier` may lack messages. */
  isEarlierIncomplete = false
  /** Why the last read failed. @type {unknown} */
  error
  /** Settles when the cluster has the latest read position. */
  readReport = Promise.resolve()
  #readSeq = 0
  /** The failure that the agent has seen, until the cluster confirms it. */
  #seenFailure = ''
  /** Changes when `earlier` must be read again. @type {string | null} */
  #earlierKey = null
  #isLoadingEarlier = false
  /** Called when a message from the customer or a supervisor arrives. */
  onIncoming = () => {}
  #isLoading = false
  #typedAt = -Infinity

  /**
   * @param {import('../workspace.js').Workspace} workspace
   * @param {import('../interaction.js').Interaction} interaction
   * @param {import('../model.js').ConversationStatus} status
   */
  constructor(workspace, interaction, status) {
    this.workspace = workspace
    this.interaction = interaction
    this.status = status
    this.path = `/seat/contacts/${encodeURIComponent(status.contact)}`
    this.draft = new Draft(workspace.agent, status.contact)
    this.outbox = new Outbox(this.draft, (body, envelope) => this.#post(body, envelope), workspace.invalidate)
  }

  /** The envelope that the reply box shows and sends. Undefined for a plain reply. @returns {Envelope | undefined} */
  get envelope() {
    const {mode} = this
    if (mode !== 'note' && !this.status.has_envelope) return undefined
    const {envelope} = this.draft.read()
    const proposed = defaultEnvelope(mode, this.transcript, addressOf(this.interaction.contact), envelope?.chosen)
    return {...proposed, ...envelope}
  }

  /** The address to which a reply goes by default. */
  get customerAddress() {
    return defaultEnvelope('reply', this.transcript, addressOf(this.interaction.contact)).to
  }

  get mode() {
    return modeOf(this.draft.read())
  }

  /** Whether the messages from which an envelope is proposed have loaded. */
  get hasThread() {
    return this.lastSeq >= this.status.last_customer_seq && !this.#isLoadingEarlier
  }

  /** Shows the reply box in `mode`, at the agent's request. @param {string} mode */
  selectMode(mode) {
    this.edit(withMode(this.draft.read(), mode))
  }

  /** Answers or forwards one mail, or else writes to the customer. @param {string} mode @param {string} [key] */
  chooseMail(mode, key) {
    this.edit(withChosenMail(this.draft.read(), mode, key))
  }

  /** Changes the draft. @param {Partial<import('../../../core/drafts.js').DraftContent>} changes */
  edit(changes) {
    this.draft.write(changes)
    // A mail that arrives from now on must not change the recipients, or join a forward.
    const {text, attachments} = this.draft.read()
    if (this.hasThread && (text || attachments.length)) this.draft.write({envelope: this.envelope})
    this.workspace.invalidate()
  }

  /** @param {Partial<Envelope>} changes */
  editEnvelope(changes) {
    const current = this.hasThread ? this.envelope : this.draft.read().envelope
    this.edit({envelope: {...current, mode: this.mode, ...changes}})
  }

  /** @param {object} body @param {Envelope} [envelope] */
  #post(body, envelope) {
    if (!envelope) return post(`${this.path}/messages`, body)
    if (envelope.mode === 'note') return post(`${this.path}/note`, body)
    return post(`${this.path}/mail`, {...body, envelope: toHeaders(envelope), parent: envelope.parent})
  }

  /** The sequence number of the last message that has loaded. */
  get lastSeq() {
    return this.messages.at(-1)?.seq ?? 0
  }

  get readSeq() {
    return Math.max(this.#readSeq, this.status.read_seq)
  }

  get unreadCount() {
    // The customer's last message may be a notice, such as an edit.
    const incoming = this.messages.filter(it => isIncoming(it) || it.seq === this.status.last_customer_seq)
    const unread = incoming.filter(message => message.seq > this.readSeq)
    return unread.length + Number(this.#hasUnseenFailure)
  }

  /** Identifies the latest failure that the cluster has reported. */
  get #failure() {
    return `${this.status.failed_seq} ${this.status.deliveries}`
  }

  get #hasUnseenFailure() {
    const reply = this.messages.find(({seq}) => seq === this.status.failed_seq)
    return reply?.delivery === 'failed' && this.#seenFailure !== this.#failure
  }

  /** How much longer the customer counts as typing, in ms. */
  get typingMs() {
    const {customer_typing_until: until, customer_left: hasLeft} = this.status
    return until && !hasLeft ? Math.max(0, Date.parse(until) - this.#now()) : 0
  }

  /** The stored messages, followed by the replies that are on their way. @returns {Message[]} */
  get transcript() {
    const {contact, channel} = this.interaction.contact
    const ids = new Set(this.messages.map(({client_id}) => client_id))
    const replies = this.outbox.replies
      .filter(({client_id}) => !ids.has(client_id))
      .map(reply => ({
        ...reply,
        ...(reply.envelope && (reply.envelope.mode === 'note' ? {note: true} : toHeaders(reply.envelope))),
        contact,
        seq: reply.seq ?? 0,
        author: 'agent',
        agent: this.workspace.agent,
        delivery: reply.failure ? 'failed' : channel === 'chat' ? null : 'pending',
      }))
    return [...this.earlier, ...this.messages, ...replies]
  }

  /** @param {import('../model.js').ConversationStatus} status */
  update(status) {
    this.status = status
    if (!this.interaction.isLive) return
    this.#load()
    this.#loadEarlier()
    this.outbox.flush()
  }

  /** Sends the draft. */
  submit() {
    const {contact, isLive} = this.interaction
    // A message that arrived a moment ago is not what the agent is answering, so it stays unread.
    this.outbox.submit({
      token: contact.token,
      envelope: this.envelope,
      read: this.readSeq,
      at: new Date(this.#now()).toISOString(),
    })
    this.#typedAt = -Infinity
    if (isLive) this.outbox.flush()
  }

  reportTyping() {
    const {contact} = this.interaction
    if (contact.channel !== 'chat' || !isTalking(contact) || this.mode === 'note') return
    if (performance.now() - this.#typedAt < TYPING_INTERVAL_MS) return
    this.#typedAt = performance.now()
    // The indicator is only a hint, so a failure needs no retry.
    post(`${this.path}/typing`, {token: contact.token}).catch(() => {})
  }

  /** @param {number} seq */
  markRead(seq) {
    if (seq <= this.readSeq && !this.#hasUnseenFailure) return
    if (this.#hasUnseenFailure) this.#seenFailure = this.#failure
    this.#readSeq = seq
    this.readReport = this.#reportRead(seq)
  }

  #now() {
    return Date.now() + this.workspace.session.ahead
  }

  /** @param {number} seq */
  async #reportRead(seq) {
    while (this.interaction.isActive && seq === this.#readSeq) {
      try {
        return await post(`${this.path}/read`, {token: this.interaction.contact.token, seq})
      } catch (error) {
        // A rejection means that the conversation is over for this agent.
        if (!isTransient(error)) return
        await delay(RETRY_MAX_MS)
      }
    }
  }

  /** Returns the position from which the transcript is behind the session, if it is. */
  #staleAfter() {
    const results = this.messages.filter(({delivery}) => delivery === 'sent' || delivery === 'failed').length
    const pending = this.messages.find(({delivery}) => delivery === 'pending')
    if (pending && results < this.status.deliveries) return pending.seq - 1
    const bounced = this.messages.find(({seq, delivery}) => seq === this.status.failed_seq && delivery === 'sent')
    if (bounced) return bounced.seq - 1
    // A node that is backfilling its records may have omitted messages.
    const gap = this.messages.findIndex(({seq}, index) => seq !== index + 1)
    if (gap >= 0) return gap
    return this.lastSeq < this.status.last_seq ? this.lastSeq : undefined
  }

  /** Reads until the transcript has caught up. The node that responds may lag behind the session's. */
  async #load() {
    if (this.#isLoading) return
    this.#isLoading = true
    let pause = RETRY_MIN_MS
    while (this.interaction.isActive) {
      const after = this.#staleAfter()
      if (after === undefined) break
      try {
        this.#merge(await readMessages(this.status.contact, after))
        this.error = undefined
      } catch (error) {
        this.error = error
      }
      this.workspace.invalidate()
      if (this.#staleAfter() !== after) continue
      await delay(pause)
      pause = Math.min(2 * pause, RETRY_MAX_MS)
    }
    this.#isLoading = false
  }

  async #loadEarlier() {
    const {contact, returned_from: returned, continues, has_envelope: isMail} = this.status
    const key = returned ?? continues ?? (isMail ? contact : null)
    if (!key || key === this.#earlierKey) return
    this.#earlierKey = key
    this.#isLoadingEarlier = true
    while (this.interaction.isActive && key === this.#earlierKey) {
      try {
        const {messages, incomplete} = await readEarlier(contact)
        this.earlier = messages
        this.isEarlierIncomplete = incomplete
        this.error = undefined
        return
      } catch (error) {
        this.error = error
        if (!isTransient(error)) return
      } finally {
        this.#isLoadingEarlier = false
        this.workspace.invalidate()
      }
      await delay(RETRY_MAX_MS)
    }
  }

  /** @param {Message[]} messages */
  #merge(messages) {
    if (this.lastSeq && messages.some(it => it.seq > this.lastSeq && isIncoming(it))) this.onIncoming()
    const bySeq = new Map([...this.messages, ...messages].map(message => [message.seq, message]))
    this.messages = [...bySeq.values()].sort((a, b) => a.seq - b.seq)
    this.outbox.remove(this.messages)
  }
}
