/** One contact of the agent, from its offer to the end of wrap-up: local state and actions. */
import {keyOf, recall, remember} from '../../../kept.js'
import {isOpen} from '../../../link.js'
import {isWhole, Notes} from '../../../notes.js'
import {act} from '../../../seat.js'
import {get} from '../../core/api.js'
import {CrmPop} from './crm.js'
import {reportFailure} from './errors.js'
import {isCall, isTalking} from './model.js'

/** How long ending a contact waits for its notes. Slower notes are still delivered afterwards. */
const NOTES_WAIT_MS = 1_000
/** Another site's gateway may learn of the contact slightly later than the session. */
const SCREEN_POP_ATTEMPTS = 5
const RETRY_MS = 1_000

/** @param {number} ms */
export const delay = ms => new Promise(resolve => setTimeout(resolve, ms))

export class Interaction {
  /** @type {import('./model.js').ScreenPop | undefined} */
  screenPop
  hasScreenPopFailed = false
  /** Whether the agent still has the contact. */
  isActive = true
  /** Whether the agent has completed the contact, as opposed to the wrap-up timer. */
  isCompleted = false
  /** Whether the agent has pressed Answer. From then on, typed text goes into the notes. */
  isAnswering = false
  isKeypadOpen = false
  /** Whether the last edit of the notes exceeded their limit. */
  areNotesTruncated = false
  acceptsCallbacks = true
  crm = new CrmPop(this)
  /** Set if the contact has messages. @type {import('./model.js').ConversationStatus | undefined} */
  conversationStatus
  /** Set once the code for messages has loaded. @type {import('./conversation/index.js').Conversation | undefined} */
  conversation
  /** Set once the code for the contact's script has loaded. @type {import('./script-card.js').ScriptCard | undefined} */
  scriptCard
  /** Runs before the agent gives up the contact. */
  onRelease = () => {}
  /** The call's legs on this tab's softphone. @type {import('../../softphone/leg.js').Leg[]} */
  legs = []
  #markLive = () => {}
  /** Settles when the conversation starts or the contact is gone. The cluster accepts no notes earlier. */
  #live = new Promise(resolve => {
    this.#markLive = () => resolve(undefined)
  })

  /**
   * @param {import('./model.js').Contact} contact @param {() => void} onChange
   * @param {boolean} [predatesSession] Whether the agent had the contact before this tab's session began.
   */
  constructor(contact, onChange, predatesSession = false) {
    this.contact = contact
    this.key = keyOf(contact)
    this.onChange = onChange
    this.notes = new Notes(contact, contact.notes, async (/** @type {string} */ notes) => {
      await this.#live
      await this.send('notes', {notes})
      // `Notes` records the result after this function returns.
      setTimeout(onChange)
    })
    const loaded = this.loadScreenPop()
    if (!this.isLive) Promise.all([loaded, this.#live]).then(() => this.#loadFinalWait())
    if (isCall(contact)) this.#loadCallbackRule()
    // Another browser may have muted the call without reaching the cluster.
    if (isCall(contact) && this.saved.isMutedLocally === undefined)
      remember(contact, {isMutedLocally: predatesSession && isTalking(contact)})
    // A reload interrupted the request.
    if (this.saved.isUnsaid) this.#saveDisposition().catch(reportFailure)
  }

  /** The state that the browser keeps across reloads and shares between tabs. */
  get saved() {
    return recall(this.contact)
  }

  get isOffered() {
    return this.contact.state === 'offered'
  }

  /** Includes a softphone's mute that the cluster has not confirmed, which the browser keeps across reloads. */
  get isMuted() {
    return (this.legs.length > 0 && this.saved.isMutedLocally) || this.contact.muted
  }

  get isCampaignCall() {
    const {channel, attributes, consult_of} = this.contact
    return channel === 'outgoing' && 'campaign' in attributes && 'attempt' in attributes && !consult_of
  }

  /** Whether a campaign offers a customer who has not been dialled yet, as opposed to a transferred call. */
  get isPreview() {
    return this.isOffered && this.isCampaignCall && this.screenPop?.why !== 'passed-on'
  }

  /** Whether the conversation has started. */
  get isLive() {
    return !this.isOffered && this.contact.state !== 'accepted'
  }

  /** @param {import('./model.js').Contact} contact */
  update(contact) {
    this.contact = contact
    if (contact.muted && this.saved.isMutedLocally) remember(contact, {isMutedLocally: false})
    if (this.isLive) this.#markLive()
  }

  close() {
    this.isActive = false
    this.#markLive()
  }

  /** Sends an action for this contact. @param {string} action @param {object} [fields] */
  send(action, fields) {
    const {contact, token} = this.contact
    return act({do: action, contact, token, ...fields})
  }

  /** Sends the notes and the script's answers, before the agent gives up the contact. */
  async flushInput() {
    this.onRelease()
    // `Notes` retries by itself.
    await Promise.race([Promise.allSettled([this.notes.flush(), this.scriptCard?.saving]), delay(NOTES_WAIT_MS)])
  }

  /** Sends the notes, and then an action that gives up the contact. @param {string} action @param {object} [fields] */
  async sendAfterNotes(action, fields) {
    if (this.conversation && !(await this.conversation.confirmRelease())) return
    await this.flushInput()
    await this.send(action, fields)
    // The next agent continues the script.
    if (action === 'transfer' && this.screenPop) this.screenPop.script = undefined
    this.onChange()
  }

  async answer() {
    this.isAnswering = true
    try {
      await this.send('accept')
    } catch (error) {
      this.isAnswering = false
      throw error
    }
  }

  /** A softphone mutes itself first, because its audio continues while the cluster is unreachable. @param {boolean} muted */
  async setMuted(muted) {
    const isLocal = this.legs.length > 0
    remember(this.contact, {isMutedLocally: muted && isLocal})
    try {
      await this.send('mute', {muted})
    } catch (error) {
      if (!isLocal || this.contact.muted) throw error
    }
  }

  /** Ends the contact. If the cluster is unreachable, a softphone hangs up by itself. */
  async end() {
    try {
      await (this.isLive ? this.sendAfterNotes('end') : this.send('end'))
    } catch (error) {
      if (isOpen(error)) for (const leg of this.legs) leg.hangUp()
      throw error
    }
  }

  async complete() {
    // An ending that is being saved changes the disposition.
    await Promise.race([this.scriptCard?.saving, delay(NOTES_WAIT_MS)])
    this.isCompleted = true
    try {
      await this.sendAfterNotes('complete', this.#outcome())
    } catch (error) {
      this.isCompleted = false
      throw error
    }
  }

  /** @param {boolean} on */
  async record(on) {
    await this.send('record', {on})
    remember(this.contact, {isPaused: !on})
  }

  /** @param {string} text */
  writeNotes(text) {
    this.areNotesTruncated = !isWhole(text)
    this.notes.write(text)
    this.onChange()
  }

  /** @param {string} disposition */
  setDisposition(disposition) {
    remember(this.contact, {disposition})
    return this.#saveDisposition()
  }

  /** Without a disposition, the flag is sent when the agent completes the contact. @param {boolean} isSolved */
  async setResolved(isSolved) {
    remember(this.contact, {isSolved})
    if (this.saved.disposition) await this.#saveDisposition()
  }

  /** `resolved` is the agent's own statement. The cluster overrides it if the disposition implies resolution. */
  #outcome() {
    const {disposition, isSolved} = this.saved
    return {disposition, resolved: disposition ? isSolved === true : isSolved}
  }

  /** Sends the disposition as soon as a gateway responds. */
  async #saveDisposition() {
    remember(this.contact, {isUnsaid: true})
    await this.#live
    for (;;) {
      try {
        await this.send('disposition', this.#outcome())
        break
      } catch (error) {
        if (isOpen(error) && this.saved.disposition) continue
        remember(this.contact, {isUnsaid: undefined})
        throw error
      }
    }
    remember(this.contact, {isUnsaid: undefined})
  }

  async loadScreenPop() {
    const {contact, token} = this.contact
    for (let attempt = 0; attempt < SCREEN_POP_ATTEMPTS && this.isActive; attempt++) {
      try {
        this.screenPop = await get('/seat/card', {contact, token})
        this.crm.page = this.screenPop?.page ?? null
        return this.onChange()
      } catch {
        await delay(RETRY_MS)
      }
    }
    this.hasScreenPopFailed = true
    this.onChange()
  }

  /** The screen pop was read during the offer, so its wait lacks the time that the offer rang. */
  async #loadFinalWait() {
    const {contact, token, channel} = this.contact
    if (!this.isActive || channel === 'outgoing') return
    // A wait of 0 is not shown, which is better than a wait that is too short.
    const {waited_ms} = await get('/seat/card', {contact, token}).catch(() => ({waited_ms: 0}))
    if (this.screenPop) this.screenPop.waited_ms = waited_ms
    this.onChange()
  }

  async #loadCallbackRule() {
    // If the rule is unknown, the cluster decides when the agent tries.
    const rule = await get('/seat/callbacks', {queue: this.contact.queue}).catch(() => ({taken: true}))
    this.acceptsCallbacks = rule.taken
    this.onChange()
  }
}
