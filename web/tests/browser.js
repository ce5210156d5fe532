/** What modules of pages need of a browser, as far as tests use it. */

export const kept = new Map()

globalThis.localStorage = {
  getItem: name => kept.get(name) ?? null,
  setItem: (name, text) => kept.set(name, String(text)),
  removeItem: name => kept.delete(name),
}
globalThis.location = {origin: 'https://kyiv.example'}

/** What the window does when something happens, by the name of the event. */
export const happens = {}

globalThis.addEventListener = (name, take) => (happens[name] = take)
globalThis.removeEventListener = name => delete happens[name]

/** Lets everything happen that waits for nothing but its turn. */
export const settle = () => new Promise(done => setImmediate(done))
