/** The consent values of a call list, with their counts and a choice of their effect. */
import {choice, columnName, mappingTable} from '../../components/mapping.js'
import {h} from '../../core/dom.js'
import {formatNumber} from '../../core/format.js'
import {t} from '../../core/i18n.js'

const labelOf = (/** @type {string} */ effect) => t(`campaigns-verdict-${effect}`)

/**
 * Builds the choice of an effect for a call list's struck-through rows, if it has any.
 * @param {import('../../api-types.js').ListReport} report
 * @param {string} effect Empty until the user has decided.
 * @param {(effect: string) => void} onDecide
 */
export function struckRows({struck_rows: count}, effect, onDecide) {
  if (!count) return false
  const label = t('campaigns-struck-rows', {count: formatNumber(count)})
  return h(
    'label',
    {class: 'field field__label'},
    h('span', {class: 'label'}, label),
    choice(label, ['call', 'exclude'], effect || 'undecided', labelOf, onDecide),
  )
}

/**
 * @param {import('../../api-types.js').ListReport} report
 * @param {(key: string, effect: string) => void} onDecide `key` has the form `COLUMN:VALUE`.
 */
export function consentValues({consent, rows}, onDecide) {
  const cells = consent.flatMap(column => {
    const name = columnName(column)
    const listed = column.values.map(({value, rows, effect}) => {
      const key = `${column.sheet}!${column.position}:${value ?? effect}`
      if (typeof value !== 'string')
        return {key, cells: [name, t('campaigns-other-values'), formatNumber(rows), labelOf(effect)]}
      const text = value || t('campaigns-empty-value')
      const label = t('campaigns-verdict-of', {value: text, column: name})
      const control = choice(label, ['call', 'exclude'], effect, labelOf, chosen => onDecide(key, chosen))
      return {key, cells: [name, text, formatNumber(rows), control]}
    })
    // The response is sorted by effect, so a decision would move its row.
    return listed.sort((a, b) => a.key.localeCompare(b.key))
  })
  const title = t('campaigns-consent-values')
  const headings = [t('mapping-column'), t('campaigns-value'), t('mapping-count'), t('campaigns-verdict')]
  const hasConsent = consent.some(({values}) => values.some(({effect}) => effect !== 'none'))
  return [
    cells.length > 0 && [h('h3', {class: 'label'}, title), mappingTable(title, headings, cells)],
    rows > 0 && !hasConsent && h('p', {class: 'muted'}, t('campaigns-no-consent-column')),
  ]
}
