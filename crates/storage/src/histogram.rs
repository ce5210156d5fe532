//! A lock-free histogram, in which the log counts its flush times.

use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

/// A histogram with fixed buckets.
#[derive(Debug)]
pub struct Histogram<const N: usize> {
    /// The inclusive upper bound of each bucket, ascending. Larger values are counted in
    /// `overflow`.
    bounds: [u64; N],
    buckets: [AtomicU64; N],
    overflow: AtomicU64,
    sum: AtomicU64,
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
            buckets: std::array::from_fn(|_| AtomicU64::new(0)),
            overflow: AtomicU64::new(0),
            sum: AtomicU64::new(0),
        }
    }

    pub fn observe(&self, size: u64) {
        let bucket = self.bounds.partition_point(|most| *most < size);
        self.buckets.get(bucket).unwrap_or(&self.overflow).fetch_add(1, Relaxed);
        self.sum.fetch_add(size, Relaxed);
    }

    pub fn read(&self) -> Distribution {
        let bounded = self.bounds.iter().zip(&self.buckets);
        let bounded = bounded.map(|(most, bucket)| (Some(*most), bucket.load(Relaxed)));
        let buckets = bounded.chain([(None, self.overflow.load(Relaxed))]).collect();
        Distribution { buckets, sum: self.sum.load(Relaxed) }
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
