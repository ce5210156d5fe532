const CHARS_BEFORE = 40
const CHARS_AFTER = 120

/**
 * Returns the passage around the first word of `search` that occurs in `text`, on one line.
 * @param {string} text
 * @param {string} search
 * @returns {{before: string, match: string, after: string}}
 */
export function excerpt(text, search) {
  const line = text.replace(/\s+/g, ' ')
  const words = search.split(/\s+/).map(word => word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  const found = new RegExp(words.join('|'), 'iu').exec(line)
  const [start, match] = found ? [found.index, found[0]] : [0, '']
  const [before, after] = [[...line.slice(0, start)], [...line.slice(start + match.length)]]
  return {
    before: (before.length > CHARS_BEFORE ? '…' : '') + before.slice(-CHARS_BEFORE).join(''),
    match,
    after: after.slice(0, CHARS_AFTER).join('') + (after.length > CHARS_AFTER ? '…' : ''),
  }
}
