/** Provides the browser globals that modules need when they load, and the English messages. */
import '../browser.js'
import {readdirSync, readFileSync} from 'node:fs'
import {addMessages} from '../../app/core/i18n.js'

globalThis.HTMLElement ??= class {}
globalThis.customElements ??= {define() {}}

const directory = new URL('../../locales/en/', import.meta.url)
for (const name of readdirSync(directory)) addMessages(readFileSync(new URL(name, directory), 'utf8'))
