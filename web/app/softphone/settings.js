/** The audio settings dialog. Changes apply at once, also during a call. */
import {openDialog} from '../components/dialog.js'
import {field} from '../components/field.js'
import {button} from '../components/widgets.js'
import {h, patch} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {Store} from '../core/store.js'
import {ECHO_SECONDS, playChime, runEchoTest} from './audio-tests.js'
import {devices, selectDevice} from './devices.js'
import {levelMeter} from './level-meter.js'
import {microphone} from './microphone.js'
import {microphoneBanner} from './widgets.js'

/** @typedef {'idle' | 'recording' | 'playing' | 'done' | 'silent' | 'failed'} EchoStage */

/** Lists the devices of one kind. An unplugged device stays selected. @param {MediaDeviceInfo[]} all @param {MediaDeviceKind} kind @param {string} selected */
export function deviceOptions(all, kind, selected) {
  const found = all.filter(device => device.kind === kind && !['', 'default'].includes(device.deviceId))
  const options = [
    {value: '', label: t('softphone-default-device')},
    ...found.map(({deviceId, label}, index) => ({
      value: deviceId,
      label: label || t('softphone-device', {number: index + 1}),
    })),
  ]
  const isListed = options.some(({value}) => value === selected)
  return isListed ? options : [...options, {value: selected, label: t('softphone-unplugged-device')}]
}

/** @param {import('./devices.js').DeviceRole} role @param {MediaDeviceInfo[]} all @param {Node} accessory */
function deviceRow(role, all, accessory) {
  const isInput = role === 'microphone'
  const isSupported = isInput || 'setSinkId' in (role === 'ringer' ? AudioContext : HTMLMediaElement).prototype
  const value = devices.state[role]
  return h(
    'div',
    {key: role, class: 'softphone-setting'},
    field({
      label: t(`softphone-${role}`),
      name: role,
      options: deviceOptions(all, isInput ? 'audioinput' : 'audiooutput', value),
      value,
      disabled: !isSupported,
      onchange: (/** @type {{target: HTMLSelectElement}} */ {target}) => selectDevice(role, target.value),
    }),
    accessory,
    !isSupported && h('small', null, t('softphone-default-only')),
  )
}

/** @param {() => unknown} [testRinger] Without it, the dialog has no ringer. */
export async function openAudioSettings(testRinger) {
  const lifetime = new AbortController()
  const {signal} = lifetime
  const listDevices = () => navigator.mediaDevices.enumerateDevices()
  const view = new Store({all: await listDevices(), echo: /** @type {EchoStage} */ ('idle')})
  const body = h('div', {class: 'softphone-settings'})
  /** The echo test in progress. @type {AbortController | undefined} */
  let test

  async function toggleEchoTest() {
    const {track} = microphone.state
    if (test || !track) return test?.abort()
    test = new AbortController()
    const stopped = AbortSignal.any([signal, test.signal])
    view.set({echo: 'recording'})
    const hasSound = await runEchoTest(track, () => view.set({echo: 'playing'}), stopped).catch(() => undefined)
    test = undefined
    if (stopped.aborted) view.set({echo: 'idle'})
    else view.set({echo: hasSound === undefined ? 'failed' : hasSound ? 'done' : 'silent'})
  }

  function render() {
    const {all, echo} = view.state
    const testSpeaker = () => playChime(signal).catch(() => view.set({echo: 'failed'}))
    patch(
      body,
      microphoneBanner(),
      deviceRow('microphone', all, levelMeter()),
      deviceRow('speaker', all, button(t('softphone-test-speaker'), {icon: 'play', onclick: testSpeaker})),
      testRinger && deviceRow('ringer', all, button(t('softphone-test-ringer'), {icon: 'bell', onclick: testRinger})),
      h(
        'div',
        {key: 'echo', class: 'softphone-setting softphone-setting--echo'},
        h(
          'div',
          {class: 'lines'},
          h('h3', null, t('softphone-echo-title')),
          h(
            'p',
            {role: 'status', class: ['silent', 'failed'].includes(echo) ? 'toned is-bad' : 'muted'},
            t(`softphone-echo-${echo}`, {seconds: ECHO_SECONDS}),
          ),
        ),
        button(t(test ? 'softphone-echo-stop' : 'softphone-echo-start'), {
          icon: test ? 'stop' : 'record',
          disabled: !test && !microphone.state.track,
          onclick: toggleEchoTest,
        }),
      ),
    )
  }

  // Browsers name the devices only while the microphone is open.
  const refresh = async () => view.set({all: await listDevices()})
  microphone.acquire(signal)
  microphone.watch(refresh, signal)
  devices.watch(refresh, signal)
  view.watch(render, signal)
  await openDialog({title: t('softphone-settings'), subtitle: t('softphone-settings-scope'), body})
  lifetime.abort()
}
