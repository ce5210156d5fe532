/** A button that opens a menu, following the ARIA menu button pattern. */
import {h, icon} from '../core/dom.js'

/**
 * @typedef {import('../core/dom.js').Child} Child
 * @typedef {object} MenuAction
 * @property {string} label
 * @property {string} [icon]
 * @property {Child} [lead] Precedes the label.
 * @property {Child} [hint] Follows the label.
 * @property {boolean} [current] Makes the item a radio item.
 * @property {() => unknown} [run]
 * @property {string} [href]
 * @property {string | null} [target]
 * @typedef {MenuAction | {title: string} | string | false | null | undefined} MenuItem A string is a separator.
 */

const GAP_PX = 6

/** @type {{anchor: HTMLElement, close: () => void} | undefined} */
let opened

/** @param {MenuItem} item @param {() => void} close */
function renderItem(item, close) {
  if (!item) return null
  if (typeof item === 'string') return h('hr')
  if ('title' in item) return h('small', {class: 'menu__title truncate', role: 'presentation'}, item.title)
  const {label, lead, hint, current, run, href, target} = item
  const onclick = () => {
    close()
    run?.()
  }
  const role = current === undefined ? 'menuitem' : 'menuitemradio'
  return h(
    href ? 'a' : 'button',
    {
      class: 'menu__item',
      role,
      'aria-checked': current,
      tabindex: -1,
      href,
      target,
      type: href ? null : 'button',
      onclick,
    },
    item.icon && icon(item.icon),
    lead,
    h('span', {class: 'grow'}, label),
    hint && h('small', null, hint),
    current && icon('check'),
  )
}

/** Places `list` below `anchor`, or else above it, within the window. @param {HTMLElement} list @param {Element} anchor */
function place(list, anchor) {
  const {left, right, top, bottom} = anchor.getBoundingClientRect()
  const {offsetWidth: width, offsetHeight: height} = list
  const x = left + width + GAP_PX > innerWidth ? right - width : left
  const y = bottom + height + 2 * GAP_PX > innerHeight ? top - height - GAP_PX : bottom + GAP_PX
  list.style.setProperty('left', `${Math.max(GAP_PX, Math.min(x, innerWidth - width - GAP_PX))}px`)
  list.style.setProperty('top', `${Math.max(GAP_PX, y)}px`)
}

/** @param {HTMLElement} anchor @param {string} label @param {readonly MenuItem[]} items */
function open(anchor, label, items) {
  const listeners = new AbortController()
  const close = () => {
    opened = undefined
    listeners.abort()
    if (list.contains(document.activeElement)) anchor.focus()
    anchor.ariaExpanded = 'false'
    layer.remove()
  }
  const entries = items.map(item => renderItem(item, close))
  const list = h('div', {class: 'menu', role: 'menu', 'aria-label': label}, entries)
  const choices = [...list.querySelectorAll(/** @type {'button'} */ ('.menu__item'))]
  list.addEventListener('keydown', event => {
    const at = choices.indexOf(/** @type {HTMLButtonElement} */ (document.activeElement))
    const next = {ArrowDown: (at + 1) % choices.length, ArrowUp: at - 1, Home: 0, End: -1}[event.key]
    if (event.key === 'Tab' || event.key === 'Escape') close()
    if (next === undefined && event.key !== 'Escape') return
    event.preventDefault()
    event.stopPropagation()
    if (next !== undefined) choices.at(next)?.focus()
  })
  /** @param {Event} event */
  const closeIfOutside = event => event.composedPath().some(node => node === list || node === anchor) || close()
  for (const name of ['pointerdown', 'focusin', 'resize'])
    addEventListener(name, closeIfOutside, {signal: listeners.signal})
  // The shell's menus need a landmark of their own, because a screen that finishes loading empties `main`.
  const landmark = anchor.closest('dialog, main')
  const layer = landmark ? list : h('section', {'aria-label': label}, list)
  const container = landmark ?? document.body
  container.append(layer)
  place(list, anchor)
  anchor.ariaExpanded = 'true'
  opened = {anchor, close}
  if (choices[0]) choices[0].tabIndex = 0
  choices[0]?.focus()
}

/**
 * Builds the button. It has no state, so it can be used inside `patch`.
 * @param {object} options
 * @param {string} options.label The accessible name, and the text unless there is a `trigger`.
 * @param {Child} [options.trigger] The button's content.
 * @param {string} [options.class]
 * @param {() => readonly MenuItem[]} options.items Called each time the menu opens.
 */
export function menu({label, trigger, class: className = 'btn', items}) {
  /** @param {Event} event */
  const onclick = event => {
    const anchor = /** @type {HTMLElement} */ (event.currentTarget)
    const wasOpen = opened?.anchor === anchor
    opened?.close()
    if (!wasOpen) open(anchor, label, items())
  }
  const attributes = {
    type: 'button',
    class: className,
    'aria-haspopup': 'menu',
    'aria-label': trigger ? label : null,
    onclick,
  }
  return h('button', attributes, trigger ?? [label, icon('chevron-down', 'icon--sm')])
}
