//! Normalises HTTP responses by removing run-specific values, so that two binaries can be compared.

use jiff::Timestamp;
use serde_json::{Value, json};

/// Cut-off (2026-12-25, in Unix milliseconds) between the timestamps that the earlier release
/// stored and those generated during the test run.
const RELEASE_TIME_MS: i64 = 1_798_156_800_000;

/// Suffixes of JSON paths whose values are random or depend on the version, the log or a text's
/// length. Normalisation keeps only their type.
const VOLATILE_PATHS: [&str; 15] = [
    "/back",
    "/body/id",
    "/content-length",
    "/cursor",
    "/date",
    "/ends_in_ms",
    "/etag",
    "/sent_by",
    "/session",
    "/token",
    "/user-agent",
    "/webhook-id",
    "/webhook-signature",
    "/webhook-timestamp",
    "_wait_ms",
];
/// Suffixes of JSON paths whose values are durations that depend on the test's timing.
/// Normalisation keeps only their type.
const DURATION_PATHS: [&str; 6] =
    ["/after_ms", "/breaks_ms", "/hold_ms", "/talk_ms", "/waited_ms", "/wrap_up_ms"];
/// JSON paths of the statistics for the current minute, 15-minute interval or day. They are null or
/// 0 at the start of a new period.
const CURRENT_PERIOD_STATS: [&str; 5] =
    ["/average_ms", "/body/service_level", "/own/handled", "/level", "/queues/service_level"];
/// JSON paths of strings that contain random tokens, such as secrets and generated IDs.
const PARTLY_RANDOM_PATHS: [&str; 5] =
    ["/contact", "/location", "/secret", "/set-cookie", "/subject"];
/// Minimum length of a word in a response for it to be treated as a random token. The only other
/// words this long are addresses.
const RANDOM_PART_LEN_MIN: usize = 32;

pub struct Normaliser {
    /// Network addresses allocated for this test run, each with the placeholder that replaces it.
    pub addresses: [(String, &'static str); 4],
    /// Whether the test has changed the cluster's state yet. Until then, all durations are those
    /// that the earlier release stored.
    pub has_changed_state: bool,
}

impl Normaliser {
    /// Replaces run-specific data in `value`, which is at the JSON path `path` of a response.
    pub fn normalise(&self, value: &mut Value, path: &str) {
        let is_among = |ends: &[&str]| ends.iter().any(|end| path.ends_with(end));
        let time = value.as_str().and_then(|text| text.parse().ok()).map(Timestamp::as_millisecond);
        let is_momentary = is_among(&VOLATILE_PATHS)
            || self.has_changed_state && is_among(&DURATION_PATHS)
            || time.or(value.as_i64()) > Some(RELEASE_TIME_MS);
        match value {
            Value::Null | Value::Number(_) if is_among(&CURRENT_PERIOD_STATS) => {
                *value = json!("FIGURE")
            }
            Value::Object(fields) => {
                for (name, value) in fields {
                    self.normalise(value, &format!("{path}/{name}"));
                }
            }
            // A time series has one point per minute of the run.
            Value::Array(points) if points.first().is_some_and(|it| it.get("level").is_some()) => {
                points.truncate(1);
                if let Some(waiting @ Value::Number(_)) = points[0].get_mut("waiting") {
                    *waiting = json!("NUMBER");
                }
                self.normalise(&mut points[0], path);
            }
            Value::Array(all) => all.iter_mut().for_each(|one| self.normalise(one, path)),
            Value::Number(_) if is_momentary => *value = json!("NUMBER"),
            Value::String(_) if is_momentary => *value = json!("TEXT"),
            Value::String(text) => {
                // The release omitted trailing zeros from fractions of a second.
                if let Ok(time) = text.parse::<Timestamp>()
                    && *text == format!("{time:.3}")
                {
                    *text = time.to_string();
                }
                for (address, name) in &self.addresses {
                    *text = text.replace(address, name).replace(&address.replace(':', "%3A"), name);
                }
                if is_among(&PARTLY_RANDOM_PATHS) {
                    *text = without_random_parts(text);
                }
            }
            _ => {}
        }
    }
}

fn without_random_parts(text: &str) -> String {
    let is_drawn = |word: &&str| {
        word.len() >= RANDOM_PART_LEN_MIN && !word.contains("GATEWAY") && !word.contains("PROVIDER")
    };
    let words = text.split(['=', ';', '&']).filter(is_drawn);
    words.fold(text.to_owned(), |text, word| text.replace(word, "DRAWN"))
}
