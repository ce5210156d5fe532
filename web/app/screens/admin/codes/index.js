// Administration of not-ready reason codes and disposition codes.

import {field} from '../../../components/field.js'
import {badge} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {languageName} from '../config/fields.js'
import {formSection, notifyInput, switchField, toOptions} from '../config/form.js'
import {nameIn} from '../config/model.js'
import {mountObjectLists} from '../config/object-list.js'
import {listEditor, toValues} from '../list-editor.js'
import {inputValue} from '../section.js'

/** @typedef {import('../config/object-list.js').Column} Column */
/** @typedef {import('../config/editor.js').KindForm} KindForm */

const LANGUAGES = ['en', 'uk', 'ru']

/** @returns {Column[]} */
const commonColumns = () => [
  {
    id: 'names',
    label: t('config-translations'),
    class: 'hide-sm admin-secondary config-wide',
    cell: ({names = {}}) => h('bdi', {class: 'admin-text'}, Object.values(names).join(' · ') || '–'),
  },
  {
    id: 'key',
    label: t('config-field-key'),
    class: 'config-narrow',
    sortBy: entry => Number(entry.key ?? Infinity),
    cell: ({key}) => (key ? h('kbd', null, key) : '–'),
  },
]

/**
 * Builds a code's form around the control that is specific to its kind.
 * @param {Record<string, any>} entry
 * @param {Node} control
 * @param {KindForm['read']} readControl
 * @returns {KindForm}
 */
function codeForm(entry, control, readControl) {
  const languages = [...new Set([...LANGUAGES, ...Object.keys(entry.names ?? {})])]
  const names = languages.map(code =>
    field({
      label: t('config-row-name', {language: languageName(code)}),
      name: `names.${code}`,
      value: entry.names?.[code],
      lang: code,
      autocomplete: 'off',
    }),
  )
  const key = field({
    label: t('config-field-key'),
    name: 'key',
    value: entry.key,
    hint: t('config-key-hint'),
    inputmode: 'numeric',
    autocomplete: 'off',
  })
  const hint = t('config-translations-hint')
  return {
    content: [key, control, formSection(t('config-translations'), {hint}, ...names)],
    read(form, errors) {
      const typed = languages.map(code => [code, inputValue(form, `names.${code}`)])
      const names = Object.fromEntries(typed.filter(([, name]) => name))
      return {key: inputValue(form, 'key') || undefined, names, ...readControl(form, errors)}
    },
  }
}

/** @type {import('../config/object-list.js').KindView} */
const REASONS = {
  kind: 'break',
  icon: 'clock',
  columns: () => [
    ...commonColumns(),
    {
      id: 'work',
      label: t('config-field-work'),
      class: 'config-wide',
      cell: ({work}) => (work ? badge(t('config-yes'), 'good') : t('config-no')),
    },
  ],
  buildForm: entry =>
    codeForm(entry, switchField(t('config-field-work'), 'work', entry.work), form => ({
      work: new FormData(form).has('work') || undefined,
    })),
}

/** @type {import('../config/object-list.js').KindView} */
const DISPOSITIONS = {
  kind: 'disposition',
  icon: 'check-circle',
  columns: config => [
    ...commonColumns(),
    {
      id: 'resolves',
      label: t('config-field-resolves'),
      class: 'hide-sm',
      cell: ({resolves}) => (resolves ? badge(t('config-yes'), 'good') : t('config-no')),
    },
    {
      id: 'queues',
      label: t('config-field-queues'),
      class: 'config-wide',
      cell({queues = []}) {
        const names = queues.map((/** @type {string} */ id) => nameIn(config, 'queue', id))
        return h('bdi', {class: 'admin-text'}, names.join(', ') || t('config-all-queues'))
      },
    },
  ],
  buildForm(entry, config) {
    const values = toValues(entry.queues)
    /** @type {Element} */
    const list = listEditor({
      kind: 'queue',
      options: toOptions(config.queues),
      values,
      saved: {...values},
      hint: t('config-queues-hint'),
      onChange: () => notifyInput(list),
    })
    const resolves = switchField(t('config-field-resolves'), 'resolves', entry.resolves)
    return codeForm(entry, h('div', {class: 'stack'}, resolves, list), form => ({
      queues: Object.keys(values).sort(),
      resolves: new FormData(form).has('resolves') || undefined,
    }))
  },
}

/** @param {import('../section.js').SectionContext} context */
export const mount = context => mountObjectLists(context, [REASONS, DISPOSITIONS])
