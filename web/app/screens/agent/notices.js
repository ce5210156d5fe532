/** Banners above the interactions: announcements, outages, missed offers and reassigned contacts. */
import {dismiss, keyOf, missed} from '../../../kept.js'
import {act} from '../../../seat.js'
import {banner, button} from '../../components/widgets.js'
import {ApiError, get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatRecent, isolate, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {channelName, customerName} from './model.js'
import {describeBlock, offerBlock} from './offer-block.js'

/**
 * @typedef {import('./model.js').Announcement} Announcement
 * @typedef {{since: string, queue_name: string, channel: string, attributes: Record<string, string>, colleague: string | null}} Reassigned
 */

const RETRY_MS = 30_000
/** The most acknowledgements that the browser remembers for an agent. */
const ACKNOWLEDGED_MAX = 256

/** An id can be reused after its announcement was withdrawn. @param {Announcement} announcement */
const identify = ({id, posted_at}) => `${id} ${posted_at}`

/** @param {import('./workspace.js').Workspace} workspace @param {Announcement} announcement */
export const announcementSource = (workspace, {posted_by, posted_at}) =>
  joinParts([workspace.name('agents', posted_by), formatRecent(posted_at)])

export class Notices {
  element = h('div', {class: 'notices', 'aria-live': 'polite'})
  /** What became of contacts that left while the agent was away; undefined while loading. @type {Map<string, Reassigned | undefined>} */
  #reassigned = new Map()

  /** @param {import('./workspace.js').Workspace} workspace */
  constructor(workspace) {
    this.workspace = workspace
    this.storageKey = `quorumcall.announcements.${workspace.agent}`
  }

  /** @returns {string[]} */
  #acknowledged() {
    return JSON.parse(localStorage.getItem(this.storageKey) ?? '[]')
  }

  /** Returns the current announcements that the agent has or has not acknowledged. @param {boolean} isAcknowledged */
  announcements(isAcknowledged) {
    const acknowledged = this.#acknowledged()
    const all = this.workspace.session.state?.announcements ?? []
    return all.filter(announcement => acknowledged.includes(identify(announcement)) === isAcknowledged)
  }

  render() {
    const banners = [
      this.workspace.phone.softphone?.banners(),
      this.#outage(),
      this.#offerBlock(),
      ...this.#closedMedia(),
      ...this.#reassignments(),
      ...this.announcements(false).map(one => this.#announcement(one)),
    ]
    patch(this.element, ...banners)
  }

  /** @param {Announcement} announcement */
  #announcement(announcement) {
    const onclick = () => {
      const acknowledged = [...this.#acknowledged(), identify(announcement)].slice(-ACKNOWLEDGED_MAX)
      localStorage.setItem(this.storageKey, JSON.stringify(acknowledged))
      this.#onDismissed()
    }
    return banner({
      key: identify(announcement),
      tone: 'accent',
      title: isolate(announcement.text),
      detail: joinParts([t('agent-announcement'), announcementSource(this.workspace, announcement)]),
      actions: [button(t('agent-acknowledge'), {small: true, onclick})],
    })
  }

  #onDismissed() {
    this.workspace.actedAt = performance.now()
    this.workspace.invalidate()
  }

  /** The shell reports island mode and a lost connection. */
  #outage() {
    const {workspace} = this
    const {state, lost} = workspace.session
    const {home} = workspace.choices
    const outage = !lost && !state?.island && state?.outages?.[home]
    const site = outage && workspace.name('sites', home)
    if (!site) return null
    if (outage === 'returning')
      return banner({key: 'outage', tone: 'accent', title: t('agent-site-returning', {site: isolate(site)})})
    // A session that is still on the lost site is about to move.
    const other = state?.through && state.through !== home && workspace.name('sites', state.through)
    return (
      other &&
      banner({key: 'outage', tone: 'warn', title: t('agent-site-down', {site: isolate(site), other: isolate(other)})})
    )
  }

  /** The idle view explains a block itself, and the causes that are left out have their own banners. */
  #offerBlock() {
    const {workspace} = this
    const isReported = ['disconnected', 'missed-offers', 'no-softphone'].includes(offerBlock(workspace)?.cause ?? '')
    const title = workspace.interactions.length > 0 && !isReported && describeBlock(workspace)
    return title ? banner({key: 'block', tone: 'warn', title}) : null
  }

  #closedMedia() {
    const {workspace} = this
    return (workspace.session.state?.closed_media ?? []).map(medium => {
      const resume = workspace.trigger(`open ${medium}`, () => act({do: 'open-medium', medium}))
      return banner({
        key: `medium ${medium}`,
        tone: 'warn',
        title: t('agent-missed-offer'),
        detail: t('agent-medium-paused'),
        actions: [button(t('agent-resume-medium', {medium}), {small: true, ...resume})],
      })
    })
  }

  #reassignments() {
    return missed().map((/** @type {{contact: string, token: number}} */ contact) => {
      const key = keyOf(contact)
      if (!this.#reassigned.has(key)) this.#loadReassigned(contact)
      const found = this.#reassigned.get(key)
      if (!found) return null
      const values = {
        time: formatRecent(found.since),
        queue: isolate(found.queue_name),
        colleague: isolate(found.colleague ?? ''),
      }
      const onclick = () => {
        dismiss(contact)
        this.#onDismissed()
      }
      return banner({
        key,
        tone: 'warn',
        title: joinParts([customerName(found), channelName(found.channel)]),
        detail: found.colleague ? t('agent-reassigned-colleague', values) : t('agent-reassigned-queue', values),
        actions: [button(t('agent-dismiss'), {small: true, onclick})],
      })
    })
  }

  /** @param {{contact: string, token: number}} contact */
  async #loadReassigned(contact) {
    const key = keyOf(contact)
    this.#reassigned.set(key, undefined)
    try {
      this.#reassigned.set(key, await get('/seat/returned', {contact: contact.contact}))
      this.workspace.invalidate()
    } catch (error) {
      // The contact ended normally.
      if (error instanceof ApiError && error.status === 404) return dismiss(contact)
      setTimeout(() => {
        this.#reassigned.delete(key)
        this.workspace.invalidate()
      }, RETRY_MS)
    }
  }
}
