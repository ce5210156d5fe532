// DOM helpers. Nothing parses HTML, so texts stay texts and a page's Trusted Types policy is met.

const ICONS = {
  chat: 'M6 4h12a3 3 0 0 1 3 3v7a3 3 0 0 1-3 3h-6l-5 4v-4H6a3 3 0 0 1-3-3V7a3 3 0 0 1 3-3ZM8 9h8M8 12.5h5',
  down: 'm6 9 6 6 6-6',
  send: 'M12 19V5m-6 6 6-6 6 6',
  tick: 'm5 13 4 4L19 7',
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Record<string, string>} attributes
 * @param {(Node | string)[]} children
 */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag)
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value)
  element.append(...children)
  return element
}

/** @param {keyof typeof ICONS} name */
export function icon(name) {
  const [svg, path] = ['svg', 'path'].map(tag => document.createElementNS('http://www.w3.org/2000/svg', tag))
  svg.setAttribute('viewBox', '0 0 24 24')
  svg.setAttribute('aria-hidden', 'true')
  path.setAttribute('d', ICONS[name])
  svg.append(path)
  return svg
}

/** @type {(kind: string, label: string, onclick: () => void, image?: keyof typeof ICONS) => HTMLButtonElement} */
export function button(kind, label, onclick, image) {
  const element = h('button', {type: 'button', class: kind}, image ? icon(image) : label)
  if (image) element.setAttribute('aria-label', label)
  element.onclick = onclick
  return element
}

/**
 * Changes a text only if it differs, so that screen readers do not repeat a live region.
 * @type {(element: Element, text: string) => void}
 */
export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text
}
