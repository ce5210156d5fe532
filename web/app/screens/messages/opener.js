import {h, icon} from '../../core/dom.js'
import {setQuery} from '../../core/router.js'
import {channelIcon, channelName} from '../contacts/contact.js'

/** Builds the table cell that opens a contact's transcript. @param {{contact: string, channel: string}} row @param {string} label */
export const transcriptOpener = ({contact, channel}, label) =>
  h(
    'span',
    {class: 'row'},
    h(
      'span',
      {class: 'contacts__channel', role: 'img', 'aria-label': channelName(channel)},
      icon(channelIcon(channel)),
    ),
    h(
      'span',
      {class: 'lines contacts__customer'},
      h('button', {type: 'button', class: 'truncate', dir: 'auto', onclick: () => setQuery({contact})}, label),
    ),
  )
