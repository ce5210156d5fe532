// The steps of the guided set-up. Their progress is derived from the centre's state, and never stored.

import {button} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {toSentence} from '../backups/model.js'
import {describeTolerance} from '../sites/nodes.js'

/**
 * @typedef {object} CentreState
 * @property {import('../config/model.js').Config} config
 * @property {import('../../../api-types.js').SetupProgress} progress
 * @property {import('../sites/nodes.js').Cluster} cluster
 * @property {import('../channels/model.js').Service[]} services
 * @property {string[]} chatServers
 * @property {import('../backups/model.js').Backups} backups
 * @property {boolean} isAgent
 *
 * @typedef {Record<'editCentre' | 'showKey' | 'editDestination', () => void>} Dialogs
 *
 * @typedef {object} Step
 * @property {string} id
 * @property {boolean | null} isDone Null if unknown.
 * @property {string} detail
 * @property {import('../../../core/dom.js').Child[]} actions
 * @property {string} [command] A shell command that completes the step.
 */

const TEST_CALL = 'sudo asterisk -rx "channel originate Local/600@quorumcall-callers/n application Echo"'

/** @param {string} label @param {string} href @param {string} [target] */
const link = (label, href, target) => h('a', {class: 'btn btn--sm', href, target}, label)

/** @param {import('../config/model.js').ConfigObject[]} objects */
const names = objects =>
  objects
    .slice(0, 5)
    .map(({entry}) => entry.name)
    .join(', ')

/** Names the next thing that the backups need. @param {CentreState['backups']} backups */
function describeBackups({is_protected: isProtected, key, off_site: offSite, advice}) {
  if (isProtected) return t('backups-protected')
  if (!key?.is_confirmed) return t('setup-backup-key')
  if (!offSite) return t('backups-no-destination-help')
  return advice[0] ? toSentence(advice[0].problem) : t('backups-first-pending')
}

/** @param {CentreState['backups']} backups @param {Dialogs} dialogs @returns {Step} */
function backupStep(backups, {showKey, editDestination}) {
  if (!backups.is_enabled) return {id: 'backup', isDone: false, detail: t('backups-needs-upgrade'), actions: []}
  return {
    id: 'backup',
    isDone: backups.is_protected,
    detail: describeBackups(backups),
    actions: [
      !backups.key?.is_confirmed && button(t('backups-key-show'), {small: true, onclick: showKey}),
      !backups.off_site && button(t('backups-set-destination'), {small: true, onclick: editDestination}),
      link(t('backups-open'), '/admin/backups'),
    ],
  }
}

/** @param {CentreState} state @param {Dialogs} dialogs @returns {Step[]} */
export function stepsOf({config, progress, cluster, services, chatServers, backups, isAgent}, dialogs) {
  const agents = config.agents.filter(({entry}) => Object.keys(entry.queues ?? {}).length > 0)
  const widget = config.channels.find(({entry}) => entry.chat)?.entry
  const works = (/** @type {string} */ kind) => services.some(it => it.kind === kind && it.state === 'healthy')
  const workspace = () => isAgent && link(t('setup-open-workspace'), '/', '_blank')
  const isNamed = Boolean(config.name && config.time_zone && config.country)
  return [
    {
      id: 'centre',
      isDone: isNamed,
      detail: isNamed ? joinParts([config.name, config.time_zone, `+${config.country}`]) : t('setup-centre-help'),
      actions: [button(t('setup-edit-centre'), {small: true, onclick: dialogs.editCentre})],
    },
    {
      id: 'queue',
      isDone: config.queues.length > 0,
      detail: names(config.queues) || t('setup-queue-help'),
      actions: [link(t('config-add-queue'), '/admin/queues?new=queue&setup')],
    },
    {
      id: 'people',
      isDone: agents.length > 0,
      detail: names(agents) || t('setup-people-help'),
      actions: [link(t('admin-add-person'), '/admin/people/_new?setup')],
    },
    {
      id: 'channel',
      isDone: works('inbox-receive') || works('pbx'),
      detail: names(config.channels) || t('channels-about'),
      actions: [link(t('setup-open-channels'), '/admin/channels?setup')],
    },
    {
      id: 'contact',
      isDone: progress.has_handled_contact,
      detail: t('setup-contact-help'),
      actions: [
        workspace(),
        widget &&
          chatServers.length > 0 &&
          link(t('setup-open-chat'), `${chatServers[0]}/widgets/${widget.id}/`, '_blank'),
      ],
    },
    backupStep(backups, dialogs),
    {
      id: 'sites',
      isDone: cluster.tolerance === 'any-site',
      detail: describeTolerance(cluster),
      actions: [link(t('setup-open-sites'), '/admin/sites?setup')],
    },
    {
      id: 'call',
      isDone: progress.has_handled_call,
      detail: t(works('pbx') ? 'setup-call-help' : 'setup-no-pbx'),
      actions: [works('pbx') && workspace()],
      command: works('pbx') && !progress.has_handled_call ? TEST_CALL : undefined,
    },
  ]
}
