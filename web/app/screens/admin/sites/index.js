// The Sites screen: the cluster's nodes, the sites' maintenance, and the failure matrix.

import {errorState, tabs} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {showMaintenance} from './drain.js'
import {showNodes} from './nodes.js'
import {showResilience} from './resilience.js'

/** @param {import('../section.js').SectionContext} context */
export function mount({page, signal, onLocation}) {
  const bar = h('div', null)
  page.append(bar)
  /** @type {AbortController | undefined} */
  let open
  signal.addEventListener('abort', () => open?.abort())

  /** @param {string | undefined} tab */
  function show(tab) {
    const [isResilience, isMaintenance] = [tab === 'resilience', tab === 'maintenance']
    open?.abort()
    open = new AbortController()
    const items = [
      {label: t('setup-nodes'), href: '/admin/sites', current: !isResilience && !isMaintenance},
      {label: t('drain-title'), href: '/admin/sites/maintenance', current: isMaintenance},
      {label: t('resilience-title'), href: '/admin/sites/resilience', current: isResilience},
    ]
    patch(bar, tabs(t('nav-sites'), items))
    const panel = h('div', {class: ['stack', isResilience && 'resilience-panel']})
    page.append(panel)
    open.signal.addEventListener('abort', () => panel.remove())
    const showTab = isResilience ? showResilience : isMaintenance ? showMaintenance : showNodes
    showTab(panel, open.signal).catch(error => panel.replaceChildren(errorState(error, () => show(tab))))
  }
  onLocation(({segments}) => show(segments[0]))
}
