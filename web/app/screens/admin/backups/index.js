// The Backups section: problems, the recovery key, the off-site destination, and each site's own backups.

import {toast, toastError} from '../../../components/toast.js'
import {badge, banner, button, card, emptyState} from '../../../components/widgets.js'
import {change} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {formatDateTime, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {poll} from '../../../core/live.js'
import {callout} from '../section.js'
import {abandonDestination, editDestination, removeDestination, testDestination} from './destination.js'
import {formerRow, nodeRows, offSiteRow} from './locations.js'
import {describeRemedy, loadBackups, toSentence} from './model.js'
import {showRecoveryKey} from './recovery-key.js'

/** @typedef {import('./model.js').Backups} Backups */

const POLL_INTERVAL_MS = 2000
const CARD = 'admin-card config-card'

/** @param {Backups} backups */
function verdicts({is_protected: isProtected, problems, advice}) {
  if (isProtected) return banner({tone: 'good', title: t('backups-protected')})
  if (problems.length === 0) return banner({title: t('backups-first-pending')})
  return problems.map(({kind, subject, is_alarm: isAlarm}, index) =>
    banner({
      key: `${kind}:${subject}`,
      tone: isAlarm ? 'bad' : 'warn',
      title: toSentence(advice[index].problem),
      detail: describeRemedy(kind, advice[index].remedy),
    }),
  )
}

/** @param {Backups['key']} key */
function keyState(key) {
  if (!key) return badge(t('backups-state-unknown'), 'neutral', {dot: true})
  const confirmation =
    key.is_confirmed && t('backups-key-confirmed-by', {user: key.confirmed_by, time: formatDateTime(key.confirmed_ms)})
  return [
    badge(t(key.is_confirmed ? 'backups-key-safe' : 'backups-key-unconfirmed'), key.is_confirmed ? 'good' : 'warn', {
      dot: true,
    }),
    h('small', null, joinParts([t('backups-key-fingerprint', {fingerprint: key.fingerprint}), confirmation])),
  ]
}

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal}) {
  let backups = await loadBackups()
  if (!backups.is_enabled) return page.append(banner({title: t('backups-needs-upgrade')}))
  /** The latest connection test. @type {{text: string, tone: 'accent' | 'bad'} | undefined} */
  let test

  async function refresh() {
    backups = await loadBackups()
    render()
    return backups
  }

  /** Builds a button's handler, which shows the action's effect at once. @param {() => Promise<unknown>} action */
  const handler = action => () => action().then(refresh).catch(toastError)

  /** @param {string | null} failure */
  function showTestResult(failure) {
    test = failure ? {text: failure, tone: 'bad'} : {text: t('backups-test-passed'), tone: 'accent'}
  }

  async function runTest() {
    test = {text: t('channels-testing'), tone: 'accent'}
    render()
    showTestResult(await testDestination(signal))
    render()
  }

  async function edit() {
    test = undefined
    if (await editDestination(backups.off_site, signal)) showTestResult(null)
  }

  async function start() {
    await change('POST', '/v1/admin/backups/start')
    toast(t('backups-started'))
  }

  function keyCard() {
    const kind = !backups.key?.is_confirmed && 'primary'
    const actions = button(t('backups-key-show'), {icon: 'lock', kind, onclick: handler(() => showRecoveryKey(signal))})
    return card(
      {key: 'key', title: t('backups-key'), subtitle: t('backups-key-about'), actions, class: CARD},
      h('div', {class: 'row setup-foot'}, keyState(backups.key)),
    )
  }

  function offSiteCard() {
    const offSite = backups.off_site
    const options = {key: 'off-site', title: t('backups-off-site'), class: CARD}
    if (!offSite) {
      const action = button(t('backups-set-destination'), {kind: 'primary', onclick: handler(edit)})
      const [title, detail] = [t('backups-no-destination'), t('backups-no-destination-help')]
      return card(options, emptyState({icon: 'globe', title, detail, action}))
    }
    const actions = [
      button(t('backups-test'), {onclick: runTest}),
      button(t('backups-edit-destination'), {onclick: handler(edit)}),
      button(t('backups-remove'), {onclick: handler(() => removeDestination(offSite, signal))}),
    ]
    return card(
      {...options, actions},
      h('ul', {class: 'setup-list'}, offSiteRow(backups, offSite)),
      h('div', {class: test && 'setup-foot', role: 'status'}, test && callout(test.text, test.tone)),
    )
  }

  function formerCard() {
    const rows = backups.former.map(former =>
      formerRow(former, button(t('backups-abandon'), {onclick: handler(() => abandonDestination(former, signal))})),
    )
    const options = {key: 'former', title: t('backups-former'), subtitle: t('backups-former-about'), class: CARD}
    return rows.length > 0 && card(options, h('ul', {class: 'setup-list'}, rows))
  }

  function render() {
    const actions = button(t('backups-start'), {onclick: handler(start)})
    patch(
      page,
      h('div', {key: 'verdicts', class: 'stack admin-history'}, verdicts(backups)),
      keyCard(),
      offSiteCard(),
      formerCard(),
      card(
        {key: 'sites', title: t('backups-local'), subtitle: t('backups-local-about'), actions, class: CARD},
        h('ul', {class: 'setup-list'}, nodeRows(backups)),
      ),
    )
  }

  render()
  poll(refresh, POLL_INTERVAL_MS, signal)
}
