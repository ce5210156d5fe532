/** The central column: the offers, and the selected interaction. Each panel lasts as long as its interaction. */
import {toast} from '../../components/toast.js'
import {h, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {callCard} from './call-card.js'
import {dispositionCard} from './disposition-card.js'
import {reportFailure} from './errors.js'
import {Keypad} from './keypad.js'
import {lazy} from './lazy.js'
import {isCall, isTalking, isVoicemail} from './model.js'
import {NotesCard} from './notes-card.js'
import {VoicemailCard} from './voicemail-card.js'

/** A click within this time of a layout change was aimed at the previous layout. */
const REACTION_MS = 500
/** A layout change within this time of the agent's own action is expected. */
const EXPECTED_MS = 1_000

/** @typedef {import('./workspace.js').Workspace} Workspace */

/** Returns an element's distance from the top of the page, regardless of scrolling. @param {Element | null} element @returns {number} */
const topOf = element => (element instanceof HTMLElement ? element.offsetTop + topOf(element.offsetParent) : 0)

/**
 * An open conversation leaves room for one offer: a call, or else the oldest. The list of interactions has the rest.
 * @param {Workspace} workspace @param {import('./interaction.js').Interaction} interaction
 */
function isOfferShown({selected, interactions}, interaction) {
  if (!selected?.conversation || selected.isOffered) return interaction.isOffered
  const offers = interactions.filter(({isOffered}) => isOffered)
  return interaction === (offers.find(({contact}) => isCall(contact)) ?? offers[0])
}

class Panel {
  /** @type {Promise<unknown> | undefined} */
  #scriptLoading

  /** @param {Workspace} workspace @param {import('./interaction.js').Interaction} interaction */
  constructor(workspace, interaction) {
    this.workspace = workspace
    this.interaction = interaction
    this.card = h('div', {class: 'card call'})
    this.notes = new NotesCard(workspace, interaction)
    this.keypad = new Keypad(workspace, interaction)
    this.tools = h('div', {class: 'call__tools'}, this.notes.element, this.keypad.element)
    this.disposition = h('div', {class: 'card disposition-card'})
    this.voicemail = isVoicemail(interaction.contact) ? new VoicemailCard(workspace, interaction) : null
    this.element = h('div', {class: 'panel'}, this.card, this.voicemail?.element, this.tools, this.disposition)
    /** Holds the notes and disposition of a written conversation, below the customer's details. */
    this.docked = h('div', {class: 'docked', hidden: true})
  }

  render() {
    const {workspace, interaction, element} = this
    const {isOffered} = interaction
    const isSelected = workspace.selected === interaction
    element.hidden = !isSelected && !isOfferShown(workspace, interaction)
    element.classList.toggle('panel--selected', isSelected)
    element.classList.toggle('panel--offer', isOffered)
    this.tools.hidden = !isSelected || (isOffered && !interaction.isAnswering)
    this.disposition.hidden = this.tools.hidden
    patch(this.disposition, dispositionCard(workspace, interaction))
    patch(this.card, ...callCard(workspace, interaction))
    this.voicemail?.render()
    this.#renderConversation()
    this.#renderScript()
    this.notes.render()
    this.keypad.render(interaction.isKeypadOpen && isTalking(interaction.contact))
    interaction.crm.update(element, isOffered)
  }

  /** Shows the script above the notes, wherever they are. */
  #renderScript() {
    const {scriptCard, screenPop} = this.interaction
    if (screenPop?.script) this.#scriptLoading ??= this.#loadScript().catch(reportFailure)
    if (!scriptCard) return
    if (scriptCard.element.nextSibling !== this.tools) this.tools.before(scriptCard.element)
    scriptCard.render()
  }

  async #loadScript() {
    const {ScriptCard} = await lazy.script()
    this.interaction.scriptCard = new ScriptCard(this.workspace, this.interaction)
    this.workspace.invalidate()
  }

  /** Gives the column to the messages. In wrap-up, the disposition takes the place of the reply box. */
  #renderConversation() {
    const {conversation, contact} = this.interaction
    if (!conversation) return
    const {element, docked, disposition} = this
    if (conversation.element.parentNode !== element) {
      this.card.after(conversation.element)
      docked.append(this.tools)
      this.notes.field.placeholder = t('agent-notes-internal')
    }
    const previous = contact.state === 'wrap-up' ? conversation.element : this.tools
    if (previous.nextSibling !== disposition) previous.after(disposition)
    docked.hidden = this.tools.hidden
    conversation.element.hidden = this.tools.hidden
    element.classList.toggle('panel--conversation', !this.tools.hidden)
    conversation.render()
  }
}

export class Panels {
  dock = h('div', {class: 'dock'})
  element = h('div', {class: 'panels'})
  /** The unfinished scripts of contacts whose wrap-up has run out. */
  lateScripts = h('div', {class: 'notices'})
  /** @type {Map<import('./interaction.js').Interaction, Panel>} */
  #panels = new Map()
  #layout = ''
  #movedAt = -Infinity
  #wasExpected = false

  /** @param {Workspace} workspace */
  constructor(workspace) {
    this.workspace = workspace
    this.element.addEventListener('click', event => this.#rejectMisaimedClick(event), true)
  }

  render() {
    const {interactions, selected} = this.workspace
    const hadFocus = [this.element, this.dock].some(part => part.contains(document.activeElement))
    for (const [interaction, panel] of this.#panels) {
      if (interaction.isActive) continue
      panel.voicemail?.close()
      interaction.scriptCard?.onContactEnded(this.lateScripts)
      panel.element.remove()
      panel.docked.remove()
      this.#panels.delete(interaction)
    }
    const added = interactions.filter(interaction => !this.#panels.has(interaction))
    for (const interaction of added) {
      const panel = new Panel(this.workspace, interaction)
      this.#panels.set(interaction, panel)
      this.element.prepend(panel.element)
      this.dock.append(panel.docked)
    }
    this.element.hidden = !interactions.length
    // The selected panel is last, so that it can take the focus from a panel that has just been hidden.
    for (const [interaction, panel] of this.#panels) if (interaction !== selected) panel.render()
    if (selected) this.#panels.get(selected)?.render()

    const focused = document.activeElement
    const isFocusLost = focused === document.body || !focused?.checkVisibility() || focused.matches(':disabled')
    const offer = added.find(({isOffered}) => isOffered)
    // An offer does not interrupt an agent who is typing or using a dialog.
    const isFocusFree =
      (isFocusLost || focused?.matches('button,summary,.pane')) && !document.querySelector('dialog[open]')
    if (offer && isFocusFree) this.#focus(offer, '[data-key=Enter]')
    else if (hadFocus && isFocusLost && selected) this.#focus(selected, '.call__name')
    this.#trackLayout()
  }

  /** @param {import('./interaction.js').Interaction} interaction @param {string} selector */
  #focus(interaction, selector) {
    const target = /** @type {HTMLElement | null | undefined} */ (
      this.#panels.get(interaction)?.element.querySelector(selector)
    )
    target?.focus()
  }

  #trackLayout() {
    const visible = [...this.#panels.values()].filter(({element}) => !element.hidden)
    const layout = visible
      .map(({interaction: {key, isOffered, contact}, element}) =>
        [key, isOffered, contact.state === 'wrap-up', contact.consults.map(isTalking), topOf(element)].join(),
      )
      .join()
    // No control has moved if the column was empty.
    if (this.#layout && layout !== this.#layout) {
      this.#movedAt = performance.now()
      this.#wasExpected =
        this.#movedAt - this.workspace.actedAt < EXPECTED_MS &&
        visible.length === 1 &&
        !visible[0].interaction.isOffered
    }
    this.#layout = layout
  }

  /** Keys and screen readers, whose clicks have no `detail`, activate a control wherever it is. @param {MouseEvent} event */
  #rejectMisaimedClick(event) {
    const isControl = /** @type {Element} */ (event.target).closest('button,label')
    if (!isControl || !event.detail || performance.now() - this.#movedAt > REACTION_MS) return
    const isDoubleClick = event.detail > 1
    if (this.#wasExpected && !isDoubleClick) return
    event.preventDefault()
    event.stopPropagation()
    if (!isDoubleClick) toast(t('agent-layout-changed'), {tone: 'warn'})
  }
}
