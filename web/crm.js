/**
 * The customer's page in the company's own CRM. As the queue says, it is in a frame or in the agent's window as soon as the
 * contact is offered, or behind a link alone.
 */
import {make} from './page.js'
import {t} from './text.js'
import {bring, openWindow, show} from './window.js'

/** @typedef {{url: string, framed: boolean, by_hand: boolean}} Page `by_hand`: it opens by the link alone */

/**
 * What a framed page may do: work as in a tab of its own. It is on another server, so it cannot reach this page, and it may
 * neither replace it nor stop it with a question.
 */
const MAY = 'allow-scripts allow-same-origin allow-forms allow-popups allow-popups-to-escape-sandbox allow-downloads'

/** Servers that were configured after this page was loaded: the browser shows none of their pages here. @type {Set<string>} */
const refused = new Set()

document.addEventListener('securitypolicyviolation', ({effectiveDirective, blockedURI}) => {
  if (effectiveDirective === 'frame-src') refused.add(new URL(blockedURI).origin)
})

/** Whether the agent opens pages by the link alone: `yes` or `no`. Otherwise it is as the queue says. */
const BY_HAND = 'quorumcall.cards-by-hand'

/** A framed page that takes the keyboard by itself does so while it is loaded. */
const LOADS_FOR = 3_000

/** What had the keyboard last, apart from framed pages. @type {HTMLElement | undefined} */
let last
document.addEventListener('focusin', ({target}) => {
  if (target instanceof HTMLElement && !(target instanceof HTMLIFrameElement)) last = target
})

// During an offer, and while it is loaded, a framed page does not keep the keyboard: Enter answers, and notes go on.
addEventListener('blur', () => {
  setTimeout(() => {
    const frame = document.activeElement
    if (!(frame instanceof HTMLIFrameElement)) return
    if (!frame.inert && Date.now() > Number(frame.dataset.since) + LOADS_FOR) return
    focus()
    const accept = /** @type {HTMLElement | null} */ (frame.parentElement?.querySelector('[data-do=accept]') ?? null)
    const back = last?.isConnected && last.checkVisibility() ? last : accept
    back?.focus()
    // Keys work without any element, too.
    if (document.activeElement === frame) frame.blur()
  })
})

/** The link, and whether it opens by itself. @param {HTMLElement} place that of the contact */
function find(place) {
  const row = /** @type {HTMLElement} */ (place.querySelector('.crm'))
  const [link, choice] = /** @type {[HTMLAnchorElement, HTMLElement]} */ (/** @type {unknown} */ (row.children))
  return {row, link, choice, box: /** @type {HTMLInputElement} */ (choice.firstElementChild)}
}

/** Opens the window in which customers will be shown, while somebody presses something. */
export const expectCustomers = () => localStorage.getItem(BY_HAND) === 'yes' || openWindow()

/**
 * Opens the customer's page while the agent answers, if it has not opened before: the window was closed, or another contact has
 * it. Then the page gets a tab of its own.
 * @param {HTMLElement} place that of the contact
 */
export function openCustomer(place) {
  const {row, link, choice, box} = find(place)
  if (row.hidden || choice.hidden || !box.checked || place.dataset.isShown) return
  place.dataset.isShown = 'yes'
  if (!bring(place, link.href)) link.click()
}

/**
 * @param {HTMLElement} place that of the contact
 * @param {Page | null | undefined} page
 * @param {boolean} isOffered then keys are for the offer, whatever the CRM does
 */
export function showCustomer(place, page, isOffered) {
  const {row, link, choice, box} = find(place)
  row.hidden = !page
  if (!page) return
  if (link.getAttribute('href') !== page.url) link.href = page.url
  link.onclick = event => {
    // With these keys, people ask for a tab.
    if (event.ctrlKey || event.metaKey || event.shiftKey || !bring(place, page.url)) return
    place.dataset.isShown = 'yes'
    event.preventDefault()
  }
  const isFramed = page.framed && !refused.has(new URL(page.url).origin)
  const wish = localStorage.getItem(BY_HAND)
  choice.hidden = isFramed
  box.checked = wish ? wish === 'no' : !page.by_hand
  box.onchange = () => localStorage.setItem(BY_HAND, box.checked ? 'no' : 'yes')
  let frame = place.querySelector('iframe')
  if (!isFramed) {
    frame?.remove()
    if (box.checked && !place.dataset.isShown && show(place, page.url)) place.dataset.isShown = 'yes'
    return
  }
  if (!frame) {
    frame = make('iframe', {sandbox: MAY, allow: '', referrerPolicy: 'no-referrer', src: page.url})
    frame.dataset.since = String(Date.now())
    place.append(frame)
  }
  frame.title = t('Customer’s card')
  frame.inert = isOffered
}
