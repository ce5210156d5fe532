/** Figures as people read them, and lists whose elements stay. */
import {make} from './page.js'
import {language, t} from './text.js'

/** A length of time: 0:41, 12:05, 1:02:05. @param {number} ms */
export function clock(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1_000))
  const two = (/** @type {number} */ number) => String(number).padStart(2, '0')
  const [hours, minutes] = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60]
  return hours ? `${hours}:${two(minutes)}:${two(seconds % 60)}` : `${minutes}:${two(seconds % 60)}`
}

/** A round length of time, as targets have it: 20 s, 4 h. @param {number} ms */
export function span(ms) {
  if (ms < 120_000) return t('{seconds} s', {seconds: Math.round(ms / 1_000)})
  if (ms < 7_200_000) return t('{minutes} min', {minutes: Math.round(ms / 60_000)})
  return t('{hours} h', {hours: Math.round(ms / 3_600_000)})
}

/** In English, too, the day comes before the month, and a day has 24 hours. @type {Record<string, string>} */
const LOCALES = {en: 'en-GB'}
/** @type {Map<string, any>} */
const formats = new Map()

/**
 * The format of this kind in the language of the page. There are a few, and making one is slow.
 * @template F
 * @param {new (language: string, options: object) => F} Format
 * @param {object} options
 * @returns {F}
 */
function format(Format, options) {
  const name = `${language()} ${JSON.stringify(options)}`
  const made = formats.get(name) ?? new Format(LOCALES[language()] ?? language(), options)
  formats.set(name, made)
  return made
}

/** A share from 0 to 1, or a dash if there is none. @param {number | null | undefined} share */
export function percent(share) {
  return share == null ? '–' : format(Intl.NumberFormat, {style: 'percent', maximumFractionDigits: 0}).format(share)
}

/** A whole number: 1,234,567. @param {number} number */
export const count = number => format(Intl.NumberFormat, {}).format(number)

/**
 * A moment, in the time zone of this computer.
 * @param {number | string} at
 * @param {Intl.DateTimeFormatOptions} options
 */
export const moment = (at, options) => format(Intl.DateTimeFormat, options).format(new Date(at))

/** Writes a text or a number, if it is another one. @param {Element} element @param {string | number} text */
export function write(element, text) {
  const shown = typeof text === 'number' ? count(text) : text
  if (element.textContent !== shown) element.textContent = shown
}

/**
 * Shows each item by an element of its own, which stays while the item is there: so do the focus and a selection.
 * @template T
 * @param {Element} list
 * @param {T[]} items
 * @param {(item: T) => string} key
 * @param {() => HTMLElement} make
 * @param {(element: any, item: T) => void} show
 */
export function keep(list, items, key, make, show) {
  const keys = new Set(items.map(key))
  /** @type {Map<string | undefined, HTMLElement>} */
  const elements = new Map()
  for (const element of /** @type {HTMLElement[]} */ ([...list.children])) {
    if (keys.has(element.dataset.key ?? '')) elements.set(element.dataset.key, element)
    else element.remove()
  }
  const focused = document.activeElement
  let next = list.firstElementChild
  for (const item of items) {
    const element = elements.get(key(item)) ?? make()
    element.dataset.key = key(item)
    if (element === next) next = next.nextElementSibling
    else list.insertBefore(element, next)
    show(element, item)
  }
  // An element that changes its place loses the focus.
  if (focused instanceof HTMLElement && focused !== document.activeElement && list.contains(focused)) {
    focused.focus({preventScroll: true})
  }
}

/** Shows what is known of something, each fact with its name. @param {Element} list @param {[string, string][]} facts */
export function showFacts(list, facts) {
  const fact = () => make('div', {}, make('dt'), make('dd'))
  keep(list, facts, ([name]) => name, fact, ({children: [name, value]}, [title, text]) => {
    write(name, title)
    // An address stays text, too: it may come from the customer.
    write(value, text)
  })
}

/** A copy of the element in a template. @param {string} id */
export function copy(id) {
  const template = /** @type {HTMLTemplateElement} */ (document.getElementById(id))
  return /** @type {HTMLElement} */ (template.content.firstElementChild?.cloneNode(true))
}
