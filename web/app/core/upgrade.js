/** Detects that the page's gateway serves another version of the application. */
import {assetUrl} from './assets.js'
import {store} from './store.js'

const CHECK_INTERVAL_MS = 300_000
const REQUEST_TIMEOUT_MS = 5000

/** Returns whether a reload would load another version. False while the gateway is unavailable. */
export async function isUpgraded() {
  const version = assetUrl('').split('/').at(-2)
  try {
    const options = {method: 'HEAD', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS)}
    const {ok, headers} = await fetch(location.pathname, options)
    return ok && headers.get('etag')?.includes(`"${version}-`) === false
  } catch {
    return false
  }
}

/** Maintains `store.state.isUpgraded`. The user chooses when to reload, because a form may be open. */
export function watchForUpgrade() {
  const check = async () => document.hidden || store.set({isUpgraded: await isUpgraded()})
  setInterval(check, CHECK_INTERVAL_MS)
}
