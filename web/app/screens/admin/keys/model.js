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
