/** The list of incidents, and the route to one incident. */

import {badge, button, card, errorState, loadingState, scopedEmptyState} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {formatDuration} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {repeat} from '../repeat.js'
import {plainTable} from '../shared.js'
import {showIncident} from './detail.js'
import {formatMoment, incidentTitle, incidentTone} from './wording.js'

/** @typedef {import('./wording.js').Incident} Incident */

const REFRESH_MS = 10_000

/** @param {import('../centre.js').Centre} centre @param {Incident[]} incidents */
function incidentTable(centre, incidents) {
  const rows = incidents.map(incident => [
    // A provisional incident has no id, and is always the latest.
    h('a', {class: 'text-link', href: `/floor/incidents/${incident.id ?? 'last'}`}, incidentTitle(centre, incident)),
    badge(t(`dashboard-state-${incident.state}`), incidentTone(incident), {dot: true}),
    t(`dashboard-severity-${incident.severity}`),
    formatMoment(incident.started_at),
    formatDuration(incident.duration_ms),
  ])
  const headings = ['incident', 'status', 'severity', 'started', 'duration'].map(id => t(`dashboard-${id}`))
  return plainTable(t('dashboard-view-incidents'), headings, rows, 4)
}

/** @param {import('../index.js').ActionContext} context @param {HTMLElement} page */
function showList({live, signal}, page) {
  let pages = 1

  async function refresh() {
    /** @type {Incident[]} */
    const incidents = []
    let [after, isIncomplete] = ['', false]
    try {
      for (let count = 0; count < pages && (after || !count); count += 1) {
        const response = await get('/v1/incidents', after ? {cursor: after} : {}, {slow: true})
        incidents.push(...response.incidents)
        after = response.next_cursor ?? ''
        isIncomplete ||= response.incomplete
      }
    } catch (error) {
      patch(page, errorState(error, refresh))
      return
    }
    const showEarlier = () => {
      pages += 1
      refresh()
    }
    const none = scopedEmptyState({
      icon: 'shield',
      title: t('dashboard-no-incidents'),
      detail: t('dashboard-incidents-hint'),
    })
    patch(
      page,
      card(
        {title: t('dashboard-incident-log'), subtitle: t('dashboard-newest-first')},
        incidents.length ? incidentTable(live.current, incidents) : none,
      ),
      isIncomplete && h('small', null, t('dashboard-incident-incomplete')),
      after !== '' && h('div', null, button(t('dashboard-show-earlier'), {onclick: showEarlier})),
    )
  }
  page.append(loadingState())
  repeat(refresh, REFRESH_MS, signal)
}

/** @param {import('../index.js').ViewContext} context */
export function mount({root, live, user, signal, onLocation}) {
  /** @type {AbortController | undefined} */
  let controller
  signal.addEventListener('abort', () => controller?.abort())
  onLocation(({segments: [id]}) => {
    controller?.abort()
    controller = new AbortController()
    const [page, context] = [h('div', {class: 'page'}), {live, user, signal: controller.signal}]
    root.replaceChildren(page)
    if (id) showIncident(context, page, id)
    else showList(context, page)
  })
}
