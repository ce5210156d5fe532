// Shows a configuration plan: old and new values, and the effects on queues.

import {badge} from '../../../components/widgets.js'
import {h, icon} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {callout} from '../section.js'
import {changeRows, describeTreatment} from './fields.js'
import {nameIn} from './model.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {'added' | 'changed' | 'removed'} ChangeKind */

/**
 * @typedef {object} Plan
 * @property {{kind: string, id: string, change: ChangeKind, fields: import('./fields.js').FieldChange[]}[]} changes
 * @property {{queue: string, before: number, after: number}[]} staffing
 * @property {{queue: string, treatment: string | {queue: string}}[]} arrivals
 * @property {string[]} [warnings] The single points of failure that the plan creates.
 */

/** The most objects that are listed. The others are counted. */
const OBJECTS_SHOWN = 100
const TONES = /** @type {const} */ ({added: 'good', changed: 'warn', removed: 'bad'})

/** @param {ChangeKind} change */
const changeBadge = change => badge(t(`config-change-${change}`), TONES[change])

/** Counts the changed fields of a single edited object, or else the objects. @param {Plan} plan */
export function countChanges({changes}) {
  const isOneEdit = changes.length === 1 && changes[0].change === 'changed'
  return isOneEdit ? changes[0].fields.length : changes.length
}

/** @param {import('./fields.js').ChangeRow} row @param {boolean} hasBadge */
function fieldRow({label, before, after, change}, hasBadge) {
  return h(
    'tr',
    null,
    h('th', {scope: 'row'}, h('bdi', null, label)),
    h('td', {class: 'old'}, h('bdi', null, before ?? '–')),
    h('td', {class: 'config-arrow'}, icon('arrow-right', 'icon--sm')),
    h('td', null, h('b', null, h('bdi', null, after ?? '–'))),
    h('td', {class: 'num hide-sm'}, hasBadge && changeBadge(change)),
  )
}

/**
 * @param {Plan['changes'][number]} change
 * @param {Config} config
 * @param {boolean} hasHeading
 */
function objectRows({kind, id, change, fields}, config, hasHeading) {
  const heading = h(
    'span',
    {class: 'row'},
    h('span', {class: 'muted'}, t(`config-kind-${kind}`)),
    h('bdi', {class: 'grow'}, nameIn(config, kind, id)),
    changeBadge(change),
  )
  return h(
    'tbody',
    null,
    hasHeading && h('tr', {class: 'config-object'}, h('th', {scope: 'rowgroup', colspan: 5}, heading)),
    ...changeRows(kind, fields, config).map(row => fieldRow(row, !hasHeading)),
  )
}

/** @param {Plan} plan @param {Config} config */
function effects({staffing, arrivals, warnings = []}, config) {
  const staffed = staffing.map(({queue, before, after}) => {
    const text = t('config-effect-staffing', {name: nameIn(config, 'queue', queue), before, after})
    return callout(text, after === 0 ? 'warn' : 'accent')
  })
  const treated = arrivals.map(({queue, treatment}) => {
    const name = nameIn(config, 'queue', queue)
    if (typeof treatment !== 'string' && treatment.queue === queue) {
      return callout(t('config-effect-opens', {name}))
    }
    const action = describeTreatment(treatment, config)
    return callout(t('config-effect-arrivals', {name, action}), 'warn')
  })
  return [...warnings.map(text => callout(text, 'warn')), ...staffed, ...treated]
}

/**
 * @param {Plan} plan
 * @param {Config} config Gives the names of objects.
 */
export function planView(plan, config) {
  const {changes} = plan
  const hasHeadings = changes.length > 1 || changes[0].change !== 'changed'
  const head = (/** @type {string} */ text) => h('th', {scope: 'col'}, text)
  const hiddenHead = (/** @type {string} */ text, /** @type {string | null} */ classes) =>
    h('th', {scope: 'col', class: classes}, h('span', {class: 'visually-hidden'}, text))
  const heads = h(
    'tr',
    null,
    head(t('config-setting')),
    head(t('config-current')),
    hiddenHead(t('config-becomes'), null),
    head(t('config-new')),
    hiddenHead(t('config-change'), 'hide-sm'),
  )
  const table = h(
    'table',
    {class: 'table table--wrap'},
    changes.some(change => change.fields.length > 0) && h('thead', null, heads),
    ...changes.slice(0, OBJECTS_SHOWN).map(change => objectRows(change, config, hasHeadings)),
  )
  const more = changes.length - OBJECTS_SHOWN
  const region = {tabindex: 0, role: 'region', 'aria-label': t('config-plan')}
  return [
    h('div', {class: 'boxed config-plan', ...region}, table),
    ...(more > 0 ? [h('small', null, t('config-more-objects', {count: more}))] : []),
    ...effects(plan, config),
  ]
}
