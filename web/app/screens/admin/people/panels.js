// The panels of a person's form. Each edits the draft in place.

import {field} from '../../../components/field.js'
import {h} from '../../../core/dom.js'
import {t} from '../../../core/i18n.js'
import {homeSiteOptions} from '../../../core/sites.js'
import {canEdit, suggestId} from '../config/model.js'
import {listEditor} from '../list-editor.js'
import {GRANTED_ROLES} from './model.js'
import {choicesOf, GRADES} from './options.js'

/**
 * @typedef {object} PanelContext
 * @property {import('./model.js').Draft} draft
 * @property {import('./model.js').Draft} saved
 * @property {boolean} isNew
 * @property {import('../config/model.js').Config} config
 * @property {import('../section.js').SectionContext['user']} user
 * @property {() => void} onChange
 */

const CHATS_MAX = 20

/**
 * Builds an event handler that passes the event's control to `update`.
 * @param {(control: HTMLInputElement) => void} update
 */
const withControl = update => (/** @type {Event} */ event) => update(/** @type {HTMLInputElement} */ (event.target))

/** Builds the name, site, routing and channels. @param {PanelContext} context */
export function profilePanel({draft, saved, isNew, config, user, onChange}) {
  const choices = choicesOf(config)
  for (const [value, label] of Object.entries(draft.newSkills)) choices.skill.push({value, label})

  const login = field({
    label: t('admin-login'),
    name: 'id',
    value: draft.id,
    required: true,
    maxlength: 63,
    autocomplete: 'off',
    autocapitalize: 'none',
    hint: t('admin-login-hint'),
    oninput: withControl(({value}) => {
      draft.id = value.trim()
    }),
  })
  const name = field({
    label: t('admin-display-name'),
    name: 'name',
    value: draft.name,
    required: true,
    autocomplete: 'off',
    oninput: withControl(({value}) => {
      const isSuggested = isNew && draft.id === suggestId(draft.name)
      draft.name = value.trim()
      if (!isSuggested) return
      draft.id = suggestId(draft.name)
      for (const input of login.querySelectorAll('input')) input.value = draft.id
    }),
  })
  const site = field({
    label: t('admin-home-site'),
    name: 'home_site',
    type: 'select',
    options: homeSiteOptions(choices.site, config, saved.site),
    value: draft.site,
    oninput: withControl(({value}) => {
      draft.site = value
    }),
  })
  const phone = field({
    label: t('admin-phone'),
    name: 'phone',
    value: draft.phone,
    disabled: draft.softphone,
    autocomplete: 'off',
    oninput: withControl(({value}) => {
      draft.phone = value.trim()
    }),
  })
  const softphone = h('input', {
    class: 'switch',
    type: 'checkbox',
    role: 'switch',
    name: 'softphone',
    checked: draft.softphone,
    oninput: withControl(({checked}) => {
      draft.softphone = checked
      phone.querySelector('input')?.toggleAttribute('disabled', checked)
    }),
  })
  const chats = field({
    label: t('admin-chats'),
    name: 'capacity',
    type: 'number',
    min: 0,
    max: CHATS_MAX,
    required: true,
    value: String(draft.chats),
    oninput: withControl(({value}) => {
      draft.chats = Number(value)
    }),
  })

  /** @param {string} name */
  function createSkill(name) {
    const id = suggestId(name)
    if (id && !choices.skill.some(skill => skill.value === id)) draft.newSkills[id] = name
    return id
  }
  /** @param {'queue' | 'skill' | 'team'} kind */
  const list = kind => {
    const name = /** @type {const} */ (`${kind}s`)
    return {kind, options: choices[kind], values: draft[name], saved: saved[name], onChange}
  }
  const section = (/** @type {Node[]} */ ...children) =>
    h('fieldset', {class: 'admin-panel admin-agent-only'}, ...children)
  const identity = section(h('div', {class: 'field-pair'}, name, site))
  const routing = section(
    listEditor({...list('queue'), levels: GRADES.queue, hint: t('admin-queues-hint')}),
    listEditor({
      ...list('skill'),
      levels: GRADES.skill,
      hint: t('admin-skills-hint'),
      create: canEdit(config, user, 'skill') ? createSkill : undefined,
    }),
    listEditor({...list('team'), create: suggestId}),
    h(
      'section',
      {class: 'form-section'},
      h('h3', null, t('admin-channels')),
      h('div', {class: 'field-pair'}, phone, chats),
      h('label', {class: 'row'}, softphone, t('admin-softphone')),
    ),
  )

  const isEditable = canEdit(config, user, 'agent')
  const showAgentFields = () => {
    for (const part of [identity, routing]) {
      part.hidden = !draft.isAgent
      part.toggleAttribute('disabled', !draft.isAgent || !isEditable)
    }
  }
  showAgentFields()
  const isAgent = h('input', {
    class: 'switch',
    type: 'checkbox',
    role: 'switch',
    name: 'agent',
    checked: draft.isAgent,
    disabled: !isEditable,
    oninput: withControl(({checked}) => {
      draft.isAgent = checked
      showAgentFields()
    }),
  })
  const toggle = h('label', {class: 'row'}, isAgent, t('admin-is-agent'))
  return h('div', {class: 'admin-panel'}, identity, isNew && login, toggle, routing)
}

/** Builds the roles and their scope. @param {PanelContext} context */
export function rolesPanel({draft, saved, config, user, onChange}) {
  const choices = choicesOf(config)
  const limits = /** @type {const} */ (['team', 'queue', 'site']).map(kind => {
    const name = /** @type {const} */ (`${kind}s`)
    return listEditor({
      kind,
      options: choices[kind],
      values: draft.scope[name],
      saved: saved.scope[name],
      create: kind === 'team' ? suggestId : undefined,
      onChange,
    })
  })
  const explanation = h('small', null, t('admin-scope-hint'))
  const heading = h('div', {class: 'lines'}, h('h3', null, t('admin-scope')), explanation)
  const scope = h('div', {class: 'admin-panel admin-scope'}, heading, ...limits)
  const showScope = () => {
    const isLimited = Object.values(draft.scope).some(set => Object.keys(set).length)
    scope.hidden = Boolean(draft.roles.admin) || !(Object.keys(draft.roles).length || isLimited)
  }
  showScope()

  const roles = GRANTED_ROLES.map(role => {
    const box = h('input', {
      type: 'checkbox',
      name: 'roles',
      value: role,
      checked: Boolean(draft.roles[role]),
      oninput: withControl(({checked}) => {
        if (checked) draft.roles[role] = 1
        else delete draft.roles[role]
        showScope()
      }),
    })
    const hint = h('small', null, t(`admin-role-${role}-hint`))
    const text = h('span', {class: 'lines'}, t(`admin-role-${role}`), hint)
    return h('label', {class: 'choice admin-role'}, box, text)
  })
  const legend = h('legend', {class: 'label'}, t('admin-roles'))
  const list = h('fieldset', {class: 'field'}, legend, h('div', {class: 'choices'}, ...roles))
  const disabled = !canEdit(config, user, 'principal')
  return h('fieldset', {class: 'admin-panel', disabled}, list, scope)
}
