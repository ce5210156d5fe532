// The running configuration, and who may edit it. Entries have the form of centre.toml's tables.

import {banner} from '../../../components/widgets.js'
import {get} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {language, t} from '../../../core/i18n.js'

/** @typedef {import('../section.js').SectionContext['user']} User */
/** @typedef {'skill' | 'calendar' | 'queue' | 'flow' | 'script' | 'channel' | 'agent' | 'break' | 'disposition' | 'principal'} Kind */
/** @typedef {{id: string, [field: string]: any}} Entry An absent field has its default value. */
/** @typedef {{revision: number, entry: Entry}} ConfigObject */

/**
 * @typedef {Record<`${Kind | 'site'}s`, ConfigObject[]> & {
 *   owners: Record<Kind, 'file' | 'web'>, time_zone: string | null, feature_level: number,
 *   name: string | null, country: string | null, witness_sites: string[]
 * }} Config
 */

/**
 * @typedef {object} Edit
 * @property {Kind} kind
 * @property {string} id
 * @property {Record<string, any> | null} entry The whole entry, or null to remove the object.
 * @property {boolean} [isNew] Whether the id must be unused.
 */

/** The feature level of channels and of the guided set-up. */
export const CHANNELS_LEVEL = 6
const ID_LENGTH_MAX = 63
/** Cyrillic letters, each followed by its Latin form. */
const TRANSLITERATION = new Map(
  'аa бb вv гh ґg дd еe ёe єye жzh зz иy іi їi йi кk лl мm нn оo пp рr сs тt уu фf хkh цts чch шsh щshch ъ ыy ь эe юiu яia ßss łl'
    .split(' ')
    .map(pair => [pair[0], pair.slice(1)]),
)

/** @returns {Promise<Config>} */
export const loadConfig = () => get('/v1/config', undefined, {slow: true})

/**
 * @param {Config | undefined} config
 * @param {string} kind
 * @param {string} id
 */
export function findObject(config, kind, id) {
  return config?.[`${/** @type {Kind} */ (kind)}s`]?.find(({entry}) => entry.id === id)
}

/**
 * Returns an object's display name, or its id if it has none.
 * @param {Config | undefined} config
 * @param {string} kind
 * @param {string} id
 * @returns {string}
 */
export const nameIn = (config, kind, id) => findObject(config, kind, id)?.entry.name ?? id

/** @param {Kind} kind */
const roleFor = kind => (kind === 'principal' || kind === 'channel' ? 'admin' : 'supervisor')

/**
 * @param {Config} config
 * @param {User} user
 * @param {Kind} kind
 */
export function canEdit(config, user, kind) {
  // Channels have no owner.
  return (kind === 'channel' || config.owners[kind] === 'web') && user.roles.includes(roleFor(kind))
}

/**
 * Builds a banner that says why the user cannot edit some of `kinds`, or returns null.
 * @param {Config} config
 * @param {User} user
 * @param {...Kind} kinds
 */
export function readOnlyNotice(config, user, ...kinds) {
  const locked = kinds.filter(kind => !canEdit(config, user, kind))
  if (locked.length === 0) return null
  const names = new Intl.ListFormat(language()).format(locked.map(it => t(`config-kinds-${it}`)))
  const title = t('config-read-only', {kinds: names})
  if (locked.every(kind => config.owners[kind] === 'web')) {
    return banner({tone: 'neutral', title, detail: t(`config-needs-${roleFor(locked[0])}`)})
  }
  const link = h('a', {class: 'btn btn--sm', href: '/admin/configuration'}, t('config-ownership'))
  return banner({tone: 'accent', title, detail: t('config-file-owned'), actions: [link]})
}

/**
 * Returns the teams that agents belong to or that scopes name, sorted.
 * @param {Config} config
 * @returns {string[]}
 */
export function teamsOf(config) {
  const lists = [
    ...config.agents.map(({entry}) => entry.teams ?? []),
    ...config.principals.map(({entry}) => entry.only?.teams ?? []),
  ]
  return [...new Set(lists.flat())].sort()
}

/** Derives an id from a name. It is empty if the name has no usable letters. @param {string} name */
export function suggestId(name) {
  const latin = [...name.normalize().toLowerCase()].map(it => TRANSLITERATION.get(it) ?? it)
  const plain = latin
    .join('')
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\p{M}'’ʼ]/gu, '')
  return (plain.match(/[a-z0-9]+/g) ?? []).join('-').slice(0, ID_LENGTH_MAX)
}
