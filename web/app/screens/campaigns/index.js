/** Outbound campaigns: the list, and the route to one campaign. */
import {errorState, loadingState} from '../../components/widgets.js'
import {get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {setTimeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {Directory} from '../reports/directory.js'
import {showCampaign} from './detail.js'
import {showList} from './list.js'

/**
 * @typedef {object} ViewContext
 * @property {HTMLElement} page
 * @property {HTMLElement} controls The view's part of the top bar.
 * @property {Directory} directory Queues and dispositions.
 * @property {AbortSignal} signal Aborted when the user leaves the view.
 */

async function loadDirectory() {
  const lists = [get('/v1/queues'), get('/seat/choices'), get('/v1/sites')]
  const [{queues}, {dispositions}, {time_zone}] = await Promise.all(lists)
  // The session lacks the zone just after a gateway starts, and a campaign's zone cannot be changed later.
  setTimeZone(time_zone)
  return new Directory({queues, dispositions, agents: [], sites: [], reasons: []})
}

/** @param {import('../../core/router.js').ScreenContext} context */
export function mount({root, toolbar, signal, onLocation, setTitle}) {
  /** @type {AbortController | undefined} */
  let controller
  signal.addEventListener('abort', () => controller?.abort())

  /** @param {string | undefined} id */
  async function show(id) {
    controller?.abort()
    controller = new AbortController()
    const [page, controls] = [h('div', {class: 'page', tabindex: 0}, loadingState()), h('div', {class: 'row push'})]
    const view = {page, controls, signal: controller.signal}
    root.replaceChildren(page)
    toolbar.replaceChildren(controls)
    setTitle(id ?? t('nav-campaigns'))
    try {
      const context = {...view, directory: await loadDirectory()}
      if (id) showCampaign(context, id)
      else showList(context)
    } catch (error) {
      patch(
        page,
        errorState(error, () => show(id)),
      )
    }
  }
  onLocation(({segments: [id]}) => show(id))
}
