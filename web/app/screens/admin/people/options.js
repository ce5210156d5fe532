// The choices that the forms of the People section offer.

import {nameOf, t} from '../../../core/i18n.js'
import {teamsOf} from '../config/model.js'
import {GRANTED_ROLES} from './model.js'

/** @typedef {import('../config/model.js').Config} Config */

/** @param {{entry: any}[]} objects */
export function optionsOf(objects) {
  return objects
    .map(({entry}) => ({value: String(entry.id), label: nameOf({name: entry.id, ...entry})}))
    .sort((a, b) => a.label.localeCompare(b.label, undefined, {numeric: true}))
}

/** @param {Config} config */
export function choicesOf(config) {
  return {
    queue: optionsOf(config.queues),
    skill: optionsOf(config.skills),
    site: optionsOf(config.sites),
    team: teamsOf(config).map(team => ({value: team, label: team})),
    role: GRANTED_ROLES.map(role => ({value: role, label: t(`admin-role-${role}`)})),
  }
}

/** How queues and skills are graded. */
export const GRADES = {
  queue: {initial: 1, label: (/** @type {number} */ level) => t('admin-priority', {level})},
  skill: {initial: 5, label: (/** @type {number} */ level) => t('admin-level', {level})},
}
