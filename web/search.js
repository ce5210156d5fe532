/**
 * A list that is searched while somebody types. Its answers come late, and what was typed decides: while the list is still that of
 * another text, nothing in it can be chosen, and Enter waits for the right one.
 */
import {keep, write} from './figures.js'
import {make} from './page.js'
import {stopwatch} from './stopwatch.js'
import {t} from './text.js'

const PAUSE_MS = 150
/** A list that has just changed is not the one that somebody has aimed at. */
const SEEN_MS = 500
/** Whoever has pressed Enter does something else after that. */
const WAITS_MS = 3_000

/** How many searches have begun. A form that opens again has nothing to do with answers for the one before. */
let begun = 0

/**
 * Searches in a form with a field `filter`, a list of buttons and a place to say why nothing happens.
 * @template Row
 * @param {HTMLFormElement} form
 * @param {{
 *   read: (text: string) => Promise<{rows: Row[], none: string}>,
 *   key: (row: Row) => string,
 *   isNamed: (row: Row, text: string) => boolean,
 *   hasWords: (row: Row, text: string) => boolean,
 *   make: () => HTMLElement,
 *   show: (button: any, row: Row) => void,
 * }} of `none` says why there are no rows; `isNamed` tells whether a text is all of what a row is called,
 * and `hasWords` whether it is whole words of that
 */
export function search(form, {read, key, isNamed, hasWords, make: makeButton, show}) {
  const list = /** @type {HTMLElement} */ (form.querySelector('.choices'))
  const note = /** @type {Element} */ (form.querySelector('[role=status]'))
  const filter = /** @type {HTMLInputElement} */ (form.elements.namedItem('filter'))
  const typed = () => filter.value.trim()
  const own = (begun += 1)
  /** @type {Row[]} */
  let rows = []
  let changed = -Infinity
  /** Measures since Enter was pressed for a list that is not there yet. @type {(() => number) | undefined} */
  let waits
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let pause

  async function look() {
    clearTimeout(pause)
    const text = typed()
    const found = await read(text)
    // Something else was typed meanwhile.
    if (text !== typed() || own !== begun) return
    const before = rows.map(key).join()
    rows = found.rows
    if (rows.map(key).join() !== before) changed = performance.now()
    // Buttons stay: somebody may be pressing one while the list changes.
    keep(list, rows, key, makeButton, show)
    if (!rows.length) list.append(make('span', {}, found.none))
    list.inert = false
    const waited = waits?.()
    waits = undefined
    write(note, '')
    if (waited === undefined) return
    if (waited < WAITS_MS) choose(false)
    else write(note, t('That took long. Look, and press Enter again.'))
  }

  /**
   * Takes the only one that fits, or the one that is called so.
   * @param {boolean} isSeen whether somebody can have seen the list. Otherwise a part of a word is not enough: Joanna is not Anna
   */
  function choose(isSeen) {
    const named = rows.filter(row => isNamed(row, typed()))
    const [row, ...others] = named.length ? named : rows
    if (!typed()) return write(note, t('Type a name or a number, or choose from the list.'))
    if (others.length) return write(note, t('Several fit: type more, or choose from the list.'))
    if (row && !isSeen && !hasWords(row, typed())) return write(note, t('The list has just changed: look again.'))
    const buttons = /** @type {HTMLButtonElement[]} */ ([...list.querySelectorAll('button')])
    if (row) form.requestSubmit(buttons[rows.indexOf(row)])
  }

  filter.oninput = () => {
    list.inert = true
    waits = undefined
    write(note, '')
    clearTimeout(pause)
    pause = setTimeout(look, PAUSE_MS)
  }
  filter.onkeydown = event => {
    // It may also end the choice of a Japanese or Chinese word.
    if (event.key !== 'Enter' || event.isComposing) return
    // Browsers would press the first button.
    event.preventDefault()
    if (!list.inert) return choose(performance.now() - changed >= SEEN_MS)
    waits = stopwatch()
    write(note, t('Searching…'))
    look()
  }
  list.onclick = event => {
    // Only a pointer takes what lies below it now.
    const isNew = event.detail > 0 && performance.now() - changed < SEEN_MS
    if (!list.inert && !isNew) return
    event.preventDefault()
    write(note, isNew ? t('The list has just changed: look again.') : t('Searching…'))
  }
  list.replaceChildren()
  write(note, '')
  list.inert = true
  look()
}
