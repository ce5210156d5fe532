/** An agent's details, today's states and the supervisor's actions. */
import {stateTimeline, timelineAxis} from '../../../charts/state-timeline.js'
import {openDrawer} from '../../../components/dialog.js'
import {toastError} from '../../../components/toast.js'
import {avatar, button, emptyState} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {formatDuration, formatNumber, formatRecent, formatTime, isolate, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {monitorButtons} from '../actions/agent-buttons.js'
import {changeAgentState} from '../actions/agent-state.js'
import {moveAgent, returnAgent} from '../actions/move-agent.js'
import {findAgent, personName, queueName, servedQueues, siteName, timeInState} from '../centre.js'
import {canManageAgent, canMoveAgent} from '../scope.js'
import {agentBadge, factList, urlOf} from '../shared.js'
import {StateHistories, timelineNotice, toSpans, withContactTime} from './state-history.js'

/** @typedef {import('../centre.js').Centre} Centre @typedef {import('../centre.js').Agent} Agent */

const STATES_LISTED_MAX = 100

/** @param {Centre} centre @param {string[]} queues */
const queueNames = (centre, queues) => [...new Set(queues)].map(queue => isolate(queueName(centre, queue))).join(', ')

/** @param {Centre} centre @param {Agent} agent */
function agentFacts(centre, agent) {
  const {moved, handled} = agent
  const time = h('span', {class: 'num'}, formatDuration(timeInState(centre, agent)))
  const contactsUrl = urlOf('/contacts', {agent: agent.agent})
  return factList([
    [t('dashboard-status'), h('span', {class: 'row'}, agentBadge(centre, agent), agent.state !== 'offline' && time)],
    [t('dashboard-set-by'), agent.set_by && personName(centre, agent.set_by)],
    [
      t('dashboard-handling'),
      queueNames(
        centre,
        agent.contacts.map(({queue}) => queue),
      ),
    ],
    [t('dashboard-filter-team'), agent.teams.join(', ')],
    [t('dashboard-filter-site'), siteName(centre, agent.site ?? agent.home_site)],
    [t('dashboard-queues'), queueNames(centre, servedQueues(agent)) || '–'],
    [t('dashboard-moved-until'), moved?.until && formatRecent(Date.parse(moved.until))],
    [t('dashboard-usual-queues'), moved && queueNames(centre, agent.queues)],
    [
      t('dashboard-handled-today'),
      handled !== null && h('a', {class: 'text-link', href: contactsUrl}, formatNumber(handled)),
    ],
  ])
}

/** @param {Centre} centre @param {StateHistories} histories @param {string} agent */
function stateSection(centre, histories, agent) {
  const records = histories.get(agent)
  const spans = toSpans(centre, records ?? [])
  const axis = {from: spans[0]?.from ?? 0, to: centre.time, formatTime}
  const items = spans
    .slice(-STATES_LISTED_MAX)
    .reverse()
    .map(({from, to, label, tone, setBy}) =>
      h(
        'li',
        null,
        h('i', {class: `dot is-${tone}`}),
        h('span', {class: 'grow'}, joinParts([label, setBy && personName(centre, setBy)])),
        h('small', {class: 'num'}, formatTime(from)),
        h('span', {class: 'num state-length'}, formatDuration(Math.max(0, to - from))),
      ),
    )
  const status = histories.statusOf(agent)
  const notice = status !== 'loaded' && timelineNotice(status)
  const content = spans.length
    ? [
        h(
          'div',
          {class: 'lines'},
          notice || stateTimeline({...axis, spans: withContactTime(spans, histories.occupancies.get(agent))}),
          timelineAxis(axis),
        ),
        h('ul', {class: 'list'}, ...items),
      ]
    : [h('p', {class: 'muted'}, records ? t('dashboard-not-signed-in-today') : notice)]
  const report = h(
    'a',
    {class: 'link push', href: urlOf('/reports', {subject: 'states', time: 'today', agent})},
    t('dashboard-state-report'),
  )
  return h(
    'section',
    {class: 'stack'},
    h('div', {class: 'row'}, h('h3', null, t('dashboard-states-today')), report),
    ...content,
  )
}

/** @param {import('../index.js').ActionContext} context @param {Agent} agent */
function actions(context, agent) {
  if (!canMoveAgent(context.user, agent)) return []
  const [small, canManage] = [true, canManageAgent(context.user, agent)]
  return [
    canManage &&
      agent.state !== 'offline' &&
      button(t('dashboard-change-status'), {key: 'status', small, onclick: () => changeAgentState(context, agent)}),
    button(t('dashboard-move-to-queues'), {
      key: 'move',
      small,
      onclick: () => moveAgent(context, agent.agent).catch(toastError),
    }),
    agent.moved &&
      button(t('dashboard-end-move'), {
        key: 'return',
        small,
        onclick: () => returnAgent(context, agent.agent).catch(toastError),
      }),
    monitorButtons(context, agent),
    canManage &&
      agent.state === 'writing' &&
      button(t('dashboard-read-along'), {key: 'read', small, href: urlOf('/messages', {agent: agent.agent})}),
  ]
}

/** @param {import('../drawer-route.js').DrawerContext} context @param {string} id */
export function openAgentDrawer(context, id) {
  const {live, signal, onClose} = context
  const [body, buttons] = [h('div', {class: 'stack agent-details'}), h('div', {class: 'row row--wrap agent-actions'})]
  const name = personName(live.current, id)
  openDrawer({title: name, subtitle: id, lead: avatar(name, {large: true}), body: [buttons, body], onClose, signal})
  const histories = new StateHistories(render, signal)

  function render() {
    const centre = live.current
    const agent = findAgent(centre, id)
    patch(buttons, ...(agent ? actions(context, agent) : []))
    if (!agent) return patch(body, emptyState({icon: 'agents', title: t('dashboard-agent-not-found')}))
    histories.want([agent])
    patch(body, agentFacts(centre, agent), stateSection(centre, histories, id))
  }
  live.watch(render, signal)
}
