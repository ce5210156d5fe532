/** Connects the softphone to the workspace: answering, status, call quality and headset buttons. Loaded on demand. */
import {act} from '../../../seat.js'
import {toast} from '../../components/toast.js'
import {banner, button} from '../../components/widgets.js'
import {h, icon} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {callBar, controlsOf} from '../../softphone/call-bar.js'
import {routeOutput} from '../../softphone/devices.js'
import {setHeadsetCall} from '../../softphone/headset.js'
import {levelMeter} from '../../softphone/level-meter.js'
import {microphone} from '../../softphone/microphone.js'
import {startRegistration, USE_SOFTPHONE} from '../../softphone/registration.js'
import {selectSoftphone} from '../../softphone/selection.js'
import {openAudioSettings} from '../../softphone/settings.js'
import {until} from '../../softphone/until.js'
import {
  describeProblem,
  loadResources,
  microphoneBanner,
  qualityBadge,
  requireMicrophone,
} from '../../softphone/widgets.js'
import {orFieldError} from './dialogs/submit.js'
import {describeFailure} from './errors.js'
import {contactStatus, isCall, isTalking, NO_MICROPHONE} from './model.js'
import {audioContext, canRing, enableAudio, ring} from './ring.js'

/**
 * @typedef {import('./workspace.js').Workspace} Workspace
 * @typedef {import('./interaction.js').Interaction} Interaction
 * @typedef {import('../../softphone/leg.js').Leg} Leg
 */

/** A failover takes less, and needs no banner. */
const OFFLINE_AFTER_MS = 5_000
/** A leg that ends sooner without media was probably cancelled. */
const BLOCKED_AFTER_MS = 4_000
/** When a leg's quality is reported and redrawn, in samples of one second. */
const FIRST_REPORT = 3
const REPORT_INTERVAL = 30
const DISPLAY_INTERVAL = 3

export {loadResources}

/** Makes this computer the agent's phone, if its microphone works. @param {Workspace} workspace */
export async function useThisComputer(workspace) {
  const check = new AbortController()
  try {
    await requireMicrophone(check.signal)
    await orFieldError(act(USE_SOFTPHONE), () => 'device')
    selectSoftphone(workspace.agent)
    await workspace.phone.sync()
  } finally {
    check.abort()
  }
}

export class AgentSoftphone {
  #registration = startRegistration()
  #phone = this.#registration.phone
  /** How many samples each leg's last quality report covered. @type {Map<Leg, number>} */
  #reported = new Map()
  /** Set while the phone is connecting. @type {ReturnType<typeof setTimeout> | undefined} */
  #offlineTimer
  #isOffline = false
  #hasPaused = false
  /** A summary of the phone's visible state when it last requested a render. */
  #appearance = ''

  /** @param {Workspace} workspace */
  constructor(workspace) {
    this.workspace = workspace
    const {signal} = this.#registration
    const onChange = () => queueMicrotask(() => signal.aborted || this.#onPhoneChange())
    for (const store of [this.#registration, this.#phone, microphone]) store.watch(onChange, signal)
    // A capturing page may play sound without a click, so offers ring after a reload.
    microphone.watch(({track}) => track && !canRing() && enableAudio().then(workspace.invalidate), signal)
    routeOutput(audioContext(), 'ringer', signal)
  }

  stop() {
    this.#registration.stop()
    clearTimeout(this.#offlineTimer)
    setHeadsetCall(undefined)
    delete document.documentElement.dataset.softphone
  }

  get #status() {
    if (this.#phone.state.isStandby) return 'standby'
    if (microphone.state.problem) return 'no-microphone'
    return this.#registration.state.isRegistered ? 'ready' : 'connecting'
  }

  get #calls() {
    return this.workspace.interactions.filter(({contact}) => isCall(contact) && contact.state !== 'wrap-up')
  }

  /** A call without a card: the playback of a recording, or a conversation that has outlived its session. */
  get #otherLeg() {
    return this.#phone.state.legs.findLast(leg => !leg.isConversation || this.workspace.session.over)
  }

  /** @param {Leg} leg */
  #interactionOf({invite}) {
    return this.workspace.interactions.find(
      ({contact}) => contact.contact === invite.contact && contact.token === invite.token,
    )
  }

  /** After a completed transfer, the consultation's leg carries the customer's call. @param {Leg} leg */
  #callOn(leg) {
    const canInherit = leg.isConversation && leg.hasAudio
    return this.#interactionOf(leg) ?? this.#calls.find(({contact}) => canInherit && isTalking(contact))
  }

  get hasConversation() {
    return this.#phone.state.legs.some(leg => leg.isConversation && leg.stage === 'up')
  }

  /** Returns whether the phone can take calls, and otherwise tells the agent why not. */
  async verify() {
    const problem = await microphone.check()
    const isUsable = () => ['ready', 'standby'].includes(this.#status)
    if (!problem && (await until(this.#registration, isUsable, OFFLINE_AFTER_MS))) return true
    const {title} = problem ? describeProblem(problem) : {title: t('softphone-offline')}
    toast(t('softphone-cannot-go-available'), {tone: 'bad', detail: title})
    return false
  }

  /** Renders only after a visible change, because rendering the workspace delays the set-up of a call. */
  #onPhoneChange() {
    this.update()
    const legs = this.#phone.state.legs.filter(leg => leg.hasAudio || !leg.isConversation)
    const appearance = JSON.stringify([
      this.#status,
      microphone.state.problem,
      this.#registration.state.rejection?.code,
      legs.map(leg => [leg.isAnswered, leg.isMuted, leg.hasAudio, Math.ceil(leg.quality.samples / DISPLAY_INTERVAL)]),
    ])
    if (appearance !== this.#appearance) this.workspace.invalidate()
    this.#appearance = appearance
  }

  /** Applies the workspace's state to the phone. */
  update() {
    const {gateway, state} = this.workspace.session
    const hasCall = this.#calls.some(({contact}) => isTalking(contact))
    this.#registration.onSession({gateway, epoch: state?.session, hasCall})
    for (const leg of this.#phone.state.legs) {
      const interaction = this.#interactionOf(leg)
      if (interaction && (interaction.isAnswering || !interaction.isOffered)) leg.answer()
      if (interaction) interaction.onRelease = () => this.#reportAll()
      if (leg.isConversation && !this.#reported.has(leg)) this.#reported.set(leg, 0)
    }
    for (const call of this.#calls) {
      call.legs = this.#phone.state.legs.filter(leg => this.#callOn(leg) === call)
      const {isMuted} = call
      for (const leg of call.legs) if (leg.isMuted !== isMuted) leg.setMuted(isMuted)
    }
    for (const [leg, samples] of this.#reported) {
      if (leg.stage === 'closed') this.#onLegClosed(leg)
      else if (leg.quality.samples >= (samples ? samples + REPORT_INTERVAL : FIRST_REPORT)) this.#report(leg)
    }
    setHeadsetCall(this.#headsetCall())
    this.#updateStatus()
    this.#pauseWithoutMicrophone()
  }

  /** Makes an idle agent not ready when the microphone is lost, so that no offer fails. */
  #pauseWithoutMicrophone() {
    const isIdle = this.workspace.session.state?.presence.state === 'ready' && !this.#calls.length
    const mustPause = isIdle && this.#status === 'no-microphone' && !microphone.state.track
    // If the request fails, the next offer has the same effect.
    if (mustPause && !this.#hasPaused) act({do: 'not-ready', reason: NO_MICROPHONE}).catch(() => {})
    this.#hasPaused = mustPause
  }

  #updateStatus() {
    const {dataset} = document.documentElement
    if (dataset.softphone === this.#status) return
    dataset.softphone = this.#status
    this.#isOffline = false
    clearTimeout(this.#offlineTimer)
    if (this.#status !== 'connecting') return
    this.#offlineTimer = setTimeout(() => {
      this.#isOffline = true
      this.workspace.invalidate()
    }, OFFLINE_AFTER_MS)
  }

  /** @param {Leg} leg */
  #onLegClosed(leg) {
    this.#report(leg)
    this.#reported.delete(leg)
    const wasBlocked = !leg.hadMediaPath && Date.now() - leg.createdAt > BLOCKED_AFTER_MS
    if (wasBlocked && !this.#phone.state.legs.length) toast(t('softphone-no-audio'), {tone: 'bad'})
  }

  #reportAll() {
    for (const leg of this.#reported.keys()) this.#report(leg)
  }

  /** @param {Leg} leg */
  #report(leg) {
    const {totals, samples} = leg.quality
    if (samples === this.#reported.get(leg)) return
    this.#reported.set(leg, samples)
    // The figures are cumulative, so the next report makes up for a lost one.
    this.#callOn(leg)
      ?.send('call-quality', totals)
      .catch(() => {})
  }

  /** @returns {import('../../softphone/headset.js').HeadsetCall | undefined} */
  #headsetCall() {
    const {workspace} = this
    if (this.#otherLeg) return controlsOf(this.#otherLeg, t('softphone-other-call'))
    const call = this.#calls.findLast(({contact}) => contact.state === 'connected') ?? this.#calls.at(-1)
    if (!call || this.#status === 'standby') return undefined
    const {contact} = call
    /** @param {string} id @param {() => unknown} action */
    const perform = (id, action) => () => workspace.perform(`${id} ${call.key}`, action)
    // The system shows the title on the lock screen, so it does not name the customer.
    const common = {title: contactStatus(contact, call.isPreview).label, isMuted: call.isMuted}
    if (call.isOffered) {
      return {
        ...common,
        answer: perform('answer', () => workspace.answer(call)),
        hangUp: perform('decline', () => call.send('decline')),
      }
    }
    const [consult] = contact.state === 'held' ? contact.consults : []
    return {
      ...common,
      hangUp: perform('end', () => (consult ? call.send('end-consult', {consult: consult.contact}) : call.end())),
      toggleMute: perform(call.isMuted ? 'unmute' : 'mute', () => call.setMuted(!call.isMuted)),
    }
  }

  /** Builds the top bar's button, whose dot shows the phone's status. */
  settingsButton() {
    const label = t('softphone-settings')
    const onclick = () => openAudioSettings(() => enableAudio().then(() => ring(0, false)))
    return h(
      'button',
      {
        key: 'audio',
        type: 'button',
        class: 'btn btn--icon softphone-button',
        'aria-label': label,
        title: label,
        onclick,
      },
      icon('headset'),
      h('i', {class: 'dot'}),
    )
  }

  banners() {
    const leg = this.#otherLeg
    return [
      this.#statusBanner(),
      leg && callBar(leg, controlsOf(leg, t('softphone-other-call')), t('softphone-hang-up')),
    ]
  }

  #statusBanner() {
    if (this.#status === 'standby') {
      const actions = button(t('softphone-use-this-tab'), {small: true, onclick: () => this.#phone.takeOver()})
      return banner({key: 'standby', title: t('softphone-standby'), actions})
    }
    // The shell reports a lost connection.
    if (!this.#isOffline || this.workspace.session.lost) return microphoneBanner()
    const {rejection} = this.#registration.state
    const advice = t(microphone.state.track ? 'softphone-offline-detail' : 'softphone-awaiting-permission')
    const detail = rejection ? describeFailure(rejection) : advice
    return banner({key: 'softphone', tone: 'warn', title: t('softphone-offline'), detail})
  }

  /** Builds the line of a call's card that shows the microphone's level and the quality. @param {Interaction} interaction */
  audioStatus(interaction) {
    const {contact} = interaction
    if (!isCall(contact) || !isTalking(contact) || this.#status === 'standby') return null
    const legs = this.#phone.state.legs.filter(leg => leg.isConversation && leg.hasAudio)
    const leg = legs.findLast(leg => this.#interactionOf(leg) === interaction) ?? legs.at(-1)
    return h(
      'div',
      {key: 'audio', class: 'row row--wrap softphone-status'},
      leg && !interaction.isMuted && levelMeter(),
      qualityBadge(leg),
    )
  }
}
