/** Supervisors' announcements to the agents of a team, queue or site. */

import {openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {toast} from '../../components/toast.js'
import {button, card, emptyState, errorState, loadingState} from '../../components/widgets.js'
import {change, get} from '../../core/api.js'
import {h, icon, patch} from '../../core/dom.js'
import {formatRecent, isolate, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {durationFields} from './actions/duration.js'
import {personName, queueName, siteName, teamsOf} from './centre.js'
import {repeat} from './repeat.js'
import {isSupervisor} from './scope.js'
import {formValue} from './shared.js'

/**
 * @typedef {import('./centre.js').Centre} Centre
 * @typedef {{id: string, audience: Record<string, string>, text: string, posted_by: string, posted_at: string, expires_at: string}} Announcement
 */

const REFRESH_MS = 5_000
const TEXT_LENGTH_MAX = 280
const LIFETIME_MINUTES = [30, 60, 240, 480, 1_440]

/** @param {Centre} centre @param {string} kind @param {string} id */
function audienceLabel(centre, kind, id) {
  const name = kind === 'queue' ? queueName(centre, id) : kind === 'site' ? siteName(centre, id) : id
  return `${t(`dashboard-filter-${kind}`)}: ${name}`
}

/** Returns the audiences that the user may address, each as `kind:id`. @param {Centre} centre @param {import('./scope.js').User} user */
function audienceOptions(centre, user) {
  if (!isSupervisor(user)) return []
  const {teams, queues, sites} = user.supervises ?? {
    teams: teamsOf(centre),
    queues: centre.queues.map(({queue}) => queue),
    sites: centre.sites.map(({site}) => site),
  }
  return Object.entries({team: teams, queue: queues, site: sites}).flatMap(([kind, ids]) =>
    ids.map(id => ({value: `${kind}:${id}`, label: audienceLabel(centre, kind, id)})),
  )
}

/** @param {import('./index.js').ViewContext} context */
export function mount({root, controls, live, user, signal}) {
  const page = h('div', {class: 'page'}, loadingState())
  root.append(page)

  function compose() {
    const duration = durationFields(LIFETIME_MINUTES)
    const options = [{value: '', label: '–'}, ...audienceOptions(live.current, user)]
    const body = [
      field({label: t('dashboard-audience'), name: 'audience', type: 'select', options, required: true}),
      field({
        label: t('dashboard-message'),
        name: 'text',
        type: 'textarea',
        rows: 3,
        required: true,
        maxlength: TEXT_LENGTH_MAX,
      }),
      duration.element,
    ]
    const onSubmit = async (/** @type {HTMLFormElement} */ form) => {
      const [kind = '', id] = formValue(form, 'audience').split(':')
      const text = formValue(form, 'text').replace(/\s+/g, ' ')
      await change('POST', '/v1/announcements', {audience: {[kind]: id}, text, for_ms: duration.read(form)})
      toast(t('dashboard-announcement-posted'))
      refresh()
    }
    openDialog({title: t('dashboard-new-announcement'), body, submitLabel: t('dashboard-post'), onSubmit, signal})
  }

  /** @param {Announcement} announcement */
  function withdraw({id, text}) {
    const onSubmit = async () => {
      await change('POST', `/seat/announcements/${encodeURIComponent(id)}/withdraw`, {})
      toast(t('dashboard-announcement-withdrawn'))
      refresh()
    }
    const body = [h('p', {class: 'free-text'}, text)]
    openDialog({
      title: t('dashboard-withdraw-announcement'),
      body,
      submitLabel: t('dashboard-withdraw-announcement'),
      danger: true,
      onSubmit,
      signal,
    })
  }

  /** @param {Announcement} announcement @param {Set<string>} ownAudiences */
  function item(announcement, ownAudiences) {
    const [kind = '', id = ''] = Object.entries(announcement.audience)[0] ?? []
    const details = joinParts([
      isolate(audienceLabel(live.current, kind, id)),
      isolate(personName(live.current, announcement.posted_by)),
      formatRecent(Date.parse(announcement.posted_at)),
      t('dashboard-expires', {time: formatRecent(Date.parse(announcement.expires_at))}),
    ])
    const canWithdraw = isSupervisor(user) && (!user.supervises || ownAudiences.has(`${kind}:${id}`))
    return h(
      'li',
      {key: announcement.id},
      h('span', {class: 'glyph is-accent'}, icon('campaigns')),
      h('span', {class: 'lines grow'}, h('b', {class: 'free-text'}, announcement.text), h('small', null, details)),
      canWithdraw && button(t('dashboard-withdraw'), {small: true, onclick: () => withdraw(announcement)}),
    )
  }

  /** @param {{announcements: Announcement[]}} response */
  function render({announcements}) {
    const own = new Set(audienceOptions(live.current, user).map(({value}) => value))
    const items = announcements.toReversed().map(announcement => item(announcement, own))
    const none = emptyState({
      icon: 'campaigns',
      title: t('dashboard-no-announcements'),
      detail: t('dashboard-announcements-hint'),
    })
    const list = h('div', {class: 'card__body card__body--list'}, h('ul', {class: 'list'}, ...items))
    patch(
      page,
      card(
        {title: t('dashboard-current-announcements'), subtitle: t('dashboard-newest-first')},
        items.length ? list : none,
      ),
    )
  }

  /** @returns {Promise<void>} */
  const refresh = () => get('/v1/announcements').then(render, error => patch(page, errorState(error, refresh)))
  if (isSupervisor(user))
    controls.append(button(t('dashboard-new-announcement'), {kind: 'primary', icon: 'plus', onclick: compose}))
  repeat(refresh, REFRESH_MS, signal)
}
