/** What the agent does without a contact: breaks, calls to customers, the phone, the end of work. */
import {callSomebody, isToCall} from './calling.js'
import {expectCustomers} from './crm.js'
import {finishNotes} from './desk.js'
import {fillIn} from './dialogs.js'
import {ask} from './link.js'
import {namesOf} from './names.js'
import {make} from './page.js'
import {askToNotify} from './ring.js'
import {act, reload} from './seat.js'
import {signOut} from './sign-in.js'
import {nameOf, t} from './text.js'
import {prepareWindow} from './window.js'

/** What is said of a break where the contact centre has no list of them. */
const BREAK = 'break'

/**
 * @typedef {{id: string, name: string, names?: Record<string, string>, is_work?: boolean}} Reason
 * @typedef {{reasons: Reason[], cities?: string[], has_window?: boolean}} Lists `has_window`: customers have one of their own
 */

/**
 * Connects the buttons.
 * @param {string} me the id of the agent
 * @param {() => Promise<Lists>} lists
 * @param {() => boolean} isAtWork
 * @param {(error: unknown) => void} complain
 */
export function useMenu(me, lists, isAtWork, complain) {
  prepareWindow()
  /** @type {Record<string, () => unknown>} */
  const deeds = {
    ready() {
      askToNotify()
      const prepared = lists().then(({has_window}) => has_window && expectCustomers())
      return Promise.all([act({do: 'ready'}), prepared])
    },
    async break() {
      const {reasons} = await lists()
      const reason = reasons.length ? await pickReason(reasons) : BREAK
      if (reason) await act({do: 'not-ready', reason})
    },
    call: () => callSomebody(me),
    phone: async () => choosePhone(await lists()),
    leave: () => act({do: 'log-out'}),
    async 'sign-out'() {
      if (isAtWork()) {
        await finishNotes()
        await act({do: 'log-out'})
      }
      reload(await signOut())
    },
  }
  for (const [id, deed] of Object.entries(deeds)) {
    const button = /** @type {HTMLElement} */ (document.getElementById(id))
    button.onclick = async () => {
      if (button.ariaBusy === 'true') return
      button.ariaBusy = 'true'
      try {
        await deed()
      } catch (error) {
        complain(error)
      }
      button.ariaBusy = 'false'
    }
  }
  if (isToCall()) document.getElementById('call')?.click()
}

/** @param {Reason[]} reasons */
async function pickReason(reasons) {
  const filled = await fillIn('reasons', form => {
    const buttons = reasons.map((reason, at) => {
      const button = make('button', {name: 'reason', value: reason.id}, nameOf(reason))
      if (at < 9) button.dataset.hotkey = String(at + 1)
      return button
    })
    form.querySelector('.choices')?.replaceChildren(...buttons)
  })
  return filled?.get('reason')
}

/** The form begins with the phone that rings now: whoever saves it as it is changes nothing. @param {Lists} lists */
async function choosePhone({cities = []}) {
  /** @type {{phone: string | null, site: string | null, alone: boolean}} */
  const now = await ask('GET', '/seat/phone')
  const all = [...new Set([...cities, ...(now.site ? [now.site] : [])])]
  const names = await namesOf('sites', all)
  const filled = await fillIn('phones', form => {
    const {phone, site, alone} = /** @type {Record<string, HTMLInputElement>} */ (/** @type {unknown} */ (form.elements))
    site.replaceChildren(new Option(t('Your own city'), ''), ...all.map((city, at) => new Option(names[at], city)))
    phone.value = now.phone ?? ''
    site.value = now.site ?? ''
    alone.checked = now.alone
  })
  if (!filled) return
  const [phone, site] = [filled.get('phone'), filled.get('site')]
  await act({do: 'use-phone', ...(phone ? {phone} : {}), ...(site ? {site} : {}), alone: filled.has('alone')})
}
