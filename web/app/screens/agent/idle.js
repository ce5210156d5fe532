/** The central column while the agent has no interaction. */
import {button, card} from '../../components/widgets.js'
import {h, icon, patch} from '../../core/dom.js'
import {isolate} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {keyHint} from '../../core/shortcuts.js'
import {lazy} from './lazy.js'
import {blockLabel, presenceStatus} from './model.js'
import {announcementSource} from './notices.js'
import {describeBlock, offerBlock} from './offer-block.js'
import {canRing} from './ring.js'

/** @typedef {import('./workspace.js').Workspace} Workspace */

/** An agent who gets the next contact at once never needs the recent contacts. */
const RECENT_DELAY_MS = 1_000

/** Explains a status that the agent did not choose. @param {Workspace} workspace @param {import('./model.js').Reason} reason */
export function statusCause(workspace, {reason_kind: kind, set_by: by}) {
  if (kind && ['rona', 'phone-off', 'other-call', 'logged-in'].includes(kind)) return t(`agent-cause-${kind}`)
  const name = by && workspace.name('agents', by)
  if (name) return t('agent-cause-set-by', {name: isolate(name)})
  return kind === 'supervisor' ? t('agent-cause-supervisor') : ''
}

/** @param {Workspace} workspace @returns {{tone: string, title: string, details: (string | false)[], action?: HTMLElement}} */
function offlineSummary(workspace) {
  const {over, by} = workspace.session
  if (!over) return {tone: 'neutral', title: t('agent-connecting'), details: []}
  const action = button(t('agent-go-online'), {
    key: 'online',
    kind: 'primary',
    'data-key': 'Enter',
    onclick: () => workspace.goOnline(),
  })
  action.append(keyHint('Enter'))
  if (over === 'taken-over')
    return {tone: 'warn', title: t('agent-taken-over'), details: [t('agent-taken-over-detail')], action}
  if (over !== 'forced') return {tone: 'neutral', title: t('agent-offline-title'), details: [], action}
  const name = by && workspace.name('agents', by)
  const detail = name ? t('agent-forced-by', {name: isolate(name)}) : t('agent-forced-by-supervisor')
  return {tone: 'warn', title: t('agent-forced'), details: [detail], action}
}

/** @param {Workspace} workspace @param {string | undefined} unservedQueue @returns {ReturnType<typeof offlineSummary>} */
function summary(workspace, unservedQueue) {
  const presence = workspace.session.state?.presence
  if (!presence) return offlineSummary(workspace)
  const cause = statusCause(workspace, presence)
  const [block, obstacle] = [offerBlock(workspace), describeBlock(workspace)]
  if (presence.state === 'ready' && block) return {tone: 'warn', title: blockLabel(block), details: [obstacle]}
  if (presence.state === 'ready') {
    return {
      tone: 'good',
      title: t('agent-waiting'),
      details: [cause, canRing() ? t('agent-waiting-detail') : t('agent-enable-ring')],
    }
  }
  const action = button(t('agent-go-available'), {
    key: 'available',
    kind: 'primary',
    ...workspace.trigger('available', () => workspace.goAvailable()),
  })
  action.append(keyHint('Alt+R'))
  const need = unservedQueue ? t('agent-queue-unserved', {queue: isolate(unservedQueue)}) : ''
  const details = [cause, obstacle, need]
  return {tone: presenceStatus(presence, []).tone, title: t('agent-not-receiving'), details, action}
}

export class IdleView {
  #status = h('div', {class: 'card idle__status'})
  #announcements = h('div', {class: 'idle__announcements'})
  #recent = h('div', {class: 'idle__recent'})
  /** Focusable, so that the keyboard can scroll it when it has no controls. */
  element = h(
    'section',
    {class: 'idle', 'aria-labelledby': 'state', tabindex: 0, hidden: true},
    this.#status,
    this.#announcements,
    this.#recent,
  )
  /** @type {import('./contact-list.js').RecentContacts | undefined} */
  #recentContacts
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timeout
  #wasOffline = false

  /** @param {Workspace} workspace */
  constructor(workspace) {
    this.workspace = workspace
  }

  /** @param {import('./model.js').Announcement[]} announcements those already acknowledged @param {string} [unservedQueue] */
  render(announcements, unservedQueue) {
    const {workspace} = this
    const wasHidden = this.element.hidden
    this.element.hidden = workspace.interactions.length > 0
    if (this.element.hidden) {
      // An offer can arrive before the response to "Go available".
      this.#status.querySelector('[aria-busy]')?.removeAttribute('aria-busy')
      return clearTimeout(this.#timeout)
    }
    if (wasHidden) this.#timeout = setTimeout(() => this.#loadRecent(), RECENT_DELAY_MS)
    const {tone, title, details, action} = summary(workspace, unservedQueue)
    patch(
      this.#status,
      h('span', {key: 'icon', class: `glyph glyph--lg is-${tone}`}, icon('headset')),
      h(
        'div',
        {key: 'text', class: 'lines call__title'},
        h('h2', {class: 'call__name'}, title),
        ...details.map(detail => detail && h('span', {class: 'muted'}, detail)),
      ),
      action,
    )
    const isOffline = Boolean(workspace.session.over)
    // Otherwise, Enter would reopen the status menu instead of going online.
    if (isOffline && !this.#wasOffline) this.#status.querySelector('button')?.focus()
    this.#wasOffline = isOffline
    const items = announcements.map(one =>
      h(
        'li',
        null,
        h('span', {class: 'glyph is-accent'}, icon('bell')),
        h(
          'span',
          {class: 'lines'},
          h('bdi', {class: 'note'}, one.text),
          h('small', null, announcementSource(workspace, one)),
        ),
      ),
    )
    patch(
      this.#announcements,
      items.length > 0 &&
        card({title: t('agent-announcements')}, h('ul', {class: 'list card__body card__body--list'}, ...items)),
    )
    this.#recentContacts?.render()
  }

  async #loadRecent() {
    // Without a connection the list is left out, and the shell explains why.
    const module = await lazy.contactList().catch(() => undefined)
    this.#recentContacts ??= module && new module.RecentContacts(this.workspace, this.#recent)
    this.#recentContacts?.load()
  }
}
