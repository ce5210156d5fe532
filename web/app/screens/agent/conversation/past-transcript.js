import {openDialog} from '../../../components/dialog.js'
import {readEarlier, readMessages, Transcript} from '../../../components/transcript.js'
import {emptyState, errorState, loadingState} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'

/** Shows the messages of another contact in a dialog. @param {string} contact @param {string} subtitle */
export function openTranscript(contact, subtitle, {withThread = false} = {}) {
  const body = h('div', {class: 'past-transcript'})
  async function load() {
    body.replaceChildren(loadingState())
    try {
      const [earlier, own] = await Promise.all([withThread ? readEarlier(contact) : undefined, readMessages(contact)])
      const messages = [...(earlier?.messages ?? []), ...own]
      const transcript = new Transcript()
      transcript.render(messages, {notice: earlier?.incomplete && t('transcript-earlier-incomplete')})
      body.replaceChildren(
        messages.length ? transcript.element : emptyState({icon: 'chat', title: t('conversation-no-messages')}),
      )
    } catch (error) {
      body.replaceChildren(errorState(error, load))
    }
  }
  load()
  return openDialog({title: t('conversation-transcript'), subtitle, body})
}
