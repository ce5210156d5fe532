// The dialog for the centre's name, time zone and country.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {compute} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {inputErrors} from '../config/review.js'

/** @param {import('../config/model.js').Config} config @param {AbortSignal} signal */
export function editCentre({name, time_zone: zone, country}, signal) {
  const current = zone ?? new Intl.DateTimeFormat().resolvedOptions().timeZone
  // Some browsers list zones under their former names.
  const known = Intl.supportedValuesOf('timeZone').map(name => name.replace('Kiev', 'Kyiv'))
  const options = [...new Set([current, 'UTC', ...known])].sort().map(value => ({value, label: value}))
  return openDialog({
    title: t('setup-step-centre'),
    body: h(
      'div',
      {class: 'stack'},
      field({label: t('config-field-name'), name: 'name', value: name, required: true, autocomplete: 'organization'}),
      field({label: t('config-field-time-zone'), name: 'time_zone', options, value: current}),
      field({
        label: t('setup-country'),
        name: 'country',
        value: country && `+${country}`,
        hint: t('setup-country-hint'),
        required: true,
        autocomplete: 'tel-country-code',
      }),
      h('small', null, t('setup-centre-file')),
    ),
    submitLabel: t('setup-save'),
    async onSubmit(form) {
      try {
        // The first country makes the gateway load all numbering plans.
        await compute(
          '/v1/config/centre',
          {...Object.fromEntries(new FormData(form)), reason: t('setup-reason')},
          signal,
        )
      } catch (error) {
        const [invalid] = inputErrors(error)
        throw invalid?.field ? new FieldError(invalid.field, invalid.message) : error
      }
    },
    signal,
  })
}
