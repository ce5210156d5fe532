/** Combines survey rows. The margins follow `estimate` in client/src/json/surveys.rs. */

/**
 * @typedef {import('../../api-types.js').SurveyRow} SurveyRow
 * @typedef {{responses: number, score: number | null, margin: number | null}} Estimate
 */

/**
 * Returns the mean of scores between `lowest` and 100, with its 95% adjusted Wald margin.
 * @type {(responses: number, sum: number, sumOfSquares: number, lowest: number) => Estimate}
 */
function estimate(responses, sum, sumOfSquares, lowest) {
  if (!responses) return {responses, score: null, margin: null}
  const [count, middle] = [responses + 3, (lowest + 100) / 2]
  const mean = (sum + 3 * middle) / count
  const meanSquare = (sumOfSquares + 0.75 * (lowest ** 2 + 100 ** 2) + 1.5 * middle ** 2) / count
  const score = sum / responses
  return {responses, score, margin: Math.abs(score - mean) + 1.96 * Math.sqrt((meanSquare - mean ** 2) / count)}
}

/** @param {SurveyRow[]} rows */
export function combine(rows) {
  const csat = (/** @type {keyof SurveyRow['csat']} */ name) =>
    rows.reduce((sum, row) => sum + (row.csat[name] ?? 0), 0)
  const nps = (/** @type {keyof SurveyRow['nps']} */ name) => rows.reduce((sum, row) => sum + (row.nps[name] ?? 0), 0)
  const [promoters, passives, detractors] = [nps('promoters'), nps('passives'), nps('detractors')]
  return {
    handled: rows.reduce((sum, row) => sum + row.handled, 0),
    csat: estimate(csat('responses'), csat('sum'), csat('sum_of_squares'), 0),
    nps: estimate(nps('responses'), 100 * (promoters - detractors), 100 ** 2 * (promoters + detractors), -100),
    promoters,
    passives,
    detractors,
  }
}
