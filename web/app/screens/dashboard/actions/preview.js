/** Asks a node to predict an action's effects, and words the parts that all plans share. */
import {post} from '../../../core/api.js'
import {h, icon} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'

/**
 * @typedef {{queue: string, callback: boolean, state: string, contacts: number, first: string[]}} ContactEffect
 * @typedef {{queue: string, channels: string[], fate: string | {queue: string}}} ArrivalEffect
 * @typedef {object} Preview
 * @property {ContactEffect[]} [fates]
 * @property {{queue: string, agents_now: number, agents_then: number}[]} [queues]
 * @property {{agent: string, presence: string, once_free?: boolean, left?: number}[]} [agents]
 * @property {ArrivalEffect[]} [newcomers]
 * @property {string[]} [warnings] The single points of failure that the action creates.
 * @property {boolean} [isUnknown] Set if no node responded. The action is still allowed.
 */

/** Throws if the action would be rejected. @param {object} action @returns {Promise<Preview>} */
export async function preview(action) {
  try {
    return await post('/seat/forecast', action)
  } catch (error) {
    const {status} = /** @type {{status?: number}} */ (error)
    if (status && status < 500 && status !== 429) throw error
    return {isUnknown: true}
  }
}

/**
 * Remembers the last result of `request`, so that typing a reason repeats no request and live
 * traffic does not keep changing a plan that awaits confirmation.
 * @template A, R
 * @param {(argument: A) => Promise<R>} request
 */
export function cached(request) {
  /** @type {{key: string, result: Promise<R>} | undefined} */
  let last
  const call = (/** @type {A} */ argument) => {
    const key = JSON.stringify(argument)
    if (last?.key === key) return last.result
    const entry = {key, result: request(argument)}
    last = entry
    entry.result.catch(() => last === entry && call.clear())
    return entry.result
  }
  call.clear = () => {
    last = undefined
  }
  return call
}

/** @param {(string | false | null | undefined)[]} sentences @param {Preview} [predicted] */
export function planList(sentences, {isUnknown, warnings = []} = {}) {
  const all = [...sentences, isUnknown && t('dashboard-plan-unknown')]
  return h(
    'ul',
    {class: 'plan-list'},
    ...all.map(text => (text ? h('li', null, text) : null)),
    ...warnings.map(text => h('li', {class: 'callout is-warn'}, icon('alert'), h('span', null, text))),
  )
}
