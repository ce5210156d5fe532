/** Sends keypad digits in the order in which they were pressed. */

/** The most digits that one command takes. */
const BATCH_MAX = 32

export class DtmfSender {
  /** The digits pressed so far, without those that failed. */
  entered = ''
  #pending = ''
  #isSending = false

  /** @param {(digits: string, id: number) => Promise<unknown>} send Its retries repeat `id`, so tones play once. */
  constructor(send) {
    this.send = send
  }

  /**
   * Queues the DTMF characters of `text`. If a batch fails, later digits are dropped too, because an IVR menu would
   * take them for different choices.
   * @param {string} text
   */
  async press(text) {
    const digits = text.replace(/[^\d*#]/g, '')
    this.entered += digits
    this.#pending += digits
    if (this.#isSending) return
    this.#isSending = true
    try {
      while (this.#pending) {
        const batch = this.#pending.slice(0, BATCH_MAX)
        await this.send(batch, Math.floor(Math.random() * Number.MAX_SAFE_INTEGER))
        this.#pending = this.#pending.slice(batch.length)
      }
    } finally {
      this.entered = this.entered.slice(0, this.entered.length - this.#pending.length)
      this.#pending = ''
      this.#isSending = false
    }
  }
}
