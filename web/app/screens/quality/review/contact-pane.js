/** The reviewed contact: the agent's parts of a call, or the messages of a conversation. */
import {listParts, unreachableBanner} from '../../../components/recording/parts.js'
import {RecordingPlayer} from '../../../components/recording/player.js'
import {readMessages, Transcript} from '../../../components/transcript.js'
import {card, emptyState, errorState} from '../../../components/widgets.js'
import {ApiError} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {hasRole} from '../../../core/store.js'
import {isWritten} from '../../messages/access.js'

const missingState = () =>
  emptyState({icon: 'search', title: t('quality-content-missing'), detail: t('quality-content-missing-detail')})

/** Returns the point in the recording that a comment concerns, if any. @param {import('../model.js').Comment} comment */
export const positionOf = ({part, offset_ms}) => (part == null || offset_ms == null ? null : {part, offset_ms})

export class ContactPane {
  /** Absent if there is no audio to play. @type {RecordingPlayer | undefined} */
  player

  /** @param {import('../views.js').ViewContext} view @param {import('../model.js').ReviewDetails} details */
  constructor(view, {review, contact_removed}) {
    this.view = view
    this.review = review
    this.isRemoved = contact_removed
    this.element = card({title: t(isWritten(review) ? 'quality-conversation' : 'recording-title')})
  }

  /** Reads the content. A failure is shown in the pane, so that the score card stays usable. */
  async load() {
    const content = await this.#read().catch(error =>
      error instanceof ApiError && error.status === 404 ? missingState() : errorState(error, this.view.reload),
    )
    this.element.append(content)
  }

  /** @param {import('../model.js').Comment[]} comments */
  markComments(comments) {
    this.player?.setMarkers(comments.flatMap(comment => positionOf(comment) ?? []))
  }

  async #read() {
    if (this.isRemoved)
      return emptyState({icon: 'shield', title: t('quality-removed'), detail: t('quality-removed-detail')})
    return isWritten(this.review) ? this.#readConversation() : this.#readRecording()
  }

  async #readConversation() {
    const messages = await readMessages(this.review.contact)
    if (!messages.length) return missingState()
    const transcript = new Transcript()
    transcript.render(messages)
    // The wrapper scrolls instead of the transcript, which would start at its last message.
    return h('div', {class: 'review__conversation'}, transcript.element)
  }

  async #readRecording() {
    const {directory, signal, user} = this.view
    const {contact, agent} = this.review
    if (!hasRole('listener') && agent !== user.person) {
      return emptyState({icon: 'lock', title: t('access-denied'), detail: t('access-needs-listener')})
    }
    const {recordings, unreachable_sites} = await listParts(contact)
    const parts = recordings.filter(part => part.agent === agent)
    if (parts.length) this.player = new RecordingPlayer(parts, {directory, signal, showsTranscript: true})
    return h(
      'div',
      {class: 'card__body'},
      unreachableBanner(unreachable_sites, directory),
      this.player?.element ?? (unreachable_sites.length === 0 && missingState()),
    )
  }
}
