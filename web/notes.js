/**
 * Notes about a contact, which are kept while somebody types: in the browser at once, and at the contact centre after a
 * pause. The next agent reads them.
 */
import {recall, remember} from './kept.js'
import {isOpen} from './link.js'

const PAUSE_MS = 1_000
const BYTES_MAX = 2_000

/** Whether the contact centre takes all of a text. @param {string} text */
export const isWhole = text => new TextEncoder().encode(text).length <= BYTES_MAX

/**
 * Notes as the contact centre takes them: not too long, and with no control characters but line breaks.
 * @param {string} text
 */
export function fit(text) {
  const plain = text.replaceAll('\t', ' ').replace(/[^\P{Cc}\n]/gu, '')
  const bytes = new TextEncoder().encode(plain).subarray(0, BYTES_MAX)
  // As in a stream, half a character at the end is left out.
  return new TextDecoder().decode(bytes, {stream: true})
}

/**
 * Sends notes of contacts that are over: a refresh or a short loss of the line has cut them off. What the contact centre refuses
 * is forgotten, too.
 * @param {(import('./kept.js').Named & {notes: string})[]} unsent
 * @param {(contact: import('./kept.js').Named, notes: string) => Promise<unknown>} send
 */
export function sendRest(unsent, send) {
  const sending = unsent.map(({notes, ...contact}) => {
    const forget = () => remember(contact, {notes: undefined})
    return send(contact, notes).then(forget, error => isOpen(error) || forget())
  })
  return Promise.all(sending)
}

export class Notes {
  /** What the contact centre has. */
  #sent
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #pause
  /** @type {Promise<void>} */
  #sending = Promise.resolve()

  /**
   * @param {import('./kept.js').Named} contact
   * @param {string} sent what the contact centre has
   * @param {(notes: string) => Promise<unknown>} send
   */
  constructor(contact, sent, send) {
    this.contact = contact
    this.send = send
    this.#sent = sent
    // What was typed before a refresh, and did not get there.
    this.text = recall(contact).notes ?? sent
    if (!this.isSent) this.#sendSoon()
  }

  get isSent() {
    return this.text === this.#sent
  }

  /** The agent has changed them. @param {string} text */
  write(text) {
    this.text = fit(text)
    remember(this.contact, {notes: this.text})
    this.#sendSoon()
  }

  /** The contact centre has these. @param {string} text */
  hear(text) {
    if (this.isSent) this.text = text
    this.#sent = text
    if (this.isSent) remember(this.contact, {notes: undefined})
  }

  /** Sends what is not there yet. Later notes never arrive before earlier ones. */
  flush() {
    clearTimeout(this.#pause)
    const sending = this.#sending.then(async () => {
      const text = this.text
      if (text === this.#sent) return
      await this.send(text)
      this.hear(text)
    })
    this.#sending = sending.catch(() => {})
    return sending
  }

  #sendSoon() {
    clearTimeout(this.#pause)
    this.#pause = setTimeout(() => {
      this.flush().catch(error => isOpen(error) && this.#sendSoon())
    }, PAUSE_MS)
  }
}
