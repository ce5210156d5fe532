/** The tabs of a quality screen, and the loading and error states of their views. */
import {namesOf} from '../../../names.js'
import {emptyState, errorState, loadingState, tabs} from '../../components/widgets.js'
import {ApiError} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'

/**
 * @typedef {object} ScreenOptions
 * @property {string} base The route's path.
 * @property {string} title
 * @property {import('../reports/directory.js').Directory} directory
 * @property {boolean} isOwn Whether the screen shows only the user's own reviews.
 *
 * @typedef {object} ViewParts
 * @property {import('../../core/store.js').User} user
 * @property {URLSearchParams} query
 * @property {HTMLElement} body Shows a spinner until the view fills it.
 * @property {HTMLElement} controls The view's part of the top bar.
 * @property {(...filters: import('../../core/dom.js').Child[]) => void} setFilters Filters keep their focus while the query changes.
 * @property {() => unknown} reload
 * @property {AbortSignal} signal Aborted when the view is replaced.
 *
 * @typedef {ScreenOptions & ViewParts} ViewContext
 * @typedef {{name: string, show: (context: ViewContext) => Promise<void>, showItem?: (context: ViewContext, id: string) => Promise<void>}} View
 */

export const notFoundState = () =>
  emptyState({icon: 'search', title: t('quality-not-found'), detail: t('quality-not-found-detail')})

/**
 * Adds the reviews' queues and reviewers to an agent's directory.
 * @param {ViewContext} context @param {import('./model.js').Review[]} reviews
 */
export async function loadNames({isOwn, directory}, reviews) {
  if (!isOwn) return
  /** @param {'queue' | 'agent'} kind @param {string[]} ids */
  async function load(kind, ids) {
    const names = await namesOf(`${kind}s`, ids)
    for (const [index, name] of names.entries()) directory.entries[kind].set(ids[index], {name})
  }
  const queues = reviews.map(({queue}) => queue)
  const reviewers = reviews.flatMap(({evaluations, disputes}) => [
    ...evaluations.map(({reviewer}) => reviewer),
    ...disputes.flatMap(({resolved_by}) => resolved_by ?? []),
  ])
  await Promise.all([load('queue', queues), load('agent', reviewers)])
}

/**
 * Shows `BASE/NAME` and `BASE/NAME/ID`. The first view is the default.
 * @param {import('../../core/router.js').ScreenContext} screen
 * @param {ScreenOptions} options
 * @param {View[]} views
 */
export function mountViews({root, toolbar, user, signal: screenSignal, onLocation}, options, views) {
  const subbar = h('div', {class: 'subbar'})
  const filters = h('div', {class: 'filters quality__filters'})
  const page = h('div', {class: 'page quality', tabindex: 0}, filters, h('div'))
  root.replaceChildren(subbar, page)
  let controller = new AbortController()
  let shownPath = ''
  screenSignal.addEventListener('abort', () => controller.abort())

  /** @param {import('../../core/router.js').ScreenLocation} place */
  async function show(place) {
    controller.abort()
    controller = new AbortController()
    const {signal} = controller
    const [name, id] = place.segments
    const view = views.find(view => view.name === name) ?? views[0]
    const links = views.map(({name}) => ({
      label: t(`quality-tab-${name}`),
      href: `${options.base}/${name}`,
      current: name === view.name,
    }))
    patch(subbar, tabs(options.title, links))
    subbar.querySelector('[aria-current]')?.scrollIntoView({block: 'nearest', inline: 'nearest'})
    if (shownPath !== location.pathname) filters.replaceChildren()
    shownPath = location.pathname
    // New elements, so that a late update by the previous view stays invisible.
    const [body, controls] = [h('div', {class: 'stack quality__body'}, loadingState()), h('div', {class: 'row push'})]
    page.lastChild?.replaceWith(body)
    toolbar.replaceChildren(controls)
    /** @type {ViewContext} */
    const context = {
      ...options,
      user,
      query: place.query,
      body,
      controls,
      signal,
      setFilters: (...children) => signal.aborted || patch(filters, children),
      reload: () => signal.aborted || show(place),
    }
    try {
      await (id && view.showItem ? view.showItem(context, id) : view.show(context))
    } catch (error) {
      if (!(error instanceof ApiError)) console.error(error)
      const isMissing = error instanceof ApiError && error.status === 404
      body.replaceChildren(isMissing ? notFoundState() : errorState(error, context.reload))
    }
  }
  onLocation(show)
}
