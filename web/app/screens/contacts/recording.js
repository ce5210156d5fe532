/** The recording in a contact's record. */
import {listParts, unreachableBanner} from '../../components/recording/parts.js'
import {RecordingPlayer} from '../../components/recording/player.js'
import {errorState} from '../../components/widgets.js'
import {h} from '../../core/dom.js'
import {t} from '../../core/i18n.js'

/**
 * Builds a section that stays hidden if the cluster stores no audio of the contact.
 * @param {string} contact
 * @param {import('../../components/recording/player.js').PlayerOptions} options
 */
export function recordingSection(contact, options) {
  const section = h('section', {class: 'stack', hidden: true})
  async function load() {
    const content = await listParts(contact).then(
      ({recordings, unreachable_sites}) => [
        unreachableBanner(unreachable_sites, options.directory),
        recordings.length > 0 && new RecordingPlayer(recordings, options).element,
      ],
      error => [errorState(error, load)],
    )
    section.hidden = !content.some(Boolean)
    section.replaceChildren(h('h3', null, t('recording-title')), h('div', {class: 'stack'}, content))
  }
  load()
  return section
}
