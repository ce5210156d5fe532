/** The quality policy of each queue. */
import {openDialog} from '../../components/dialog.js'
import {button, card} from '../../components/widgets.js'
import {change, get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatDateTime, formatPercent, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {hasRole} from '../../core/store.js'
import {plainTable} from '../dashboard/shared.js'
import {readCards} from './cards.js'
import {editPolicy, formatDays} from './policy-dialog.js'

/** @typedef {import('./views.js').ViewContext} ViewContext */

/** @param {ViewContext} context @param {string} queue */
const confirmDeletion = ({directory, signal, reload}, queue) =>
  openDialog({
    title: t('quality-delete-policy'),
    subtitle: directory.name('queue', queue),
    body: h('p', null, t('quality-delete-policy-detail')),
    submitLabel: t('quality-delete-policy'),
    danger: true,
    signal,
    onSubmit: () => change('POST', `/seat/quality-policies/${queue}/delete`).then(reload),
  })

/** @param {ViewContext} context */
export async function showPolicies(context) {
  /** @type {[import('./model.js').ScoreCard[], {policies: import('./model.js').Policy[], next_sample_at: Record<string, string>}]} */
  const [cards, {policies, next_sample_at}] = await Promise.all([readCards(), get('/v1/quality-policies')])
  const byQueue = new Map(policies.map(policy => [policy.queue, policy]))
  const canEdit = hasRole('supervisor', 'admin')

  /** @param {{value: string, label: string}} option */
  function row({value: queue, label: name}) {
    const policy = byQueue.get(queue)
    const action = (/** @type {string} */ label, /** @type {() => unknown} */ onclick, kind = '') =>
      button(label, {small: true, kind, 'aria-label': `${label}: ${name}`, onclick})
    const actions = h(
      'span',
      {class: 'row quality__actions'},
      policy && action(t('quality-delete'), () => confirmDeletion(context, queue), 'ghost'),
      action(t(policy ? 'quality-edit' : 'quality-set-up'), () => editPolicy(context, {queue, ...policy}, cards)),
    )
    const cells = [
      h('span', {class: 'lines quality__name'}, name),
      cards.find(({id}) => id === policy?.card)?.name,
      policy?.per_agent &&
        t('quality-sampling-summary', {count: policy.per_agent, period: formatDays(policy.period_ms)}),
      policy?.per_agent && formatDateTime(next_sample_at[queue]),
      policy?.transcript_share && joinParts([formatPercent(policy.transcript_share / 100), policy.transcript_language]),
    ]
    return [...cells.map(cell => cell || '–'), ...(canEdit ? [actions] : [])]
  }
  const queues = context.directory.options('queue')
  queues.sort((one, other) => Number(byQueue.has(other.value)) - Number(byQueue.has(one.value)))
  const headings = [
    t('reports-filter-queue'),
    t('reports-filter-card'),
    t('quality-sampling'),
    t('quality-next-sample'),
    t('quality-tab-transcripts'),
    ...(canEdit ? [t('quality-actions')] : []),
  ]
  const title = t('quality-tab-policies')
  patch(
    context.body,
    card({title, subtitle: t('quality-policies-hint')}, plainTable(title, headings, queues.map(row), 5)),
  )
}
