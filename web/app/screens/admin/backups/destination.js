// The dialogs that set and remove the off-site destination, and its connection test.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {change, compute, describeError, post} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {fieldPair, switchField} from '../config/form.js'
import {inputErrors} from '../config/review.js'
import {callout, inputValue} from '../section.js'
import {DAY_MS, isS3, isSameAccount, isSameLocation, loadBackups, OFF_SITE, toDestination} from './model.js'

/** @typedef {import('./model.js').Destination} Destination */
/** @typedef {import('./model.js').OffSite} OffSite */

const KEEP_DAYS = {initial: 30, max: 3650}

/** Tests the stored destination. Resolves to the reason of a failure, or to null. @param {AbortSignal} signal */
export const testDestination = signal =>
  compute('/v1/admin/backups/test', {}, signal)
    .then(({error}) => error, describeError)
    .then(detail => detail && t('channels-test-failed', {detail}))

/** @param {Destination | null} entry Null removes the destination. @param {OffSite | null} saved @param {string} reason */
async function applyEntry(entry, saved, reason) {
  const edits = [{kind: 'backup', id: OFF_SITE, revision: saved?.revision ?? 0, entry}]
  try {
    await post('/v1/config/apply', {edits, reason}, {slow: true})
  } catch (error) {
    const [invalid] = inputErrors(error)
    throw invalid ? new FieldError(invalid.field ?? 'destination', invalid.message) : error
  }
}

/** @param {OffSite | null} saved @param {string} [reason] */
function buildForm(saved, reason) {
  /** @param {'destination' | 'endpoint' | 'region' | 'access_key_id'} name @param {Record<string, any>} options */
  const text = (name, options) =>
    field({
      label: t(`backups-field-${name.replaceAll('_', '-')}`),
      name,
      value: saved?.[name],
      autocomplete: 'off',
      spellcheck: 'false',
      ...options,
    })
  const s3 = h(
    'div',
    {class: 'stack', hidden: !isS3(saved?.destination ?? '')},
    fieldPair(
      text('endpoint', {placeholder: 'https://s3.example', hint: t('backups-endpoint-hint')}),
      text('region', {placeholder: 'us-east-1'}),
    ),
    text('access_key_id', {hint: t('backups-access-key-hint')}),
    field({
      label: t('backups-field-secret'),
      name: 'secret',
      type: 'password',
      autocomplete: 'new-password',
      hint: t(saved?.has_secret ? 'backups-secret-kept' : 'channels-secret-hint'),
    }),
  )
  /** @param {{target: HTMLInputElement}} event */
  const oninput = ({target}) => s3.toggleAttribute('hidden', !isS3(target.value.trim()))
  return h(
    'div',
    {class: 'stack config-fields'},
    text('destination', {
      required: true,
      placeholder: 's3://backups/centre',
      hint: t('backups-destination-hint'),
      oninput,
    }),
    s3,
    field({
      label: t('backups-field-keep'),
      name: 'keep',
      type: 'number',
      min: 1,
      max: KEEP_DAYS.max,
      required: true,
      value: saved ? Math.ceil(saved.keep_ms / DAY_MS) : KEEP_DAYS.initial,
    }),
    switchField(t('backups-field-recordings'), 'recordings', saved?.recordings),
    field({
      label: t('plan-reason-required'),
      name: 'reason',
      hint: t('plan-reason-hint'),
      value: reason,
      required: true,
      autocomplete: 'off',
    }),
  )
}

/**
 * Saves the destination and its secret, and tests them. The dialog stays open until the test passes.
 * @param {OffSite | null} initial
 * @param {AbortSignal} signal
 * @param {string} [defaultReason]
 */
export function editDestination(initial, signal, defaultReason) {
  let saved = initial
  const body = buildForm(saved, defaultReason)
  /** @param {HTMLFormElement} form */
  const read = form => toDestination(name => inputValue(form, name))
  const moved = Object.assign(callout(t('backups-destination-moved'), 'warn'), {hidden: true})
  body.append(moved)
  body.addEventListener('input', () => {
    const form = body.closest('form')
    moved.hidden = !form || !initial?.backups.count || isSameLocation(read(form), initial)
  })

  /** @param {HTMLFormElement} form */
  async function onSubmit(form) {
    const [entry, reason] = [read(form), inputValue(form, 'reason')]
    const secret = isS3(entry.destination) ? inputValue(form, 'secret') : ''
    if (secret && !entry.access_key_id) throw new FieldError('access_key_id', t('field-required'))
    if (!secret && entry.access_key_id && !(saved?.has_secret && isSameAccount(entry, saved)))
      throw new FieldError('secret', t(saved?.has_secret ? 'backups-secret-again' : 'field-required'))
    const reload = async () => (await loadBackups({linearizable: true})).off_site
    await applyEntry(entry, saved, reason)
    saved = await reload()
    if (secret) {
      // Another user may have changed the destination meanwhile.
      if (!isSameAccount(entry, saved)) throw new FieldError('secret', t('backups-secret-again'))
      await change('POST', '/v1/admin/backups/secret', {secret, revision: saved?.revision, reason})
      saved = await reload()
    }
    const failure = await testDestination(signal)
    // The dialog shows an error without a field at its foot.
    if (failure) throw new FieldError('', t('backups-saved-untested', {failure}))
  }
  return openDialog({title: t('backups-destination'), body, submitLabel: t('backups-save'), onSubmit, signal})
}

/** @param {OffSite} saved @param {AbortSignal} signal */
export const removeDestination = (saved, signal) =>
  confirmPlan({
    title: t('backups-remove'),
    subtitle: saved.destination,
    submitLabel: t('backups-remove'),
    danger: true,
    reasonRequired: true,
    plan: () => t('backups-remove-effect'),
    apply: ({reason}) => applyEntry(null, saved, reason),
    signal,
  })

/** @param {import('./model.js').Former} former @param {AbortSignal} signal */
export const abandonDestination = ({destination, endpoint}, signal) =>
  confirmPlan({
    title: t('backups-abandon'),
    subtitle: destination,
    submitLabel: t('backups-abandon'),
    danger: true,
    reasonRequired: true,
    plan: () => t('backups-abandon-effect'),
    apply: ({reason}) => change('POST', '/v1/admin/backups/abandon', {destination, endpoint, reason}),
    signal,
  })
