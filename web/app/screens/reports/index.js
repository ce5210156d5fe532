/** The reports screen. The URL holds the subject, the period and the filters. */
import {banner, button, emptyState, errorState, loadingState, outOfScopeState, tabs} from '../../components/widgets.js'
import {now} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {requireComplete} from '../../core/export-guard.js'
import {joinParts, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {canRead, readScope} from '../../core/store.js'
import {watchAlarmCount} from '../dashboard/alarm-count.js'
import {agentStatesView} from './agent-states.js'
import {loadDirectory} from './directory.js'
import {dispositionsView} from './dispositions.js'
import {downloadCsv, exportMenu, withConstants} from './export.js'
import {channelOptions, filter, periodMenu, urlOf} from './filters.js'
import {ivrView} from './ivr.js'
import {formatRange, intervalsFor} from './period.js'
import {Report, STATE_FIGURES, SUBJECTS, visibleSubjects} from './report.js'
import {statisticsView} from './statistics.js'
import {surveysView} from './surveys.js'

/** @typedef {{content: import('../../core/dom.js').Child, csv: () => import('./export.js').Cell[][]}} View */

const REPEAT_WINDOWS = [1, 3, 7, 14, 30]

/** Loads a report. Returns null if the period has no data. @param {Report} report */
async function loadView(report) {
  if (!report.isInScope) return {content: outOfScopeState(), csv: () => []}
  if (report.listedAgent) return agentStatesView(report, report.listedAgent)
  if (report.subject === 'ivr') return ivrView(report)
  if (report.subject === 'surveys') return surveysView(report)
  return report.subject === 'dispositions' ? dispositionsView(report) : statisticsView(report)
}

/** @param {Report} report @param {AbortSignal} signal */
function filterBar(report, signal) {
  const {subject, period, directory, filters, kind, hasStatistics} = report
  const options = (/** @type {string[]} */ values, /** @type {string} */ prefix) =>
    values.map(value => ({value, label: t(`reports-${prefix}-${value}`)}))
  const hasIntervals = hasStatistics && (kind !== 'agent' || report.rows !== 'total')
  const lists = SUBJECTS[subject].filters.map(name => {
    const isInScope = directory.scopeTest(name)
    const all = name === 'channel' ? channelOptions() : directory.options(name)
    const choices = all.filter(({value}) => isInScope(value))
    /** @type {Record<string, null>} */
    const alsoSet = name === 'queue' ? {team: null, agent: null, group: null} : name === 'team' ? {agent: null} : {}
    return choices.length > 0 && filter(name, filters[name], choices, {alsoSet})
  })
  const rows = [
    {value: 'total', label: t(`reports-filter-${kind}`)},
    {value: 'interval', label: t('reports-filter-by')},
    {value: 'both', label: t('reports-rows-both')},
  ]
  const windows = REPEAT_WINDOWS.map(count => ({value: String(count), label: t('reports-days', {count})}))
  const onchange = () => setQuery({compare_days: report.compareDays ? 0 : 'auto'})
  const comparison = h('input', {type: 'checkbox', class: 'switch', checked: report.compareDays > 0, onchange})
  return [
    periodMenu(period, signal),
    hasIntervals &&
      filter('by', report.by, options(intervalsFor(period), 'interval'), {
        required: true,
        alsoSet: {rows: report.rows},
      }),
    lists,
    subject === 'surveys' &&
      canRead('queue') &&
      canRead('agent') &&
      filter('group', kind, options(['queue', 'agent'], 'filter'), {
        required: true,
        alsoSet: {team: null, agent: null},
      }),
    hasStatistics && filter('rows', report.rows, rows, {required: true}),
    subject === 'queues' && filter('repeat_days', String(report.repeatDays), windows, {required: true}),
    report.listedAgent && filter('counted_as', report.stateFigure, options(STATE_FIGURES, 'state')),
    hasStatistics && h('label', {class: 'row push', key: 'compare'}, comparison, t('reports-compare')),
  ]
}

/** @param {Report} report */
const noData = ({period}) =>
  emptyState({
    icon: 'reports',
    title: t('reports-empty'),
    detail: t('reports-empty-detail'),
    action:
      period.preset !== 'today' &&
      button(t('reports-show-today'), {onclick: () => setQuery({time: 'today', from: null, to: null})}),
  })

/** @param {import('../../core/router.js').ScreenContext} context */
export async function mount({root, toolbar, signal, onLocation}) {
  root.append(loadingState())
  const directory = await loadDirectory()
  watchAlarmCount(signal)
  const subbar = h('div', {class: 'subbar'})
  const caption = h('p', {class: 'report__caption'})
  const filters = h('div', {class: 'filters report__filters'})
  const content = h('div', {class: 'report'}, loadingState())
  root.replaceChildren(subbar, h('div', {class: 'page'}, caption, filters, content))

  /** @type {Report} */
  let report
  /** @type {Promise<View | null>} */
  let view
  const title = () => joinParts([t(`reports-subject-${report.subject}`), formatRange(report.period)])
  const save = async () => {
    const [own, name, columns] = [report, title(), report.parameterColumns()]
    const rows = (await view)?.csv() ?? []
    requireComplete(own)
    downloadCsv(name, withConstants(rows, columns))
  }
  // A shared link names its days, so that it shows the same report tomorrow.
  const url = () => {
    const {from, to} = report.period
    return (
      location.origin +
      urlOf('/reports', {...Object.fromEntries(new URLSearchParams(location.search)), time: null, from, to})
    )
  }
  const scopeNote = readScope() && t('reports-scoped')
  const zone = h('small', {class: 'push truncate'}, joinParts([scopeNote, t('reports-zone', {zone: timeZone()})]))
  toolbar.append(zone, exportMenu({save, print: () => view.then(() => print()), title, url}))

  /** @param {URLSearchParams} query */
  async function show(query) {
    const own = new Report(query, directory, now())
    report = own
    const kept = Object.fromEntries(['time', 'from', 'to', 'compare_days'].map(name => [name, query.get(name)]))
    const links = visibleSubjects().map(subject => ({
      label: t(`reports-subject-${subject}`),
      href: urlOf('/reports', {subject, ...kept}),
      current: subject === own.subject,
    }))
    patch(subbar, tabs(t('nav-reports'), links))
    subbar.querySelector('[aria-current]')?.scrollIntoView({block: 'nearest', inline: 'nearest'})
    patch(filters, filterBar(own, signal))
    patch(caption, joinParts([title(), timeZone(), scopeNote]))
    content.ariaBusy = 'true'
    view = loadView(own)
    const result = await view.then(
      loaded => [
        own.isIncomplete &&
          banner({tone: 'warn', title: t('reports-incomplete'), detail: t('reports-incomplete-detail')}),
        loaded?.content ?? noData(own),
      ],
      error => errorState(error, () => show(query)),
    )
    if (report !== own) return
    content.replaceChildren(...h('div', null, result).childNodes)
    content.ariaBusy = 'false'
  }
  onLocation(({query}) => show(query))
}
