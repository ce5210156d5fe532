/** Reloads a page that failed to start because a file did not arrive. This module has no imports. */

const START_TIMEOUT_MS = 60_000
const REQUEST_TIMEOUT_MS = 10_000

const hasStarted = () => 'started' in document.documentElement.dataset

setInterval(async () => {
  if (hasStarted()) return
  try {
    // A reload without a gateway would leave an unattended screen on the browser's error page.
    const response = await fetch(location.pathname, {method: 'HEAD', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS)})
    if (response.ok && !hasStarted()) location.reload()
  } catch {
    // The next check tries again.
  }
}, START_TIMEOUT_MS)
