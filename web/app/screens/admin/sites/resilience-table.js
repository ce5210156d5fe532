// The failure matrix as a table. Each failure has a row of figures, followed by its weaknesses.

import {badge} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {formatNumber, formatServiceLevel, formatSpan, isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {drillCommand, isShortfall, queueNameOf, worstFirst} from './resilience-model.js'

/** @typedef {import('./resilience-model.js').Row} Row */
/** @typedef {import('../config/model.js').Config} Config */

/** @type {Record<string, string>} */
const TONES = {critical: 'bad', degraded: 'warn', tolerated: 'good'}
const FIGURES = ['quorum', 'pause', 'recovery', 'callers', 'level', 'peak', 'drill']
const DAY_MS = 86_400_000

/** Formats tenths of a second, because most pauses are shorter than one. @param {number | null} ms */
const formatSeconds = ms => (ms === null ? '–' : t('resilience-seconds', {seconds: formatNumber(ms / 1000, 1)}))

/** @param {number} ms */
const formatAge = ms =>
  ms < 2 * DAY_MS
    ? t('resilience-age', {span: formatSpan(Math.max(0, ms))})
    : t('resilience-age-days', {count: Math.floor(ms / DAY_MS)})

/** @param {string} predicted @param {string | null} [measured] The last drill's figure. */
const figure = (predicted, measured) =>
  h('td', {class: 'num'}, predicted, measured && h('small', null, t('resilience-measured', {value: measured})))

/** @param {Row} row @param {number} now */
function figuresRow(row, now) {
  const {text, drill} = row
  const voters = {left: row.voters_left, all: row.voters}
  return h(
    'tr',
    null,
    h('th', {scope: 'row'}, text.name),
    h('td', null, badge(text.verdict, TONES[row.verdict ?? ''] ?? 'neutral', {dot: true})),
    figure(row.keeps_quorum ? t('resilience-quorum-kept', voters) : t('resilience-quorum-lost', voters)),
    figure(formatSeconds(row.pause_ms), drill && formatSeconds(drill.pause_ms)),
    figure(formatSeconds(row.recovery_ms), drill && formatSeconds(drill.recovery_ms)),
    figure(formatNumber(row.callers_to_rescue)),
    figure(formatServiceLevel(row.service_level), drill && formatServiceLevel(drill.service_level)),
    figure(formatServiceLevel(row.peak_service_level)),
    figure(drill ? formatAge(now - drill.started_ms) : '–'),
  )
}

/**
 * Describes a weakness. The sentences use ids, so a queue's name, which the other screens show, is added.
 * @param {Row} row @param {number} index @param {Config | undefined} config
 */
function weaknessNote(row, index, config) {
  const [weakness, {effect, remedy}] = [row.weaknesses[index], row.text.weaknesses[index]]
  const name = queueNameOf(weakness, config)
  return [
    h('b', {class: !isShortfall(weakness) && 'is-bad'}, effect),
    name ? ` (${weakness.subject}: ${isolate(name)}). ` : '. ',
    t('resilience-remedy', {remedy}),
  ]
}

/** @param {Row} row @param {Config | undefined} config */
function notesRow(row, config) {
  const command = drillCommand(row)
  const notes = [
    ...row.weaknesses.map((_, index) => weaknessNote(row, index, config)),
    ...(row.more_weaknesses > 0 ? [t('resilience-more', {count: row.more_weaknesses})] : []),
    ...(command ? [[t('resilience-rehearse'), ' ', h('code', null, command)]] : []),
  ]
  if (notes.length === 0) return null
  const items = notes.map(note => h('li', null, note))
  return h('tr', {class: 'resilience-notes'}, h('td', {colspan: FIGURES.length + 2}, h('ul', null, items)))
}

/**
 * @param {import('./resilience-model.js').Report} report
 * @param {number} now The time of the report, in ms.
 * @param {Config | undefined} config The source of the queues' names.
 */
export function matrixTable(report, now, config) {
  const heads = ['failure', 'verdict', ...FIGURES].map(id =>
    h('th', {scope: 'col', class: FIGURES.includes(id) && 'num'}, t(`resilience-column-${id}`)),
  )
  const table = h(
    'table',
    {class: 'table resilience-table'},
    h('thead', null, h('tr', null, heads)),
    worstFirst(report).map(row => h('tbody', null, figuresRow(row, now), notesRow(row, config))),
  )
  return h('div', {class: 'table-wrap', tabindex: 0, role: 'region', 'aria-label': t('resilience-matrix')}, table)
}
