// The form for a message that is answered by e-mail.

import {randomId} from './chat.js'
import {h} from './dom.js'
import {t} from './texts.js'

/** @import {Chat} from './chat.js' */

/** Within the server's 16 KiB in any script. */
export const TEXT_LENGTH_MAX = '5000'

/**
 * @param {Chat} chat
 * @param {(email: string) => void} onSent
 */
export function offlineForm(chat, onSent) {
  const name = h('input', {autocomplete: 'name', maxlength: '100'})
  const email = h('input', {type: 'email', autocomplete: 'email', maxlength: '128', required: ''})
  const text = h('textarea', {rows: '4', maxlength: TEXT_LENGTH_MAX, required: ''})
  const submit = h('button', {class: 'primary'}, t('send'))
  const element = h(
    'form',
    {},
    h('label', {}, t('name'), name),
    h('label', {}, t('email'), email),
    h('label', {}, t('message'), text),
    submit,
  )
  // Submitting the same content again is a retry.
  let id = randomId()
  /** The text of the waiting chat, which precedes the draft. */
  let question = ''
  element.hidden = true
  element.oninput = () => {
    id = randomId()
    chat.setDraft(question ? text.value.replace(question, '').trim() : text.value)
  }
  element.onsubmit = async event => {
    event.preventDefault()
    submit.textContent = t('sending')
    if (await chat.sendOffline({id, name: name.value, email: email.value, text: text.value})) {
      id = randomId()
      onSent(email.value)
    }
    submit.textContent = t('send')
  }
  /** Shows the form with what the visitor has already entered, or hides it. @param {boolean} isShown */
  function render(isShown) {
    const {details, draft} = chat.tab
    if (isShown && element.hidden) {
      name.value ||= details?.name ?? chat.context().name ?? ''
      email.value ||= details?.email ?? ''
      question = chat.questions.flatMap(({text}) => text || []).join('\n')
      text.value = `${question}\n${draft}`.trim()
    }
    if (!question && text.value !== draft) text.value = draft
    element.hidden = !isShown
  }
  return {element, name, render}
}
