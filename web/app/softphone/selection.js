/** Records which agent uses this browser as a phone. */

const STORAGE_KEY = 'quorumcall.softphone'

/** Returns the id of the agent who has selected "This computer", if any. All tabs share the selection. */
export const softphoneAgent = () => localStorage.getItem(STORAGE_KEY)

/** @param {string} agent */
export const selectSoftphone = agent => localStorage.setItem(STORAGE_KEY, agent)

export const deselectSoftphone = () => localStorage.removeItem(STORAGE_KEY)

/** @param {string | null | undefined} name A phone's name in the cluster. */
export const isSoftphone = name => Boolean(name?.startsWith('browser:'))
