/** Today's intervals, last week's figures and the forecast. They change slowly, so they are polled. */
import {get} from '../../../core/api.js'
import {Store} from '../../../core/store.js'
import {RETRY, repeat} from '../repeat.js'

/**
 * @typedef {import('../../../api-types.js').ReportRow} ReportRow
 * @typedef {object} History
 * @property {ReportRow[] | null} intervals Null until loaded.
 * @property {unknown} error Why the intervals could not be refreshed.
 * @property {ReportRow[]} totals With last week's figures as `earlier`.
 * @property {import('../../../api-types.js').StaffingRow[]} forecast
 */

const REPORT_INTERVAL_MS = 60_000
const FORECAST_INTERVAL_MS = 600_000

/** @param {'queues' | 'sites'} subject Only queues have a forecast. @param {AbortSignal} signal */
export function watchHistory(subject, signal) {
  const path = `/v1/reports/${subject}`
  const history = new Store(/** @type {History} */ ({intervals: null, error: null, totals: [], forecast: []}))
  const readReports = async () => {
    try {
      history.set({intervals: (await get(path, {by: '30m'}, {slow: true})).rows, error: null})
      history.set({totals: (await get(path, {compare_days: '7'}, {slow: true})).rows})
    } catch (error) {
      history.set({error, totals: []})
      return RETRY
    }
  }
  const readForecast = () =>
    get('/v1/staffing-plan', {}, {slow: true}).then(
      plan => history.set({forecast: plan.history_days ? plan.rows : []}),
      // Scoped users have no forecast, and the chart is complete without one.
      ({status}) => (status >= 500 || status === 429) && RETRY,
    )
  repeat(readReports, REPORT_INTERVAL_MS, signal)
  if (subject === 'queues') repeat(readForecast, FORECAST_INTERVAL_MS, signal)
  return history
}
