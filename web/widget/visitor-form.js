// The optional fields for a name and an e-mail address before a chat.

import {h} from './dom.js'
import {t} from './texts.js'

/** @import {Chat} from './chat.js' */

/** @param {Chat} chat */
export function visitorForm(chat) {
  const name = h('input', {autocomplete: 'name', maxlength: '100'})
  const email = h('input', {type: 'email', autocomplete: 'email', maxlength: '128'})
  const element = h(
    'form',
    {class: 'visitor'},
    h('label', {}, t('name'), name),
    h('label', {}, t('optionalEmail'), email),
  )
  element.oninput = () => {
    chat.tab.details = {...(name.value && {name: name.value}), email: email.value}
  }
  /** @param {boolean} isShown */
  function render(isShown) {
    element.hidden = !isShown
    if (element.matches(':focus-within')) return
    name.value = chat.tab.details?.name ?? ''
    email.value = chat.tab.details?.email ?? ''
  }
  return {element, render}
}
