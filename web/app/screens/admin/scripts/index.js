// Administration of agent scripts: their list, and the editor at `?script=ID` or `?new=script`.

import {badge} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {setQuery} from '../../../core/router.js'
import {canEdit, findObject, loadConfig, nameIn, readOnlyNotice} from '../config/model.js'
import {objectCard} from '../config/object-list.js'
import {createEditor, isDirty} from './editor.js'
import {toDraft} from './model.js'

/** The scripts that have been opened, by id. A new script's is empty. @type {Map<string, import('./editor.js').EditSession>} */
const sessions = new Map()

addEventListener('beforeunload', event => {
  if ([...sessions.values()].some(isDirty)) event.preventDefault()
})

/** @param {string} id */
function dirtySession(id) {
  const session = sessions.get(id)
  return session && isDirty(session) ? session : undefined
}

/** @type {import('../config/object-list.js').KindView['columns']} */
function columns(config) {
  const listed = (/** @type {string[]} */ names = []) => h('span', {class: 'admin-text'}, names.join(', ') || '–')
  const queueName = (/** @type {string} */ id) => nameIn(config, 'queue', id)
  return [
    {
      id: 'queues',
      label: t('config-field-queues'),
      class: 'hide-sm',
      cell: ({queues}) => listed(queues?.map(queueName)),
    },
    {id: 'campaigns', label: t('scripts-key-campaigns'), class: 'hide-sm', cell: ({campaigns}) => listed(campaigns)},
    {
      id: 'steps',
      label: t('flows-steps'),
      numeric: true,
      sortBy: entry => entry.step.length,
      cell: ({id, step}) =>
        h('span', null, dirtySession(id) && [badge(t('config-unsaved'), 'warn'), ' '], formatNumber(step.length)),
    },
  ]
}

/** @param {import('../section.js').SectionContext} context */
export async function mount({page, signal, user, onLocation}) {
  let config = await loadConfig()
  let shown = new AbortController()
  signal.addEventListener('abort', () => shown.abort())

  onLocation(({query}) => {
    shown.abort()
    shown = new AbortController()
    const isEditable = canEdit(config, user, 'script')
    const notice = readOnlyNotice(config, user, 'script') ?? ''
    const found = findObject(config, 'script', query.get('script') ?? '')
    const entry = /** @type {import('./model.js').Script | undefined} */ (found?.entry)
    if (!entry && !(query.has('new') && isEditable)) {
      page.replaceChildren(notice, objectCard({kind: 'script', icon: 'file', columns}, config, user, setQuery))
      if (document.activeElement === document.body) document.querySelector('h1')?.focus()
      return
    }
    const key = entry?.id ?? ''
    const session = dirtySession(key) ?? {base: config, entry, draft: toDraft(entry)}
    sessions.set(key, session)
    const onEnd = async (/** @type {string | null} */ script) => {
      sessions.delete(key)
      // Edits during the reload would be lost with this editor.
      page.inert = true
      try {
        config = await loadConfig()
      } finally {
        page.inert = false
      }
      if (!signal.aborted) setQuery({script, new: null}, {replace: true})
    }
    const editor = createEditor({session, config, isEditable, signal: shown.signal, onEnd})
    page.replaceChildren(notice, ...editor.content)
    editor.reveal()
  })
}
