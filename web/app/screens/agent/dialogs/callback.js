/** The dialog that schedules a callback to an interaction's customer. */
import {remember} from '../../../../kept.js'
import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {toast} from '../../../components/toast.js'
import {now} from '../../../core/api.js'
import {h, icon} from '../../../core/dom.js'
import {dayOf, formatDateTime, formatPhone, instantOf, timeZone} from '../../../core/format.js'
import {LOCALE, t} from '../../../core/i18n.js'
import {weekdayName} from '../../campaigns/model.js'
import {codeOf} from '../errors.js'
import {addressOf, parseNumber} from '../model.js'
import {contactIds, numberOf, orFieldError} from './submit.js'

const HOUR_MS = 3_600_000
const NUMBER_REJECTIONS = [
  'number-not-callable',
  'incomplete-number',
  'impossible-number',
  'premium-number',
  'do-not-call',
]

/** Returns `HH:MM` in the centre's zone, as a time field takes it. @param {number} at */
const timeOf = at => new Intl.DateTimeFormat('en-GB', {timeStyle: 'short', timeZone: timeZone()}).format(at)

/** @param {FormData} data */
const chosenTime = data => instantOf(String(data.get('day')), String(data.get('time')))

/** Describes `at` and the calling hours for a campaign's customer. @param {Record<string, string>} attributes @param {number} at */
export function describeCustomerTime({'campaign.time_zone': zone, 'campaign.hours': schedule = ''}, at) {
  const [hours, weekdays = ''] = schedule.split(' ')
  const days = (weekdays.match(/[1-7]/g) ?? []).map(day => weekdayName(Number(day))).join(', ')
  let time = '–'
  try {
    time = new Intl.DateTimeFormat(LOCALE, {
      weekday: 'short',
      hour: '2-digit',
      minute: '2-digit',
      hourCycle: 'h23',
      timeZone: zone,
    }).format(at)
  } catch {
    // The fields are incomplete, or the browser lacks the zone. The node checks the time anyway.
  }
  return `${t('agent-callback-local', {time, zone})} ${t('agent-callback-hours', {hours, days})}`
}

/** @param {import('../interaction.js').Interaction} interaction */
export function scheduleCallback(interaction) {
  const known = parseNumber(addressOf(interaction.contact))
  const nextHour = (Math.floor(now() / HOUR_MS) + 1) * HOUR_MS
  const {promised} = interaction.saved
  const contactId = contactIds()
  const {attributes} = interaction.contact
  const customerTime = h('p', {class: 'callout is-accent', role: 'status'}, describeCustomerTime(attributes, nextHour))
  const oninput = () => {
    const form = customerTime.closest('form')
    if (form) customerTime.textContent = describeCustomerTime(attributes, chosenTime(new FormData(form)))
  }
  return openDialog({
    title: t('agent-schedule-callback'),
    subtitle: t('agent-callback-routing'),
    body: [
      promised &&
        h('p', {class: 'callout is-warn'}, icon('alert'), t('agent-callback-exists', {time: formatDateTime(promised)})),
      h(
        'div',
        {class: 'field-pair', oninput},
        field({
          label: t('agent-date'),
          name: 'day',
          type: 'date',
          value: dayOf(nextHour),
          min: dayOf(now()),
          required: true,
          autofocus: true,
        }),
        field({
          label: t('agent-time'),
          name: 'time',
          type: 'time',
          value: timeOf(nextHour),
          required: true,
          hint: timeZone(),
        }),
      ),
      'campaign.time_zone' in attributes && customerTime,
      field({
        label: t('agent-number'),
        name: 'number',
        type: 'tel',
        value: known && formatPhone(known),
        required: true,
        maxlength: 64,
      }),
    ],
    submitLabel: t('agent-schedule'),
    async onSubmit(form) {
      const data = new FormData(form)
      const at = chosenTime(data)
      if (!(at > now())) throw new FieldError('time', t('agent-callback-past'))
      const callback = {at: new Date(at).toISOString(), number: numberOf(data)}
      const fieldOf = (/** @type {unknown} */ error) => (NUMBER_REJECTIONS.includes(codeOf(error)) ? 'number' : 'time')
      await orFieldError(interaction.send('call-back-at', {callback: contactId(callback), ...callback}), fieldOf)
      remember(interaction.contact, {promised: at})
      const note = t('agent-callback-note', {time: formatDateTime(at)})
      if (interaction.isActive) interaction.writeNotes([note, interaction.notes.text].filter(Boolean).join('\n'))
      toast(t('agent-callback-scheduled'), {detail: formatDateTime(at)})
    },
  })
}
