// Keeps the widget in a page that navigates without reloading, as with Turbo or htmx.

/**
 * Appends `host` to the body, and again whenever the page replaces the body, its children or the root element.
 * @param {HTMLElement} host
 * @param {() => void} onReattach
 */
export function keepAttached(host, onReattach) {
  // Waiting for the frame avoids an endless loop with a page whose own observer removes foreign elements.
  const observer = new MutationObserver(() => {
    observer.disconnect()
    requestAnimationFrame(attach)
  })
  function attach() {
    const {body, documentElement} = document
    // A cached snapshot of the page contains a copy of the host, without its shadow tree.
    for (const copy of document.querySelectorAll(host.localName)) if (copy !== host) copy.remove()
    if (body && !body.contains(host)) {
      body.append(host)
      onReattach()
    }
    for (const parent of [document, documentElement, body]) if (parent) observer.observe(parent, {childList: true})
  }
  document.body?.append(host)
  attach()
}
