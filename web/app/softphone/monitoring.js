/** A supervisor's softphone. It runs for one monitoring call, which continues while the user changes screens. */
import {FieldError} from '../components/dialog.js'
import {toast} from '../components/toast.js'
import {h, patch} from '../core/dom.js'
import {isolate} from '../core/format.js'
import {t} from '../core/i18n.js'
import {callBar, controlsOf} from './call-bar.js'
import {setHeadsetCall} from './headset.js'
import {microphone} from './microphone.js'
import {Phone} from './phone.js'
import {until} from './until.js'
import {loadResources, microphoneBanner, requireMicrophone} from './widgets.js'

const CONNECT_TIMEOUT_MS = 20_000

/** @type {AbortController | undefined} */
let active

/** Shows the call's bar, and switches the phone off after the call. @param {Phone} phone @param {string} title @param {boolean} canSpeak @param {AbortController} lifetime */
function showCall(phone, title, canSpeak, lifetime) {
  const {signal} = lifetime
  const element = h('div', {class: 'softphone-dock'})
  const frame = /** @type {HTMLElement} */ (document.querySelector('.frame'))
  frame.append(element)
  const size = new ResizeObserver(() => frame.style.setProperty('--dock-height', `${element.offsetHeight}px`))
  size.observe(element)
  /** @type {import('./leg.js').Leg | undefined} */
  let leg
  let hadAudio = false
  const render = () => {
    // An agent's own calls need the workspace.
    phone.state.legs.find(other => other.isConversation)?.reject()
    leg ??= phone.state.legs[0]
    if (!leg) return
    hadAudio ||= leg.hasAudio
    if (leg.stage === 'closed') {
      if (hadAudio) toast(t('softphone-monitoring-ended'))
      return lifetime.abort()
    }
    if (!canSpeak && !leg.isMuted) leg.setMuted(true)
    leg.answer()
    const controls = controlsOf(leg, title, canSpeak)
    setHeadsetCall(controls)
    patch(element, canSpeak && microphoneBanner(), callBar(leg, controls, t('softphone-stop-monitoring')))
  }
  phone.watch(render, signal)
  microphone.watch(render, signal)
  signal.addEventListener('abort', () => {
    if (element.contains(document.activeElement)) document.querySelector('h1')?.focus()
    size.disconnect()
    element.remove()
    setHeadsetCall(undefined)
  })
}

/**
 * Joins a call from this computer, in place of any call that it is monitoring. Resolves once audio flows.
 * @param {string} name The agent's name.
 * @param {string} mode `listen`, `whisper` or `barge`.
 * @param {(phone: {phone: string, site: string}) => Promise<unknown>} request Has the cluster ring the phone.
 */
export async function monitorHere(name, mode, request) {
  const lifetime = new AbortController()
  const {signal} = lifetime
  try {
    await loadResources()
    await requireMicrophone(signal)
    active?.abort()
    active = lifetime
    const phone = new Phone(signal)
    await until(phone, ({line}) => line, CONNECT_TIMEOUT_MS)
    const {line} = phone.state
    if (!line) throw new FieldError('device', t('softphone-offline-detail'))
    showCall(phone, t('softphone-monitoring', {mode, name: isolate(name)}), mode !== 'listen', lifetime)
    await request({phone: line.phone, site: line.site})
    const isSettled = await until(phone, ({legs}) => signal.aborted || legs[0]?.hasAudio, CONNECT_TIMEOUT_MS)
    if (!isSettled || signal.aborted) throw new FieldError('device', t('softphone-no-audio'))
  } catch (error) {
    lifetime.abort()
    throw error
  }
}
