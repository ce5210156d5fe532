/** Ties a drawer to the URL, so that it can be linked to and the Back button closes it. */
import {navigate} from '../../core/router.js'

/**
 * @typedef {import('./index.js').ActionContext & {onClose(): void}} DrawerContext
 *   Its `signal` is aborted when the URL no longer names the drawer.
 */

/**
 * @param {import('./index.js').ViewContext} context
 * @param {string} closedPath The view's path without a drawer.
 * @param {(segments: string[]) => string | undefined} idOf
 * @param {(context: DrawerContext, id: string) => void} open
 */
export function routeDrawer({live, user, signal, onLocation}, closedPath, idOf, open) {
  /** @type {{id: string, controller: AbortController} | undefined} */
  let shown
  signal.addEventListener('abort', () => shown?.controller.abort())
  onLocation(({segments}) => {
    const id = idOf(segments)
    if (id === shown?.id) return
    shown?.controller.abort()
    shown = undefined
    if (!id) return
    const controller = new AbortController()
    shown = {id, controller}
    const onClose = () => controller.signal.aborted || navigate(closedPath + location.search)
    open({live, user, signal: controller.signal, onClose}, id)
  })
}
