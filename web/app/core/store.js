/** Observable state. */

/**
 * @typedef {{teams: string[], queues: string[], sites: string[]} | null} Scope Null means unrestricted.
 * @typedef {object} User The response of `GET /seat/me`. A wallboard has no name and no expiry.
 * @property {string} person The user name.
 * @property {string} name
 * @property {string[]} roles
 * @property {boolean} agent
 * @property {Scope} [reads] Absent from gateways before 0.1.6.
 * @property {Scope} supervises
 * @property {Scope} closes The scope for closing queues, which operators may also do.
 * @property {string} site The site of the gateway that responded.
 * @property {string[]} gateways
 * @property {string | null} [centre_address] The web app's origin under the name that all sites share.
 * @property {string | null} until When the sign-in expires.
 * @property {boolean} renewed Whether the identity provider keeps renewing the sign-in.
 * @property {boolean} [island] Whether the gateway's site is in island mode.
 * @property {boolean} [softphone] Whether the gateway offers the softphone.
 * @property {string | null} [time_zone]
 * @property {string | null} [notice] The gateway's label for all screens, such as "Test system".
 * @property {string} [now] The gateway's clock.
 *
 * @typedef {'online' | 'stale' | 'offline'} Connection
 * @typedef {{user: User | null, connection: Connection, island: string | null, alarms: number, isUpgraded?: boolean}} AppState
 */

/** @template {object} State */
export class Store {
  /** @type {Set<(state: State) => void>} */
  #watchers = new Set()

  /** @param {State} initial */
  constructor(initial) {
    this.state = initial
  }

  /** Merges `changes` into the state, and notifies the watchers if a value differs. @param {Partial<State>} changes */
  set(changes) {
    const names = /** @type {(keyof State)[]} */ (Object.keys(changes))
    if (names.every(name => Object.is(changes[name], this.state[name]))) return
    this.state = {...this.state, ...changes}
    for (const watcher of [...this.#watchers]) watcher(this.state)
  }

  /** Calls `watcher` now and after each change. @param {(state: State) => void} watcher @param {AbortSignal} [signal] */
  watch(watcher, signal) {
    if (signal?.aborted) return
    this.#watchers.add(watcher)
    signal?.addEventListener('abort', () => this.#watchers.delete(watcher))
    watcher(this.state)
  }
}

export const store = new Store(/** @type {AppState} */ ({user: null, connection: 'online', island: null, alarms: 0}))

/** Returns whether the user has any of `roles`. @param {string[]} roles */
export const hasRole = (...roles) => roles.some(role => store.state.user?.roles.includes(role))

/** Returns the part of the centre that the user may read. */
export const readScope = () => store.state.user?.reads ?? null

/**
 * Returns whether the user may read the figures of the whole centre, or of at least one queue, site or agent.
 * An agent's figures span all queues, so a queue's scope does not include them.
 * @param {'centre' | 'queue' | 'site' | 'agent'} kind
 */
export function canRead(kind) {
  const scope = readScope()
  if (!scope) return true
  const {queues, sites, teams} = scope
  return {centre: [], queue: queues, site: sites, agent: [...teams, ...sites]}[kind].length > 0
}
