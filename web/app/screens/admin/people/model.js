// People as the administrator sees them. A person is an agent, a principal with roles, or both,
// under one id, together with the account's credentials.
import {searchKey} from '../../../core/search.js'

/** @typedef {import('../accounts.js').Account} Account */
/** @typedef {Record<string, number>} Levels */
/** @typedef {{teams?: string[], queues?: string[], sites?: string[]}} Scope */
/** @typedef {{id: string, roles?: string[], only?: Scope}} PrincipalEntry */
/** @typedef {'active' | 'invited' | 'no-password' | 'deactivated'} Status */
/** @typedef {{kind: 'agent' | 'principal' | 'skill', id: string, entry: any, isNew?: boolean}} Edit */

/**
 * @typedef {object} AgentEntry
 * @property {string} id
 * @property {string} [name]
 * @property {string} home_site
 * @property {Levels} [queues]
 * @property {Levels} [skills]
 * @property {string[]} [teams]
 * @property {string | {name: string, site?: string}} [phone]
 * @property {boolean} [softphone]
 * @property {Levels} [capacity]
 */

/**
 * @typedef {object} Person
 * @property {string} id
 * @property {string} name
 * @property {string[]} roles Includes `agent`.
 * @property {AgentEntry} [agent]
 * @property {PrincipalEntry} [principal]
 * @property {Account} [account]
 */

/**
 * The contents of the form. Sets of ids are `Levels` in which every level is 1.
 * @typedef {object} Draft
 * @property {string} id
 * @property {string} name
 * @property {boolean} isAgent
 * @property {string} site
 * @property {string} phone
 * @property {boolean} softphone
 * @property {number} chats
 * @property {Levels} queues
 * @property {Levels} skills
 * @property {Levels} teams
 * @property {Levels} roles
 * @property {{teams: Levels, queues: Levels, sites: Levels}} scope
 * @property {Record<string, string>} newSkills The names of skills to create, by id.
 */

/** The roles that an administrator can give to a person, most powerful first. */
export const GRANTED_ROLES = ['admin', 'supervisor', 'operator', 'listener', 'viewer']
/** The roles of programs, which have keys or certificates instead of passwords. */
const MACHINE_ROLES = ['ingress', 'gateway', 'wallboard']
const CHATS_DEFAULT = 3

const toSet = (/** @type {string[]} */ ids = []) => Object.fromEntries(ids.map(id => [id, 1]))
const idsOf = (/** @type {Levels} */ set) => Object.keys(set).sort()

/**
 * Joins agents, principals and accounts. Service accounts are omitted.
 * @param {{agents: {entry: any}[], principals: {entry: any}[]}} config
 * @param {Account[]} accounts
 * @returns {Person[]}
 */
export function joinPeople(config, accounts) {
  /** @type {Map<string, Person>} */
  const people = new Map()
  for (const {entry: agent} of config.agents) {
    people.set(agent.id, {id: agent.id, name: agent.name ?? agent.id, roles: ['agent'], agent})
  }
  for (const {entry} of config.principals) {
    /** @type {PrincipalEntry} */
    const principal = entry
    const {id, roles = []} = principal
    const person = people.get(id)
    if (!person && roles.some(role => MACHINE_ROLES.includes(role))) continue
    const all = [...GRANTED_ROLES.filter(role => roles.includes(role)), ...(person?.roles ?? [])]
    people.set(id, {id, name: id, ...person, roles: all, principal})
  }
  for (const account of accounts) {
    const {principal: id} = account
    const person = people.get(id)
    if (person) person.account = account
    // This person's roles come from groups at the SSO provider.
    else if (account.sso) people.set(id, {id, name: id, roles: [], account})
  }
  return [...people.values()]
}

/**
 * @param {Account} [account]
 * @returns {Status}
 */
export function statusOf(account) {
  if (account?.deactivated) return 'deactivated'
  if (account?.password_set_at || account?.sso || account?.sessions || account?.certificates) return 'active'
  return account?.invited_until ? 'invited' : 'no-password'
}

/**
 * @param {Person[]} people
 * @param {{text?: string, role?: string, site?: string, team?: string, status?: string}} filter
 */
export function filterPeople(people, {text = '', role, site, team, status}) {
  const words = searchKey(text).split(/\s+/)
  return people.filter(person => {
    const names = searchKey(`${person.name} ${person.id}`)
    return (
      words.every(word => names.includes(word)) &&
      (!role || person.roles.includes(role)) &&
      (!site || person.agent?.home_site === site) &&
      (!team || person.agent?.teams?.includes(team)) &&
      (!status || statusOf(person.account) === status)
    )
  })
}

/**
 * @param {Person | undefined} person Undefined for a new person.
 * @param {string} defaultSite
 * @returns {Draft}
 */
export function draftOf(person, defaultSite) {
  const {agent, principal} = person ?? {}
  const phone = agent?.phone
  const only = principal?.only
  return {
    id: person?.id ?? '',
    name: person?.name ?? '',
    isAgent: !person || Boolean(agent),
    site: agent?.home_site ?? defaultSite,
    phone: typeof phone === 'object' ? phone.name : (phone ?? ''),
    softphone: Boolean(agent?.softphone),
    chats: agent?.capacity?.chat ?? CHATS_DEFAULT,
    queues: {...agent?.queues},
    skills: {...agent?.skills},
    teams: toSet(agent?.teams),
    roles: toSet(principal?.roles),
    scope: {teams: toSet(only?.teams), queues: toSet(only?.queues), sites: toSet(only?.sites)},
    newSkills: {},
  }
}

/**
 * Counts the values that differ between two drafts, or between two parts of them.
 * @param {any} saved
 * @param {any} edited
 * @returns {number}
 */
export function countChanges(saved, edited) {
  if (typeof saved !== 'object' || typeof edited !== 'object') return saved === edited ? 0 : 1
  const keys = new Set([...Object.keys(saved), ...Object.keys(edited)])
  keys.delete('newSkills')
  return [...keys].reduce((sum, key) => sum + countChanges(saved[key], edited[key]), 0)
}

/**
 * @param {Draft} draft
 * @param {AgentEntry} [old] Supplies the fields that the form lacks.
 * @returns {AgentEntry}
 */
function agentOf(draft, old) {
  const {id, name, site, queues, skills} = draft
  /** @type {AgentEntry} */
  const agent = {...old, id, name, home_site: site, queues, skills, teams: idsOf(draft.teams)}
  if (draft.softphone) agent.softphone = true
  else delete agent.softphone
  if (!draft.phone || draft.softphone) delete agent.phone
  else if (typeof old?.phone === 'object') agent.phone = {...old.phone, name: draft.phone}
  else agent.phone = draft.phone
  if (draft.chats !== (old?.capacity?.chat ?? CHATS_DEFAULT)) {
    agent.capacity = {...old?.capacity, chat: draft.chats}
  }
  return agent
}

/**
 * @param {Draft} draft
 * @param {PrincipalEntry} [old]
 * @returns {PrincipalEntry | null}
 */
function principalOf(draft, old) {
  const roles = idsOf(draft.roles)
  const limits = Object.entries(draft.scope).filter(([, set]) => idsOf(set).length)
  // A scope without roles limits the roles that single sign-on grants.
  if (!roles.length && (!limits.length || old?.roles?.length)) return null
  /** @type {PrincipalEntry} */
  const principal = {...old, id: draft.id, roles}
  delete principal.only
  if (limits.length && !draft.roles.admin) {
    principal.only = Object.fromEntries(limits.map(([kind, set]) => [kind, idsOf(set)]))
  }
  return principal
}

/**
 * Returns the configuration edits that save a draft. An unchanged agent or principal is omitted,
 * because the user may be allowed to edit only the other.
 * @param {Draft} draft
 * @param {Person} [person]
 * @returns {Edit[]}
 */
export function editsOf(draft, person) {
  const {id} = draft
  const {roles, scope, ...profile} = draft
  const {roles: savedRoles, scope: savedScope, ...savedProfile} = draftOf(person, draft.site)
  /** @type {Edit[]} */
  const edits = []
  if (draft.isAgent && countChanges(savedProfile, profile)) {
    for (const [id, name] of Object.entries(draft.newSkills)) {
      if (draft.skills[id]) edits.push({kind: 'skill', id, entry: {id, name}, isNew: true})
    }
    edits.push({kind: 'agent', id, entry: agentOf(draft, person?.agent), isNew: !person?.agent})
  } else if (!draft.isAgent && person?.agent) {
    edits.push({kind: 'agent', id, entry: null})
  }
  if (countChanges([savedRoles, savedScope], [roles, scope])) {
    const entry = principalOf(draft, person?.principal)
    if (entry) edits.push({kind: 'principal', id, entry, isNew: !person?.principal})
    else if (person?.principal) edits.push({kind: 'principal', id, entry})
  }
  return edits
}

/**
 * Returns the edits that apply one operation to several people.
 * @param {Person[]} people
 * @param {{kind: string, id: string, level?: number, remove?: boolean}} operation `kind` is
 *   `queue`, `skill`, `team`, `site` or `role`.
 * @returns {Edit[]}
 */
export function bulkEdits(people, {kind, id, level = 1, remove = false}) {
  return people.flatMap(person => {
    if (kind !== 'role' && !person.agent) return []
    const draft = draftOf(person, '')
    const set = {queue: draft.queues, skill: draft.skills, team: draft.teams, role: draft.roles}[kind]
    if (!set) draft.site = id
    else if (remove) delete set[id]
    else set[id] = level
    return editsOf(draft, person)
  })
}

/**
 * Returns the edits that remove people from the configuration.
 * @param {Person[]} people
 * @returns {Edit[]}
 */
export function removalEdits(people) {
  const kinds = /** @type {const} */ (['agent', 'principal'])
  return people.flatMap(person => kinds.filter(kind => person[kind]).map(kind => ({kind, id: person.id, entry: null})))
}
