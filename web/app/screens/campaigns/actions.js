/** The dialogs that create, edit, pause, resume, reset, end and delete campaigns. */
import {FieldError, openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {confirmPlan} from '../../components/plan-dialog.js'
import {toast, toastError} from '../../components/toast.js'
import {ApiError, change, get, now} from '../../core/api.js'
import {h} from '../../core/dom.js'
import {formatNumber, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {navigate} from '../../core/router.js'
import {hasRole} from '../../core/store.js'
import {switchField} from '../admin/config/form.js'
import {formValue, urlOf} from '../dashboard/shared.js'
import {listFileFields} from './list-file.js'
import {campaignPath, resettableResults} from './model.js'
import {readSettings, settingsFields} from './settings-form.js'

/**
 * @typedef {import('./index.js').ViewContext} ViewContext
 * @typedef {'pause' | 'resume' | 'end' | 'delete'} Action
 */

/** The field at fault, by rejection code. @type {Record<string, string>} */
const REJECTED_FIELDS = {'campaign-exists': 'id', 'channel-not-taken': 'queue', 'out-of-scope': 'queue'}

export const canManage = () => hasRole('supervisor', 'admin')

/** Appends the number of stored rows that a file's refusals have stopped. @param {string} text @param {number} stopped */
const withStopped = (text, stopped) =>
  stopped ? joinParts([text, t('campaigns-stopped', {count: formatNumber(stopped)})]) : text

/** Rethrows a rejection at its field, if that is known. @param {unknown} error @returns {never} */
function throwAtField(error) {
  if (!(error instanceof ApiError)) throw error
  const name = error.problem.errors?.[0]?.field ?? REJECTED_FIELDS[error.code]
  throw name ? new FieldError(name, error.message) : error
}

/** Builds the settings' fields. Returns nothing after a failure, or if a double click has opened a dialog. @param {ViewContext} context @param {import('./model.js').Settings} settings */
async function loadFields({directory}, settings) {
  const catalogue = await get('/v1/prompts').catch(error => void toastError(error))
  if (!catalogue || document.querySelector('dialog[open]')) return undefined
  return settingsFields(
    settings,
    directory,
    catalogue.prompts.map((/** @type {{id: string}} */ {id}) => id),
  )
}

/** @param {ViewContext} context @param {import('./model.js').Settings} defaults */
export async function createCampaign(context, defaults) {
  const fields = await loadFields(context, defaults)
  if (!fields) return
  const file = listFileFields('/v1/call-lists', t('campaigns-file-hint'))
  await openDialog({
    title: t('campaigns-new'),
    body: [file.element, fields],
    note: switchField(t('campaigns-start-paused'), 'paused', false),
    submitLabel: t('campaigns-create'),
    signal: context.signal,
    async onSubmit(form) {
      const request = {
        id: formValue(form, 'id'),
        settings: readSettings(form, now()),
        paused: new FormData(form).has('paused'),
      }
      const {list, stopped} = await file.store('/v1/call-lists')
      // Cancelling the dialog during a long upload must not start any calls.
      if (!form.isConnected) return
      await change('POST', '/v1/campaigns', {...request, list}, {slow: true}).catch(throwAtField)
      toast(withStopped(t('campaigns-done-create'), stopped))
      navigate(campaignPath(request.id))
    },
  })
}

/** @param {ViewContext} context @param {import('./model.js').Campaign} campaign */
export async function editCampaign(context, {id, settings, revision, created_at}) {
  const body = await loadFields(context, settings)
  if (!body) return
  await openDialog({
    title: t('campaigns-edit'),
    subtitle: id,
    body,
    submitLabel: t('campaigns-save'),
    signal: context.signal,
    async onSubmit(form) {
      const request = {settings: readSettings(form, Date.parse(created_at ?? '')), revision}
      await change('POST', `/v1${campaignPath(id)}/settings`, request).catch(throwAtField)
      toast(t('campaigns-done-edit'))
    },
  })
}

/** @param {import('./model.js').Campaign} campaign @param {AbortSignal} signal */
export function addRows({id}, signal) {
  const file = listFileFields('/v1/call-lists', t('campaigns-add-hint'), {hasId: false})
  return openDialog({
    title: t('campaigns-add'),
    subtitle: id,
    body: file.element,
    submitLabel: t('campaigns-add'),
    signal,
    async onSubmit() {
      const {rows, duplicates, stopped} = await file.store(`/v1${campaignPath(id)}/rows`)
      const counts = {added: formatNumber(rows - duplicates), duplicates: formatNumber(duplicates)}
      toast(withStopped(t('campaigns-done-add', counts), stopped))
    },
  })
}

/** @param {import('./model.js').Campaign} campaign @param {AbortSignal} signal */
export function resetRows(campaign, signal) {
  const options = resettableResults(campaign).map(value => ({value, label: t(`campaigns-result-${value}`)}))
  return confirmPlan({
    title: t('campaigns-reset'),
    subtitle: campaign.id,
    fields: field({label: t('campaigns-reset-result'), name: 'result', options}),
    submitLabel: t('campaigns-reset'),
    done: t('campaigns-done-reset'),
    signal,
    plan: form => t('campaigns-effect-reset', {count: formatNumber(campaign.results[formValue(form, 'result')] ?? 0)}),
    apply: ({form, reason}) =>
      change('POST', `/v1${campaignPath(campaign.id)}/reset`, {result: formValue(form, 'result'), reason}),
  })
}

/** @param {Action} action @param {import('./model.js').Campaign} campaign @param {AbortSignal} signal */
export async function confirmAction(action, {id, callbacks}, signal) {
  const path = `${campaignPath(id)}/${action}`
  const isApplied = await confirmPlan({
    title: t(`campaigns-confirm-${action}`),
    subtitle: id,
    submitLabel: t(`campaigns-confirm-${action}`),
    danger: action === 'end' || action === 'delete',
    done: t(`campaigns-done-${action}`),
    signal,
    plan: () => [
      t(`campaigns-effect-${action}`),
      callbacks &&
        action !== 'resume' &&
        h('p', null, t('campaigns-promised', {count: formatNumber(callbacks.length)})),
    ],
    apply: ({reason}) =>
      action === 'delete' ? change('POST', urlOf(`/seat${path}`, {reason})) : change('POST', `/v1${path}`, {reason}),
  })
  if (isApplied && action === 'delete' && !signal.aborted) navigate('/campaigns', {replace: true})
}
