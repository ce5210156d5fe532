/** Unsent replies, which this browser keeps across reloads and shares between tabs. */

/**
 * @typedef {import('../components/transcript.js').Attachment} Attachment
 * @typedef {{
 *   mode: string, to: string, cc: string, subject: string, forwarded?: string[], hasTypedRecipients?: boolean,
 *   parent?: string, chosen?: string,
 * }} Envelope The fields as typed. `mode` is `reply`, `reply-all`, `forward` or `note`. `forwarded` names the mails that
 *   a forward includes, `parent` the mail that a reply answers, and `chosen` the mail whose button the agent used.
 * @typedef {{
 *   client_id: string, token: number, text: string, attachments: Attachment[], read: number, at: string,
 *   seq?: number, failure?: string, envelope?: Envelope,
 * }} Reply A submitted reply that is not in the transcript yet. It has `seq` once stored, or `failure` if rejected.
 * @typedef {{text: string, attachments: Attachment[], envelope?: Partial<Envelope>}} Box The content of the reply box.
 *   The fields that `envelope` lacks follow from the thread.
 * @typedef {Box & {outbox: Reply[], hidden?: Box}} DraftContent `hidden` is the reply while the box shows a note, and
 *   vice versa.
 */

const PREFIX = 'quorumcall.draft '
/** Matches the keys of `ReviewDraft`. */
const REVIEW_KEY = / review \d+ /
/** How long a draft waits for a contact that was requeued while its agent was disconnected. */
const ORPHAN_LIFETIME_MS = 12 * 3_600_000

/** The number of contacts in one request, which stays within the limit of a request's body. */
const CHECKED_AT_ONCE_MAX = 100

/** @param {string | null} key A key of `localStorage`. */
export const isDraftKey = key => Boolean(key?.startsWith(PREFIX))

const storedKeys = () =>
  Array.from({length: localStorage.length}, (_, index) => localStorage.key(index) ?? '').filter(isDraftKey)

/** @param {string} key @param {number} now */
const isOld = (key, now) => now - JSON.parse(localStorage.getItem(key) ?? '{}').savedAt > ORPHAN_LIFETIME_MS

export class Draft {
  /** The content, while the browser's storage is full. @type {string | undefined} */
  #unsaved

  /** @param {string} agent @param {string} contact */
  constructor(agent, contact) {
    this.key = `${PREFIX}${agent} ${contact}`
  }

  /** @returns {DraftContent} */
  read() {
    return {
      text: '',
      attachments: [],
      outbox: [],
      ...JSON.parse(this.#unsaved ?? localStorage.getItem(this.key) ?? '{}'),
    }
  }

  /** @param {Partial<DraftContent>} changes */
  write(changes) {
    const content = {...this.read(), ...changes, savedAt: Date.now()}
    if (!content.text && !content.attachments.length && !content.outbox.length && !content.envelope && !content.hidden)
      return this.remove()
    this.#unsaved = JSON.stringify(content)
    try {
      localStorage.setItem(this.key, this.#unsaved)
      this.#unsaved = undefined
    } catch {
      // The agent can still reply. Only a reload would lose the text.
    }
  }

  remove() {
    this.#unsaved = undefined
    localStorage.removeItem(this.key)
  }
}

/** Removes old drafts, except those in use. @param {Draft[]} inUse */
export function expireDrafts(inUse, now = Date.now()) {
  for (const key of storedKeys()) {
    if (isOld(key, now) && !inUse.some(draft => draft.key === key)) localStorage.removeItem(key)
  }
}

/**
 * Removes the drafts of conversations that have closed, for example by an erasure, whoever wrote them.
 * @param {string[]} inUse The contacts that the agent has.
 * @param {(contacts: string[]) => Promise<string[]>} findClosed
 */
export async function removeClosedDrafts(inUse, findClosed) {
  const contactOf = (/** @type {string} */ key) => key.slice(key.indexOf(' ', PREFIX.length) + 1)
  const keys = storedKeys().filter(key => !REVIEW_KEY.test(key) && !inUse.includes(contactOf(key)))
  if (!keys.length) return
  const closed = await findClosed(keys.slice(0, CHECKED_AT_ONCE_MAX).map(contactOf))
  for (const key of keys) if (closed.includes(contactOf(key))) localStorage.removeItem(key)
}

/** Removes old drafts of reviews, whose comments may concern a customer who has since been erased. */
export function expireReviewDrafts(now = Date.now()) {
  for (const key of storedKeys()) if (REVIEW_KEY.test(key) && isOld(key, now)) localStorage.removeItem(key)
}

/** Removes all drafts, so that the browser's next user does not find them. */
export function clearDrafts() {
  for (const key of storedKeys()) localStorage.removeItem(key)
}
