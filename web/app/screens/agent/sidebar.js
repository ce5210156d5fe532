/** The left pane: the agent's interactions, queues and figures. */

import {button} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h, icon, patch} from '../../core/dom.js'
import {formatDuration, formatMeanDuration, formatNumber, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {stateTimer} from './call-card.js'
import {lazy} from './lazy.js'
import {channelIcon, contactStatus, customerName, kindName} from './model.js'
import {bind} from './shortcuts.js'
import {refreshEvery} from './timer.js'

/**
 * @typedef {{id: string, name: string, waiting: number, longest_wait_ms: number | null, needs_you: boolean, target_ms: number, urgent_wait_ms: number | null, channels?: string[]}} OwnQueue
 * @typedef {{handled: number, average_ms: number | null, breaks_ms: number, csat: number | null}} Figures
 */

const QUEUES_INTERVAL_MS = 10_000
const DAY_INTERVAL_MS = 60_000
const QUEUES_MAX = 6
/** A wait of this many service-level thresholds is critical, as on the dashboard. */
const CRITICAL_THRESHOLDS = 3

/** @type {Record<string, (figures: Figures) => string>} */
const FIGURES = {
  handled: ({handled}) => formatNumber(handled),
  aht: ({average_ms}) => formatMeanDuration(average_ms),
  breaks: ({breaks_ms}) => formatNumber(Math.round(breaks_ms / 60_000)),
  csat: ({csat}) => formatNumber(csat),
}

/** @param {OwnQueue} queue */
function queueRow(queue) {
  const {id, name, waiting, longest_wait_ms: longest, needs_you: isUnserved} = queue
  const thresholds = (queue.urgent_wait_ms ?? longest ?? 0) / queue.target_ms
  const tone =
    isUnserved || thresholds >= CRITICAL_THRESHOLDS
      ? 'toned is-bad'
      : thresholds > 1
        ? 'toned is-warn'
        : !waiting && 'muted'
  return h(
    'tr',
    {key: id},
    h('th', {scope: 'row', class: 'truncate', title: name}, h('bdi', null, name)),
    h('td', {class: ['num', tone]}, formatNumber(waiting)),
    h('td', {class: ['num', tone]}, formatDuration(longest)),
  )
}

export class Sidebar {
  element = h('section', {class: 'pane pane--queue', 'aria-label': t('agent-interactions'), tabindex: 0})
  /** @type {{own: Figures, team: Figures | null, incomplete: boolean} | undefined} */
  #day
  /** @type {string | undefined} */
  #status
  #answered = 0

  /** @param {import('./workspace.js').Workspace} workspace @param {AbortSignal} signal */
  constructor(workspace, signal) {
    this.workspace = workspace
    const readQueues = async () => {
      workspace.ownQueues = (await get('/seat/queues')).queues
      workspace.invalidate()
    }
    const readDay = async () => {
      this.#day = await get('/seat/day')
      workspace.invalidate()
    }
    this.refreshQueues = refreshEvery(readQueues, QUEUES_INTERVAL_MS, signal)
    this.refreshDay = refreshEvery(readDay, DAY_INTERVAL_MS, signal)
  }

  render() {
    const {interactions, session} = this.workspace
    const status = session.state?.presence.state ?? session.over
    const answered = interactions.filter(({isOffered}) => !isOffered).length
    const hasNewStatus = status !== this.#status
    if (hasNewStatus || answered > this.#answered) this.refreshQueues()
    if (hasNewStatus || answered < this.#answered) this.refreshDay()
    this.#status = status
    this.#answered = answered
    patch(
      this.element,
      h(
        'div',
        {key: 'head', class: 'card__head'},
        h('h2', null, t('agent-interactions')),
        h('span', {class: 'count'}, formatNumber(interactions.length)),
        interactions.length > 1 && h('kbd', {class: 'push hide-sm', 'aria-hidden': 'true'}, 'Alt ↑ ↓'),
      ),
      interactions.length
        ? h('ul', {key: 'list', class: 'interactions'}, ...interactions.map(interaction => this.#item(interaction)))
        : h('p', {key: 'none', class: 'pane__note muted'}, t('agent-no-interactions')),
      this.#inboxButton(),
      h('div', {key: 'figures', class: 'pane__figures'}, this.#queueTable(), this.#figures()),
    )
  }

  /** @param {import('./interaction.js').Interaction} interaction */
  #item(interaction) {
    const {workspace} = this
    const {contact} = interaction
    const {label, tone} = contactStatus(contact, interaction.isPreview)
    const kind = kindName(contact)
    const conversation =
      contact.state === 'connected' || interaction.conversation?.unreadCount ? interaction.conversation : undefined
    const waiting = conversation?.waitingTime()
    const current = workspace.selected === interaction ? 'true' : null
    return h(
      'li',
      {key: interaction.key},
      h(
        'button',
        {type: 'button', class: 'interaction', 'aria-current': current, onclick: () => workspace.select(interaction)},
        h('span', {class: 'glyph is-neutral'}, icon(channelIcon(contact))),
        h(
          'span',
          {class: 'lines grow'},
          h(
            'span',
            {class: 'row row--baseline'},
            h('b', {class: 'truncate'}, h('bdi', null, customerName(contact))),
            h('small', {class: 'push', 'aria-hidden': 'true'}, stateTimer(workspace, interaction)),
          ),
          conversation?.preview() ?? h('span', {class: `toned is-${tone}`}, label),
          h(
            'small',
            {class: 'truncate'},
            waiting ? [`${kind} · `, waiting] : joinParts([kind, workspace.name('queues', contact.queue)]),
          ),
        ),
      ),
    )
  }

  #inboxButton() {
    const {workspace} = this
    const isWritten = (/** @type {string} */ channel) => ['chat', 'email', 'message'].includes(channel)
    if (!workspace.ownQueues.some(({channels}) => channels?.some(isWritten))) return null
    const open = async () => (await lazy.conversation()).openInbox(workspace)
    return h(
      'div',
      {key: 'inbox', class: 'pane__inbox'},
      button(t('agent-inbox'), {icon: 'mail', ...bind('I'), ...workspace.trigger('inbox', open)}),
    )
  }

  #queueTable() {
    const queues = this.workspace.ownQueues
    if (!queues.length) return null
    const hidden = queues.length - QUEUES_MAX
    const column = (/** @type {string} */ label) => h('th', {scope: 'col'}, h('small', null, label))
    return h(
      'div',
      {key: 'queues', class: 'pane__section'},
      h(
        'table',
        {class: 'my-queues'},
        h(
          'thead',
          null,
          h(
            'tr',
            null,
            h('th', {scope: 'col'}, h('h3', null, t('agent-my-queues'))),
            column(t('agent-in-queue')),
            column(t('agent-longest')),
          ),
        ),
        h('tbody', null, ...queues.slice(0, QUEUES_MAX).map(queueRow)),
      ),
      hidden > 0 && h('small', null, t('agent-more-queues', {count: hidden})),
    )
  }

  #figures() {
    if (!this.#day) return null
    const {own, team, incomplete} = this.#day
    const figures = Object.entries(FIGURES).map(([name, format]) =>
      h(
        'div',
        null,
        h('dt', null, t(`agent-figure-${name}`)),
        h(
          'dd',
          {class: 'num'},
          h('b', null, format(own)),
          team &&
            format(team) !== formatNumber(null) &&
            h('small', null, t('agent-team-figure', {value: format(team)})),
        ),
      ),
    )
    return h(
      'div',
      {key: 'day', class: 'pane__section'},
      h('h3', null, t('agent-my-day')),
      h('dl', {class: 'my-day'}, ...figures),
      incomplete && h('small', null, t('agent-figures-incomplete')),
    )
  }
}
