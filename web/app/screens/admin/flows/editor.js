// The editor of one flow: its graph, and a panel for the selected step or the flow's settings.

import {field, setFieldError} from '../../../components/field.js'
import {menu} from '../../../components/menu.js'
import {toastError} from '../../../components/toast.js'
import {button, card} from '../../../components/widgets.js'
import {h, icon, patch, setText} from '../../../core/dom.js'
import {joinParts} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {isEqual} from '../config/merge.js'
import {suggestId} from '../config/model.js'
import {reviewChanges} from '../config/review.js'
import {languageField} from '../prompts/language.js'
import {callout} from '../section.js'
import {createGraph} from './graph.js'
import {ACTION_GLYPHS} from './labels.js'
import {addStep, LIMITS, removeStep, startAt, toDraft, toEntry} from './model.js'
import {findProblems, locateError} from './problems.js'
import {actionOptions, bound, stepFields} from './step-form.js'
import {tryFlow} from './trial.js'

/** @typedef {import('../config/model.js').Config} Config */
/** @typedef {import('./model.js').Step} Step */
/** @typedef {import('./problems.js').Problem} Problem */

/**
 * A flow that is being edited. It outlives its editor, so that the user can upload a prompt meanwhile.
 * @typedef {object} EditSession
 * @property {Config} base The configuration on which the edits are based.
 * @property {import('../config/model.js').Entry} [entry] The flow in `base`. Absent for a new flow.
 * @property {import('./model.js').Draft} draft
 * @property {Step} [selected]
 */

/** @typedef {import('../prompts/api.js').Prompt} Prompt */
/** @typedef {import('../config/step-section.js').EditorOptions<EditSession> & {prompts: Prompt[]}} EditorOptions */

/** Not available as `form.id`, which is the form's control named `id`. */
const FORM_ID = 'flow-form'

/** @param {EditSession} session */
export const isDirty = ({entry, draft}) => !isEqual(toEntry(draft), toEntry(toDraft(entry)))

/** Builds the fields of the flow itself. A new flow's id follows its name. @param {EditorOptions} options */
function settingsFields({session: {entry, draft}, prompts}) {
  const setId = (/** @type {string} */ id) => Object.assign(draft, {id})
  const id = !entry && field({label: t('config-field-id'), hint: t('flows-id-hint'), ...bound('id', draft.id, setId)})
  const setName = (/** @type {string} */ name) => {
    if (id && draft.id === suggestId(draft.name)) {
      const input = /** @type {HTMLInputElement} */ (id.querySelector('input'))
      input.value = suggestId(name)
      input.dispatchEvent(new Event('input'))
    }
    draft.name = name
  }
  const language = bound('language', draft.language, language => Object.assign(draft, {language}))
  return [
    field({label: t('config-field-name'), ...bound('name', draft.name, setName)}),
    id,
    languageField(prompts, {label: t('flows-start-language'), hint: t('flows-start-language-hint'), ...language}),
  ]
}

const legend = () =>
  h(
    'ul',
    {class: 'card__foot flow-legend'},
    h('li', null, h('i', {class: 'flow-legend__step'}), t('flows-legend-step')),
    h('li', null, h('i', {class: 'flow-legend__final'}), t('flows-legend-final')),
    h('li', null, h('i', {class: 'flow-legend__fallback'}), t('flows-legend-fallback')),
  )

/** @param {EditorOptions} options */
export function createEditor(options) {
  const {session, config, prompts, isEditable, signal, onEnd} = options
  const {draft, entry} = session
  /** The server's errors. Those of a step remain until it is edited. @type {Problem[]} */
  let rejections = []
  /** Whether a review has been attempted, after which fields show their problems. */
  let isChecked = false
  let isBusy = false

  const graph = createGraph(config, (step, isByKeyboard) => {
    select(step)
    if (isByKeyboard) heading.focus()
    else form.scrollIntoView({block: 'nearest'})
  })
  const bar = h('div', {class: 'filters flow-bar'})
  const heading = h('h2', {class: 'truncate', tabindex: -1})
  const head = h('div', {class: 'card__head flow-panel__head'})
  const alerts = h('div', {class: 'stack flow-alerts', role: 'alert'})
  const fields = h('fieldset', {class: 'admin-panel config-fields', disabled: !isEditable})
  const body = h('div', {class: 'card__body flow-panel__body', tabindex: isEditable ? null : 0}, alerts, fields)
  const form = h('form', {id: FORM_ID, class: 'card flow-panel', novalidate: true}, head, body)
  const selectedNode = () => graph.nodeAt(session.selected ? draft.steps.indexOf(session.selected) : 0)

  function renderBar() {
    const disabled = !isDirty(session)
    const title = h(
      'div',
      {class: 'lines grow'},
      h('h2', {class: 'truncate'}, h('bdi', null, draft.name || t('config-add-flow'))),
      h('small', null, joinParts([draft.id, t('flows-step-count', {count: draft.steps.length})])),
    )
    const actions = h(
      'div',
      {class: 'row row--wrap flow-bar__actions'},
      !disabled && h('span', {class: 'row'}, h('i', {class: 'dot is-warn'}), t('config-unsaved')),
      button(t('config-discard'), {disabled, onclick: () => onEnd(entry?.id ?? null).catch(toastError)}),
      button(t('config-review'), {kind: 'primary', type: 'submit', form: FORM_ID, disabled}),
    )
    const back = button(t('flows-back'), {icon: 'chevron-left', iconOnly: true, href: '/admin/flows'})
    patch(bar, back, title, isEditable && actions)
  }

  /** Updates everything but the panel's controls. */
  function render() {
    const {selected} = session
    const problems = [...findProblems(draft), ...rejections]
    graph.render(draft, selected, new Set(problems.map(({key}) => key)))
    setText(heading, selected ? t('flows-step-title', {id: selected.id}) : t('flows-settings'))
    const own = rejections.filter(({key, field}) => key === selected?.key && !field)
    patch(
      alerts,
      own.map(({message}) => callout(message, 'bad')),
    )
    renderBar()
  }

  /** Runs a change of the list of steps, and selects `step`. @param {() => Step | undefined} change */
  function restructure(change) {
    rejections = []
    select(change())
    heading.focus()
  }

  /** @param {Step} step */
  function stepButtons(step) {
    const start = () =>
      restructure(() => {
        startAt(draft, step)
        return step
      })
    const remove = () =>
      restructure(() => {
        removeStep(draft, step)
        return undefined
      })
    return [
      step !== draft.steps[0] && button(t('flows-start-here'), {onclick: start}),
      draft.steps.length > 1 && button(t('flows-delete-step'), {onclick: remove}),
    ].filter(Boolean)
  }

  /** Builds the panel's controls. @param {string} [focus] The name of the control to focus. */
  function rebuild(focus) {
    const {selected: step} = session
    const deleteFlow = () => entry && review({kind: 'flow', id: entry.id, entry: null})
    const buttons = step ? stepButtons(step) : entry ? [button(t('config-delete-flow'), {onclick: deleteFlow})] : []
    const controls = step
      ? stepFields({draft, step, config, prompts, rebuild: onRestructured})
      : settingsFields(options)
    const end = isEditable && buttons.length > 0 && h('div', {class: 'form-section flow-panel__end'}, buttons)
    const {scrollTop} = body
    fields.replaceChildren(...h('div', null, controls, end).childNodes)
    body.scrollTop = scrollTop
    const [name, tone] = step ? ACTION_GLYPHS[step.action] : ['flow', 'neutral']
    const close = () => {
      const node = selectedNode()
      select(undefined)
      node.focus()
    }
    head.replaceChildren(h('span', {class: `glyph is-${tone}`}, icon(name)), heading)
    if (step)
      head.append(
        button(t('flows-settings'), {icon: 'admin', kind: 'ghost', iconOnly: true, class: 'push', onclick: close}),
      )
    render()
    for (const {key, field, message} of isChecked ? [...findProblems(draft), ...rejections] : []) {
      if (field && key === step?.key) setFieldError(form, field, message)
    }
    const control = focus && form.elements.namedItem(focus)
    if (control instanceof HTMLElement) control.focus()
  }

  /** @param {Step | undefined} step */
  function select(step) {
    session.selected = step
    body.scrollTop = 0
    rebuild()
    if (step) selectedNode().scrollIntoView({block: 'nearest', inline: 'nearest'})
  }

  /** Drops the server's errors for the selected step, from all the steps that share them. */
  function onEdited() {
    const outdated = rejections.filter(({key}) => key === session.selected?.key).map(({message}) => message)
    rejections = rejections.filter(({message}) => !outdated.includes(message))
  }

  /** @param {string} focus */
  function onRestructured(focus) {
    onEdited()
    rebuild(focus)
  }

  /** Opens the selected step if it has one of `problems`, or else the first step that has. @param {Problem[]} problems */
  function showProblems(problems) {
    const {key} = problems.find(({key}) => key === session.selected?.key) ?? problems[0]
    isChecked = true
    select(draft.steps.find(step => step.key === key))
    if (!form.querySelector('[aria-invalid="true"]')) heading.focus()
  }

  /** @param {import('../config/model.js').Edit} edit */
  async function review(edit) {
    if (isBusy) return
    isBusy = true
    /** @param {import('../config/review.js').InputError[]} errors */
    const onInvalid = errors => {
      rejections = errors.flatMap(error => locateError(draft, error))
      showProblems(rejections)
    }
    const note = edit.entry ? undefined : t('flows-delete-effect')
    try {
      const request = {config: session.base, edits: [edit], subtitle: draft.name, form, note, onInvalid, signal}
      if (await reviewChanges(request)) await onEnd(edit.entry && edit.id)
    } catch (error) {
      toastError(error)
    } finally {
      isBusy = false
    }
  }

  form.addEventListener('input', () => {
    onEdited()
    render()
  })
  form.addEventListener('keydown', ({key}) => key === 'Escape' && selectedNode().focus())
  form.addEventListener('submit', event => {
    event.preventDefault()
    const problems = findProblems(draft)
    if (problems.length) showProblems(problems)
    else review({kind: 'flow', id: draft.id, entry: toEntry(draft), isNew: !entry})
  })

  const items = () =>
    draft.steps.length >= LIMITS.steps
      ? [{title: t('flows-steps-full', {count: LIMITS.steps})}]
      : actionOptions().map(({value, label}) => ({
          label,
          icon: ACTION_GLYPHS[value][0],
          run: () => restructure(() => addStep(draft, value)),
        }))
  const add = isEditable && menu({label: t('flows-add-step'), trigger: [icon('plus'), t('flows-add-step')], items})
  const onTry = () => {
    const problems = findProblems(draft)
    if (problems.length) showProblems(problems)
    else tryFlow(toEntry(draft), config, signal)
  }
  const actions = [button(t('flows-try'), {icon: 'play', onclick: onTry}), add]
  const diagram = card(
    {title: t('flows-graph'), subtitle: t('flows-graph-hint'), actions, class: 'admin-card flow-diagram'},
    graph.element,
    legend(),
  )
  rebuild()
  return {
    content: [bar, h('div', {class: 'flow-editor'}, diagram, form)],
    /** Moves the focus and the diagram's view to their initial places, once `content` is in the document. */
    reveal() {
      const {left, width} = selectedNode().getBoundingClientRect()
      const view = graph.element.getBoundingClientRect()
      graph.element.scrollLeft += left + width / 2 - (view.left + view.width / 2)
      heading.focus({preventScroll: true})
    },
  }
}
