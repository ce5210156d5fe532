/** The supervisor's screen. It holds one live stream, and loads the view that the URL names. */

import {badge, errorState, loadingState} from '../../components/widgets.js'
import {h, patch} from '../../core/dom.js'
import {formatInstant, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {navigate} from '../../core/router.js'
import {store} from '../../core/store.js'
import {quorumOf, watchCentre} from './centre.js'
import {notices} from './notices.js'
import * as overview from './overview/index.js'
import {translateFragment} from './released-links.js'

/**
 * @typedef {import('../../core/router.js').ScreenContext} ScreenContext
 * @typedef {{segments: string[], query: URLSearchParams}} Place `segments` exclude the view's name.
 * @typedef {object} ViewContext
 * @property {HTMLElement} root An empty flex column.
 * @property {HTMLElement} controls The view's part of the top bar.
 * @property {import('./centre.js').LiveCentre} live
 * @property {ScreenContext['user']} user
 * @property {AbortSignal} signal Aborted when the user leaves the view.
 * @property {(listener: (place: Place) => void) => void} onLocation
 * @typedef {Pick<ViewContext, 'live' | 'user' | 'signal'>} ActionContext
 */

/** @type {Record<string, () => Promise<{mount(context: ViewContext): void}>>} */
const VIEWS = {
  overview: async () => overview,
  agents: () => import('./agents/index.js'),
  workforce: () => import('./workforce/index.js'),
  incidents: () => import('./incidents/index.js'),
  announcements: () => import('./announcements.js'),
}

/** @type {Intl.DateTimeFormatOptions} */
const CLOCK = {weekday: 'short', day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit', second: '2-digit'}

/** @param {HTMLElement} element @param {import('./centre.js').LiveCentre} live @param {AbortSignal} signal */
function showLiveStatus(element, live, signal) {
  const render = () => {
    const isLive = store.state.connection === 'online' && (live.current.island || !quorumOf(live.current).isLost)
    patch(
      element,
      badge(isLive ? t('dashboard-live') : t('dashboard-not-live'), isLive ? 'good' : 'warn', {dot: true}),
      h('small', {class: 'num hide-sm truncate'}, `${formatInstant(live.current.time, CLOCK)} · ${timeZone()}`),
    )
  }
  store.watch(render, signal)
  live.watch(centre => {
    store.set({alarms: notices(centre).length, island: centre.island})
    render()
  }, signal)
  signal.addEventListener('abort', () => store.set({alarms: 0}))
}

function followReleasedLink() {
  const url = translateFragment(location.hash)
  if (url) navigate(url, {replace: true})
}

/** @param {ScreenContext} context */
export function mount({root, toolbar, signal, user, onLocation, setTitle}) {
  const [status, controls] = [h('span', {class: 'row live-status'}), h('div', {class: 'row dashboard-controls'})]
  toolbar.append(status, h('span', {class: 'grow'}), controls)
  const connected = watchCentre(signal)
  connected.then(live => signal.aborted || showLiveStatus(status, live, signal))

  /** @type {{name: string, controller: AbortController, listeners: ((place: Place) => void)[]} | undefined} */
  let current
  /** @type {Place} */
  let place
  signal.addEventListener('abort', () => current?.controller.abort())

  /** @param {string} name */
  async function open(name) {
    current?.controller.abort()
    const view = {name, controller: new AbortController(), listeners: /** @type {((place: Place) => void)[]} */ ([])}
    current = view
    setTitle(t(`dashboard-view-${name}`))
    controls.replaceChildren()
    root.replaceChildren(h('div', {class: 'page'}, loadingState()))
    try {
      const [module, live] = await Promise.all([VIEWS[name]?.(), connected])
      if (view.controller.signal.aborted) return
      root.replaceChildren()
      const onViewLocation = (/** @type {(place: Place) => void} */ listener) => {
        view.listeners.push(listener)
        listener(place)
      }
      module?.mount({root, controls, live, user, signal: view.controller.signal, onLocation: onViewLocation})
    } catch (error) {
      if (view.controller.signal.aborted) return
      const retry = () => location.reload()
      root.replaceChildren(h('div', {class: 'page'}, errorState(error, retry)))
    }
  }

  onLocation(({segments, query}) => {
    const [first = '', ...rest] = segments
    const name = Object.hasOwn(VIEWS, first) ? first : 'overview'
    place = {segments: name === first ? rest : segments, query}
    if (current?.name !== name) open(name)
    else for (const listener of current.listeners) listener(place)
  })
  addEventListener('hashchange', followReleasedLink, {signal})
  followReleasedLink()
}
