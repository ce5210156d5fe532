// The top bar's link to the latest change in the audit log.

import {get} from '../../../core/api.js'
import {h, setText} from '../../../core/dom.js'
import {formatRecent} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'

/** Enough entries to look past rejected commands and the nodes' own. */
const ENTRIES = 30

/** @param {AbortSignal} signal */
export function lastChangeLink(signal) {
  const link = h('a', {class: 'hide-sm admin-last-change', href: '/admin/audit?kind=change&period=all', hidden: true})
  async function refresh() {
    // The open section reports an outage or a lack of permission.
    /** @type {import('./entries.js').AuditPage | null} */
    const page = await get('/v1/admin/audit', {category: 'change', limit: ENTRIES}, {slow: true}).catch(() => null)
    const entry = page?.entries.find(entry => !entry.rejection && !entry.principal.startsWith('node-'))
    link.hidden = !entry
    if (entry) setText(link, t('admin-last-change', {time: formatRecent(entry.at), user: entry.principal}))
  }
  // Every change on this screen ends with a dialog closing.
  document.addEventListener('close', refresh, {capture: true, signal})
  refresh()
  return link
}
