/**
 * Splits a text so that the odd items are the words that begin with a word of `search`. Like the search of
 * transcripts, it ignores case and punctuation.
 * @param {string} text
 * @param {string} search
 */
export function splitWordMatches(text, search) {
  const words = search.match(/[\p{L}\p{N}]+/gu)
  return words ? text.split(new RegExp(`(?<![\\p{L}\\p{N}])((?:${words.join('|')})[\\p{L}\\p{N}]*)`, 'iu')) : [text]
}
