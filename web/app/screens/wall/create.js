/** Turns an administrator's browser into a wallboard with a key of its own. */
import {askAt, gateways} from '../../../link.js'
import {openDialog} from '../../components/dialog.js'
import {h} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {endSession} from '../../core/session.js'

export const createWallboard = () =>
  openDialog({
    title: t('wallboard-create'),
    body: h('p', null, t('wallboard-create-detail')),
    submitLabel: t('wallboard-create-submit'),
    async onSubmit() {
      // No failover: each gateway would create another key.
      await askAt(gateways()[0], 'POST', '/seat/screen', {})
      await endSession('/wall')
    },
  })
