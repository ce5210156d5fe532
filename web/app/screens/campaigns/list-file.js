/** The fields that choose a list's file, map its columns and name it, and the report on the list's rows. */
import {FieldError} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {MappingStep} from '../../components/mapping.js'
import {button} from '../../components/widgets.js'
import {describeError} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatNumber, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {upload} from '../../core/transfer.js'
import {suggestId} from '../admin/config/model.js'
import {callout} from '../admin/section.js'
import {plainTable} from '../dashboard/shared.js'
import {downloadCsv} from '../reports/export.js'
import {consentValues, struckRows} from './consent-values.js'

/** @typedef {import('../../api-types.js').ListReport & {columns?: string[]}} Report */

const FILE_MEBIBYTES_MAX = 128
const SHOWN_PROBLEMS_MAX = 100

/** @param {Report} report */
function summaryView({rows, unusable, decisions, refused, rows_in_several_zones: spanning}) {
  if (decisions.length) return decisions.map(text => callout(text[0].toUpperCase() + text.slice(1), 'warn'))
  const summary = joinParts([
    t('campaigns-usable', {count: formatNumber(rows)}),
    unusable && t('campaigns-unusable', {count: formatNumber(unusable)}),
  ])
  return [
    callout(summary, rows ? (unusable ? 'warn' : 'accent') : 'bad'),
    refused > 0 && h('p', null, t('campaigns-refused', {count: formatNumber(refused)})),
    spanning > 0 && h('p', null, t('campaigns-several-zones', {count: formatNumber(spanning)})),
  ]
}

/** @param {Report} report */
function problemsView({problems, file}) {
  const title = t('campaigns-unusable-rows')
  const headings = ['line', 'value', 'problem'].map(id => t(`campaigns-${id}`))
  const cells = problems.map(({sheet, line, value, message}) => [
    file.sheets.length > 1 ? `${sheet}!${line}` : String(line),
    value,
    message,
  ])
  const onclick = () => downloadCsv(title, [headings, ...cells])
  const label = t('campaigns-save-problems', {count: formatNumber(cells.length)})
  return [
    h('h3', {class: 'label'}, title),
    h('div', {class: 'boxed list-problems'}, plainTable(title, headings, cells.slice(0, SHOWN_PROBLEMS_MAX), 3)),
    h('div', null, button(label, {small: true, icon: 'download', onclick})),
  ]
}

/** Builds the fields `file` and `id`, and the mapping step. Without `id`, the file adds to a campaign, and may have only refusals. @param {string} checkPath Takes a preview of each chosen file. @param {string} hint */
export function listFileFields(checkPath, hint, {hasId = true} = {}) {
  const fields = [
    field({
      label: t('campaigns-file'),
      name: 'file',
      type: 'file',
      accept: '.csv,.tsv,.txt,.xlsx,.xls,.ods',
      required: true,
      hint,
    }),
    field({
      label: t('campaigns-id'),
      name: 'id',
      required: true,
      pattern: '[a-z0-9][a-z0-9._\\-]{0,62}',
      title: t('campaigns-id-invalid'),
      autocomplete: 'off',
    }),
  ]
  const [file, id] = fields.map(it => /** @type {HTMLInputElement} */ (it.querySelector('input')))
  const view = h('div', {class: 'stack list-report', role: 'status'})
  const mapping = new MappingStep(check, {meaningLabel: it => t(`campaigns-meaning-${it.replaceAll('_', '-')}`)})
  const problems = h('div', {class: 'stack list-report'})
  /** The chosen effects, by `COLUMN:VALUE`. @type {Map<string, string>} */
  const effects = new Map()
  /** The report on the chosen file, once it is shown. @type {Report | undefined} */
  let report
  let [generation, suggestion, struckEffect] = [0, '', '']

  /** @param {string} path @param {Record<string, string>} query */
  function send(path, query) {
    const pairs = [
      ...Object.entries({...query, struck_rows: struckEffect}).filter(([, value]) => value),
      ...mapping.query(),
      ...[...effects].map(pair => ['consent_value', pair.join('=')]),
    ]
    return upload(`${path}?${new URLSearchParams(pairs)}`, file.files?.[0] ?? new Blob())
  }

  /** @param {string} key @param {string} effect */
  function decide(key, effect) {
    effects.set(key, effect)
    check()
  }

  /** @param {string} effect */
  function decideStruck(effect) {
    struckEffect = effect
    check()
  }

  /** Whether the report is on a do-not-call list whose unusable rows the user must accept. */
  const needsSkipping = () => Boolean(report?.unusable && !report.columns)

  /** @param {Report} shown */
  function show(shown) {
    report = shown
    patch(view, summaryView(shown))
    mapping.render(
      shown.file,
      shown.columns && [struckRows(shown, struckEffect, decideStruck), consentValues(shown, decide)],
    )
    const skip = {label: t('campaigns-skip-invalid'), hint: t('campaigns-skip-invalid-hint'), name: 'skip_invalid'}
    patch(
      problems,
      shown.unusable > 0 && problemsView(shown),
      needsSkipping() && field({...skip, type: 'checkbox', required: true}),
    )
    // The dialog's plan depends on the report.
    view.dispatchEvent(new Event('input', {bubbles: true}))
  }

  async function check() {
    const [own, chosen] = [++generation, file.files?.[0]]
    report = undefined
    if (!chosen) return patch(view)
    if (id.value === suggestion) {
      suggestion = suggestId(chosen.name.replace(/\.\w+$/, ''))
      id.value = suggestion
      id.dispatchEvent(new Event('input', {bubbles: true}))
    }
    if (chosen.size > FILE_MEBIBYTES_MAX * 2 ** 20) {
      return patch(view, callout(t('campaigns-file-too-large', {mebibytes: FILE_MEBIBYTES_MAX}), 'bad'))
    }
    patch(view, h('p', {class: 'row muted'}, h('i', {class: 'spinner'}), t('campaigns-checking')))
    try {
      const response = await send(checkPath, {preview: 'true'})
      if (own === generation) show(response)
    } catch (error) {
      if (own === generation) patch(view, callout(describeError(error), 'bad'))
    }
  }
  file.addEventListener('change', () => {
    mapping.reset()
    effects.clear()
    struckEffect = ''
    patch(problems)
    check()
  })

  return {
    element: h('div', {class: 'stack list-file'}, fields[0], view, mapping.element, problems, hasId && fields[1]),
    hasUnusableRows: () => Boolean(report?.unusable),
    /** Uploads the file, provided that the user has seen its report. @param {string} path @param {Record<string, string>} [query] */
    store(path, query = {}) {
      if (report?.decisions.length) throw new FieldError('file', t('campaigns-file-undecided'))
      if (!report?.rows && (hasId || !report?.refused)) throw new FieldError('file', t('campaigns-file-unchecked'))
      return send(path, needsSkipping() ? {...query, skip_invalid: 'true'} : query)
    },
  }
}
