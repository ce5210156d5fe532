/** The choice between blocking all calls and only marketing calls. */
import {field} from '../../components/field.js'
import {t} from '../../core/i18n.js'

export const scopeField = () => field({label: t('dnc-marketing'), name: 'marketing', type: 'checkbox'})

/** @param {HTMLFormElement} form */
export const isMarketingOnly = form => new FormData(form).has('marketing')
