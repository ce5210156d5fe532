/** The recording parts of a contact. A part is one agent's stretch of a call. */
import {get} from '../../core/api.js'
import {t} from '../../core/i18n.js'
import {banner} from '../widgets.js'

/**
 * @typedef {Omit<import('../../api-types.js').Recording, 'sites'>} RecordingPart
 * @typedef {import('../../api-types.js').TranscriptSegment} Segment
 * @typedef {{part: number, offset_ms: number}} Position
 * @typedef {import('../../screens/reports/directory.js').Directory} Directory
 */

/** @param {string} contact */
export const recordingsPath = contact => `/v1/contacts/${encodeURIComponent(contact)}/recordings`

/** @param {string} contact @returns {Promise<{recordings: RecordingPart[], unreachable_sites: string[]}>} */
export const listParts = contact => get(recordingsPath(contact))

/** Warns that a list may lack the recordings of `sites`, if there are any. @param {string[]} sites @param {Directory} directory */
export const unreachableBanner = (sites, directory) =>
  sites.length > 0 &&
  banner({
    tone: 'warn',
    title: t('recording-incomplete'),
    detail: t('recording-unreachable', {sites: sites.map(site => directory.name('site', site)).join(', ')}),
  })
