/** The dialog that names an interaction's customer, and links them to a known customer. */

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast, toastError} from '../../../components/toast.js'
import {button} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {hasRole, store} from '../../../core/store.js'
import {customerName, isAddressClaimed} from '../model.js'

/** @typedef {import('../interaction.js').Interaction} Interaction */

/** @param {object} action */
const act = action => change('POST', '/v1/conversations/actions', action)

/** @param {Interaction} interaction @param {{contact: string, ids: string[], agent: string}} link */
function linkRow(interaction, {contact, ids, agent}) {
  async function unlink() {
    await act({action: 'unlink', contact})
    row.remove()
    await interaction.loadScreenPop()
  }
  const canUnlink = agent === store.state.user?.person || hasRole('supervisor', 'admin')
  const row = h(
    'div',
    {class: 'row'},
    h('bdi', {class: 'grow'}, ids.join(' ↔ ')),
    canUnlink
      ? button(t('agent-unlink'), {small: true, onclick: () => unlink().catch(toastError)})
      : h('small', null, t('agent-linked-by', {agent, contact})),
  )
  return row
}

/** @param {Interaction} interaction */
export function identifyCustomer(interaction) {
  const {contact, attributes} = interaction.contact
  /** An id without contacts, about which the agent has been warned. */
  let unknownId = ''
  return openDialog({
    title: t('agent-identify'),
    subtitle: customerName(interaction.contact),
    body: [
      field({label: t('agent-identify-name'), name: 'name', value: attributes.name, maxlength: 100}),
      !isAddressClaimed(interaction.contact) &&
        field({label: t('agent-identify-link'), name: 'customer', maxlength: 128, hint: t('agent-identify-hint')}),
      interaction.screenPop?.links?.map(link => linkRow(interaction, link)),
    ],
    submitLabel: t('agent-identify-save'),
    async onSubmit(form) {
      const [name, customer] = ['name', 'customer'].map(key => String(new FormData(form).get(key) ?? '').trim())
      if (
        customer &&
        customer !== unknownId &&
        !(await get('/seat/contacts', {customer}, {slow: true})).contacts.length
      ) {
        unknownId = customer
        throw new FieldError('customer', t('agent-identify-unknown'))
      }
      if (name && name !== interaction.contact.attributes.name) await act({action: 'name', contact, name})
      if (!customer) return
      await act({action: 'link', contact, customer})
      toast(t('agent-linked'), {detail: customer})
      await interaction.loadScreenPop()
    },
  })
}
