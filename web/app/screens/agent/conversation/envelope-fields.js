/** The head of the reply box: the kind of message, and an e-mail's recipients and subject. */

import {segmented} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'

/** @type {('to' | 'cc' | 'subject')[]} */
const FIELDS = ['to', 'cc', 'subject']

export class EnvelopeFields {
  #modes = h('div')
  #inputs = FIELDS.map(name => h('input', {name, autocomplete: 'off', maxlength: name === 'subject' ? 300 : 3000}))
  #fields = h(
    'div',
    {class: 'composer__envelope'},
    FIELDS.map((name, index) =>
      h('label', null, h('small', null, t(`transcript-header-${name}`)), this.#inputs[index]),
    ),
  )
  element = h('div', {class: 'composer__head'}, this.#modes, this.#fields)

  /**
   * @param {import('./state.js').ConversationState} state
   * @param {(envelope: import('../../../core/drafts.js').Envelope | undefined) => void} onChange
   * @param {HTMLElement} text The field for the message's text.
   */
  constructor(state, onChange, text) {
    this.state = state
    this.#fields.oninput = () => {
      const [to, cc, subject] = this.#inputs.map(({value}) => value)
      onChange({mode: state.mode, to, cc, subject})
    }
    this.select = (/** @type {string} */ mode) => {
      onChange(state.proposedEnvelope(mode))
      this.render()
      ;(mode === 'forward' ? this.#inputs[0] : text).focus()
    }
  }

  render() {
    const {envelope, mode, status} = this.state
    const modes = status.has_envelope ? ['reply', 'reply-all', 'forward', 'note'] : ['reply', 'note']
    const options = modes.map(value => ({value, label: t(`conversation-mode-${value}`)}))
    patch(this.#modes, segmented(t('conversation-kind'), options, mode, this.select))
    this.#fields.hidden = !envelope || mode === 'note'
    this.#inputs.forEach((input, index) => {
      const value = envelope?.[FIELDS[index]] ?? ''
      if (input.value !== value) input.value = value
    })
  }
}
