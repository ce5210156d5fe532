/** The softphone's messages, styles and stateless views. */
import {FieldError} from '../components/dialog.js'
import {banner, button} from '../components/widgets.js'
import {loadStyles} from '../core/assets.js'
import {h, icon} from '../core/dom.js'
import {formatPercent} from '../core/format.js'
import {loadMessages, t} from '../core/i18n.js'
import {microphone} from './microphone.js'
import {rateQuality} from './quality.js'

export const loadResources = () => Promise.all([loadMessages('softphone'), loadStyles('softphone')])

/** @param {import('./microphone.js').MicrophoneProblem} problem */
export const describeProblem = problem => ({
  title: t(`softphone-problem-${problem}`),
  detail: t(`softphone-remedy-${problem}`),
})

/** Opens the microphone until `signal` aborts, or fails at a dialog's choice of phone. @param {AbortSignal} signal */
export async function requireMicrophone(signal) {
  const problem = await microphone.acquire(signal)
  if (!problem) return
  const {title, detail} = describeProblem(problem)
  throw new FieldError('device', `${title}. ${detail}`)
}

/** Builds a banner if the microphone does not work. */
export function microphoneBanner() {
  const {problem} = microphone.state
  const actions = button(t('softphone-try-again'), {small: true, onclick: () => microphone.check()})
  return problem && banner({key: 'microphone', tone: 'bad', ...describeProblem(problem), actions})
}

/** Shows the loss and jitter of a call. @param {import('./leg.js').Leg | undefined} leg */
export function qualityBadge(leg) {
  /** @param {string} tone @param {string} text */
  const build = (tone, text) =>
    h('span', {class: `badge num softphone-quality is-${tone}`}, icon('signal', 'icon--sm'), text)
  if (!leg?.hasAudio) return build('warn', t('softphone-reconnecting'))
  const {current} = leg.quality
  if (!current) return build('neutral', t('softphone-audio-connected'))
  const rating = rateQuality(current)
  const figures = {rating, loss: formatPercent(current.loss, 1), jitter: Math.round(current.jitterMs)}
  return build(rating === 'good' ? 'neutral' : rating, t('softphone-quality', figures))
}
