/** The keypad, which sends DTMF tones to the other party of a call. */
import {toast} from '../../components/toast.js'
import {h, setText} from '../../core/dom.js'
import {isolate} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {DtmfSender} from './dtmf.js'
import {codeOf, reportFailure} from './errors.js'
import {customerName} from './model.js'

const KEYS = ['1', '2ABC', '3DEF', '4GHI', '5JKL', '6MNO', '7PQRS', '8TUV', '9WXYZ', '*', '0', '#']

export class Keypad {
  /** @param {import('./workspace.js').Workspace} workspace @param {import('./interaction.js').Interaction} interaction */
  constructor(workspace, interaction) {
    this.workspace = workspace
    this.interaction = interaction
    this.sender = new DtmfSender((digits, id) => this.#recipient().send('send-dtmf', {digits, id}))
    const attributes = {
      class: 'input keypad__display num',
      'aria-label': t('agent-keypad-digits'),
      inputmode: 'none',
      autocomplete: 'off',
    }
    this.display = /** @type {HTMLInputElement} */ (h('input', attributes))
    // A tone cannot be taken back, so the field accepts no edits.
    this.display.addEventListener('beforeinput', event => {
      event.preventDefault()
      this.#press(event.data ?? '')
    })
    this.display.addEventListener('keydown', ({key}) => {
      if (key !== 'Escape') return
      interaction.isKeypadOpen = false
      workspace.invalidate()
    })
    this.recipient = h('small')
    const keys = KEYS.map(key =>
      h(
        'button',
        {type: 'button', tabindex: -1, onclick: () => this.#press(key[0])},
        key[0],
        h('small', {'aria-hidden': 'true'}, key.slice(1)),
      ),
    )
    this.element = h(
      'div',
      {class: 'card keypad-card', role: 'group', 'aria-label': t('agent-keypad'), hidden: true},
      h('div', {class: 'card__head'}, h('h3', null, t('agent-keypad'))),
      h('div', {class: 'card__body'}, this.display, h('div', {class: 'keypad'}, ...keys), this.recipient),
    )
  }

  /** During a consultation with an external number, the agent hears that party and not the customer. */
  #recipient() {
    const {interaction} = this
    const isConsulted = (/** @type {typeof interaction} */ {contact}) =>
      contact.consult_of === interaction.contact.contact && contact.state === 'connected'
    return this.workspace.interactions.find(isConsulted) ?? interaction
  }

  /** @param {string} text */
  async #press(text) {
    const sent = this.sender.press(text)
    this.display.focus()
    this.#showDigits()
    await sent.catch(error =>
      codeOf(error) === 'no-connector' ? toast(t('agent-keypad-not-sent'), {tone: 'bad'}) : reportFailure(error),
    )
    this.#showDigits()
  }

  #showDigits() {
    this.display.value = this.sender.entered
    this.display.scrollLeft = this.display.scrollWidth
  }

  /** @param {boolean} isOpen */
  render(isOpen) {
    const isOpening = isOpen && this.element.hidden
    this.element.hidden = !isOpen
    setText(this.recipient, t('agent-keypad-recipient', {party: isolate(customerName(this.#recipient().contact))}))
    if (isOpening) this.display.focus()
  }
}
