/** The unsent text of a conversation that a supervisor has reassigned. */

import {openDialog} from '../../../components/dialog.js'
import {field} from '../../../components/field.js'
import {t} from '../../../core/i18n.js'
import {modeOf} from './modes.js'

/** Returns the reply and the note of a draft, if they have text. @param {import('../../../core/drafts.js').DraftContent} draft */
export const writtenBoxes = draft => [draft, draft.hidden].flatMap(box => (box?.text.trim() ? [box] : []))

/** Shows a draft for copying. @param {import('../../../core/drafts.js').DraftContent} draft */
export function openKeptDraft(draft) {
  const body = writtenBoxes(draft).map((box, index) =>
    field({
      label: t(modeOf(box) === 'note' ? 'conversation-mode-note' : 'agent-reply'),
      name: `draft-${index}`,
      type: 'textarea',
      value: box.text,
      rows: 6,
      readonly: true,
    }),
  )
  return openDialog({title: t('conversation-kept-draft'), subtitle: t('conversation-kept-draft-detail'), body})
}
