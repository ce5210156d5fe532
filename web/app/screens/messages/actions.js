/** A supervisor's actions on conversations. Each dialog resolves to whether its action was committed. */

import {openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {toast} from '../../components/toast.js'
import {button} from '../../components/widgets.js'
import {change} from '../../core/api.js'
import {h} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {store} from '../../core/store.js'

/** @typedef {import('../reports/directory.js').Directory} Directory */

const wholeSenderField = () =>
  field({
    type: 'checkbox',
    name: 'whole_sender',
    label: t('inbox-block-whole-sender'),
    hint: t('inbox-block-whole-sender-hint'),
  })

/**
 * @param {string} name The end of the ids of the action's messages.
 * @param {Record<string, unknown>} action The request, which the dialog's fields complete.
 * @param {{subtitle?: string, fields?: Node}} [options]
 */
export const confirmAction = (name, action, {subtitle, fields} = {}) =>
  openDialog({
    title: t(`inbox-action-${name}`),
    subtitle,
    body: [h('p', null, t(`inbox-effect-${name}`)), fields, name === 'block' && wholeSenderField()],
    submitLabel: t(`inbox-action-${name}`),
    danger: ['close', 'block'].includes(name),
    async onSubmit(form) {
      const values = new FormData(form)
      await change('POST', '/v1/conversations/actions', {
        action: name,
        ...action,
        ...Object.fromEntries(values),
        ...(values.has('whole_sender') && {whole_sender: true}),
      })
      toast(t(`inbox-done-${name}`))
    },
  })

/** Builds the buttons for any number of conversations. @param {string[]} contacts @param {Directory} directory @param {() => void} [onDone] */
export function bulkButtons(contacts, directory, onDone) {
  const subtitle = t('inbox-selected', {count: contacts.length})
  const agentField = () =>
    field({
      label: t('reports-filter-agent'),
      name: 'agent',
      required: true,
      options: [{value: '', label: '–'}, ...directory.options('agent')],
    })
  return ['assign', 'close'].map(name =>
    button(t(`inbox-action-${name}`), {
      small: true,
      disabled: !contacts.length,
      onclick: () =>
        confirmAction(name, {contacts}, {subtitle, fields: name === 'assign' ? agentField() : undefined}).then(onDone),
    }),
  )
}

/** Builds the buttons for a live conversation. @param {string} contact @param {Directory} directory */
export function liveButtons(contact, directory) {
  const {agent, person} = store.state.user ?? {}
  const whisper = () =>
    confirmAction(
      'whisper',
      {contact},
      {fields: field({label: t('transcript-note'), name: 'text', type: 'textarea', required: true, maxlength: 4000})},
    )
  const takeOver = () => confirmAction('take-over', {action: 'assign', contacts: [contact], agent: person})
  return [
    button(t('inbox-action-whisper'), {small: true, onclick: whisper}),
    button(t('inbox-action-take-over'), {
      small: true,
      onclick: takeOver,
      disabled: !agent,
      title: agent ? null : t('inbox-needs-agent'),
    }),
    ...bulkButtons([contact], directory),
    button(t('inbox-action-block'), {small: true, onclick: () => confirmAction('block', {contact})}),
  ]
}
