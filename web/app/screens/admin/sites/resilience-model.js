// Orders the rows of the failure matrix, and derives their drills.

/**
 * @typedef {import('../../../api-types.js').ResilienceReport} Report
 * @typedef {import('../../../api-types.js').FailureAssessment} Failure
 * @typedef {Failure & {text: import('../../../api-types.js').FailureText}} Row
 */

/** From worst to best. An unknown verdict must not look harmless. */
const VERDICTS = ['critical', null, 'degraded', 'tolerated']

/** @param {Failure} failure */
const lowestLevel = ({service_level: now, peak_service_level: peak}) => Math.min(now ?? 1, peak ?? 1)

/** Joins each failure with its sentences, worst first. @param {Report} report @returns {Row[]} */
export const worstFirst = ({failures, text}) =>
  failures
    .map((failure, index) => ({...failure, text: text.failures[index]}))
    .sort(
      (a, b) =>
        VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict) ||
        Number(a.keeps_quorum) - Number(b.keeps_quorum) ||
        lowestLevel(a) - lowestLevel(b),
    )

/** Returns the tone of the verdict on the centre, which counts only single failures. @param {Report} report */
export function summaryTone({failures}) {
  const verdicts = failures.filter(({kind}) => kind !== 'site-pair').map(({verdict}) => verdict)
  if (verdicts.includes('critical')) return 'bad'
  return verdicts.every(verdict => verdict === 'tolerated') ? 'good' : 'warn'
}

/** Returns the command that rehearses a failure, or null if no drill does. @param {Failure} failure */
export function drillCommand({kind, sites: [site, other], keeps_quorum: keepsQuorum}) {
  // The cluster rejects a drill that would end its quorum.
  if (!keepsQuorum) return null
  if (kind === 'link') return `quorumcall drill run link-loss --site ${site} --other ${other}`
  return kind === 'site' || kind === 'pbx' ? `quorumcall drill run ${kind}-loss --site ${site}` : null
}
