// The details of an audit entry, and its undo.

import {openDrawer} from '../../../components/dialog.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toast, toastError} from '../../../components/toast.js'
import {badge, button} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {commandLabel} from '../../../core/commands.js'
import {h} from '../../../core/dom.js'
import {formatDate, formatTime, joinParts, timeZone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {callout, changeTable, facts, planOf} from '../section.js'
import {describeChanges} from './entries.js'

/** @typedef {import('./entries.js').AuditEntry} AuditEntry */
/** @typedef {import('../../../api-types.js').UndoStep} UndoStep */

const STEPS_SHOWN = 20

/** @param {AuditEntry} entry */
export const timeOf = ({at}) => `${formatDate(at)} ${formatTime(at, {seconds: true})}`

/** @param {AuditEntry} entry */
export const outcomeBadge = ({rejection}) =>
  rejection ? badge(t('admin-rejected'), 'bad', {dot: true}) : badge(t('admin-applied'), 'good', {dot: true})

/** @param {UndoStep} step */
function stepView(step) {
  const title = h('h3', null, joinParts([commandLabel(step.command), step.subject]))
  const rows = describeChanges(step)
  const detail = step.changed_by
    ? callout(t('admin-undo-superseded', {principal: step.changed_by}), 'warn')
    : rows.length > 0 && changeTable(rows)
  return h('div', {class: 'stack'}, title, detail)
}

/** Plans and undoes the whole action of an entry. @param {AuditEntry} entry */
function undo({action, at}) {
  const path = `/v1/admin/audit/${action}/undo`
  let pending = 0
  return confirmPlan({
    title: t('admin-undo'),
    submitLabel: t('admin-undo'),
    reasonRequired: true,
    async plan() {
      /** @type {{steps: UndoStep[], irreversible: number}} */
      const {steps, irreversible} = await get(path, {at}, {slow: true})
      pending = steps.filter(step => !step.changed_by).length
      const summary = callout(t('admin-undo-summary', {pending, count: steps.length + irreversible}))
      return planOf(...steps.slice(0, STEPS_SHOWN).map(stepView), summary)
    },
    async apply({reason}) {
      if (!pending) throw new Error(t('admin-nothing-to-undo'))
      const {undone, rejections} = await change('POST', path, {at, steps: pending, reason})
      const tone = rejections.length ? 'warn' : 'good'
      toast(t('admin-undone', {undone, count: pending}), {tone, detail: rejections[0]})
    },
  })
}

/**
 * @param {AuditEntry} entry
 * @param {{signal: AbortSignal, onClose: () => void, onUndone: () => void}} options
 */
export function openDetails(entry, {signal, onClose, onUndone}) {
  const code = (/** @type {string | null} */ text) => text && h('code', {class: 'admin-secret'}, text)
  const rows = describeChanges(entry)
  const body = h(
    'div',
    {class: 'admin-panel'},
    facts([
      [t('admin-time'), `${timeOf(entry)} (${timeZone()})`],
      [t('admin-user'), entry.principal],
      [t('admin-origin'), entry.origin],
      [t('admin-object'), entry.subject],
      [t('admin-reason'), entry.reason],
      [t('admin-outcome'), outcomeBadge(entry)],
    ]),
    entry.rejection && callout(entry.rejection, 'bad'),
    rows.length > 0 &&
      (entry.category === 'change' ? changeTable(rows) : facts(rows.map(row => [row.label, row.after]))),
    h(
      'section',
      {class: 'form-section'},
      facts([
        [t('admin-command'), code(entry.command)],
        [t('admin-action-id'), code(entry.action)],
        [t('admin-entry-number'), entry.number?.toString()],
        [t('admin-hash'), code(entry.hash)],
      ]),
    ),
  )
  const onclick = () => undo(entry).then(isDone => isDone && onUndone(), toastError)
  openDrawer({
    title: commandLabel(entry.command),
    subtitle: entry.subject,
    body,
    footer: entry.undoable ? button(t('admin-undo'), {class: 'push', onclick}) : undefined,
    onClose,
    signal,
  })
}
