/** The workspace's state: the agent's session, its interactions, and which of them is selected. */
import {forgetOthers, keepFor, keyOf} from '../../../kept.js'
import {called, namesOf} from '../../../names.js'
import {sendRest} from '../../../notes.js'
import {act, begin, isFirst, sit} from '../../../seat.js'
import {announce} from '../../components/toast.js'
import {get, post} from '../../core/api.js'
import {Draft, expireDrafts, isDraftKey, removeClosedDrafts} from '../../core/drafts.js'
import {isolate} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {describeKeys} from '../../core/shortcuts.js'
import {openEmptyWindow} from './crm-window.js'
import {reportFailure} from './errors.js'
import {delay, Interaction} from './interaction.js'
import {lazy, prefetch} from './lazy.js'
import {contactStatus, customerName, isCall, mostUrgent} from './model.js'
import {AgentPhone} from './phone.js'
import {notify, requestNotifications, ring, stopRinging} from './ring.js'

const RETRY_MS = 1_000
const DRAFT_CHECK_INTERVAL_MS = 30_000
const SELECTION_KEY = 'quorumcall.selection'

/** @param {{contact: string, token: number}} contact @param {string} notes */
const sendNotes = (contact, notes) => act({do: 'notes', ...contact, notes})

export class Workspace {
  /** @type {import('./model.js').Session} */
  session = {ahead: 0, lost: Date.now()}
  /** @type {import('./model.js').Choices} */
  choices = {reasons: [], dispositions: [], cities: [], has_window: false, home: ''}
  /** The agent's queues, the longest wait first. @type {import('./sidebar.js').OwnQueue[]} */
  ownQueues = []
  /** @type {Interaction[]} */
  interactions = []
  /** The interaction that shortcuts and typed text go to. @type {Interaction | undefined} */
  selected
  /** Whether `selected` is not the agent's choice, for example because it has replaced a closed interaction. */
  isSelectionInherited = false
  /** When the agent's last action started or finished, by `performance.now()`. */
  actedAt = -Infinity
  /** The functions that render after a change. @type {Set<() => void>} */
  views = new Set()
  /** @type {AgentPhone} */
  phone = new AgentPhone(this)
  /** The ids of the actions in progress. @type {Set<string>} */
  #busy = new Set()
  #isRenderDue = false
  #hasSentLeftovers = false
  /** Settles when the conversations that have left no longer need their drafts. @type {Promise<unknown>} */
  #discards = Promise.resolve()
  /** The contact to select once the session has it. */
  #awaited = ''

  /** @param {string} agent the agent's id @param {AbortSignal} signal */
  constructor(agent, signal) {
    this.agent = agent
    this.signal = signal
    keepFor(agent)
    // Tabs share their drafts, and each must show what it would send.
    addEventListener('storage', ({key}) => isDraftKey(key) && this.invalidate(), {signal})
    const timer = setInterval(() => this.#removeClosedDrafts(), DRAFT_CHECK_INTERVAL_MS)
    signal.addEventListener('abort', () => clearInterval(timer))
    /** Settles when the code lists have loaded. */
    this.choicesLoaded = this.#loadChoices()
  }

  /** The keys to suggest for an offer. In a reply box, Enter would send the draft. */
  get answerKeys() {
    return this.selected?.conversation && this.selected.isLive ? 'Alt+Enter' : 'Enter'
  }

  connect() {
    sit((/** @type {any} */ session) => this.#onSession(session))
  }

  /** Schedules a render. Unlike timers and animation frames, microtasks are not delayed in a background tab. */
  invalidate = () => {
    if (this.#isRenderDue) return
    this.#isRenderDue = true
    queueMicrotask(() => {
      this.#isRenderDue = false
      if (this.selected && !this.isSelectionInherited) sessionStorage.setItem(SELECTION_KEY, this.selected.key)
      for (const render of this.views) render()
    })
  }

  /** Returns a display name, or '' while it is loading. @param {'agents' | 'queues' | 'sites'} kind @param {string} id */
  name(kind, id) {
    const name = called(kind, id)
    if (!name) namesOf(kind, [id]).then(([loaded]) => loaded && this.invalidate())
    return name
  }

  /** @param {Interaction} interaction */
  select(interaction) {
    this.selected = interaction
    this.isSelectionInherited = false
    this.actedAt = performance.now()
    this.invalidate()
  }

  /** Selects a contact that the agent has taken, now or when the session reports it. @param {string} id */
  selectTaken(id) {
    const taken = this.interactions.find(({contact}) => contact.contact === id)
    this.#awaited = taken ? '' : id
    if (taken) this.select(taken)
  }

  /** Accepts an offer at the agent's request. @param {Interaction} interaction */
  answer(interaction) {
    const answered = interaction.answer()
    this.select(interaction)
    interaction.crm.onAnswer()
    return answered
  }

  /** Selects the next or previous interaction. @param {1 | -1} step */
  cycle(step) {
    const {interactions, selected} = this
    if (selected)
      this.select(interactions[(interactions.indexOf(selected) + step + interactions.length) % interactions.length])
  }

  /** @param {string} id */
  isBusy(id) {
    return this.#busy.has(id)
  }

  /** Runs an action unless the action `id` is in progress, and reports its failure. @param {string} id @param {() => unknown} action */
  async perform(id, action) {
    if (this.#busy.has(id)) return
    this.#busy.add(id)
    this.actedAt = performance.now()
    this.invalidate()
    try {
      await action()
    } catch (error) {
      reportFailure(error)
    }
    this.#busy.delete(id)
    this.actedAt = performance.now()
    this.invalidate()
  }

  /** Returns the attributes of a button that performs `action`. @param {string} id @param {() => unknown} action */
  trigger(id, action) {
    return {'aria-busy': this.isBusy(id) ? 'true' : null, onclick: () => this.perform(id, action)}
  }

  /** Starts a new session after the previous one has ended. */
  goOnline() {
    if (this.session.over) begin()
  }

  async goAvailable() {
    requestNotifications()
    const crmWindow = this.choicesLoaded.then(() => this.choices.has_window && openEmptyWindow())
    await Promise.all([this.phone.verify().then(works => works && act({do: 'ready'})), crmWindow])
  }

  /** Delivers all notes, so that the browser's next user does not find them, and ends the session. */
  async goOffline() {
    const contacts = this.interactions.map(({contact}) => contact)
    await sendRest(forgetOthers(contacts), sendNotes)
    forgetOthers(contacts)
    await act({do: 'log-out'})
  }

  async refreshChoices() {
    this.choices = await get('/seat/choices')
    // Loaded in advance, so that a failover can name its site.
    namesOf('sites', this.choices.cities)
    this.invalidate()
  }

  async #loadChoices() {
    for (;;) {
      try {
        return await this.refreshChoices()
      } catch {
        await delay(RETRY_MS)
      }
    }
  }

  /** @param {import('./model.js').Session} session */
  #onSession(session) {
    if (session.state && !this.session.state) prefetch()
    const isSameSession = session.state && session.state.session === this.session.state?.session
    this.session = session
    const contacts = session.state?.contacts ?? []
    const before = this.interactions
    this.interactions = contacts.map(contact => {
      const known = before.find(({key}) => key === keyOf(contact))
      const interaction = known ?? new Interaction(contact, this.invalidate, !isSameSession)
      const wasAnswered = known?.isOffered && contact.state !== 'offered'
      interaction.update(contact)
      this.#updateConversation(interaction)
      // A contact that was answered automatically must not take over the agent's typing.
      if (wasAnswered && (!contact.auto_answer || isCall(contact))) this.selected = interaction
      // Progressive and predictive calls arrive without an offer.
      if (!known && interaction.isCampaignCall && contact.state === 'accepted') {
        this.selected = interaction
        this.#announce(interaction)
      }
      const isDialled = !known && contact.channel === 'outgoing' && !interaction.isOffered
      if (isDialled && this.selected?.conversation) this.selected = interaction
      return interaction
    })
    const gone = before.filter(interaction => !this.interactions.includes(interaction))
    for (const interaction of gone) {
      interaction.close()
      // A contact that was requeued during a disconnection may return, so its draft stays until it closes.
      const isOfferedAgain = contacts.some(({contact}) => contact === interaction.contact.contact)
      if (!isSameSession || isOfferedAgain || interaction.isOffered) continue
      if (interaction.conversation)
        this.#discards = Promise.allSettled([this.#discards, interaction.conversation.discardDraft()])
      else new Draft(this.agent, interaction.contact.contact).remove()
    }
    this.selectTaken(this.#awaited)
    if (!this.selected?.isActive) this.#replaceSelection(contacts)
    if (session.state && (gone.length || !this.#hasSentLeftovers)) {
      expireDrafts(contacts.map(({contact}) => new Draft(this.agent, contact)))
      this.#removeClosedDrafts()
      const unsent = forgetOthers(contacts)
      // A reload interrupted these notes, and their contacts have closed since.
      if (!this.#hasSentLeftovers && isFirst()) sendRest(unsent, sendNotes)
      this.#hasSentLeftovers = true
    }
    const offers = this.interactions.filter(({isOffered}) => isOffered)
    if (!offers.length) stopRinging()
    for (const offer of offers) if (!before.includes(offer)) this.#onOffer(offer)
    this.invalidate()
  }

  async #removeClosedDrafts() {
    await this.#discards
    const inUse = this.interactions.map(({contact}) => contact.contact)
    const findClosed = async (/** @type {string[]} */ contacts) =>
      (await post('/seat/conversations/closed', {contacts})).contacts
    // After a failure, the drafts stay until the next check.
    if (this.session.state) await removeClosedDrafts(inUse, findClosed).catch(() => {})
  }

  /** Restores the selection after a reload, or else selects the most urgent contact. @param {import('./model.js').Contact[]} contacts */
  #replaceSelection(contacts) {
    const savedKey = this.selected ? null : sessionStorage.getItem(SELECTION_KEY)
    const restored = this.interactions.find(({key}) => key === savedKey)
    const urgent = mostUrgent(contacts.filter(({state}) => state !== 'offered'))
    this.isSelectionInherited = !restored && (this.selected ?? urgent) !== undefined
    this.selected = restored ?? this.interactions.find(({contact}) => contact === (urgent ?? contacts[0]))
  }

  /** @param {Interaction} interaction */
  async #updateConversation(interaction) {
    const status = this.session.state?.conversations?.find(({contact}) => contact === interaction.contact.contact)
    if (!status) return
    // A reassigned conversation's entry has no counters.
    if (status.reassigned_by) return interaction.conversation?.onReassigned(status.reassigned_by)
    interaction.conversationStatus = status
    if (!interaction.conversation) {
      const module = await lazy.conversation().catch(error => void reportFailure(error))
      if (!module) return
      interaction.conversation ??= new module.Conversation(this, interaction, status)
    }
    interaction.conversation.update(interaction.conversationStatus)
    this.invalidate()
  }

  /** @param {Interaction} offer */
  #onOffer(offer) {
    const {contact} = offer
    if (contact.auto_answer && isFirst()) offer.answer().catch(reportFailure)
    const isOnCall = this.interactions.some(({contact}) => contact.state === 'connected' && isCall(contact))
    ring(((contact.ends ?? 0) - Date.now()) / 1_000, isOnCall)
    this.#announce(offer)
  }

  /** @param {Interaction} interaction */
  async #announce(interaction) {
    const {contact} = interaction
    const [queue] = await namesOf('queues', [contact.queue])
    if (!interaction.isActive) return
    const text = t('agent-offer-announcement', {
      status: contactStatus(contact, interaction.isPreview).label,
      customer: isolate(customerName(contact)),
      queue: isolate(queue),
      keys: describeKeys(this.answerKeys),
    })
    announce(text)
    if (isFirst()) notify(text)
  }
}
