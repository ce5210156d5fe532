// The status of the backups, and the conversion of the destination's form.

import {get} from '../../../core/api.js'
import {t} from '../../../core/i18n.js'

/** @typedef {import('../../../api-types.js').BackupReport} Backups */
/** @typedef {NonNullable<Backups['off_site']>} OffSite */
/** @typedef {OffSite['backups']} Location */
/** @typedef {Backups['former'][number]} Former */

/**
 * The `[backup]` table of `centre.toml`.
 * @typedef {object} Destination
 * @property {string} destination
 * @property {string} [endpoint]
 * @property {string} [region]
 * @property {string} [access_key_id]
 * @property {string} keep
 * @property {boolean} recordings
 */

/** The destination's id in the configuration, and the subject of its problems. */
export const OFF_SITE = 'off-site'
export const DAY_MS = 86_400_000

/** @param {{linearizable?: boolean}} [query] @returns {Promise<Backups>} */
export const loadBackups = query => get('/v1/admin/backups', query)

/** Turns a server's phrase, which is worded for the command line, into a sentence. @param {string} text */
export const toSentence = text => `${text.replaceAll('`', '').replace(/^./u, first => first.toUpperCase())}.`

/**
 * Returns the remedy of a problem, without the commands that this screen replaces.
 * @param {string} kind
 * @param {string} remedy The server's wording.
 */
export function describeRemedy(kind, remedy) {
  // The key's card, or the location's error, is the remedy.
  if (['recovery-key-unconfirmed', 'backup-failed', 'backup-list-stale'].includes(kind)) return undefined
  return ['backup-missing', 'backup-old'].includes(kind) ? t('backups-remedy-start') : toSentence(remedy)
}

/** @param {string} destination */
export const isS3 = destination => destination.startsWith('s3:')

/**
 * Converts the form's values. A directory drops the hidden S3 fields.
 * @param {(name: string) => string} value
 * @returns {Destination}
 */
export function toDestination(value) {
  const destination = value('destination')
  const s3 = (/** @type {string} */ name) => (isS3(destination) && value(name)) || undefined
  return {
    destination,
    endpoint: s3('endpoint'),
    region: s3('region'),
    access_key_id: s3('access_key_id'),
    keep: `${value('keep')}d`,
    recordings: Boolean(value('recordings')),
  }
}

/** Returns whether both name the same storage. @param {Destination} entry @param {OffSite | null} saved */
export const isSameLocation = (entry, saved) =>
  entry.destination === saved?.destination && entry.endpoint === (saved.endpoint ?? undefined)

/** Returns whether a secret for one is meant for the other. @param {Destination} entry @param {OffSite | null} saved */
export const isSameAccount = (entry, saved) =>
  isSameLocation(entry, saved) && entry.access_key_id === (saved?.access_key_id ?? undefined)

/**
 * Returns the state to show for a location. Its last report counts only while its node is active, and the
 * server raises no alarm for it.
 * @param {Location} location
 * @param {{isInactive?: boolean, hasAlarm: boolean}} context
 */
export function shownState({state}, {isInactive, hasAlarm}) {
  if (isInactive) return 'unknown'
  return hasAlarm && (state === 'ok' || state === 'pending') ? 'attention' : state
}
