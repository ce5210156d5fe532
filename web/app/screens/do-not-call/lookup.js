/** Checks one number, and adds or removes it. */
import {field, setFieldError, validate} from '../../components/field.js'
import {confirmPlan} from '../../components/plan-dialog.js'
import {banner, button, card} from '../../components/widgets.js'
import {ApiError, change, describeError, post} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatDateTime, formatPhone, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {formValue} from '../dashboard/shared.js'
import {isMarketingOnly, scopeField} from './scope.js'

/** @param {boolean} canRemove @param {AbortSignal} signal */
export function lookupCard(canRemove, signal) {
  const result = h('div', {class: 'list-report'})
  let generation = 0
  const clear = () => {
    generation += 1
    patch(result)
  }
  const onsubmit = (/** @type {Event} */ event) => {
    event.preventDefault()
    if (validate(form)) check(formValue(form, 'number'))
  }
  const form = h(
    'form',
    {class: 'dnc-lookup', novalidate: true, onsubmit, oninput: clear},
    field({label: t('dnc-number'), name: 'number', type: 'tel', required: true, maxlength: 64, autocomplete: 'off'}),
    button(t('dnc-check'), {type: 'submit', kind: 'primary', icon: 'search'}),
  )

  /** @param {string} number */
  async function check(number) {
    const own = ++generation
    try {
      const status = await post('/v1/do-not-call/check', {number})
      if (own === generation) patch(result, statusBanner(status))
    } catch (error) {
      if (own !== generation) return
      clear()
      const isInvalid = error instanceof ApiError && (error.status === 400 || error.status === 422)
      setFieldError(form, 'number', isInvalid ? t('error-code-incomplete-number') : describeError(error))
    }
  }

  /** @param {'add' | 'remove'} action @param {string} number */
  async function confirm(action, number) {
    const isApplied = await confirmPlan({
      title: t(`dnc-${action}`),
      subtitle: formatPhone(number),
      submitLabel: t(`dnc-${action}`),
      danger: action === 'remove',
      reasonRequired: action === 'remove',
      signal,
      fields: action === 'add' ? scopeField() : undefined,
      plan: form => t(`dnc-effect-${isMarketingOnly(form) ? 'marketing' : action}`),
      apply: ({form, reason}) =>
        change('POST', `/v1/do-not-call/${action}`, {number, reason, marketing: isMarketingOnly(form) || undefined}),
    })
    if (isApplied) check(number)
  }

  /** @param {import('../../api-types.js').DoNotCallStatus} status */
  function statusBanner({number, listed, marketing, change: last, list}) {
    const action = (/** @type {'add' | 'remove'} */ name) =>
      button(t(`dnc-${name}`), {onclick: () => confirm(name, number)})
    return banner({
      tone: marketing ? 'warn' : listed ? 'bad' : 'good',
      title: t(marketing ? 'dnc-listed-marketing' : listed ? 'dnc-listed' : 'dnc-not-listed', {
        number: formatPhone(number),
      }),
      detail:
        last &&
        joinParts([
          list && t('dnc-in-list', {list}),
          t(listed ? 'dnc-added-by' : 'dnc-removed-by', {user: last.by}),
          formatDateTime(last.at),
          last.reason,
        ]),
      actions: [(!listed || marketing) && action('add'), listed && canRemove && action('remove')],
    })
  }

  const body = h('div', {class: 'card__body'}, h('p', {class: 'muted'}, t('dnc-lookup-hint')), form, result)
  return {element: card({title: t('dnc-lookup')}, body), clear}
}
