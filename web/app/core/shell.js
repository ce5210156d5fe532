/** The frame around the screens: navigation, account menu, top bar and connection banners. */
import {endsSoon} from '../../signed-in.js'
import {menu} from '../components/menu.js'
import {toastError} from '../components/toast.js'
import {avatar, banner, button} from '../components/widgets.js'
import {now} from './api.js'
import {h, icon, patch, setText} from './dom.js'
import {formatNumber, formatTime} from './format.js'
import {LANGUAGES, language, setLanguage, t} from './i18n.js'
import {canOpen, isWithin, routeOf, routes} from './router.js'
import {signOut} from './session.js'
import {addShortcut} from './shortcuts.js'
import {store} from './store.js'
import {setTheme, THEMES, theme} from './theme.js'
import {watchForUpgrade} from './upgrade.js'

/**
 * @typedef {import('../components/menu.js').MenuItem} MenuItem
 * @typedef {import('./router.js').NavEntry & {standalone?: boolean, atFoot?: boolean}} Destination
 * @typedef {import('./store.js').User} User
 */

/** The most senior first. The account button shows the user's first. */
const ROLES = ['admin', 'supervisor', 'operator', 'viewer', 'agent']
/** The destination whose navigation item shows the number of alarms. */
const ALARMS_HREF = '/floor'
/** The groups of the navigation, in order. */
const GROUPS = ['live', 'history', 'outbound', 'manage']
/** How many destinations fit into a phone's bottom bar, beside "More". */
const PHONE_ITEMS_MAX = 4

/** @type {Set<() => MenuItem[]>} */
const accountItems = new Set()

/** Adds a screen's items to the account menu. @param {() => MenuItem[]} items @param {AbortSignal} [signal] */
export function addAccountItems(items, signal) {
  accountItems.add(items)
  signal?.addEventListener('abort', () => accountItems.delete(items))
}

/** Returns the user's destinations. A standalone one is first while open, and otherwise last. @returns {Destination[]} */
function destinations() {
  const all = routes.filter(canOpen).flatMap(({nav, standalone, path}) => {
    const atFoot = standalone && path !== location.pathname
    return nav.map(entry => ({...entry, standalone, atFoot}))
  })
  const rank = (/** @type {Destination} */ {standalone, atFoot, secondary}) => {
    if (standalone) return atFoot ? 2 : -1
    return secondary ? 1 : 0
  }
  return all.filter(canOpen).sort((one, other) => rank(one) - rank(other))
}

/** Returns the most specific navigation entry of the current URL. */
function currentEntry() {
  const entries = routeOf(location.pathname)?.nav ?? []
  const matches = entries.filter(({href}) => isWithin(location.pathname, href))
  return matches.sort((one, other) => other.href.length - one.href.length)[0] ?? entries[0]
}

/** Leaving the workspace would end the agent's session, and the wallboard has no way back. @param {string} href */
const targetOf = href => (href === '/wall' || (location.pathname === '/' && href !== '/') ? '_blank' : null)

const showHelp = () => import('../components/shortcut-help.js').then(module => module.showShortcutHelp(), toastError)

/** @param {string} name @param {string} label */
const itemContent = (name, label) => [icon(name), h('span', {class: 'sidebar__text truncate'}, label)]

/** @param {Destination} destination @param {number} index */
function navItem({href, label, icon: name, standalone, atFoot}, index) {
  const {alarms} = store.state
  const isCurrent = href === currentEntry()?.href
  return h(
    'a',
    {
      key: href,
      class: ['nav__item', atFoot && 'nav__item--foot', index >= PHONE_ITEMS_MAX && 'hide-sm'],
      href,
      target: targetOf(href),
      title: t(label),
      'aria-current': isCurrent && 'page',
      onclick: (/** @type {Event} */ event) => isCurrent && standalone && event.preventDefault(),
    },
    itemContent(name, t(label)),
    href === ALARMS_HREF &&
      alarms > 0 &&
      h('span', {class: 'count count--alarm', title: t('nav-alarms', {count: alarms})}, formatNumber(alarms)),
  )
}

/** Builds the items under their groups' headings. @param {Destination[]} all In their order on a phone. */
function navItems(all) {
  const items = (/** @type {(destination: Destination) => unknown} */ matches) =>
    all.flatMap((it, index) => (matches(it) ? [navItem(it, index)] : []))
  const groups = GROUPS.map(name => {
    const members = items(({group}) => group === name)
    const heading = h(
      'div',
      {key: name, class: 'nav__group hide-sm'},
      h('span', {class: 'sidebar__text'}, t(`nav-group-${name}`)),
    )
    return members.length > 0 && [all.length > PHONE_ITEMS_MAX && heading, members]
  })
  return [items(({standalone, atFoot}) => standalone && !atFoot), groups, items(({atFoot}) => atFoot)]
}

/** @param {User} user @returns {MenuItem[]} */
function accountMenu(user) {
  const screenItems = [...accountItems].flatMap(items => items())
  const canCreateWallboard = user.roles.includes('admin') && location.pathname !== '/'
  const createWallboard = () => import('../screens/wall/create.js').then(module => module.createWallboard(), toastError)
  const changePassword = () => import('./password.js').then(module => module.changePassword(user.person), toastError)
  const changePin = () =>
    import('./phone-pin.js').then(module => module.changePin(user.person, user.name)).catch(toastError)
  return [
    {title: user.name},
    ...screenItems,
    canCreateWallboard && {label: t('wallboard-create'), icon: 'screen', run: createWallboard},
    !user.renewed && {label: t('password-change'), icon: 'lock', run: changePassword},
    user.agent && {label: t('account-pin'), icon: 'phone', run: changePin},
    {label: t('shortcuts-title'), icon: 'help', run: showHelp},
    '-',
    {title: t('account-language')},
    ...Object.entries(LANGUAGES).map(([code, label]) => ({
      label,
      current: code === language(),
      run: () => setLanguage(code),
    })),
    '-',
    {title: t('account-theme')},
    ...THEMES.map(name => ({label: t(`account-theme-${name}`), current: name === theme(), run: () => setTheme(name)})),
    '-',
    {label: t('account-sign-out'), icon: 'sign-out', run: () => signOut().catch(toastError)},
  ]
}

/** @param {User} user */
function sidebarContent(user) {
  const all = destinations()
  const role = ROLES.find(name => user.roles.includes(name))
  const overflow = all
    .slice(PHONE_ITEMS_MAX)
    .map(({href, label, icon}) => ({href, icon, label: t(label), target: targetOf(href)}))
  return [
    h(
      'div',
      {class: 'brand'},
      h('span', {class: 'brand__mark'}, icon('logo')),
      h('span', {class: 'sidebar__text'}, 'Quorumcall'),
    ),
    h(
      'nav',
      {class: 'nav', 'aria-label': t('nav-main')},
      navItems(all),
      menu({
        label: t('nav-more'),
        class: `nav__item nav__more${overflow.some(({href}) => href === currentEntry()?.href) ? ' nav__more--current' : ''}`,
        trigger: itemContent('more', t('nav-more')),
        items: () => [...overflow, overflow.length > 0 && '-', ...accountMenu(user)],
      }),
    ),
    user.notice && h('small', {class: 'sidebar__notice'}, user.notice),
    menu({
      label: t('account-menu', {name: role ? `${user.name}, ${t(`account-role-${role}`)}` : user.name}),
      class: 'account hide-sm',
      trigger: [
        avatar(user.name),
        h(
          'span',
          {class: 'lines sidebar__text'},
          h('b', {class: 'truncate'}, user.name),
          ' ',
          role && h('small', null, t(`account-role-${role}`)),
        ),
      ],
      items: () => accountMenu(user),
    }),
  ]
}

/** Returns the banners about the connection, the session and upgrades. */
export function statusBanners() {
  const {connection, island, user, isUpgraded} = store.state
  const expiry = endsSoon(user ?? undefined, now())
  const isWorkspace = location.pathname === '/'
  const offlineDetail = t(isWorkspace ? 'status-offline-workspace' : 'status-offline-detail')
  return [
    connection === 'offline' &&
      banner({key: 'offline', tone: 'bad', title: t('status-offline'), detail: offlineDetail}),
    connection === 'stale' &&
      banner({key: 'stale', tone: 'warn', title: t('status-stale'), detail: t('status-stale-detail')}),
    island &&
      banner({
        key: 'island',
        tone: 'warn',
        title: t('status-island', {site: island}),
        detail: t('status-island-detail'),
      }),
    isUpgraded &&
      banner({
        key: 'upgrade',
        title: t('status-upgraded'),
        actions: button(t('action-reload'), {onclick: () => location.reload()}),
      }),
    expiry &&
      banner({
        key: 'expiry',
        tone: 'accent',
        title: t('status-expiry', {time: formatTime(expiry)}),
        detail: isWorkspace && t('status-expiry-workspace'),
      }),
  ]
}

/** @param {string} text */
function setDocumentTitle(text) {
  document.title = `${text} · Quorumcall`
}

/** Builds a frame with nothing around the screen. @returns {import('./router.js').Frame} */
export function createBareFrame() {
  const root = document.body.appendChild(h('main'))
  return {reset: () => ({root, toolbar: h('div')}), setTitle: setDocumentTitle, update() {}}
}

/** Builds the shell. @param {User} user @param {boolean} hasRail @returns {import('./router.js').Frame} */
export function createShell(user, hasRail) {
  const sidebar = h('aside', {class: 'sidebar', 'aria-label': 'Quorumcall'})
  const heading = h('h1', {tabindex: -1})
  const banners = h('section', {class: 'frame__banners', 'aria-label': t('status-region')})
  let [root, toolbar] = [h('main'), h('div')]
  const frame = h('div', {class: 'frame'}, h('header', {class: 'topbar'}, heading, toolbar), banners, root)
  if (user.notice) frame.append(h('footer', {class: 'frame__notice'}, user.notice))
  document.body.append(h('div', {class: ['shell', hasRail && 'shell--rail']}, sidebar, frame))

  /** @type {import('./router.js').NavEntry | undefined} */
  let entry
  const setTitle = (/** @type {string} */ text) => {
    setText(heading, text)
    setDocumentTitle(text)
  }
  const render = () => {
    patch(sidebar, sidebarContent(store.state.user ?? user))
    patch(banners, statusBanners())
  }
  store.watch(render)
  watchForUpgrade()
  addShortcut({keys: '?', label: t('shortcuts-show'), run: showHelp})
  return {
    setTitle,
    update() {
      render()
      if (entry === currentEntry()) return
      // Screen readers announce the new screen, and Tab continues from its top.
      const isNavigation = entry !== undefined
      entry = currentEntry()
      setTitle(entry ? t(entry.label) : 'Quorumcall')
      if (isNavigation) heading.focus()
    },
    // New elements, so that a late update by the previous screen stays invisible.
    reset() {
      const next = {root: h('main', {class: 'screen'}), toolbar: h('div', {class: 'topbar__tools'})}
      root.replaceWith(next.root)
      toolbar.replaceWith(next.toolbar)
      root = next.root
      toolbar = next.toolbar
      return next
    },
  }
}
