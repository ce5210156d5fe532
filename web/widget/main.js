// The widget's entry point. The chat server joins these modules into one classic script that calls `start`, so
// top-level names must be unique across the modules, and each import must fit on one line.

import {keepAttached} from './attachment.js'
import {Chat} from './chat.js'
import {chime} from './chime.js'
import {Gateways} from './gateways.js'
import {Panel} from './panel.js'
import {language} from './texts.js'

/** @import {Question} from './survey.js' */

/** The property of `window` that holds the latest script element's data attributes, once the widget has started. */
const SCRIPT_DATA = Symbol.for('quorumcall.chat')
/** The event by which a later run of the script reports that `data-identity` may have changed. */
const SCRIPT_RUN = 'quorumcall-chat-script'
const page = /** @type {{[SCRIPT_DATA]?: DOMStringMap}} */ (window)

/**
 * Returns white if it has a WCAG contrast of 4.5 on `color` (#rrggbb). Otherwise black does.
 * @param {string} color
 */
function textColorOn(color) {
  const [r, g, b] = [1, 3, 5]
    .map(at => Number.parseInt(color.slice(at, at + 2), 16) / 255)
    .map(value => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4))
  return 1.05 / (0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05) >= 4.5 ? '#fff' : '#000'
}

/** @param {{inbox: string, path: string, others: string[], hasOfflineForm: boolean, hasVisitorForm: boolean, questions: Question[], styles: string}} server */
export async function start({inbox, path, others, hasOfflineForm, hasVisitorForm, questions, styles}) {
  const {src, dataset} = /** @type {HTMLScriptElement} */ (document.currentScript)
  if (document.readyState === 'loading') await new Promise(done => addEventListener('DOMContentLoaded', done))
  // A page may load the script from several gateways, in case one is down, and again with each soft navigation.
  // Release 0.1.5 marks its instance only by the element.
  const isStarted = page[SCRIPT_DATA] || document.querySelector('quorumcall-chat')?.shadowRoot
  page[SCRIPT_DATA] = dataset
  if (isStarted) return void dispatchEvent(new Event(SCRIPT_RUN))

  const {title, greeting, color = '', theme = 'auto', position = 'right'} = dataset
  const host = document.createElement('quorumcall-chat')
  host.lang = language
  Object.assign(host.dataset, {theme, position})
  if (/^#[\da-f]{6}$/i.test(color)) {
    host.style.setProperty('--qc-accent', color)
    host.style.setProperty('--qc-on-accent', textColorOn(color))
  }
  const root = host.attachShadow({mode: 'open'})
  // Unlike a style element, a constructed style sheet needs no exception in the page's content security policy.
  const sheet = new CSSStyleSheet()
  sheet.replaceSync(styles)
  root.adoptedStyleSheets = [sheet]

  // The query and the fragment may contain secrets.
  const context = () => ({
    language,
    name: page[SCRIPT_DATA]?.name,
    identity: page[SCRIPT_DATA]?.identity,
    path: location.pathname,
  })
  const chat = new Chat(new Gateways([new URL(src).origin, ...others], path), `quorumcall.chat.${inbox}`, context)
  const panel = new Panel(root, chat, {title, greeting, hasOfflineForm, hasVisitorForm, questions})
  keepAttached(host, () => {
    // A detour through another document drops constructed style sheets.
    root.adoptedStyleSheets = [sheet]
    panel.restore()
  })
  chat.onChange = () => panel.render()
  if (dataset.sound !== 'off') chat.onUnseenReply = chime
  addEventListener(SCRIPT_RUN, () => chat.checkUser())
  chat.checkUser()
  chat.resume()
}
