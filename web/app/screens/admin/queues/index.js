// Administration of queues.

import {badge} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {loadConfig, nameIn} from '../config/model.js'
import {mountObjectLists} from '../config/object-list.js'
import {loadPrompts} from '../prompts/api.js'
import {queueForm} from './form.js'
import {describeTarget} from './thresholds.js'

/**
 * @param {import('../config/model.js').Config} config
 * @param {import('../../../api-types.js').Queue[]} queues
 * @returns {import('../config/object-list.js').Column[]}
 */
function queueColumns(config, queues) {
  /** @type {Map<string, number>} */
  const agents = new Map()
  for (const id of config.agents.flatMap(({entry}) => Object.keys(entry.queues ?? {}))) {
    agents.set(id, (agents.get(id) ?? 0) + 1)
  }
  const channelBadge = (/** @type {string} */ it) => badge(t(`config-channel-${it}`), 'neutral')
  return [
    {
      id: 'channels',
      label: t('config-field-channels'),
      class: 'hide-sm',
      cell: entry => h('span', {class: 'row'}, ...entry.channels.map(channelBadge)),
    },
    {
      id: 'calendar',
      label: t('config-field-calendar'),
      class: 'hide-sm admin-secondary',
      cell: ({calendar}) => (calendar ? nameIn(config, 'calendar', calendar) : t('config-always-open')),
    },
    {
      id: 'target',
      label: t('config-field-target-percent'),
      cell: entry => describeTarget(queues, entry.id),
    },
    {
      id: 'strategy',
      label: t('config-field-strategy'),
      class: 'hide-sm hide-md admin-secondary',
      cell: entry => t(`config-strategy-${entry.strategy}`),
    },
    {
      id: 'agents',
      label: t('config-title-agent'),
      numeric: true,
      sortBy: entry => agents.get(entry.id) ?? 0,
      cell: entry => formatNumber(agents.get(entry.id) ?? 0),
    },
  ]
}

/** @param {import('../section.js').SectionContext} context */
export async function mount(context) {
  // Without the list, as before feature level 5, a queue keeps its prompts and its other settings stay editable.
  const prompts = await loadPrompts().then(
    ({prompts}) => prompts.map(({id}) => id),
    () => null,
  )
  /** @type {import('../config/object-list.js').KindView['buildForm']} */
  const buildForm = (entry, config) => queueForm(entry, config, prompts)
  /** @type {import('../../../api-types.js').Queue[]} */
  let queues = []
  async function load() {
    const config = await loadConfig()
    queues = (await get('/v1/queues')).queues
    return config
  }
  /** @type {import('../config/object-list.js').KindView['columns']} */
  const columns = config => queueColumns(config, queues)
  return mountObjectLists(context, [{kind: 'queue', icon: 'contacts', columns, buildForm}], load)
}
