/** The failure and incompleteness notices of the workforce tabs. */

import {emptyState, errorState} from '../../../components/widgets.js'
import {h, icon} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'

/** @param {unknown} error @param {() => void} [retry] */
export const failureState = (error, retry) =>
  /** @type {{status?: number}} */ (error).status === 403
    ? emptyState({icon: 'lock', title: t('dashboard-needs-whole-centre')})
    : errorState(error, retry)

/** @param {{incomplete: boolean}} response */
export const incompleteNotice = ({incomplete}) =>
  incomplete && h('p', {class: 'callout is-warn'}, icon('info'), t('dashboard-incomplete'))
