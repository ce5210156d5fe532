/** The wallboard. `/wall#queues=billing,sales` limits it to the listed queues. */
import {isOld} from '../../../fresh.js'
import {emptyState, loadingState, outOfScopeState} from '../../components/widgets.js'
import {h, patch} from '../../core/dom.js'
import {t} from '../../core/i18n.js'
import {canRead} from '../../core/store.js'
import {agentStrip} from './agent-strip.js'
import {watchFeed} from './feed.js'
import {footer, header, staleWarning} from './frame.js'
import {startKiosk} from './kiosk.js'
import {bestColumns, pageOf} from './paging.js'
import {queueTile} from './queue-tile.js'
import {ticker} from './ticker.js'

const RENDER_INTERVAL_MS = 1000
/** How long each page of queues and each notice is shown. */
const TURN_MS = 12_000

/** @param {import('./feed.js').Queue[]} queues */
function selectedQueues(queues) {
  const ids = new URLSearchParams(location.hash.slice(1)).get('queues')?.split(',')
  return queues.filter(({queue}) => ids?.includes(queue) ?? true)
}

/** @param {import('../../core/router.js').ScreenContext} context */
export function mount({root, signal, setTitle}) {
  const grid = h('div', {class: 'wall__queues'})
  const wall = root.appendChild(h('div', {class: 'wall'}, grid))
  const feed = watchFeed(signal)
  const controls = startKiosk(signal)
  setTitle(t('nav-wallboard'))

  function render() {
    const centre = {...feed.state, queues: selectedQueues(feed.state.queues)}
    const turn = Math.floor(performance.now() / TURN_MS)
    const page = pageOf(centre.queues, turn)
    wall.classList.toggle('wall--stale', isOld())
    patch(
      wall,
      header(centre),
      isOld() ? staleWarning(centre) : ticker(centre, page.count > 1, turn),
      grid,
      centre.time > 0 && agentStrip(centre),
      footer(centre, page, controls),
    )
    const columns = bestColumns(page.size, grid.clientWidth, grid.clientHeight)
    grid.style.setProperty('--columns', String(columns))
    grid.style.setProperty('--rows', String(Math.ceil(page.size / columns)))
    const tiles = page.items.map(queue => queueTile(queue, centre.time))
    const none = () =>
      canRead('queue') ? emptyState({title: t('wall-no-queues')}) : outOfScopeState(t('scope-no-queues'))
    const placeholder = () => (centre.time ? none() : !isOld() && loadingState())
    patch(grid, tiles.length ? tiles : placeholder())
  }

  feed.watch(render, signal)
  // Pages turn and the stale warning appears without new data.
  const timer = setInterval(render, RENDER_INTERVAL_MS)
  signal.addEventListener('abort', () => clearInterval(timer))
  for (const event of ['resize', 'hashchange']) addEventListener(event, render, {signal})
}
