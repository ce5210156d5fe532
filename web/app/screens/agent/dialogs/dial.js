/** The dialog for an outbound call. */
import {act, beAtWork} from '../../../../seat.js'
import {openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {get} from '../../../core/api.js'
import {formatPhone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {codeOf} from '../errors.js'
import {parseNumber} from '../model.js'
import {queueOptions, queuesAccepting} from './queue-options.js'
import {contactIds, numberOf, orFieldError} from './submit.js'

/** Followed by an agent's id, stores the queue of that agent's last outbound call. */
const LAST_QUEUE_KEY = 'quorumcall.called-for.'

/**
 * @param {import('../workspace.js').Workspace} workspace
 * @param {{number?: string, queue?: string, customer?: string, onOpen?: () => void}} preset `customer` adds the call
 *   to that customer's history.
 */
export async function openDial({agent, ownQueues}, {number = '', queue, customer, onOpen}) {
  const list = async (/** @type {string} */ filter) =>
    queuesAccepting((await get('/seat/targets', {filter})).queues, 'voice')
  const {queues, selected} = await queueOptions(
    list,
    queue ?? localStorage.getItem(LAST_QUEUE_KEY + agent) ?? queuesAccepting(ownQueues, 'voice')[0]?.id,
  )
  const options = [
    ...(selected ? [] : [{value: '', label: ''}]),
    ...queues.map(({id, name}) => ({value: id, label: name})),
  ]
  const dialable = parseNumber(number)
  const contactId = contactIds()
  onOpen?.()
  return openDialog({
    title: t('agent-dial'),
    body: [
      field({
        label: t('agent-number'),
        name: 'number',
        type: 'tel',
        value: dialable && formatPhone(dialable),
        required: true,
        maxlength: 64,
        autocomplete: 'off',
        autofocus: true,
      }),
      field({
        label: t('agent-queue'),
        name: 'queue',
        type: 'select',
        options,
        value: selected,
        required: true,
        hint: t('agent-dial-queue-hint'),
      }),
    ],
    submitLabel: t('agent-call'),
    async onSubmit(form) {
      const data = new FormData(form)
      const call = {number: numberOf(data), queue: String(data.get('queue'))}
      localStorage.setItem(LAST_QUEUE_KEY + agent, call.queue)
      // A click-to-dial link also reaches agents who are offline.
      await beAtWork()
      const fieldOf = (/** @type {unknown} */ error) =>
        ['queue-closed', 'channel-not-taken'].includes(codeOf(error)) ? 'queue' : 'number'
      await orFieldError(act({do: 'call', contact: contactId(call), ...call, customer}), fieldOf)
    },
  })
}
