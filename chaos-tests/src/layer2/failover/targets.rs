//! The failover targets that `docs/sizing.md` publishes.

use node::config::Profile;

use super::{FailoverTimes, LossKind, WriteTimes};

/// Time in which the agents of a frozen site log in elsewhere, in milliseconds.
const FROZEN_LOGIN_MS: u64 = 5_000;

/// Returns the time limit from a site loss to the first offer elsewhere, in milliseconds.
fn first_offer_target_ms(profile: Profile) -> u64 {
    match profile {
        Profile::City => 800,
        Profile::Metro => 1_300,
        Profile::Wan => 2_000,
    }
}

/// Describes each missed target. A missing measurement counts as a miss.
pub(super) fn missed(
    times: &FailoverTimes,
    profile: Profile,
    loss_kind: LossKind,
    etcd: Option<&WriteTimes>,
) -> Vec<String> {
    let mut misses = Vec::new();
    let mut check = |name: &str, time_ms: Option<u64>, limit_ms| match time_ms.zip(limit_ms) {
        Some((time, limit)) if time <= limit => {}
        Some((time, limit)) => misses.push(format!("{name}: {time} ms exceeds {limit} ms")),
        None => misses.push(format!("{name}: not measured")),
    };
    let target_ms = first_offer_target_ms(profile);
    check("worst first offer", times.worst_ms, Some(target_ms));
    if loss_kind == LossKind::Freeze {
        for time_ms in &times.its_agents_ms {
            check("offers to the site's agents", *time_ms, Some(FROZEN_LOGIN_MS + target_ms));
        }
    }
    if let Some(etcd) = etcd {
        check("median first write beside etcd", times.first_write.median_ms, etcd.median_ms);
    }
    misses
}

#[cfg(test)]
mod tests {
    use super::*;

    fn one_loss(offer_ms: Option<u64>, agents_ms: Option<u64>) -> FailoverTimes {
        FailoverTimes {
            first_write: WriteTimes::new(vec![offer_ms]),
            worst_ms: offer_ms,
            median_ms: offer_ms,
            each_ms: vec![offer_ms],
            its_agents_ms: vec![agents_ms],
            logged_in_ms: 0,
        }
    }

    #[test]
    fn targets_match_the_sizing_guide() {
        let guide = include_str!("../../../../docs/sizing.md");
        for profile in [Profile::City, Profile::Metro, Profile::Wan] {
            let start = format!("| `{}` |", profile.keyword());
            let end = format!("| {} s |", first_offer_target_ms(profile) as f64 / 1_000.0);
            let is_listed = guide.lines().any(|row| row.starts_with(&start) && row.ends_with(&end));
            assert!(is_listed, "{start} … {end}");
        }
    }

    #[test]
    fn late_or_missing_offer_misses_the_target() {
        for (loss_kind, offer_ms, agents_ms, count) in [
            (LossKind::BlackHole, Some(800), None, 0),
            (LossKind::BlackHole, Some(801), None, 1),
            (LossKind::BlackHole, None, None, 1),
            (LossKind::Freeze, Some(800), Some(5_800), 0),
            (LossKind::Freeze, Some(800), Some(5_801), 1),
            (LossKind::Freeze, Some(800), None, 1),
        ] {
            let misses = missed(&one_loss(offer_ms, agents_ms), Profile::City, loss_kind, None);
            assert_eq!(misses.len(), count, "{offer_ms:?}, {agents_ms:?}: {misses:?}");
        }
    }

    #[test]
    fn first_write_is_no_slower_than_etcd() {
        for (etcd_ms, count) in [(Some(500), 0), (Some(499), 1), (None, 1)] {
            let (times, etcd) = (one_loss(Some(500), None), WriteTimes::new(vec![etcd_ms]));
            assert_eq!(missed(&times, Profile::City, LossKind::Kill, Some(&etcd)).len(), count);
        }
    }
}
