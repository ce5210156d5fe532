/** Contact search, and the contacts behind report figures. The URL holds the filters and the open record. */
import {toast, toastError} from '../../components/toast.js'
import {banner, button, errorState, loadingState, scopedEmptyState, searchBox, tabs} from '../../components/widgets.js'
import {now} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatDate, formatNumber, joinParts, timeZone} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {navigate, setQuery} from '../../core/router.js'
import {addShortcut} from '../../core/shortcuts.js'
import {hasRole} from '../../core/store.js'
import {watchAlarmCount} from '../dashboard/alarm-count.js'
import {loadDirectory} from '../reports/directory.js'
import {downloadCsv, exportMenu, periodColumns, withConstants} from '../reports/export.js'
import {channelOptions, filter, periodMenu, urlOf} from '../reports/filters.js'
import {formatRange} from '../reports/period.js'
import {STATE_FIGURES} from '../reports/report.js'
import {describeCode} from './contact.js'
import {contactsCsv} from './csv.js'
import {openRecord} from './record.js'
import {Search} from './search.js'
import {contactTable} from './table.js'
import {dismiss, playButton, reachButton, readInterruptedSites, reviewCallers, strandedBanners} from './unserved.js'

/** The API takes 200 bytes, and Cyrillic letters have two each. */
const TEXT_LENGTH_MAX = 100

/** @param {Search} search */
function titleOf({filters, team, directory}) {
  const {counted_as: figure, call_back: isCallBack, queue, agent, site} = filters
  const subject = figure ? describeCode('figure', figure) : t(isCallBack ? 'contacts-call-back' : 'nav-contacts')
  return joinParts([
    subject,
    directory.name('queue', queue),
    team,
    directory.name('agent', agent),
    directory.name('site', site),
  ])
}

/** @param {Search} search @param {AbortSignal} signal */
function filterBar({filters, team, period, directory}, signal) {
  const onsubmit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault()
    setQuery({
      text: String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('text')).trim(),
      contact: null,
      closed: null,
    })
  }
  const box = searchBox({
    label: t('contacts-search-label'),
    name: 'text',
    value: filters.text ?? '',
    maxlength: TEXT_LENGTH_MAX,
  })
  const teams = directory.options('team')
  const clearFigure = () => setQuery({counted_as: null, repeat_days: null, from: period.from, to: period.to})
  return [
    h(
      'form',
      {class: 'row contacts__search', role: 'search', onsubmit},
      box,
      button(t('contacts-search'), {type: 'submit'}),
    ),
    h(
      'div',
      {class: 'filters report__filters'},
      !filters.call_back && periodMenu(period, signal),
      filter('queue', filters.queue, directory.options('queue')),
      teams.length > 0 && filter('team', team, teams),
      filter('agent', filters.agent, directory.options('agent')),
      filter('disposition', filters.disposition, directory.options('disposition')),
      filters.channel && filter('channel', filters.channel, channelOptions()),
      filters.campaign && filter('campaign', filters.campaign, []),
      filters.site && filter('site', filters.site, directory.options('site')),
      filters.counted_as &&
        button(describeCode('figure', filters.counted_as), {
          key: 'figure',
          icon: 'close',
          title: t('contacts-clear-filter'),
          onclick: clearFigure,
        }),
    ),
  ]
}

/** @param {Search} search */
const rangeOf = ({filters, period}) => !filters.call_back && formatRange(period)

/** @param {Search} search @param {(site: string) => unknown} onReview */
const notices = ({isIncomplete, deletedBefore, stranded, interruptedSites, directory}, onReview) => [
  ...strandedBanners({stranded, interruptedSites, directory}, onReview),
  isIncomplete && banner({tone: 'warn', title: t('reports-incomplete'), detail: t('reports-incomplete-detail')}),
  deletedBefore && banner({title: t('contacts-deleted', {date: formatDate(deletedBefore)})}),
]

/** @param {import('../../core/router.js').ScreenContext} context */
export async function mount({root, toolbar, signal, user, onLocation}) {
  root.append(loadingState())
  const directory = await loadDirectory()
  watchAlarmCount(signal)
  let query = new URLSearchParams()
  /** @type {Search} */
  let search
  const table = contactTable({
    directory,
    onOpen: ({contact, closed_ms}) => setQuery({contact, closed: closed_ms}),
    isOpen: ({contact, closed_ms}) => contact === query.get('contact') && String(closed_ms) === query.get('closed'),
    actions: contact =>
      Boolean(search.filters.call_back) && [
        playButton(contact),
        user.agent && reachButton(contact, directory),
        hasRole('supervisor') && button(t('contacts-dismiss'), {small: true, onclick: () => dismissEntry(contact)}),
      ],
  })
  /** @param {import('./contact.js').ListedContact} contact */
  async function dismissEntry(contact) {
    if (!(await dismiss(contact, signal))) return
    search.contacts = search.contacts.filter(other => other.contact !== contact.contact)
    render()
    toast(t('contacts-dismissed'))
  }
  async function showInterruptions() {
    const own = search
    own.interruptedSites = await readInterruptedSites()
    if (search === own && !signal.aborted) patch(banners, notices(own, review))
  }
  function reload() {
    search = new Search(query, directory, now())
    return readMore()
  }
  /** @param {string} site */
  const review = site => reviewCallers({user, signal}, site).then(reload).catch(toastError)
  const subbar = h('div', {class: 'subbar'})
  const filters = h('div', {class: 'filters contacts__filters'})
  const banners = h('div', {class: 'stack contacts__banners'})
  const head = h('div', {class: 'card__head'})
  const status = h('div', {class: 'contacts__status'})
  const list = h('section', {class: 'card card--table contacts__list'}, head, table, status)
  const page = h('div', {class: 'page'}, filters, banners, list)
  root.replaceChildren(subbar, page)
  const focusSearch = () => filters.querySelector('input')?.focus()
  addShortcut({keys: '/', label: t('contacts-search'), run: focusSearch, signal})

  /** @param {import('../../core/dom.js').Child} [state] Replaces the list's footer. */
  function render(state) {
    const {contacts, next} = search
    const count = t(next ? 'contacts-count-more' : 'contacts-count', {count: formatNumber(contacts.length)})
    const summary = joinParts([next !== undefined && count, rangeOf(search), timeZone()])
    patch(head, h('h2', null, titleOf(search)), h('small', {role: 'status'}, summary))
    patch(banners, notices(search, review))
    table.rows = contacts
    table.hidden = !contacts.length
    const more =
      next &&
      h(
        'div',
        {class: 'card__foot'},
        button(t(contacts.length ? 'contacts-more' : 'contacts-continue'), {onclick: readMore}),
      )
    patch(
      status,
      state ??
        more ??
        (table.hidden &&
          scopedEmptyState({icon: 'search', title: t('contacts-empty'), detail: t('contacts-empty-detail')})),
    )
  }

  /** The search whose next page is being read. @type {Search | null} */
  let reading = null
  async function readMore() {
    const own = search
    if (reading === own) return
    reading = own
    list.ariaBusy = 'true'
    if (own.next === undefined) {
      render(loadingState())
      if (own.filters.call_back) showInterruptions().catch(toastError)
    }
    const isWanted = () => search === own && !signal.aborted
    const failure = await own.readMore(isWanted).catch(error => errorState(error, readMore))
    if (!isWanted()) return
    reading = null
    list.ariaBusy = 'false'
    render(failure ?? undefined)
  }

  /**
   * Reads the whole list again as an export, and shows it. Returns false if the user has left the list.
   * @param {{showsGaps?: boolean}} [output]
   */
  async function readForExport(output) {
    const [before, own] = [search, new Search(query, directory, now())]
    const isWanted = () => search === before && !signal.aborted
    toast(t('contacts-exporting'), {tone: 'accent'})
    await own.readForExport(isWanted, output)
    if (!isWanted()) return false
    search = own
    list.ariaBusy = 'false'
    render()
    return true
  }
  const title = () => joinParts([titleOf(search), rangeOf(search)])
  const csv = () => withConstants(contactsCsv(table.sortedRows, directory), periodColumns(search.period, now()))
  const actions = exportMenu({
    save: async () => (await readForExport()) && downloadCsv(title(), csv()),
    print: async () => (await readForExport({showsGaps: true})) && print(),
    title,
    url: () =>
      location.origin +
      urlOf('/contacts', {...Object.fromEntries(query), time: null, from: search.period.from, to: search.period.to}),
  })
  toolbar.append(
    h('span', {class: 'grow'}),
    h('small', {class: 'truncate hide-sm'}, t('reports-zone', {zone: timeZone()})),
    actions,
  )

  let record = new AbortController()
  signal.addEventListener('abort', () => record.abort())
  const listKey = () => String([...query].filter(([name]) => name !== 'contact' && name !== 'closed'))
  onLocation(({query: next}) => {
    if (STATE_FIGURES.includes(next.get('counted_as') ?? '')) {
      return navigate(urlOf('/reports', {subject: 'states', time: 'today', ...Object.fromEntries(next)}), {
        replace: true,
      })
    }
    const [listBefore, contactBefore] = [listKey(), query.get('contact')]
    query = next
    const contact = query.get('contact')
    record.abort()
    record = new AbortController()
    page.classList.toggle('page--with-drawer', Boolean(contact))
    if (contact) {
      const onClose = () => setQuery({contact: null, closed: null})
      openRecord({contact, closed: query.get('closed')}, {directory, onClose, signal: record.signal}).catch(toastError)
    }
    // Opening or closing a record keeps the list. Submitting the same search again refreshes it.
    if (search && listKey() === listBefore && (contact || contactBefore)) {
      table.rows = search.contacts
      return
    }
    search = new Search(query, directory, now())
    const isCallBack = Boolean(search.filters.call_back)
    const links = [
      {label: t('contacts-all'), href: '/contacts', current: !isCallBack},
      {label: t('contacts-call-back'), href: '/contacts?call_back=true', current: isCallBack},
    ]
    patch(subbar, tabs(t('nav-contacts'), links))
    patch(filters, filterBar(search, signal))
    readMore()
  })
}
