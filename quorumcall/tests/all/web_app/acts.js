// What can be pressed on a page, as actions.rs asks for it.
(() => {
  /** Links in lists are texts, and may break anywhere. */
  const PRESSED = 'button, summary, a[data-t], label.check'
  /** How far inside its edges an element is touched, in CSS pixels. */
  const INSIDE = 2

  /** What hides a part of an element, or of what it says. Empty: nothing. */
  function trouble(element) {
    element.scrollIntoView({block: 'center', inline: 'center'})
    const {left, right, top, bottom} = element.getClientRects()[0]
    const [x, y] = [(left + right) / 2, (top + bottom) / 2]
    const points = [[x, y], [left + INSIDE, y], [right - INSIDE, y], [x, top + INSIDE], [x, bottom - INSIDE]]
    for (const [x, y] of points) {
      const touched = document.elementFromPoint(x, y)
      if (!touched) return `beyond the screen at ${x}, ${y}`
      if (!element.contains(touched)) return `behind ${touched.cloneNode().outerHTML} at ${x}, ${y}`
    }
    // Both are rounded.
    const isWide = element.scrollWidth > element.clientWidth + 1
    return isWide || element.scrollHeight > element.clientHeight + 1 ? 'too small for its text' : ''
  }

  return {
    /** All of it now: its text in English if the markup has that, what it says instead, and what is wrong. */
    now() {
      // Whatever is open lies over the others.
      const open = document.querySelector('dialog[open]') ?? document.querySelector('header details[open]')
      const all = [...(open ?? document).querySelectorAll(PRESSED)].filter(element => element.checkVisibility())
      return all.map(element => {
        const text = element.matches('[data-t]') ? element : element.querySelector('[data-t]')
        return {english: text?.dataset.t ?? '', says: (text ?? element).textContent, trouble: trouble(element)}
      })
    },
    /** The English texts of all buttons in these parts of the markup, shown or not. */
    ever(parts) {
      const all = [...document.querySelectorAll(parts)].map(part => part.content ?? part)
      return all.flatMap(part => [...part.querySelectorAll('button[data-t]')].map(({dataset}) => dataset.t))
    },
  }
})()
