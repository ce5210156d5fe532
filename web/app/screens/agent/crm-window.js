/**
 * The window that shows one customer's CRM page after another. Browsers open a window only in response to a click or
 * a key, but its opener may navigate it at any time.
 */
import {t} from '../../core/i18n.js'

/** @typedef {{isActive: boolean}} Owner An interaction, which keeps the window while it is active. */

const NAME = `quorumcall-${crypto.randomUUID()}`
const WIDTH = 900
/** Stores `yes` or `no`, which overrides the queue's setting. */
const MANUAL_KEY = 'quorumcall.cards-by-hand'

/**
 * An empty frame that opens the window, so that a CRM page cannot replace the workspace through `opener`. With
 * `noopener`, the workspace could not navigate the window, and a sandbox would restrict the CRM.
 * @type {HTMLIFrameElement | undefined}
 */
let opener
/** @type {Window | null | undefined} */
let popup
/** @type {Owner | undefined} */
let owner

/** A CRM that sends `Cross-Origin-Opener-Policy` makes the window appear closed. */
const isOpen = () => Boolean(popup && !popup.closed)

/** @param {Owner} candidate */
const isFreeFor = candidate => !isOpen() || owner === candidate || !owner?.isActive

/** Creates the opener. A frame that is created after the click may not open a window. */
export function prepareWindow() {
  opener ??= document.body.appendChild(Object.assign(document.createElement('iframe'), {hidden: true}))
}

/** @param {string} url */
function open(url) {
  prepareWindow()
  const size = `width=${WIDTH},height=${screen.availHeight},left=${screen.availWidth - WIDTH}`
  popup = opener?.contentWindow?.open(url, NAME, `popup,${size}`)
}

/** @param {{by_hand: boolean}} page */
export function isAutomatic({by_hand}) {
  const preference = localStorage.getItem(MANUAL_KEY)
  return preference ? preference === 'no' : !by_hand
}

/** @param {boolean} automatic */
export const setAutomatic = automatic => localStorage.setItem(MANUAL_KEY, automatic ? 'no' : 'yes')

/** Opens the window ahead of the first offer. Needs a click or a key. */
export function openEmptyWindow() {
  if (isOpen() || !isAutomatic({by_hand: false})) return
  owner = undefined
  open('')
  popup?.document.body.append(t('agent-crm-placeholder'))
}

/** Shows `url` if the window is open and free, and returns whether it did. @param {Owner} candidate @param {string} url */
export function showInWindow(candidate, url) {
  if (!isOpen() || !isFreeFor(candidate)) return false
  owner = candidate
  popup?.location.replace(url)
  return true
}

/** Like `showInWindow`, but also opens or raises the window. Needs a click or a key. @param {Owner} candidate @param {string} url */
export function openInWindow(candidate, url) {
  if (!isFreeFor(candidate)) return false
  owner = candidate
  open(url)
  return isOpen()
}
