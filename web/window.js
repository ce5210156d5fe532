/**
 * The agent's window for the pages of customers in a CRM. It opens once, and shows one customer after the other: browsers open a
 * window only while somebody presses something, but let whoever has opened it go elsewhere in it at any time.
 */
import {make} from './page.js'
import {t} from './text.js'

/** Browsers find the window again by it. After a refresh of this page, another one opens. */
const NAME = `quorumcall-${crypto.randomUUID()}`
/** Leaves room beside it for the agent's page. */
const WIDTH = 900

/**
 * Has opened the window, so that its pages know this empty frame as their opener. Chromium and Safari let them go elsewhere in
 * their opener only if that is a whole window, so there a CRM cannot replace this page by another one. Firefox does not let pages
 * of other sites do it either, but a CRM on the same site can: `crm.example.com` and `desk.example.com` are one site.
 *
 * No other way to open the window rules that out. Without an opener (`noopener`), it could not show the next customer. A
 * sandboxed frame would limit the CRM like itself, and pages with `Cross-Origin-Opener-Policy` would not be shown.
 * @type {HTMLIFrameElement | undefined}
 */
let frame
/** @type {Window | null | undefined} */
let opened
/** That of the contact whose customer it shows. @type {HTMLElement | undefined} */
let place

/** Whether it is there. It counts as closed, too, if the CRM keeps its windows to itself (`Cross-Origin-Opener-Policy`). */
const isOpen = () => Boolean(opened && !opened.closed)

/** Whether a contact may have it. The agent may still write about the customer of another one there. @param {HTMLElement} asks */
const isFree = asks => !isOpen() || place === asks || !place?.isConnected

/** Makes the frame. It has to be there before somebody presses something: a newer one may open no window then. */
export function prepareWindow() {
  frame ??= document.body.appendChild(make('iframe', {hidden: true}))
}

/** Opens it, or brings it to the front. @param {string} url */
function open(url) {
  prepareWindow()
  const size = `width=${WIDTH},height=${screen.availHeight},left=${screen.availWidth - WIDTH}`
  opened = frame?.contentWindow?.open(url, NAME, `popup,${size}`)
}

/** Opens it before there is a customer, while somebody presses something. */
export function openWindow() {
  if (isOpen()) return
  place = undefined
  open('')
  opened?.document.body.append(t('The next customer comes here.'))
}

/**
 * Shows a customer in the window, if it is there and free.
 * @param {HTMLElement} asks the place of the contact
 * @param {string} url
 */
export function show(asks, url) {
  if (!isOpen() || !isFree(asks)) return false
  place = asks
  opened?.location.replace(url)
  return true
}

/**
 * The same while somebody presses something: it also opens.
 * @param {HTMLElement} asks
 * @param {string} url
 */
export function bring(asks, url) {
  if (!isFree(asks)) return false
  place = asks
  open(url)
  return isOpen()
}
