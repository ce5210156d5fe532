/** Groups and labels the states of agents. */
import {hasMessage, nameOf, t} from '../../core/i18n.js'

/**
 * @typedef {{
 *   state: string, site?: string | null, host?: string | null, reason?: string | null, reason_kind?: string | null,
 *   offer_block?: {cause: string, total: boolean} | null,
 * }} Activity
 * @typedef {{id: string, name: string, names?: Record<string, string>}} ReasonCode
 */

/** Each group with its tone, in display order. */
const TONES = /** @type {const} */ ({
  'on-contact': 'accent',
  'wrap-up': 'violet',
  available: 'good',
  break: 'warn',
  'not-ready': 'neutral',
  missed: 'bad',
  unreachable: 'bad',
  'out-of-service': 'neutral',
  offline: 'neutral',
})

/** @typedef {keyof typeof TONES} AgentGroup */

export const AGENT_GROUPS = /** @type {AgentGroup[]} */ (Object.keys(TONES))
/** The groups that are listed even when they are empty. */
export const MAIN_GROUPS = ['on-contact', 'wrap-up', 'available', 'break']

const CONTACT_STATES = ['talking', 'writing', 'connecting', 'ringing', 'on-hold']
const AUTOMATIC_REASONS = ['phone-off', 'other-call', 'logged-in']

/**
 * Returns an agent's group. A ready agent gets no contacts while blocked, or connected through a site that is out of
 * service.
 * @param {Activity} agent
 * @param {{site: string, state: string}[]} [sites]
 * @returns {AgentGroup}
 */
export function agentGroup({state, site, host, reason_kind: kind, offer_block: block}, sites = []) {
  if (CONTACT_STATES.includes(state)) return 'on-contact'
  if (state === 'wrap-up' || state === 'unreachable' || state === 'offline') return state
  if (state === 'ready') {
    const isOut = block?.total || sites.some(other => other.site === (host ?? site) && other.state !== 'active')
    return isOut ? 'out-of-service' : 'available'
  }
  if (kind === 'rona') return 'missed'
  return kind === 'said' || kind === 'supervisor' ? 'break' : 'not-ready'
}

/** @param {AgentGroup} group */
export const groupStatus = group => ({group, tone: TONES[group], label: t(`status-agent-${group}`)})

/**
 * Returns an agent's group and tone, with the most specific label: the activity, or a break's reason.
 * @param {Activity} agent
 * @param {{sites?: {site: string, state: string}[], reasons?: ReasonCode[]}} centre
 */
export function agentStatus(agent, {sites, reasons = []}) {
  const status = groupStatus(agentGroup(agent, sites))
  if (status.group === 'on-contact') return {...status, label: t(`status-activity-${agent.state}`)}
  const cause = agent.state === 'ready' && agent.offer_block?.cause
  if (cause && hasMessage(`status-block-${cause}`))
    return {...status, tone: TONES.break, label: t(`status-block-${cause}`)}
  if (status.group === 'break' && agent.reason) {
    const code = reasons.find(({id}) => id === agent.reason)
    return {...status, label: code ? nameOf(code) : agent.reason}
  }
  const isExplained = status.group === 'not-ready' && AUTOMATIC_REASONS.includes(agent.reason_kind ?? '')
  return isExplained ? {...status, label: t(`status-reason-${agent.reason_kind}`)} : status
}
