/** Exports contacts with one field per column. */
import {lookUp} from '../../components/script/path.js'
import {t} from '../../core/i18n.js'
import {secondsCell, secondsHeading, timeCell, timeHeading} from '../reports/export.js'
import {describeChoices, ivrPathOf} from '../reports/ivr-choices.js'
import {addressOf, channelName, describeCode, otherAttributes, waitOf} from './contact.js'

/** @typedef {import('./contact.js').ListedContact} ListedContact */

/** Returns the attributes that have no column of their own. @param {ListedContact} contact */
const customAttributes = contact =>
  otherAttributes(contact).filter(([name]) => !(['flow', 'ivr'].includes(name) && ivrPathOf(contact.attributes)))

/** Returns the heading and the rows. @param {readonly ListedContact[]} contacts @param {import('../reports/directory.js').Directory} directory */
export function contactsCsv(contacts, directory) {
  /** @type {[string, (contact: ListedContact) => import('../reports/export.js').Cell][]} */
  const columns = [
    [t('contacts-id'), contact => contact.contact],
    [timeHeading(t('contacts-arrived')), contact => timeCell(contact.arrived_ms)],
    [timeHeading(t('contacts-closed')), contact => timeCell(contact.closed_ms)],
    [t('reports-filter-channel'), contact => channelName(contact.channel)],
    [t('contacts-customer'), contact => contact.attributes.name],
    [t('contacts-address'), addressOf],
    [t('reports-filter-queue'), contact => directory.name('queue', contact.queue)],
    [t('reports-filter-site'), contact => directory.name('site', contact.site)],
    [t('reports-filter-agent'), contact => directory.name('agent', contact.agent)],
    [t('contacts-outcome'), contact => describeCode('outcome', contact.outcome)],
    [secondsHeading(t('contacts-wait')), contact => secondsCell(waitOf(contact))],
    [secondsHeading(t('contacts-talk')), contact => secondsCell(contact.talk_ms)],
    [secondsHeading(t('contacts-hold')), contact => secondsCell(contact.hold_ms)],
    [secondsHeading(t('contacts-wrap-up')), contact => secondsCell(contact.wrap_up_ms)],
    [t('reports-metric-transferred'), contact => contact.transfers],
    [t('reports-filter-disposition'), contact => directory.name('disposition', contact.disposition)],
    [t('reports-resolved'), ({resolved}) => (resolved == null ? null : t(resolved ? 'contacts-yes' : 'contacts-no'))],
    [t('contacts-csat'), contact => contact.csat],
    [t('reports-survey-nps'), contact => contact.nps],
    [t('contacts-recording'), contact => contact.recording],
    [t('contacts-notes'), contact => contact.notes],
  ]
  if (contacts.some(({attributes}) => ivrPathOf(attributes))) {
    columns.push(
      [t('contacts-ivr-flow'), ({attributes}) => ivrPathOf(attributes)?.flow],
      [t('contacts-ivr-choices'), ({attributes}) => describeChoices(ivrPathOf(attributes)?.choices ?? [])],
    )
  }
  if (contacts.some(({script}) => script)) {
    columns.push(
      [t('contacts-script'), ({script}) => script?.id],
      [t('contacts-script-stopped'), ({script}) => script?.stopped_at_step],
    )
    const steps = new Set(contacts.flatMap(({script}) => Object.keys(script?.answers ?? {})))
    for (const step of [...steps].sort())
      columns.push([t('contacts-script-answer', {step}), ({script}) => lookUp(script?.answers ?? {}, step)])
  }
  const custom = new Map(contacts.map(contact => [contact, new Map(customAttributes(contact))]))
  const names = new Set([...custom.values()].flatMap(attributes => [...attributes.keys()]))
  for (const name of [...names].sort()) columns.push([name, contact => custom.get(contact)?.get(name) ?? null])
  return [columns.map(([label]) => label), ...contacts.map(contact => columns.map(([, cell]) => cell(contact)))]
}
