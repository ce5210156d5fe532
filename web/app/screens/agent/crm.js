/** An interaction's CRM screen pop: in a frame, in the shared window, or behind a link, as its queue specifies. */
import {h} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {isAutomatic, openInWindow, showInWindow} from './crm-window.js'

/** A framed page works as in its own tab, but can neither navigate the workspace nor block it with a prompt. */
const SANDBOX =
  'allow-scripts allow-same-origin allow-forms allow-popups allow-popups-to-escape-sandbox allow-downloads'
/** A framed page that takes the focus within this time does so by script, while loading. */
const LOADING_MS = 3_000

/** Origins that were configured after the page loaded, and that its security policy therefore blocks. @type {Set<string>} */
const blockedOrigins = new Set()

export class CrmPop {
  /** @type {import('./model.js').CrmPage | null} */
  page = null
  /** @type {HTMLIFrameElement | undefined} */
  frame
  #isShown = false

  /** @param {import('./crm-window.js').Owner} owner */
  constructor(owner) {
    this.owner = owner
  }

  get isFramed() {
    return Boolean(this.page?.framed && !blockedOrigins.has(new URL(this.page.url).origin))
  }

  /** Shows the page where that needs no click. @param {HTMLElement} parent receives the frame @param {boolean} isOffered */
  update(parent, isOffered) {
    const {page} = this
    if (!page) return
    if (!this.isFramed) {
      this.frame?.remove()
      if (isAutomatic(page) && !this.#isShown) this.#isShown = showInWindow(this.owner, page.url)
      return
    }
    if (!this.frame) {
      const attributes = {class: 'card crm-frame', title: t('agent-crm-page'), sandbox: SANDBOX, allow: ''}
      const frame = h('iframe', {
        ...attributes,
        referrerpolicy: 'no-referrer',
        'data-created': Date.now(),
        src: page.url,
      })
      this.frame = parent.appendChild(/** @type {HTMLIFrameElement} */ (frame))
    }
    this.frame.inert = isOffered
  }

  /** Opens the page in the shared window, or in a tab if another interaction has the window. Needs a click or a key. */
  open() {
    if (!this.page) return
    this.#isShown = true
    if (!openInWindow(this.owner, this.page.url)) window.open(this.page.url, '_blank', 'noopener,noreferrer')
  }

  /** Opens an automatic page that the offer could not show. */
  onAnswer() {
    if (this.page && !this.isFramed && isAutomatic(this.page) && !this.#isShown) this.open()
  }
}

/**
 * Takes the focus back from a framed page during an offer and while the page loads, so that Enter answers and notes
 * are not typed into the CRM.
 * @param {() => void} onBlocked called when the security policy blocks a frame
 * @param {AbortSignal} signal
 */
export function guardFrames(onBlocked, signal) {
  /** @type {HTMLElement | undefined} */
  let lastFocused
  const onFocus = (/** @type {Event} */ {target}) => {
    if (target instanceof HTMLElement && !(target instanceof HTMLIFrameElement)) lastFocused = target
  }
  const restoreFocus = () => {
    const frame = document.activeElement
    if (!(frame instanceof HTMLIFrameElement && frame.matches('.crm-frame'))) return
    if (!frame.inert && Date.now() > Number(frame.dataset.created) + LOADING_MS) return
    window.focus()
    if (lastFocused?.checkVisibility()) lastFocused.focus()
    if (document.activeElement === frame) frame.blur()
  }
  const onViolation = (/** @type {SecurityPolicyViolationEvent} */ {effectiveDirective, blockedURI}) => {
    if (effectiveDirective !== 'frame-src') return
    blockedOrigins.add(new URL(blockedURI).origin)
    onBlocked()
  }
  document.addEventListener('focusin', onFocus, {signal})
  document.addEventListener('securitypolicyviolation', onViolation, {signal})
  addEventListener('blur', () => setTimeout(restoreFocus), {signal})
}
