// The launcher and the chat window.

import {button, h, icon, setText} from './dom.js'
import {offlineForm, TEXT_LENGTH_MAX} from './offline-form.js'
import {Survey} from './survey.js'
import {formatTime, t} from './texts.js'
import {Transcript} from './transcript.js'
import {visitorForm} from './visitor-form.js'

/** @import {Chat} from './chat.js' */
/** @import {Question} from './survey.js' */
/** @import {TextId} from './texts.js' */

/** @type {Record<string, TextId>} */
const ERRORS = {
  'too-many-requests': 'tooFast',
  'bad-email': 'badEmail',
  closed: 'busy',
  'bad-image': 'badImage',
  'image-rejected': 'imageRejected',
}
/** Screens on which the window is modal and covers the page. */
const smallScreen = matchMedia('(max-width: 520px), (max-height: 460px)')

/** @param {Chat} chat */
function statusText({link, status, messages, tab}) {
  if (link !== 'online') return t(link)
  if (status.stage === 'connected') return t('connected', status.agent || t('agent'))
  if (status.stage === 'waiting') return status.position ? t('position', status.position) : t('waiting')
  if (status.closed) return t('closed')
  if (tab.outbox.length) return t('connecting')
  return t(messages.length ? 'ended' : 'idle')
}

export class Panel {
  #status = h('p', {class: 'status', role: 'status'})
  #badge = h('span', {class: 'badge', 'aria-hidden': 'true'})
  #announcement = h('span', {class: 'spoken', role: 'status'})
  #transcript = new Transcript()
  #typist = h('span')
  #typing = h('p', {class: 'typing'}, h('i'), h('i'), h('i'), this.#typist)
  #notice = h('p', {class: 'notice', role: 'status'})
  #error = h('p', {class: 'error', role: 'alert'})
  #input = h('textarea', {
    rows: '1',
    maxlength: TEXT_LENGTH_MAX,
    'aria-label': t('message'),
    placeholder: t('placeholder'),
  })
  #send = button('send', t('send'), () => this.#onSend(), 'send')
  #composer = h('div', {class: 'composer'}, this.#input, this.#send)
  #launcher = button('launcher', t('open'), () => this.#setOpen(true), 'chat')
  #leave = button('chip', t('leave'), () => this.#showForm(true))
  #back = button('chip', t('back'), () => this.#showForm(false))
  #end = button('chip', t('end'), () => this.chat.end())
  #forget = button('chip', t('forget'), () => this.chat.forget())
  #picker = h('input', {type: 'file', accept: 'image/png,image/jpeg,image/gif,image/webp', hidden: ''})
  #attach = button('chip', t('attach'), () => this.#picker.click())
  #wantsForm = false
  /** The address in the offline message that the visitor has just sent. */
  #replyAddress = ''
  /** The view state that the browser discards when the widget leaves the document. */
  #view = {focused: /** @type {Element | null} */ (null), scrollFromEnd: 0}

  /**
   * @param {ShadowRoot} root
   * @param {Chat} chat
   * @param {{title?: string, greeting?: string, hasOfflineForm: boolean, hasVisitorForm: boolean, questions: Question[]}} options
   */
  constructor(root, chat, {title = t('title'), greeting = t('greeting'), hasOfflineForm, hasVisitorForm, questions}) {
    this.root = root
    this.chat = chat
    this.hasOfflineForm = hasOfflineForm
    this.form = offlineForm(chat, email => this.#showForm(false, email))
    this.visitorForm = hasVisitorForm ? visitorForm(chat) : undefined
    this.survey = new Survey(chat, questions)
    this.greeting = h('p', {class: 'bubble greeting'}, greeting)
    const content = [
      this.greeting,
      this.#transcript.element,
      this.#typing,
      this.survey.element,
      this.#notice,
      this.form.element,
      this.visitorForm?.element ?? '',
    ]
    this.body = h('div', {class: 'body', tabindex: '0', role: 'group', 'aria-label': title}, ...content)
    const header = h(
      'div',
      {class: 'header'},
      h('span', {class: 'avatar'}, icon('chat')),
      h('div', {}, h('h2', {}, title), this.#status),
      button('minimise', t('minimise'), () => this.#setOpen(false), 'down'),
    )
    const actions = h(
      'div',
      {class: 'actions'},
      this.#attach,
      this.#leave,
      this.#back,
      this.#end,
      this.#forget,
      this.#picker,
    )
    this.dialog = h('dialog', {'aria-label': title}, header, this.body, this.#error, actions, this.#composer)
    this.#launcher.append(this.#badge)
    root.append(this.#launcher, this.#announcement, this.dialog)
    this.#listen()
    // After a navigation, the window takes neither the focus nor the whole screen.
    chat.tab.isOpen &&= !smallScreen.matches
    this.dialog.open = chat.tab.isOpen
  }

  #listen() {
    this.#input.oninput = () => this.chat.setDraft(this.#input.value)
    this.#picker.onchange = () => {
      for (const file of this.#picker.files ?? []) this.chat.sendScreenshot(file)
      this.#picker.value = ''
    }
    this.dialog.oncancel = () => this.#setOpen(false)
    this.dialog.onkeydown = event => {
      // The page's shortcuts cannot see that a field in a shadow tree has the focus.
      event.stopPropagation()
      if (event.isComposing) return
      if (event.key === 'Escape') this.#setOpen(false)
      if (event.key === 'Enter' && !event.shiftKey && event.target === this.#input) {
        event.preventDefault()
        this.#onSend()
      }
    }
    // Removal fires `focusout` too, while the widget is still connected.
    for (const type of ['focusin', 'focusout', 'scroll'])
      this.root.addEventListener(type, () => setTimeout(() => this.#saveView()), {capture: true})
    smallScreen.onchange = () => this.dialog.open && this.#setOpen(true)
    // An on-screen keyboard shrinks only the visual viewport.
    for (const type of ['resize', 'scroll'])
      visualViewport?.addEventListener(type, () => this.dialog.open && this.render())
  }

  #saveView() {
    const {scrollHeight, scrollTop, clientHeight, isConnected} = this.body
    const scrollFromEnd = scrollHeight - scrollTop - clientHeight
    if (isConnected) this.#view = {focused: this.root.activeElement, scrollFromEnd}
  }

  /** Restores modality, focus and the scroll position after the widget has returned to the document. */
  restore() {
    const {body} = this
    const {focused, scrollFromEnd} = this.#view
    if (this.chat.tab.isOpen && smallScreen.matches) this.#setOpen(true)
    this.render()
    if (focused instanceof HTMLElement && document.activeElement === document.body) focused.focus()
    body.scrollTop = body.scrollHeight - body.clientHeight - scrollFromEnd
  }

  /** @param {boolean} isOpen */
  #setOpen(isOpen) {
    this.dialog.close()
    if (isOpen && smallScreen.matches) this.dialog.showModal()
    else if (isOpen) this.dialog.show()
    this.chat.setOpen(isOpen)
    this.#focus()
  }

  /** @type {(wantsForm: boolean, replyAddress?: string) => void} */
  #showForm(wantsForm, replyAddress = '') {
    this.#wantsForm = wantsForm
    this.#replyAddress = replyAddress
    this.chat.error = ''
    this.render()
    this.#focus()
  }

  #onSend() {
    this.#replyAddress = ''
    this.chat.sendDraft()
    this.#focus()
  }

  #focus() {
    const targets = [this.#launcher, this.#input, this.form.name, this.body]
    targets.find(target => target.offsetWidth)?.focus()
    this.body.scrollTop = this.body.scrollHeight
  }

  render() {
    const {body, chat, dialog} = this
    const {status, unread} = chat
    const focused = /** @type {HTMLElement | null} */ (this.root.activeElement)
    const isAtEnd = body.scrollHeight - body.scrollTop - body.clientHeight < 8
    dialog.style.setProperty('--height', `${visualViewport?.height}px`)
    dialog.style.setProperty('--top', `${visualViewport?.offsetTop}px`)
    this.#launcher.hidden = chat.tab.isOpen
    setText(this.#badge, unread ? String(unread) : '')
    setText(this.#announcement, unread && !chat.tab.isOpen ? t('unread', unread) : '')
    setText(this.#status, statusText(chat))
    setText(this.#typist, t('typing', status.agent || t('agent')))
    this.#typing.hidden = !status.typing || chat.link !== 'online'
    this.#transcript.render([...chat.messages, ...chat.tab.outbox])
    this.survey.render()
    this.#renderControls()
    this.#renderDraft()
    if (isAtEnd) body.scrollTop = body.scrollHeight
    if (focused && !focused.offsetWidth) this.#focus()
  }

  /** Shows the composer or the offline form, and the actions that the chat's stage allows. */
  #renderControls() {
    const {status, messages, tab, error} = this.chat
    const isIdle = status.stage === 'idle' && !tab.outbox.length
    const isClosed = isIdle && Boolean(status.closed)
    const canLeaveMessage = this.hasOfflineForm && status.stage !== 'connected'
    this.#wantsForm = canLeaveMessage && (this.#wantsForm || error === 'closed')
    const showsForm = this.#wantsForm || (canLeaveMessage && isClosed && !this.#replyAddress)
    const notices = isClosed && status.opens ? [t('opens', formatTime(status.opens))] : []
    if (status.unstaffed) notices.push(t('unstaffed'))
    if (showsForm && !isClosed && error === 'closed') notices.push(t('busy'))
    if (showsForm) notices.push(t('invitation'))
    else if (this.#replyAddress) notices.unshift(t('thanks', this.#replyAddress))
    else if (isClosed) notices.unshift(t('busy'), t('later'))
    setText(this.#notice, notices.join(' '))
    const isExplained = error === 'closed' && (showsForm || isClosed)
    setText(this.#error, error && !isExplained ? t(ERRORS[error] ?? 'failed') : '')
    this.form.render(showsForm)
    this.#composer.hidden = showsForm || isClosed
    this.greeting.hidden = this.#composer.hidden && !messages.length
    this.#leave.hidden = !canLeaveMessage || showsForm || !(isClosed || messages.at(-1)?.id)
    this.visitorForm?.render(isIdle && !this.#composer.hidden && !this.chat.context().identity)
    this.#attach.hidden = status.stage === 'idle' || showsForm
    this.#attach.disabled = this.chat.isUploading
    setText(this.#attach, t(this.chat.isUploading ? 'sending' : 'attach'))
    this.#back.hidden = !showsForm || isClosed
    this.#end.hidden = status.stage === 'idle' || showsForm
    // An unsent message would open a new chat.
    this.#end.disabled = tab.outbox.length > 0
    this.#forget.hidden = !isIdle || !messages.length
  }

  #renderDraft() {
    const {draft} = this.chat.tab
    if (this.#input.value !== draft) this.#input.value = draft
    this.#send.setAttribute('aria-disabled', String(!draft.trim()))
    this.#input.style.height = ''
    if (draft) this.#input.style.height = `${this.#input.scrollHeight}px`
  }
}
