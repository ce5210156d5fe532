/** The dialogs and secondary panes, which are not part of the workspace's first download. */

/** A module did not arrive. Browsers do not request it again until the page is reloaded. */
export class LoadError extends Error {}

/** @param {unknown} cause @returns {never} */
function fail(cause) {
  throw new LoadError('failed to load a module', {cause})
}

export const lazy = {
  target: () => import('./dialogs/target.js').catch(fail),
  dial: () => import('./dialogs/dial.js').catch(fail),
  callback: () => import('./dialogs/callback.js').catch(fail),
  doNotCall: () => import('./dialogs/do-not-call.js').catch(fail),
  identify: () => import('./dialogs/identify.js').catch(fail),
  phone: () => import('./dialogs/phone.js').catch(fail),
  contactList: () => import('./contact-list.js').catch(fail),
  search: () => import('./search.js').catch(fail),
  script: async () => {
    const module = await import('./script-card.js').catch(fail)
    await module.loadResources().catch(fail)
    return module
  },
  conversation: async () => {
    const module = await import('./conversation/index.js').catch(fail)
    await module.loadResources().catch(fail)
    return module
  },
}

/** Loads the softphone with its messages and styles. It is not prefetched, because agents with desk phones never need it. */
export async function loadSoftphone() {
  const module = await import('./softphone.js').catch(fail)
  await module.loadResources().catch(fail)
  return module
}

/** Loads every module while the page's own site is up: after a failover, no other site may serve scripts. */
export const prefetch = () => Promise.allSettled(Object.values(lazy).map(load => load()))
