//! JSON types for survey results: customer satisfaction (CSAT) and Net Promoter Score (NPS).

use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

/// The survey results of one queue, agent or site in one interval.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct SurveyRow {
    /// Start of the interval in which the contacts closed, in ms since the Unix epoch.
    pub from_ms: u64,
    /// ID of the contacts' last queue, their last agent, or that agent's site.
    pub id: String,
    /// Number of handled contacts, with or without answers.
    pub handled: u32,
    /// Customer satisfaction.
    pub csat: CsatResult,
    /// Net Promoter Score.
    pub nps: NpsResult,
}

/// A summary of customer satisfaction scores.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct CsatResult {
    /// Number of contacts with a score.
    pub responses: u32,
    /// The mean, from 0 to 100; null without responses.
    pub score: Option<f64>,
    /// The margin of error of `score`, at 95% confidence.
    pub margin: Option<f64>,
    /// Sum of the scores, for combining rows.
    pub sum: u64,
    /// Sum of the scores' squares, for combining rows.
    pub sum_of_squares: u64,
}

/// A summary of answers to the NPS question.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct NpsResult {
    /// Number of contacts with an answer.
    pub responses: u32,
    /// The percentage of promoters minus that of detractors; null without responses.
    pub score: Option<f64>,
    /// The margin of error of `score`, at 95% confidence.
    pub margin: Option<f64>,
    /// Answers of 9 or 10.
    pub promoters: u32,
    /// Answers of 7 or 8.
    pub passives: u32,
    /// Answers of 0 to 6.
    pub detractors: u32,
}

impl From<api::SurveyRow> for SurveyRow {
    fn from(row: api::SurveyRow) -> Self {
        Self::rounded(row, 1)
    }
}

impl SurveyRow {
    /// Converts a row, and rounds its scores and margins to `decimals` places. `From` keeps one
    /// place; rounding that result again would turn 81.49 into 82.
    pub fn rounded(row: api::SurveyRow, decimals: u8) -> Self {
        let scale = 10_f64.powi(decimals.into());
        let round = |value: f64| (value * scale).round() / scale;
        let rounded = |estimate: Option<(f64, f64)>| {
            estimate.map(|(score, margin)| (round(score), round(margin))).unzip()
        };
        let (responses, sum, sum_of_squares) =
            (row.csat_responses, row.csat_sum, row.csat_sum_of_squares);
        let (score, margin) = rounded(estimate(responses, sum as f64, sum_of_squares as f64, 0.0));
        let csat = CsatResult { responses, score, margin, sum, sum_of_squares };

        // NPS is the mean of 100 for each promoter, 0 for each passive and -100 for each detractor.
        let api::SurveyRow { from_ms, id, handled, promoters, passives, detractors, .. } = row;
        let responses = promoters + passives + detractors;
        let sum = 100.0 * (f64::from(promoters) - f64::from(detractors));
        let sum_of_squares = 10_000.0 * f64::from(promoters + detractors);
        let (score, margin) = rounded(estimate(responses, sum, sum_of_squares, -100.0));
        let nps = NpsResult { responses, score, margin, promoters, passives, detractors };
        Self { from_ms, id, handled, csat, nps }
    }
}

/// Returns the mean of `count` scores between `lowest` and 100, and its 95% margin of error.
///
/// The margin is the distance from the mean to the farther bound of an adjusted Wald interval: three
/// pseudo-responses are spread over the scale, so that identical answers also have a margin.
fn estimate(count: u32, sum: f64, sum_of_squares: f64, lowest: f64) -> Option<(f64, f64)> {
    if count == 0 {
        return None;
    }
    let (mut n, mut total, mut squares) = (f64::from(count), sum, sum_of_squares);
    for (weight, score) in [(0.75, lowest), (1.5, lowest.midpoint(100.0)), (0.75, 100.0)] {
        n += weight;
        total += weight * score;
        squares += weight * score * score;
    }
    let variance = squares / n - (total / n).powi(2);
    let mean = sum / f64::from(count);
    let margin = (mean - total / n).abs() + 1.96 * (variance / n).sqrt();
    Some((mean, margin))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nps_is_promoters_minus_detractors() {
        let row =
            api::SurveyRow { promoters: 20, passives: 30, detractors: 50, ..Default::default() };
        let SurveyRow { csat, nps, .. } = row.into();
        assert_eq!((nps.responses, nps.score, nps.margin), (100, Some(-30.0), Some(15.9)));
        assert_eq!((csat.score, csat.margin), (None, None));
    }

    #[test]
    fn few_identical_answers_have_a_wide_margin() {
        let csat = SurveyRow::from(csat_row(2, 200, 20_000)).csat;
        assert_eq!((csat.score, csat.margin), (Some(100.0), Some(62.2)));
    }

    #[test]
    fn scores_are_rounded_once() {
        let score =
            |decimals| SurveyRow::rounded(csat_row(100, 8_149, 700_000), decimals).csat.score;
        assert_eq!([score(0), score(1)], [Some(81.0), Some(81.5)]);
    }

    fn csat_row(csat_responses: u32, csat_sum: u64, csat_sum_of_squares: u64) -> api::SurveyRow {
        api::SurveyRow { csat_responses, csat_sum, csat_sum_of_squares, ..Default::default() }
    }
}
