/** Translates the `/floor#view?query` links of earlier releases. */

/** Returns the current URL for a released fragment, or null if it is not one. @param {string} hash */
export function translateFragment(hash) {
  const [, view, text] = /^#(now|team|live|states|report|contacts)(?:\?(.*))?$/.exec(hash) ?? []
  if (!view) return null
  const query = new URLSearchParams(text)
  const withQuery = (/** @type {string} */ path) => (text ? `${path}?${query}` : path)
  const queue = query.get('queue')
  if (view === 'report' || view === 'states') {
    if (view === 'states') query.set('subject', 'states')
    if (!query.has('time') && !query.has('from')) query.set('time', 'today')
    return `/reports?${query}`
  }
  if (view === 'contacts') return withQuery('/contacts')
  if (view === 'live') return queue ? `/floor/queues/${encodeURIComponent(queue)}` : '/floor'
  return view === 'team' || text ? withQuery('/floor/agents') : '/floor'
}
