// The cluster's nodes, what the cluster survives, and the command that adds a site.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {badge, banner, button, card} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {poll} from '../../../core/live.js'
import {hasRole} from '../../../core/store.js'
import {suggestId} from '../config/model.js'
import {showSecret} from '../secret.js'
import {callout, inputValue} from '../section.js'

/** @typedef {import('../../../api-types.js').ClusterNode} ClusterNode */
/** @typedef {{nodes: ClusterNode[], tolerance: string, critical_sites: string[], is_local: boolean}} Cluster */

const POLL_INTERVAL_MS = 1000

/** @param {Cluster} cluster */
export const describeTolerance = ({tolerance, critical_sites: sites}) =>
  t(`setup-tolerance-${tolerance}`, {sites: sites.join(', ')})

/** @param {Cluster} cluster @param {boolean} witness @param {AbortSignal} signal */
async function addSite({nodes, is_local: isLocal}, witness, signal) {
  const title = t(witness ? 'setup-add-witness' : 'setup-add-site')
  /** @type {import('../../../api-types.js').JoinCommand | undefined} */
  let created
  await openDialog({
    title,
    body: h(
      'div',
      {class: 'stack'},
      h('p', null, t(witness ? 'setup-witness-help' : 'setup-site-help')),
      isLocal && callout(t('setup-nodes-local'), 'warn'),
      field({label: t('setup-site-name'), name: 'site', required: true, maxlength: 40, autocomplete: 'off'}),
    ),
    submitLabel: t('setup-create-command'),
    async onSubmit(form) {
      const site = suggestId(inputValue(form, 'site'))
      if (!site) throw new FieldError('site', t('field-invalid'))
      if (nodes.some(node => node.site === site)) throw new FieldError('site', t('setup-site-taken'))
      created = await change('POST', '/v1/admin/join-tokens', {site, witness, reason: title})
    },
    signal,
  })
  if (!created) return
  const usage = [created.host && t('setup-join-dns', {host: created.host}), t('setup-join-usage')]
    .filter(Boolean)
    .join(' ')
  await showSecret({title, label: t('setup-command'), secret: created.command, usage})
}

/** @param {ClusterNode} node */
const row = ({id, site, address, is_witness: isWitness, state}) =>
  h(
    'li',
    {key: id, class: 'setup-row'},
    h('span', {class: 'glyph is-neutral'}, icon(isWitness ? 'shield' : 'site')),
    h(
      'div',
      {class: 'lines'},
      h('b', null, site),
      h('small', null, joinParts([isWitness && t('setup-witness'), address])),
    ),
    badge(t(`setup-node-${state}`), state === 'ready' ? 'good' : state === 'unreachable' ? 'bad' : 'warn', {dot: true}),
  )

/** @param {HTMLElement} panel @param {AbortSignal} signal */
export async function showNodes(panel, signal) {
  async function refresh() {
    /** @type {Cluster} */
    const cluster = await get('/v1/admin/nodes')
    const actions = hasRole('admin') && [
      button(t('setup-add-witness'), {onclick: () => addSite(cluster, true, signal)}),
      button(t('setup-add-site'), {icon: 'plus', kind: 'primary', onclick: () => addSite(cluster, false, signal)}),
    ]
    patch(
      panel,
      banner({tone: cluster.tolerance === 'any-site' ? 'good' : 'warn', title: describeTolerance(cluster)}),
      card(
        {title: t('setup-nodes'), actions, class: 'admin-card config-card'},
        h('ul', {class: 'setup-list'}, cluster.nodes.map(row)),
      ),
      location.protocol !== 'https:' && callout(t('setup-web-local')),
    )
    return cluster
  }
  await refresh()
  poll(refresh, POLL_INTERVAL_MS, signal)
}
