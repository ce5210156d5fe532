// Webhooks and their delivery status.

import {dataTable} from '../../../components/table.js'
import {toastError} from '../../../components/toast.js'
import {badge, emptyState, loadingState} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h, icon} from '../../../core/dom.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {poll} from '../../../core/live.js'
import {navigate} from '../../../core/router.js'
import {loadConfig} from '../config/model.js'
import {optionsOf} from '../people/options.js'
import {openEditor} from './editor.js'
import {deliveryStatus} from './model.js'

/** @typedef {import('./model.js').Webhook} Webhook */

const LIST = '/admin/webhooks'
const NEW = '_new'
const POLL_MS = 2000

/** @param {Webhook} webhook */
function statusCell(webhook) {
  const {id, tone, detail} = deliveryStatus(webhook)
  const status = h('span', null, badge(t(`admin-delivery-${id}`), tone, {dot: true}))
  return h('span', {class: 'lines admin-name'}, status, detail && h('small', {title: detail}, detail))
}

/** @param {Webhook} webhook */
const nameCell = ({webhook, url}) =>
  h('a', {class: 'lines admin-name', href: `${LIST}/${webhook}`}, webhook, h('small', null, url))

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal, onLocation}) {
  page.append(loadingState())
  /** @type {Webhook[]} */
  let webhooks = []
  const table = dataTable({
    label: t('admin-section-webhooks'),
    class: 'table--roomy',
    keyOf: (/** @type {Webhook} */ webhook) => webhook.webhook,
    onActivate: ({webhook}) => navigate(`${LIST}/${webhook}`),
    empty: emptyState({icon: 'bolt', title: t('admin-no-webhooks'), detail: t('admin-no-webhooks-hint')}),
    columns: [
      {id: 'name', label: t('admin-webhook'), header: true, cell: nameCell},
      {
        id: 'events',
        label: t('admin-events'),
        class: 'hide-sm admin-secondary',
        cell: ({events}) => h('span', {class: 'admin-text'}, events.join(', ') || t('admin-events-default')),
      },
      {id: 'status', label: t('admin-delivery'), cell: statusCell},
      {
        id: 'waiting',
        label: t('admin-waiting'),
        class: 'hide-sm',
        numeric: true,
        cell: webhook => formatNumber(webhook.waiting),
      },
    ],
  })
  async function read() {
    const response = await get('/v1/webhooks')
    webhooks = response.webhooks
    table.rows = webhooks
    return response
  }
  const [config] = await Promise.all([loadConfig(), read()])
  poll(read, POLL_MS, signal)
  const add = h('a', {class: 'btn btn--primary push', href: `${LIST}/${NEW}`}, icon('plus'), t('admin-add-webhook'))
  page.replaceChildren(
    h('div', {class: 'filters'}, h('p', {class: 'muted'}, t('admin-webhooks-hint')), add),
    h('div', {class: 'card card--table'}, table),
  )

  let drawer = new AbortController()
  signal.addEventListener('abort', () => drawer.abort())
  onLocation(({segments: [id]}) => {
    drawer.abort()
    drawer = new AbortController()
    const webhook = webhooks.find(webhook => webhook.webhook === id)
    const isOpen = Boolean(webhook) || id === NEW
    page.classList.toggle('page--with-drawer', isOpen)
    if (!isOpen) return
    openEditor(webhook, {
      queues: optionsOf(config.queues),
      taken: webhooks.map(webhook => webhook.webhook),
      signal: drawer.signal,
      onClose() {
        navigate(LIST)
        read().catch(toastError)
      },
    })
  })
}
