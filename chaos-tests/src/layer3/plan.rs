//! The faults and customer arrivals of a seed.

use std::fmt;
use std::str::FromStr;

use serde::de::value::{Error, StrDeserializer};
use serde::{Deserialize, Serialize};

use crate::workload::SplitMix64;

/// A site of the test's contact centre.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Site {
    Kyiv,
    Lviv,
    Dnipro,
}

impl Site {
    pub const ALL: [Self; 3] = [Self::Kyiv, Self::Lviv, Self::Dnipro];

    /// Returns the site to which this site's carrier and customers fail over.
    pub fn next(self) -> Self {
        Self::ALL[(self as usize + 1) % 3]
    }

    pub fn others(self) -> [Self; 2] {
        [self.next(), self.next().next()]
    }
}

impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// A kind of failure or maintenance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FaultKind {
    /// The site's packets are dropped, its processes are killed, and it reboots.
    PowerCut,
    /// Asterisk and the gateway are killed, while the node runs.
    PbxHost,
    /// Only Asterisk is killed.
    Pbx,
    /// Only the gateway is killed.
    Gateway,
    /// The site reaches its customers and providers, but no other site.
    Partition,
    /// The link to the [next](Site::next) site fails.
    Link,
    /// The site's file system fills up, which stops its node and gateway.
    FullDisk,
    /// The site's carrier rejects outbound calls, and sends inbound calls to another site.
    Carrier,
    /// No site reaches the mail servers.
    Mail,
    /// S3 is unreachable during a backup.
    S3,
    /// All sites restart in turn, with the binary under test.
    Upgrade,
    /// All sites lose their disks. An older backup is restored at the site, and the others are replaced.
    Restore,
    /// The site is destroyed, and then removed from the cluster.
    Removal,
}

impl FaultKind {
    /// Returns whether the fault disconnects the site's calls.
    pub fn kills_pbx(self) -> bool {
        matches!(self, Self::PowerCut | Self::PbxHost | Self::Pbx | Self::Removal)
    }

    /// Returns whether no surviving component sees the site's new calls.
    pub fn hides_calls(self) -> bool {
        self.kills_pbx() || matches!(self, Self::Gateway | Self::FullDisk | Self::Restore)
    }

    /// Returns whether the site stops connecting callers to agents, at least briefly.
    pub fn stops_routing(self) -> bool {
        self.hides_calls() || self == Self::Partition
    }
}

/// A planned fault, written as `KIND:SITE:SECONDS`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fault {
    pub kind: FaultKind,
    pub site: Site,
    /// The time until the repair starts.
    pub seconds: u64,
}

impl Fault {
    /// Returns a site that still takes calls, and whose callers wait for the recovery.
    pub fn probe_site(self) -> Site {
        if self.kind == FaultKind::Link { self.site } else { self.site.next().next() }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.kind.serialize(&mut *f)?;
        write!(f, ":{}:{}", self.site, self.seconds)
    }
}

impl FromStr for Fault {
    type Err = Box<dyn std::error::Error>;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let [kind, site, seconds] = text.split(':').collect::<Vec<_>>()[..] else {
            return Err(format!("`{text}` is not KIND:SITE:SECONDS").into());
        };
        Ok(Self {
            kind: FaultKind::deserialize(StrDeserializer::<Error>::new(kind))?,
            site: Site::deserialize(StrDeserializer::<Error>::new(site))?,
            seconds: seconds.parse()?,
        })
    }
}

/// Returns the seed's faults, which take about `seconds` with their preparation. Each rescue or return
/// of a site adds the product's default delay.
pub fn faults(seed: u64, seconds: u64) -> Vec<Fault> {
    use FaultKind::*;
    const OVERHEAD_SECONDS: u64 = 20;
    let mut rng = SplitMix64::new(seed, "faults");
    let (mut faults, mut remaining) = (Vec::new(), seconds);
    // Drawing without replacement gives each run many kinds.
    let mut deck = vec![Upgrade, Restore, Removal];
    while remaining >= OVERHEAD_SECONDS + 5 {
        if deck.len() <= 3 {
            deck.extend([PowerCut, PowerCut, PbxHost, Pbx, Gateway, Partition, Partition]);
            deck.extend([Link, FullDisk, Carrier, Mail, S3]);
        }
        let kind = deck.swap_remove(rng.below(deck.len() as u64) as usize);
        let longest = match kind {
            PowerCut | Partition if rng.percent(30) => 120,
            Upgrade | Restore => 5,
            _ => 30,
        };
        let seconds = rng.between(5, longest.min(remaining - OVERHEAD_SECONDS));
        faults.push(Fault { kind, site: Site::ALL[rng.below(3) as usize], seconds });
        remaining -= seconds + OVERHEAD_SECONDS;
    }
    // The guarantees apply after the upgrade, and two sites tolerate no further loss.
    faults.sort_by_key(|fault| (fault.kind != Upgrade, fault.kind == Removal));
    faults
}

/// The purpose of a new customer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intent {
    Call,
    UseIvr,
    Chat,
    Write,
    WriteThenErase,
    RequestCallback,
    OptOutOfCampaign,
    EraseFromCampaign,
}

/// A new customer.
#[derive(Clone, Copy, Debug)]
pub struct Arrival {
    /// The time since the previous arrival.
    pub after_ms: u64,
    pub intent: Intent,
    pub site: Site,
    /// How long a caller waits for an agent.
    pub patience_ms: u64,
    /// The time from a cut call to the redial. `None` waits for a callback.
    pub redial_ms: Option<u64>,
}

/// Returns an endless sequence of arrivals. Each `stream` of a seed is independent.
pub fn arrivals(seed: u64, stream: &str) -> impl Iterator<Item = Arrival> + use<> {
    use Intent::*;
    let mut rng = SplitMix64::new(seed, stream);
    let others =
        [Chat, Write, RequestCallback, OptOutOfCampaign, WriteThenErase, EraseFromCampaign];
    let intents = others.into_iter().flat_map(|other| [Call, other, UseIvr]);
    intents.cycle().map(move |intent| Arrival {
        after_ms: rng.between(500, 3_000),
        intent,
        site: Site::ALL[rng.below(3) as usize],
        patience_ms: rng.between(6_000, 25_000),
        redial_ms: rng.percent(50).then(|| rng.between(500, 10_000)),
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn seeds_cover_every_fault_and_reboot_time() {
        let all: Vec<_> = (0..2_000).flat_map(|seed| faults(seed, 300)).collect();
        let kinds: BTreeSet<_> = all.iter().map(|it| (it.kind as u8, it.site as u8)).collect();
        assert_eq!(kinds.len(), 13 * 3);
        let reboots = all.iter().filter(|it| it.kind == FaultKind::PowerCut).map(|it| it.seconds);
        assert_eq!((reboots.clone().min(), reboots.max()), (Some(5), Some(120)));
    }

    #[test]
    fn printed_faults_can_be_parsed() {
        for fault in faults(1, 3_000) {
            assert_eq!(fault.to_string().parse::<Fault>().ok(), Some(fault));
        }
        for text in ["", "pbx:kyiv", "flood:kyiv:5", "pbx:odesa:5", "pbx:kyiv:-1", "pbx:kyiv:5:5"] {
            assert!(text.parse::<Fault>().is_err(), "{text}");
        }
    }
}
