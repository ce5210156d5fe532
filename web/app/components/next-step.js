/** What an empty screen offers while the centre lacks queues or agents. */

import {h} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {hasRole} from '../core/store.js'

/** Links to the guided set-up, or refers other users to an administrator. */
export const setupStep = () =>
  hasRole('admin')
    ? h('a', {class: 'btn', href: '/admin/setup'}, t('state-open-setup'))
    : h('small', null, t('state-ask-admin'))
