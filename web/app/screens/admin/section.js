// What the administration frame gives to a section, and the parts that sections share.

import {badge} from '../../components/widgets.js'
import {h, icon} from '../../core/dom.js'
import {t} from '../../core/i18n.js'

/**
 * @typedef {object} SectionContext
 * @property {HTMLElement} page An empty `.page`.
 * @property {AbortSignal} signal Aborted when the user leaves the section.
 * @property {import('../../core/router.js').ScreenContext['user']} user
 * @property {(listener: (location: SectionLocation) => void) => void} onLocation
 */

/** @typedef {{segments: string[], query: URLSearchParams}} SectionLocation */
/** @typedef {{label: string, before?: string | null, after?: string | null}} ChangeRow */

/**
 * Builds a list of terms and values, omitting terms without a value.
 * @param {[string, Node | string | null | undefined][]} pairs
 */
export function facts(pairs) {
  const rows = pairs.flatMap(([term, value]) => (value ? [h('dt', null, term), h('dd', null, value)] : []))
  return h('dl', {class: 'facts facts--wide'}, ...rows)
}

/**
 * Builds a highlighted note.
 * @param {string} text
 * @param {'accent' | 'warn' | 'bad'} tone
 */
export function callout(text, tone = 'accent') {
  const mark = icon(tone === 'accent' ? 'info' : 'alert')
  return h('p', {class: `callout is-${tone}`}, mark, h('span', null, text))
}

/**
 * Builds the contents of a plan dialog, without the dialog's default highlight.
 * @param {import('../../core/dom.js').Child[]} parts
 */
export const planOf = (...parts) => h('div', {class: 'stack admin-plan'}, parts)

/**
 * Builds a table of old and new values.
 * @param {ChangeRow[]} rows
 */
export function changeTable(rows) {
  const heads = [t('admin-setting'), t('admin-before'), t('admin-after')]
  const row = (/** @type {ChangeRow} */ {label, before, after}) =>
    h(
      'tr',
      null,
      h('th', {scope: 'row'}, label),
      h('td', {class: 'old'}, before || '–'),
      h('td', null, h('b', null, after || '–')),
    )
  const table = h(
    'table',
    {class: 'table table--wrap'},
    h('thead', null, h('tr', null, ...heads.map(head => h('th', {scope: 'col'}, head)))),
    h('tbody', null, ...rows.map(row)),
  )
  return h('div', {class: 'boxed'}, table)
}

/**
 * Builds a filter's drop-down list, labelled inside its border.
 * @param {string} label
 * @param {{value: string, label: string}[]} options
 * @param {(value: string) => void} onChange
 * @param {string} value
 */
export function filterSelect(label, options, onChange, value = '') {
  const items = options.map(option => h('option', {value: option.value}, option.label))
  const control = /** @type {HTMLSelectElement} */ (h('select', null, ...items))
  control.value = value
  control.addEventListener('change', () => onChange(control.value))
  const caption = h('span', {class: 'muted'}, label)
  return h('label', {class: 'btn admin-filter'}, caption, control, icon('chevron-down', 'icon--sm'))
}

/** Builds the badge that marks an added or edited row of a form. @param {boolean} isAdded */
export function editBadge(isAdded) {
  return isAdded ? badge(t('admin-added'), 'good') : badge(t('admin-edited'), 'warn')
}

/**
 * Returns the trimmed value of a form's control, or an empty string if there is none.
 * @param {HTMLFormElement} form
 * @param {string} name
 */
export function inputValue(form, name) {
  return String(new FormData(form).get(name) ?? '').trim()
}

/**
 * Saves `text` as a file.
 * @param {string} name
 * @param {string | Blob} text
 * @param {string} type
 */
export function saveFile(name, text, type) {
  const url = URL.createObjectURL(new Blob([text], {type}))
  h('a', {href: url, download: name}).click()
  setTimeout(() => URL.revokeObjectURL(url), 60_000)
}

/** Returns the audit reason of a screen that the guided set-up has opened. */
export const setupReason = () => (new URLSearchParams(location.search).has('setup') ? t('setup-reason') : '')
