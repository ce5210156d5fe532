// The Resilience tab: the predicted effect of each failure. A node computes it for seconds, so it is not polled.

import {banner, button, card, errorState, loadingState} from '../../../components/widgets.js'
import {get, now} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {formatRecent, formatServiceLevel, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {loadConfig} from '../config/model.js'
import {callout} from '../section.js'
import {summaryTone} from './resilience-model.js'
import {matrixTable} from './resilience-table.js'

/** @typedef {import('./resilience-model.js').Report} Report */

/** @param {Report} report */
function summary(report) {
  const {as_of: asOf, service_level: level, peak_service_level: peakLevel, peak_from_ms: peakFrom} = report
  const detail = joinParts([
    asOf && t('resilience-as-of', {time: formatRecent(Date.parse(asOf))}),
    level === null ? t('resilience-no-baseline') : t('resilience-baseline', {level: formatServiceLevel(level)}),
    peakFrom === null
      ? t('resilience-no-peak')
      : t('resilience-peak', {time: formatRecent(peakFrom), level: formatServiceLevel(peakLevel)}),
  ])
  return banner({tone: summaryTone(report), title: report.text.summary, detail})
}

/** @param {unknown} error @param {() => unknown} retry */
function failureState(error, retry) {
  const {code} = /** @type {{code?: string}} */ (error)
  return code === 'needs-upgrade' ? banner({title: t('resilience-needs-upgrade')}) : errorState(error, retry)
}

/** @param {HTMLElement} panel @param {AbortSignal} signal */
export function showResilience(panel, signal) {
  let hasPairs = false
  /** Only the latest request's response is shown. */
  let requests = 0

  /** @param {Event} event */
  function onPairsChanged(event) {
    hasPairs = /** @type {HTMLInputElement} */ (event.target).checked
    load()
  }

  /** @param {Node} body @param {Report} [report] */
  function render(body, report) {
    const pairs = {type: 'checkbox', class: 'switch', role: 'switch', checked: hasPairs, onchange: onPairsChanged}
    const actions = [
      h('label', {class: 'row'}, h('input', pairs), t('resilience-pairs')),
      button(t('resilience-refresh'), {onclick: () => load()}),
    ]
    const overdue = report?.overdue_gateways.join(', ') || null
    // The fixed structure keeps the focus on the controls.
    patch(
      panel,
      h(
        'div',
        {class: 'stack'},
        report && summary(report),
        report?.incomplete && callout(t('resilience-incomplete'), 'warn'),
        overdue && callout(t('resilience-overdue-gateways', {gateways: overdue}), 'warn'),
        // Gateways of release 0.1.6 omit the list.
        report?.text.backup_weaknesses?.map(weakness => callout(t('resilience-backups', weakness), 'warn')),
      ),
      card({title: t('resilience-matrix'), actions, class: 'admin-card config-card'}, body),
    )
  }

  async function load() {
    const request = ++requests
    const isCurrent = () => request === requests && !signal.aborted
    render(loadingState())
    try {
      // A user who cannot read the configuration sees only the queues' ids.
      const loadingConfig = loadConfig().catch(() => undefined)
      /** @type {Report} */
      const report = await get('/v1/resilience', {pairs: hasPairs}, {slow: true})
      const config = await loadingConfig
      if (isCurrent()) render(matrixTable(report, Date.parse(report.as_of ?? '') || now(), config), report)
    } catch (error) {
      if (isCurrent()) render(failureState(error, load))
    }
  }
  return load()
}
