/** Divides the queues into pages, and a page into columns. */

const PAGE_SIZE_MAX = 12
/** The ratio of width to height at which a tile's figures are largest. */
const TILE_ASPECT_RATIO = 1.6

/**
 * Returns the page of `items` that has this `turn`. Pages are as equal in size as possible.
 * @template Item
 * @param {Item[]} items
 * @param {number} turn
 */
export function pageOf(items, turn) {
  const count = Math.ceil(items.length / PAGE_SIZE_MAX) || 1
  const [index, size] = [turn % count, Math.ceil(items.length / count)]
  return {items: items.slice(index * size, (index + 1) * size), number: index + 1, count, size}
}

/** Returns the number of columns that makes `count` tiles largest. @param {number} count @param {number} width @param {number} height */
export function bestColumns(count, width, height) {
  const scale = (/** @type {number} */ columns) =>
    Math.min(width / columns / TILE_ASPECT_RATIO, height / Math.ceil(count / columns))
  let best = 1
  for (let columns = 2; columns <= count; columns++) if (scale(columns) > scale(best)) best = columns
  return best
}
