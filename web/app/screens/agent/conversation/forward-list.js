/** The mails that a forward includes, each with a preview. */
import {attachmentsOf} from '../../../components/transcript-original.js'
import {h, icon} from '../../../core/dom.js'
import {formatDateTime, isolate, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {forwardableMails, mailKey, omittedMailCount} from './envelope.js'

const EXCERPT_LENGTH = 80

/** The mails whose preview is open, which a render must not close. @type {WeakSet<object>} */
const expanded = new WeakSet()

/** @param {import('./state.js').ConversationState} state */
export function forwardList(state) {
  const mails = forwardableMails(state.transcript)
  const selected = state.envelope?.forwarded ?? []
  const items = mails.toReversed().map(mail => {
    const key = mailKey(mail)
    const {from, reply_to, sender_name, to = [], cc = [], attachments} = mail
    const [sender, time] = [from ?? reply_to ?? sender_name ?? '', formatDateTime(mail.at)]
    const checked = selected.includes(key)
    const toggle = () =>
      state.editEnvelope({forwarded: checked ? selected.filter(it => it !== key) : [...selected, key]})
    const files = attachments.map(({name}) => isolate(name)).join(', ')
    const headers = Object.entries({subject: mail.subject, to: to.join(', '), cc: cc.join(', ')})
    const ontoggle = (/** @type {ToggleEvent} */ {newState}) =>
      newState === 'open' ? expanded.add(mail) : expanded.delete(mail)
    return h(
      'li',
      {key},
      h('input', {
        type: 'checkbox',
        'aria-label': t('conversation-forward-mail', {sender, time}),
        checked,
        onchange: toggle,
      }),
      h(
        'details',
        {open: expanded.has(mail), ontoggle},
        h(
          'summary',
          {class: 'truncate'},
          icon('chevron-right', 'icon--sm'),
          joinParts([isolate(sender), time, files, isolate(mail.text.slice(0, EXCERPT_LENGTH))]),
        ),
        headers.map(
          ([name, value]) => value && h('p', {class: 'muted'}, `${t(`transcript-header-${name}`)}: ${isolate(value)}`),
        ),
        h('blockquote', {dir: 'auto'}, mail.text),
        mail.truncated && h('p', {class: 'muted'}, t('conversation-forward-shortened')),
        h('div', {class: 'row row--wrap'}, attachmentsOf(mail)),
      ),
    )
  })
  // The list scrolls, so an unselected mail may be out of sight.
  const count = omittedMailCount(state.transcript, selected)
  const warning = count > 0 && t('conversation-forward-omitted', {count})
  return h(
    'fieldset',
    {class: 'composer__forward'},
    h('legend', null, h('small', null, t('conversation-forward-mails')), h('small', {role: 'status'}, warning)),
    h('ul', null, items),
  )
}
