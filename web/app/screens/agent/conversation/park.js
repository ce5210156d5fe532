/** The dialog that parks a conversation. */

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {now, post} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {addDays, dayOf, formatDateTime, instantOf, timeZone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {describeFailure} from '../errors.js'

/** Proposes the time from before the customer's message, or else tomorrow morning. @param {string | null} [earlier] */
function proposal(earlier) {
  const at = Date.parse(earlier ?? '')
  if (!(at > now())) return {day: addDays(dayOf(now()), 1), time: '09:00'}
  return {day: dayOf(at), time: new Date(at).toLocaleTimeString('en-GB', {timeZone: timeZone(), timeStyle: 'short'})}
}

/** @param {import('./state.js').ConversationState} state */
export function openParkDialog({interaction, path, status}) {
  const {day, time} = proposal(status.parked_until)
  const options = ['customer', 'us'].map(value => ({value, label: t(`inbox-awaits-${value}`)}))
  return openDialog({
    title: t('agent-park'),
    body: [
      h('p', null, t('conversation-park-effect')),
      field({
        label: t('conversation-park-reason'),
        name: 'awaits',
        options,
        value: 'customer',
        hint: t('conversation-park-hint'),
      }),
      field({label: t('conversation-park-day'), name: 'day', type: 'date', value: day, required: true}),
      field({
        label: t('conversation-park-time'),
        name: 'time',
        type: 'time',
        value: time,
        required: true,
        hint: timeZone(),
      }),
    ],
    submitLabel: t('agent-park'),
    async onSubmit(form) {
      const data = new FormData(form)
      const until = instantOf(String(data.get('day')), String(data.get('time')))
      if (until <= now()) throw new FieldError('day', t('conversation-park-past'))
      await interaction.flushInput()
      const request = {
        token: interaction.contact.token,
        until_ms: until,
        awaits_customer: data.get('awaits') === 'customer',
      }
      await post(`${path}/park`, request).catch(error => {
        throw new FieldError('', describeFailure(error))
      })
      toast(t('conversation-parked', {time: formatDateTime(until)}))
    },
  })
}
