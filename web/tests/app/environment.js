/** Provides the browser globals that modules need when they load, and the English messages. */
import '../browser.js'
import {readdirSync, readFileSync} from 'node:fs'
import {addMessages} from '../../app/core/i18n.js'

globalThis.HTMLElement ??= class {}
globalThis.customElements ??= {define() {}}
// An open channel would keep the test's process alive.
globalThis.BroadcastChannel = class extends BroadcastChannel {
  constructor(name) {
    super(name)
    this.unref()
  }
}

const directory = new URL('../../locales/en/', import.meta.url)
for (const name of readdirSync(directory)) addMessages(readFileSync(new URL(name, directory), 'utf8'))
