// The canned replies in a queue's form.

import {field} from '../../../components/field.js'
import {button} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {formSection, notifyInput, sectionAction, toOptions} from '../config/form.js'
import {inputValue} from '../section.js'

const SHORTCUT = /^([\w-]|[^\s\p{ASCII}])*$/u
const SHORTCUT_CHARS_MAX = 32
const TEXT_BYTES_MAX = 4000

/**
 * Builds a section with a row for each reply.
 * @param {Record<string, any>} queue
 * @param {import('../config/model.js').Config} config
 */
export function cannedRepliesSection(queue, config) {
  const rows = h('div', {class: 'stack'})
  /** @type {Set<string>} The names of the shortcut controls. */
  const names = new Set()
  let count = 0

  /** @param {string} [shortcut] @param {string} [text] */
  function addRow(shortcut, text) {
    count += 1
    const [name, number] = [`reply-${count}`, count]
    const remove = button(t('config-remove-named', {name: t('config-canned-row', {name: number})}), {
      icon: 'close',
      kind: 'ghost',
      iconOnly: true,
      onclick: () => {
        names.delete(name)
        row.remove()
        add.focus()
        notifyInput(rows)
      },
    })
    const common = {required: true, autocomplete: 'off'}
    const row = h(
      'div',
      {class: 'config-reply'},
      field({
        label: t('config-canned-shortcut', {number}),
        name,
        value: shortcut,
        maxlength: SHORTCUT_CHARS_MAX,
        ...common,
      }),
      field({label: t('config-canned-text', {number}), name: `${name}-text`, type: 'textarea', value: text, ...common}),
      remove,
    )
    names.add(name)
    rows.append(row)
    return row
  }

  /** Adds the replies whose shortcuts are not in use. @param {Record<string, string>} replies */
  function addRows(replies = {}) {
    const used = [...rows.querySelectorAll('input')].map(input => input.value.trim())
    for (const [shortcut, text] of Object.entries(replies)) if (!used.includes(shortcut)) addRow(shortcut, text)
  }

  /** @param {HTMLFormElement} form @param {Map<string, string>} errors */
  function read(form, errors) {
    /** @type {Map<string, string>} */
    const replies = new Map()
    for (const name of names) {
      // The text is not trimmed, so that an untouched reply keeps its exact form.
      const {value: text} = /** @type {HTMLTextAreaElement} */ (form.elements.namedItem(`${name}-text`))
      const shortcut = inputValue(form, name)
      if (!SHORTCUT.test(shortcut)) errors.set(name, t('config-canned-invalid'))
      else if (replies.has(shortcut)) errors.set(name, t('config-canned-twice'))
      if (new TextEncoder().encode(text).length > TEXT_BYTES_MAX)
        errors.set(`${name}-text`, t('config-canned-too-long'))
      replies.set(shortcut, text)
    }
    return replies.size > 0 ? Object.fromEntries(replies) : undefined
  }

  const add = sectionAction(t('config-canned-add'), () => addRow().querySelector('input')?.focus())
  const sources = config.queues.filter(({entry}) => entry.canned_replies && entry.id !== queue.id)
  const copy = field({
    label: t('config-canned-copy'),
    options: [{value: '', label: '–'}, ...toOptions(sources)],
    onchange: (/** @type {Event} */ {target}) => {
      const list = /** @type {HTMLSelectElement} */ (target)
      addRows(sources.find(({entry}) => entry.id === list.value)?.entry.canned_replies)
      notifyInput(rows)
    },
  })
  addRows(queue.canned_replies)
  const hint = h('small', null, t('config-canned-hint', {customer: '{customer}', agent: '{agent}'}))
  return {read, element: formSection(t('config-canned-title'), {action: add}, hint, rows, sources.length > 0 && copy)}
}
