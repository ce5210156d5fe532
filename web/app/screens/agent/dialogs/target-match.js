/** Decides which transfer target the text in the search field means. */
import {searchKey} from '../../../core/search.js'

/** @typedef {{to: import('../model.js').Target, name: string}} Option */

/** @param {string} text */
const fold = text =>
  text
    .replace(/[`´ʼ‘’]/g, "'")
    .normalize('NFKC')
    .toLowerCase()

/** @param {string} text @returns {string[]} */
const wordsOf = text => (fold(text).match(/[\p{L}\p{N}]+/gu) ?? []).map(searchKey)

/**
 * Returns the only option, or the only one with exactly that name; otherwise the reason why there is none.
 * @template {Option} T
 * @param {T[]} options the results for `text`
 * @param {string} text
 * @param {boolean} wasSeen whether the agent has had time to read the options. If not, a part of a word is not
 *   enough: "anna" must not select Joanna.
 * @returns {T | 'empty' | 'none' | 'several' | 'changed'}
 */
export function matchTarget(options, text, wasSeen) {
  if (!text) return 'empty'
  const named = options.filter(({name}) => fold(name) === fold(text))
  // A queue's voicemail must not make the queue's own name ambiguous.
  const direct = (named.length ? named : options).filter(({to}) => !to.flow)
  const [option, ...others] = direct.length ? direct : named.length ? named : options
  if (!option) return 'none'
  if (others.length) return 'several'
  const hasWholeWords = 'number' in option.to || wordsOf(text).every(word => wordsOf(option.name).includes(word))
  return wasSeen || hasWholeWords ? option : 'changed'
}
