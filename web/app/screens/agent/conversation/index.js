/** Written conversations: chats, mail and messengers. They load after the workspace, with their messages and styles. */
import {loadStyles} from '../../../core/assets.js'
import {loadMessages} from '../../../core/i18n.js'

export {openVoicemail} from '../../../components/voicemail.js'
export {Conversation} from './conversation.js'
export {openInbox} from './inbox.js'
export {openTranscript} from './past-transcript.js'
export {reopen, writeTo} from './write-link.js'

export const loadResources = () =>
  Promise.all(['transcript', 'conversation', 'inbox'].flatMap(name => [loadMessages(name), loadStyles(name)]))
