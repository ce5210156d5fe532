// The sites' service states, and the dialogs that drain a site and return it to service.

import {field} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {badge, button, card} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {poll} from '../../../core/live.js'
import {hasRole} from '../../../core/store.js'

/**
 * @typedef {{site: string, name: string, state: string}} Site
 * @typedef {{sessions: number, has_other_host: boolean, desk_phones: number, queues_without_phones: string[]}} Maintenance
 * @typedef {{
 *   revision: number, keeps_quorum: boolean, agents: number, unstaffed_queues: string[], maintenance: Maintenance | null,
 * }} DrainPlan Without `maintenance`, every drain takes the site's agents off duty.
 */

const POLL_INTERVAL_MS = 1000

/** @param {Site} site @param {string} action */
const pathOf = ({site}, action) => `/v1/admin/sites/${encodeURIComponent(site)}/${action}`

/** Lists the effects of a drain. @param {DrainPlan} plan @param {boolean} isOffDuty */
export function describeDrain({maintenance, agents, unstaffed_queues: unstaffed, keeps_quorum}, isOffDuty) {
  const moves = maintenance?.has_other_host ? maintenance : undefined
  const withoutPhones = moves?.queues_without_phones ?? []
  return [
    (isOffDuty || !maintenance) && t('drain-off-duty', {count: agents}),
    maintenance && (moves ? t('drain-sessions-move', {count: moves.sessions}) : t('drain-sessions-stay')),
    moves?.desk_phones && t('drain-desk-phones', {count: moves.desk_phones}),
    withoutPhones.length && t('drain-no-phones', {queues: withoutPhones.join(', ')}),
    (isOffDuty || !moves) && unstaffed.length && t('drain-no-agents', {queues: unstaffed.join(', ')}),
    !keeps_quorum && t('drain-no-quorum'),
    t('drain-ends'),
  ].filter(line => typeof line === 'string')
}

/** @param {Site} site @param {AbortSignal} signal */
function drain(site, signal) {
  const options = [
    {value: 'maintenance', label: t('drain-mode-maintenance')},
    {value: 'off-duty', label: t('drain-mode-off-duty')},
  ]
  /** The request that the latest plan describes. */
  let request = {}
  return confirmPlan({
    title: t('drain-start-title', {site: isolate(site.name)}),
    fields: field({label: t('drain-mode'), name: 'mode', type: 'select', options}),
    async plan(form) {
      /** @type {DrainPlan} */
      const plan = await get(pathOf(site, 'drain-plan'))
      const isOffDuty = new FormData(form).get('mode') === 'off-duty'
      request = {revision: plan.revision, off_duty: isOffDuty && Boolean(plan.maintenance)}
      return describeDrain(plan, isOffDuty).map(line => h('p', null, line))
    },
    apply: ({reason}) => change('POST', pathOf(site, 'drain'), {...request, reason}),
    submitLabel: t('drain-start'),
    reasonRequired: true,
    done: t('drain-started'),
    signal,
  })
}

/** @param {Site} site @param {AbortSignal} signal */
const returnToService = (site, signal) =>
  confirmPlan({
    title: t('drain-return-title', {site: isolate(site.name)}),
    plan: () => t('drain-return-plan'),
    apply: ({reason}) => change('POST', pathOf(site, 'return'), {reason}),
    submitLabel: t('drain-return'),
    reasonRequired: true,
    done: t('drain-returned'),
    signal,
  })

/** @param {Site} site @param {AbortSignal} signal */
function row(site, signal) {
  const {state} = site
  const tone = state === 'active' ? 'good' : state === 'lost' ? 'bad' : 'warn'
  const actions = hasRole('operator') && [
    ['active', 'suspect', 'returning'].includes(state) &&
      button(t('drain-start'), {key: 'drain', small: true, onclick: () => drain(site, signal)}),
    ['returning', 'draining', 'drained'].includes(state) &&
      button(t('drain-return'), {key: 'return', small: true, onclick: () => returnToService(site, signal)}),
  ]
  return h(
    'li',
    {key: site.site, class: 'setup-row'},
    h('span', {class: 'glyph is-neutral'}, icon('site')),
    h('div', {class: 'lines'}, h('b', null, site.name), h('small', null, site.site)),
    h('div', {class: 'row setup-row__actions'}, badge(t(`drain-state-${state}`), tone, {dot: true}), actions),
  )
}

/** @param {HTMLElement} panel @param {AbortSignal} signal */
export async function showMaintenance(panel, signal) {
  async function refresh() {
    /** @type {{sites: Site[]}} */
    const response = await get('/v1/sites', {limit: 1000})
    const rows = response.sites.map(site => row(site, signal))
    patch(panel, card({title: t('drain-title'), class: 'admin-card config-card'}, h('ul', {class: 'setup-list'}, rows)))
    return response
  }
  await refresh()
  poll(refresh, POLL_INTERVAL_MS, signal)
}
