// A visitor's chat: identity, transcript, unsent messages and status.

/** @import {Gateways} from './gateways.js' */
/**
 * @typedef {{cursor: string, seq: number, id?: string, name: string, text: string, at: number, image?: string}} Message `id` marks the
 *   visitor's own. `seq` starts at 1 in each chat.
 */
/** @typedef {{id: string, text: string, isStored?: boolean}} OutgoingMessage */
/**
 * @typedef {object} Status
 * @property {'idle' | 'waiting' | 'connected'} stage
 * @property {number} [position]
 * @property {boolean} [unstaffed] Whether no agent of the queue is logged in.
 * @property {string} [agent]
 * @property {boolean} [typing]
 * @property {boolean} [closed]
 * @property {number | null} [opens]
 */
/** @typedef {{messages: Message[], after: string | null, status: Status, others?: string[]}} Update */
/**
 * @typedef {{token: string, used: number, isActive: boolean, hasWritten?: boolean, read: string, rated?: Record<string, string>, user?: string}} Visitor
 *   Shared by all tabs. `rated` has the `surveyKey` at each question's last answer. `user` is the site's signed-in user.
 */
/** @typedef {{token?: string, isOpen: boolean, draft: string, outbox: OutgoingMessage[], details?: {name?: string, email: string}}} TabState */

const VISITOR_LIFETIME_MS = 30 * 86_400_000
const SURVEY_LIFETIME_MS = 86_400_000
const TYPING_INTERVAL_MS = 5000
const BACKOFF_MAX_MS = 5000
const IMAGE_BYTES_MAX = 2 << 20

/** Returns 128 random bits in hexadecimal. */
export const randomId = () =>
  Array.from(crypto.getRandomValues(new Uint8Array(16)), byte => byte.toString(16).padStart(2, '0')).join('')

/** @param {number} failures */
const backOff = failures =>
  new Promise(done => setTimeout(done, Math.min(200 * 2 ** failures, BACKOFF_MAX_MS) * (0.5 + Math.random() / 2)))

export class Chat {
  /** @type {Message[]} */
  messages = []
  /** @type {Status} */
  status = {stage: 'idle'}
  /** @type {'connecting' | 'online' | 'reconnecting'} */
  link = 'connecting'
  /** The error code of the visitor's last action, if it failed. */
  error = ''
  onChange = () => {}
  /** Called when a reply arrives that the visitor is not looking at. */
  onUnseenReply = () => {}
  isUploading = false
  /** @type {string | null} */
  #after = null
  /** @type {AbortController | undefined} */
  #stream
  #isSending = false
  #typedAt = 0
  #hasRead = false

  /**
   * @param {Gateways} gateways
   * @param {string} key the storage key
   * @param {() => {identity?: string, name?: string}} context describes the visitor and the page to the agent
   */
  constructor(gateways, key, context) {
    this.gateways = gateways
    this.key = key
    this.context = context
    this.visitor = this.#loadVisitor()
    this.tab = this.#loadTab()
    addEventListener('storage', event => event.key === key && this.#adopt(this.#loadVisitor()))
    addEventListener('offline', () => this.#stream?.abort())
    addEventListener('visibilitychange', () => {
      if (document.hidden) return
      this.#hasRead = false
      this.#follow()
    })
    // A page in the back/forward cache must not keep the visitor present.
    addEventListener('pagehide', () => this.#stream?.abort())
    addEventListener('pageshow', ({persisted}) => {
      if (!persisted) return
      this.#adopt(this.#loadVisitor())
      this.tab = {...this.#loadTab(), isOpen: this.tab.isOpen}
      this.resume()
    })
  }

  get unread() {
    return this.messages.filter(({id, cursor}) => !id && cursor > this.visitor.read).length
  }

  get #lastChat() {
    const start = this.messages.findLastIndex(({seq}) => seq === 1)
    return this.messages.slice(Math.max(start, 0))
  }

  /** Identifies the last chat if it has ended recently and both sides wrote in it. Otherwise empty. */
  get surveyKey() {
    const reply = this.#lastChat.some(({id}) => id) && this.#lastChat.findLast(({id}) => !id)
    const hasEnded = this.status.stage === 'idle' && !this.tab.outbox.length
    return hasEnded && reply && Date.now() - reply.at < SURVEY_LIFETIME_MS ? reply.cursor : ''
  }

  /** The visitor's messages in a waiting chat. */
  get questions() {
    return this.status.stage === 'waiting' ? this.#lastChat.filter(({id}) => id) : []
  }

  /** An agent may write after a chat has ended, so a page checks for replies whenever it is shown. */
  get #awaitsReply() {
    return Boolean(this.visitor.hasWritten || this.visitor.read) && !this.#hasRead
  }

  get #needsStream() {
    return this.#awaitsReply || this.tab.isOpen || this.visitor.isActive || this.tab.outbox.length > 0
  }

  /** Continues a chat from an earlier page, if there is one. */
  resume() {
    this.#follow()
    this.#flush()
    this.onChange()
  }

  /** @param {boolean} isOpen */
  setOpen(isOpen) {
    this.checkUser()
    this.tab.isOpen = isOpen
    this.visitor.used = Date.now()
    this.#commit()
    this.#follow()
  }

  /** @param {string} text */
  setDraft(text) {
    this.tab.draft = text
    this.#commit()
    if (text && this.status.stage === 'connected' && Date.now() - this.#typedAt > TYPING_INTERVAL_MS) {
      this.#typedAt = Date.now()
      this.#post('typing')
    }
  }

  sendDraft() {
    const text = this.tab.draft.trim()
    if (!text) return
    this.checkUser()
    this.visitor.user = userOf(this.context().identity)
    this.visitor.hasWritten = true
    this.tab.outbox.push({id: randomId(), text})
    this.error = ''
    this.visitor.used = Date.now()
    this.setDraft('')
    this.#flush()
  }

  /**
   * Sends an offline message, which replaces a waiting chat if it repeats all of it. Resolves to whether it was stored.
   * @param {{id: string, name: string, email: string, text: string}} message
   */
  async sendOffline(message) {
    const {questions} = this
    const isRepeated = questions.length > 0 && questions.every(({text, image}) => !image && message.text.includes(text))
    const isStored = await this.#act('offline', {...this.context(), ...message, replaces_chat: isRepeated})
    if (isStored) this.setDraft('')
    if (isStored && this.status.stage === 'waiting') await this.end()
    return isStored
  }

  /** @param {File} file */
  async sendScreenshot(file) {
    this.isUploading = file.size <= IMAGE_BYTES_MAX
    this.error = this.isUploading ? '' : 'bad-image'
    this.onChange()
    if (!this.isUploading) return
    const reader = new FileReader()
    reader.readAsDataURL(file)
    await new Promise(done => reader.addEventListener('loadend', done))
    await this.#act('screenshot', {id: randomId(), image: String(reader.result).split(',')[1] ?? ''})
    if (this.error === 'rejected') this.error = 'image-rejected'
    this.isUploading = false
    this.onChange()
  }

  /** Starts a new transcript if the user of the last one has signed out of the site, or another has signed in. */
  checkUser() {
    const user = userOf(this.context().identity)
    if (this.visitor.user && this.visitor.user !== user) this.forget()
  }

  end() {
    return this.#act('end')
  }

  /** Answers a survey question about the last chat. @param {string} question @param {number} score */
  async rate(question, score) {
    const key = this.surveyKey
    if (!(await this.#act('survey', {question, score}))) return
    this.visitor.rated = {...this.visitor.rated, [question]: key}
    this.#commit()
  }

  /** Replaces the visitor's token, so that this browser can no longer read the transcript. */
  forget() {
    this.#adopt(newVisitor())
    this.#commit()
  }

  /** @param {Visitor} visitor */
  #adopt(visitor) {
    if (visitor.token !== this.visitor.token) {
      this.messages = []
      this.status = {...this.status, stage: 'idle'}
      this.tab = {isOpen: this.tab.isOpen, draft: '', outbox: []}
      this.#after = null
      this.#stream?.abort()
    }
    this.visitor = visitor
    this.resume()
  }

  /** @type {(path: string, body?: object) => Promise<string>} */
  #post(path, body) {
    return this.gateways.post(path, {token: this.visitor.token, ...body})
  }

  /** @type {(path: string, body?: object) => Promise<boolean>} */
  async #act(path, body) {
    const result = await this.#post(path, body)
    this.error = result === 'ok' ? '' : result
    this.onChange()
    return !this.error
  }

  /** Sends the outbox in order. A message stays there until it appears in the transcript. */
  async #flush() {
    if (this.#isSending) return
    this.#isSending = true
    for (let failures = 0; ;) {
      const message = this.tab.outbox.find(({isStored}) => !isStored)
      if (!message) break
      const result = await this.#post('messages', {
        ...this.context(),
        ...this.tab.details,
        id: message.id,
        text: message.text,
      })
      const canRetry = result === 'unavailable' || result === 'too-many-requests'
      message.isStored = result === 'ok'
      this.error = message.isStored || result === 'unavailable' ? '' : result
      if (!message.isStored && !canRetry) this.#restoreDraft()
      this.#commit()
      failures = canRetry ? failures + 1 : 0
      if (canRetry) await backOff(failures)
    }
    this.#isSending = false
  }

  #restoreDraft() {
    const {outbox, draft} = this.tab
    const unsent = outbox.filter(({isStored}) => !isStored).map(({text}) => text)
    this.tab.draft = [...unsent, draft].join('\n').trim()
    this.tab.outbox = outbox.filter(({isStored}) => isStored)
  }

  async #follow() {
    if (this.#stream) return
    for (let failures = 0; this.#needsStream; failures++) {
      this.#stream = new AbortController()
      const request = {token: this.visitor.token, after: this.#after}
      await this.gateways.follow(request, this.#stream, (/** @type {Update} */ update) => {
        failures = 0
        this.gateways.learn(update.others ?? [])
        this.#onUpdate(update)
      })
      // One quick reconnection needs no warning.
      if (failures > 0) this.link = 'reconnecting'
      this.onChange()
      await backOff(failures)
    }
    this.#stream = undefined
    this.link = 'connecting'
  }

  /** @param {Update} update */
  #onUpdate({messages, after, status}) {
    const last = this.messages.at(-1)?.cursor
    const hasReply = last && messages.some(({id, cursor}) => !id && cursor > last)
    if (hasReply && !(this.tab.isOpen && document.hasFocus())) this.onUnseenReply()
    const byCursor = new Map([...this.messages, ...messages].map(message => [message.cursor, message]))
    this.messages = [...byCursor.values()].sort((a, b) => (a.cursor < b.cursor ? -1 : 1))
    this.tab.outbox = this.tab.outbox.filter(({id}) => !this.messages.some(message => message.id === id))
    this.#after = after
    this.status = status
    this.link = 'online'
    this.visitor.isActive = status.stage !== 'idle'
    this.#hasRead = true
    this.#commit()
    if (!this.#needsStream) this.#stream?.abort()
  }

  /** Saves and displays the state. Never runs before the visitor has opened the widget. */
  #commit() {
    const last = this.messages.at(-1)?.cursor ?? ''
    if (this.tab.isOpen && !document.hidden && last > this.visitor.read) this.visitor.read = last
    try {
      localStorage.setItem(this.key, JSON.stringify(this.visitor))
      sessionStorage.setItem(this.key, JSON.stringify({...this.tab, token: this.visitor.token}))
    } catch {
      // Without storage, the chat lasts as long as the page.
    }
    this.onChange()
  }

  /** @returns {TabState} */
  #loadTab() {
    /** @type {TabState | null} */
    const tab = this.#load('sessionStorage')
    if (tab?.token !== this.visitor.token) return {isOpen: false, draft: '', outbox: []}
    return {...tab, outbox: tab.outbox.filter(({isStored}) => !isStored)}
  }

  /** @returns {Visitor} */
  #loadVisitor() {
    const stored = this.#load('localStorage')
    return Date.now() - stored?.used < VISITOR_LIFETIME_MS ? stored : newVisitor()
  }

  /** @param {'localStorage' | 'sessionStorage'} area */
  #load(area) {
    try {
      return JSON.parse(window[area].getItem(this.key) ?? 'null')
    } catch {
      return null
    }
  }
}

/** @returns {Visitor} */
function newVisitor() {
  return {token: randomId(), used: Date.now(), isActive: false, read: ''}
}

/** Returns the subject of a site's token, which only the server verifies. @param {string} [token] @returns {string | undefined} */
function userOf(token = '') {
  try {
    return JSON.parse(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'))).sub
  } catch {
    return undefined
  }
}
