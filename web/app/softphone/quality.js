/** Packet loss and jitter of one WebRTC connection, in both directions. */

/** The current loss covers this many samples, which span two of Asterisk's RTCP reports. */
const WINDOW_SAMPLES = 10
const JITTER_MAX_MS = 60_000

/** @typedef {{loss: number, jitterMs: number}} Quality `loss` is a share of 1. */

/** Rates quality by the usual limits for G.711. @param {Quality} quality */
export function rateQuality({loss, jitterMs}) {
  if (loss >= 0.05 || jitterMs >= 60) return 'bad'
  return loss >= 0.01 || jitterMs >= 30 ? 'warn' : 'good'
}

export class QualityMeter {
  /** Undefined until a packet has been counted. @type {Quality | undefined} */
  current
  samples = 0
  /** Identifies the connection, so that each report replaces the previous one. */
  #connection = Math.floor(Math.random() * 2 ** 32)
  /** Cumulative counts, the newest first. */
  #window = [{packets: 0, lost: 0}]
  #jitterSumMs = 0

  /** Takes a sample. @param {Pick<RTCStatsReport, 'forEach'>} report */
  add(report) {
    let [packets, lost, sent, jitterMs, hasRemoteReport] = [0, 0, 0, 0, false]
    report.forEach(({type, packetsReceived = 0, packetsSent = 0, packetsLost = 0, jitter = 0}) => {
      if (type === 'outbound-rtp') sent += packetsSent
      if (type !== 'inbound-rtp' && type !== 'remote-inbound-rtp') return
      // Duplicates make the count negative (RFC 3550, section 6.4.1).
      const missing = Math.max(0, packetsLost)
      lost += missing
      jitterMs = Math.min(Math.max(jitterMs, jitter * 1_000), JITTER_MAX_MS)
      if (type === 'inbound-rtp') packets += packetsReceived + missing
      else hasRemoteReport = true
    })
    if (hasRemoteReport) packets += sent
    if (!packets) return
    const oldest = this.#window[this.#window.length - 1]
    const loss = Math.max(0, lost - oldest.lost) / Math.max(1, packets - oldest.packets)
    this.current = {loss: Math.min(loss, 1), jitterMs}
    this.#window = [{packets, lost: Math.min(lost, packets)}, ...this.#window].slice(0, WINDOW_SAMPLES)
    this.#jitterSumMs += jitterMs
    this.samples++
  }

  /** The cumulative figures, as fields of the `call-quality` action. */
  get totals() {
    if (!this.samples) return undefined
    return {connection: this.#connection, ...this.#window[0], jitter_ms: Math.round(this.#jitterSumMs / this.samples)}
  }
}
