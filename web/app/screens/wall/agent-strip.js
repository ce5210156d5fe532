/** The number of agents in each state, with those who have been in it longest. */
import {h} from '../../core/dom.js'
import {formatDuration, formatNumber} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {AGENT_GROUPS, agentGroup, groupStatus, MAIN_GROUPS} from '../dashboard/agent-status.js'
import {timeInState} from '../dashboard/centre.js'

/** @typedef {import('./feed.js').Feed} Feed */

const NAMED_MAX = 3

/** @param {Feed} feed @param {import('../dashboard/agent-status.js').AgentGroup} group */
function groupTile(feed, group) {
  const members = feed.agents
    .filter(agent => agentGroup(agent, feed.sites) === group)
    .map(agent => ({name: agent.name, elapsed: timeInState(feed, agent) ?? 0}))
  if (!members.length && !MAIN_GROUPS.includes(group)) return null
  const {label, tone} = groupStatus(group)
  const longest = members
    .sort((one, other) => other.elapsed - one.elapsed)
    .slice(0, NAMED_MAX)
    .map(({name, elapsed}) =>
      h('li', null, h('bdi', {class: 'truncate'}, name), h('span', {class: 'num'}, formatDuration(elapsed))),
    )
  return h(
    'div',
    {key: group, class: `wall-group is-${tone}`, 'data-group': group},
    h('h3', null, h('b', {class: 'num'}, formatNumber(members.length)), ' ', label),
    h('ol', null, longest),
  )
}

/** @param {Feed} feed */
export function agentStrip(feed) {
  const count = feed.agents.filter(({state}) => state !== 'offline').length
  const tiles = AGENT_GROUPS.map(group => group !== 'offline' && groupTile(feed, group))
  return h(
    'section',
    {key: 'agents', class: 'wall__agents'},
    h('h2', null, t('wall-agents', {count}), ' ', h('span', {class: 'muted'}, t('wall-longest-in-state'))),
    h('div', {class: 'wall__groups'}, tiles),
  )
}
