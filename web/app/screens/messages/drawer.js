/** The drawer in which a supervisor reads a transcript, and follows it while the contact is live. */

import {openDrawer} from '../../components/dialog.js'
import {readEarlier, Transcript} from '../../components/transcript.js'
import {badge, banner, button, emptyState, loadingState} from '../../components/widgets.js'
import {ApiError, describeError, get} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {hasRole} from '../../core/store.js'
import {channelName} from '../contacts/contact.js'
import {RETRY, repeat} from '../dashboard/repeat.js'
import {urlOf} from '../reports/filters.js'
import {liveButtons} from './actions.js'
import {setAsideBanner} from './set-aside.js'

/** @typedef {import('../../api-types.js').Message} Message */

const REFRESH_MS = 1500

/**
 * Reads a transcript, except for the messages at the start of `known` that can no longer change.
 * @param {string} contact
 * @param {Message[]} known
 * @returns {Promise<{messages: Message[], live: boolean, incomplete: boolean}>}
 */
async function readTranscript(contact, known) {
  const unsettled = known.findIndex(({seq, delivery}, index) => seq !== index + 1 || delivery === 'pending')
  const messages = known.slice(0, unsettled < 0 ? undefined : unsettled)
  for (;;) {
    const page = await get(`/v1/contacts/${encodeURIComponent(contact)}/messages`, {cursor: messages.at(-1)?.seq})
    messages.push(...page.messages)
    if (!page.next_cursor) return {...page, messages}
  }
}

/**
 * @param {string} contact
 * @param {{
 *   directory: import('../reports/directory.js').Directory, highlight: string, onRelease: () => void,
 *   signal: AbortSignal,
 * }} options
 */
export function openTranscript(contact, {directory, highlight, onRelease, signal}) {
  const transcript = new Transcript()
  const [title, subtitle] = [h('bdi', null, t('messages-transcript')), h('span')]
  const status = h('div', {class: 'messages__status'}, loadingState())
  const footer = h('div', {class: 'row row--wrap grow'})
  const onClose = () => setQuery({contact: null})
  const {element} = openDrawer({title, subtitle, body: [status, transcript.element], footer, onClose, signal})
  element.classList.add('messages__drawer')
  const finished = new AbortController()
  /** @type {Message[]} */
  let known = []
  /** @type {Awaited<ReturnType<typeof readEarlier>> | undefined} */
  let earlier

  /** @param {Awaited<ReturnType<typeof readTranscript>>} current */
  function render({messages, live, incomplete}) {
    known = messages
    const last = messages.at(-1)
    patch(title, messages.find(({author}) => author === 'customer')?.sender_name ?? t('messages-transcript'))
    patch(subtitle, last && joinParts([channelName(last.channel), directory.name('queue', last.queue)]))
    patch(
      status,
      incomplete && banner({tone: 'warn', title: t('messages-incomplete')}),
      last && setAsideBanner(last, onRelease),
      !last &&
        !earlier?.messages.length &&
        emptyState({icon: 'chat', title: t('messages-none'), detail: t('messages-none-detail')}),
    )
    patch(
      footer,
      live
        ? [
            badge(t('messages-in-progress'), 'good', {dot: true}),
            h('small', null, t('messages-audited')),
            hasRole('supervisor') && h('div', {class: 'row row--wrap'}, liveButtons(contact, directory)),
          ]
        : last && button(t('messages-open-record'), {icon: 'contacts', href: urlOf('/contacts', {contact})}),
    )
    transcript.render([...(earlier?.messages ?? []), ...messages], {
      highlight,
      notice: earlier?.incomplete && t('transcript-earlier-incomplete'),
    })
    if (!live && !incomplete && !messages.some(({delivery}) => delivery === 'pending')) finished.abort()
  }

  /** @param {unknown} error */
  function onFailure(error) {
    earlier = undefined
    // The contact may have left the reader's scope, or have been erased.
    if (error instanceof ApiError && error.status === 404) return render({messages: [], live: false, incomplete: false})
    patch(status, banner({tone: 'warn', title: t('state-failed'), detail: describeError(error)}))
    return RETRY
  }
  async function read() {
    const current = await readTranscript(contact, known)
    // A visitor's chats are separate requests.
    if (current.messages[0]?.channel !== 'chat')
      earlier ??= await readEarlier(contact).catch(() => ({messages: [], incomplete: true}))
    return current
  }

  const refresh = () => read().then(render, onFailure)
  repeat(refresh, REFRESH_MS, AbortSignal.any([signal, finished.signal]))
}
