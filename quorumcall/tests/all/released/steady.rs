//! Answers of HTTP without what is different in each run, so that two programs give the same ones.

use jiff::Timestamp;
use serde_json::{Value, json};

/// 2026-12-25. All that the release stored is older, and later times are those of the run.
pub const RELEASED_MS: i64 = 1_798_156_800_000;

/// Ends of places whose values are drawn anew, or depend on the version, the log or the length of a text. Their kind is kept.
const MOMENTARY: [&str; 15] = [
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
/// The same for durations of what happens in the run.
const DURATIONS: [&str; 6] =
    ["/after_ms", "/breaks_ms", "/hold_ms", "/talk_ms", "/waited_ms", "/wrap_up_ms"];
/// Figures of the present minute, quarter of an hour or day. They are null or 0 when another one has just begun.
const OF_THE_PRESENT: [&str; 5] =
    ["/average_ms", "/body/service_level", "/own/handled", "/level", "/queues/service_level"];
/// Texts in which some words are drawn anew: secrets, and ids that nobody chose.
const PARTLY_DRAWN: [&str; 5] = ["/contact", "/location", "/secret", "/set-cookie", "/subject"];
/// Those words have at least so many letters. Of the others only addresses do.
const DRAWN_LETTERS_MIN: usize = 32;

pub struct Steady {
    /// Addresses that are drawn for each run, with their names in the answers.
    pub addresses: [(String, &'static str); 4],
    /// Until somebody has, all durations are those that the release stored.
    pub has_acted: bool,
}

impl Steady {
    /// Replaces what depends on the run, at a place of an answer.
    pub fn make(&self, value: &mut Value, place: &str) {
        let is_among = |ends: &[&str]| ends.iter().any(|end| place.ends_with(end));
        let time = value.as_str().and_then(|text| text.parse().ok()).map(Timestamp::as_millisecond);
        let is_momentary = is_among(&MOMENTARY)
            || self.has_acted && is_among(&DURATIONS)
            || time.or(value.as_i64()) > Some(RELEASED_MS);
        match value {
            Value::Null | Value::Number(_) if is_among(&OF_THE_PRESENT) => *value = json!("FIGURE"),
            Value::Object(fields) => {
                for (name, value) in fields {
                    self.make(value, &format!("{place}/{name}"));
                }
            }
            // A curve has a point for each minute of the run.
            Value::Array(points) if points.first().is_some_and(|it| it.get("level").is_some()) => {
                points.truncate(1);
                if let Some(waiting @ Value::Number(_)) = points[0].get_mut("waiting") {
                    *waiting = json!("NUMBER");
                }
                self.make(&mut points[0], place);
            }
            Value::Array(all) => all.iter_mut().for_each(|one| self.make(one, place)),
            Value::Number(_) if is_momentary => *value = json!("NUMBER"),
            Value::String(_) if is_momentary => *value = json!("TEXT"),
            Value::String(text) => {
                for (address, name) in &self.addresses {
                    *text = text.replace(address, name).replace(&address.replace(':', "%3A"), name);
                }
                if is_among(&PARTLY_DRAWN) {
                    *text = without_drawn(text);
                }
            }
            _ => {}
        }
    }
}

fn without_drawn(text: &str) -> String {
    let is_drawn = |word: &&str| {
        word.len() >= DRAWN_LETTERS_MIN && !word.contains("GATEWAY") && !word.contains("PROVIDER")
    };
    let words = text.split(['=', ';', '&']).filter(is_drawn);
    words.fold(text.to_owned(), |text, word| text.replace(word, "DRAWN"))
}
