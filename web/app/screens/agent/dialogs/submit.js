/** Helpers for dialogs that send a session action. */
import {FieldError} from '../../../components/dialog.js'
import {t} from '../../../core/i18n.js'
import {describeFailure} from '../errors.js'
import {parseNumber} from '../model.js'

/** Returns the dialable form of the field `number`. @param {FormData} data */
export function numberOf(data) {
  const number = parseNumber(String(data.get('number')))
  if (!number) throw new FieldError('number', t('agent-number-invalid'))
  return number
}

/** Awaits `action`, and shows its failure at a field. @param {Promise<unknown>} action @param {(error: unknown) => string} fieldOf */
export async function orFieldError(action, fieldOf) {
  try {
    await action
  } catch (error) {
    throw new FieldError(fieldOf(error), describeFailure(error))
  }
}

/** Returns a generator of contact ids. The same values get the same id, so resubmitting after a timeout creates no duplicate. */
export function contactIds() {
  /** @type {Map<string, string>} */
  const ids = new Map()
  return (/** @type {unknown[]} */ ...values) => {
    const key = JSON.stringify(values)
    if (!ids.has(key)) ids.set(key, crypto.randomUUID())
    return ids.get(key)
  }
}
