/** The row of key figures for today. */
import {meter} from '../../../charts/bars.js'
import {definitionOf} from '../../../charts/definitions.js'
import {sparkline} from '../../../charts/sparkline.js'
import {h, icon} from '../../../core/dom.js'
import {
  formatDuration,
  formatMeanDuration,
  formatNumber,
  formatPercent,
  formatServiceLevel,
  formatSpan,
} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {canRead, readScope} from '../../../core/store.js'
import {queueStatus} from '../queue-status.js'
import {interruptedSite} from '../rescue.js'
import {ratio, urlOf} from '../shared.js'
import {commonTarget} from './figures.js'

/**
 * @typedef {ReturnType<typeof import('./figures.js').keyFigures>} Figures
 * @typedef {Parameters<typeof import('../../../components/widgets.js').statTile>[0] & {label: string, title?: string}} Tile
 * @typedef {object} KpiInputs
 * @property {import('../centre.js').Centre} centre
 * @property {import('../centre.js').Queue[]} queues The queues that the filter selects.
 * @property {import('../centre.js').Agent[]} agents The agents that the filter selects.
 * @property {import('./selection.js').Filter} filter
 * @property {Partial<Figures>} today Empty until today's report has been read.
 * @property {Partial<Figures>[]} intervals
 * @property {Figures | null} lastWeek The same part of the day, seven days earlier.
 * @property {number[]} backlogs Recent numbers of waiting contacts, up to the current one.
 */

const TREND_INTERVALS = 12
/** Beyond this factor, last week's volume is easier to read than a percentage. */
const GROWTH_FACTOR_MAX = 4

/**
 * Describes the change since last week. A rise is bad unless the figure `isNeutral`.
 * @param {number | null | undefined} value
 * @param {number | null | undefined} before
 * @param {(difference: number) => string} format
 */
function comparison(value, before, format, isNeutral = false) {
  if (value == null || before == null) return t('dashboard-today')
  if (format(Math.abs(value - before)) === format(0)) return t('dashboard-as-last-week')
  const isUp = value > before
  const tone = isNeutral ? 'neutral' : isUp ? 'bad' : 'good'
  const delta = h(
    'span',
    {class: `delta is-${tone}`},
    icon(isUp ? 'arrow-up' : 'arrow-down', 'icon--sm'),
    h('span', {class: 'visually-hidden'}, isUp ? '+' : '−'),
    format(Math.abs(value - before)),
  )
  return h('span', {class: 'row kpi-note'}, delta, h('span', {class: 'truncate'}, t('dashboard-vs-last-week')))
}

/** @param {number | undefined} offered @param {number | undefined} before */
function volumeComparison(offered, before) {
  if (offered === undefined || !before) return t('dashboard-today')
  if (offered > GROWTH_FACTOR_MAX * before) return t('dashboard-last-week-was', {value: before})
  return comparison(offered, before, count => formatPercent(count / before), true)
}

/** @param {KpiInputs['queues']} queues */
function targetNote(queues) {
  const target = commonTarget(queues)
  if (target === null) return t('dashboard-today')
  const [threshold, ...others] = new Set(queues.map(queue => queue.target?.within_ms))
  const values = {target: formatPercent(target), threshold: formatSpan(threshold)}
  return others.length ? t('charts-target', values) : t('dashboard-target-within', values)
}

/** Returns today's occupancy of the selected agents, with its caption. @param {Pick<KpiInputs, 'centre' | 'agents' | 'filter'>} inputs */
export function occupancyOf({centre, agents, filter}) {
  if (!canRead('agent')) return {share: null, note: t('scope-outside')}
  const reported = centre.totals?.occupancy(agents) ?? null
  const count = agents.filter(({handled}) => handled !== null).length
  if (Object.keys(filter).length || readScope()) return {share: reported, note: t('dashboard-agent-count', {count})}
  const live = ratio(centre.handling_ms, centre.handling_ms + centre.available_ms)
  return {share: reported ?? live, note: t('dashboard-all-agents-today')}
}

/** Describes the tile of waiting contacts for a user who cannot see the selected queues. @returns {Tile} */
export const hiddenBacklogTile = () => ({
  label: t('dashboard-in-queue'),
  value: formatNumber(null),
  note: t('scope-outside'),
})

/**
 * Describes the callers that the number of waiting contacts omits, if there are any.
 * @param {KpiInputs['queues']} queues
 * @param {KpiInputs['centre']['alarms']} alarms
 */
export function omittedCallersNote(queues, alarms) {
  if (alarms.some(interruptedSite)) return t('dashboard-without-lost-site')
  const count = queues.reduce((total, {stranded}) => total + stranded, 0)
  return count ? t('dashboard-stranded', {count}) : null
}

/** @param {KpiInputs} inputs @returns {Tile[]} */
export function kpiTiles({centre, agents, queues, filter, today, intervals, lastWeek, backlogs}) {
  const recent = intervals.filter(it => it.offered !== undefined).slice(-TREND_INTERVALS)
  const trend = (/** @type {keyof Figures} */ name) => sparkline(recent.map(it => it[name]))
  // Contacts cannot be searched by team.
  const contacts = (/** @type {string} */ figure) =>
    filter.team ? undefined : urlOf('/contacts', {queue: filter.queue, site: filter.site, counted_as: figure})
  const waiting = backlogs.at(-1) ?? 0
  const tones = queues.filter(it => waiting && it.waiting).map(it => queueStatus(it).tone)
  const backlogTone = /** @type {const} */ (['bad', 'warn']).find(tone => tones.includes(tone))
  const longest = Math.max(0, ...queues.map(it => it.longest_wait_ms ?? 0))
  const waitNote = filter.site
    ? t('dashboard-waiting-at-site')
    : t('dashboard-longest-wait-is', {wait: formatDuration(longest)})
  const points = (/** @type {number} */ share) =>
    t('dashboard-points', {points: formatNumber(share * 100, share < 0.1 ? 1 : 0)})
  const occupancy = occupancyOf({centre, agents, filter})
  const isBelowTarget = today.serviceLevel != null && today.serviceLevel < (commonTarget(queues) ?? 0)
  const isScoped = readScope() !== null
  return [
    {
      label: t('dashboard-service-level'),
      title: definitionOf('service-level'),
      value: formatServiceLevel(today.serviceLevel),
      tone: isBelowTarget ? 'warn' : undefined,
      note: targetNote(queues),
      chart: trend('serviceLevel'),
      href: contacts('offered'),
    },
    isScoped && !queues.length
      ? hiddenBacklogTile()
      : {
          label: t('dashboard-in-queue'),
          title: definitionOf('waiting'),
          value: formatNumber(waiting),
          tone: backlogTone,
          note:
            omittedCallersNote(queues, centre.alarms) ??
            (waiting ? waitNote : t(isScoped ? 'dashboard-own-queues' : 'dashboard-none-waiting')),
          chart: sparkline(backlogs, {tone: backlogTone}),
        },
    {
      label: t('dashboard-offered'),
      title: definitionOf('offered'),
      value: formatNumber(today.offered),
      note: volumeComparison(today.offered, lastWeek?.offered),
      // The running interval is incomplete, and would always look like a drop.
      chart: sparkline(recent.slice(0, -1).map(it => it.offered)),
      href: contacts('offered'),
    },
    {
      label: t('dashboard-abandoned'),
      title: definitionOf('abandon-rate', today),
      value: formatPercent(today.abandonRate, 1),
      note: comparison(today.abandonRate, lastWeek?.abandonRate, points),
      chart: trend('abandonRate'),
      href: contacts('abandoned'),
    },
    {
      label: t('dashboard-asa'),
      title: definitionOf('asa'),
      value: formatMeanDuration(today.asa),
      note: comparison(today.asa, lastWeek?.asa, formatMeanDuration),
      chart: trend('asa'),
      href: contacts('answered'),
    },
    {
      label: t('dashboard-aht'),
      title: definitionOf('aht'),
      value: formatMeanDuration(today.aht),
      note: comparison(today.aht, lastWeek?.aht, formatMeanDuration),
      chart: trend('aht'),
      href: contacts('answered'),
    },
    {
      label: t('dashboard-occupancy'),
      title: definitionOf('occupancy'),
      value: formatPercent(occupancy.share),
      chart: occupancy.share !== null && meter(occupancy.share),
      note: occupancy.note,
      href: urlOf('/floor/agents', filter),
    },
  ]
}
