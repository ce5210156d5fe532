/** What-if: simulates a past or a forecast day without and with changes. */

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field, setFieldError, validate} from '../../../components/field.js'
import {announce} from '../../../components/toast.js'
import {button, card, emptyState, loadingState, statTile} from '../../../components/widgets.js'
import {compute, get, now} from '../../../core/api.js'
import {h, patch, setText} from '../../../core/dom.js'
import {
  addDays,
  dayOf,
  formatMeanDuration,
  formatNumber,
  formatPercent,
  formatTime,
  joinParts,
  timeZone,
} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {queueName} from '../centre.js'
import {plainTable} from '../shared.js'
import {levelChange} from './options.js'
import {
  busiestPeriod,
  CHANGE_FIELDS,
  changeFields,
  describeChange,
  periodFields,
  periodOf,
  toChange,
} from './scenario.js'
import {failureState, incompleteNotice} from './states.js'

/** @typedef {import('../../../api-types.js').WhatIfResult} WhatIfResult @typedef {WhatIfResult['rows'][number]} Row */

const CHANGES_MAX = 16

/** @param {HTMLFormElement} form */
const valuesOf = form => Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]))

/** Returns a tone only if the change in service level exceeds the simulation's noise. @param {Row} row */
export function changeTone({before, after, margin}) {
  const difference = after.service_level - before.service_level
  if (Math.abs(difference) <= Math.max(margin, 0.005)) return undefined
  return difference > 0 ? 'good' : 'bad'
}

/** @param {string} title @param {string} heading @param {Row[]} rows @param {(row: Row) => string} labelOf */
function comparisonCard(title, heading, rows, labelOf) {
  const cells = rows.map(row => {
    const [{before, after}, tone] = [row, changeTone(row)]
    return [
      labelOf(row),
      `${formatNumber(Math.round(before.contacts))} → ${formatNumber(Math.round(after.contacts))}`,
      h('span', {class: tone && `toned is-${tone}`}, levelChange(before.service_level, after.service_level)),
      `${formatPercent(before.abandoned, 1)} → ${formatPercent(after.abandoned, 1)}`,
      `${formatMeanDuration(before.asa_ms)} → ${formatMeanDuration(after.asa_ms)}`,
    ]
  })
  const headings = [heading, ...['offered', 'service-level', 'abandoned', 'asa'].map(id => t(`dashboard-${id}`))]
  return card({title, subtitle: t('dashboard-without-with')}, plainTable(title, headings, cells))
}

/** @param {import('../centre.js').Centre} centre @param {WhatIfResult} result */
function resultView(centre, result) {
  const [all, ...groups] = result.rows
  if (!all?.before.contacts) return [emptyState({icon: 'calendar', title: t('dashboard-nothing-to-simulate')})]
  const {before, after, actual, margin} = all
  const baseline = (/** @type {string} */ value) => t('dashboard-baseline-is', {value})
  const basis = joinParts([
    t(`dashboard-shifts-${result.shifts}`),
    t('dashboard-margin', {points: formatNumber(margin * 100, 1)}),
    actual && t('dashboard-actual-level', {level: formatPercent(actual.service_level)}),
    timeZone(),
  ])
  return [
    incompleteNotice(result),
    h(
      'div',
      {class: 'stats'},
      statTile({
        label: t('dashboard-service-level'),
        value: formatPercent(after.service_level),
        tone: changeTone(all),
        note: baseline(formatPercent(before.service_level)),
      }),
      statTile({
        label: t('dashboard-abandoned'),
        value: formatPercent(after.abandoned, 1),
        note: baseline(formatPercent(before.abandoned, 1)),
      }),
      statTile({
        label: t('dashboard-asa'),
        value: formatMeanDuration(after.asa_ms),
        note: baseline(formatMeanDuration(before.asa_ms)),
      }),
      statTile({
        label: t('dashboard-offered'),
        value: formatNumber(Math.round(after.contacts)),
        note: baseline(formatNumber(Math.round(before.contacts))),
      }),
    ),
    h('small', null, basis),
    comparisonCard(
      t('dashboard-by-queue'),
      t('dashboard-queue'),
      groups.filter(row => row.queue),
      row => queueName(centre, row.queue ?? ''),
    ),
    comparisonCard(
      t('dashboard-by-hour'),
      t('dashboard-interval'),
      groups.filter(row => row.from_ms),
      row => formatTime(row.from_ms ?? 0),
    ),
  ]
}

/** @param {import('./index.js').TabContext} context */
export function mountWhatIf({page, live, signal}) {
  /** @type {{title: string, detail: string, change: object}[]} */
  let changes = []
  let running = new AbortController()
  const [list, result] = [h('div', {class: 'stack'}), h('div', {class: 'stack'})]

  /** A result never stays beside a scenario that it does not belong to. */
  function resetResult() {
    running.abort()
    patch(result, emptyState({icon: 'bolt', title: t('dashboard-what-if-empty'), detail: t('dashboard-what-if-hint')}))
  }

  function cancelSimulation() {
    resetResult()
    submit.focus()
  }

  /** @param {typeof changes} next */
  function setChanges(next) {
    changes = next
    const items = changes.map(item => {
      const remove = () => setChanges(changes.filter(other => other !== item))
      return h(
        'li',
        null,
        h('span', {class: 'lines grow'}, h('b', null, item.title), h('small', null, item.detail)),
        button(t('dashboard-remove-change', {change: item.title}), {
          icon: 'close',
          iconOnly: true,
          small: true,
          kind: 'ghost',
          onclick: remove,
        }),
      )
    })
    const kinds = /** @type {import('./scenario.js').ChangeKind[]} */ (Object.keys(CHANGE_FIELDS))
    const disabled = changes.length >= CHANGES_MAX
    const adders = kinds.map(kind =>
      button(t(`dashboard-change-${kind}`), {icon: 'plus', small: true, disabled, onclick: () => addChange(kind)}),
    )
    patch(list, h('div', {class: 'row row--wrap'}, ...adders), items.length > 0 && h('ul', {class: 'list'}, ...items))
    resetResult()
  }

  /** @param {import('./scenario.js').ChangeKind} kind */
  function addChange(kind) {
    const title = t(`dashboard-change-${kind}`)
    const onSubmit = (/** @type {HTMLFormElement} */ filled) => {
      const values = valuesOf(filled)
      setChanges([
        ...changes,
        {title, change: toChange(kind, values), detail: describeChange(live.current, kind, values)},
      ])
    }
    openDialog({
      title,
      body: changeFields(live.current, kind),
      submitLabel: t('dashboard-add-change'),
      onSubmit,
      signal,
    })
  }

  /** @param {Event} event */
  async function simulate(event) {
    event.preventDefault()
    await suggesting
    if (!validate(form)) return
    resetResult()
    running = new AbortController()
    const [values, request] = [valuesOf(form), AbortSignal.any([signal, running.signal])]
    try {
      const scenario = {date: values.date, ...periodOf(values), changes: changes.map(({change}) => change)}
      const cancel = button(t('action-cancel'), {onclick: cancelSimulation})
      patch(
        result,
        h('div', {class: 'simulating'}, loadingState(), h('small', null, t('dashboard-simulating')), cancel),
      )
      const response = await compute('/v1/what-if', scenario, request)
      if (request.aborted) return
      patch(result, ...resultView(live.current, response))
      announce(t('dashboard-simulated'))
    } catch (error) {
      if (error instanceof FieldError) setFieldError(form, 'to', error.message)
      else if (!request.aborted) patch(result, failureState(error))
    }
  }

  const hint = h('small', {hidden: true})
  /** Selects a shorter period if the default day is too busy to simulate, unless the user has chosen one. */
  async function suggestPeriod() {
    const {date} = valuesOf(form)
    // The same weekday of last week is much quicker to read than the forecast.
    const query = {from: addDays(date ?? '', -7), to: addDays(date ?? '', -6), by: '30m'}
    const {rows} = await get('/v1/reports/queues', query, {slow: true}).catch(() => ({rows: []}))
    const [period, values] = [busiestPeriod(rows), valuesOf(form)]
    if (!period || values.from || values.to || values.date !== date) return
    for (const name of /** @type {const} */ (['from', 'to'])) {
      const input = /** @type {HTMLInputElement} */ (form.elements.namedItem(name))
      input.value = formatTime(period[name])
    }
    setText(hint, t('dashboard-busiest-period', {count: formatNumber(Math.round(period.dayTotal))}))
    hint.hidden = false
  }

  const day = field({
    label: t('dashboard-day'),
    name: 'date',
    type: 'date',
    value: addDays(dayOf(now()), 1),
    required: true,
  })
  const submit = button(t('dashboard-simulate'), {kind: 'primary', type: 'submit'})
  const form = h(
    'form',
    {class: 'card__body', novalidate: true, onsubmit: simulate, oninput: resetResult},
    h('div', {class: 'filters planning-form'}, day, ...periodFields(), submit),
    hint,
    list,
  )
  page.append(card({title: t('dashboard-scenario'), subtitle: t('dashboard-scenario-hint')}, form), result)
  setChanges([])
  const suggesting = suggestPeriod()
}
