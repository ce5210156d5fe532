/** An incident's post-mortem as Markdown. */
import {h} from '../../../core/dom.js'
import {formatDuration, formatTime, timeZone} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {personName} from '../centre.js'
import {describeCause, evidence, formatMoment, impactFigures, incidentTitle, timelineEntries} from './wording.js'

/** Keeps users' text from becoming markup, a link or a new block. @param {string} text */
const escapeMarkdown = text => text.replace(/[\\`*_[\]<>|&~#]/g, '\\$&').replace(/[\s\p{Cc}]+/gu, ' ')

/** @param {import('./wording.js').Names} centre @param {import('./wording.js').Report} report */
export function postMortem(centre, report) {
  const bullets = (/** @type {string[][]} */ pairs) =>
    pairs.map(pair => `- ${escapeMarkdown(pair.join(': '))}`).join('\n')
  const section = (/** @type {string} */ title, /** @type {string} */ text) => (text ? `## ${title}\n\n${text}` : '')
  const timeline = timelineEntries(centre, report).map(({at, text}) => [
    formatTime(Date.parse(at ?? ''), {seconds: true}),
    text,
  ])
  const notes = report.notes.map(({at, author, text}) => [`${personName(centre, author)}, ${formatMoment(at)}`, text])
  const title = `${t('dashboard-incident-number', {id: String(report.id ?? '–')})}: ${incidentTitle(centre, report)}`
  const blocks = [
    `# ${escapeMarkdown(title)}`,
    bullets([
      [t('dashboard-started'), `${formatMoment(report.started_at)} (${timeZone()})`],
      [t('dashboard-duration'), formatDuration(report.duration_ms)],
      [t('dashboard-status'), t(`dashboard-state-${report.state}`)],
    ]),
    section(t('dashboard-likely-cause'), escapeMarkdown(describeCause(centre, report))),
    bullets(evidence(report)),
    section(t('dashboard-impact'), bullets(impactFigures(report))),
    section(t('dashboard-incident-timeline'), bullets(timeline)),
    section(t('dashboard-notes'), bullets(notes)),
    (report.truncated || report.incomplete) && t('dashboard-incident-incomplete'),
  ]
  return `${blocks.filter(Boolean).join('\n\n')}\n`
}

/** @param {import('./wording.js').Names} centre @param {import('./wording.js').Report} report */
export function downloadPostMortem(centre, report) {
  const url = URL.createObjectURL(new Blob([postMortem(centre, report)], {type: 'text/markdown'}))
  h('a', {href: url, download: `incident-${report.id ?? 'provisional'}.md`}).click()
  setTimeout(() => URL.revokeObjectURL(url), 60_000)
}
