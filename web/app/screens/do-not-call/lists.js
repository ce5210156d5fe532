/** The imported do-not-call lists. */
import {confirmPlan} from '../../components/plan-dialog.js'
import {button, card, emptyState, loadingState} from '../../components/widgets.js'
import {change} from '../../core/api.js'
import {h, icon, patch} from '../../core/dom.js'
import {formatDateTime, formatNumber, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {listFileFields} from '../campaigns/list-file.js'
import {watch} from '../campaigns/watch.js'
import {formValue, urlOf} from '../dashboard/shared.js'
import {isMarketingOnly, scopeField} from './scope.js'

/** @typedef {import('../../api-types.js').DoNotCallList} List */

/** @param {string} id */
const listPath = id => `/do-not-call/lists/${encodeURIComponent(id)}`

/** @param {boolean} canEdit @param {() => void} onChange @param {AbortSignal} signal */
export function listsCard(canEdit, onChange, signal) {
  const body = h('div', {class: 'card__body card__body--list'}, loadingState())
  /** @type {List[]} */
  let lists = []

  /** @param {Parameters<typeof confirmPlan>[0]} options */
  async function confirm(options) {
    if (!(await confirmPlan({...options, signal}))) return
    onChange()
    refresh()
  }

  function importList() {
    // A dry run does not depend on the list's id.
    const file = listFileFields(`/v1${listPath('new')}`, t('dnc-file-hint'))
    confirm({
      title: t('dnc-import'),
      fields: [file.element, scopeField()],
      submitLabel: t('dnc-import'),
      done: t('dnc-imported'),
      plan: form => {
        const old = lists.find(({id}) => id === formValue(form, 'id'))
        const isMarketing = isMarketingOnly(form)
        const effect = old && !file.hasUnusableRows() ? 'replace' : isMarketing ? 'marketing' : 'import'
        const isRescoped = old && Boolean(old.marketing) !== isMarketing
        return [
          t(`dnc-effect-${effect}`),
          isRescoped && h('p', null, h('b', null, t(isMarketing ? 'dnc-effect-narrow' : 'dnc-effect-widen'))),
        ]
      },
      apply: ({form, reason}) =>
        file.store(`/v1${listPath(formValue(form, 'id'))}`, {reason, marketing: isMarketingOnly(form) ? 'true' : ''}),
    })
  }

  /** @param {string} id */
  const deleteList = id =>
    confirm({
      title: t('dnc-delete'),
      subtitle: id,
      submitLabel: t('dnc-delete'),
      danger: true,
      reasonRequired: true,
      done: t('dnc-deleted'),
      plan: () => t('dnc-effect-delete'),
      apply: ({reason}) => change('POST', urlOf(`/seat${listPath(id)}/delete`, {reason})),
    })

  /** @param {List} list */
  const item = ({id, numbers, marketing, change: {by, at, reason}}) =>
    h(
      'li',
      {key: id},
      h('span', {class: 'glyph is-neutral hide-sm'}, icon('file')),
      h(
        'span',
        {class: 'lines grow'},
        h('b', null, id),
        h('small', null, joinParts([marketing ? t('dnc-marketing') : '', by, formatDateTime(at), reason])),
      ),
      h('span', {class: 'num'}, t('dnc-numbers', {count: formatNumber(numbers)})),
      canEdit && button(t('dnc-delete'), {small: true, onclick: () => deleteList(id)}),
    )

  /** @param {{lists: List[]}} response */
  function render(response) {
    lists = response.lists
    const none = emptyState({icon: 'ban', title: t('dnc-no-lists'), detail: t('dnc-no-lists-hint')})
    patch(body, lists.length ? h('ul', {class: 'list'}, lists.map(item)) : none)
  }
  const refresh = watch('/v1/do-not-call/lists', body, render, signal)
  return card(
    {title: t('dnc-lists'), actions: canEdit && button(t('dnc-import'), {icon: 'upload', onclick: importList})},
    body,
  )
}
