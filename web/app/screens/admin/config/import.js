// The import of people from a table. The gateway reads the file; nothing changes before review.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {clearFieldErrors, field, setFieldError} from '../../../components/field.js'
import {MappingStep} from '../../../components/mapping.js'
import {button} from '../../../components/widgets.js'
import {describeError, post} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {homeSiteOptions} from '../../../core/sites.js'
import {toCsv} from '../csv.js'
import {saveFile} from '../section.js'
import {toOptions} from './form.js'
import {loadConfig} from './model.js'
import {reviewChanges} from './review.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {import('./model.js').Edit & {revision: number}} ImportedEdit */
/**
 * @typedef {Omit<import('../../../api-types.js').PeopleEdits, 'edits' | 'errors'>
 *   & {edits: ImportedEdit[], errors: import('./review.js').InputError[]}} Preview
 */

const FILE_MEGABYTES_MAX = 2

/** @param {File} file @returns {Promise<string>} */
function readBase64(file) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).split(';base64,')[1] ?? '')
    // Browsers refuse to read a file that was saved again after it was chosen.
    reader.onerror = () => reject(new FieldError('file', t('config-import-unreadable')))
    reader.readAsDataURL(file)
  })
}

/** Saves a file with all columns and one example row. @param {Config} config */
function saveTemplate(config) {
  const site = homeSiteOptions(toOptions(config.sites), config)[0]?.label
  const [queue, skill] = [config.queues, config.skills].map(list => list[0]?.entry.name)
  const headings = ['Login', 'Name', 'Site', 'Queues', 'Skills', 'Teams', 'Phone', 'Roles']
  const lists = [queue ? `${queue}:1` : '', skill ? `${skill}:5` : '']
  const example = ['new.agent', 'New Agent', site, ...lists, 'day', '201', 'agent']
  saveFile('people.csv', toCsv([headings, example]), 'text/csv')
}

/** @param {import('./review.js').InputError[]} errors */
function errorTable(errors) {
  const heads = [t('config-import-row'), t('config-import-error')]
  const rows = errors.map(({row, message}) =>
    h('tr', null, h('th', {scope: 'row'}, String(row)), h('td', null, message)),
  )
  const table = h(
    'table',
    {class: 'table table--wrap'},
    h('thead', null, h('tr', null, ...heads.map(head => h('th', {scope: 'col'}, head)))),
    h('tbody', null, ...rows),
  )
  const region = {tabindex: 0, role: 'region', 'aria-label': t('config-import-error')}
  return h('div', {class: 'boxed config-plan', ...region}, table)
}

/** Names the new operators and administrators, and the ignored columns. @param {Preview} preview */
function reviewNote({privileged_roles, ignored_columns}) {
  const grants = privileged_roles.map(({login, role}) => `${login} (${t(`admin-role-${role}`)})`).join(', ')
  const columns = ignored_columns.join(', ')
  const notes = [grants && t('config-import-privileged', {grants}), columns && t('config-import-ignored', {columns})]
  return notes.join(' ').trim()
}

/**
 * Asks for a file, and shows its mapping, and its bad rows or its plan.
 * @param {{config: Config, signal?: AbortSignal}} options
 * @returns {Promise<boolean>} Whether the file was imported.
 */
export function importPeople({config, signal}) {
  const badRows = h('div', {class: 'config-warning'})
  const mapping = new MappingStep(refresh, {meaningLabel: meaning => t(`config-import-meaning-${meaning}`)})
  /** Counts the previews, so that a late response does not replace a newer one. */
  let previews = 0

  function reset() {
    previews += 1
    badRows.replaceChildren()
    mapping.reset()
  }

  /** Sends the file and displays how it is read. Throws if it cannot be imported. @param {HTMLFormElement} form */
  async function preview(form) {
    const number = ++previews
    const file = /** @type {File} */ (new FormData(form).get('file'))
    if (file.size > FILE_MEGABYTES_MAX * 2 ** 20) {
      throw new FieldError('file', t('config-import-too-large', {megabytes: FILE_MEGABYTES_MAX}))
    }
    const query = new URLSearchParams([['preview', 'true'], ...mapping.query()])
    /** @type {Preview} */
    const read = await post(`/v1/config/import?${query}`, {file: await readBase64(file)}, {slow: true})
    const rows = read.errors.filter(({row}) => row !== null)
    if (number === previews) {
      // A choice that makes the file unreadable must remain reversible.
      if (read.file) mapping.render(read.file)
      badRows.replaceChildren(...(rows.length ? [errorTable(rows)] : []))
    }
    if (read.errors.length === 0) return read
    throw new FieldError('file', read.errors[0].row === null ? read.errors[0].message : t('config-import-bad-rows'))
  }

  function refresh() {
    const form = /** @type {HTMLFormElement} */ (badRows.closest('form'))
    const number = previews + 1
    clearFieldErrors(form)
    preview(form).catch(error => {
      const text = error instanceof FieldError ? error.message : describeError(error)
      if (number === previews) setFieldError(form, 'file', text)
    })
  }

  /** @param {HTMLFormElement} form */
  async function review(form) {
    // Read first, so that a change during the import counts as a conflict.
    const latest = await loadConfig()
    const read = await preview(form)
    return reviewChanges({
      config: latest,
      edits: read.edits.map(edit => ({...edit, isNew: edit.revision === 0})),
      subtitle: t('config-import-people', {count: read.people}),
      note: reviewNote(read),
      signal,
    })
  }

  const template = button(t('config-import-template'), {
    icon: 'download',
    small: true,
    onclick: () => saveTemplate(config),
  })
  return openDialog({
    title: t('config-import'),
    subtitle: t('config-review-hint'),
    body: h(
      'div',
      {class: 'stack config-import'},
      h('p', null, t('config-import-help')),
      h('div', null, template),
      field({
        label: t('config-import-file'),
        name: 'file',
        type: 'file',
        accept: '.csv,.tsv,.txt,.xlsx,.xls,.ods,text/csv',
        hint: t('config-import-hint'),
        required: true,
        // Choosing the corrected file again must count as a change.
        onclick: (/** @type {Event & {target: HTMLInputElement}} */ event) => {
          event.target.value = ''
          reset()
        },
        onchange: () => {
          reset()
          refresh()
        },
      }),
      badRows,
      mapping.element,
    ),
    submitLabel: t('config-review'),
    onSubmit: review,
    signal,
  })
}
