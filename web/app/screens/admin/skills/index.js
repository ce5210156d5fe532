// Administration of skills. The People section assigns them to agents.

import {h} from '../../../core/dom.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {mountObjectLists} from '../config/object-list.js'

/** @type {import('../config/object-list.js').KindView['columns']} */
function columns({agents, queues}) {
  /** @param {{id: string}} skill */
  const agentCount = ({id}) => agents.filter(({entry}) => Object.hasOwn(entry.skills ?? {}, id)).length
  /** @param {{id: string}} skill */
  function queueNames({id}) {
    const isRequired = (/** @type {{skills?: object}} */ step) => Object.hasOwn(step.skills ?? {}, id)
    const names = queues.filter(({entry}) => entry.step?.some(isRequired)).map(({entry}) => entry.name)
    return h('bdi', {class: 'admin-text'}, names.join(', ') || '–')
  }
  return [
    {id: 'queues', label: t('config-required-by'), class: 'hide-sm', cell: queueNames},
    {
      id: 'agents',
      label: t('config-title-agent'),
      numeric: true,
      sortBy: agentCount,
      cell: skill => formatNumber(agentCount(skill)),
    },
  ]
}

/** @param {import('../section.js').SectionContext} context */
export function mount(context) {
  const buildForm = () => ({content: [], read: () => ({})})
  return mountObjectLists(context, [{kind: 'skill', icon: 'agents', columns, buildForm}])
}
