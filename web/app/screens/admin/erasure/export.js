// The export of a customer's data, for a subject access request.

import {button} from '../../../components/widgets.js'
import {ApiError, compute, describeError, now} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {dayOf} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {callout, saveFile} from '../section.js'

/**
 * Builds the export button, and the element that shows its result.
 * @param {string} customer
 * @param {AbortSignal} signal
 */
export function exportControls(customer, signal) {
  const status = h('div', {class: 'stack'})
  const save = button(t('admin-export-customer'), {icon: 'download', onclick: () => download(false)})

  /** @param {unknown} error */
  function showFailure(error) {
    if (!(error instanceof ApiError && error.code === 'export-incomplete')) {
      return status.replaceChildren(callout(describeError(error), 'bad'))
    }
    /** @type {{message: string}[]} */
    const gaps = error.problem.errors
    const reasons = gaps.map(({message}) => t(`admin-export-gap-${message}`))
    status.replaceChildren(
      callout([t('admin-export-incomplete'), ...reasons].join(' '), 'bad'),
      h('div', null, button(t('admin-export-anyway'), {onclick: () => download(true)})),
    )
  }

  /** @param {boolean} allowsGaps */
  async function download(allowsGaps) {
    save.setAttribute('aria-busy', 'true')
    status.replaceChildren()
    try {
      /** @type {import('../../../api-types.js').CustomerExport} */
      const data = await compute('/v1/admin/customer-exports', {customer, allow_incomplete: allowsGaps}, signal)
      // The name stays in the browser's history, so it does not identify the customer.
      const name = `customer-${dayOf(now())}${data.incomplete ? '-incomplete' : ''}.json`
      saveFile(name, JSON.stringify(data, null, 2), 'application/json')
      const hasClaims = data.unverified.contacts.length + data.unverified.live.length > 0
      status.replaceChildren(
        hasClaims ? callout(t('admin-export-unverified'), 'warn') : callout(t('admin-export-saved')),
      )
    } catch (error) {
      showFailure(error)
    } finally {
      save.removeAttribute('aria-busy')
    }
  }
  return {save, status}
}
