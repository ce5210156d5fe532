// The owner of each kind of configuration object, and the export of centre.toml.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {badge, button, card} from '../../../components/widgets.js'
import {post} from '../../../core/api.js'
import {h, patch} from '../../../core/dom.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {hasRole} from '../../../core/store.js'
import {downloadConfig} from '../config/export.js'
import {loadConfig} from '../config/model.js'
import {inputErrors} from '../config/review.js'
import {callout, changeTable, inputValue} from '../section.js'

/** @typedef {import('../config/model.js').Config} Config */
/** @typedef {import('../config/model.js').Kind} Kind */

/** @type {Kind[]} */
const KINDS = ['agent', 'principal', 'skill', 'queue', 'flow', 'script', 'calendar', 'break', 'disposition']
/** The feature level from which the web app can own objects. */
const OWNERSHIP_LEVEL = 5

/**
 * Confirms and makes a change of ownership.
 * @param {Kind | 'all'} kind
 * @param {'file' | 'web'} owner
 * @param {AbortSignal} signal
 * @param {string} [reason] The proposed audit reason.
 */
export function changeOwner(kind, owner, signal, reason) {
  const before = t(owner === 'web' ? 'config-owner-file' : 'config-owner-web')
  const change = {label: t(`config-title-${kind}`), before, after: t(`config-owner-${owner}`)}
  const hint = t('config-reason-hint')
  return openDialog({
    title: t(`config-hand-to-${owner}`),
    subtitle: t('config-review-hint'),
    body: h(
      'div',
      {class: 'stack config-review'},
      changeTable([change]),
      callout(t(`config-hand-to-${owner}-effect`), owner === 'web' ? 'accent' : 'warn'),
      field({label: t('config-reason'), name: 'reason', value: reason, hint, required: true, autofocus: true}),
    ),
    submitLabel: t('config-change-owner'),
    async onSubmit(form) {
      try {
        await post('/v1/config/owner', {kind, owner, reason: inputValue(form, 'reason')}, {slow: true})
      } catch (error) {
        const [invalid] = inputErrors(error)
        throw invalid?.field === 'reason' ? new FieldError('reason', invalid.message) : error
      }
    },
    signal,
  })
}

function exportCard() {
  const commands = 'quorumcall config export -f centre.toml\nquorumcall diff -f centre.toml'
  const body = h(
    'div',
    {class: 'card__body stack'},
    h('p', null, t('config-export-help')),
    h('div', null, button(t('config-download'), {icon: 'download', kind: 'primary', onclick: downloadConfig})),
    h('small', null, t('config-export-command')),
    h('pre', {class: 'boxed config-commands'}, commands),
  )
  return card({title: t('config-export'), class: 'admin-card'}, body)
}

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal}) {
  const config = await loadConfig()
  const rows = h('tbody', null)
  const isUpgraded = config.feature_level >= OWNERSHIP_LEVEL
  const canChange = hasRole('admin') && isUpgraded

  /** @param {Kind | 'all'} kind @param {'file' | 'web'} owner */
  async function handOver(kind, owner) {
    if (!(await changeOwner(kind, owner, signal))) return
    toast(t('config-owner-changed'), {tone: 'good'})
    for (const changed of kind === 'all' ? KINDS : [kind]) config.owners[changed] = owner
    render()
  }

  /** @param {Kind} kind */
  function row(kind) {
    const owner = config.owners[kind]
    const other = owner === 'web' ? 'file' : 'web'
    const [title, action] = [t(`config-title-${kind}`), t(`config-hand-to-${other}`)]
    const attributes = {'aria-label': `${action}: ${title}`, onclick: () => handOver(kind, other)}
    return h(
      'tr',
      {key: kind},
      h('th', {scope: 'row'}, title),
      h('td', {class: 'num hide-sm'}, formatNumber(config[`${kind}s`].length)),
      h('td', null, badge(t(`config-owner-${owner}`), owner === 'web' ? 'accent' : 'neutral')),
      canChange && h('td', {class: 'num'}, button(action, {small: true, ...attributes})),
    )
  }

  const unlock = button(t('config-hand-all'), {onclick: () => handOver('all', 'web')})
  function render() {
    patch(rows, ...KINDS.map(row))
    unlock.toggleAttribute(
      'disabled',
      KINDS.every(kind => config.owners[kind] === 'web'),
    )
  }
  render()
  const heads = h(
    'tr',
    null,
    h('th', {scope: 'col'}, t('config-kind')),
    h('th', {scope: 'col', class: 'num hide-sm'}, t('config-count')),
    h('th', {scope: 'col'}, t('config-owner')),
    canChange && h('th', {scope: 'col'}, h('span', {class: 'visually-hidden'}, t('config-change'))),
  )
  const limit = isUpgraded ? 'config-owner-needs-admin' : 'config-owner-needs-upgrade'
  const ownership = card(
    {
      title: t('config-ownership'),
      subtitle: t('config-ownership-help'),
      actions: canChange && unlock,
      class: 'admin-card config-card',
    },
    h('table', {class: 'table config-owners'}, h('thead', null, heads), rows),
    h(
      'div',
      {class: 'card__body stack config-notes'},
      h('small', null, t('config-always-file')),
      !canChange && callout(t(limit)),
    ),
  )
  page.append(h('div', {class: 'admin-columns'}, ownership, exportCard()))
}
