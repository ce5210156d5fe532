/**
 * Waits until a store's state meets a condition, and resolves to whether it did so in time.
 * @template {object} State
 * @param {import('../core/store.js').Store<State>} store
 * @param {(state: State) => unknown} condition
 * @param {number} timeoutMs
 * @returns {Promise<boolean>}
 */
export function until(store, condition, timeoutMs) {
  const waiting = new AbortController()
  return new Promise(resolve => {
    setTimeout(resolve, timeoutMs, false)
    store.watch(state => condition(state) && resolve(true), waiting.signal)
  }).finally(() => waiting.abort())
}
