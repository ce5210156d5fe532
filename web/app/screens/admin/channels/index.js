// The channels, with their health and connection tests. `?channel=ID` or `?new=TYPE` opens the editor.

import {openDialog} from '../../../components/dialog.js'
import {badge, banner, button, card, emptyState} from '../../../components/widgets.js'
import {describeError, get, post} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {poll} from '../../../core/live.js'
import {setQuery} from '../../../core/router.js'
import {hasRole} from '../../../core/store.js'
import {CHANNELS_LEVEL, canEdit, findObject, loadConfig, nameIn} from '../config/model.js'
import {secretField} from '../secret.js'
import {callout} from '../section.js'
import {openChannelEditor} from './editor.js'
import {importNotice, loadImports} from './imports.js'
import {healthOf, TYPE_NAMES, TYPES, typeOf} from './model.js'

/** @typedef {import('../config/model.js').Entry} Entry */

const POLL_INTERVAL_MS = 2000
const TONES = /** @type {const} */ ({healthy: 'good', failing: 'bad', unknown: 'neutral'})

/** @param {Entry} entry @param {string[]} servers @param {AbortSignal} signal */
function showScript({id, name, chat}, servers, signal) {
  const line = servers.map(server => `<script src="${server}/widgets/${id}/widget.js" async></script>`).join('')
  const body = h(
    'div',
    {class: 'stack'},
    secretField(t('channels-script'), line),
    h('p', null, t('channels-script-help')),
    !chat.origins?.length && callout(t('channels-no-origins'), 'warn'),
    !servers[0].startsWith('https:') && callout(t('channels-local-only'), 'warn'),
  )
  return openDialog({title: name, body, signal})
}

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal, user, onLocation}) {
  let config = await loadConfig()
  if (config.feature_level < CHANNELS_LEVEL) return page.append(banner({title: t('channels-needs-upgrade')}))
  /** @type {{with_secret: string[], chat_servers: string[]}} */
  let overview = await get('/v1/admin/channels')
  /** @type {import('./model.js').Service[] | undefined} */
  let services
  /** @type {import('./imports.js').MailImport[]} */
  let imports = []
  /** The latest connection test of each channel. @type {Map<string, {text: string, tone: 'accent' | 'bad'}>} */
  const tests = new Map()
  const isEditable = canEdit(config, user, 'channel')
  let drawer = new AbortController()
  signal.addEventListener('abort', () => drawer.abort())
  const select = (selection = {}) => setQuery({new: null, channel: null, ...selection})

  /** @param {string} id */
  async function test(id) {
    tests.set(id, {text: t('channels-testing'), tone: 'accent'})
    render()
    const {passed, detail} = await post(`/v1/admin/channels/${id}/test`, {}, {slow: true}).catch(error => ({
      passed: false,
      detail: describeError(error),
    }))
    tests.set(id, {
      text: t(passed ? 'channels-test-passed' : 'channels-test-failed', {detail}),
      tone: passed ? 'accent' : 'bad',
    })
    render()
  }

  /** @param {Entry} entry */
  function row(entry) {
    const [{id, name}, type, servers] = [entry, typeOf(entry), overview.chat_servers]
    const [health, result] = [healthOf(entry, services), tests.get(id)]
    const state = result?.tone === 'bad' ? 'failing' : health.state
    const failures = health.failures.filter(({last_error: error}) => !error || !result?.text.includes(error))
    const source = entry.mailbox?.address ?? entry.phone?.number ?? entry.chat?.origins?.join(', ')
    const action = (/** @type {string} */ label, /** @type {() => unknown} */ onclick) =>
      button(label, {small: true, 'aria-label': `${label}: ${name}`, onclick})
    const offline = entry.chat?.offline_mailbox
    return h(
      'li',
      {key: id, class: 'setup-row'},
      h('span', {class: 'glyph is-neutral'}, icon(TYPES[type].icon)),
      h(
        'div',
        {class: 'lines'},
        h(
          'div',
          {class: 'row'},
          h('b', null, h('bdi', null, name)),
          badge(t(`channels-state-${state}`), TONES[state], {dot: true}),
        ),
        h('small', null, joinParts([t(`channels-type-${type}`), source, nameIn(config, 'queue', entry.queue)])),
      ),
      h(
        'div',
        {class: 'row setup-row__actions'},
        entry.chat &&
          servers.length > 0 && [
            h(
              'a',
              {class: 'btn btn--sm', href: `${servers[0]}/widgets/${id}/`, target: '_blank'},
              t('channels-preview'),
            ),
            action(t('channels-script'), () => showScript(entry, servers, signal)),
          ],
        hasRole('admin', 'operator') && action(t('channels-test'), () => test(id)),
        action(t(isEditable ? 'channels-edit' : 'channels-view'), () => select({channel: id})),
      ),
      h(
        'div',
        {class: 'setup-row__notes', role: 'status'},
        result && callout(result.text, result.tone),
        entry.mailbox && state === 'failing' && h('small', null, t('channels-mailbox-advice')),
        TYPES[type].needsSecret && !overview.with_secret.includes(id)
          ? callout(t('channels-secret-missing'), 'bad')
          : failures.map(failure =>
              callout(joinParts([nameIn(config, 'site', failure.site), failure.last_error]), 'bad'),
            ),
        offline &&
          !findObject(config, 'channel', offline)?.entry.mailbox &&
          callout(t('channels-offline-missing', {id: offline}), 'warn'),
        entry.phone && services && !services.some(({kind}) => kind === 'pbx') && callout(t('setup-no-pbx'), 'warn'),
      ),
    )
  }

  function render() {
    const add = TYPE_NAMES.map(type =>
      button(t(`channels-add-${type}`), {icon: 'plus', onclick: () => select({new: type})}),
    )
    const rows = config.channels.map(({entry}) => row(entry))
    const inboxes = services?.filter(({kind, name}) => kind === 'inbox-receive' && !findObject(config, 'channel', name))
    const others = [...new Set(inboxes?.map(({name}) => name))]
    patch(
      page,
      imports.length > 0 && h('div', {class: 'stack'}, imports.map(importNotice)),
      card(
        {title: t('channels-title'), subtitle: t('channels-about'), class: 'admin-card config-card'},
        rows.length ? h('ul', {class: 'setup-list'}, rows) : emptyState({icon: 'chat', title: t('channels-empty')}),
        h('div', {class: 'row setup-foot'}, isEditable ? add : h('small', null, t('config-needs-admin'))),
      ),
      others.length > 0 && h('small', null, t('channels-in-file', {names: others.join(', ')})),
    )
  }

  /** @param {string} id */
  async function onSaved(id) {
    ;[config, overview] = await Promise.all([loadConfig(), get('/v1/admin/channels')])
    if (signal.aborted) return
    select()
    tests.delete(id)
    render()
    if (overview.with_secret.includes(id)) test(id)
  }

  async function refresh() {
    try {
      const [health, latest, offers] = await Promise.all([
        get('/v1/services'),
        get('/v1/admin/channels'),
        loadImports(),
      ])
      imports = offers
      services = health.services
      overview = latest
      return health
    } catch (error) {
      services = undefined
      throw error
    } finally {
      render()
    }
  }

  render()
  poll(refresh, POLL_INTERVAL_MS, signal)
  onLocation(({query}) => {
    drawer.abort()
    drawer = new AbortController()
    const entry = findObject(config, 'channel', query.get('channel') ?? '')?.entry
    const type = entry ? typeOf(entry) : TYPE_NAMES.find(name => isEditable && name === query.get('new'))
    page.classList.toggle('page--with-drawer', Boolean(type))
    const hasSecret = overview.with_secret.includes(entry?.id ?? '')
    if (type)
      openChannelEditor({type, entry, hasSecret, config, user, signal: drawer.signal, onClose: () => select(), onSaved})
  })
}
