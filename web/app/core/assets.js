/** Locates the files of the running version. */

/** Returns the URL of a file of `web/`. @param {string} path */
export const assetUrl = path => new URL(`../../${path}`, import.meta.url).href

/** @type {Map<string, Promise<unknown>>} */
const styleSheets = new Map()

/** Loads `styles/NAME.css`, unless the document already links to it. @param {string} name */
export function loadStyles(name) {
  const href = assetUrl(`styles/${name}.css`)
  const isLinked = [...document.styleSheets].some(sheet => sheet.href === href)
  if (!isLinked && !styleSheets.has(name)) {
    const link = Object.assign(document.createElement('link'), {rel: 'stylesheet', href})
    styleSheets.set(name, new Promise((onload, onerror) => Object.assign(link, {onload, onerror})))
    document.head.append(link)
  }
  return styleSheets.get(name)
}
