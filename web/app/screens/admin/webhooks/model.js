// The state of a webhook, and the validation of its form.

/** @typedef {import('../../../api-types.js').Webhook} Webhook */
/** @typedef {Pick<Webhook, 'url' | 'events' | 'queues' | 'addresses'>} Settings */

/** The event types by subject. A subject's name selects all of its types, except those of reviews. */
export const EVENTS = {
  contact: [
    'enqueued',
    'queued',
    'offered',
    'offer-ended',
    'accepted',
    'connected',
    'held',
    'retrieved',
    'transferred',
    'overflowed',
    'became-callback',
    'wrap-up-started',
    'disposition-set',
    'recording-set',
    'csat-received',
    'nps-received',
    'closed',
    'review-scored',
    'review-disputed',
    'review-resolved',
  ],
  agent: ['logged-in', 'ready', 'not-ready', 'unreachable', 'offline', 'logged-out'],
}

/**
 * @param {Webhook} webhook
 * @returns {{id: string, tone: 'good' | 'warn' | 'bad' | 'neutral', detail?: string | null}}
 */
export function deliveryStatus(webhook) {
  if (webhook.gone) return {id: 'gone', tone: 'bad'}
  if (webhook.failure) return {id: 'failing', tone: 'bad', detail: webhook.failure}
  if (!webhook.sent_by) return {id: 'no-gateway', tone: 'warn'}
  if (webhook.rejected_since) return {id: 'rejected', tone: 'warn'}
  if (!webhook.tested) return {id: 'testing', tone: 'neutral'}
  if (webhook.test_failure) return {id: 'test-failed', tone: 'warn', detail: webhook.test_failure}
  return {id: 'delivering', tone: 'good'}
}

/** @param {string} text */
function isIpAddress(text) {
  if (text.includes(':')) return URL.canParse(`http://[${text}]`)
  const parts = text.split('.')
  return parts.length === 4 && parts.every(part => /^(0|[1-9]\d*)$/.test(part) && Number(part) < 256)
}

/**
 * Returns the id of a message for each invalid field.
 * @param {string} id
 * @param {Settings} settings
 * @returns {Map<string, string>}
 */
export function findErrors(id, {url, addresses}) {
  const errors = new Map()
  if (!/^[a-z0-9][a-z0-9._-]{0,62}$/.test(id)) errors.set('id', 'admin-login-invalid')
  if (!/^https?:\/\/\S+$/.test(url) || !URL.canParse(url)) errors.set('url', 'admin-url-invalid')
  if (!addresses.every(isIpAddress)) errors.set('addresses', 'admin-addresses-invalid')
  if (!errors.has('url') && url.startsWith('http:') && !addresses.length) errors.set('url', 'admin-url-needs-https')
  return errors
}
