/**
 * Reads translations, which are Fluent files, as far as pages need it: messages of one line, `{ $name }` in them, and
 * choices by a number. The crate `language` reads the same files with all of Fluent.
 * @typedef {string | {by: string, forms: Map<string, string>}} Message
 * @typedef {Record<string, string | number>} Values
 */

/** The messages of a file, by id. @param {string} file @returns {Map<string, Message>} */
export function read(file) {
  const messages = new Map()
  /** @type {Map<string, string> | undefined} */
  let forms
  for (const line of file.split('\n')) {
    const form = forms && /^\s+\*?\[(\w+)\]\s*(.*)$/.exec(line)
    if (form) {
      forms?.set(form[1], form[2])
      continue
    }
    const message = /^([A-Za-z][\w-]*) =\s*(.*)$/.exec(line)
    if (!message) continue
    const choice = /^\{\s*\$(\w+)\s*->$/.exec(message[2])
    forms = choice ? new Map() : undefined
    messages.set(message[1], choice ? {by: choice[1], forms} : message[2])
  }
  return messages
}

/** The id of a text: `{count} agents wait.` is `count-agents-wait`. @param {string} english */
export function id(english) {
  const words = english.split(/[^A-Za-z0-9]+/).filter(Boolean).join('-')
  return /^\d/.test(words) ? `n${words}` : words
}

/** Puts values into a message. @param {Message} message @param {Values} values @param {string} language */
export function fill(message, values, language) {
  const text = typeof message === 'string' ? message : choose(message.forms, Number(values[message.by]), language)
  return text.replace(/\{ ?\$?(\w+) ?\}/g, (_, name) => {
    const value = values[name]
    return typeof value === 'number' ? value.toLocaleString(language) : value ?? name
  })
}

/** @param {Map<string, string>} forms @param {number} count @param {string} language */
function choose(forms, count, language) {
  return forms.get(new Intl.PluralRules(language).select(count)) ?? forms.get('other') ?? ''
}
