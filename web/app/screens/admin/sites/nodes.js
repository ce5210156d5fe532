// The cluster's nodes, what the cluster survives, and each site's actions.

import {menu} from '../../../components/menu.js'
import {badge, banner, button, card} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {poll} from '../../../core/live.js'
import {hasRole} from '../../../core/store.js'
import {callout} from '../section.js'
import {addSite, changeAddress, removeSite, replaceMachine} from './lifecycle.js'

/** @typedef {import('../../../api-types.js').ClusterNode} ClusterNode */
/** @typedef {import('../../../api-types.js').ClusterNodes} Cluster */

const POLL_INTERVAL_MS = 1000

/** @param {Cluster} cluster */
export const describeTolerance = ({tolerance, critical_sites: sites}) =>
  t(`setup-tolerance-${tolerance}`, {sites: sites.join(', ')})

/** @param {Cluster} cluster @param {string} site @param {ClusterNode | undefined} node @param {AbortSignal} signal */
const siteMenu = (cluster, site, node, signal) =>
  menu({
    label: t('sites-actions', {site}),
    trigger: icon('more'),
    class: 'btn btn--sm btn--icon',
    items: () => [
      {label: t('sites-replace'), run: () => replaceMachine(cluster, site, node, signal)},
      node && {label: t('sites-change-address'), run: () => changeAddress(cluster, node, signal)},
      {label: t('sites-remove'), run: () => removeSite(site, signal)},
    ],
  })

/** @param {Cluster} cluster @param {string} site @param {ClusterNode | undefined} node @param {AbortSignal} signal */
function row(cluster, site, node, signal) {
  const state = node?.state
  const tone = state === 'ready' ? 'good' : state === 'unreachable' ? 'bad' : 'warn'
  return h(
    'li',
    {key: node?.id ?? `site:${site}`, class: 'setup-row'},
    h('span', {class: 'glyph is-neutral'}, icon(node?.is_witness ? 'shield' : 'site')),
    h(
      'div',
      {class: 'lines'},
      h('b', null, site),
      node && h('small', null, joinParts([node.is_witness && t('setup-witness'), node.address])),
    ),
    h(
      'div',
      {class: 'row'},
      badge(node ? t(`setup-node-${state}`) : t('sites-no-node'), tone, {dot: true}),
      hasRole('admin') && siteMenu(cluster, site, node, signal),
    ),
  )
}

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
        h(
          'ul',
          {class: 'setup-list'},
          cluster.nodes.map(node => row(cluster, node.site, node, signal)),
          cluster.sites_without_nodes.map(site => row(cluster, site, undefined, signal)),
        ),
      ),
      location.protocol !== 'https:' && callout(t('setup-web-local')),
    )
    return cluster
  }
  await refresh()
  poll(refresh, POLL_INTERVAL_MS, signal)
}
