// Controls that the editors of queues, opening hours and codes share.

import {h} from '../../../core/dom.js'

/**
 * @param {string} title
 * @param {{hint?: string, action?: Node}} extras
 * @param {...(Node | false)} children
 */
export function formSection(title, {hint, action}, ...children) {
  const head = [h('h3', null, title), hint ? h('small', null, hint) : null, action ?? null]
  return h('section', {class: 'form-section'}, h('div', {class: 'row row--baseline'}, ...head), ...children)
}

/** Builds a button that looks like a link, for a section's heading. @param {string} label @param {() => void} onclick */
export const sectionAction = (label, onclick) => h('button', {type: 'button', class: 'link push', onclick}, label)

/** @param {...Node} fields */
export const fieldPair = (...fields) => h('div', {class: 'field-pair'}, ...fields)

/**
 * @param {string} label
 * @param {string} name
 * @param {boolean | undefined} isOn
 */
export function switchField(label, name, isOn) {
  const input = h('input', {class: 'switch', type: 'checkbox', role: 'switch', name, checked: isOn})
  return h('label', {class: 'row'}, input, label)
}

/** Reports a change that no control has reported, such as a removed row. @param {Element} element */
export const notifyInput = element => element.dispatchEvent(new Event('input', {bubbles: true}))

/** Converts configuration objects to a list's options. @param {import('./model.js').ConfigObject[]} objects */
export const toOptions = objects => objects.map(({entry}) => ({value: entry.id, label: entry.name}))
