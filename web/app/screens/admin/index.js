// The administration frame: tabs, and one section that loads on demand.

import {button, errorState, loadingState, tabs} from '../../components/widgets.js'
import {h, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {navigate} from '../../core/router.js'
import {hasRole} from '../../core/store.js'
import {lastChangeLink} from './audit/last-change.js'
import {recoveryKeyReminder} from './backups/recovery-key.js'
import {downloadConfig} from './config/export.js'

/** @typedef {import('./section.js').SectionContext} SectionContext */
/** @typedef {import('./section.js').SectionLocation} SectionLocation */
/** @typedef {{mount: (context: SectionContext) => unknown}} SectionModule */
/**
 * @typedef {{id: string, load: () => Promise<SectionModule>, adminOnly?: boolean, isStandalone?: boolean}} Section
 *   A standalone section has its own navigation entry instead of a tab.
 */

/** @type {Section[]} */
const SECTIONS = [
  {id: 'people', load: () => import('./people/index.js')},
  {id: 'queues', load: () => import('./queues/index.js')},
  {id: 'channels', load: () => import('./channels/index.js'), isStandalone: true},
  {id: 'skills', load: () => import('./skills/index.js')},
  {id: 'hours', load: () => import('./hours/index.js')},
  {id: 'flows', load: () => import('./flows/index.js')},
  {id: 'prompts', load: () => import('./prompts/index.js')},
  {id: 'scripts', load: () => import('./scripts/index.js')},
  {id: 'codes', load: () => import('./codes/index.js')},
  {id: 'keys', load: () => import('./keys/index.js'), adminOnly: true},
  {id: 'webhooks', load: () => import('./webhooks/index.js'), adminOnly: true},
  {id: 'audit', load: () => import('./audit/index.js')},
  {id: 'erasure', load: () => import('./erasure/index.js'), adminOnly: true},
  {id: 'backups', load: () => import('./backups/index.js'), adminOnly: true},
  {id: 'configuration', load: () => import('./configuration/index.js')},
  {id: 'sites', load: () => import('./sites/index.js'), isStandalone: true},
  {id: 'setup', load: () => import('./setup/index.js'), adminOnly: true, isStandalone: true},
]

/** The sections that hand out the recovery key, and so need no reminder. */
const KEY_SECTIONS = ['backups', 'setup']

/** @param {import('../../core/router.js').ScreenContext} context */
export function mount({root, toolbar, signal, user, onLocation}) {
  const sections = SECTIONS.filter(section => !section.adminOnly || hasRole('admin'))
  const bar = h('div', {class: 'subbar admin-tabs'})
  const reminders = h('div', {class: 'frame__banners admin-reminders'})
  root.append(bar, reminders)
  toolbar.append(
    lastChangeLink(signal),
    h('span', {class: 'grow'}),
    button(t('admin-export'), {icon: 'download', class: 'hide-sm', onclick: downloadConfig}),
  )

  /** @type {{section: Section, stop: AbortController, listeners: Set<(location: SectionLocation) => void>} | undefined} */
  let open
  /** @type {SectionLocation} */
  let location
  signal.addEventListener('abort', () => open?.stop.abort())

  /** @param {Section} section */
  async function show(section) {
    open?.stop.abort()
    const stop = new AbortController()
    /** @type {Set<(location: SectionLocation) => void>} */
    const listeners = new Set()
    open = {section, stop, listeners}
    const loading = loadingState()
    const page = h('div', {class: 'page'}, loading)
    root.append(page)
    stop.signal.addEventListener('abort', () => page.remove())
    try {
      // The reminder arrives with the section, so that it never moves the section's controls.
      const needsReminder = hasRole('admin') && !KEY_SECTIONS.includes(section.id)
      const [module, reminder] = await Promise.all([section.load(), needsReminder && recoveryKeyReminder()])
      if (stop.signal.aborted) return
      patch(reminders, reminder)
      loading.remove()
      await module.mount({
        page,
        signal: stop.signal,
        user,
        onLocation(listener) {
          if (stop.signal.aborted) return
          listeners.add(listener)
          listener(location)
        },
      })
    } catch (error) {
      page.replaceChildren(errorState(error, () => show(section)))
    }
  }

  onLocation(({segments: [id, ...segments], query}) => {
    const section = sections.find(section => section.id === id)
    if (!section) return navigate('/admin/people', {replace: true})
    location = {segments, query}
    const items = sections
      .filter(({isStandalone}) => !isStandalone)
      .map(({id}) => ({
        label: t(`admin-section-${id}`),
        href: `/admin/${id}`,
        current: id === section.id,
      }))
    patch(bar, !section.isStandalone && tabs(t('admin-sections'), items))
    bar.querySelector('[aria-current]')?.scrollIntoView({block: 'nearest', inline: 'nearest'})
    if (open?.section !== section) show(section)
    else for (const listener of open.listeners) listener(location)
  })
}
