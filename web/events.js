/** Server-sent events with beats, from whichever gateway sends them. */
import {gateways, prefer} from './link.js'
import {stopwatch} from './stopwatch.js'

/** A beat comes every 0.5 s: three are missing. */
const SILENCE_MS = 1_500
/** Some gateways have beats, but nothing to tell: their city is cut off. */
const EMPTY_MS = 5_000
const PAUSE_MS = 300
/** A gateway that is restarted is there again after this. */
const RESTART_MS = 500
/** The most silence that counts from one tick to the next: a page that was held up has yet to read what came meanwhile. */
const STEP_MS = 500
/** A page that was held up for longer has slept with its computer. */
const SLEEP_MS = 5_000

/**
 * @typedef {{
 *   on: Record<string, (data: any) => void>,
 *   found: (gateway: string) => void,
 *   lost: () => void,
 *   slept: () => void,
 *   refused: (gateway: string) => void,
 *   missed?: (gateway: string) => void,
 * }} Reader what is done with each event; and when a gateway sends events, sends none any more, or answers with an error;
 *   when the page has slept: what it was told may be over since long; and when it left a gateway before that told anything:
 *   the gateway may have heard the page all the same
 */

/**
 * Listens, and goes on at another gateway when one falls silent, or is gone for longer than a restart takes.
 * @param {() => string} path where, for each gateway anew
 * @param {Reader} reader
 */
export function listen(path, {on, found, lost, slept, refused, missed = () => {}}) {
  /** Gateways that were asked since one has last sent events. @type {Set<string>} */
  let tried = new Set()
  /** How often all of them were asked in vain: each time, they get longer. */
  let rounds = 0
  let gateway = ''
  let isFound = false
  /** How long the page was awake until the last tick. */
  let awake = 0
  let sinceTick = stopwatch()
  let [asked, heard] = [0, 0]
  /** @type {EventSource | undefined} */
  let source
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let pause

  const now = () => awake + Math.min(sinceTick(), STEP_MS)

  /** @param {number} [silent] for how long the gateway has been silent already */
  function connect(silent = 0) {
    const rest = gateways().filter(one => !tried.has(one))
    // The pages of a lost city spread over all others.
    gateway = rest[tried.size && Math.floor(Math.random() * rest.length)] ?? location.origin
    tried.add(gateway)
    asked = heard = now() - silent
    const here = new EventSource(gateway + path(), {withCredentials: true})
    source = here
    here.onerror = () => {
      if (here.readyState === EventSource.CLOSED) refused(gateway)
      leave(isFound)
    }
    here.addEventListener('cut-off', () => source === here && leave())
    for (const [name, read] of Object.entries(on)) {
      here.addEventListener(name, ({data}) => {
        if (source !== here) return
        // It may have come before the sleep.
        if (sinceTick() > SLEEP_MS) return wake()
        heard = now()
        if (!isFound && name !== 'beat') {
          isFound = true
          rounds = 0
          prefer(gateway)
          found(gateway)
        }
        read(JSON.parse(data))
      })
    }
  }

  /** @param {boolean} [mayReturn] whether the same gateway is asked once more */
  function leave(mayReturn = false) {
    stop()
    if (isFound) {
      isFound = false
      tried = new Set(mayReturn ? [] : [gateway])
      lost()
    } else missed(gateway)
    const wereAll = gateways().every(one => tried.has(one))
    if (wereAll) {
      tried = new Set()
      rounds += 1
    }
    const next = mayReturn ? RESTART_MS : 0
    pause = setTimeout(connect, wereAll ? Math.min(PAUSE_MS * rounds, SILENCE_MS) : next, next)
  }

  function stop() {
    clearTimeout(pause)
    source?.close()
    source = undefined
  }

  /** Asks all gateways again, beginning with the last one. */
  function begin() {
    if (source && !isFound) missed(gateway)
    stop()
    tried = new Set()
    rounds = 0
    connect()
  }

  /** Leaves a stream that may be dead without a word. */
  function wake() {
    sinceTick = stopwatch()
    stop()
    isFound = false
    slept()
    begin()
  }

  // After a sleep, a computer has its line back later than its pages.
  const online = () => isFound || begin()
  addEventListener('online', online)
  // Timers of a tab that nobody looks at may come once a minute; those of workers do not slow down.
  const ticks = new Worker('/pages/ticks.js')
  ticks.onmessage = () => {
    if (sinceTick() > SLEEP_MS) wake()
    awake = now()
    sinceTick = stopwatch()
    const longer = Math.min(rounds + 1, 6)
    const isSilent = awake - heard > (isFound ? SILENCE_MS : SILENCE_MS * longer)
    const isEmpty = !isFound && awake - asked > EMPTY_MS * longer
    if (source && (isSilent || isEmpty)) leave()
  }
  connect()
  return {
    close() {
      stop()
      removeEventListener('online', online)
      ticks.terminate()
    },
  }
}
