// Export and erasure of a customer's data, on request under data protection law.

import {FieldError} from '../../../components/dialog.js'
import {clearFieldErrors, field, setFieldError, validate} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toastError} from '../../../components/toast.js'
import {button, card} from '../../../components/widgets.js'
import {ApiError, change, describeError, get, post} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {formatDateTime, formatNumber, isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {callout, facts, inputValue, planOf, saveFile} from '../section.js'
import {exportControls} from './export.js'

/** @typedef {import('../../../api-types.js').ErasurePlan} ErasurePlan */

/**
 * @param {string} customer
 * @returns {Promise<ErasurePlan>}
 */
const readPlan = customer => post('/v1/admin/erasures/preview', {customer})

/**
 * @param {string} customer
 * @param {ErasurePlan} plan
 */
function planView(customer, plan) {
  const {contacts, recordings, live, conversations, incomplete} = plan
  const {last_contact_at: last, recordings_may_remain: mayRemain, linked_customers: linked = []} = plan
  return h(
    'div',
    {class: 'stack'},
    facts([
      [t('admin-customer'), h('bdi', null, customer)],
      [t('admin-closed-contacts'), formatNumber(contacts)],
      [t('admin-recordings'), formatNumber(recordings)],
      [t('admin-live-contacts'), formatNumber(live)],
      [t('admin-last-contact'), last && formatDateTime(last)],
    ]),
    linked.length > 0 && callout(t('admin-erasure-linked', {ids: linked.map(isolate).join(', ')}), 'warn'),
    contacts + live === 0 && callout(t('admin-erasure-no-records'), 'warn'),
    incomplete && callout(t('admin-erasure-incomplete'), 'warn'),
    mayRemain !== false && callout(t('admin-erasure-recordings-may-remain'), 'warn'),
    conversations > 0 && callout(t('admin-erasure-conversation'), 'warn'),
    live > (conversations ?? 0) && callout(t('admin-erasure-live'), 'warn'),
  )
}

/** Resolves to the erasure, unless the user cancels. @param {string} customer @param {ErasurePlan} found */
async function erase(customer, found) {
  // Each read of the plan is audited, so typing the confirmation must not repeat it.
  /** @type {ErasurePlan | undefined} */
  let plan = found
  const label = t('admin-erasure-confirm', {customer})
  /** @type {import('../../../api-types.js').CompletedErasure | undefined} */
  let erasure
  await confirmPlan({
    title: t('admin-erase'),
    submitLabel: t('admin-erase-permanently'),
    danger: true,
    reasonRequired: true,
    done: t('admin-erased'),
    fields: field({label, name: 'confirmation', required: true, autocomplete: 'off'}),
    async plan() {
      plan ??= await readPlan(customer)
      return planOf(planView(customer, plan), callout(t('admin-erasure-effect'), 'bad'))
    },
    async apply({form, reason}) {
      if (inputValue(form, 'confirmation') !== customer) {
        throw new FieldError('confirmation', t('admin-erasure-mismatch'))
      }
      const revision = plan?.revision
      // After a failure, the next attempt needs a new plan.
      plan = undefined
      erasure = await change('POST', '/v1/admin/erasures', {customer, revision, reason}).catch(error => {
        // The plan has validated the customer, so only the reason can be invalid.
        throw error instanceof ApiError && error.status === 400 ? new FieldError('reason', error.message) : error
      })
    },
  })
  return erasure
}

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal}) {
  const result = h('div', {class: 'stack', 'aria-live': 'polite'})
  const listBody = h('div', {class: 'card__body'})
  const customerField = field({
    label: t('admin-customer-number'),
    name: 'customer',
    required: true,
    maxlength: 128,
    autocomplete: 'off',
    hint: t('admin-customer-hint'),
    oninput: () => result.replaceChildren(),
  })
  const find = button(t('admin-find-data'), {icon: 'search', type: 'submit'})
  const form = /** @type {HTMLFormElement} */ (
    h('form', {class: 'card__body', novalidate: true}, customerField, h('div', null, find), result)
  )

  const readList = () => get('/v1/admin/erasures')
  async function showList() {
    const {count} = await get('/v1/admin/erasures?count_only=true')
    const onclick = () => readList().then(({file}) => saveFile('erased.txt', file, 'text/plain'), toastError)
    patch(
      listBody,
      h('p', null, t('admin-erasure-list-hint')),
      h(
        'div',
        {class: 'row row--wrap'},
        button(t('admin-download-list'), {icon: 'download', disabled: !count, onclick}),
        h('small', null, t('admin-erased-count', {count})),
      ),
    )
  }

  /** @param {string} customer @param {ErasurePlan} plan */
  async function confirm(customer, plan) {
    const erasure = await erase(customer, plan)
    if (!erasure) return
    const expiry = erasure.backups_expire_at
      ? t('admin-erasure-backups-expire', {time: formatDateTime(erasure.backups_expire_at)})
      : t('admin-erasure-backups-unknown')
    form.reset()
    result.replaceChildren(callout(t('admin-erasure-next-step')), callout(expiry))
    await showList()
  }

  /** @param {string} number */
  const suggestion = number =>
    button(number, {
      onclick: () => {
        for (const input of customerField.querySelectorAll('input')) input.value = number
        form.requestSubmit()
      },
    })

  form.addEventListener('submit', async event => {
    event.preventDefault()
    clearFieldErrors(form)
    if (!validate(form)) return
    const customer = inputValue(form, 'customer')
    find.setAttribute('aria-busy', 'true')
    try {
      const plan = await readPlan(customer)
      if (customer !== inputValue(form, 'customer')) return
      const onclick = () => confirm(customer, plan).catch(toastError)
      // A number without its country code would erase nothing, yet look like an erasure.
      const isAmbiguous = plan.similar.length > 0
      const {save, status} = exportControls(customer, signal)
      const actions = isAmbiguous
        ? plan.similar.map(suggestion)
        : [save, button(t('admin-erase'), {kind: 'danger', onclick})]
      result.replaceChildren(
        isAmbiguous ? callout(t('admin-erasure-similar'), 'warn') : planView(customer, plan),
        h('div', {class: 'row row--wrap'}, ...actions),
        status,
      )
    } catch (error) {
      setFieldError(form, 'customer', describeError(error))
    } finally {
      find.removeAttribute('aria-busy')
    }
  })

  page.append(
    h(
      'div',
      {class: 'admin-columns'},
      card({title: t('admin-erase-title'), subtitle: t('admin-erase-hint')}, form),
      card({title: t('admin-erasure-list')}, listBody),
    ),
  )
  await showList()
}
