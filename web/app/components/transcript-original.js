/** A message's original and attachments, which the gateway fetches from the mailbox or messenger. */
import {gateways} from '../../link.js'
import {h, icon, patch} from '../core/dom.js'
import {formatDateTime, formatNumber, joinParts} from '../core/format.js'
import {t} from '../core/i18n.js'
import {download} from '../core/transfer.js'
import {openDialog} from './dialog.js'
import {toastError} from './toast.js'
import {errorState, loadingState, segmented} from './widgets.js'

/** @typedef {import('./transcript.js').Message} Message */

/** No scripts, no forms and no access to the session. Links open in a new tab. */
const SANDBOX = 'allow-popups allow-popups-to-escape-sandbox'
const DOWNLOAD_URL_LIFETIME_MS = 60_000

/** @param {Message} message @param {'text' | 'html' | number} part */
const pathOf = ({contact, seq}, part) =>
  `/v1/contacts/${encodeURIComponent(contact)}/original?message=${seq}&part=${part}`

/** @param {number} bytes */
export const formatSize = bytes =>
  bytes < 1e6
    ? t('transcript-kilobytes', {size: Math.ceil(bytes / 1e3)})
    : t('transcript-megabytes', {size: formatNumber(bytes / 1e6, 1)})

/** @param {Blob} file @param {string} name */
function saveFile(file, name) {
  const href = URL.createObjectURL(file)
  h('a', {href, download: name}).click()
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_URL_LIFETIME_MS)
}

/** Shows a visitor's screenshot. A canvas needs no URL for the untrusted file. @param {ImageBitmap} image @param {Blob} file @param {string} name */
function showImage(image, file, name) {
  const canvas = h('canvas', {
    class: 'screenshot',
    role: 'img',
    'aria-label': name,
    width: image.width,
    height: image.height,
  })
  canvas.getContext('bitmaprenderer')?.transferFromImageBitmap(image)
  openDialog({title: name, body: canvas, submitLabel: t('transcript-download'), onSubmit: () => saveFile(file, name)})
}

/** @param {Message} message @param {number} index @param {HTMLElement} control */
async function saveAttachment(message, index, control) {
  if (control.ariaBusy) return
  control.ariaBusy = 'true'
  try {
    // A blob has this page's origin, so it must never have a type that browsers render.
    const file = new Blob([await download(pathOf(message, index))], {type: 'application/octet-stream'})
    const {name} = message.attachments[index]
    const image = message.channel === 'chat' && (await createImageBitmap(file).catch(() => null))
    if (image) showImage(image, file, name)
    else saveFile(file, name)
  } catch (error) {
    toastError(error)
  }
  control.ariaBusy = null
}

/** Builds a message's attachments. Those of a reply can be downloaded once it is stored. @param {Message} message */
export const attachmentsOf = message =>
  message.attachments.map(({name, size}, index) => {
    const content = [
      h('span', {class: 'glyph is-accent'}, icon('file')),
      h(
        'span',
        {class: 'lines grow'},
        h('b', null, h('bdi', null, name)),
        size > 0 && h('small', null, formatSize(size)),
      ),
    ]
    const isStored = message.has_original || (message.author === 'agent' && message.seq > 0)
    if (!isStored) return h('div', {class: 'attachment'}, content)
    const onclick = (/** @type {Event} */ {currentTarget}) =>
      saveAttachment(message, index, /** @type {HTMLElement} */ (currentTarget))
    return h(
      'button',
      {type: 'button', class: 'attachment', title: t('transcript-download'), onclick},
      content,
      icon('download'),
    )
  })

/** Shows a whole mail in a dialog. @param {Message} message */
export function openOriginal(message) {
  const body = h('div', {class: 'stack original-view'})
  const formats = [
    {value: 'html', label: t('transcript-formatted')},
    {value: 'text', label: t('transcript-plain')},
  ]
  /** @param {string} text @param {string} format @returns {void} */
  const show = (text, format) =>
    patch(
      body,
      message.has_html && segmented(t('transcript-format'), formats, format, chosen => show(text, chosen)),
      format === 'html'
        ? h('iframe', {
            class: 'original',
            title: t('transcript-original'),
            sandbox: SANDBOX,
            referrerpolicy: 'no-referrer',
            src: gateways()[0] + pathOf(message, 'html'),
          })
        : h('p', {class: 'original original--text', tabindex: 0}, text),
    )
  // The text comes first, because a frame cannot report why it failed to load.
  async function load() {
    patch(body, loadingState())
    try {
      show(await (await download(pathOf(message, 'text'))).text(), message.has_html ? 'html' : 'text')
    } catch (error) {
      patch(body, errorState(error, load))
    }
  }
  load()
  return openDialog({
    title: h('bdi', null, message.subject || t('transcript-original')),
    subtitle: joinParts([message.reply_to ?? '', formatDateTime(message.at)]),
    body,
    note: message.has_html && h('small', null, t('transcript-remote-blocked')),
  })
}
