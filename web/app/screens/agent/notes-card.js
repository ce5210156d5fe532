/** An interaction's notes, and whether they are saved. */
import {h, icon, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {keyHint} from '../../core/shortcuts.js'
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
    this.element = h(
      'div',
      {class: 'card notes-card'},
      h('div', {class: 'card__head'}, h('h3', null, t('agent-notes')), keyHint('Alt+W'), this.status),
      h('div', {class: 'card__body'}, this.field),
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
}
