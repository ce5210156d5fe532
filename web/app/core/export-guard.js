/** An export is complete, or it fails. */
import {t} from './i18n.js'

/** The most rows of an export, which the browser builds in memory. */
export const EXPORT_ROWS_MAX = 250_000

/**
 * Throws unless the data is complete.
 * @param {{isIncomplete?: boolean, hasMore?: unknown}} data `hasMore`: reading stopped before the last page.
 */
export function requireComplete({isIncomplete, hasMore}) {
  if (isIncomplete) throw new Error(t('error-export-incomplete'))
  if (hasMore) throw new Error(t('error-export-too-long'))
}
