/** Explains to the agent why an action failed. */
import {isInDoubt, Refusal} from '../../../link.js'
import {toast} from '../../components/toast.js'
import {describeError} from '../../core/api.js'
import {t} from '../../core/i18n.js'
import {LoadError} from './lazy.js'

/** Rejection codes that have a message of their own. */
const EXPLAINED = [
  'too-late',
  'stale-token',
  'wrong-state',
  'agent-busy',
  'customer-busy',
  'cut-off',
  'no-connector',
  'queue-closed',
  'outside-calling-hours',
  'channel-not-taken',
  'not-permitted',
  'number-not-callable',
  'needs-upgrade',
  'unread-messages',
  'conversation-taken',
  'trunk-full',
]

/** @param {unknown} error */
export const codeOf = error => (error instanceof Refusal ? error.code : '')

/** @param {unknown} error from a session action */
export function describeFailure(error) {
  if (error instanceof LoadError) return t('agent-error-not-loaded')
  if (isInDoubt(error)) return t('agent-error-unknown')
  const code = codeOf(error)
  return EXPLAINED.includes(code) ? t(`agent-error-${code}`) : describeError(error)
}

/** @param {unknown} error */
export const reportFailure = error => toast(describeFailure(error), {tone: 'bad'})
