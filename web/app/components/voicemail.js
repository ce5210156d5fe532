/** Plays a closed contact's voicemail. */
import {ApiError} from '../core/api.js'
import {h} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {hasRole} from '../core/store.js'
import {download} from '../core/transfer.js'
import {openDialog} from './dialog.js'
import {emptyState, errorState, loadingState} from './widgets.js'

/** Returns whether playback failed for lack of the `listener` role, which even administrators need. @param {unknown} error */
export const needsListenerRole = error => error instanceof ApiError && error.status === 403 && !hasRole('listener')

/** Opens a dialog that downloads and plays the audio. @param {string} contact @param {string} subtitle */
export async function openVoicemail(contact, subtitle) {
  const body = h('div', {class: 'stack'})
  const audio = h('audio', {controls: true, autoplay: true, 'aria-label': t('voicemail-title')})
  let isOpen = true
  async function load() {
    body.replaceChildren(loadingState())
    try {
      const file = await download(`/v1/contacts/${encodeURIComponent(contact)}/voicemail`)
      if (!isOpen) return
      audio.src = URL.createObjectURL(file)
      body.replaceChildren(audio)
    } catch (error) {
      body.replaceChildren(
        needsListenerRole(error)
          ? emptyState({icon: 'lock', title: t('access-denied'), detail: t('access-needs-listener')})
          : errorState(error, load),
      )
    }
  }
  load()
  await openDialog({title: t('voicemail-title'), subtitle, body})
  isOpen = false
  audio.pause()
  URL.revokeObjectURL(audio.src)
}
