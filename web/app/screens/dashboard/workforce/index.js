/** Workforce management: rebalancing, the staffing plan and what-if. */

import {tabs} from '../../../components/widgets.js'
import {h, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {mountRebalancing} from './rebalancing.js'
import {mountStaffingPlan} from './staffing-plan.js'
import {mountWhatIf} from './what-if.js'

/** @typedef {import('../index.js').ActionContext & {page: HTMLElement, query: URLSearchParams}} TabContext */

/** @type {Record<string, (context: TabContext) => void>} */
const TABS = {rebalancing: mountRebalancing, plan: mountStaffingPlan, 'what-if': mountWhatIf}

/** @param {import('../index.js').ViewContext} context */
export function mount({root, live, user, signal, onLocation}) {
  const subbar = h('div', {class: 'subbar'})
  /** @type {AbortController | undefined} */
  let controller
  signal.addEventListener('abort', () => controller?.abort())
  onLocation(({segments: [name = ''], query}) => {
    const current = Object.hasOwn(TABS, name) ? name : 'rebalancing'
    const links = Object.keys(TABS).map(id => ({
      label: t(`dashboard-tab-${id}`),
      href: `/floor/workforce/${id}`,
      current: id === current,
    }))
    patch(subbar, tabs(t('dashboard-view-workforce'), links))
    controller?.abort()
    controller = new AbortController()
    const page = h('div', {class: 'page'})
    if (subbar.nextSibling) subbar.nextSibling.replaceWith(page)
    else root.append(subbar, page)
    TABS[current]?.({page, query, live, user, signal: controller.signal})
  })
}
