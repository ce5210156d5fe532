// The dialogs that add, replace, move and remove a site.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {change, describeError, post} from '../../../core/api.js'
import {h, setText} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {suggestId} from '../config/model.js'
import {secretField, showSecret} from '../secret.js'
import {callout, inputValue, planOf} from '../section.js'
import {addressCommand} from './address-command.js'

/** @typedef {import('../../../api-types.js').ClusterNode} ClusterNode */
/** @typedef {import('../../../api-types.js').ClusterNodes} Cluster */
/** @typedef {import('../../../api-types.js').JoinCommand} JoinCommand */
/** @typedef {import('../../../api-types.js').SiteRemovalStatus} Removal */

const POLL_INTERVAL_MS = 1000
/** Longer, because each rejected deletion is audited. */
const IN_USE_INTERVAL_MS = 10_000

/** @param {string} title @param {JoinCommand} created @param {Cluster} cluster @param {string} [note] */
function showJoinCommand(title, {command, host}, {installation}, note) {
  const usage = [host && t('setup-join-dns', {host}), t('setup-join-usage'), note, serviceNote(installation)]
  return showSecret({title, label: t('setup-command'), secret: command ?? null, usage: usage.filter(Boolean).join(' ')})
}

/** Makes a sentence of a line that is worded for the command line. @param {string} line */
const sentence = line => `${line.charAt(0).toUpperCase()}${line.slice(1)}.`

/** @param {string} installation */
const serviceNote = installation => installation === 'service' && t('sites-service-options')

/** @param {Cluster} cluster @param {boolean} witness @param {AbortSignal} signal */
export async function addSite(cluster, witness, signal) {
  const title = t(witness ? 'setup-add-witness' : 'setup-add-site')
  /** @type {JoinCommand | undefined} */
  let created
  await openDialog({
    title,
    body: h(
      'div',
      {class: 'stack'},
      h('p', null, t(witness ? 'setup-witness-help' : 'setup-site-help')),
      cluster.is_local && callout(t('setup-nodes-local'), 'warn'),
      field({label: t('setup-site-name'), name: 'site', required: true, maxlength: 40, autocomplete: 'off'}),
    ),
    submitLabel: t('setup-create-command'),
    async onSubmit(form) {
      const site = suggestId(inputValue(form, 'site'))
      if (!site) throw new FieldError('site', t('field-invalid'))
      if (cluster.nodes.some(node => node.site === site)) throw new FieldError('site', t('setup-site-taken'))
      created = await change('POST', '/v1/admin/join-tokens', {site, witness, reason: title})
    },
    signal,
  })
  if (created) await showJoinCommand(title, created, cluster)
}

/** @param {Cluster} cluster @param {string} site @param {ClusterNode | undefined} node @param {AbortSignal} signal */
export async function replaceMachine(cluster, site, node, signal) {
  const title = t('sites-replace-title', {site})
  /** @type {JoinCommand | undefined} */
  let created
  await openDialog({
    title,
    body: h('div', {class: 'stack'}, h('p', null, t('sites-replace-help')), node && callout(t('sites-replace-old'))),
    submitLabel: t('setup-create-command'),
    async onSubmit() {
      created = await change('POST', '/v1/admin/join-tokens', {site, replaces: node?.id, reason: title})
    },
    signal,
  })
  if (created) await showJoinCommand(title, created, cluster, t('sites-replace-same'))
}

/** @param {Cluster} cluster @param {ClusterNode} node @param {AbortSignal} signal */
export async function changeAddress({installation}, node, signal) {
  const title = t('sites-address-title', {site: node.site})
  let command = ''
  const isCreated = await openDialog({
    title,
    body: field({
      label: t('sites-address'),
      hint: t('sites-address-hint'),
      name: 'address',
      value: node.address,
      required: true,
    }),
    submitLabel: t('setup-create-command'),
    onSubmit(form) {
      command = addressCommand(installation, node.id, inputValue(form, 'address').trim()) ?? ''
      if (!command) throw new FieldError('address', t('field-invalid'))
    },
    signal,
  })
  if (!isCreated) return
  const usage = [
    t(installation === 'separate' ? 'sites-address-separate' : 'sites-address-serve'),
    serviceNote(installation),
  ]
  const parts = [secretField(t('setup-command'), command), h('p', null, usage.filter(Boolean).join(' '))]
  await openDialog({title, body: h('div', {class: 'stack'}, parts), signal})
}

/** @param {string} site @param {AbortSignal} signal */
export async function removeSite(site, signal) {
  /** @type {(body: object) => Promise<Removal>} */
  const request = body => post(`/v1/admin/sites/${encodeURIComponent(site)}/removal`, body, {slow: true})
  /** @type {Removal} */
  let plan
  try {
    plan = await request({})
  } catch (error) {
    return toast(describeError(error), {tone: 'bad'})
  }
  const progress = h('p', {role: 'status'})
  await openDialog({
    title: t('sites-remove-title', {site}),
    body: planOf(
      h(
        'ul',
        {class: 'stack'},
        plan.consequences.map(line => h('li', null, sentence(line))),
      ),
      plan.loses_tolerance && field({label: t('sites-remove-fewer'), name: 'fewer', type: 'checkbox', required: true}),
      field({label: t('sites-remove-name', {site}), name: 'site', required: true, autocomplete: 'off'}),
      field({label: t('admin-reason'), name: 'reason', required: true, maxlength: 100}),
      progress,
    ),
    submitLabel: t('sites-remove'),
    danger: true,
    async onSubmit(form) {
      if (inputValue(form, 'site').trim() !== site) throw new FieldError('site', t('field-invalid'))
      const body = {to: plan.successor, fewer: plan.loses_tolerance, reason: inputValue(form, 'reason')}
      // Closing the dialog pauses the removal, and opening it again resumes it.
      while (form.isConnected) {
        const {state, detail} = await request(body).catch(error => {
          // The response to the last step may have been lost with the site's gateway.
          if (error.status === 404) return {state: 'removed', detail: null}
          throw error
        })
        if (state === 'removed') return toast(t('sites-removed', {site}))
        setText(progress, `${sentence(detail ?? '')} ${t('sites-remove-keep-open')}`)
        await new Promise(resolve => setTimeout(resolve, state === 'in-use' ? IN_USE_INTERVAL_MS : POLL_INTERVAL_MS))
      }
      return false
    },
    signal,
  })
}
