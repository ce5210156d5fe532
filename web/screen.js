/** Makes a wallboard of the screen in front of an admin. It gets a key of its own, and stays signed in without anybody. */
import {fillIn} from './dialogs.js'
import {write} from './figures.js'
import {askAt, gateways} from './link.js'
import {signOut} from './sign-in.js'
import {leave} from './signed-in.js'
import {t} from './text.js'

/** @param {import('./sign-in.js').Person} me */
export async function makeWallboard({roles}) {
  const may = roles.includes('admin')
  const filled = await fillIn('screen', form => {
    const [why, button] = /** @type {NodeListOf<HTMLElement>} */ (form.querySelectorAll('.bad, .main'))
    write(why, may ? '' : t('Only an admin can do this: ask one to sign in here.'))
    button.hidden = !may
  })
  if (!filled || !may) return
  // One gateway alone: each would make another key.
  await askAt(gateways()[0], 'POST', '/seat/screen', {})
  await leave(async () => (await signOut()) ?? '/wall')
}
