import {card} from '../../../components/widgets.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {plainTable} from '../../dashboard/shared.js'
import {pointsOf} from '../model.js'
import {answerBadge, scoreLabel} from '../widgets.js'

/** Compares the answers of a calibration's reviewers, item by item. @param {import('./index.js').ReviewContext} context */
export function calibrationCard({details, directory}) {
  const {evaluations} = details.review
  const rows = details.card.items.map(item => {
    const agreement = details.agreement.find(entry => entry.item === item.id)
    const isSplit = agreement && agreement.agreeing < agreement.total
    return [
      h('span', {class: 'lines quality__name'}, item.name),
      h('span', {class: isSplit && 'toned is-warn'}, agreement && t('quality-agreeing', agreement)),
      ...evaluations.map(evaluation => answerBadge(item, pointsOf(evaluation, item))),
    ]
  })
  const headings = [
    t('quality-item'),
    t('quality-agreement'),
    ...evaluations.map(({reviewer}) => directory.name('agent', reviewer)),
  ]
  const scores = [t('quality-score'), '', ...evaluations.map(scoreLabel)]
  const title = details.card.name
  return card({title, subtitle: t('quality-not-in-means')}, plainTable(title, headings, [...rows, scores], 2))
}
