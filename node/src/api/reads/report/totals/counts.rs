//! Signed counters by id and tag, which hold dispositions and survey answers.

use std::collections::BTreeMap;

use super::codec::{Decoder, Encoder, MalformedTotal};

/// Applies `change` to the entry of `id`, and allocates the key only if the entry is new.
pub fn update<V: Default, T>(
    map: &mut BTreeMap<String, V>,
    id: &str,
    change: impl FnOnce(&mut V) -> T,
) -> T {
    match map.get_mut(id) {
        Some(value) => change(value),
        None => change(map.entry(id.to_owned()).or_default()),
    }
}

/// The counters of one id, sorted by tag.
type TaggedCounters<const N: usize> = Vec<(u32, [i64; N])>;

/// Rows of `N` counters by the id of a queue, agent or site, and by a tag such as the channel. The
/// first counter is the number of contacts. Counters are signed because amendments subtract.
#[derive(Default)]
pub struct Counts<const N: usize> {
    by_id: BTreeMap<String, TaggedCounters<N>>,
    row_count: usize,
}

impl<const N: usize> Counts<N> {
    pub fn row_count(&self) -> usize {
        self.row_count
    }

    pub fn add(&mut self, id: &str, tag: u32, counters: [i64; N]) {
        let is_new = update(&mut self.by_id, id, |rows| add_row(rows, tag, counters));
        self.row_count += usize::from(is_new);
    }

    /// Adds [encoded](Self::encode) counts. `map_tag` returns the tag under which to add a row, or
    /// `None` to skip the row.
    pub fn add_encoded(
        &mut self,
        mut encoded: Decoder<'_>,
        map_tag: impl Fn(u32) -> Option<u32>,
    ) -> Result<(), MalformedTotal> {
        while !encoded.is_empty() {
            let (id, mut block) = (encoded.text()?, encoded.block()?);
            update(&mut self.by_id, id, |rows| {
                while !block.is_empty() {
                    let (tag, mut counters) = (block.number()? as u32, [0; N]);
                    for counter in &mut counters {
                        *counter = block.signed()?;
                    }
                    if let Some(tag) = map_tag(tag) {
                        self.row_count += usize::from(add_row(rows, tag, counters));
                    }
                }
                Ok::<_, MalformedTotal>(())
            })?;
        }
        Ok(())
    }

    pub fn encode(&self, out: &mut Encoder) {
        for (id, rows) in &self.by_id {
            out.text(id);
            out.block(|out| {
                for (tag, counters) in rows {
                    out.number((*tag).into());
                    counters.iter().for_each(|counter| out.signed(*counter));
                }
            });
        }
    }

    /// Returns the id, tag and counters of each row that has contacts, ordered by id and tag.
    pub fn rows(&self) -> impl Iterator<Item = (&str, u32, [u64; N])> {
        self.by_id.iter().flat_map(|(id, rows)| {
            // A sum is negative only if its records were deleted while the report was computed.
            let clamp = |counter: i64| counter.max(0).cast_unsigned();
            let rows = rows.iter().filter(|(_, counters)| counters[0] > 0);
            rows.map(move |(tag, counters)| (id.as_str(), *tag, counters.map(clamp)))
        })
    }
}

/// Adds counters to the row of `tag`, and returns whether the row is new.
fn add_row<const N: usize>(rows: &mut TaggedCounters<N>, tag: u32, counters: [i64; N]) -> bool {
    match rows.binary_search_by_key(&tag, |(tag, _)| *tag) {
        Ok(at) => {
            rows[at].1.iter_mut().zip(counters).for_each(|(sum, counter)| *sum += counter);
            false
        }
        Err(at) => {
            rows.insert(at, (tag, counters));
            true
        }
    }
}
