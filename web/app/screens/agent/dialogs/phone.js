/** The dialog that selects the agent's phone until the session ends. */
import {namesOf} from '../../../../names.js'
import {act} from '../../../../seat.js'
import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {isComputerChosen, phoneChoice} from '../../../components/phone-choice.js'
import {get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {store} from '../../../core/store.js'
import {deselectSoftphone, isSoftphone} from '../../../softphone/selection.js'
import {loadSoftphone} from '../lazy.js'
import {isCall} from '../model.js'
import {orFieldError} from './submit.js'

const PHONE_NAME = /^[A-Za-z0-9._+*#-]{0,64}$/

/** The form starts with the current phone, so saving it unchanged has no effect. @param {import('../workspace.js').Workspace} workspace */
export async function choosePhone(workspace) {
  /** @type {[{phone: string | null, site: string | null, alone: boolean}, unknown]} */
  const [current] = await Promise.all([get('/seat/phone'), workspace.choicesLoaded])
  const isComputer = workspace.phone.isSoftphoneSelected || isSoftphone(current.phone)
  const desk = isComputer ? undefined : current
  const sites = [...new Set([...workspace.choices.cities, ...(current.site ? [current.site] : [])])]
  const names = await namesOf('sites', sites)
  const options = [
    {value: '', label: t('agent-home-site')},
    ...sites.map((value, index) => ({value, label: names[index]})),
  ]
  const deskFields = [
    field({
      label: t('agent-extension'),
      name: 'phone',
      value: desk?.phone ?? '',
      hint: t('agent-extension-hint'),
      autofocus: !isComputer,
    }),
    field({label: t('agent-site'), name: 'site', type: 'select', options, value: desk?.site ?? ''}),
    h(
      'label',
      {class: 'row'},
      h('input', {type: 'checkbox', name: 'alone', checked: desk?.alone}),
      t('agent-answer-by-phone'),
    ),
  ]
  const body = isComputer || store.state.user?.softphone ? phoneChoice(isComputer, deskFields) : deskFields
  return openDialog({
    title: t('agent-my-phone'),
    subtitle: t('agent-phone-scope'),
    body,
    submitLabel: t('agent-save'),
    async onSubmit(form) {
      // A call cannot move between a desk phone and the softphone.
      const hasCall = workspace.interactions.some(({contact}) => isCall(contact) && contact.state !== 'wrap-up')
      if (hasCall && isComputerChosen(form) !== isComputer) throw new FieldError('device', t('agent-phone-in-use'))
      if (isComputerChosen(form)) return (await loadSoftphone()).useThisComputer(workspace)
      const data = new FormData(form)
      const [phone, site] = [String(data.get('phone')).trim(), data.get('site')]
      if (!PHONE_NAME.test(phone)) throw new FieldError('phone', t('agent-extension-invalid'))
      await orFieldError(
        act({do: 'use-phone', phone: phone || undefined, site: site || undefined, alone: data.has('alone')}),
        () => 'phone',
      )
      deselectSoftphone()
      workspace.invalidate()
    },
  })
}
