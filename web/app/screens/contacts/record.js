/** The drawer with a closed contact's record and timeline. */
import {openDrawer} from '../../components/dialog.js'
import {openVoicemail} from '../../components/voicemail.js'
import {button, emptyState, errorState, loadingState} from '../../components/widgets.js'
import {ApiError, get} from '../../core/api.js'
import {h, icon} from '../../core/dom.js'
import {
  formatDateTime,
  formatDuration,
  formatNumber,
  formatPercent,
  formatPhone,
  formatTime,
  joinParts,
  timeZone,
} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {hasRole} from '../../core/store.js'
import {canReadMessages} from '../messages/access.js'
import {reviewButton} from '../quality/open-review.js'
import {mailto} from '../reports/export.js'
import {urlOf} from '../reports/filters.js'
import {describeChoice, ivrPathOf} from '../reports/ivr-choices.js'
import {addressOf, amend, channelIcon, channelName, customerName, describeCode, otherAttributes} from './contact.js'
import {recordingSection} from './recording.js'

/**
 * @typedef {import('../reports/directory.js').Directory} Directory
 * @typedef {import('../../api-types.js').Record & import('./contact.js').Amendment & {arrived_at: string, closed_at: string}} FullRecord
 * @typedef {NonNullable<FullRecord['way']>[number]} HistoryEvent
 */

/** The icon and tone of each kind of event that stands out. @type {Record<string, [string, string]>} */
const EVENT_GLYPHS = {
  enqueued: ['arrow-right', 'neutral'],
  offered: ['bell', 'neutral'],
  'offer-ended': ['alert', 'warn'],
  connected: ['headset', 'good'],
  held: ['hold', 'warn'],
  retrieved: ['headset', 'good'],
  transferred: ['transfer', 'violet'],
  overflowed: ['transfer', 'warn'],
  consulted: ['consult', 'violet'],
  conferred: ['conference', 'violet'],
  'became-callback': ['callback', 'teal'],
  'call-quality': ['headset', 'neutral'],
  'hung-up': ['phone-end', 'neutral'],
  ended: ['phone-end', 'neutral'],
  stranded: ['alert', 'bad'],
  orphaned: ['alert', 'bad'],
  closed: ['check', 'accent'],
}

/** Returns the events from arrival to closing. @param {FullRecord} record @param {Directory} directory */
export function timelineOf(record, directory) {
  const [arrived, closed] = [record.arrived_at, record.closed_at].map(Date.parse)
  const history = record.way ?? []
  // The history is empty for a contact that only waited.
  /** @type {HistoryEvent[]} */
  const events =
    history[0]?.what === 'enqueued'
      ? history
      : [{after_ms: 0, what: 'enqueued', queue: history.length ? undefined : record.queue}, ...history]
  const entries = events.map(({after_ms, what, queue, agent, site, cause, contact, count, quality}) => ({
    what,
    at: arrived + after_ms,
    related: contact,
    detail: joinParts([
      directory.name('queue', queue),
      directory.name('agent', agent),
      directory.name('site', site),
      cause && describeCode('cause', cause),
      count && formatNumber(count),
      quality &&
        t('contacts-quality', {loss: formatPercent(quality.lost / quality.packets, 1), jitter: quality.jitter_ms}),
    ]),
  }))
  return [...entries, {what: 'closed', at: closed, related: undefined, detail: describeCode('outcome', record.outcome)}]
}

/** Builds the timeline's entry for the IVR flow before the first queue. Its choices have no times. @param {FullRecord} record */
function ivrItem({attributes}) {
  const path = ivrPathOf(attributes)
  if (!path) return null
  const choices = path.choices.map(({step, choice}) => [
    h('dt', null, step),
    h('dd', null, h('bdi', null, describeChoice(choice))),
  ])
  return h(
    'li',
    null,
    h('span', {class: 'glyph is-accent'}, icon('keypad', 'icon--sm')),
    h(
      'div',
      {class: 'lines grow'},
      h('b', null, t('ivr-timeline', {flow: path.flow})),
      choices.length > 0 && h('dl', {class: 'facts ivr-path'}, choices),
    ),
  )
}

/** @param {FullRecord} record @param {Directory} directory */
function timeline(record, directory) {
  const items = timelineOf(record, directory).map(({what, at, detail, related}) => {
    const [name, tone] = EVENT_GLYPHS[what] ?? ['clock', 'neutral']
    return h(
      'li',
      null,
      h('span', {class: `glyph is-${tone}`}, icon(name, 'icon--sm')),
      h(
        'div',
        {class: 'lines grow'},
        h('b', null, describeCode('event', what === 'scheduled' && record.channel === 'outgoing' ? 'dialling' : what)),
        detail && h('p', null, detail),
        related && h('a', {class: 'link', href: urlOf('/contacts', {contact: related})}, related),
      ),
      h('small', {class: 'num'}, formatTime(at, {seconds: true})),
    )
  })
  return h('ol', {class: 'timeline'}, ivrItem(record), items)
}

/** Returns the labels and values that the record has. @param {FullRecord} record @param {Directory} directory */
function factsOf(record, directory) {
  const duration = (/** @type {number} */ ms) => ms > 0 && formatDuration(ms)
  const inTimeline = ivrPathOf(record.attributes) ? ['flow', 'ivr'] : []
  const listed = otherAttributes(record).filter(([name]) => !inTimeline.includes(name))
  const attributes = listed.map(([name, value]) =>
    name === 'redial' && value === 'unverified'
      ? [t('contacts-event-redial-of'), t('contacts-unverified')]
      : [name, value],
  )
  const facts = [
    [t('contacts-address'), formatPhone(addressOf(record))],
    [t('contacts-arrived'), `${formatDateTime(record.arrived_at)} (${timeZone()})`],
    [t('reports-filter-queue'), directory.name('queue', record.queue)],
    [t('reports-filter-agent'), directory.name('agent', record.agent)],
    [t('contacts-outcome'), describeCode('outcome', record.outcome)],
    [t('reports-filter-disposition'), directory.name('disposition', record.disposition)],
    [t('reports-resolved'), record.resolved != null && t(record.resolved ? 'contacts-yes' : 'contacts-no')],
    [t('contacts-talk'), duration(record.talk_ms)],
    [t('contacts-hold'), duration(record.hold_ms)],
    [t('contacts-wrap-up'), duration(record.wrap_up_ms)],
    [t('contacts-csat'), record.csat != null && formatNumber(record.csat)],
    [t('reports-survey-nps'), record.nps != null && formatNumber(record.nps)],
    [t('contacts-recording'), record.recording],
    [t('contacts-script'), record.script?.id],
    ...Object.entries(record.script?.answers ?? {}).map(([step, value]) => [
      t('contacts-script-answer', {step}),
      value,
    ]),
    [t('contacts-script-stopped'), record.script?.stopped_at_step],
    ...attributes,
    [t('contacts-id'), record.contact],
  ]
  return facts.filter(([, value]) => value)
}

/** @param {FullRecord} record @param {Directory} directory @param {string} url @param {AbortSignal} signal */
function drawerContent(record, directory, url, signal) {
  const {contact, queue} = record
  const agents = [...(record.way ?? []).filter(({what}) => what === 'connected'), record].map(({agent}) => agent)
  const facts = factsOf(record, directory)
  const title = customerName(record)
  const lines = [url, '', ...facts.map(([label, value]) => `${label}: ${value}`), '', record.notes ?? '']
  const section = (/** @type {string} */ heading, /** @type {Element} */ body) =>
    h('section', {class: 'stack'}, h('h3', null, heading), body)
  return {
    title,
    subtitle: channelName(record.channel),
    lead: h('span', {class: 'glyph glyph--lg is-accent'}, icon(channelIcon(record.channel))),
    body: [
      record.recording && hasRole('listener') && recordingSection(contact, {directory, signal}),
      record.channel === 'message' &&
        record.attributes.voicemail &&
        hasRole('listener') &&
        h('div', null, button(t('voicemail-play'), {icon: 'voicemail', onclick: () => openVoicemail(contact, title)})),
      record.notes && section(t('contacts-notes'), h('p', {class: 'record__notes', dir: 'auto'}, record.notes)),
      h(
        'dl',
        {class: 'facts record__facts'},
        facts.map(([label, value]) => [h('dt', null, label), h('dd', null, h('bdi', null, value))]),
      ),
      section(t('reports-timeline'), timeline(record, directory)),
    ],
    footer: [
      reviewButton({contact, queue, agents}, {directory, signal}),
      record.attributes.inbox &&
        canReadMessages() &&
        button(t('contacts-read-transcript'), {icon: 'chat', href: urlOf('/messages', {contact: record.contact})}),
      button(t('reports-mail'), {icon: 'mail', href: mailto(title, lines)}),
    ],
  }
}

/**
 * Opens a contact's record, which the audit log records.
 * @param {{contact: string, closed: string | null}} key `closed` tells apart contacts with the same id; the default is the latest.
 * @param {{directory: Directory, onClose: () => void, signal: AbortSignal}} options
 */
export async function openRecord({contact, closed}, {directory, onClose, signal}) {
  let shown = new AbortController()
  signal.addEventListener('abort', () => shown.abort())
  const show = (/** @type {Partial<Parameters<typeof openDrawer>[0]>} */ content) => {
    if (signal.aborted) return
    shown.abort()
    shown = new AbortController()
    openDrawer({title: t('contacts-record'), body: null, onClose, signal: shown.signal, ...content})
  }
  const missing = () =>
    emptyState({icon: 'search', title: t('contacts-record-missing'), detail: t('contacts-record-missing-detail')})
  async function load() {
    show({body: loadingState()})
    try {
      const {records, later} = await get(`/v1/contacts/${encodeURIComponent(contact)}/records`)
      const record =
        records.find((/** @type {FullRecord} */ one) => String(Date.parse(one.closed_at)) === closed) ?? records[0]
      if (!record) return show({body: missing()})
      const url = location.origin + urlOf('/contacts', {contact, closed})
      show(drawerContent(amend(record, record === records[0] ? later : []), directory, url, signal))
    } catch (error) {
      show({body: error instanceof ApiError && error.status === 404 ? missing() : errorState(error, load)})
    }
  }
  await load()
}
