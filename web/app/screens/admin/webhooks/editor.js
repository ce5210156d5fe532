// The drawer in which a webhook is added, edited, tested or removed.

import {openDrawer} from '../../../components/dialog.js'
import {field, validate} from '../../../components/field.js'
import {confirmPlan} from '../../../components/plan-dialog.js'
import {toastError} from '../../../components/toast.js'
import {button} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {listEditor, toValues} from '../list-editor.js'
import {showSecret} from '../secret.js'
import {callout, changeTable, inputValue, planOf} from '../section.js'
import {EVENTS, findErrors} from './model.js'

/** @typedef {import('./model.js').Webhook} Webhook */
/** @typedef {import('./model.js').Settings} Settings */

const FIELDS = /** @type {const} */ (['url', 'events', 'queues', 'addresses'])

const pathOf = (/** @type {string} */ id) => `/v1/admin/webhooks/${encodeURIComponent(id)}`

/**
 * @param {string} id
 * @returns {Promise<Webhook | undefined>}
 */
async function readWebhook(id) {
  /** @type {{webhooks: Webhook[]}} */
  const {webhooks} = await get('/v1/webhooks')
  return webhooks.find(webhook => webhook.webhook === id)
}

/**
 * @param {Settings | undefined} before
 * @param {Settings | undefined} after
 */
function differences(before, after) {
  const whenEmpty = {url: '', events: t('admin-events-default'), queues: t('admin-all'), addresses: ''}
  const text = (/** @type {Settings | undefined} */ settings, /** @type {keyof Settings} */ name) =>
    settings && ([settings[name]].flat().join(', ') || whenEmpty[name])
  return FIELDS.map(name => ({
    label: t(`admin-${name}`),
    before: text(before, name),
    after: text(after, name),
  })).filter(row => (row.before ?? '') !== (row.after ?? ''))
}

/**
 * Plans and saves a webhook. Resolves to whether it was saved.
 * @param {string} id
 * @param {Settings | undefined} settings Undefined keeps the current settings.
 * @param {{title: string, revision: number, newSecret?: boolean}} options `revision` is that on
 *   which the form was based.
 */
async function save(id, settings, {title, revision, newSecret = false}) {
  /** @type {Webhook | undefined} */
  let current
  /** @type {{secret: string | null} | undefined} */
  let saved
  const done = t(settings ? 'admin-webhook-saved' : newSecret ? 'admin-secret-rotated' : 'admin-test-requested')
  await confirmPlan({
    title,
    subtitle: id,
    submitLabel: settings ? t('admin-save-webhook') : title,
    reasonRequired: true,
    done,
    async plan() {
      current = await readWebhook(id)
      const rows = settings ? differences(current, settings) : []
      const isStale = settings && (current?.revision ?? 0) !== revision
      return planOf(
        isStale && callout(t('admin-webhook-changed'), 'warn'),
        rows.length > 0 && changeTable(rows),
        newSecret && callout(t('admin-rotate-effect'), 'warn'),
        callout(t('admin-webhook-effect')),
      )
    },
    async apply({reason}) {
      const {url, events, queues, addresses} = settings ?? current ?? {}
      const options = {new_secret: newSecret, revision: current?.revision ?? 0, reason}
      saved = await change('POST', pathOf(id), {url, events, queues, addresses, ...options})
    },
  })
  if (saved && (newSecret || !current)) {
    const texts = {label: t('admin-signing-secret'), usage: t('admin-signing-secret-usage')}
    await showSecret({title: done, secret: saved.secret, ...texts})
  }
  return Boolean(saved)
}

/** Resolves to whether the webhook was removed. @param {string} id */
function remove(id) {
  let revision = 0
  return confirmPlan({
    title: t('admin-remove-webhook'),
    subtitle: id,
    submitLabel: t('admin-remove-webhook'),
    danger: true,
    reasonRequired: true,
    done: t('admin-webhook-removed'),
    async plan() {
      const current = await readWebhook(id)
      revision = current?.revision ?? 0
      const effect = callout(t('admin-remove-webhook-effect'), 'warn')
      return planOf(changeTable(differences(current, undefined)), effect)
    },
    apply: ({reason}) => change('POST', `${pathOf(id)}/remove`, {revision, reason}),
  })
}

/** Resolves to whether the replay was started. @param {string} id */
const replay = id =>
  confirmPlan({
    title: t('admin-replay'),
    subtitle: id,
    submitLabel: t('admin-replay'),
    done: t('admin-replay-started'),
    plan: async () => planOf(callout(t('admin-replay-effect'))),
    apply: ({reason}) => change('POST', `/v1/webhooks/${encodeURIComponent(id)}/replay`, {reason}),
  })

/** @param {string[]} selected */
function eventChoices(selected) {
  const box = (/** @type {string} */ value, /** @type {string} */ label) =>
    h(
      'label',
      {class: 'row'},
      h('input', {type: 'checkbox', name: 'events', value, checked: selected.includes(value)}),
      label,
    )
  const groups = Object.entries(EVENTS).map(([subject, types]) =>
    h(
      'div',
      {class: 'admin-events'},
      box(subject, t(`admin-events-${subject}`)),
      ...types.map(type => box(`${subject}.${type}`, `${subject}.${type}`)),
    ),
  )
  const heading = h('h3', null, t('admin-events'))
  const head = h('div', {class: 'row row--baseline'}, heading, h('small', null, t('admin-events-hint')))
  return h('section', {class: 'form-section'}, head, ...groups)
}

/**
 * @param {Webhook | undefined} webhook Undefined for a new webhook.
 * @param {object} options
 * @param {{value: string, label: string}[]} options.queues
 * @param {string[]} options.taken The ids in use.
 * @param {AbortSignal} options.signal
 * @param {() => void} options.onClose Also called after a change.
 */
export function openEditor(webhook, {queues, taken, signal, onClose}) {
  const values = toValues(webhook?.queues)
  const revision = webhook?.revision ?? 0
  const finish = (/** @type {Promise<boolean>} */ change) => change.then(isDone => isDone && onClose(), toastError)
  const action = (/** @type {string} */ title, /** @type {boolean} */ newSecret) =>
    button(title, {
      onclick: () => finish(save(webhook?.webhook ?? '', undefined, {title, revision, newSecret})),
    })
  const text = {autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false'}
  const form = /** @type {HTMLFormElement} */ (
    h(
      'form',
      {id: 'admin-webhook', class: 'admin-panel', novalidate: true},
      webhook
        ? h(
            'div',
            {class: 'row row--wrap'},
            action(t('admin-send-test'), false),
            action(t('admin-rotate-secret'), true),
            webhook.rejected_since && button(t('admin-replay'), {onclick: () => finish(replay(webhook.webhook))}),
          )
        : field({...text, label: t('admin-id'), name: 'id', required: true, hint: t('admin-login-hint')}),
      field({...text, label: t('admin-url'), name: 'url', value: webhook?.url, required: true, maxlength: 1000}),
      field({
        ...text,
        label: t('admin-addresses'),
        name: 'addresses',
        value: webhook?.addresses.join(', '),
        hint: t('admin-addresses-hint'),
      }),
      listEditor({
        kind: 'queue',
        options: queues,
        values,
        saved: {...values},
        hint: t('admin-empty-is-all'),
      }),
      eventChoices(webhook?.events ?? []),
    )
  )
  form.addEventListener('submit', event => {
    event.preventDefault()
    const id = webhook?.webhook ?? inputValue(form, 'id')
    const settings = {
      url: inputValue(form, 'url'),
      events: new FormData(form).getAll('events').map(String).sort(),
      queues: Object.keys(values).sort(),
      addresses: inputValue(form, 'addresses')
        .split(/[\s,;]+/)
        .filter(Boolean),
    }
    const errors = new Map([...findErrors(id, settings)].map(([name, message]) => [name, t(message)]))
    if (!webhook && taken.includes(id)) errors.set('id', t('admin-login-taken'))
    if (validate(form, errors)) finish(save(id, settings, {title: t('admin-review'), revision}))
  })
  const footer = h(
    'div',
    {class: 'row grow'},
    webhook && button(t('admin-remove-webhook'), {onclick: () => finish(remove(webhook.webhook))}),
    button(t('admin-review'), {kind: 'primary', class: 'push', type: 'submit', form: 'admin-webhook'}),
  )
  openDrawer({
    title: webhook?.webhook ?? t('admin-add-webhook'),
    body: form,
    footer,
    onClose,
    signal,
  })
}
