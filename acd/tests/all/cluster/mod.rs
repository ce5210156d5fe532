//! Tests of sites, membership, islands, recovery and upgrades.

mod drains;
pub mod islands;
pub mod joining;
mod large_centres;
mod old_levels;
pub mod recovery;
mod relay;
mod site_removal;
mod sites;
mod token_revocation;
mod upgrade;
mod voter_placement;
mod work_sites;
