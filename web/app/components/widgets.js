/** Stateless building blocks. All of them can be used inside `patch`. */
import {describeError} from '../core/api.js'
import {h, icon} from '../core/dom.js'
import {formatNumber, initials} from '../core/format.js'
import {t} from '../core/i18n.js'
import {readScope} from '../core/store.js'

/**
 * @typedef {import('../core/dom.js').Child} Child
 * @typedef {'neutral' | 'accent' | 'good' | 'warn' | 'bad' | 'violet' | 'teal'} Tone
 * @typedef {string | false | null} OptionalTone A `Tone`, or none.
 */

const AVATAR_TONES = ['accent', 'violet', 'teal', 'good', 'warn']

/** @param {OptionalTone} [tone] */
const toneClass = tone => tone && `is-${tone}`

/** Returns the icon that conveys a tone without colour. @param {OptionalTone} [tone] */
export const toneIcon = tone =>
  icon(tone === 'bad' || tone === 'warn' ? 'alert' : tone === 'good' ? 'check-circle' : 'info')

/**
 * Builds a button, or a link that looks like one if `href` is given.
 * @param {Child} label
 * @param {{icon?: string, kind?: OptionalTone, small?: boolean, iconOnly?: boolean} & Record<string, any>} [options]
 */
export function button(label, {icon: name, kind, small, iconOnly, class: className, ...attributes} = {}) {
  const classes = ['btn', kind && `btn--${kind}`, small && 'btn--sm', iconOnly && 'btn--icon', className]
  const naming = iconOnly ? {'aria-label': label, title: label} : {}
  const all = {type: attributes.href ? null : 'button', class: classes, ...naming, ...attributes}
  return h(/** @type {'button'} */ (attributes.href ? 'a' : 'button'), all, name && icon(name), !iconOnly && label)
}

/** @param {Child} text @param {OptionalTone} [tone] @param {{dot?: boolean}} [options] */
export const badge = (text, tone, {dot} = {}) =>
  h('span', {class: ['badge', toneClass(tone)]}, dot && h('i', {class: 'dot'}), text)

/** Shows a person's initials, in a colour derived from the name. @param {string} name @param {{large?: boolean}} [options] */
export function avatar(name, {large} = {}) {
  const hash = [...name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0)
  const classes = ['avatar', large && 'avatar--lg', toneClass(AVATAR_TONES[hash % AVATAR_TONES.length])]
  return h('span', {class: classes, 'aria-hidden': 'true', 'data-initials': initials(name)})
}

/** @param {{label: Child, value: Child, note?: Child, tone?: OptionalTone, href?: string | false | null, chart?: Child} & Record<string, any>} options */
export const statTile = ({label, value, note, tone, href, chart, ...attributes}) =>
  h(
    href ? 'a' : 'div',
    {class: ['stat', toneClass(tone)], href, ...attributes},
    h('span', {class: 'stat__label'}, label),
    h('span', {class: 'stat__value num'}, value),
    chart,
    note && h('span', {class: 'stat__note'}, note),
  )

/** @param {{title?: Child, subtitle?: Child, actions?: Child} & Record<string, any>} options @param {Child[]} children */
export const card = ({title, subtitle, actions, class: className, ...attributes}, ...children) =>
  h(
    'section',
    {class: ['card', className], ...attributes},
    title &&
      h(
        'div',
        {class: 'card__head'},
        h('h2', null, title),
        subtitle && h('small', null, subtitle),
        actions && h('div', {class: 'row row--wrap push card__actions'}, actions),
      ),
    children,
  )

/** @param {{tone?: OptionalTone, title: Child, detail?: Child, actions?: Child} & Record<string, any>} options */
export const banner = ({tone = 'accent', title, detail, actions, ...attributes}) =>
  h(
    'div',
    {class: ['banner', toneClass(tone)], role: tone === 'bad' ? 'alert' : 'status', ...attributes},
    toneIcon(tone),
    h('div', {class: 'lines grow'}, h('b', {class: 'banner__title'}, title), detail && h('small', null, detail)),
    actions && h('div', {class: 'row row--wrap banner__actions'}, actions),
  )

/**
 * @param {string} label
 * @param {readonly {label: string, href?: string, onclick?: (event: Event) => unknown, current?: boolean, count?: number | null}[]} items
 */
export function tabs(label, items) {
  const links = items.map(({label, href, onclick, current, count}) =>
    h(
      href ? 'a' : 'button',
      {class: 'tab', href, onclick, type: href ? null : 'button', 'aria-current': current && (href ? 'page' : 'true')},
      label,
      count ? h('span', {class: 'count'}, formatNumber(count)) : null,
    ),
  )
  return h('nav', {class: 'tabs', 'aria-label': label}, links)
}

/**
 * @template Value
 * @param {string} label
 * @param {readonly {value: Value, label: string}[]} options
 * @param {unknown} current
 * @param {(value: Value) => unknown} onSelect
 */
export function segmented(label, options, current, onSelect) {
  const buttons = options.map(({value, label}) =>
    h('button', {type: 'button', 'aria-pressed': value === current, onclick: () => onSelect(value)}, label),
  )
  return h('div', {class: 'segmented', role: 'group', 'aria-label': label}, buttons)
}

/** @param {{label: string} & Record<string, any>} options The rest are attributes of the input. */
export const searchBox = ({label, ...attributes}) =>
  h(
    'label',
    {class: 'search'},
    icon('search'),
    h('input', {type: 'search', placeholder: label, 'aria-label': label, ...attributes}),
  )

/** @param {{icon?: string, title: Child, detail?: Child, action?: Child}} options */
export const emptyState = ({icon: name, title, detail, action}) =>
  h(
    'div',
    {class: 'empty'},
    name && h('span', {class: 'glyph glyph--lg is-neutral'}, icon(name)),
    h('b', null, title),
    detail && h('p', {class: 'muted'}, detail),
    action,
  )

export const loadingState = () =>
  h(
    'div',
    {class: 'empty empty--loading', role: 'status'},
    h('i', {class: 'spinner'}),
    h('span', {class: 'muted'}, t('state-loading')),
  )

/** @param {unknown} error @param {() => unknown} [retry] */
export const errorState = (error, retry) =>
  h(
    'div',
    {class: 'empty', role: 'alert'},
    h('span', {class: 'glyph glyph--lg is-bad'}, icon('alert')),
    h('b', null, t('state-failed')),
    h('p', {class: 'muted'}, describeError(error)),
    retry && button(t('action-retry'), {onclick: () => retry()}),
  )

/** Replaces data that the user's scope hides, which must not look like no activity. */
export const outOfScopeState = (title = t('scope-outside')) =>
  emptyState({icon: 'lock', title, detail: t('scope-outside-detail')})

/** Builds the empty state of a list that the user's scope may have filtered. @param {{icon: string, title: string, detail: string}} options */
export const scopedEmptyState = options =>
  emptyState(readScope() ? {...options, detail: `${t('scope-filtered')} ${options.detail}`} : options)
