/** The warning that what a page shows is old. */
import {moment, write} from './figures.js'
import {isOld, time, whyOld} from './fresh.js'
import {Refusal} from './link.js'
import {t} from './text.js'

const place = /** @type {HTMLElement} */ (document.getElementById('warning'))
const reason = /** @type {HTMLElement} */ (document.getElementById('why'))

/** Shows it or takes it away. @param {boolean} isLive whether the page shows what is now */
export function warn(isLive = true) {
  place.hidden = !isLive || !isOld()
  if (place.hidden) return
  const at = time() && moment(time(), {dateStyle: 'short', timeStyle: 'medium'})
  write(reason, `${why(whyOld())} ${at ? t('It was so on {time}.', {time: at}) : ''}`.trim())
}

/** @param {unknown} trouble */
function why(trouble) {
  if (!trouble) return t('The cities that answer know nothing newer.')
  if (!(trouble instanceof Refusal)) return t('No city answers.')
  if (trouble.status === 401) return t('Somebody has to sign in here.')
  if (trouble.status === 403) return t('Whoever has signed in here may not see this.')
  return t('The contact centre does not answer.')
}
