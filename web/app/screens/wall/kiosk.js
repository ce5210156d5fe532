/** Unattended operation: the wake lock, automatic reloads, and the keys for full screen and language. */
import {isOld} from '../../../fresh.js'
import {LANGUAGES, language, setLanguage, t} from '../../core/i18n.js'
import {addShortcut} from '../../core/shortcuts.js'
import {isUpgraded} from '../../core/upgrade.js'

const CHECK_INTERVAL_MS = 30_000
const REQUEST_TIMEOUT_MS = 5000
/** A daily reload releases whatever the browser has accumulated. */
const PAGE_AGE_MAX_MS = 86_400_000

/** Returns whether the gateway has been upgraded, or the page is a day old and can be reloaded safely. */
export async function isReloadDue() {
  if (await isUpgraded()) return true
  // A reload would discard the last known data, and leave full-screen mode.
  if (performance.now() < PAGE_AGE_MAX_MS || isOld() || document.fullscreenElement) return false
  // Without the page's own gateway, a reload could end on the browser's error page.
  const request = fetch('/wall', {method: 'HEAD', signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS)})
  return request.then(
    ({ok}) => ok,
    () => false,
  )
}

/** Browsers may deny the lock, and release it when the page is hidden. */
const keepScreenOn = () => document.hidden || navigator.wakeLock?.request('screen').catch(() => {})

const toggleFullScreen = () =>
  document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()

function selectNextLanguage() {
  const codes = Object.keys(LANGUAGES)
  setLanguage(codes[(codes.indexOf(language()) + 1) % codes.length])
}

/** Starts unattended operation, and returns the registered shortcuts. @param {AbortSignal} signal */
export function startKiosk(signal) {
  const timer = setInterval(async () => {
    if (!(await isReloadDue())) return
    clearInterval(timer)
    location.reload()
  }, CHECK_INTERVAL_MS)
  signal.addEventListener('abort', () => clearInterval(timer))
  document.addEventListener('visibilitychange', keepScreenOn, {signal})
  keepScreenOn()
  const shortcuts = [
    {keys: 'F', label: t('wall-full-screen'), run: toggleFullScreen, signal},
    {keys: 'L', label: t('account-language'), run: selectNextLanguage, signal},
  ]
  shortcuts.forEach(addShortcut)
  return shortcuts
}
