/** The dialog that names an interaction's customer, and links them to a customer whom the agent chooses. */

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast, toastError} from '../../../components/toast.js'
import {button, loadingState} from '../../../components/widgets.js'
import {change, describeError, get} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {formatDateTime, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {hasRole, store} from '../../../core/store.js'
import {addressOf, channelName, customerName, isAddressClaimed} from '../model.js'
import {linkCandidates} from './link-candidates.js'

/** @typedef {import('../interaction.js').Interaction} Interaction */

/** @param {object} action */
const act = action => change('POST', '/v1/conversations/actions', action)

/** @param {Interaction} interaction @param {string} contact The contact during which the link was made. */
async function unlink(interaction, contact) {
  await act({action: 'unlink', contact})
  await interaction.loadScreenPop()
}

/**
 * @param {Interaction} interaction
 * @param {{contact: string, ids: string[], agent: string}} link
 * @param {() => void} onRemoved
 */
function linkRow(interaction, {contact, ids, agent}, onRemoved) {
  const canUnlink = agent === store.state.user?.person || hasRole('supervisor', 'admin')
  const onclick = () =>
    unlink(interaction, contact).then(() => {
      row.remove()
      onRemoved()
    }, toastError)
  const row = h(
    'div',
    {class: 'row'},
    h('bdi', {class: 'grow'}, ids.join(' ↔ ')),
    canUnlink
      ? button(t('agent-unlink'), {small: true, onclick})
      : h('small', null, t('agent-linked-by', {agent, contact})),
  )
  return row
}

/** @param {import('./link-candidates.js').LinkCandidate} candidate */
function candidateChoice({id, name, latest}) {
  const address = customerName({
    channel: '',
    attributes: id.startsWith('web-') ? {inbox: 'chat', customer: id} : {from: id},
  })
  const detail = latest
    ? joinParts([name ? address : '', channelName(latest.channel), formatDateTime(latest.arrived_at)])
    : t('agent-identify-new')
  return h(
    'label',
    {class: 'choice', key: id},
    h('input', {type: 'radio', name: 'customer', value: id}),
    h('span', {class: 'lines'}, h('bdi', null, name || address), h('small', null, detail)),
  )
}

/** The search for a customer to link. Each search is audited, so it runs on request and not while the agent types. */
class CustomerPicker {
  #results = h('div', {class: 'stack', 'aria-live': 'polite'})
  /** The text whose results are shown or loading. */
  #searched = ''
  #field = field({
    label: t('agent-identify-link'),
    name: 'search',
    maxlength: 128,
    autocomplete: 'off',
    hint: t('agent-identify-hint'),
    oninput: () => {
      this.#searched = ''
      patch(this.#results)
    },
    onkeydown: (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== 'Enter' || event.isComposing || !this.text) return
      event.preventDefault()
      this.search()
    },
  })
  element = h(
    'div',
    {class: 'stack'},
    this.#field,
    h('div', null, button(t('agent-search-submit'), {icon: 'search', onclick: () => this.search()})),
    this.#results,
  )

  /** @param {Interaction} interaction */
  constructor(interaction) {
    this.interaction = interaction
  }

  get text() {
    return this.#field.querySelector('input')?.value.trim() ?? ''
  }

  /** Offers the customers that match the text, with none selected. */
  async search() {
    const {text} = this
    if (!text || text === this.#searched) return
    this.#searched = text
    patch(this.#results, loadingState())
    try {
      const {contacts, more, incomplete} = await get('/seat/contacts', {customer: text}, {slow: true})
      if (text !== this.#searched) return
      const {contact, screenPop} = this.interaction
      const own = [
        contact.attributes.customer ?? addressOf(contact),
        ...(screenPop?.links ?? []).flatMap(({ids}) => ids),
      ]
      const choices = linkCandidates(text, contacts, own).map(candidateChoice)
      const notes = [
        !choices.length && t('agent-identify-unknown'),
        more && t('agent-search-more'),
        incomplete && t('agent-records-incomplete'),
      ]
      patch(
        this.#results,
        choices.length > 0 &&
          h('div', {class: 'choices', role: 'radiogroup', 'aria-label': t('agent-identify-matches')}, choices),
        notes.map(note => note && h('p', {class: 'muted'}, note)),
      )
    } catch (error) {
      if (text !== this.#searched) return
      this.#searched = ''
      patch(this.#results, h('p', {class: 'field__error'}, describeError(error)))
    }
  }
}

/** @param {Interaction} interaction */
export function identifyCustomer(interaction) {
  const {contact, attributes} = interaction.contact
  const picker = new CustomerPicker(interaction)
  const links = interaction.screenPop?.links ?? []
  const hasLink = h('p', {class: 'muted'}, t('agent-identify-has-link'))
  return openDialog({
    title: t('agent-identify'),
    subtitle: customerName(interaction.contact),
    body: [
      field({label: t('agent-identify-name'), name: 'name', value: attributes.name, maxlength: 100}),
      links.some(link => link.contact === contact) ? hasLink : !isAddressClaimed(interaction.contact) && picker.element,
      links.map(link =>
        linkRow(interaction, link, () => link.contact === contact && hasLink.replaceWith(picker.element)),
      ),
    ],
    submitLabel: t('agent-identify-save'),
    async onSubmit(form) {
      const [name, customer] = ['name', 'customer'].map(key => String(new FormData(form).get(key) ?? '').trim())
      if (picker.text && !customer) {
        await picker.search()
        throw new FieldError('search', t('agent-identify-choose'))
      }
      if (name && name !== interaction.contact.attributes.name) await act({action: 'name', contact, name})
      if (!customer) return
      await act({action: 'link', contact, customer})
      const action = {label: t('agent-unlink'), run: () => unlink(interaction, contact).catch(toastError)}
      toast(t('agent-linked'), {detail: customer, action})
      await interaction.loadScreenPop()
    },
  })
}
