/** The agent's current phone. Loads and runs the softphone while "This computer" is selected. */
import {get} from '../../core/api.js'
import {t} from '../../core/i18n.js'
import {store} from '../../core/store.js'
import {deselectSoftphone, isSoftphone, selectSoftphone, softphoneAgent} from '../../softphone/selection.js'
import {reportFailure} from './errors.js'
import {loadSoftphone} from './lazy.js'

const RETRY_MS = 3_000

export class AgentPhone {
  /** @type {import('./softphone.js').AgentSoftphone | undefined} */
  softphone
  /** The phone's name in the cluster. @type {string | null} */
  #name = null
  /** Resolves to whether the current session's phone was read. @type {Promise<boolean> | undefined} */
  #reading
  #wasSelected = false

  /** @param {import('./workspace.js').Workspace} workspace */
  constructor(workspace) {
    this.workspace = workspace
  }

  get isSoftphoneSelected() {
    return softphoneAgent() === this.workspace.agent
  }

  get label() {
    if (this.isSoftphoneSelected) return t('phone-this-computer')
    return this.#name && !isSoftphone(this.#name) ? t('agent-extension-number', {phone: this.#name}) : ''
  }

  /** Reads the phone from the cluster, where `centre.toml` may have assigned the softphone. Returns whether it could. */
  async read() {
    const current = await get('/seat/phone').catch(() => null)
    if (!current && store.state.user?.softphone) setTimeout(() => this.workspace.session.state && this.read(), RETRY_MS)
    this.#name = current?.phone ?? null
    if (isSoftphone(this.#name)) selectSoftphone(this.workspace.agent)
    this.workspace.invalidate()
    return Boolean(current)
  }

  /** Follows the session, and the selection, which another tab may change. */
  update() {
    const {state, over} = this.workspace.session
    this.#reading = state && (this.#reading ?? this.read())
    if (over && !this.softphone?.hasConversation) deselectSoftphone()
    if (this.isSoftphoneSelected !== this.#wasSelected) this.sync().catch(reportFailure)
    this.#wasSelected = this.isSoftphoneSelected
    this.softphone?.update()
  }

  /** Starts or stops the softphone to match the selection. */
  async sync() {
    if (this.isSoftphoneSelected) {
      const {AgentSoftphone} = await loadSoftphone()
      this.softphone ??= new AgentSoftphone(this.workspace)
    }
    // The selection may have ended during the download.
    if (this.isSoftphoneSelected) return
    this.softphone?.stop()
    this.softphone = undefined
  }

  /** Returns whether the agent may become available. A softphone that cannot take calls shows the reason. */
  async verify() {
    if (store.state.user?.softphone && !(await this.#reading)) await this.read()
    await this.sync()
    return this.softphone?.verify() ?? true
  }
}
