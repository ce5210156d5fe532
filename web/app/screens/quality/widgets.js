/** Small pieces that several quality views share. */
import {toastError} from '../../components/toast.js'
import {badge, banner, button} from '../../components/widgets.js'
import {h} from '../../core/dom.js'
import {formatPercent} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {filter} from '../reports/filters.js'
import {choicesOf, maxPoints} from './model.js'

/** @typedef {import('./model.js').ScoreItem} ScoreItem */

/** @type {Record<string, string>} */
const STATUS_TONES = {pending: 'accent', scored: 'teal', disputed: 'warn', final: 'good'}

/** @param {number | null} score From 0 to 100. */
export const formatScore = score => formatPercent(score === null ? null : score / 100)

/** @param {{status: string}} review */
export const statusBadge = ({status}) =>
  badge(t(`quality-status-${status}`), STATUS_TONES[status] ?? 'neutral', {dot: true})

/** @param {{score: number | null, critical_failure: boolean}} result */
export const scoreLabel = ({score, critical_failure}) =>
  h(
    'span',
    {class: 'score'},
    critical_failure && badge(t('quality-critical-failure'), 'bad'),
    h('b', {class: 'num'}, formatScore(score)),
  )

/** @param {ScoreItem} item @param {number | null} points */
export function answerBadge(item, points) {
  if (points === null) return badge(t('quality-not-applicable'), 'neutral')
  const tone = points === maxPoints(item) ? 'good' : points ? 'warn' : 'bad'
  return badge(choicesOf(item).find(choice => choice.points === points)?.name, tone)
}

/** @param {ScoreItem} item */
export const itemTitle = ({name, weight, critical}) =>
  h(
    'span',
    {class: 'row row--wrap grow'},
    h('b', {class: 'lines', dir: 'auto'}, name),
    critical && badge(t('quality-critical'), 'violet'),
    weight > 0 && h('small', null, t('quality-weight-of', {weight})),
  )

export const incompleteBanner = () =>
  banner({tone: 'warn', title: t('quality-incomplete'), detail: t('quality-incomplete-detail')})

/**
 * Builds the filters of `kinds` that have options.
 * @param {import('./views.js').ViewContext} context
 * @param {('queue' | 'team' | 'agent')[]} kinds
 */
export const directoryFilters = ({directory, query}, kinds) =>
  kinds.map(kind => directory.entries[kind].size > 0 && filter(kind, query.get(kind), directory.options(kind)))

/** @param {URLSearchParams} query @param {string[]} names */
export const pickQuery = (query, names) => Object.fromEntries(names.map(name => [name, query.get(name) || null]))

/** Builds a button that runs one request at a time, and reports a failure. @param {string} label @param {() => Promise<unknown>} run @param {Parameters<typeof button>[1]} [options] */
export function requestButton(label, run, options) {
  /** @param {Event} event */
  async function onclick(event) {
    const element = /** @type {Element} */ (event.currentTarget)
    if (element.ariaBusy === 'true') return
    element.ariaBusy = 'true'
    await run().catch(toastError)
    element.ariaBusy = 'false'
  }
  return button(label, {...options, onclick})
}

/** Builds a card's footer that reads the next page. @param {() => Promise<unknown>} readPage */
export const moreFooter = readPage => h('div', {class: 'card__foot'}, requestButton(t('quality-more'), readPage))

/**
 * Returns the attributes of a control that edits `object[key]` in place.
 * @template {Record<string, any>} Target
 * @param {Target} object
 * @param {keyof Target & string} key
 */
export function bindTo(object, key) {
  const isFlag = typeof object[key] === 'boolean'
  const oninput = (/** @type {Event} */ {target}) => {
    const {type, value, checked} = /** @type {HTMLInputElement} */ (target)
    Object.assign(object, {[key]: isFlag ? checked : type === 'number' ? Number(value) : value})
  }
  return isFlag ? {type: 'checkbox', checked: object[key], oninput} : {value: object[key], oninput}
}
