/** The drawer with the conversations that an agent owns or may pick. */

import {ConversationList, customerOf, stateOf} from '../../../components/conversation-list.js'
import {FieldError, openDialog, openDrawer} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {button, segmented} from '../../../components/widgets.js'
import {post} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {codeOf, describeFailure} from '../errors.js'
import {refreshEvery} from '../timer.js'
import {openTranscript} from './past-transcript.js'

/** @typedef {import('../workspace.js').Workspace} Workspace */
/** @typedef {import('../../../components/conversation-list.js').Row} Row */

const LISTS = ['mine', 'waiting', 'pending', 'closed']
const REFRESH_MS = 10_000

/** The list that the agent opened last. */
let state = 'mine'
let closeDrawer = () => {}

/** @param {unknown} error */
const explain = error => (codeOf(error) === 'agent-busy' ? t('inbox-no-capacity') : describeFailure(error))

/** @param {Workspace} workspace */
export const mailQueues = workspace => workspace.ownQueues.filter(({channels}) => channels?.includes('email'))

/** Takes a conversation, and shows it. @param {Workspace} workspace @param {string} path @param {object} body */
async function take(workspace, path, body) {
  const {contact} = await post(path, body)
  closeDrawer()
  workspace.selectTaken(contact)
}

/** @param {Workspace} workspace @param {string[]} mailboxes @param {string} [to] */
export function startMail(workspace, mailboxes, to) {
  const client_id = crypto.randomUUID()
  return openDialog({
    title: t('inbox-new-mail'),
    body: [
      field({
        label: t('transcript-header-to'),
        name: 'to',
        inputmode: 'email',
        required: true,
        maxlength: 128,
        value: to ?? workspace.selected?.contact.attributes.claimed_email,
      }),
      field({
        label: t('inbox-mailbox'),
        name: 'inbox',
        value: mailboxes[0],
        options: mailboxes.map(value => ({value, label: value})),
      }),
      field({
        label: t('inbox-queue'),
        name: 'queue',
        value: mailQueues(workspace)[0].id,
        options: mailQueues(workspace).map(({id, name}) => ({value: id, label: name})),
      }),
    ],
    submitLabel: t('inbox-compose'),
    onSubmit: form =>
      take(workspace, '/seat/conversations', {client_id, ...Object.fromEntries(new FormData(form))}).catch(error => {
        throw new FieldError('', explain(error))
      }),
  })
}

/** @param {Workspace} workspace @param {Row} row @param {() => void} refresh */
function item(workspace, row, refresh) {
  const {contact, owner} = row
  const pick = () =>
    take(workspace, `/seat/contacts/${encodeURIComponent(contact)}/pick`, {}).catch(error => {
      toast(explain(error), {tone: 'bad'})
      refresh()
    })
  const preview = () => openTranscript(contact, customerOf(row), {withThread: true})
  const ownerName = owner === workspace.agent ? t('agent-you') : owner && workspace.name('agents', owner)
  return h(
    'li',
    {key: contact, class: 'inbox__item'},
    h('span', {class: 'glyph is-neutral'}, icon(row.channel === 'email' ? 'mail' : 'chat')),
    h(
      'div',
      {class: 'lines grow'},
      h('b', {class: 'truncate'}, h('bdi', null, customerOf(row))),
      h(
        'button',
        {type: 'button', class: 'link truncate', dir: 'auto', onclick: preview},
        row.subject || t('agent-show-transcript'),
      ),
      h('small', {class: 'truncate'}, joinParts([workspace.name('queues', row.queue), ownerName ?? ''])),
      stateOf(row),
    ),
    button(t(`inbox-take-${row.state}`), {small: true, ...workspace.trigger(`pick ${contact}`, pick)}),
  )
}

/** @param {Workspace} workspace */
export function openInbox(workspace) {
  closeDrawer()
  const [body, closed] = [h('div', {class: 'stack inbox'}), new AbortController()]
  const createList = () => new ConversationList('/seat/conversations', {state}, render)
  let list = createList()
  /** @param {string} chosen */
  function select(chosen) {
    state = chosen
    list = createList()
    list.load()
    render()
  }
  function render() {
    const mailboxes = list.page?.mailboxes ?? []
    patch(
      body,
      segmented(
        t('agent-inbox'),
        LISTS.map(value => ({value, label: t(`inbox-list-${value}`)})),
        state,
        select,
      ),
      mailboxes.length > 0 &&
        mailQueues(workspace).length > 0 &&
        button(t('inbox-new-mail'), {key: 'new', icon: 'plus', onclick: () => startMail(workspace, mailboxes)}),
      h(
        'ul',
        {key: 'rows'},
        list.rows.map(row => item(workspace, row, () => list.load())),
      ),
      list.status(),
      state === 'waiting' && h('small', {key: 'hint'}, t('inbox-waiting-hint')),
    )
  }
  closeDrawer = () => {
    workspace.views.delete(render)
    closed.abort()
  }
  openDrawer({
    title: t('agent-inbox'),
    body,
    onClose: closeDrawer,
    signal: AbortSignal.any([workspace.signal, closed.signal]),
  })
  workspace.views.add(render)
  refreshEvery(() => list.load(), REFRESH_MS, closed.signal)
  select(state)
}
