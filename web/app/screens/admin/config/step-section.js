// The page of an object kind that consists of steps: its list, and its editor at `?KIND=ID` or `?new=KIND`.

import {badge} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {formatNumber} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {setQuery} from '../../../core/router.js'
import {canEdit, findObject, loadConfig, readOnlyNotice} from './model.js'
import {objectCard} from './object-list.js'

/** @typedef {import('./model.js').Config} Config */
/** @typedef {import('./object-list.js').KindView} KindView */

/**
 * @template Session
 * @typedef {object} EditorOptions
 * @property {Session} session
 * @property {Config} config The current configuration.
 * @property {boolean} isEditable
 * @property {AbortSignal} signal
 * @property {(id: string | null) => Promise<void>} onEnd Ends the session, and opens the object `id` or else the list.
 */

/**
 * Keeps unsaved edits while the user visits other pages.
 * @template Session
 */
export class StepSection {
  /** The objects that have been opened, by id. A new object's id is empty. @type {Map<string, Session>} */
  #sessions = new Map()

  /**
   * @param {Pick<KindView, 'kind' | 'icon' | 'columns'>} view The list, without its column of steps.
   * @param {(base: Config, entry: import('./model.js').Entry | undefined) => Session} startSession
   * @param {(session: Session) => boolean} isDirty
   */
  constructor(view, startSession, isDirty) {
    this.view = view
    this.startSession = startSession
    this.isDirty = isDirty
    addEventListener('beforeunload', event => {
      if ([...this.#sessions.values()].some(isDirty)) event.preventDefault()
    })
  }

  /** @param {string} id */
  #dirtySession(id) {
    const session = this.#sessions.get(id)
    return session && this.isDirty(session) ? session : undefined
  }

  /** @type {KindView['columns']} */
  #columns = config => [
    ...this.view.columns(config),
    {
      id: 'steps',
      label: t('flows-steps'),
      numeric: true,
      sortBy: entry => entry.step.length,
      cell: ({id, step}) =>
        h('span', null, this.#dirtySession(id) && [badge(t('config-unsaved'), 'warn'), ' '], formatNumber(step.length)),
    },
  ]

  /**
   * @param {import('../section.js').SectionContext} context
   * @param {Config} initialConfig
   * @param {(options: EditorOptions<Session>) => {content: (Node | string)[], reveal: () => void}} createEditor
   */
  mount({page, signal, user, onLocation}, initialConfig, createEditor) {
    const {kind} = this.view
    let config = initialConfig
    let shown = new AbortController()
    signal.addEventListener('abort', () => shown.abort())

    onLocation(({query}) => {
      shown.abort()
      shown = new AbortController()
      const isEditable = canEdit(config, user, kind)
      const notice = readOnlyNotice(config, user, kind) ?? ''
      const entry = findObject(config, kind, query.get(kind) ?? '')?.entry
      if (!entry && !(query.has('new') && isEditable)) {
        page.replaceChildren(notice, objectCard({...this.view, columns: this.#columns}, config, user, setQuery))
        if (document.activeElement === document.body) document.querySelector('h1')?.focus()
        return
      }
      const key = entry?.id ?? ''
      const session = this.#dirtySession(key) ?? this.startSession(config, entry)
      this.#sessions.set(key, session)
      const onEnd = async (/** @type {string | null} */ id) => {
        this.#sessions.delete(key)
        // Edits during the reload would be lost with this editor.
        page.inert = true
        try {
          config = await loadConfig()
        } finally {
          page.inert = false
        }
        if (!signal.aborted) setQuery({[kind]: id, new: null}, {replace: true})
      }
      const editor = createEditor({session, config, isEditable, signal: shown.signal, onEnd})
      page.replaceChildren(notice, ...editor.content)
      editor.reveal()
    })
  }
}
