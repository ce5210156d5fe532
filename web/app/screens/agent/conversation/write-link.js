/** Starts an e-mail from a link. */
import {toast} from '../../../components/toast.js'
import {get} from '../../../core/api.js'
import {t} from '../../../core/i18n.js'
import {mailQueues, startMail} from './inbox.js'

/** @param {import('../workspace.js').Workspace} workspace @param {string} address */
export async function writeTo(workspace, address) {
  const {mailboxes = []} = await get('/seat/conversations', {state: 'mine'})
  if (mailboxes.length > 0 && mailQueues(workspace).length > 0) startMail(workspace, mailboxes, address)
  else toast(t('inbox-cannot-write'), {tone: 'bad'})
}
