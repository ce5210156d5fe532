/** The head of an interaction: the customer, the state, the call controls and any consultations. */
import {badge, button} from '../../components/widgets.js'
import {h, icon} from '../../core/dom.js'
import {formatDuration, formatPhone, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {describeKeys, keyHint} from '../../core/shortcuts.js'
import {muteBadge, recordingStatus} from './call-state.js'
import {lazy} from './lazy.js'
import {
  addressOf,
  channelIcon,
  contactStatus,
  customerName,
  isCall,
  isTalking,
  isUnverified,
  isVoicemail,
  kindName,
  routingReason,
} from './model.js'
import {bind} from './shortcuts.js'
import {timer} from './timer.js'

/**
 * @typedef {import('./workspace.js').Workspace} Workspace
 * @typedef {import('./interaction.js').Interaction} Interaction
 * @typedef {{id: string, label: string, icon: string, key: string, run: () => unknown, enabled: boolean, active?: boolean}} Control
 */

/** Builds the timer of a contact's current state. @param {Workspace} workspace @param {Interaction} interaction @param {Record<string, string>} [attributes] */
export function stateTimer({session}, {contact, screenPop}, attributes) {
  if (contact.state === 'offered' || contact.state === 'wrap-up') return timer({until: contact.ends}, attributes)
  // A browser that did not see the answer derives its time from the wait.
  const answered = screenPop && Date.parse(contact.arrived_at) + screenPop.waited_ms - session.ahead
  return timer({since: contact.since ?? answered}, attributes)
}

/** @param {Interaction} interaction @param {'consult' | 'transfer'} purpose */
const chooseTarget = async (interaction, purpose) => (await lazy.target()).chooseTarget(interaction, purpose)

/** Lists the controls of a conversation. They keep their places from connecting to the end. @param {Interaction} interaction */
function controlsOf(interaction) {
  const {contact, isMuted: muted, conversation} = interaction
  const {state, channel} = contact
  const [enabled, isHeld] = [isTalking(contact), state === 'held']
  const isRecording = recordingStatus(contact, interaction.saved.isPaused).canPause
  const isCustomer = !contact.consult_of
  /** @type {(Control | false)[]} */
  const controls = [
    isCall(contact) && {
      id: 'mute',
      label: muted ? t('agent-unmute') : t('agent-mute'),
      icon: 'mic',
      key: 'M',
      run: () => interaction.setMuted(!muted),
      enabled,
      active: muted,
    },
    conversation !== undefined && {
      id: 'call',
      label: t('agent-call'),
      icon: 'phone',
      key: 'U',
      run: () => conversation.call(),
      enabled,
    },
    conversation !== undefined &&
      channel !== 'chat' && {
        id: 'park',
        label: t('agent-park'),
        icon: 'clock',
        key: 'L',
        run: () => conversation.park(),
        enabled,
      },
    !isVoicemail(contact) &&
      (!interaction.conversationStatus || isHeld) && {
        id: 'hold',
        label: isHeld ? t('agent-resume') : t('agent-hold'),
        icon: 'hold',
        key: 'H',
        run: () => interaction.send(isHeld ? 'retrieve' : 'hold'),
        enabled,
        active: isHeld,
      },
    isCall(contact) &&
      (isCustomer || channel === 'outgoing') && {
        id: 'keypad',
        label: t('agent-keypad'),
        icon: 'keypad',
        key: 'K',
        run: () => {
          interaction.isKeypadOpen = !interaction.isKeypadOpen
        },
        enabled,
        active: interaction.isKeypadOpen,
      },
    isCall(contact) &&
      isCustomer && {
        id: 'record',
        label: isRecording ? t('agent-pause-recording') : t('agent-record'),
        icon: isRecording ? 'record-pause' : 'record',
        key: 'V',
        run: () => interaction.record(!isRecording),
        enabled,
      },
    isCustomer && {
      id: 'consult',
      label: t('agent-consult'),
      icon: 'consult',
      key: 'C',
      run: () => chooseTarget(interaction, 'consult'),
      enabled,
    },
    isCustomer && {
      id: 'transfer',
      label: t('agent-transfer'),
      icon: 'transfer',
      key: 'T',
      run: () => chooseTarget(interaction, 'transfer'),
      enabled,
    },
    {
      id: 'end',
      label: t('agent-end-contact', {medium: isCall(contact) ? 'voice' : channel}),
      icon: isCall(contact) ? 'phone-end' : 'close',
      key: 'E',
      run: () => interaction.end(),
      enabled: enabled || channel === 'outgoing',
    },
  ]
  return controls.filter(control => control !== false)
}

/** @param {Workspace} workspace @param {Interaction} interaction */
function conversationControls(workspace, interaction) {
  const buttons = controlsOf(interaction).map(({id, label, icon: name, key, run, enabled, active}) =>
    h(
      'button',
      {
        key: id,
        type: 'button',
        class: ['control', id === 'end' && 'control--end', active && 'control--active'],
        'aria-expanded': id === 'keypad' ? String(active) : null,
        title: interaction.conversation && describeKeys(`Alt+${key}`),
        disabled: !enabled,
        ...bind(key),
        // By label, so that Resume works even if the response to Hold is still on its way.
        ...workspace.trigger(`${label} ${interaction.key}`, run),
      },
      icon(name),
      label,
      keyHint(`Alt+${key}`),
    ),
  )
  return h(
    'div',
    {key: 'controls', class: 'call__controls', role: 'group', 'aria-label': t('agent-controls')},
    ...buttons,
  )
}

/** @param {Workspace} workspace @param {Interaction} interaction */
function offerControls(workspace, interaction) {
  const {contact, key, isPreview} = interaction
  const decline = button(t(isPreview ? 'agent-preview-skip' : 'agent-decline'), {
    ...bind('N'),
    ...workspace.trigger(`decline ${key}`, () => interaction.send('decline')),
  })
  const accept = button(t(isPreview ? 'agent-preview-call' : 'agent-answer'), {
    kind: 'primary',
    icon: channelIcon(contact),
    ...bind('Enter'),
    ...workspace.trigger(`answer ${key}`, () => workspace.answer(interaction)),
  })
  accept.append(keyHint(workspace.answerKeys))
  decline.append(keyHint('Alt+N'))
  const consequence = isCall(contact) ? t('agent-offer-timeout-call') : t('agent-offer-timeout-other')
  return h(
    'div',
    {key: 'offer', class: 'call__offer'},
    accept,
    decline,
    contact.ends && !isPreview && h('small', null, consequence),
  )
}

/** @param {Workspace} workspace @param {Interaction} interaction @param {import('./model.js').Consult} consult */
function consultRow(workspace, interaction, consult) {
  const {contact: id, agent, in_conference: isConference} = consult
  // The agent holds the call to an external party as a contact of its own.
  const number = workspace.interactions.find(({contact}) => contact.contact === id)?.contact.attributes.to
  /** @type {import('./model.js').Target} */
  const to = number ? {number} : agent ? {agent} : (interaction.saved.asked?.[id] ?? {})
  const party = to.agent
    ? workspace.name('agents', to.agent)
    : to.queue
      ? workspace.name('queues', to.queue)
      : to.number && formatPhone(to.number)
  const stage = isConference
    ? 'conference'
    : !isTalking(consult)
      ? 'calling'
      : isCall(interaction.contact)
        ? 'talking'
        : 'writing'
  /** @param {string} name @param {string} key @param {() => unknown} run */
  const action = (name, key, run) => {
    const element = button(t(`agent-${name}`), {key: name, ...bind(key), ...workspace.trigger(`${name} ${id}`, run)})
    element.append(keyHint(`Alt+${key}`))
    return element
  }
  return h(
    'li',
    {key: id, class: 'consult'},
    h('span', {class: 'glyph is-accent'}, icon(isConference ? 'conference' : 'consult')),
    h(
      'span',
      {class: 'lines grow', role: 'status'},
      h('b', {dir: 'auto'}, party || t('agent-colleague')),
      h('small', null, t(`agent-consult-${stage}`)),
    ),
    h(
      'span',
      {class: 'row row--wrap'},
      isTalking(consult) &&
        !isConference &&
        !interaction.conversation &&
        action('conference', 'J', () => interaction.send('conference', {consult: id})),
      isTalking(consult) && action('complete-transfer', 'G', () => interaction.sendAfterNotes('transfer', {to})),
      action('end-consult', 'Q', () => interaction.send('end-consult', {consult: id})),
    ),
  )
}

/** @param {string} tone @param {string} name the icon @param {...(Node | string)} content */
const callout = (tone, name, ...content) =>
  h('p', {class: `callout is-${tone}`}, icon(name), h('span', {class: 'grow'}, ...content))

/** Shows the state of a transfer to a flow. @param {import('./model.js').Contact} contact */
function flowCallout({state, attributes: {transfer_flow: flow, transfer_result: result}}) {
  if (!flow || (flow.startsWith('voicemail:') && result !== 'unavailable')) return undefined
  if (!result && state === 'held') return callout('accent', 'flow', t('agent-flow-running', {flow}))
  if (result === 'unavailable') return callout('warn', 'alert', t('agent-flow-unavailable', {flow}))
  if (!result || result.startsWith('cancelled:')) return callout('warn', 'alert', t('agent-flow-interrupted', {flow}))
  return callout('neutral', 'flow', t('agent-flow-ended', {flow, step: result}))
}

/** Builds the badges of a call's recording and mute state. @param {Workspace} workspace @param {Interaction} interaction */
function stateBadges({session}, {contact, saved, isMuted, legs}) {
  if (!isTalking(contact)) return []
  // While the page is disconnected, the phone's keys may have resumed the recording.
  const known =
    session.lost && contact.confirmed ? {...contact, confirmed: {...contact.confirmed, recording: null}} : contact
  return [recordingStatus(known, saved.isPaused).badge, muteBadge(contact, isMuted, legs.length > 0)].map(
    state => state && badge(t(state.id), state.tone, {dot: state.id === 'agent-recording'}),
  )
}

/** Builds the children of an interaction's card. @param {Workspace} workspace @param {Interaction} interaction */
export function callCard(workspace, interaction) {
  const {contact, screenPop, isOffered} = interaction
  const {label, tone} = contactStatus(contact, interaction.isPreview)
  const waited = screenPop && screenPop.waited_ms >= 1_000 && contact.channel !== 'outgoing' ? screenPop.waited_ms : 0
  const {campaign, attempt, notes} = contact.attributes
  const details = joinParts([
    contact.attributes.name && addressOf(contact) && !interaction.conversationStatus
      ? formatPhone(addressOf(contact))
      : '',
    interaction.isCampaignCall ? t('agent-campaign-call', {campaign, attempt}) : kindName(contact),
    screenPop?.queue_name ?? workspace.name('queues', contact.queue),
    waited ? t('agent-waited', {time: formatDuration(waited)}) : '',
  ])
  const reason = routingReason(screenPop?.why ?? '', contact.channel)
  const callouts = [
    flowCallout(contact),
    isUnverified(contact) &&
      callout('warn', 'alert', h('b', null, t('agent-redial-title')), ' ', t('agent-redial-detail')),
    notes && callout('neutral', 'file', h('bdi', {class: 'note'}, notes)),
    isOffered && reason && callout('accent', 'info', reason),
    isOffered &&
      contact.notes &&
      callout('neutral', 'file', h('b', null, t('agent-notes-so-far')), ' ', h('bdi', {class: 'note'}, contact.notes)),
  ].filter(Boolean)
  return [
    h(
      'div',
      {key: 'head', class: 'call__head'},
      h('span', {class: `glyph glyph--lg is-${tone}`}, icon(channelIcon(contact))),
      h(
        'div',
        {class: 'lines call__title'},
        h('h2', {class: 'call__name', tabindex: -1}, h('bdi', null, customerName(contact))),
        h('span', {class: 'muted'}, details),
      ),
      h(
        'div',
        {class: 'row row--wrap call__state'},
        ...stateBadges(workspace, interaction),
        badge(label, tone),
        stateTimer(workspace, interaction, {class: 'call__timer num'}),
      ),
    ),
    isOffered
      ? offerControls(workspace, interaction)
      : contact.state !== 'wrap-up' && conversationControls(workspace, interaction),
    callouts.length > 0 && h('div', {key: 'callouts', class: 'call__callouts'}, ...callouts),
    contact.consults.length > 0 &&
      h('ul', {key: 'consults'}, ...contact.consults.map(consult => consultRow(workspace, interaction, consult))),
    workspace.phone.softphone?.audioStatus(interaction),
  ]
}
