// Previews edits of the configuration, and applies them after confirmation.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {clearFieldErrors, field, setFieldError} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {ApiError, post} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {refreshUser} from '../../../core/session.js'
import {callout, inputValue, setupReason} from '../section.js'
import {changeRows} from './fields.js'
import {isEqual, merge} from './merge.js'
import {loadConfig, nameIn} from './model.js'
import {countChanges, planView} from './plan-view.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {import('./model.js').Edit} Edit */
/** @typedef {import('./plan-view.js').Plan} Plan */

/**
 * @typedef {object} InputError
 * @property {string | null} kind
 * @property {string | null} id
 * @property {string | null} field
 * @property {number | null} row
 * @property {string} message
 */

/** How often a plan is retried while other users keep changing its objects. */
const CONFLICT_RETRIES_MAX = 3

/** Returns the invalid parts of the request that `error` rejected. @param {unknown} error */
export function inputErrors(error) {
  const problem = /** @type {{errors?: InputError[]} | undefined} */ (
    error instanceof ApiError && error.status < 500 ? error.problem : undefined
  )
  return problem?.errors ?? []
}

/** @param {unknown} error */
const isConflict = error => error instanceof ApiError && error.code === 'stale-revision'

/** Returns a function that finds the object of an edit. @param {Config} config */
function indexOf(config) {
  /** @type {Map<string, Map<string, import('./model.js').ConfigObject>>} */
  const kinds = new Map()
  return (/** @type {Edit} */ {kind, id}) => {
    if (!kinds.has(kind)) kinds.set(kind, new Map(config[`${kind}s`].map(it => [it.entry.id, it])))
    return kinds.get(kind)?.get(id)
  }
}

/** Edits, and the configuration on whose revisions they are based. */
class ChangeSet {
  /** Whether another user's change has been merged into the edits. */
  isMerged = false

  /** @param {Config} config @param {Edit[]} edits */
  constructor(config, edits) {
    this.config = config
    this.edits = edits
  }

  /**
   * @param {'plan' | 'apply'} action
   * @param {string} [reason]
   */
  send(action, reason) {
    const find = indexOf(this.config)
    const edits = this.edits.map(edit => {
      const revision = edit.isNew ? 0 : (find(edit)?.revision ?? 0)
      return {kind: edit.kind, id: edit.id, revision, entry: edit.entry}
    })
    // The revisions make a repeated request harmless, so it needs no idempotency key.
    return post(`/v1/config/${action}`, {edits, reason}, {slow: true})
  }

  /** Plans the edits, first merging any concurrent changes into them. @returns {Promise<Plan>} */
  async plan() {
    for (let retries = 0; ; retries += 1) {
      try {
        return await this.send('plan')
      } catch (error) {
        if (!isConflict(error) || retries === CONFLICT_RETRIES_MAX) throw error
        this.rebase(await loadConfig())
      }
    }
  }

  /** @param {Config} latest */
  rebase(latest) {
    const [findBase, findLatest] = [this.config, latest].map(indexOf)
    this.edits = this.edits.map(edit => {
      const [base, theirs] = [findBase(edit)?.entry, findLatest(edit)?.entry]
      // A temporary move or closure also advances the revision.
      if (edit.isNew || isEqual(base, theirs)) return edit
      this.isMerged = true
      return edit.entry && theirs ? {...edit, entry: merge(base, edit.entry, theirs)} : edit
    })
    this.config = latest
  }

  /** Returns the configuration with the new objects, whose names a plan shows. */
  withNewObjects() {
    const config = {...this.config}
    const find = indexOf(config)
    for (const edit of this.edits.filter(edit => edit.entry && !find(edit))) {
      const entry = {...edit.entry, id: edit.id}
      config[`${edit.kind}s`] = [...config[`${edit.kind}s`], {revision: 0, entry}]
    }
    return config
  }
}

/**
 * @typedef {object} ReviewOptions
 * @property {Config} config The configuration on which the edits are based.
 * @property {Edit[]} edits
 * @property {string} [subtitle]
 * @property {HTMLFormElement} [form] The form at whose fields errors are shown.
 * @property {(error: InputError) => string | undefined} [fieldName] Names an error's control.
 * @property {(errors: InputError[]) => void} [onInvalid] Shows the errors, in place of `fieldName`.
 * @property {string} [note] A consequence that the plan does not show.
 * @property {AbortSignal} [signal]
 */

/**
 * Marks errors at their fields, and lists those without a field in a dialog.
 * @param {InputError[]} errors
 * @param {ReviewOptions} options
 */
async function showErrors(errors, {config, form, fieldName, signal}) {
  const lines = errors.flatMap(error => {
    const name = error.field && (fieldName?.(error) ?? error.field)
    if (name && form?.elements.namedItem(name)) {
      setFieldError(form, name, error.message)
      return []
    }
    const {kind, id, field, message} = error
    const label = field && changeRows(kind ?? '', [{field}], config)[0].label
    const place = [kind && id && nameIn(config, kind, id), label].filter(part => part !== null)
    return [callout(`${joinParts(place)}: ${message}`, 'bad')]
  })
  if (lines.length === 0) return
  const body = h('div', {class: 'stack'}, ...lines)
  await openDialog({title: t('config-rejected'), subtitle: t('config-unchanged'), body, signal})
}

/**
 * Adds the server's errors to a form that has failed its own validation, so that all invalid fields are marked at once.
 * @param {ReviewOptions & {form: HTMLFormElement}} options
 */
export async function markRemainingErrors({config, edits, form, fieldName}) {
  const input = () => JSON.stringify([...new FormData(form)])
  const sent = input()
  const errors = await new ChangeSet(config, edits).send('plan').then(() => [], inputErrors)
  // The user may have corrected the form in the meantime.
  if (input() !== sent) return
  for (const error of errors) {
    const name = error.field && (fieldName?.(error) ?? error.field)
    if (name && !form.querySelector(`[name="${CSS.escape(name)}"][aria-invalid]`))
      setFieldError(form, name, error.message)
  }
}

/**
 * Shows the plan for `edits`, asks for a reason and applies the plan.
 * @param {ReviewOptions} options
 * @returns {Promise<boolean>} Whether the configuration now contains the edits.
 */
export async function reviewChanges(options) {
  const {config, edits, subtitle, form, note, signal} = options
  const changes = new ChangeSet(config, edits)
  if (form) clearFieldErrors(form)
  /** @type {Plan} */
  let plan
  try {
    plan = await changes.plan()
  } catch (error) {
    if (inputErrors(error).length === 0) throw error
    if (options.onInvalid) options.onInvalid(inputErrors(error))
    else await showErrors(inputErrors(error), options)
    return false
  }
  if (plan.changes.length === 0) {
    toast(t('config-no-changes'), {tone: 'neutral'})
    return true
  }

  const warning = h('div', {class: 'config-warning', role: 'alert'})
  const view = h('div', {class: 'stack'})
  const verdict = h('small', {class: 'row hide-sm config-verdict'}, icon('check-circle'), t('config-no-conflicts'))
  const submitLabel = () => t('config-apply', {count: countChanges(plan)})
  /** The number of objects that interrupted attempts have changed. */
  let done = 0

  /** @param {string | false} problem */
  function render(problem) {
    patch(warning, problem && callout(problem, 'warn'))
    verdict.hidden = Boolean(problem)
    view.replaceChildren(...planView(plan, changes.withNewObjects()))
    view.closest('form')?.querySelector('[type=submit]')?.replaceChildren(submitLabel())
  }

  /** Reduces the plan to what an interrupted attempt has left. @param {Plan['changes']} confirmed */
  function showRemainder(confirmed) {
    const applied = new Set(confirmed.map(({kind, id}) => `${kind} ${id}`))
    const rest = plan.changes.filter(({kind, id}) => !applied.has(`${kind} ${id}`))
    if (rest.length === 0) return true
    done += plan.changes.length - rest.length
    plan = {...plan, changes: rest}
    render(t('config-interrupted', {done, count: done + rest.length}))
    return false
  }

  /** @param {HTMLFormElement} dialogForm */
  async function apply(dialogForm) {
    const reason = inputValue(dialogForm, 'reason').replace(/\s+/g, ' ')
    if (!reason) throw new FieldError('reason', t('config-reason-missing'))
    try {
      /** @type {{changes: Plan['changes'], interrupted_by: string | null}} */
      const outcome = await changes.send('apply', reason)
      return !outcome.interrupted_by || showRemainder(outcome.changes)
    } catch (error) {
      const atReason = inputErrors(error).find(it => it.field === 'reason')
      if (atReason) throw new FieldError('reason', atReason.message)
      if (error instanceof ApiError && error.status > 500) return showRemainder([])
      if (!isConflict(error)) throw error
    }
    const latest = await changes.plan()
    if (latest.changes.length === 0) return true
    plan = latest
    render(t('config-merged'))
    return false
  }

  render(changes.isMerged && t('config-merged'))
  const reason = field({
    label: t('config-reason'),
    name: 'reason',
    type: 'textarea',
    hint: t('config-reason-hint'),
    rows: 3,
    value: setupReason(),
    required: true,
    autofocus: true,
  })
  const isApplied = await openDialog({
    title: t('config-review'),
    subtitle: joinParts([...(subtitle ? [subtitle] : []), t('config-review-hint')]),
    body: h('div', {class: 'stack config-review'}, warning, view, note && callout(note), reason),
    submitLabel: submitLabel(),
    cancelLabel: form && t('config-back'),
    note: verdict,
    danger: plan.changes.some(({change}) => change === 'removed'),
    onSubmit: apply,
    signal,
  })
  // Users who change their own roles see the new navigation at once.
  if (isApplied) refreshUser()
  if (isApplied) toast(t('config-applied', {count: done + countChanges(plan)}), {tone: 'good'})
  return isApplied
}
