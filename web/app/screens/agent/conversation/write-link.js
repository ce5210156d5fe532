/** Starts an e-mail or reopens a conversation from a link. */
import {FieldError, openDialog} from '../../../components/dialog.js'
import {toast} from '../../../components/toast.js'
import {get, post} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {codeOf, describeFailure} from '../errors.js'
import {mailQueues, startMail} from './inbox.js'

/** @typedef {import('../workspace.js').Workspace} Workspace */

/** @param {Workspace} workspace @param {string} address */
export async function writeTo(workspace, address) {
  const {mailboxes = []} = await get('/seat/conversations', {state: 'mine'})
  if (mailboxes.length > 0 && mailQueues(workspace).length > 0) startMail(workspace, mailboxes, address)
  else toast(t('inbox-cannot-write'), {tone: 'bad'})
}

/** @param {unknown} error */
function explain(error) {
  if (codeOf(error) === 'agent-busy') return t('inbox-no-capacity')
  return codeOf(error) === 'conversation-taken' ? t('inbox-cannot-reopen') : describeFailure(error)
}

/** Reopens a closed conversation. The agent confirms, because any page can link here. @param {Workspace} workspace @param {string} contact */
export function reopen(workspace, contact) {
  openDialog({
    title: t('inbox-take-closed'),
    body: h('p', null, t('inbox-reopen-detail')),
    submitLabel: t('inbox-take-closed'),
    onSubmit: async () => {
      const taken = await post(`/seat/contacts/${encodeURIComponent(contact)}/pick`, {}).catch(error => {
        throw new FieldError('', explain(error))
      })
      workspace.selectTaken(taken.contact)
    },
  })
}
