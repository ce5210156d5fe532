/** The choice between the softphone and a desk phone. */
import {h} from '../core/dom.js'
import {t} from '../core/i18n.js'

/**
 * Builds the radio group `device`, followed by the fields that only a desk phone needs.
 * @param {boolean} isComputer Whether the softphone is preselected.
 * @param {import('../core/dom.js').Child} deskFields
 */
export function phoneChoice(isComputer, deskFields) {
  const desk = h('div', {class: 'stack', hidden: isComputer}, deskFields)
  /** @param {string} value @param {string} label @param {string} hint */
  const choice = (value, label, hint) => {
    const onchange = () => desk.toggleAttribute('hidden', value === 'computer')
    const checked = isComputer === (value === 'computer')
    const input = h('input', {type: 'radio', name: 'device', value, checked, onchange})
    return h('label', {class: 'choice'}, input, label, h('small', null, hint))
  }
  const choices = h(
    'div',
    {class: 'choices'},
    choice('computer', t('phone-this-computer'), t('phone-this-computer-hint')),
    choice('desk', t('phone-desk'), t('phone-desk-hint')),
  )
  return [h('fieldset', {class: 'field'}, h('legend', {class: 'label'}, t('phone-device')), choices), desk]
}

/** @param {HTMLFormElement} form */
export const isComputerChosen = form => new FormData(form).get('device') === 'computer'
