/** Keeps the navigation's alarm count current on screens that have no dashboard stream. */
import {get} from '../../core/api.js'
import {store} from '../../core/store.js'
import {notices} from './notices.js'
import {repeat} from './repeat.js'

const REFRESH_MS = 10_000

/** Needs the `status` messages. @param {AbortSignal} signal */
export function watchAlarmCount(signal) {
  const refresh = () =>
    Promise.all([get('/v1/queues'), get('/v1/sites')]).then(
      ([{queues}, {sites, alarms}]) => signal.aborted || store.set({alarms: notices({queues, sites, alarms}).length}),
      // The last count stays. The screen reports its own failures.
      () => {},
    )
  signal.addEventListener('abort', () => store.set({alarms: 0}))
  repeat(refresh, REFRESH_MS, signal)
}
