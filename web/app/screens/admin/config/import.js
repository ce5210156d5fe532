// The import of people from a CSV file. The gateway reads the file; nothing changes before review.

import {FieldError, openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {button} from '../../../components/widgets.js'
import {post} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {toCsv} from '../csv.js'
import {saveFile} from '../section.js'
import {loadConfig} from './model.js'
import {inputErrors, reviewChanges} from './review.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {import('./model.js').Edit & {revision: number}} ImportedEdit */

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
function saveTemplate({sites, queues, skills}) {
  const [site, queue, skill] = [sites, queues, skills].map(list => list[0]?.entry.name)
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

/**
 * Asks for a file, and shows its bad rows or its plan.
 * @param {{config: Config, signal?: AbortSignal}} options
 * @returns {Promise<boolean>} Whether the file was imported.
 */
export function importPeople({config, signal}) {
  const badRows = h('div', {class: 'config-warning'})

  /** @param {HTMLFormElement} form */
  async function review(form) {
    badRows.replaceChildren()
    const file = /** @type {File} */ (new FormData(form).get('file'))
    if (file.size > FILE_MEGABYTES_MAX * 2 ** 20) {
      throw new FieldError('file', t('config-import-too-large', {megabytes: FILE_MEGABYTES_MAX}))
    }
    // Read first, so that a change during the import counts as a conflict.
    const latest = await loadConfig()
    /** @type {{edits: ImportedEdit[], people: number, ignored_columns: string[]}} */
    let read
    try {
      read = await post('/v1/config/import', {file: await readBase64(file)}, {slow: true})
    } catch (error) {
      const errors = inputErrors(error)
      if (errors.length === 0) throw error
      if (errors[0].row === null) throw new FieldError('file', errors[0].message)
      badRows.append(errorTable(errors))
      // Choosing the corrected file again must count as a change.
      form.reset()
      throw new FieldError('file', t('config-import-bad-rows'))
    }
    const columns = read.ignored_columns.join(', ')
    return reviewChanges({
      config: latest,
      edits: read.edits.map(edit => ({...edit, isNew: edit.revision === 0})),
      subtitle: t('config-import-people', {count: read.people}),
      note: columns && t('config-import-ignored', {columns}),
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
        accept: '.csv,.tsv,.txt,text/csv',
        hint: t('config-import-hint'),
        required: true,
      }),
      badRows,
    ),
    submitLabel: t('config-review'),
    onSubmit: review,
    signal,
  })
}
