/** The audio devices that the user has selected in this browser. */
import {Store} from '../core/store.js'

/** @typedef {'microphone' | 'speaker' | 'ringer'} DeviceRole */

const STORAGE_PREFIX = 'quorumcall.audio.'

/** @param {DeviceRole} role */
const stored = role => localStorage.getItem(STORAGE_PREFIX + role) ?? ''
const load = () => ({microphone: stored('microphone'), speaker: stored('speaker'), ringer: stored('ringer')})

/** Device ids by role, where '' is the system's default. `revision` changes when a device is plugged or unplugged. */
export const devices = new Store({...load(), revision: 0})

addEventListener('storage', () => devices.set(load()))
navigator.mediaDevices?.addEventListener('devicechange', () => devices.set({revision: devices.state.revision + 1}))

/** @param {DeviceRole} role @param {string} id */
export function selectDevice(role, id) {
  localStorage.setItem(STORAGE_PREFIX + role, id)
  devices.set(load())
}

/**
 * Plays `output` on the selected device, or on the default one while that is unplugged.
 * @param {(HTMLMediaElement | AudioContext) & {setSinkId?: (id: string) => Promise<void>}} output
 * @param {'speaker' | 'ringer'} role
 * @param {AbortSignal} signal
 */
export function routeOutput(output, role, signal) {
  // If the default device fails too, the computer has no output.
  const useDefault = () => output.setSinkId?.('').catch(() => {})
  devices.watch(selected => output.setSinkId?.(selected[role]).catch(useDefault), signal)
}
