/** The confirmation of a change: its effects, a reason for the audit log, and a button that names it. */
import {describeError} from '../core/api.js'
import {h, patch} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {FieldError, openDialog} from './dialog.js'
import {field} from './field.js'
import {toast} from './toast.js'

/** @typedef {import('../core/dom.js').Child} Child */

const REASON_BYTES_MAX = 200

/**
 * `plan` runs when the dialog opens, on input, and again before `apply`. If the last result differs
 * from the one that the user saw, the user must confirm again.
 * @param {object} options
 * @param {Child} options.title
 * @param {Child} [options.subtitle]
 * @param {Child} [options.fields]
 * @param {(form: HTMLFormElement) => Child | Promise<Child>} options.plan
 * @param {(input: {form: HTMLFormElement, reason: string}) => unknown} options.apply
 * @param {string} options.submitLabel
 * @param {boolean} [options.danger]
 * @param {boolean} [options.reasonRequired]
 * @param {string} [options.defaultReason]
 * @param {string} [options.done] The text of a toast after the change.
 * @param {AbortSignal} [options.signal]
 */
export async function confirmPlan({fields, plan, apply, reasonRequired = false, defaultReason, done, ...options}) {
  const view = h('div', {class: 'callout is-accent stack plan', role: 'status'}, t('state-loading'))
  const notice = h('p', {class: 'callout is-warn', role: 'alert', hidden: true}, t('plan-changed'))
  const reasonField = field({
    label: t(reasonRequired ? 'plan-reason-required' : 'plan-reason'),
    name: 'reason',
    hint: t('plan-reason-hint'),
    autocomplete: 'off',
    required: reasonRequired,
    value: defaultReason,
  })
  /** The text of the latest plan. @type {Promise<string | null>} */
  let latest = Promise.resolve(null)
  let generation = 0

  /** Shows a new plan, unless a later one has been requested meanwhile. @param {HTMLFormElement} form */
  async function compute(form) {
    const own = ++generation
    view.ariaBusy = 'true'
    /** @param {Child} content */
    const show = content => {
      if (own !== generation) return
      patch(view, content)
      view.ariaBusy = 'false'
    }
    try {
      const result = h('div', null, await plan(form))
      const text = result.textContent
      show([...result.childNodes])
      return text
    } catch (error) {
      show(error instanceof FieldError ? error.message : describeError(error))
      throw error
    }
  }
  const closed = openDialog({
    ...options,
    body: [fields, view, notice, reasonField],
    async onSubmit(form) {
      const reason = String(new FormData(form).get('reason')).trim()
      if (new TextEncoder().encode(reason).length > REASON_BYTES_MAX)
        throw new FieldError('reason', t('field-too-long'))
      const seen = await latest
      const current = compute(form)
      latest = current.catch(() => null)
      notice.hidden = seen === (await current)
      return notice.hidden && apply({form, reason})
    },
  })
  const form = view.closest('form')
  if (!form) return closed
  const refresh = () => {
    notice.hidden = true
    // The error is already shown in place of the plan.
    latest = compute(form).catch(() => null)
  }
  form.addEventListener('input', ({target}) => reasonField.contains(/** @type {Node} */ (target)) || refresh())
  refresh()
  const isApplied = await closed
  if (isApplied && done) toast(done)
  return isApplied
}
