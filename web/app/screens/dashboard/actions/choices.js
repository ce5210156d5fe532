import {h} from '../../../core/dom.js'

/**
 * Builds a group of radio buttons.
 * @param {string} legend
 * @param {string} name
 * @param {{value: string, label: string, hint?: string}[]} options
 * @param {string} checked
 */
export function radioGroup(legend, name, options, checked) {
  const choices = options.map(({value, label, hint}) =>
    h(
      'label',
      {class: 'choice'},
      h('input', {type: 'radio', name, value, checked: value === checked}),
      label,
      hint && h('small', null, hint),
    ),
  )
  return h('fieldset', null, h('legend', {class: 'label'}, legend), h('div', {class: 'choices'}, ...choices))
}
