// The command that changes a node's address.

/** Matches `HOST:PORT`, which needs no quoting in a shell unless the host is an IPv6 address. */
const ADDRESS = /^(\[[0-9a-f:.]+\]|[a-z0-9][a-z0-9._-]*):\d{1,5}$/i

/**
 * Returns the command that gives a node a new address, or null if `address` is invalid.
 * @param {string} installation @param {number} node @param {string} address
 */
export function addressCommand(installation, node, address) {
  if (!ADDRESS.test(address)) return null
  const quoted = address.startsWith('[') ? `'${address}'` : address
  return installation === 'separate'
    ? `quorumcall node address ${node} ${quoted}`
    : `quorumcall serve --address ${quoted}`
}
