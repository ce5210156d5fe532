/**
 * The language of the page. English stands in the code and in the markup, translations in `language/texts`:
 * `t('{count} call waits', '{count} calls wait', {count})`, and `<h2 data-t>My day</h2>`.
 */
import {fill, id, read} from './fluent.js'

/** The languages, as they call themselves. */
const LANGUAGES = {en: 'English', uk: 'Українська', ru: 'Русский'}
const CHOSEN = 'quorumcall.language'
const PATIENCE_MS = 2_000
const AGAIN_MS = 10_000

/** @type {Set<() => void>} */
const readers = new Set()
/** @type {Map<string, import('./fluent.js').Message>} */
let messages = new Map()
let current = 'en'
let wanted = 'en'

/** The code of the language in which the page is now. */
export const language = () => current

/**
 * A text in the language of the page. Of two texts, the first is for one thing; the first value counts them.
 * @param {string} text
 * @param {string | import('./fluent.js').Values} [many]
 * @param {import('./fluent.js').Values} [values]
 */
export function t(text, many = {}, values = {}) {
  if (typeof many !== 'string') return fill(messages.get(id(text)) ?? text, many, current)
  const count = Number(Object.values(values)[0])
  const english = new Intl.PluralRules('en').select(count) === 'one' ? text : many
  return fill(messages.get(id(many)) ?? english, values, current)
}

/**
 * The name of something in the language of the page.
 * @param {{name: string, names?: Record<string, string>}} named
 */
export const nameOf = ({name, names}) => names?.[current] ?? name

/** Translates the elements that have `data-t`, also those in templates. @param {ParentNode} root */
export function translate(root = document) {
  for (const element of /** @type {NodeListOf<HTMLElement>} */ (root.querySelectorAll('[data-t]'))) {
    // The English text goes along when a template is copied.
    element.dataset.t ||= element.textContent?.trim().replace(/\s+/g, ' ')
    element.textContent = t(element.dataset.t ?? '')
  }
  root.querySelectorAll('template').forEach(template => translate(template.content))
}

/** Runs this now, and whenever the page has changed its language. @param {() => void} show */
export function inEachLanguage(show) {
  readers.add(show)
  show()
}

/** Makes it the language of all pages in this browser. @param {string} code */
export function setLanguage(code) {
  localStorage.setItem(CHOSEN, code)
  return speak(code)
}

/** Fills a list with the languages: the page is in the one that is chosen. @param {HTMLSelectElement} select */
export function offerLanguages(select) {
  select.replaceChildren(...Object.entries(LANGUAGES).map(([code, name]) => new Option(name, code)))
  select.onchange = () => setLanguage(select.value)
  inEachLanguage(() => (select.value = current))
}

/** @param {string} code */
async function speak(code) {
  wanted = code
  const texts = code === 'en' ? '' : await textsOf(code)
  if (wanted !== code) return
  // Without its texts, a language is not shown.
  if (texts === undefined) {
    setTimeout(() => wanted === code && speak(code), AGAIN_MS)
    return
  }
  messages = read(texts)
  current = code
  document.documentElement.lang = code
  translate()
  readers.forEach(show => show())
}

/** @param {string} code */
async function textsOf(code) {
  try {
    const answer = await fetch(`/texts/${code}.ftl`, {signal: AbortSignal.timeout(PATIENCE_MS)})
    return answer.ok ? await answer.text() : undefined
  } catch {
    return undefined
  }
}

/** What was chosen, or the first language of the browser that pages have. */
function preferred() {
  const tags = [localStorage.getItem(CHOSEN), ...navigator.languages]
  const codes = tags.map(tag => tag?.split('-')[0] ?? '')
  return codes.find(code => code in LANGUAGES) ?? 'en'
}

// Another tab has changed it.
addEventListener('storage', ({key}) => {
  if (key === CHOSEN) speak(preferred())
})
await speak(preferred())
