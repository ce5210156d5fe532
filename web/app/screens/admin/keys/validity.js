// The validity of API keys and SSH keys.

import {field} from '../../../components/field.js'
import {badge} from '../../../components/widgets.js'
import {now} from '../../../core/api.js'
import {formatDate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'

const VALIDITY_DAYS = [30, 90, 365]

/** @param {{expires_at: string | null}} key */
export function expiry({expires_at: at}) {
  if (!at) return t('admin-until-revoked')
  return Date.parse(at) <= now() ? badge(t('admin-expired'), 'bad') : formatDate(at)
}

/** Builds the field `days`, which is empty for an unlimited key. @param {string} value */
export function validityField(value) {
  const limited = VALIDITY_DAYS.map(days => ({value: String(days), label: t('admin-days', {days})}))
  const options = [...limited, {value: '', label: t('admin-until-revoked')}]
  return field({label: t('admin-validity'), name: 'days', type: 'select', value, options})
}
