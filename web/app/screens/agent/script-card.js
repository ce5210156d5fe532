/** An interaction's script. The browser keeps each answer until the cluster has confirmed it. */
import {remember} from '../../../kept.js'
import {isOpen} from '../../../link.js'
import {follow} from '../../components/script/path.js'
import {ScriptRunner} from '../../components/script/runner.js'
import {banner, button} from '../../components/widgets.js'
import {loadStyles} from '../../core/assets.js'
import {h, setText} from '../../core/dom.js'
import {isolate} from '../../core/format.js'
import {loadMessages, nameOf, t} from '../../core/i18n.js'
import {codeOf, reportFailure} from './errors.js'
import {delay} from './interaction.js'
import {customerName} from './model.js'

/**
 * @typedef {import('../../components/script/path.js').Answers} Answers
 * @typedef {import('../../../kept.js').Kept & {answers?: Answers}} SavedState
 * @typedef {{entry: import('../../components/script/path.js').Script, revision: number, answers: Answers}} ContactScript
 */

const RETRY_MS = 1_000
/** How long the cluster accepts answers after their contact has closed. */
const LATE_MINUTES = 5
/** The rejections of an action that did not reach a session in time. */
const TRANSIENT = ['too-late', 'no-session']
/** The rejections of a script that was changed or deleted before its first answer. */
const OUTDATED = ['stale-revision', 'unknown']

export const loadResources = () => Promise.all([loadMessages('script'), loadStyles('script')])

export class ScriptCard {
  #title = h('h3', {class: 'truncate', dir: 'auto'})
  #status = h('small', {class: 'push'})
  /** The answers that the cluster has not confirmed. @type {Answers | undefined} */
  #unsent
  /** Settles when no answers are unsent. @type {Promise<void> | undefined} */
  saving
  /** Whether the cluster no longer accepts answers. */
  #isExpired = false

  /** @param {import('./workspace.js').Workspace} workspace @param {import('./interaction.js').Interaction} interaction */
  constructor(workspace, interaction) {
    this.interaction = interaction
    this.runner = new ScriptRunner(
      answers => this.#submit(answers),
      id => nameOf(workspace.choices.dispositions.find(code => code.id === id) ?? {name: id}),
    )
    const head = h('div', {class: 'card__head'}, this.#title, this.#status)
    this.element = h('div', {class: 'card script-card', hidden: true}, head, this.runner.element)
    // A reload interrupted the request.
    const {answers} = /** @type {SavedState} */ (interaction.saved)
    if (answers) this.#submit(answers)
  }

  get #script() {
    return this.interaction.screenPop?.script
  }

  render() {
    const script = this.#script
    const {isLive, contact} = this.interaction
    this.element.hidden = !script || !isLive
    if (!script) return
    const answers = this.#unsent ?? script.answers
    setText(this.#title, script.entry.name)
    setText(this.#status, this.#unsent ? t('script-saving') : Object.keys(answers).length ? t('script-saved') : '')
    this.runner.render({script: script.entry, answers, attributes: contact.attributes})
  }

  /**
   * Handles the end of the contact. If its wrap-up ran out in the middle of the script, the card moves to `container`,
   * where the agent can finish it.
   * @param {Element} container
   */
  onContactEnded(container) {
    const {interaction, element} = this
    const script = this.#script
    delay(LATE_MINUTES * 60_000).then(() => {
      this.#isExpired = true
      element.remove()
    })
    if (!script || interaction.isCompleted || interaction.contact.state !== 'wrap-up') return
    const answers = this.#unsent ?? script.answers
    const focused = /** @type {HTMLElement | null} */ (element.querySelector(':focus'))
    const isStarted = focused || Object.keys(answers).length > 0
    if (!isStarted || !follow(script.entry, answers).step) return
    element.prepend(
      banner({
        tone: 'warn',
        title: t('script-late', {customer: isolate(customerName(interaction.contact))}),
        detail: t('script-late-detail', {minutes: LATE_MINUTES}),
        actions: button(t('action-dismiss'), {small: true, onclick: () => element.remove()}),
      }),
    )
    container.prepend(element)
    focused?.focus()
  }

  /** @param {Answers} answers */
  #submit(answers) {
    const isIdle = !this.#unsent
    this.#setUnsent(answers)
    if (isIdle) this.saving = this.#save()
    this.render()
  }

  /** @param {Answers | undefined} answers */
  #setUnsent(answers) {
    this.#unsent = answers
    if (this.interaction.isActive) remember(this.interaction.contact, /** @type {SavedState} */ ({answers}))
    this.interaction.onChange()
  }

  /** Sends one request at a time, so that an older path cannot overtake a newer one. */
  async #save() {
    while (this.#unsent && this.#script) {
      const [script, answers] = [this.#script, this.#unsent]
      try {
        await this.#send(script, answers)
        if (this.#unsent === answers) break
      } catch (error) {
        if (await this.#prepareRetry(error, script)) continue
        reportFailure(error)
        break
      }
    }
    this.#setUnsent(undefined)
    // The workspace no longer renders the card of a closed contact.
    this.render()
  }

  /** Stores `answers`, and mirrors the cluster's change of the disposition. @param {ContactScript} script @param {Answers} answers */
  async #send(script, answers) {
    const {interaction} = this
    const {entry, revision} = script
    const {answered, ending} = follow(entry, answers)
    await interaction.send('answer-script', {script: entry.id, revision, answers: answered.map(({value}) => value)})
    const previous = follow(entry, script.answers).ending
    script.answers = answers
    if (interaction.isActive && ending !== previous && (ending || interaction.saved.disposition === previous))
      remember(interaction.contact, {disposition: ending})
  }

  /** Resolves to whether another attempt can succeed. @param {unknown} error @param {ContactScript} sent */
  async #prepareRetry(error, sent) {
    if (this.#isExpired) return false
    if (isOpen(error) || TRANSIENT.includes(codeOf(error))) return delay(RETRY_MS).then(() => true)
    if (!OUTDATED.includes(codeOf(error))) return false
    await this.interaction.loadScreenPop()
    return this.#script?.entry.id === sent.entry.id && this.#script.revision !== sent.revision
  }
}
