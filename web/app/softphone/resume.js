/**
 * Restores a call's audio after a reload, while the customer waits in silence. The document runs this module ahead of
 * the application, so it has no static imports.
 */

const STORAGE_KEY = 'quorumcall.call-interrupted'
/** Asterisk ends a leg that has been silent for this long. */
const RESUMABLE_MS = 30_000
/** How long the workspace may wait. Rendering it at the same time would delay the audio. */
const HEAD_START_MS = 1_000
/** The imports of `registration.js`. Requesting them together saves a round trip for each level. */
const MODULES = ['microphone', 'devices', 'phone', 'channel', 'leg', 'ice', 'quality']

/** Records that this tab is being unloaded during a call. */
export const markInterrupted = () => sessionStorage.setItem(STORAGE_KEY, String(Date.now()))

async function resume() {
  sessionStorage.removeItem(STORAGE_KEY)
  const loading = Promise.all([
    import('./registration.js'),
    import('./until.js'),
    import('./selection.js'),
    import('../../kept.js'),
    ...MODULES.map(name => import(`./${name}.js`)),
  ])
  const [{startRegistration}, {until}, {softphoneAgent}, {keepFor}] = await loading
  // The call's leg reads its mute from the agent's saved state.
  keepFor(softphoneAgent() ?? '')
  const registration = startRegistration()
  await until(registration.phone, ({legs}) => legs.some(leg => leg.hasAudio), HEAD_START_MS)
  return registration
}

const wasInterrupted =
  location.pathname === '/' && Date.now() - Number(sessionStorage.getItem(STORAGE_KEY)) < RESUMABLE_MS

/** Resolves to the softphone that was started, if any. After a failure, the workspace tries again and reports it. */
export const resumed = wasInterrupted ? resume().catch(() => undefined) : undefined
