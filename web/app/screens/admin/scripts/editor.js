// The editor of one script: its steps, the form of a step or of the settings, and a trial run.

import {validate} from '../../../components/field.js'
import {ScriptRunner} from '../../../components/script/runner.js'
import {toastError} from '../../../components/toast.js'
import {button, card} from '../../../components/widgets.js'
import {h, patch, setText} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {isEqual} from '../config/merge.js'
import {nameIn} from '../config/model.js'
import {reviewChanges} from '../config/review.js'
import {callout} from '../section.js'
import {settingsFields, stepFields} from './forms.js'
import {addStep, exitsOf, removeStep, toDraft, toEntry} from './model.js'

/**
 * @typedef {import('./model.js').DraftStep} DraftStep
 * @typedef {object} EditSession A script that is being edited. It outlives its editor.
 * @property {import('../config/model.js').Config} base The configuration on which the edits are based.
 * @property {import('./model.js').Script} [entry] The script in `base`. Absent for a new script.
 * @property {import('./model.js').Draft} draft
 */

/** The start of the server's errors in every language: `script ID: ` or `script ID, step ID: `. */
const ERROR_PLACE = /^\S+ [\w.-]+(?:, \S+ ([\w.-]+))?: /

/** @param {EditSession} session */
export const isDirty = ({entry, draft}) => !isEqual(toEntry(draft), toEntry(toDraft(entry)))

/** Describes why a step is not connected, if so. @param {import('./model.js').Draft} draft @param {DraftStep} step */
function problemOf({steps}, step) {
  const exits = exitsOf(step)
  if (!exits.length || exits.some(({target}) => !target)) return t('scripts-dead-end')
  const isReached = step === steps[0] || steps.flatMap(exitsOf).some(({target}) => target === step.key)
  return !isReached && t('flows-tag-unreachable')
}

/** @param {import('../config/step-section.js').EditorOptions<EditSession>} options */
export function createEditor({session, config, isEditable, signal, onEnd}) {
  const {draft, entry} = session
  /** @type {DraftStep | undefined} */
  let selected
  let trialAnswers = {}
  let isBusy = false

  const bar = h('div', {class: 'filters flow-bar'})
  const list = h('ul', {class: 'script-steps', 'aria-label': t('flows-steps')})
  const heading = h('h2', {class: 'truncate', tabindex: -1})
  const alerts = h('div', {class: 'stack flow-alerts', role: 'alert'})
  const fields = h('fieldset', {class: 'admin-panel config-fields', disabled: !isEditable, oninput: render})
  const trial = new ScriptRunner(
    answers => {
      trialAnswers = answers
      render()
    },
    id => nameIn(config, 'disposition', id),
  )

  function renderBar() {
    const disabled = !isDirty(session)
    const title = h(
      'div',
      {class: 'lines grow'},
      h('h2', {class: 'truncate'}, h('bdi', null, draft.name || t('config-add-script'))),
      h('small', null, joinParts([draft.id, t('flows-step-count', {count: draft.steps.length})])),
    )
    const actions = h(
      'div',
      {class: 'row row--wrap flow-bar__actions'},
      !disabled && h('span', {class: 'row'}, h('i', {class: 'dot is-warn'}), t('config-unsaved')),
      button(t('config-discard'), {disabled, onclick: () => onEnd(entry?.id ?? null).catch(toastError)}),
      button(t('config-review'), {kind: 'primary', disabled, onclick: save}),
    )
    patch(
      bar,
      button(t('scripts-back'), {icon: 'chevron-left', iconOnly: true, href: '/admin/scripts'}),
      title,
      isEditable && actions,
    )
  }

  /** @param {DraftStep | undefined} step */
  function listItem(step) {
    const problem = step && problemOf(draft, step)
    const content = [
      h('b', {class: 'truncate'}, step ? step.id : t('scripts-settings')),
      h('small', {class: 'truncate', dir: 'auto'}, step ? step.say : t('scripts-settings-hint')),
      problem && h('small', {class: 'script-steps__problem'}, problem),
    ]
    const attributes = {type: 'button', 'aria-current': step === selected ? 'true' : null, onclick: () => select(step)}
    return h('li', {key: step?.key}, h('button', attributes, content))
  }

  /** Updates everything but the form's controls. */
  function render() {
    renderBar()
    patch(list, [undefined, ...draft.steps].map(listItem))
    setText(heading, selected ? t('flows-step-title', {id: selected.id}) : t('scripts-settings'))
    alerts.replaceChildren()
    trial.render({script: toEntry(draft), answers: trialAnswers, attributes: {}})
  }

  /** @param {DraftStep | undefined} step */
  function buttonsFor(step) {
    if (!step) return entry ? [button(t('config-delete-script'), {onclick: () => review(null)})] : []
    const start = () => {
      draft.steps = [...new Set([step, ...draft.steps])]
      select(step)
    }
    const remove = () => {
      removeStep(draft, step)
      select(undefined)
    }
    return [
      step !== draft.steps[0] && button(t('flows-start-here'), {onclick: start}),
      draft.steps.length > 1 && button(t('flows-delete-step'), {onclick: remove}),
    ].filter(Boolean)
  }

  /** @param {DraftStep | undefined} step */
  function controlsFor(step) {
    const context = {draft, config, rebuild}
    const buttons = isEditable ? buttonsFor(step) : []
    const end = buttons.length > 0 && h('div', {class: 'form-section flow-panel__end'}, buttons)
    return h('div', null, step ? stepFields(context, step) : settingsFields(context, !entry), end)
  }

  /** @param {string} [focus] The name of the control to focus, instead of the heading. */
  function rebuild(focus = '') {
    fields.replaceChildren(...controlsFor(selected).childNodes)
    render()
    const target = fields.elements.namedItem(focus) ?? heading
    if (target instanceof HTMLElement) target.focus()
  }

  /** @param {DraftStep | undefined} step */
  function select(step) {
    selected = step
    rebuild()
  }

  /** Opens the first form with an invalid control, or else reviews the changes. */
  function save() {
    const invalid = [selected, undefined, ...draft.steps].filter(step => !validate(controlsFor(step)))
    if (!invalid.length) return review(toEntry(draft))
    select(invalid[0])
    validate(fields)
  }

  /** @param {import('../config/review.js').InputError[]} errors */
  function onInvalid([{message}]) {
    const id = ERROR_PLACE.exec(message)?.[1]
    select(draft.steps.find(step => step.id === id))
    alerts.append(callout(message.replace(ERROR_PLACE, ''), 'bad'))
  }

  /** @param {import('./model.js').Script | null} edited Null deletes the script. */
  async function review(edited) {
    if (isBusy) return
    isBusy = true
    /** @type {import('../config/model.js').Edit[]} */
    const edits = [{kind: 'script', id: draft.id, entry: edited, isNew: !entry}]
    try {
      const request = {
        config: session.base,
        edits,
        subtitle: draft.name,
        note: entry && t('scripts-effect'),
        onInvalid,
        signal,
      }
      if (await reviewChanges(request)) await onEnd(edited && draft.id)
    } catch (error) {
      toastError(error)
    } finally {
      isBusy = false
    }
  }

  const add = button(t('flows-add-step'), {icon: 'plus', onclick: () => select(addStep(draft, selected))})
  const columns = [
    h('div', {class: 'card'}, list, isEditable && h('div', {class: 'card__foot'}, add)),
    h(
      'div',
      {class: 'card'},
      h('div', {class: 'card__head'}, heading),
      h('div', {class: 'card__body'}, alerts, fields),
    ),
    card({title: t('scripts-try'), subtitle: t('scripts-try-hint')}, trial.element),
  ]
  return {content: [bar, h('div', {class: 'script-editor'}, columns)], reveal: rebuild}
}
