/** The right pane: the selected interaction's customer and their earlier contacts. */
import {avatar, badge, button} from '../../components/widgets.js'
import {h, icon} from '../../core/dom.js'
import {formatDuration, formatNumber, formatPhone, formatRecent, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {keyHint} from '../../core/shortcuts.js'
import {isAutomatic, setAutomatic} from './crm-window.js'
import {lazy} from './lazy.js'
import {
  addressOf,
  channelIcon,
  channelName,
  customerName,
  isAddressClaimed,
  isCall,
  isUnverified,
  isVoicemail,
  listedAttributes,
  outcomeName,
  routingReason,
} from './model.js'
import {bind} from './shortcuts.js'

/**
 * @typedef {import('./workspace.js').Workspace} Workspace
 * @typedef {import('./interaction.js').Interaction} Interaction
 */

/** Opens the customer search. @param {Workspace} workspace @param {string} [text] */
export const openSearch = (workspace, text) =>
  workspace.perform('search', async () => (await lazy.search()).openSearch(workspace, text))

/** Describes who handled a closed contact, or how long it waited. @param {Workspace} workspace @param {import('./model.js').PastContact} past */
export function pastDetails(workspace, {channel, queue, agent, outcome, waited_ms}) {
  const handler = agent === workspace.agent ? t('agent-you') : agent && workspace.name('agents', agent)
  const wait = outcome !== 'handled' && !agent ? t('agent-waited', {time: formatDuration(waited_ms)}) : ''
  return joinParts([channelName(channel), workspace.name('queues', queue), handler ?? '', wait])
}

/** @param {Workspace} workspace @param {string} contact @param {string} subtitle */
export function transcriptLink(workspace, contact, subtitle) {
  const open = async () => (await lazy.conversation()).openTranscript(contact, subtitle)
  return h(
    'button',
    {type: 'button', class: 'link', ...workspace.trigger(`transcript ${contact}`, open)},
    t('agent-show-transcript'),
  )
}

/** @param {Workspace} workspace @param {string} contact @param {string} subtitle */
function voicemailLink(workspace, contact, subtitle) {
  const open = async () => (await lazy.conversation()).openVoicemail(contact, subtitle)
  return h(
    'button',
    {type: 'button', class: 'link', ...workspace.trigger(`voicemail ${contact}`, open)},
    t('voicemail-play'),
  )
}

/** @param {Workspace} workspace @param {import('./model.js').PastContact} past */
const historyItem = (workspace, past) =>
  h(
    'li',
    null,
    h('span', {class: 'glyph is-neutral'}, icon(channelIcon(past), 'icon--sm')),
    h(
      'div',
      {class: 'lines grow'},
      h(
        'span',
        {class: 'row row--baseline'},
        h('b', null, h('bdi', null, outcomeName(past, workspace.choices.dispositions))),
        h('small', {class: 'push when'}, formatRecent(past.arrived_at)),
      ),
      past.notes && h('p', {class: 'note', dir: 'auto'}, past.notes),
      h('small', null, pastDetails(workspace, past)),
      past.contact && past.voicemail && voicemailLink(workspace, past.contact, pastDetails(workspace, past)),
      past.contact && Boolean(past.messages) && transcriptLink(workspace, past.contact, pastDetails(workspace, past)),
    ),
  )

/** @param {Workspace} workspace @param {Interaction} interaction */
function history(workspace, {screenPop, hasScreenPopFailed, contact}) {
  if (!screenPop) return [h('p', {class: 'muted'}, hasScreenPopFailed ? t('agent-history-failed') : t('agent-loading'))]
  const {past, more, incomplete} = screenPop
  const customer = contact.attributes.customer || addressOf(contact)
  const showAll = {type: 'button', class: 'link', onclick: () => openSearch(workspace, customer)}
  return [
    past.length
      ? h('ol', {class: 'timeline'}, ...past.map(item => historyItem(workspace, item)))
      : h('p', {class: 'muted'}, t('agent-history-empty')),
    more > 0 && h(customer ? 'button' : 'small', customer ? showAll : null, t('agent-history-more', {count: more})),
    incomplete && h('small', null, t('agent-records-incomplete')),
  ]
}

/** @param {Workspace} workspace @param {Interaction} interaction */
function crmControls(workspace, {crm}) {
  if (!crm.page) return []
  const onclick = (/** @type {MouseEvent} */ event) => {
    // These keys request a tab.
    if (event.ctrlKey || event.metaKey || event.shiftKey) return
    event.preventDefault()
    crm.open()
  }
  const onchange = (/** @type {Event} */ {target}) => {
    setAutomatic(/** @type {HTMLInputElement} */ (target).checked)
    workspace.invalidate()
  }
  const link = {class: 'btn', href: crm.page.url, target: '_blank', rel: 'noopener noreferrer', onclick, ...bind('O')}
  return [
    h('a', link, t('agent-open-crm'), icon('external', 'icon--sm'), keyHint('Alt+O')),
    !crm.isFramed &&
      h(
        'label',
        {class: 'row'},
        h('input', {type: 'checkbox', checked: isAutomatic(crm.page), onchange}),
        h('small', null, t('agent-crm-automatic')),
      ),
  ]
}

/** @param {Workspace} workspace @param {Interaction} interaction */
function doNotCallButton(workspace, interaction) {
  const {contact, key} = interaction
  if (contact.consult_of || !/^\+\d{7,15}$/.test(addressOf(contact))) return null
  const confirm = async () => (await lazy.doNotCall()).confirmDoNotCall(interaction)
  return button(t('agent-do-not-call'), {icon: 'ban', ...workspace.trigger(`do-not-call ${key}`, confirm)})
}

/** Builds the pane's children. @param {Workspace} workspace @param {Interaction} interaction */
export function customerPane(workspace, interaction) {
  const {contact, screenPop} = interaction
  const {name} = contact.attributes
  const address = addressOf(contact)
  const addressLabel =
    isCall(contact) || isVoicemail(contact)
      ? t('agent-phone')
      : contact.channel === 'email'
        ? t('agent-channel-email')
        : t('agent-address')
  const facts = [...(address ? [[addressLabel, formatPhone(address)]] : []), ...listedAttributes(contact)]
  const count = screenPop ? screenPop.past.length + screenPop.more : 0
  const badges = [
    (isUnverified(contact) || isAddressClaimed(contact)) && badge(t('agent-unverified'), 'bad'),
    count > 0 && badge(t('agent-repeat-contact'), 'warn'),
    screenPop?.links && badge(t('agent-linked'), 'accent'),
  ].filter(Boolean)
  const consulted = workspace.session.state?.conversations?.find(status => status.contact === contact.consult_of)
  const reason = !interaction.isOffered && routingReason(screenPop?.why ?? '', contact.channel)
  return [
    h(
      'div',
      {key: `customer ${interaction.key}`, class: 'pane__section pane__section--first'},
      h(
        'div',
        {class: 'row customer'},
        name
          ? avatar(name, {large: true})
          : h('span', {class: 'glyph glyph--lg is-neutral'}, icon(channelIcon(contact))),
        h(
          'div',
          {class: 'lines grow'},
          h('b', {class: 'customer__name'}, h('bdi', null, customerName(contact))),
          reason && h('small', null, reason),
        ),
      ),
      badges.length > 0 && h('div', {class: 'row row--wrap'}, ...badges),
      facts.length > 0 &&
        h(
          'dl',
          {class: 'facts'},
          ...facts.flatMap(([label, value]) => [h('dt', null, label), h('dd', null, h('bdi', null, value))]),
        ),
      consulted && transcriptLink(workspace, consulted.contact, customerName(contact)),
      ...crmControls(workspace, interaction),
      interaction.isLive &&
        !contact.consult_of &&
        h(
          'button',
          {
            type: 'button',
            class: 'link',
            ...workspace.trigger('identify', async () => (await lazy.identify()).identifyCustomer(interaction)),
          },
          t('agent-identify'),
        ),
      doNotCallButton(workspace, interaction),
    ),
    h(
      'div',
      {key: `history ${interaction.key}`, class: 'pane__section'},
      h(
        'div',
        {class: 'row'},
        h('h2', null, t('agent-history')),
        count > 0 && h('span', {class: 'count'}, formatNumber(count)),
      ),
      isAddressClaimed(contact)
        ? h('p', {class: 'callout is-warn'}, icon('alert'), t('agent-address-claimed'))
        : history(workspace, interaction),
    ),
  ]
}
