/** One incident: its impact, likely cause, timeline and notes. */
import {sparkline} from '../../../charts/sparkline.js'
import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {badge, button, card, errorState, loadingState, statTile} from '../../../components/widgets.js'
import {change, get} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {formatDuration, formatTime, joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {personName} from '../centre.js'
import {repeat} from '../repeat.js'
import {isOnDuty} from '../scope.js'
import {factList, formValue} from '../shared.js'
import {downloadPostMortem} from './post-mortem.js'
import {
  describeCause,
  evidence,
  formatMoment,
  impactFigures,
  incidentTitle,
  incidentTone,
  timelineEntries,
} from './wording.js'

/** @typedef {import('./wording.js').Report} Report @typedef {import('../centre.js').Centre} Centre */

const REFRESH_MS = 10_000
const NOTE_BYTES_MAX = 2_000

/** @param {Centre} centre @param {Report} report */
function heading(centre, report) {
  const number = report.id !== null && t('dashboard-incident-number', {id: String(report.id)})
  return h(
    'div',
    {class: 'row row--wrap'},
    h(
      'a',
      {class: 'btn btn--icon', href: '/floor/incidents', 'aria-label': t('dashboard-all-incidents')},
      icon('chevron-left'),
    ),
    h(
      'div',
      {class: 'lines'},
      h('h2', null, incidentTitle(centre, report)),
      h(
        'small',
        {class: 'num'},
        joinParts([number, formatMoment(report.started_at), formatDuration(report.duration_ms)]),
      ),
    ),
    badge(t(`dashboard-state-${report.state}`), incidentTone(report), {dot: true}),
    h('span', {class: 'grow'}),
    button(t('dashboard-download-post-mortem'), {icon: 'download', onclick: () => downloadPostMortem(centre, report)}),
  )
}

/** @param {Report} report */
function impactTiles(report) {
  const trend = sparkline(report.series.map(point => point.service_level))
  const tiles = impactFigures(report).map(([label, value], index) =>
    statTile({label, value, chart: index ? undefined : trend}),
  )
  return tiles.length > 0 && h('section', {class: 'stats', 'aria-label': t('dashboard-impact')}, ...tiles)
}

/** @param {Centre} centre @param {Report} report */
function timelineCard(centre, report) {
  const items = timelineEntries(centre, report).map(({at, text, tone, isChange}) =>
    h(
      'li',
      null,
      h(
        'span',
        {class: `glyph is-${tone}`},
        icon(isChange ? 'admin' : tone === 'good' ? 'check' : 'signal', 'icon--sm'),
      ),
      h(
        'div',
        {class: 'lines'},
        h('span', {class: 'free-text'}, text),
        h('small', {class: 'num'}, formatTime(Date.parse(at ?? ''), {seconds: true})),
      ),
    ),
  )
  const omitted = (report.truncated || report.incomplete) && h('small', null, t('dashboard-incident-incomplete'))
  return card(
    {title: t('dashboard-incident-timeline')},
    h('div', {class: 'card__body'}, h('ol', {class: 'timeline'}, ...items), omitted),
  )
}

/** @param {Centre} centre @param {Report} report @param {Node | false} action */
function notesCard(centre, {notes}, action) {
  const items = notes.map(({at, author, text}) =>
    h(
      'li',
      null,
      h(
        'div',
        {class: 'lines'},
        h('small', null, joinParts([personName(centre, author), formatMoment(at)])),
        h('p', {class: 'free-text'}, text),
      ),
    ),
  )
  const body = items.length ? h('ul', {class: 'list'}, ...items) : h('p', {class: 'muted'}, t('dashboard-no-notes'))
  return card({title: t('dashboard-notes'), actions: action}, h('div', {class: 'card__body'}, body))
}

/** @param {import('../index.js').ActionContext} context @param {HTMLElement} page @param {string} id A number, or `last`. */
export function showIncident({live, user, signal}, page, id) {
  /** @param {number} incident */
  function addNote(incident) {
    const text = field({
      label: t('dashboard-note'),
      name: 'text',
      type: 'textarea',
      rows: 5,
      required: true,
      hint: t('dashboard-note-hint'),
    })
    const onSubmit = async (/** @type {HTMLFormElement} */ form) => {
      const note = formValue(form, 'text')
      if (new TextEncoder().encode(note).length > NOTE_BYTES_MAX)
        throw new FieldError('text', t('dashboard-note-too-long'))
      await change('POST', `/v1/incidents/${incident}/notes`, {text: note})
      refresh()
    }
    openDialog({title: t('dashboard-add-note'), body: [text], submitLabel: t('dashboard-save-note'), onSubmit, signal})
  }

  /** @param {Report} report */
  function render(report) {
    const [centre, number] = [live.current, report.id]
    const cause = h(
      'div',
      {class: 'card__body'},
      h('p', null, describeCause(centre, report)),
      evidence(report).length > 0 && factList(evidence(report)),
    )
    const add =
      number !== null &&
      isOnDuty(user) &&
      h(
        'span',
        {class: 'row push'},
        button(t('dashboard-add-note'), {icon: 'plus', small: true, onclick: () => addNote(number)}),
      )
    const side = h(
      'div',
      {class: 'stack'},
      card({title: t('dashboard-likely-cause')}, cause),
      notesCard(centre, report, add),
    )
    patch(
      page,
      heading(centre, report),
      impactTiles(report),
      h('div', {class: 'board board--top'}, timelineCard(centre, report), side),
    )
  }

  /** @returns {Promise<void>} */
  const refresh = () =>
    get(`/v1/incidents/${encodeURIComponent(id)}`, {}, {slow: true}).then(render, error =>
      patch(page, errorState(error, refresh)),
    )
  page.append(loadingState())
  repeat(refresh, REFRESH_MS, signal)
}
