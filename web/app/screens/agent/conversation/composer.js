/** The reply box. Its content is the conversation's draft. */

import {toast} from '../../../components/toast.js'
import {formatSize} from '../../../components/transcript-original.js'
import {button} from '../../../components/widgets.js'
import {describeError} from '../../../core/api.js'
import {h, icon, patch} from '../../../core/dom.js'
import {isolate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {keyHint} from '../../../core/shortcuts.js'
import {upload} from '../../../core/transfer.js'
import {bind} from '../shortcuts.js'
import {CannedReplies} from './canned-replies.js'
import {envelopeDefect} from './envelope.js'
import {EnvelopeFields} from './envelope-fields.js'
import {mailActions} from './mail-actions.js'
import {hasContent, withAttachment, withFailedMessage} from './modes.js'

const TEXT_BYTES_MAX = 16_384
const FILE_BYTES_MAX = 10_000_000
const FILES_MAX = 10

export class Composer {
  #bar = h('div')
  #picker = h('input', {type: 'file', multiple: true, hidden: true})
  /** @type {Set<File>} */
  #uploading = new Set()
  /** Files are uploaded one at a time, because gateways limit each user's transfers. */
  #lastUpload = Promise.resolve()

  /** @param {import('./state.js').ConversationState} state @param {() => void} onSend */
  constructor(state, onSend) {
    const {channel} = state.interaction.contact
    this.state = state
    this.onSend = onSend
    this.isMail = channel === 'email'
    this.takesFiles = channel !== 'chat'
    this.field = h('textarea', {
      rows: this.isMail ? 4 : 1,
      dir: 'auto',
      'aria-label': t('agent-reply'),
      'aria-autocomplete': 'list',
      placeholder: t('conversation-placeholder'),
      ...bind('A'),
      onclick: () => this.field.focus(),
      oninput: () => this.#onInput(),
      onkeydown: (/** @type {KeyboardEvent} */ event) => this.#onKeyDown(event),
    })
    this.canned = new CannedReplies(this.field, state.interaction)
    this.#picker.onchange = () => {
      for (const file of this.#picker.files ?? []) this.#attach(file)
      this.#picker.value = ''
      this.field.focus()
    }
    this.head = new EnvelopeFields(state, this.field)
    this.element = h(
      'div',
      {class: 'composer'},
      this.head.element,
      this.canned.element,
      this.field,
      this.#bar,
      this.#picker,
    )
  }

  /** Whether the visible box has a text or files. */
  get #hasContent() {
    return hasContent(this.state.draft.read()) || this.#visibleUploads.length > 0
  }

  /** Whether the agent has written or attached anything, in any mode. */
  get hasDraft() {
    const content = this.state.draft.read()
    return hasContent(content) || hasContent(content.hidden) || this.#uploading.size > 0
  }

  get #visibleUploads() {
    return this.state.mode === 'note' ? [] : [...this.#uploading]
  }

  /** Why the draft cannot be sent, if there is a reason. */
  get #defect() {
    const {envelope, mode, hasThread} = this.state
    if (new TextEncoder().encode(this.field.value.trim()).length > TEXT_BYTES_MAX) return t('conversation-too-long')
    const defect = mode !== 'note' && envelope && hasThread && this.#hasContent && envelopeDefect(envelope)
    return defect && t(`conversation-envelope-${defect}`)
  }

  get #canSend() {
    const {envelope, hasThread} = this.state
    return this.#hasContent && !this.#defect && !this.#visibleUploads.length && (hasThread || !envelope)
  }

  /** Returns a failed message to the reply box. Its files must be attached again. @param {import('../../../components/transcript.js').Message} failed */
  edit(failed) {
    const content = withFailedMessage(this.state.draft.read(), failed)
    if (!content) return toast(t('conversation-finish-draft'), {tone: 'warn'})
    this.state.edit(content)
    this.state.outbox.remove([failed])
    if (failed.attachments.length) toast(t('conversation-attach-again'), {tone: 'warn'})
    this.field.focus()
  }

  /** Builds the buttons below a mail. @param {import('../../../components/transcript.js').Message} message */
  actionsOf(message) {
    return mailActions(this, message)
  }

  render() {
    const {field} = this
    const {text, attachments} = this.state.draft.read()
    if (field.value !== text) field.value = text
    const isNote = this.state.mode === 'note'
    this.head.render()
    this.element.classList.toggle('composer--note', isNote)
    field.placeholder = t(isNote ? 'conversation-note-placeholder' : 'conversation-placeholder')
    field.ariaLabel = t(isNote ? 'conversation-mode-note' : 'agent-reply')
    field.ariaInvalid = String(Boolean(this.#defect))
    const files = [
      ...attachments.map((file, index) =>
        this.#fileChip(file, () => this.state.edit({attachments: attachments.toSpliced(index, 1)})),
      ),
      ...this.#visibleUploads.map(file => this.#fileChip(file, () => this.#endUpload(file))),
    ]
    const recipient = this.state.transcript.find(({author, reply_to}) => author === 'customer' && reply_to)?.reply_to
    const tool = {kind: 'ghost', iconOnly: true}
    patch(
      this.#bar,
      files.length > 0 && h('ul', {class: 'row row--wrap composer__files'}, files),
      h('p', {class: 'field__error composer__error', role: 'alert'}, this.#defect),
      h(
        'div',
        {class: 'composer__bar'},
        button(t('conversation-canned'), {...tool, icon: 'bolt', onclick: () => this.canned.open()}),
        this.takesFiles &&
          !isNote &&
          button(t('conversation-attach'), {...tool, icon: 'attach', onclick: () => this.#picker.click()}),
        h(
          'small',
          {class: 'truncate grow'},
          !this.state.envelope &&
            this.isMail &&
            recipient &&
            t('conversation-recipient', {address: isolate(recipient)}),
        ),
        button(
          [t(isNote ? 'conversation-add-note' : 'conversation-send'), keyHint(this.isMail ? 'Ctrl+Enter' : 'Enter')],
          {
            kind: 'primary',
            disabled: !this.#canSend,
            onclick: () => this.#send(),
          },
        ),
      ),
    )
  }

  /** @param {{name: string, size: number}} file @param {() => void} remove */
  #fileChip(file, remove) {
    const onclick = () => {
      remove()
      this.field.focus()
    }
    return h(
      'li',
      {class: 'row'},
      icon('file'),
      h('bdi', {class: 'truncate'}, file.name),
      h('small', null, file instanceof File ? t('conversation-uploading') : formatSize(file.size)),
      button(t('conversation-remove-file', {name: file.name}), {
        icon: 'close',
        kind: 'ghost',
        small: true,
        iconOnly: true,
        onclick,
      }),
    )
  }

  #onInput() {
    this.state.edit({text: this.field.value})
    if (this.field.value) this.state.reportTyping()
  }

  /** @param {KeyboardEvent} event */
  #onKeyDown(event) {
    if (event.isComposing || event.altKey) return
    if (this.canned.onKeyDown(event)) return event.preventDefault()
    if (event.key !== 'Enter' || event.shiftKey || (this.isMail && !event.ctrlKey && !event.metaKey)) return
    event.preventDefault()
    this.#send()
  }

  #send() {
    if (!this.#canSend) return
    this.state.submit()
    this.field.focus()
    this.onSend()
  }

  /** @param {File} file */
  async #attach(file) {
    const {draft, path, interaction, workspace} = this.state
    const reject = (/** @type {string} */ detail) =>
      toast(t('conversation-attach-failed', {name: isolate(file.name)}), {tone: 'bad', detail})
    if (file.size > FILE_BYTES_MAX || draft.read().attachments.length + this.#uploading.size >= FILES_MAX)
      return reject(t('conversation-attach-limit', {count: FILES_MAX, size: formatSize(FILE_BYTES_MAX)}))
    this.#uploading.add(file)
    workspace.invalidate()
    try {
      const request = this.#lastUpload.then(() => upload(`${path}/attachments`, file))
      this.#lastUpload = request.catch(() => {})
      const {asset} = await request
      const attachment = {asset, name: file.name, size: file.size, media_type: file.type || undefined}
      if (this.#uploading.has(file) && interaction.isActive) this.state.edit(withAttachment(draft.read(), attachment))
    } catch (error) {
      reject(describeError(error))
    }
    this.#endUpload(file)
  }

  /** @param {File} file */
  #endUpload(file) {
    this.#uploading.delete(file)
    this.state.workspace.invalidate()
  }
}
