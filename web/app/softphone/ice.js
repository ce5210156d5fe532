/** ICE gathering. Asterisk accepts no candidates after the answer, and gathering never completes if UDP is blocked. */

/** How much longer to wait for a better candidate, by the type of the candidate just found. @type {Record<string, number>} */
const WAIT_WITH_TURN_MS = {host: 2_000, srflx: 300}
/** @type {Record<string, number>} */
const WAIT_WITH_STUN_MS = {host: 400}
/** The host candidates of all interfaces arrive together. @type {Record<string, number>} */
const WAIT_WITHOUT_SERVERS_MS = {host: 20}

/** Resolves when the connection has the candidates that are worth waiting for. @param {RTCPeerConnection} peer @param {RTCIceServer[]} servers */
export function gatherCandidates(peer, servers) {
  const hasTurn = servers.flatMap(({urls}) => urls).some(url => url.startsWith('turn'))
  const waits = hasTurn ? WAIT_WITH_TURN_MS : servers.length ? WAIT_WITH_STUN_MS : WAIT_WITHOUT_SERVERS_MS
  return new Promise(resolve => {
    peer.addEventListener('icecandidate', ({candidate}) => {
      // Firefox has no `candidate.type`, and ends each transport's candidates with an empty one.
      const type = / typ (\w+)/.exec(candidate?.candidate ?? '')?.[1] ?? ''
      setTimeout(resolve, waits[type] ?? 0)
    })
  })
}
