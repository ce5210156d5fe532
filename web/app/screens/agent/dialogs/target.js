/**
 * The dialog that transfers a contact or starts a consultation. Results arrive late, and the typed text decides: a list
 * that belongs to earlier text cannot be used, and Enter waits for the current one.
 */
import {remember} from '../../../../kept.js'
import {called, namesOf} from '../../../../names.js'
import {openDialog} from '../../../components/dialog.js'
import {searchBox} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h, icon, patch, setText} from '../../../core/dom.js'
import {formatDuration, formatPhone, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {customerName, isCall, parseNumber} from '../model.js'
import {queuesAccepting} from './queue-options.js'
import {matchTarget} from './target-match.js'

/**
 * @typedef {import('./target-match.js').Option & {group: 'number' | 'queues' | 'flows' | 'agents', detail: string, tone: string}} Option
 * @typedef {{
 *   queues: {id: string, name: string, waiting: number, open: boolean, longest_wait_ms: number | null, channels?: string[]}[],
 *   colleagues: {id: string, name: string, ready: boolean, site: string}[],
 *   flows?: {id: string, name: string}[],
 * }} Targets
 * @typedef {import('../model.js').Contact} Contact
 */

const DEBOUNCE_MS = 150
/** A list that changed within this time is not the one that the agent aimed at. */
const REACTION_MS = 500
/** After this time, an agent who pressed Enter has turned to something else. */
const ENTER_VALID_MS = 3_000
const ICONS = {number: 'phone', queues: 'contacts', flows: 'flow', agents: 'headset'}

/** Returns the options for `text`: a number, queues, colleagues and flows. @param {string} text @param {Contact} contact @param {boolean} hasFlows */
async function loadOptions(text, contact, hasFlows) {
  /** @type {Targets | null} */
  const found = await get('/seat/targets', {filter: text}).catch(() => null)
  const {queues = [], colleagues = [], flows = []} = found ?? {}
  await namesOf('sites', [...new Set(colleagues.map(({site}) => site))])
  const number = isCall(contact) && parseNumber(text)
  /** @type {Option[]} */
  const options = number
    ? [{group: 'number', to: {number}, name: formatPhone(number), detail: t('agent-target-external'), tone: 'neutral'}]
    : []
  for (const {id, name, waiting, open, longest_wait_ms: longest} of queuesAccepting(queues, contact.channel)) {
    const backlog = joinParts([
      t('agent-target-waiting', {count: waiting}),
      longest === null ? '' : formatDuration(longest),
    ])
    options.push({
      group: 'queues',
      to: {queue: id},
      name,
      detail: open ? backlog : t('agent-target-closed'),
      tone: open ? 'accent' : 'neutral',
    })
  }
  for (const {id, name, ready, site} of colleagues) {
    const detail = joinParts([ready ? t('agent-available') : t('agent-target-busy'), called('sites', site)])
    options.push({group: 'agents', to: {agent: id}, name, detail, tone: ready ? 'good' : 'neutral'})
  }
  for (const {id, name} of hasFlows ? flows : []) {
    const isVoicemail = id.startsWith('voicemail:')
    options.push({
      group: 'flows',
      to: {flow: id},
      name: isVoicemail ? t('agent-target-voicemail', {name}) : name,
      detail: isVoicemail ? '' : t('agent-target-returns'),
      tone: 'teal',
    })
  }
  return {options, hasFailed: !found}
}

class TargetPicker {
  /** @type {import('../model.js').Target | undefined} */
  chosen
  #box = searchBox({
    label: t('agent-target-search'),
    autocomplete: 'off',
    maxlength: 64,
    autofocus: true,
    'data-typed': '',
  })
  #input = /** @type {HTMLInputElement} */ (this.#box.querySelector('input'))
  #status = h('small', {class: 'targets__status', role: 'status'})
  #list = h('div', {class: 'targets__list'})
  element = h('div', {class: 'targets'}, this.#box, this.#status, this.#list)
  /** @type {Option[]} */
  #options = []
  #changedAt = -Infinity
  /** When Enter was pressed for a list that had not arrived. @type {number | undefined} */
  #enteredAt
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #debounce

  /** @param {Contact} contact @param {boolean} hasFlows */
  constructor(contact, hasFlows) {
    this.hasFlows = hasFlows
    this.contact = contact
    this.#input.oninput = () => {
      this.#list.inert = true
      this.#enteredAt = undefined
      setText(this.#status, '')
      clearTimeout(this.#debounce)
      this.#debounce = setTimeout(() => this.#load(), DEBOUNCE_MS)
    }
    this.element.onkeydown = event => this.#onKey(event)
    this.#list.inert = true
    this.#load()
  }

  get #text() {
    return this.#input.value.trim()
  }

  get #wasSeen() {
    return performance.now() - this.#changedAt >= REACTION_MS
  }

  async #load() {
    clearTimeout(this.#debounce)
    const text = this.#text
    const {options, hasFailed} = await loadOptions(text, this.contact, this.hasFlows)
    if (text !== this.#text) return
    const targets = (/** @type {Option[]} */ list) => JSON.stringify(list.map(({to}) => to))
    if (targets(options) !== targets(this.#options)) this.#changedAt = performance.now()
    this.#options = options
    const rows = options.flatMap((option, index) => [
      option.group !== 'number' &&
        option.group !== options[index - 1]?.group &&
        h('h3', {key: option.group, class: 'label'}, t(`agent-target-${option.group}`)),
      this.#row(option),
    ])
    patch(this.#list, ...rows)
    this.#list.inert = false
    setText(this.#status, hasFailed ? t('agent-target-failed') : options.length ? '' : t('agent-target-none'))
    const enteredAt = this.#enteredAt
    this.#enteredAt = undefined
    if (enteredAt === undefined || !options.length) return
    if (performance.now() - enteredAt < ENTER_VALID_MS) this.#chooseTyped(false)
    else setText(this.#status, t('agent-target-slow'))
  }

  /** @param {Option} option */
  #row({group, to, name, detail, tone}) {
    const onclick = (/** @type {MouseEvent} */ event) => {
      if (this.#list.inert) setText(this.#status, t('agent-target-searching'))
      // Only a pointer takes whatever has moved under it.
      else if (event.detail > 0 && !this.#wasSeen) setText(this.#status, t('agent-target-changed'))
      else this.#choose(to)
    }
    return h(
      'button',
      {key: JSON.stringify(to), type: 'button', class: 'target', onclick},
      h('span', {class: `glyph is-${tone}`}, icon(ICONS[group])),
      h('bdi', {class: 'grow'}, name),
      h('small', null, detail),
    )
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key]
    if (step) {
      event.preventDefault()
      const stops = [this.#input, ...this.#list.querySelectorAll('button')]
      stops[stops.indexOf(/** @type {HTMLButtonElement} */ (document.activeElement)) + step]?.focus()
    }
    // Enter also confirms a word in an input method editor.
    if (event.key !== 'Enter' || event.isComposing || event.target !== this.#input) return
    event.preventDefault()
    if (!this.#list.inert) return this.#chooseTyped(this.#wasSeen)
    this.#enteredAt = performance.now()
    setText(this.#status, t('agent-target-searching'))
    this.#load()
  }

  /** @param {boolean} wasSeen */
  #chooseTyped(wasSeen) {
    const match = matchTarget(this.#options, this.#text, wasSeen)
    if (typeof match === 'string') setText(this.#status, t(`agent-target-${match}`))
    else this.#choose(match.to)
  }

  /** @param {import('../model.js').Target} to */
  #choose(to) {
    const dialog = this.element.closest('dialog')
    if (!dialog?.open) return
    this.chosen = to
    dialog.close()
  }
}

/** @param {import('../interaction.js').Interaction} interaction @param {'consult' | 'transfer'} purpose */
export async function chooseTarget(interaction, purpose) {
  const {state, attributes} = interaction.contact
  const isInFlow = state === 'held' && attributes.transfer_flow && !attributes.transfer_result
  const picker = new TargetPicker(
    interaction.contact,
    purpose === 'transfer' && isCall(interaction.contact) && !isInFlow,
  )
  await openDialog({
    title: t(`agent-${purpose}`),
    subtitle: customerName(interaction.contact),
    body: picker.element,
    cancelLabel: t('action-cancel'),
  })
  const to = picker.chosen
  if (!to) return
  if (to.flow) return interaction.send('transfer', {to})
  if (purpose === 'transfer') return interaction.sendAfterNotes('transfer', {to})
  const consult = crypto.randomUUID()
  // The session names the colleague only when their phone rings.
  remember(interaction.contact, {asked: {...interaction.saved.asked, [consult]: to}})
  return interaction.send('consult', {consult, to})
}
