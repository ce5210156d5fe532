// Service accounts, and the accounts that may own an API key.

/** @typedef {import('../accounts.js').Account} Account */
/** @typedef {{id: string, roles?: string[], site?: string}} ServiceEntry */
/** @typedef {{entry: ServiceEntry, account?: Account}} ServiceAccount */

/**
 * Returns the principals of integrations and wallboards. Gateways belong to their sites.
 * @param {{agents: {entry: any}[], principals: {entry: any}[]}} config
 * @param {Account[]} accounts
 * @returns {ServiceAccount[]}
 */
export function serviceAccounts(config, accounts) {
  const agents = new Set(config.agents.map(({entry}) => entry.id))
  const byId = new Map(accounts.map(account => [account.principal, account]))
  const all = config.principals.map(({entry}) => ({entry, account: byId.get(entry.id)}))
  return all.filter(({entry: {id, roles = []}, account}) => {
    if (agents.has(id) || roles.includes('gateway')) return false
    const hasOnlyKeys = account?.api_keys.length && !account.password_set_at && !account.sso
    return roles.includes('ingress') || roles.includes('wallboard') || Boolean(hasOnlyKeys)
  })
}

/**
 * Returns the accounts that may own an API key, service accounts first.
 * @param {{principals: {entry: any}[]}} config
 * @param {Account[]} accounts
 */
export function keyOwners(config, accounts) {
  // Roles from SSO groups do not last.
  const rolesOf = new Map(config.principals.map(({entry}) => [entry.id, entry.roles ?? []]))
  const isOwner = (/** @type {Account} */ {principal, deactivated}) => {
    /** @type {string[]} */
    const roles = rolesOf.get(principal) ?? []
    return !deactivated && !roles.includes('gateway') && roles.some(role => role !== 'wallboard')
  }
  const rank = (/** @type {Account} */ {roles}) => (roles.includes('ingress') ? 0 : 1)
  return accounts.filter(isOwner).sort((a, b) => rank(a) - rank(b))
}

/** The roles that have something to do in the console. */
const CONSOLE_ROLES = ['admin', 'supervisor', 'operator', 'viewer']

/**
 * Returns the accounts that may own an SSH key.
 * @param {{principals: {entry: any}[]}} config
 * @param {Account[]} accounts
 */
export const sshKeyOwners = (config, accounts) =>
  keyOwners(config, accounts).filter(({roles}) => roles.some(role => CONSOLE_ROLES.includes(role)))

/** Recognises a private key, so that it never leaves the browser. @param {string} text */
export const isPrivateKey = text => /PRIVATE KEY|PuTTY-User-Key-File/.test(text)

/**
 * Returns the account to which the public key in `text` is registered.
 * @param {string} text
 * @param {Account[]} accounts
 */
export function holderOf(text, accounts) {
  // PuTTY wraps the key's lines.
  const compact = text.replace(/\s/g, '')
  return accounts.find(account => account.ssh_public_keys?.some(({key}) => compact.includes(key.split(' ')[1])))
}
