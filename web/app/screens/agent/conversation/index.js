/** Written conversations: chats, mail and messengers. They load after the workspace, with their messages and styles. */
import {openDialog} from '../../../components/dialog.js'
import {readMessages, Transcript} from '../../../components/transcript.js'
import {emptyState, errorState, loadingState} from '../../../components/widgets.js'
import {loadStyles} from '../../../core/assets.js'
import {h} from '../../../core/dom.js'
import {loadMessages, t} from '../../../core/i18n.js'

export {Conversation} from './conversation.js'

export const loadResources = () =>
  Promise.all(['transcript', 'conversation'].flatMap(name => [loadMessages(name), loadStyles(name)]))

/** Shows the messages of another contact in a dialog. @param {string} contact @param {string} subtitle */
export function openTranscript(contact, subtitle) {
  const body = h('div', {class: 'past-transcript'})
  async function load() {
    body.replaceChildren(loadingState())
    try {
      const messages = await readMessages(contact)
      const transcript = new Transcript()
      transcript.render(messages)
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
