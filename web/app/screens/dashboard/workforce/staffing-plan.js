/** The staffing plan: forecast contacts, and required and scheduled agents by half-hour. */

import {field, validate} from '../../../components/field.js'
import {card, emptyState, loadingState, statTile} from '../../../components/widgets.js'
import {get, now} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {dayOf, formatNumber, formatPercent, formatTime, joinParts, timeZone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueOptions} from '../centre.js'
import {formValue, plainTable, ratio, sum} from '../shared.js'
import {staffingChart, staffingLegend} from './staffing-chart.js'
import {failureState, incompleteNotice} from './states.js'

/** @typedef {import('../../../api-types.js').StaffingPlan} StaffingPlan */

/** Returns the service level of several rows, weighted by their contacts. @param {StaffingPlan['rows']} rows */
const weightedLevel = rows =>
  ratio(
    sum(rows, it => it.contacts * (it.service_level ?? 0)),
    sum(rows, it => it.contacts),
  )

/** Sums the queues of each half-hour. It is short if any of its queues would miss the target. @param {StaffingPlan['rows']} rows */
export function halfHours(rows) {
  return [...new Set(rows.map(row => row.from_ms))].map(from => {
    const own = rows.filter(row => row.from_ms === from)
    return {
      from,
      contacts: sum(own, it => it.contacts),
      required: sum(own, it => it.required),
      scheduled: sum(own, it => it.scheduled),
      present: sum(own, it => it.present),
      level: weightedLevel(own),
      isShort: own.some(it => it.service_level !== null && it.service_level < it.target),
    }
  })
}

/** @param {StaffingPlan} plan */
function planView(plan) {
  const slots = halfHours(plan.rows)
  if (!slots.length) return [emptyState({icon: 'calendar', title: t('dashboard-no-forecast')})]
  const peak = slots.reduce((most, slot) => (slot.required > most.required ? slot : most))
  const short = slots.filter(({isShort}) => isShort).length
  const basis = plan.history_days
    ? t('dashboard-history-days', {count: plan.history_days})
    : t('dashboard-current-rate')
  const shrinkage =
    plan.presence === null
      ? t('dashboard-no-shrinkage')
      : t('dashboard-shrinkage-is', {share: formatPercent(1 - plan.presence)})
  const tiles = [
    statTile({
      label: t('dashboard-forecast-contacts'),
      value: formatNumber(Math.round(sum(slots, it => it.contacts))),
      note: basis,
    }),
    statTile({label: t('dashboard-peak-required'), value: formatNumber(peak.required), note: formatTime(peak.from)}),
    statTile({label: t('dashboard-expected-level'), value: formatPercent(weightedLevel(plan.rows)), note: shrinkage}),
    statTile({
      label: t('dashboard-short-intervals'),
      value: formatNumber(short),
      tone: short ? 'warn' : undefined,
      note: t('dashboard-of', {total: slots.length}),
    }),
  ]
  const rows = slots.map(it => [
    formatTime(it.from),
    formatNumber(it.contacts, 1),
    formatNumber(it.required),
    formatNumber(it.scheduled, 1),
    formatNumber(it.present, 1),
    h('span', {class: it.isShort && 'toned is-warn'}, formatPercent(it.level)),
  ])
  const headings = ['interval', 'forecast-contacts', 'required', 'scheduled', 'present', 'expected-level'].map(id =>
    t(`dashboard-${id}`),
  )
  const summary = t('dashboard-staffing-summary', {peak: peak.required, time: formatTime(peak.from), short})
  const subtitle = joinParts([t(`dashboard-shifts-${plan.shifts}`), timeZone()])
  return [
    incompleteNotice(plan),
    h('div', {class: 'stats'}, ...tiles),
    card({title: t('dashboard-staffing'), subtitle, actions: staffingLegend()}, staffingChart(slots, summary)),
    card(
      {title: t('dashboard-by-half-hour'), subtitle: short ? t('dashboard-shortfall-hint') : undefined},
      plainTable(t('dashboard-by-half-hour'), headings, rows),
    ),
  ]
}

/** @param {import('./index.js').TabContext} context */
export function mountStaffingPlan({page, live}) {
  const queues = [{value: '', label: t('dashboard-all-queue')}, ...queueOptions(live.current)]
  const form = h(
    'form',
    {
      class: 'filters planning-form',
      novalidate: true,
      onchange: load,
      onsubmit: (/** @type {Event} */ event) => event.preventDefault(),
    },
    field({label: t('dashboard-day'), name: 'date', type: 'date', value: dayOf(now()), required: true}),
    field({label: t('dashboard-queue'), name: 'queue', type: 'select', options: queues}),
    field({
      label: t('dashboard-shrinkage'),
      name: 'shrinkage',
      type: 'number',
      min: 0,
      max: 90,
      placeholder: t('dashboard-learned'),
    }),
  )
  const result = h('div', {class: 'stack'})
  page.append(form, result)
  let latest = 0

  async function load() {
    if (!validate(form)) return
    const [date, queue, shrinkage] = ['date', 'queue', 'shrinkage'].map(name => formValue(form, name))
    const query = {date, ...(queue ? {queue} : {}), ...(shrinkage ? {shrinkage: String(Number(shrinkage) / 100)} : {})}
    const request = ++latest
    patch(result, loadingState())
    const view = await get('/v1/staffing-plan', query, {slow: true}).then(planView, error => [
      failureState(error, load),
    ])
    if (request === latest) patch(result, ...view)
  }
  load()
}
