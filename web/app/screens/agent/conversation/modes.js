/**
 * The reply box's modes. Only the agent changes the mode, and a note and a reply never share their text. No DOM.
 */
import {parseAddresses} from './envelope.js'

/**
 * @typedef {import('../../../core/drafts.js').Box} Box
 * @typedef {Box & {hidden?: Box}} Boxes The visible box, and the hidden one.
 */

/** @param {Box} box */
export const modeOf = ({envelope}) => envelope?.mode ?? 'reply'

/** @param {Box} [box] */
export const hasContent = box => Boolean(box && (box.text.trim() || box.attachments.length))

/**
 * Shows the note or the reply, as it was left.
 * @param {Boxes} boxes @param {boolean} isNote
 * @returns {Boxes}
 */
function show({text, attachments, envelope, hidden}, isNote) {
  const visible = {text, attachments, envelope}
  if ((modeOf(visible) === 'note') === isNote) return {...visible, hidden}
  const other = hidden ?? {text: '', attachments: []}
  return {...other, envelope: isNote ? {mode: 'note'} : other.envelope, hidden: visible}
}

/**
 * Switches to `mode`. Another kind of mail keeps the text, but gets its own recipients.
 * @param {Boxes} boxes @param {string} mode
 * @returns {Boxes}
 */
export function withMode(boxes, mode) {
  const shown = show(boxes, mode === 'note')
  if (modeOf(shown) === mode) return shown
  const isSameParent = ![mode, modeOf(shown)].includes('forward')
  return {...shown, envelope: {mode, ...(isSameParent && {chosen: shown.envelope?.chosen})}}
}

/**
 * Answers or forwards the mail `chosen`, or else writes to the customer. The text stays.
 * @param {Boxes} boxes @param {string} mode @param {string} [chosen]
 * @returns {Boxes}
 */
export const withChosenMail = (boxes, mode, chosen) => ({...show(boxes, false), envelope: {mode, chosen}})

/**
 * Adds a file to the reply, even if the agent has switched to a note during its upload.
 * @param {Boxes} boxes @param {import('../../../core/drafts.js').Attachment} file
 */
export function withAttachment(boxes, file) {
  const reply = show(boxes, false)
  return show({...reply, attachments: [...reply.attachments, file]}, modeOf(boxes) === 'note')
}

/**
 * Returns what remains of an envelope for the next message: its mode, and a reply's chosen mail and typed recipients.
 * Each forward needs its recipients again.
 * @param {Box['envelope']} envelope
 * @returns {Box['envelope']}
 */
export function envelopeAfterSending(envelope) {
  if (!envelope) return undefined
  const {mode, to, cc, chosen, hasTypedRecipients} = envelope
  if (mode === 'forward') return {mode}
  return hasTypedRecipients ? {mode, chosen, to, cc, hasTypedRecipients} : {mode, chosen}
}

/**
 * Appends a failed message to the note or the reply, with the message's recipients. Returns undefined if that would
 * send a draft to other recipients than its own.
 * @param {Boxes} boxes @param {import('../../../components/transcript.js').Message} failed
 * @returns {Boxes | undefined}
 */
export function withFailedMessage(boxes, {text, note, forward, to = [], cc = [], subject}) {
  const shown = show(boxes, Boolean(note))
  const joined = {...shown, text: [shown.text, text].filter(Boolean).join('\n')}
  if (note) return joined
  const current = modeOf(shown)
  const mode = forward ? 'forward' : current === 'forward' ? 'reply' : current
  const typed = parseAddresses(`${shown.envelope?.to ?? ''},${shown.envelope?.cc ?? ''}`)
  const isRedirected = mode !== current || (to.length > 0 && String(typed) !== String([...to, ...cc]))
  if (hasContent(shown) && isRedirected) return undefined
  if (!to.length) return withMode(joined, mode)
  // A stored forward does not list its mails, so the agent selects them again.
  const fields = {to: to.join(', '), cc: cc.join(', '), subject: subject ?? '', ...(forward && {forwarded: []})}
  return {...joined, envelope: {...shown.envelope, mode, ...fields}}
}
