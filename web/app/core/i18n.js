/** Messages in the user's language, from a subset of Fluent. */
import {assetUrl} from './assets.js'

/**
 * @typedef {{selector: string, variants: Map<string, string>, fallback: string}} Selection
 * @typedef {string | Selection} Message
 */

/** The supported languages, by their own names. */
export const LANGUAGES = {en: 'English', uk: 'Українська', ru: 'Русский'}
const LANGUAGE_KEY = 'quorumcall.language'

const preferences = [globalThis.localStorage?.getItem(LANGUAGE_KEY), ...(globalThis.navigator?.languages ?? [])]
const current = preferences.map(tag => tag?.split('-')[0]).find(code => code && code in LANGUAGES) ?? 'en'
/** The locale of numbers and dates. British English has the day first and a 24-hour clock. */
export const LOCALE = current === 'en' ? 'en-GB' : current

const plurals = new Intl.PluralRules(LOCALE)
const numbers = new Intl.NumberFormat(LOCALE)
/** @type {Map<string, Message>} */
const messages = new Map()
/** The names of the files that have been loaded. @type {Set<string>} */
const loaded = new Set()

export const language = () => current

/** Stores the language of this browser, and reloads the page. @param {string} code */
export function setLanguage(code) {
  localStorage.setItem(LANGUAGE_KEY, code)
  location.reload()
}

/** Returns the messages of a Fluent file by id. @param {string} source */
export function parseMessages(source) {
  /** @type {Map<string, Message>} */
  const parsed = new Map()
  /** @type {Selection | undefined} */
  let selection
  for (const line of source.split('\n')) {
    const variant = /^\s+(\*?)\[([\w-]+)\]\s*(.*)$/.exec(line)
    if (variant && selection) {
      selection.variants.set(variant[2], variant[3])
      if (variant[1]) selection.fallback = variant[3]
    }
    const message = /^([a-z][\w-]*) *=\s*(.*)$/i.exec(line)
    if (!message) continue
    const selector = /^\{\s*\$(\w+)\s*->$/.exec(message[2])?.[1]
    selection = selector ? {selector, variants: new Map(), fallback: ''} : undefined
    parsed.set(message[1], selection ?? message[2])
  }
  return parsed
}

/** Makes the messages of a Fluent file available to `t`. @param {string} source */
export function addMessages(source) {
  for (const [id, message] of parseMessages(source)) messages.set(id, message)
}

/** Loads `locales/LANGUAGE/NAME.ftl`, once. @param {string} name */
export async function loadMessages(name) {
  if (loaded.has(name)) return
  const response = await fetch(assetUrl(`locales/${current}/${name}.ftl`))
  if (!response.ok) throw new Error(`${name}.ftl: HTTP ${response.status}`)
  addMessages(await response.text())
  loaded.add(name)
}

/** @param {string} id */
export const hasMessage = id => messages.has(id)

/** @param {Selection} selection @param {unknown} value */
function chooseVariant({variants, fallback}, value) {
  const plural = typeof value === 'number' ? variants.get(plurals.select(value)) : undefined
  return variants.get(String(value)) ?? plural ?? fallback
}

/** Returns a message with its placeholders filled in. @param {string} id @param {Record<string, unknown>} [values] */
export function t(id, values = {}) {
  const message = messages.get(id)
  if (message === undefined) {
    console.error(`Missing message: ${id}`)
    return id
  }
  const text = typeof message === 'string' ? message : chooseVariant(message, values[message.selector])
  return text.replace(/\{\s*(?:\$(\w+)|"([^"]*)")\s*\}/g, (_, name, literal) => {
    const value = literal ?? values[name] ?? ''
    return typeof value === 'number' ? numbers.format(value) : String(value)
  })
}

/** Returns the translated name of a code. @param {{name: string, names?: Record<string, string> | null}} named */
export const nameOf = ({name, names}) => names?.[current] ?? name
