// Administration of IVR flows: their list, and the editor at `?flow=ID` or `?new=flow`.

import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {languageName} from '../config/fields.js'
import {loadConfig, nameIn} from '../config/model.js'
import {StepSection} from '../config/step-section.js'
import {loadPrompts} from '../prompts/api.js'
import {createEditor, isDirty} from './editor.js'
import {toDraft} from './model.js'

/** @typedef {import('../config/model.js').Entry} Entry */

/** @type {import('../config/object-list.js').KindView['columns']} */
function columns(config) {
  const queuesOf = (/** @type {Entry} */ entry) => {
    const ids = entry.step.flatMap((/** @type {Entry} */ step) => step.queue ?? step.callback ?? step.voicemail ?? [])
    return [...new Set(ids)].map(id => nameIn(config, 'queue', id)).join(', ') || '–'
  }
  return [
    {
      id: 'queues',
      label: t('config-field-queues'),
      class: 'hide-sm',
      cell: entry => h('span', {class: 'admin-text'}, queuesOf(entry)),
    },
    {
      id: 'language',
      label: t('flows-start-language'),
      class: 'hide-sm',
      cell: ({language}) => (language ? languageName(language) : '–'),
    },
  ]
}

const section = new StepSection(
  {kind: 'flow', icon: 'flow', columns},
  (base, entry) => ({base, entry, draft: toDraft(entry)}),
  isDirty,
)

/** @param {import('../section.js').SectionContext} context */
export async function mount(context) {
  const [config, {prompts}] = await Promise.all([loadConfig(), loadPrompts()])
  section.mount(context, config, options => createEditor({...options, prompts}))
}
