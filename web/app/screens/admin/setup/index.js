// The guided set-up: a checklist from an empty centre to three sites.

import {toastError} from '../../../components/toast.js'
import {badge, banner, button, card} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {poll} from '../../../core/live.js'
import {store} from '../../../core/store.js'
import {editDestination} from '../backups/destination.js'
import {showRecoveryKey} from '../backups/recovery-key.js'
import {CHANNELS_LEVEL, loadConfig} from '../config/model.js'
import {changeOwner} from '../configuration/index.js'
import {editCentre} from './centre.js'
import {stepsOf} from './steps.js'

const POLL_INTERVAL_MS = 3000

/** @param {import('./steps.js').Step} step @param {number} index */
const row = ({id, isDone, detail, actions, command}, index) =>
  h(
    'li',
    {key: id, class: 'setup-row', 'data-step': id, 'data-done': String(isDone)},
    h(
      'span',
      {class: ['glyph', isDone ? 'is-good' : 'is-neutral'], 'aria-hidden': 'true'},
      isDone ? icon('check') : String(index + 1),
    ),
    h(
      'div',
      {class: 'lines'},
      h(
        'div',
        {class: 'row'},
        h('h3', null, t(`setup-step-${id}`)),
        isDone && badge(t('setup-done'), 'good'),
        isDone === null && badge(t('channels-state-unknown'), 'neutral'),
      ),
      h('small', null, detail),
    ),
    h('div', {class: 'row setup-row__actions'}, actions),
    command && h('pre', {class: 'boxed config-commands setup-row__notes'}, command),
  )

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal}) {
  let config = await loadConfig()
  if (config.feature_level < CHANNELS_LEVEL) return page.append(banner({title: t('channels-needs-upgrade')}))

  /** @param {Promise<boolean>} dialog */
  async function reloadAfter(dialog) {
    try {
      if (await dialog) config = await loadConfig()
      await refresh()
    } catch (error) {
      toastError(error)
    }
  }

  async function refresh() {
    const paths = ['/v1/admin/setup', '/v1/admin/nodes', '/v1/services', '/v1/admin/channels', '/v1/admin/backups']
    const responses = await Promise.all(paths.map(path => get(path)))
    const [progress, cluster, {services}, {chat_servers: chatServers}, backups] = responses
    const state = {config, progress, cluster, services, chatServers, backups, isAgent: Boolean(store.state.user?.agent)}
    const steps = stepsOf(state, {
      editCentre: () => reloadAfter(editCentre(config, signal)),
      showKey: () => reloadAfter(showRecoveryKey(signal, t('setup-reason'))),
      editDestination: () => reloadAfter(editDestination(backups.off_site, signal, t('setup-reason'))),
    })
    const subtitle = t('setup-progress', {done: steps.filter(step => step.isDone).length, count: steps.length})
    const unlock = () => reloadAfter(changeOwner('all', 'web', signal, t('setup-reason')))
    patch(
      page,
      Object.values(config.owners).includes('file') &&
        banner({tone: 'accent', title: t('setup-locked'), actions: button(t('config-hand-all'), {onclick: unlock})}),
      card(
        {title: t('setup-title'), subtitle, class: 'admin-card config-card'},
        h('ol', {class: 'setup-list'}, steps.map(row)),
      ),
    )
    return cluster
  }

  await refresh()
  poll(refresh, POLL_INTERVAL_MS, signal)
}
