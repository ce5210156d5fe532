/** Sends an agent's replies in order. Each keeps its id across retries, reloads and tabs, so it is stored once. */
import {Refusal} from '../../../../link.js'
import {describeFailure} from '../errors.js'
import {envelopeAfterSending} from './modes.js'

/** @typedef {import('../../../core/drafts.js').Reply} Reply */

const RETRY_MS = 1_000

/** Returns whether the same request may succeed later. @param {unknown} error */
export const isTransient = error =>
  error instanceof Refusal && ([401, 408, 429, 502, 503, 504].includes(error.status) || error.code === 'cut-off')

export class Outbox {
  /** @type {Promise<void> | undefined} */
  #sending

  /**
   * @param {import('../../../core/drafts.js').Draft} draft stores the replies
   * @param {(body: object, envelope: Reply['envelope']) => Promise<{seq: number}>} send
   * @param {() => void} onChange
   */
  constructor(draft, send, onChange) {
    this.draft = draft
    this.send = send
    this.onChange = onChange
  }

  get replies() {
    return this.draft.read().outbox
  }

  /** The oldest reply that is neither stored nor rejected. */
  get next() {
    return this.replies.find(({seq, failure}) => !seq && !failure)
  }

  /** Moves the draft into the outbox. @param {Pick<Reply, 'token' | 'read' | 'at' | 'envelope'>} fields */
  submit(fields) {
    const {text, attachments, envelope, outbox} = this.draft.read()
    const reply = {...fields, client_id: crypto.randomUUID(), text: text.trim(), attachments}
    this.draft.write({text: '', envelope: envelopeAfterSending(envelope), attachments: [], outbox: [...outbox, reply]})
  }

  /** Removes the replies that have the ids of `messages`. @param {{client_id?: string | null}[]} messages */
  remove(messages) {
    const {replies} = this
    const outbox = replies.filter(reply => !messages.some(({client_id}) => client_id === reply.client_id))
    if (outbox.length < replies.length) this.draft.write({outbox})
  }

  /** Resolves when every reply is stored or rejected. */
  async flush() {
    if (!this.next) return
    this.#sending ??= this.#sendAll()
    await this.#sending
  }

  async #sendAll() {
    for (let reply = this.next; reply; reply = this.next) {
      const {client_id, token, text, attachments, read} = reply
      try {
        const {seq} = await this.send({client_id, token, text, attachments, read}, reply.envelope)
        this.#settle(client_id, {seq})
      } catch (error) {
        if (isTransient(error)) await new Promise(resolve => setTimeout(resolve, RETRY_MS))
        else this.#settle(client_id, {failure: describeFailure(error)})
      }
    }
    this.#sending = undefined
  }

  /** @param {string} id @param {Partial<Reply>} result */
  #settle(id, result) {
    this.draft.write({outbox: this.replies.map(reply => (reply.client_id === id ? {...reply, ...result} : reply))})
    this.onChange()
  }
}
