/** The dialog that selects the agent's phone until the session ends. */
import {namesOf} from '../../../../names.js'
import {act} from '../../../../seat.js'
import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {orFieldError} from './submit.js'

const PHONE_NAME = /^[A-Za-z0-9._+*#-]{0,64}$/

/** The form starts with the current phone, so saving it unchanged has no effect. @param {import('../workspace.js').Workspace} workspace */
export async function choosePhone(workspace) {
  /** @type {[{phone: string | null, site: string | null, alone: boolean}, unknown]} */
  const [current] = await Promise.all([get('/seat/phone'), workspace.choicesLoaded])
  const sites = [...new Set([...workspace.choices.cities, ...(current.site ? [current.site] : [])])]
  const names = await namesOf('sites', sites)
  const options = [
    {value: '', label: t('agent-home-site')},
    ...sites.map((value, index) => ({value, label: names[index]})),
  ]
  return openDialog({
    title: t('agent-my-phone'),
    subtitle: t('agent-phone-scope'),
    body: [
      field({
        label: t('agent-extension'),
        name: 'phone',
        value: current.phone ?? '',
        hint: t('agent-extension-hint'),
        autofocus: true,
      }),
      field({label: t('agent-site'), name: 'site', type: 'select', options, value: current.site ?? ''}),
      h(
        'label',
        {class: 'row'},
        h('input', {type: 'checkbox', name: 'alone', checked: current.alone}),
        t('agent-answer-by-phone'),
      ),
    ],
    submitLabel: t('agent-save'),
    async onSubmit(form) {
      const data = new FormData(form)
      const [phone, site] = [String(data.get('phone')).trim(), data.get('site')]
      if (!PHONE_NAME.test(phone)) throw new FieldError('phone', t('agent-extension-invalid'))
      await orFieldError(
        act({do: 'use-phone', phone: phone || undefined, site: site || undefined, alone: data.has('alone')}),
        () => 'phone',
      )
    },
  })
}
