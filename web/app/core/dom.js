/** Builds and updates elements. Strings always become text nodes, never markup. */

/**
 * @typedef {Node | string | number | boolean | null | undefined | readonly unknown[]} Child
 * @typedef {Record<string, any> | null} Attributes
 */

/** ARIA attributes for which "false" differs from absence. */
const ARIA_TOGGLES = ['aria-pressed', 'aria-expanded', 'aria-checked', 'aria-selected']

/** The attributes that each element was last rendered with. @type {WeakMap<EventTarget, Record<string, any>>} */
const rendered = new WeakMap()

/** Calls the current handler, so that `patch` need not replace listeners. @param {Event} event */
function dispatch(event) {
  const element = /** @type {EventTarget} */ (event.currentTarget)
  const handler = rendered.get(element)?.[`on${event.type}`]
  if (handler) handler.call(element, event)
}

/** @param {Element} element @param {Record<string, any>} attributes */
function bind(element, attributes) {
  rendered.set(element, attributes)
  for (const name of Object.keys(attributes)) {
    if (typeof attributes[name] === 'function') element.addEventListener(name.slice(2), dispatch)
  }
}

/** @param {readonly unknown[]} children @returns {Node[]} */
function toNodes(children) {
  return children.flatMap(child => {
    if (Array.isArray(child)) return toNodes(child)
    if (child == null || typeof child === 'boolean' || child === '') return []
    if (child instanceof DocumentFragment) return [...child.childNodes]
    return child instanceof Node ? child : document.createTextNode(String(child))
  })
}

/** @param {Element} element @param {Attributes | undefined} attributes @param {Child[]} children */
function build(element, attributes, children) {
  for (const node of toNodes(children)) element.append(node)
  if (!attributes) return
  bind(element, attributes)
  for (const [name, given] of Object.entries(attributes)) {
    const value = Array.isArray(given) ? given.flat().filter(Boolean).join(' ') || null : given
    if (value == null || typeof value === 'function' || (value === false && !ARIA_TOGGLES.includes(name))) continue
    if (name === 'value' && element instanceof HTMLTextAreaElement) element.defaultValue = value
    else if (name === 'value' && element instanceof HTMLSelectElement) {
      for (const option of element.options) option.defaultSelected = option.value === String(value)
    } else element.setAttribute(name, value === true && !name.startsWith('aria-') ? '' : String(value))
  }
}

/**
 * Creates an HTML element. `on…` attributes take event handlers.
 * @template {string} Tag
 * @param {Tag} tag
 * @param {Attributes} [attributes]
 * @param {Child[]} children
 * @returns {Tag extends keyof HTMLElementTagNameMap ? HTMLElementTagNameMap[Tag] : HTMLElement}
 */
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag)
  build(element, attributes, children)
  return /** @type {any} */ (element)
}

/** Creates an SVG element. @param {string} tag @param {Attributes} [attributes] @param {Child[]} children */
export function svg(tag, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag)
  build(element, attributes, children)
  return element
}

/** Creates a decorative icon from `icons.svg`. @param {string} name @param {string | false | null} [className] */
export const icon = (name, className) =>
  svg('svg', {class: ['icon', className], 'aria-hidden': 'true'}, svg('use', {href: `#i-${name}`}))

/** Sets the text only if it differs, so that live regions do not repeat it. @param {Node} node @param {string} text */
export function setText(node, text) {
  if (node.textContent !== text) node.textContent = text
}

/** Returns what two nodes must share for one to be updated into the other. @param {Node} node */
function identityOf(node) {
  if (!(node instanceof Element)) return node.nodeName
  // Custom elements have their own state, so they match only themselves.
  if (node.localName.includes('-')) return node
  const {key, name, type} = rendered.get(node) ?? {}
  return [node.nodeName, key, name, type].join(' ')
}

/** Makes `nodes` the children of `parent`, moving as few as it can. @param {Element} parent @param {Node[]} nodes */
function arrange(parent, nodes) {
  const focused = document.activeElement
  const kept = new Set(nodes)
  for (const child of [...parent.childNodes]) if (!kept.has(child)) child.remove()
  let next = parent.firstChild
  for (const node of nodes) {
    if (node === next) next = next.nextSibling
    else parent.insertBefore(node, next)
  }
  // Moving an element blurs it.
  if (focused !== document.activeElement && focused instanceof HTMLElement) focused.focus({preventScroll: true})
}

/** @param {Element} live @param {Element} next */
function copyAttributes(live, next) {
  for (const name of live.getAttributeNames()) {
    const isUserState = name === 'open' && !rendered.get(live)?.open
    if (!next.hasAttribute(name) && !isUserState) live.removeAttribute(name)
  }
  for (const {name, value} of next.attributes) {
    if (live.getAttribute(name) === value) continue
    // The content security policy blocks the attribute, but not the object model.
    if (name === 'style') /** @type {HTMLElement} */ (live).style.cssText = value
    else live.setAttribute(name, value)
  }
}

/** @param {Node} live @param {Node} next */
function morph(live, next) {
  if (!(live instanceof Element && next instanceof Element)) return setText(live, next.textContent ?? '')
  const attributes = rendered.get(next) ?? {}
  const hasNewValue = attributes.value !== rendered.get(live)?.value
  copyAttributes(live, next)
  bind(live, attributes)
  patch(live, [...next.childNodes])
  if (live instanceof HTMLInputElement && attributes.checked != null) live.checked = Boolean(attributes.checked)
  const isTyping = live === document.activeElement && !(live instanceof HTMLSelectElement)
  if (hasNewValue && !isTyping && live.matches('input, textarea, select')) {
    Object.assign(live, {value: attributes.value ?? ''})
  }
}

/**
 * Updates the children of `parent` in place to match `children`, keeping focus, scroll positions and
 * typed text. Elements are matched by tag and `key`, in order.
 * @param {Element} parent
 * @param {Child[]} children
 */
export function patch(parent, ...children) {
  const wanted = toNodes(children)
  const reused = new Set(wanted)
  /** @type {Map<unknown, Node[]>} */
  const candidates = new Map()
  for (const node of [...parent.childNodes].reverse()) {
    if (reused.has(node)) continue
    const identity = identityOf(node)
    const group = candidates.get(identity)
    if (group) group.push(node)
    else candidates.set(identity, [node])
  }
  const nodes = wanted.map(next => {
    const live = next.parentNode === parent ? undefined : candidates.get(identityOf(next))?.pop()
    if (live) morph(live, next)
    return live ?? next
  })
  arrange(parent, nodes)
}

/** @type {WeakMap<Element, Map<unknown, any>>} */
const reconciled = new WeakMap()

/**
 * Keeps one child of `parent` per item. `update` runs for new and for existing elements.
 * @template Item
 * @template {Element} View
 * @param {Element} parent
 * @param {readonly Item[]} items
 * @param {(item: Item) => unknown} keyOf
 * @param {(item: Item) => View} create
 * @param {(element: View, item: Item) => void} [update]
 */
export function reconcile(parent, items, keyOf, create, update) {
  const before = reconciled.get(parent)
  const elements = new Map(items.map(item => [keyOf(item), before?.get(keyOf(item)) ?? create(item)]))
  reconciled.set(parent, elements)
  arrange(parent, [...elements.values()])
  for (const item of items) update?.(elements.get(keyOf(item)), item)
}

let lastId = 0

/** Returns an element id that is unique in the document. */
export const uniqueId = () => `id-${++lastId}`
