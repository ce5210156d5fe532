/** The head of the reply box: the kind of message, an e-mail's recipients and subject, and the mails to forward. */

import {button, segmented} from '../../../components/widgets.js'
import {h, icon, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {isRecipient} from './envelope.js'
import {forwardList} from './forward-list.js'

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
  #forwarded = h('div')
  #warning = h('div', {role: 'status'})
  element = h('div', {class: 'composer__head'}, this.#modes, this.#fields, this.#warning, this.#forwarded)

  /** @param {import('./state.js').ConversationState} state @param {HTMLElement} text The field for the message's text. */
  constructor(state, text) {
    this.state = state
    this.#inputs.forEach((input, index) => {
      const name = FIELDS[index]
      input.oninput = () =>
        state.editEnvelope({[name]: input.value, ...(name !== 'subject' && {hasTypedRecipients: true})})
    })
    const focus = (/** @type {string} */ mode) => {
      this.render()
      ;(mode === 'forward' ? this.#inputs[0] : text).focus()
    }
    this.select = (/** @type {string} */ mode) => {
      state.selectMode(mode)
      focus(mode)
    }
    /** Answers or forwards the mail `key`, or else writes to the customer. @type {(mode: string, key?: string) => void} */
    this.choose = (mode, key) => {
      state.chooseMail(mode, key)
      focus(mode)
    }
  }

  /** Builds the warning of a reply that does not reach the customer. */
  #sideWarning() {
    const {envelope, mode, hasThread, customerAddress} = this.state
    if (!envelope?.to || !hasThread || !mode.startsWith('reply')) return null
    if (!customerAddress || isRecipient(envelope, customerAddress)) return null
    return h(
      'p',
      {class: 'callout is-warn composer__warning'},
      icon('alert'),
      h('span', {class: 'grow'}, t('conversation-not-to-customer')),
      button(t('conversation-write-to-customer'), {small: true, onclick: () => this.choose('reply')}),
    )
  }

  render() {
    const {envelope, mode, status} = this.state
    const modes = status.has_envelope ? ['reply', 'reply-all', 'forward', 'note'] : ['reply', 'note']
    const options = modes.map(value => ({value, label: t(`conversation-mode-${value}`)}))
    patch(this.#modes, segmented(t('conversation-kind'), options, mode, this.select))
    patch(this.#forwarded, mode === 'forward' && forwardList(this.state))
    patch(this.#warning, this.#sideWarning())
    this.#fields.hidden = !envelope || mode === 'note'
    this.#inputs.forEach((input, index) => {
      const value = envelope?.[FIELDS[index]] ?? ''
      if (input.value !== value) input.value = value
    })
  }
}
