// Administration of agent scripts: their list, and the editor at `?script=ID` or `?new=script`.

import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {loadConfig, nameIn} from '../config/model.js'
import {StepSection} from '../config/step-section.js'
import {createEditor, isDirty} from './editor.js'
import {toDraft} from './model.js'

/** @type {import('../config/object-list.js').KindView['columns']} */
function columns(config) {
  const listed = (/** @type {string[]} */ names = []) => h('span', {class: 'admin-text'}, names.join(', ') || '–')
  const queueName = (/** @type {string} */ id) => nameIn(config, 'queue', id)
  return [
    {
      id: 'queues',
      label: t('config-field-queues'),
      class: 'hide-sm',
      cell: ({queues}) => listed(queues?.map(queueName)),
    },
    {id: 'campaigns', label: t('scripts-key-campaigns'), class: 'hide-sm', cell: ({campaigns}) => listed(campaigns)},
  ]
}

const section = new StepSection(
  {kind: 'script', icon: 'file', columns},
  (base, stored) => {
    const entry = /** @type {import('./model.js').Script | undefined} */ (stored)
    return {base, entry, draft: toDraft(entry)}
  },
  isDirty,
)

/** @param {import('../section.js').SectionContext} context */
export async function mount(context) {
  section.mount(context, await loadConfig(), createEditor)
}
