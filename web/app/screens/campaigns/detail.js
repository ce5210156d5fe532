/** One campaign: its activity, results, days and settings. */
import {rankedBars} from '../../charts/bars.js'
import {toastError} from '../../components/toast.js'
import {badge, banner, button, card, emptyState, statTile} from '../../components/widgets.js'
import {h, patch} from '../../core/dom.js'
import {dayOf, formatDateTime, formatNumber, formatPercent, formatPhone, joinParts} from '../../core/format.js'
import {LOCALE, t} from '../../core/i18n.js'
import {download} from '../../core/transfer.js'
import {saveFile} from '../admin/section.js'
import {factList, plainTable, ratio, urlOf} from '../dashboard/shared.js'
import {addRows, canManage, confirmAction, editCampaign, resetRows} from './actions.js'
import {
  abandonRate,
  activityOf,
  campaignPath,
  connectRate,
  isOverLimit,
  progressOf,
  resettableResults,
  resultsOf,
  weekdayName,
} from './model.js'
import {watch} from './watch.js'

/**
 * @typedef {import('./model.js').Campaign} Campaign
 * @typedef {import('./index.js').ViewContext} ViewContext
 */

/** @param {Campaign} campaign */
function figures(campaign) {
  const {rows, remaining, calls, ringing, today, total, settings} = campaign
  return h(
    'div',
    {key: 'figures', class: 'stats'},
    statTile({
      label: t('campaigns-progress'),
      value: formatPercent(progressOf(campaign)),
      note: t('campaigns-done-of', {done: formatNumber(rows - remaining), rows: formatNumber(rows)}),
    }),
    statTile({
      label: t('campaigns-calls'),
      value: formatNumber(calls),
      note:
        settings.mode === 'predictive' ? t('campaigns-ringing', {count: formatNumber(ringing)}) : t('campaigns-now'),
    }),
    statTile({
      label: t('campaigns-attempts'),
      value: formatNumber(total.attempts),
      note: t('campaigns-today-value', {value: formatNumber(today.attempts)}),
    }),
    statTile({
      label: t('campaigns-connect-rate'),
      value: formatPercent(connectRate(total)),
      note: t('campaigns-today-value', {value: formatPercent(connectRate(today))}),
    }),
    statTile({
      label: t('campaigns-conversions'),
      value: formatNumber(total.conversions),
      note: t('campaigns-of-answered', {share: formatPercent(ratio(total.conversions, total.answered) ?? 0)}),
    }),
    statTile({
      label: t('campaigns-abandoned-today'),
      value: formatPercent(abandonRate(today), 1),
      tone: isOverLimit(campaign) && 'bad',
      note: t('campaigns-limit', {limit: formatPercent(settings.abandon_limit_permille / 1000, 1)}),
    }),
  )
}

/** Explains why a predictive campaign dials only one line per agent. @param {Campaign} campaign */
function pacingBanner(campaign) {
  if (campaign.settings.mode !== 'predictive' || campaign.can_overdial || campaign.activity !== 'dialling') return null
  const isOver = isOverLimit(campaign)
  return banner({
    key: 'pacing',
    tone: isOver ? 'warn' : 'accent',
    title: t(isOver ? 'campaigns-over-limit' : 'campaigns-guarded'),
    detail: t('campaigns-guarded-hint'),
  })
}

/** @param {Campaign} campaign */
function suspensionBanners({suspensions = []}) {
  return suspensions.map(({site, since, sip_status, q850_cause}) =>
    banner({
      key: `suspension-${site}`,
      tone: 'bad',
      title: t('campaigns-suspended', {site, since: formatDateTime(since)}),
      detail: joinParts([
        sip_status ? `SIP ${sip_status}` : '',
        q850_cause ? `Q.850 ${q850_cause}` : '',
        t('campaigns-suspended-hint'),
      ]),
    }),
  )
}

/** @param {Campaign} campaign */
function daysCard({days, settings}) {
  const title = t('campaigns-days')
  const date = new Intl.DateTimeFormat(LOCALE, {dateStyle: 'medium', timeZone: settings.time_zone})
  const headings = ['day', 'attempts', 'answered', 'connect-rate', 'machines', 'conversions', 'abandoned'].map(id =>
    t(`campaigns-${id}`),
  )
  const rows = (days ?? [])
    .toReversed()
    .map(day => [
      date.format(new Date(day.start ?? 0)),
      formatNumber(day.attempts),
      formatNumber(day.answered),
      formatPercent(connectRate(day)),
      formatNumber(day.machines),
      formatNumber(day.conversions),
      `${formatNumber(day.abandoned)} (${formatPercent(abandonRate(day), 1)})`,
    ])
  return card(
    {title, subtitle: settings.time_zone},
    rows.length ? plainTable(title, headings, rows) : emptyState({title: t('campaigns-no-attempts')}),
  )
}

/** @param {Campaign} campaign @param {ViewContext['directory']} directory */
function settingsFacts({settings, created_by, created_at}, directory) {
  const disposition = (/** @type {string | null} */ id) => directory.name('disposition', id)
  const hours = `${settings.hours_from}–${settings.hours_to}`
  return factList([
    [t('campaigns-queue'), directory.name('queue', settings.queue)],
    [t('campaigns-mode'), t(`campaigns-mode-${settings.mode}`)],
    [t('campaigns-caller-id'), formatPhone(settings.caller_id)],
    [t('campaigns-weekdays'), settings.weekdays.map(weekdayName).join(', ')],
    [t('campaigns-hours'), joinParts([hours, settings.time_zone])],
    [t('campaigns-ends-at'), formatDateTime(settings.ends_at)],
    [t('campaigns-attempts-total'), formatNumber(settings.attempts)],
    [t('campaigns-attempts-per-day'), formatNumber(settings.attempts_per_day)],
    [t('campaigns-retry-no-answer'), formatNumber(settings.retry_no_answer_minutes)],
    [t('campaigns-retry-busy'), formatNumber(settings.retry_busy_minutes)],
    [t('campaigns-retry-machine'), formatNumber(settings.retry_machine_minutes)],
    [t('campaigns-machine-disposition'), disposition(settings.machine_disposition)],
    [t('campaigns-retry-dispositions'), settings.retry_dispositions.map(disposition).join(', ')],
    [t('campaigns-conversion-dispositions'), settings.conversion_dispositions.map(disposition).join(', ')],
    [t('campaigns-abandon-prompt'), settings.abandon_prompt],
    [
      t('campaigns-inbound-reserve'),
      settings.inbound_reserve === null ? t('campaigns-reserve-automatic') : formatNumber(settings.inbound_reserve),
    ],
    [t('campaigns-consent'), settings.consent],
    [t('campaigns-created'), joinParts([created_by, formatDateTime(created_at)])],
  ])
}

/** @param {ViewContext} context @param {string} id */
export function showCampaign(context, id) {
  const {page, controls, directory, signal} = context
  let isExporting = false
  controls.append(button(t('campaigns-all'), {href: '/campaigns', kind: 'ghost', icon: 'chevron-left'}))

  async function exportResults() {
    if (isExporting) return
    isExporting = true
    refresh()
    await download(`/v1${campaignPath(id)}/results`).then(csv => saveFile(`${id}.csv`, csv, 'text/csv'), toastError)
    isExporting = false
    refresh()
  }

  /** @param {Campaign} campaign */
  function actions(campaign) {
    const {status, activity} = campaign
    const isOpen = activity !== 'ended' && activity !== 'completed'
    /** @param {import('./actions.js').Action} name @param {Record<string, string>} [options] */
    const action = (name, options) =>
      button(t(`campaigns-action-${name}`), {
        key: name,
        onclick: () => confirmAction(name, campaign, signal).then(refresh),
        ...options,
      })
    return [
      isOpen &&
        (status === 'paused' ? action('resume', {icon: 'play', kind: 'primary'}) : action('pause', {icon: 'hold'})),
      status !== 'ended' &&
        button(t('campaigns-edit'), {key: 'edit', onclick: () => editCampaign(context, campaign).then(refresh)}),
      activity !== 'ended' &&
        button(t('campaigns-add'), {key: 'add', onclick: () => addRows(campaign, signal).then(refresh)}),
      activity !== 'ended' &&
        resettableResults(campaign).length > 0 &&
        button(t('campaigns-reset'), {key: 'reset', onclick: () => resetRows(campaign, signal).then(refresh)}),
      isOpen && action('end'),
      (!isOpen || status === 'paused') && action('delete'),
    ]
  }

  /** @param {Campaign} campaign */
  function render(campaign) {
    const {label, tone, advice} = activityOf(campaign)
    const href = urlOf('/contacts', {
      campaign: id,
      from: campaign.created_at && dayOf(campaign.created_at),
    })
    const resultActions = [
      button(t('campaigns-contacts'), {small: true, href}),
      canManage() &&
        button(t('campaigns-export'), {
          small: true,
          icon: 'download',
          'aria-busy': isExporting,
          onclick: exportResults,
        }),
    ]
    patch(
      page,
      h(
        'div',
        {key: 'head', class: 'row row--wrap'},
        badge(label, tone, {dot: true}),
        h('span', {class: 'muted grow'}, advice),
        canManage() && h('div', {class: 'row row--wrap'}, actions(campaign)),
      ),
      suspensionBanners(campaign),
      Boolean(campaign.refusing_rows) &&
        banner({
          key: 'refusals',
          tone: 'warn',
          title: t('campaigns-refusals', {count: formatNumber(campaign.refusing_rows)}),
          detail: t('campaigns-refusals-hint'),
        }),
      pacingBanner(campaign),
      figures(campaign),
      h(
        'div',
        {key: 'cards', class: 'campaign-columns'},
        h(
          'div',
          {class: 'stack'},
          card(
            {title: t('campaigns-results'), subtitle: t('campaigns-results-hint'), actions: resultActions},
            h('div', {class: 'card__body'}, rankedBars(resultsOf(campaign))),
          ),
          daysCard(campaign),
        ),
        card({title: t('campaigns-settings')}, h('div', {class: 'card__body'}, settingsFacts(campaign, directory))),
      ),
    )
  }
  const refresh = watch(`/v1${campaignPath(id)}`, page, render, signal)
}
