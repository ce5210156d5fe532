// The audit log: search, details and export.

import {field} from '../../../components/field.js'
import {dataTable} from '../../../components/table.js'
import {toast, toastError} from '../../../components/toast.js'
import {button, emptyState, errorState, loadingState, searchBox} from '../../../components/widgets.js'
import {now} from '../../../core/api.js'
import {commandLabel} from '../../../core/commands.js'
import {h, patch} from '../../../core/dom.js'
import {EXPORT_ROWS_MAX, requireComplete} from '../../../core/export-guard.js'
import {addDays, dayOf, instantOf, joinParts, timeZone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {setQuery} from '../../../core/router.js'
import {toCsv} from '../csv.js'
import {callout, filterSelect, saveFile} from '../section.js'
import {openDetails, outcomeBadge, timeOf} from './details.js'
import {readEntries} from './entries.js'

/** @typedef {import('./entries.js').AuditEntry} AuditEntry */

const PAGE_SIZE = 100
const TYPING_MS = 300
const PERIODS = ['1', '7', '30', '90', 'all', 'custom']
const PERIOD_DEFAULT = '7'
const KINDS = ['change', 'data-access', 'sign-in', 'rejected']

/**
 * Converts the page's query to the API's parameters. Days are those of the centre.
 * @param {URLSearchParams} query
 */
export function filterOf(query) {
  const value = (/** @type {string} */ name) => query.get(name)?.trim() ?? ''
  const startOf = (/** @type {string} */ day) => new Date(instantOf(day)).toISOString()
  const day = (/** @type {string} */ name) => (Date.parse(value(name)) ? value(name) : '')
  const period = PERIODS.includes(value('period')) ? value('period') : PERIOD_DEFAULT
  const kind = value('kind')
  let [from, to] = ['', '']
  if (period === 'custom') [from, to] = [day('from'), day('to') && addDays(day('to'), 1)]
  else if (period !== 'all') from = addDays(dayOf(now()), 1 - Number(period))
  return {
    from: from && startOf(from),
    to: to && startOf(to),
    text: value('text'),
    principal: value('principal').toLowerCase(),
    subject: value('subject'),
    category: kind === 'rejected' ? '' : kind,
    rejected: kind === 'rejected' ? 'true' : '',
  }
}

/** @param {Record<string, string>} filter */
async function exportCsv(filter) {
  const {entries, next, incomplete} = await readEntries(filter, EXPORT_ROWS_MAX)
  requireComplete({isIncomplete: incomplete, hasMore: next})
  const columns = ['user', 'origin', 'command', 'object', 'reason', 'rejected', 'changes', 'hash']
  const head = [`${t('admin-time')} (${timeZone()})`, 'UTC', ...columns.map(id => t(`admin-${id}`))]
  const rows = entries.map(entry => {
    const {at, principal, origin, command, subject, reason, rejection, hash} = entry
    const changes = entry.changes.map(it => `${it.field}: ${it.before ?? ''} → ${it.after ?? ''}`)
    const cells = [at, principal, origin, command, subject, reason, rejection, changes.join('\n'), hash]
    return [timeOf(entry), ...cells.map(cell => cell ?? '')]
  })
  saveFile(`audit-${dayOf(now())}.csv`, toCsv([head, ...rows]), 'text/csv')
  toast(t('admin-exported', {count: rows.length}), {tone: 'good'})
}

/** Builds the filters, which write to the page's query. @param {URLSearchParams} query */
function filterControls(query) {
  let timer = 0
  const set = (/** @type {string} */ name, /** @type {string} */ value) =>
    setQuery({[name]: value || null}, {replace: true})
  const input = (/** @type {string} */ name) => ({
    value: query.get(name) ?? '',
    oninput: (/** @type {Event} */ event) => {
      const control = /** @type {HTMLInputElement} */ (event.target)
      clearTimeout(timer)
      timer = window.setTimeout(() => control.isConnected && set(name, control.value), TYPING_MS)
    },
  })
  const date = (/** @type {string} */ name) => field({label: t(`admin-${name}`), name, type: 'date', ...input(name)})
  const period = query.get('period') ?? PERIOD_DEFAULT
  const dates = h('div', {class: 'row admin-dates', hidden: period !== 'custom'}, date('from'), date('to'))
  const periods = PERIODS.map(value => ({value, label: t(`admin-period-${value}`)}))
  const kinds = KINDS.map(value => ({value, label: t(`admin-kind-${value}`)}))
  const onPeriod = (/** @type {string} */ value) => {
    dates.hidden = value !== 'custom'
    set('period', value)
  }
  return [
    searchBox({label: t('admin-search-audit'), maxlength: 100, ...input('text')}),
    h('div', {class: 'admin-user'}, searchBox({label: t('admin-user'), ...input('principal')})),
    filterSelect(
      t('admin-kind'),
      [{value: '', label: t('admin-all')}, ...kinds],
      value => set('kind', value),
      query.get('kind') ?? '',
    ),
    filterSelect(t('admin-period'), periods, onPeriod, period),
    dates,
  ]
}

/** @param {import('../section.js').SectionContext} context */
export function mount({page, signal, onLocation}) {
  /** @type {import('./entries.js').AuditPage} */
  let loaded = {entries: [], next: null, incomplete: false}
  /** @type {Record<string, string>} */
  let filter = {}
  let reading = new AbortController()
  let drawer = new AbortController()
  let openId = ''
  signal.addEventListener('abort', () => {
    reading.abort()
    drawer.abort()
  })

  /** @param {AuditEntry} [entry] */
  function showDetails(entry) {
    drawer.abort()
    drawer = new AbortController()
    openId = entry?.id ?? ''
    table.rows = loaded.entries
    page.classList.toggle('page--with-drawer', Boolean(entry))
    if (!entry) return
    openDetails(entry, {signal: drawer.signal, onClose: () => showDetails(), onUndone: () => load()})
  }

  const text = (/** @type {string | null} */ value) => h('bdi', {class: 'admin-text'}, value || '–')
  /** @param {AuditEntry} entry */
  const action = entry =>
    h(
      'button',
      {type: 'button', class: 'lines admin-name', onclick: () => showDetails(entry)},
      commandLabel(entry.command),
      entry.subject && h('small', null, entry.subject),
    )
  const table = dataTable({
    label: t('admin-section-audit'),
    class: 'table--roomy',
    keyOf: (/** @type {AuditEntry} */ entry) => entry.id,
    onActivate: showDetails,
    rowAttributes: entry => ({'aria-current': entry.id === openId ? 'true' : null}),
    empty: emptyState({icon: 'shield', title: t('admin-no-entries'), detail: t('admin-change-filters')}),
    columns: [
      {id: 'time', label: t('admin-time'), class: 'admin-time', cell: timeOf},
      {id: 'action', label: t('admin-action'), header: true, cell: action},
      {id: 'user', label: t('admin-user'), cell: entry => entry.principal},
      {id: 'reason', label: t('admin-reason'), class: 'hide-sm admin-secondary', cell: entry => text(entry.reason)},
      {id: 'outcome', label: t('admin-outcome'), class: 'hide-sm', cell: outcomeBadge},
    ],
  })
  const foot = h('div', {class: 'card__foot admin-foot'})
  const list = h('div', {class: 'card card--table'}, table, foot)
  const status = h('div', {class: 'admin-contents'})

  /** Reads the first page, or with `cursor` a further one. @param {string} [cursor] */
  async function load(cursor) {
    reading.abort()
    reading = new AbortController()
    const own = reading.signal
    if (!cursor) {
      showDetails()
      list.hidden = true
      status.replaceChildren(loadingState())
    }
    try {
      const next = await readEntries(cursor ? {...filter, cursor} : filter, PAGE_SIZE, own)
      if (own.aborted) return
      loaded = cursor ? {...next, entries: [...loaded.entries, ...next.entries]} : next
      list.hidden = false
      table.rows = loaded.entries
      status.replaceChildren(loaded.incomplete ? callout(t('admin-audit-incomplete'), 'warn') : '')
      const count = t('admin-entries', {count: loaded.entries.length})
      const more = {small: true, class: 'push', onclick: () => load(loaded.next ?? undefined)}
      patch(
        foot,
        h('small', {role: 'status'}, joinParts([count, t('admin-times-in', {zone: timeZone()})])),
        loaded.next && button(t('admin-load-more'), more),
      )
    } catch (error) {
      if (!own.aborted) status.replaceChildren(errorState(error, () => load(cursor)))
    }
  }

  const chip = h('div', {class: 'admin-contents'})
  const download = button(t('admin-export-csv'), {
    icon: 'download',
    class: 'push admin-secondary',
    onclick: async () => {
      download.setAttribute('aria-busy', 'true')
      await exportCsv(filter).catch(toastError)
      download.removeAttribute('aria-busy')
    },
  })
  onLocation(({query}) => {
    if (!page.firstChild) {
      page.append(h('div', {class: 'filters'}, ...filterControls(query), chip, download), status, list)
    }
    filter = filterOf(query)
    const label = t('admin-only-object', {id: filter.subject})
    const clear = {icon: 'close', onclick: () => setQuery({subject: null})}
    chip.replaceChildren(filter.subject ? button(label, clear) : '')
    load()
  })
}
