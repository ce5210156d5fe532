/** Searches call transcripts, and plays a call from a hit. */
import {openDrawer} from '../../components/dialog.js'
import {unreachableBanner} from '../../components/recording/parts.js'
import {RecordingPlayer} from '../../components/recording/player.js'
import {segmentButton} from '../../components/recording/segments.js'
import {button, card, emptyState, searchBox} from '../../components/widgets.js'
import {get, now} from '../../core/api.js'
import {h, patch} from '../../core/dom.js'
import {formatDateTime, joinParts} from '../../core/format.js'
import {t} from '../../core/i18n.js'
import {setQuery} from '../../core/router.js'
import {addShortcut} from '../../core/shortcuts.js'
import {formValue} from '../dashboard/shared.js'
import {filter, periodMenu, urlOf} from '../reports/filters.js'
import {periodOf} from '../reports/period.js'
import {reviewButton} from './open-review.js'
import {directoryFilters, moreFooter, pickQuery} from './widgets.js'

/**
 * @typedef {import('../../api-types.js').TranscriptHit} Hit
 * @typedef {import('./views.js').ViewContext} ViewContext
 */

/** The API takes 200 bytes, and Cyrillic letters have two each. */
const TEXT_LENGTH_MAX = 100

/** @param {string} text */
function searchForm(text) {
  const onsubmit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault()
    setQuery({text: formValue(/** @type {HTMLFormElement} */ (event.target), 'text')})
  }
  return h(
    'form',
    {class: 'row contacts__search', role: 'search', onsubmit},
    searchBox({
      label: t('quality-search-label'),
      id: 'transcript-search',
      name: 'text',
      value: text,
      maxlength: TEXT_LENGTH_MAX,
    }),
    button(t('quality-search'), {type: 'submit'}),
  )
}

/** Returns a function that plays a hit in a drawer, replacing the previous hit. @param {ViewContext} context @param {string} highlight */
function hitPlayer({directory, signal: viewSignal}, highlight) {
  let drawer = new AbortController()
  viewSignal.addEventListener('abort', () => drawer.abort())
  return (/** @type {Hit} */ hit, /** @type {number} */ offset_ms) => {
    drawer.abort()
    drawer = new AbortController()
    const {signal} = drawer
    const {contact, agent, queue, part} = hit
    const player = new RecordingPlayer([{...hit, transcript: 'ready'}], {
      directory,
      signal,
      highlight,
      showsTranscript: true,
    })
    openDrawer({
      title: t('recording-title'),
      subtitle: formatDateTime(hit.started_at),
      body: player.element,
      footer: [
        reviewButton({contact, queue, agents: [agent]}, {directory, signal}),
        button(t('quality-open-record'), {icon: 'contacts', href: urlOf('/contacts', {contact})}),
      ],
      onClose: () => drawer.abort(),
      signal,
    })
    player.playFrom({part, offset_ms})
  }
}

/** @param {ViewContext} context */
export async function showTranscriptSearch(context) {
  const {query, directory, body, signal} = context
  const text = query.get('text')?.trim() ?? ''
  const period = periodOf(query, 'last-28-days', now())
  const speakers = ['customer', 'agent'].map(value => ({value, label: t(`recording-speaker-${value}`)}))
  context.setFilters(
    searchForm(text),
    periodMenu(period, signal),
    filter('speaker', query.get('speaker'), speakers),
    directoryFilters(context, ['queue', 'agent']),
  )
  addShortcut({
    keys: '/',
    label: t('quality-search'),
    run: () => document.getElementById('transcript-search')?.focus(),
    signal,
  })
  const hint = (/** @type {string} */ title) => emptyState({icon: 'search', title, detail: t('quality-search-hint')})
  if (!text) return patch(body, card({}, hint(t('quality-search-title'))))

  const play = hitPlayer(context, text)
  const hitItem = (/** @type {Hit} */ hit) =>
    h(
      'li',
      {class: 'hit'},
      h(
        'div',
        {class: 'lines'},
        h('b', null, joinParts([directory.name('agent', hit.agent), directory.name('queue', hit.queue)])),
        h('small', null, formatDateTime(hit.started_at)),
      ),
      h(
        'div',
        null,
        hit.segments.map(segment => segmentButton(segment, text, () => play(hit, segment.start_ms))),
      ),
    )
  const filters = {...pickQuery(query, ['speaker', 'queue', 'agent']), text, from: period.from, to: period.to}
  const [notice, list, footer] = [h('div'), h('ol'), h('div')]
  /** @param {string} [cursor] */
  async function readPage(cursor) {
    const {hits, unreachable_sites, next_cursor} = await get('/v1/transcripts', {...filters, cursor}, {slow: true})
    list.append(...hits.map(hitItem))
    if (unreachable_sites.length) patch(notice, unreachableBanner(unreachable_sites, directory))
    patch(
      footer,
      next_cursor ? moreFooter(() => readPage(next_cursor)) : !list.firstChild && hint(t('quality-no-hits')),
    )
  }
  await readPage()
  body.replaceChildren(notice, card({title: t('quality-hits'), subtitle: t('quality-hits-hint')}, list, footer))
}
