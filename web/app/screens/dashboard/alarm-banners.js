/** Alarms as banners, each with Acknowledge and a next step. */

import {openDialog} from '../../components/dialog.js'
import {field} from '../../components/field.js'
import {announce, toast, toastError} from '../../components/toast.js'
import {button} from '../../components/widgets.js'
import {change, describeError} from '../../core/api.js'
import {h, icon, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {quorumOf} from './centre.js'
import {alarmMeaning, notices} from './notices.js'
import {interruptedSite, openRescue} from './rescue.js'
import {isOnDuty} from './scope.js'
import {apiPath, formValue, urlOf} from './shared.js'
import {applyOption} from './workforce/apply-option.js'
import {describeEffects, optionTitle} from './workforce/options.js'
import {watchRecommendations} from './workforce/recommendations.js'

/**
 * @typedef {import('./notices.js').Notice} Notice
 * @typedef {import('./workforce/recommendations.js').Advice} Advice
 * @typedef {import('./index.js').ActionContext} ActionContext
 * @typedef {import('../../api-types.js').RebalancingOption} Option
 */

/** The collapsed list has the first banner, and further critical ones up to this total. */
const SHOWN_MAX = 2
const NOTE_LENGTH_MAX = 200
/** The administration page that resolves an alarm, by the prefix of its id. */
const ADMIN_PAGES = {
  webhook: 'webhooks',
  calendar: 'hours',
  'api-key': 'keys',
  backup: 'backups',
  'recovery-key': 'backups',
}

/** @param {Notice} notice @param {string | null} note */
async function acknowledge({alarms, title}, note) {
  await Promise.all(alarms.map(({id}) => change('POST', `${apiPath('alarms', id)}/acknowledge`, {note})))
  toast(t('dashboard-acknowledged'), {detail: title})
}

/** Explains an alarm, and lets the duty staff leave a handover note. @param {ActionContext} context @param {Notice} notice */
function openDetails({user, signal}, notice) {
  const meanings = notice.alarms.map(alarm => h('p', null, alarmMeaning(alarm)))
  const note = field({
    label: t('dashboard-handover-note'),
    name: 'note',
    value: notice.alarms.find(alarm => alarm.note)?.note ?? '',
    maxlength: NOTE_LENGTH_MAX,
  })
  const form = isOnDuty(user) && {
    submitLabel: t('dashboard-acknowledge'),
    onSubmit: (/** @type {HTMLFormElement} */ filled) => acknowledge(notice, formValue(filled, 'note') || null),
  }
  openDialog({title: notice.title, subtitle: notice.detail, body: [...meanings, form && note], signal, ...form})
}

/** @param {string} label @param {string} href */
const stepLink = (label, href) => h('a', {class: 'btn btn--primary', href}, label, icon('arrow-right'))

/** @param {ActionContext} context @param {Notice} notice @param {Option | undefined} option */
function nextStep(context, {queue, site, alarms}, option) {
  if (option) {
    const label = option.agents.length ? t('dashboard-review-move') : t('dashboard-review-change')
    return button([label, icon('arrow-right')], {
      key: 'review',
      kind: 'primary',
      onclick: () => applyOption(context, option),
    })
  }
  const interrupted = interruptedSite(alarms[0])
  if (interrupted)
    return button([t('dashboard-rescue-review'), icon('arrow-right')], {
      key: 'rescue',
      kind: 'primary',
      onclick: () => openRescue(context, interrupted).catch(toastError),
    })
  if (queue)
    return stepLink(
      t('dashboard-find-agents'),
      urlOf('/floor/agents', {queue: queue.agents.not_ready ? queue.queue : null}),
    )
  if (site) return stepLink(t('dashboard-open-incidents'), '/floor/incidents')
  const page = Object.entries(ADMIN_PAGES).find(([prefix]) => alarms[0]?.id.startsWith(prefix))?.[1]
  return page && context.user.roles.includes('admin') ? stepLink(t('dashboard-open-settings'), `/admin/${page}`) : null
}

/** Returns the title and detail of a recommendation, or of its failure. @param {import('./centre.js').Centre} centre @param {Advice} advice */
function adviceLines(centre, {option, error}) {
  if (option)
    return [t('dashboard-recommended', {action: optionTitle(centre, option)}), describeEffects(centre, option)]
  if (!error) return null
  const isTimeout = /** @type {{status?: number}} */ (error).status === 504
  return [t('dashboard-recommendation-failed'), isTimeout ? t('dashboard-simulation-timeout') : describeError(error)]
}

/** @param {ActionContext} context @param {Notice} notice @param {Advice} advice @param {Node | false} toggle */
function noticeBanner(context, notice, advice, toggle) {
  const centre = context.live.current
  const lines = adviceLines(centre, advice)
  const isNew =
    isOnDuty(context.user) && !quorumOf(centre).isLost && notice.alarms.some(alarm => !alarm.acknowledged_by)
  return h(
    'div',
    {key: notice.key, class: `banner is-${notice.tone}`, role: 'group', 'aria-label': notice.title},
    icon('alert'),
    h(
      'div',
      {class: ['lines', !lines && 'grow']},
      h('b', {class: 'banner__title'}, notice.title),
      h('small', {class: 'num'}, notice.detail),
    ),
    lines && h('div', {class: 'lines banner__advice'}, h('b', null, lines[0]), h('small', null, lines[1])),
    h(
      'div',
      {key: 'extras', class: 'row banner__extras'},
      toggle,
      notice.alarms.length > 0 &&
        button(t('dashboard-details'), {
          key: 'details',
          kind: 'ghost',
          icon: 'info',
          iconOnly: true,
          onclick: () => openDetails(context, notice),
        }),
    ),
    h(
      'div',
      {key: 'actions', class: 'row row--wrap banner__actions'},
      isNew &&
        button(t('dashboard-acknowledge'), {
          key: 'acknowledge',
          onclick: () => acknowledge(notice, null).catch(toastError),
        }),
      nextStep(context, notice, advice.option),
    ),
  )
}

/** Builds the list of banners, which stays current until the context's signal is aborted. @param {ActionContext} context */
export function alarmBanners(context) {
  const {live, signal} = context
  const element = h('section', {class: 'stack alarm-banners', 'aria-label': t('dashboard-alarms')})
  let isExpanded = false
  /** @type {Set<string>} */
  let announced = new Set()
  const recommendationFor = watchRecommendations(context)

  function render() {
    const all = notices(live.current)
    const fresh = all.filter(({key, tone}) => tone === 'bad' && !announced.has(key))
    if (fresh.length) announce(fresh.map(({title}) => title).join('. '))
    announced = new Set(all.filter(({tone}) => tone === 'bad').map(({key}) => key))
    const toggle = () => {
      isExpanded = !isExpanded
      render()
    }
    const shown = Math.max(1, Math.min(announced.size, SHOWN_MAX))
    const label = isExpanded ? t('dashboard-fewer-alarms') : t('dashboard-more-alarms', {count: all.length - shown})
    const more =
      all.length > shown && button(label, {key: 'toggle', kind: 'ghost', 'aria-expanded': isExpanded, onclick: toggle})
    element.hidden = !all.length
    patch(
      element,
      ...all
        .slice(0, isExpanded ? undefined : shown)
        .map((notice, index) =>
          noticeBanner(context, notice, recommendationFor(notice.queue?.queue), index === 0 && more),
        ),
    )
  }

  live.watch(render, signal)
  return element
}
