/** What keeps offers from the agent, apart from their status and workload. */
import {isolate} from '../../core/format.js'
import {hasMessage, t} from '../../core/i18n.js'
import {store} from '../../core/store.js'

/** @typedef {import('./workspace.js').Workspace} Workspace */

/**
 * Returns the block that the gateway reports, unless the page has been without a gateway for longer than a failover.
 * @param {Workspace} workspace
 * @returns {import('./model.js').OfferBlock | null}
 */
export function offerBlock({session}) {
  if (session.lost && store.state.connection === 'offline') return {cause: 'disconnected', site: null, total: true}
  return session.state?.availability?.block ?? null
}

/** Explains the current block and its remedy, or returns ''. @param {Workspace} workspace */
export function describeBlock(workspace) {
  const block = offerBlock(workspace)
  if (!block || !hasMessage(`agent-block-${block.cause}`)) return ''
  const site = block.site ? workspace.name('sites', block.site) || block.site : ''
  return t(`agent-block-${block.cause}`, {site: isolate(site)})
}
