/** An interaction's outcome: its disposition, a callback, and completion. */
import {button} from '../../components/widgets.js'
import {h} from '../../core/dom.js'
import {nameOf, t} from '../../core/i18n.js'
import {keyHint} from '../../core/shortcuts.js'
import {lazy} from './lazy.js'
import {dispositionsFor, isCall} from './model.js'
import {bind} from './shortcuts.js'

/**
 * @typedef {import('./workspace.js').Workspace} Workspace
 * @typedef {import('./interaction.js').Interaction} Interaction
 */

/** @param {Workspace} workspace @param {Interaction} interaction */
function codeChoices(workspace, interaction) {
  const chosen = interaction.saved.disposition
  return dispositionsFor(workspace.choices.dispositions, interaction.contact.queue, chosen).map(code => {
    const {onclick: onchange, ...busy} = workspace.trigger(`disposition ${interaction.key} ${code.id}`, () =>
      interaction.setDisposition(code.id),
    )
    const attributes = {type: 'radio', name: interaction.key, checked: code.id === chosen, onchange, ...busy}
    return h(
      'label',
      {key: code.id, class: 'choice'},
      h('input', {...attributes, ...(code.digit ? bind(code.digit) : {})}),
      h('bdi', null, nameOf(code)),
      code.digit && keyHint(`Alt+${code.digit}`),
    )
  })
}

/** @param {Workspace} workspace @param {Interaction} interaction */
function resolvedCheckbox(workspace, interaction) {
  const {key, saved} = interaction
  const onchange = (/** @type {Event} */ {target}) => {
    const {checked} = /** @type {HTMLInputElement} */ (target)
    workspace.perform(`resolved ${key} ${checked}`, () => interaction.setResolved(checked))
  }
  const isImplied = workspace.choices.dispositions.some(({id, resolves}) => resolves && id === saved.disposition)
  const isSaving = workspace.isBusy(`resolved ${key} ${saved.isSolved}`)
  return h(
    'label',
    {class: 'row resolved push'},
    h('input', {
      type: 'checkbox',
      checked: isImplied || saved.isSolved === true,
      disabled: isImplied,
      onchange,
      'aria-busy': isSaving ? 'true' : null,
      ...bind('S'),
    }),
    t('agent-resolved'),
    keyHint('Alt+S'),
  )
}

/** @param {Workspace} workspace @param {Interaction} interaction */
function actions(workspace, interaction) {
  const {contact, key, isLive} = interaction
  const isWrapUp = contact.state === 'wrap-up'
  const schedule = async () => (await lazy.callback()).scheduleCallback(interaction)
  const callback = button(t('agent-schedule-callback'), {
    key: 'callback',
    icon: 'callback',
    disabled: !isLive,
    ...bind('B'),
    ...workspace.trigger(`callback ${key}`, schedule),
  })
  const complete = button(t('agent-complete'), {
    key: 'complete',
    kind: isWrapUp ? 'primary' : undefined,
    disabled: !isWrapUp,
    ...bind('F'),
    ...workspace.trigger(`complete ${key}`, () => interaction.complete()),
  })
  callback.append(keyHint('Alt+B'))
  if (isWrapUp) complete.append(keyHint('Alt+F'))
  return [
    isCall(contact) && !contact.consult_of && interaction.acceptsCallbacks && callback,
    h('small', {key: 'hint', class: 'push hide-sm'}, !isWrapUp && t('agent-complete-hint')),
    complete,
  ]
}

/** Builds the card's children. @param {Workspace} workspace @param {Interaction} interaction */
export function dispositionCard(workspace, interaction) {
  const title = t('agent-disposition')
  const choices = codeChoices(workspace, interaction)
  const group = h('div', {class: 'choices choices--3', role: 'radiogroup', 'aria-label': title}, choices)
  return [
    h('div', {key: 'head', class: 'card__head'}, h('h3', null, title), resolvedCheckbox(workspace, interaction)),
    choices.length > 0 && h('div', {key: 'codes', class: 'card__body'}, group),
    h('div', {key: 'foot', class: 'card__foot'}, actions(workspace, interaction)),
  ]
}
