/** The filter controls of reports and contact lists. Their state is in the URL. */
import {FieldError, openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {menu} from '../../components/menu.js'
import {h, icon} from '../../core/dom.js'
import {addDays, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {dayCount, daysOf, formatRange, PRESET_NAMES} from './period.js'

/** @typedef {{value: string, label: string}} Option */

/** The longest period that the API reports on. */
const DAYS_MAX = 400
const CHANNELS = ['voice', 'callback', 'outgoing', 'chat', 'email', 'message']

export const channelOptions = () => CHANNELS.map(value => ({value, label: t(`reports-channel-${value}`)}))

/** Returns a URL with the parameters that have a value. @param {string} path @param {Record<string, unknown>} values */
export function urlOf(path, values) {
  const given = Object.entries(values).flatMap(([name, value]) => (value ? [[name, String(value)]] : []))
  return given.length ? `${path}?${new URLSearchParams(given)}` : path
}

/** @param {import('./period.js').Period} period @param {AbortSignal} signal */
function chooseRange(period, signal) {
  const days = daysOf(period)
  const dayField = (/** @type {'first' | 'last'} */ name) =>
    field({
      label: t(`reports-period-${name}`),
      name,
      type: 'date',
      value: days[name],
      required: true,
      min: '2000-01-01',
      max: '2999-12-31',
    })
  return openDialog({
    title: t('reports-period-custom'),
    subtitle: t('reports-zone', {zone: timeZone()}),
    body: h('div', {class: 'field-pair'}, dayField('first'), dayField('last')),
    submitLabel: t('reports-period-apply'),
    signal,
    onSubmit(form) {
      const [from, last] = ['first', 'last'].map(name => String(new FormData(form).get(name)))
      if (last < from) throw new FieldError('last', t('reports-period-reversed'))
      const to = addDays(last, 1)
      if (dayCount({from, to}) > DAYS_MAX) throw new FieldError('last', t('reports-period-too-long', {count: DAYS_MAX}))
      setQuery({time: null, from, to})
    },
  })
}

/** @param {import('./period.js').Period} period @param {AbortSignal} signal */
export const periodMenu = (period, signal) =>
  menu({
    label: t('reports-period', {range: formatRange(period)}),
    trigger: [icon('calendar'), formatRange(period), icon('chevron-down', 'icon--sm')],
    items: () => [
      ...PRESET_NAMES.map(time => ({
        label: t(`reports-preset-${time}`),
        current: time === period.preset,
        run: () => setQuery({time, from: null, to: null}),
      })),
      '-',
      {label: `${t('reports-period-custom')}…`, run: () => chooseRange(period, signal)},
    ],
  })

/**
 * Builds a drop-down list that sets the query parameter `name`.
 * @param {string} name
 * @param {string | null | undefined} value
 * @param {Option[]} options
 * @param {{required?: boolean, alsoSet?: Record<string, string | null>}} [settings] A required filter has no "All".
 */
export function filter(name, value, options, {required, alsoSet} = {}) {
  const isUnlisted = value && !options.some(option => option.value === value)
  const all = [
    ...(required ? [] : [{value: '', label: t('reports-all')}]),
    ...options,
    ...(isUnlisted ? [{value, label: value}] : []),
  ]
  const onchange = (/** @type {Event} */ {target}) =>
    setQuery({...alsoSet, [name]: /** @type {HTMLSelectElement} */ (target).value})
  const label = t(`reports-filter-${name}`)
  const items = all.map(option => h('option', {key: option.value, value: option.value}, option.label))
  return h(
    'label',
    {class: 'filter', key: name},
    h('span', {'aria-hidden': 'true'}, label),
    h('select', {name, value: value ?? '', 'aria-label': label, onchange}, items),
    icon('chevron-down', 'icon--sm'),
  )
}
