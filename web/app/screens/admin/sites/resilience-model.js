// Orders the rows of the failure matrix, and derives their drills and queue names.

import {nameIn} from '../config/model.js'

/**
 * @typedef {import('../../../api-types.js').ResilienceReport} Report
 * @typedef {import('../../../api-types.js').FailureAssessment} Failure
 * @typedef {Failure & {text: import('../../../api-types.js').FailureText}} Row
 * @typedef {Failure['weaknesses'][number]} Weakness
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

/** Returns whether a weakness only lowers a service level, and so is not critical. @param {Weakness} weakness */
export const isShortfall = ({kind}) => kind?.startsWith('below-target') ?? false

/**
 * Returns the name of a weakness's queue, or null if it has no queue or the name only repeats the id.
 * @param {Weakness} weakness @param {import('../config/model.js').Config | undefined} config
 */
export function queueNameOf(weakness, config) {
  const {kind, subject} = weakness
  if (!subject || (kind !== 'queue' && !isShortfall(weakness))) return null
  const name = nameIn(config, 'queue', subject)
  return name.toLowerCase() === subject.toLowerCase() ? null : name
}
