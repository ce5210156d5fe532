/** The recording and mute state to show. Only the PBX's confirmation counts as success. */

/**
 * @typedef {import('./model.js').Contact} Contact
 * @typedef {{id: string, tone: string}} StateBadge `id` is the label's message id.
 */

/**
 * Returns a call's recording badge, if any, and whether its button pauses the recording.
 * @param {Contact} contact
 * @param {boolean} [hasRequestedPause] This browser's last request, which a cluster below feature level 6 does not store.
 * @returns {{badge?: StateBadge, canPause: boolean}}
 */
export function recordingStatus({confirmed, recording_request: request, recorded, state}, hasRequestedPause) {
  const recording = confirmed?.recording
  if (request === false || (!request && !confirmed && hasRequestedPause))
    return {badge: {id: 'agent-pause-unconfirmed', tone: 'warn'}, canPause: false}
  if (request || (!recording && recorded)) return {badge: {id: 'agent-recording-unknown', tone: 'warn'}, canPause: true}
  if (recording === 'on') return {badge: {id: 'agent-recording', tone: 'bad'}, canPause: true}
  if (recording === 'paused') return {badge: {id: 'agent-recording-paused', tone: 'neutral'}, canPause: false}
  // Recording continues by itself after a hold.
  return {canPause: recorded && state === 'held'}
}

/**
 * Returns a call's mute badge, if any. A softphone mutes its own microphone, and so needs no confirmation.
 * @param {Contact} contact @param {boolean} isRequested @param {boolean} hasSoftphone
 * @returns {StateBadge | undefined}
 */
export function muteBadge({confirmed}, isRequested, hasSoftphone) {
  if (!isRequested) return confirmed?.muted ? {id: 'agent-unmute-unconfirmed', tone: 'warn'} : undefined
  return hasSoftphone || confirmed?.muted
    ? {id: 'agent-muted', tone: 'warn'}
    : {id: 'agent-mute-unconfirmed', tone: 'bad'}
}
