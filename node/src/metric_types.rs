//! Metric primitives for monitoring a node.
//!
//! Each counter is a single atomic, so updates never block. A reader may see one counter updated
//! slightly before a related one.

use std::sync::atomic::{AtomicU64, Ordering};

#[derive(Debug, Default)]
pub struct Counter(AtomicU64);

impl Counter {
    pub fn increment(&self) {
        self.add(1);
    }

    pub fn add(&self, times: u64) {
        self.0.fetch_add(times, Ordering::Relaxed);
    }

    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// An atomic metric whose value can rise and fall.
#[derive(Debug, Default)]
pub struct Gauge(AtomicU64);

impl Gauge {
    pub fn increment(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    /// Decrements the gauge. Must be paired with an earlier increment.
    pub fn decrement(&self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }

    pub fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// A histogram with fixed buckets.
#[derive(Debug)]
pub struct Histogram<const N: usize> {
    /// The inclusive upper bound of each bucket, ascending. Larger values are counted in
    /// `overflow`.
    bounds: [u64; N],
    buckets: [Counter; N],
    overflow: Counter,
    sum: Counter,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Distribution {
    /// Each bucket's upper bound (`None` if unbounded) and count.
    pub buckets: Vec<(Option<u64>, u64)>,
    pub sum: u64,
}

impl<const N: usize> Histogram<N> {
    pub fn new(bounds: [u64; N]) -> Self {
        debug_assert!(bounds.is_sorted_by(|a, b| a < b));
        Self {
            bounds,
            buckets: std::array::from_fn(|_| Counter::default()),
            overflow: Counter::default(),
            sum: Counter::default(),
        }
    }

    pub fn observe(&self, size: u64) {
        let bucket = self.bounds.partition_point(|most| *most < size);
        self.buckets.get(bucket).unwrap_or(&self.overflow).increment();
        self.sum.add(size);
    }

    pub fn read(&self) -> Distribution {
        let bounded = self.bounds.iter().zip(&self.buckets);
        let bounded = bounded.map(|(most, bucket)| (Some(*most), bucket.get()));
        let buckets = bounded.chain([(None, self.overflow.get())]).collect();
        Distribution { buckets, sum: self.sum.get() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_is_counted_in_first_matching_bucket() {
        let histogram = Histogram::new([1, 10, 100]);
        for size in [0, 1, 2, 10, 11, 100, 101, 1_000] {
            histogram.observe(size);
        }
        let buckets = vec![(Some(1), 2), (Some(10), 2), (Some(100), 2), (None, 2)];
        assert_eq!(histogram.read(), Distribution { buckets, sum: 1_225 });
    }
}
