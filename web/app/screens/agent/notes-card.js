/** An interaction's notes, disposition and completion. */
import {button} from '../../components/widgets.js'
import {h, icon, patch} from '../../core/dom.js'
import {nameOf, t} from '../../core/i18n.js'
import {keyHint} from '../../core/shortcuts.js'
import {isCall, withDigits} from './model.js'
import {bind} from './shortcuts.js'

/** While the agent types, something is always unsaved. Only a longer delay is worth a warning. */
const UNSAVED_WARNING_MS = 5_000

export class NotesCard {
  #unsavedSince = Infinity

  /** @param {import('./workspace.js').Workspace} workspace @param {import('./interaction.js').Interaction} interaction */
  constructor(workspace, interaction) {
    this.workspace = workspace
    this.interaction = interaction
    /** The notes that the session reported last. */
    this.received = interaction.contact.notes
    const attributes = {
      class: 'input notes',
      'aria-label': t('agent-notes'),
      placeholder: t('agent-notes-placeholder'),
      dir: 'auto',
    }
    this.field = /** @type {HTMLTextAreaElement} */ (h('textarea', {...attributes, 'data-typed': '', ...bind('W')}))
    this.field.oninput = () => interaction.writeNotes(this.field.value)
    this.field.onclick = () => this.field.focus()
    this.field.onblur = workspace.invalidate
    this.status = h('small', {class: 'row push'})
    this.dispositions = h('div')
    this.foot = h('div', {class: 'card__foot'})
    this.element = h(
      'div',
      {class: 'card notes-card'},
      h('div', {class: 'card__head'}, h('h3', null, t('agent-notes-and-disposition')), keyHint('Alt+W'), this.status),
      h('div', {class: 'card__body'}, this.field, this.dispositions),
      this.foot,
    )
  }

  render() {
    const {contact, notes} = this.interaction
    // Another tab or a colleague has changed the notes.
    if (contact.notes !== this.received && document.activeElement !== this.field) {
      this.received = contact.notes
      notes.hear(contact.notes)
    }
    if (this.field.value !== notes.text) this.field.value = notes.text
    patch(this.status, ...this.#saveStatus())
    patch(this.dispositions, this.#dispositionChoices())
    patch(this.foot, ...this.#actions())
  }

  #saveStatus() {
    const {notes, areNotesTruncated} = this.interaction
    if (notes.isSent) this.#unsavedSince = Infinity
    else if (this.#unsavedSince === Infinity) {
      this.#unsavedSince = performance.now()
      setTimeout(this.workspace.invalidate, UNSAVED_WARNING_MS + 50)
    }
    const isLate = performance.now() - this.#unsavedSince > UNSAVED_WARNING_MS
    const warning = areNotesTruncated ? t('agent-notes-truncated') : isLate ? t('agent-notes-unsaved') : ''
    const isSaved = notes.isSent && notes.text !== '' && !warning
    return [
      h('span', {key: 'warning', class: 'toned is-warn', role: 'status'}, warning),
      isSaved && icon('check', 'icon--sm'),
      isSaved ? t('agent-notes-saved') : !warning && !notes.isSent && t('agent-notes-saving'),
    ]
  }

  #dispositionChoices() {
    const {workspace, interaction} = this
    const codes = workspace.choices.dispositions.filter(
      ({queues}) => !queues?.length || queues.includes(interaction.contact.queue),
    )
    const chosen = interaction.saved.disposition
    const choices = withDigits(codes).map(code => {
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
    return (
      choices.length > 0 &&
      h(
        'fieldset',
        null,
        h('legend', {class: 'label'}, t('agent-disposition')),
        h('div', {class: 'choices choices--3'}, ...choices),
      )
    )
  }

  #actions() {
    const {workspace, interaction} = this
    const {contact, key, isLive, saved} = interaction
    const isWrapUp = contact.state === 'wrap-up'
    const schedule = async () => (await import('./dialogs/callback.js')).scheduleCallback(interaction)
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
    const onchange = (/** @type {Event} */ {target}) => {
      const {checked} = /** @type {HTMLInputElement} */ (target)
      workspace.perform(`resolved ${key} ${checked}`, () => interaction.setResolved(checked))
    }
    const isSaving = workspace.isBusy(`resolved ${key} ${saved.isSolved}`)
    return [
      isCall(contact) && !contact.consult_of && interaction.acceptsCallbacks && callback,
      h(
        'label',
        {key: 'resolved', class: 'row resolved push'},
        h('input', {
          type: 'checkbox',
          checked: saved.isSolved === true,
          onchange,
          'aria-busy': isSaving ? 'true' : null,
          ...bind('S'),
        }),
        t('agent-resolved'),
        keyHint('Alt+S'),
      ),
      complete,
    ]
  }
}
