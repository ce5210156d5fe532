/** The controls of a call that is not one of the user's contacts: monitoring, playback or prompt recording. */
import {button} from '../components/widgets.js'
import {h, icon} from '../core/dom.js'
import {t} from '../core/i18n.js'
import {levelMeter} from './level-meter.js'
import {openAudioSettings} from './settings.js'
import {qualityBadge} from './widgets.js'

/** Returns the actions of such a call. @param {import('./leg.js').Leg} leg @param {string} title @returns {import('./headset.js').HeadsetCall} */
export const controlsOf = (leg, title, canSpeak = true) => ({
  title,
  isMuted: leg.isMuted,
  answer: leg.isAnswered ? undefined : () => leg.answer(),
  hangUp: () => leg.hangUp(),
  toggleMute: canSpeak ? () => leg.setMuted(!leg.isMuted) : undefined,
})

/** @param {import('./leg.js').Leg} leg @param {import('./headset.js').HeadsetCall} controls @param {string} hangUpLabel */
export const callBar = (leg, {title, isMuted, answer, hangUp, toggleMute}, hangUpLabel) =>
  h(
    'section',
    {key: 'call-bar', class: 'softphone-bar', 'aria-label': title, 'aria-live': 'off'},
    icon('headset'),
    h('b', {class: 'grow', role: 'status'}, title),
    leg.hasAudio && !isMuted && levelMeter(),
    leg.stage === 'up' ? qualityBadge(leg) : !answer && h('span', {class: 'badge'}, t('softphone-connecting')),
    h(
      'div',
      {class: 'row row--wrap'},
      answer && button(t('softphone-answer'), {key: 'answer', kind: 'primary', icon: 'phone', onclick: answer}),
      toggleMute &&
        button(t(isMuted ? 'softphone-unmute' : 'softphone-mute'), {key: 'mute', icon: 'mic', onclick: toggleMute}),
      button(t('softphone-settings'), {
        key: 'settings',
        icon: 'admin',
        iconOnly: true,
        onclick: () => openAudioSettings(),
      }),
      button(hangUpLabel, {key: 'end', kind: 'danger', icon: 'phone-end', onclick: hangUp}),
    ),
  )
