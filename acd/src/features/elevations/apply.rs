//! Granting and dropping elevations.

use alloc::format;

use crate::apply::{Outcome, check_range, unknown_object};
use crate::config::limit;
use crate::elevation::Elevation;
use crate::ids::{PrincipalId, Seq};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::time::Millis;
use crate::{level, limits};

impl Centre {
    pub(super) fn elevate(&mut self, principal: &PrincipalId, duration: Millis) -> Outcome {
        let (min, max) = (limits::ELEVATION_MIN, limits::ELEVATION_MAX);
        check_range("ms of an elevation", duration, min, max)?;
        let now = self.clocks.now;
        let active = self
            .features
            .elevations
            .by_number
            .values()
            .filter(|existing| existing.is_good(now))
            .count();
        limit("elevations at one time", active + 1, limits::ELEVATIONS_MAX)?;
        if self.supports_level(level::PRINCIPAL_QUOTAS) {
            let own = self
                .features
                .elevations
                .by_number
                .values()
                .filter(|existing| existing.principal == *principal);
            let own = own.filter(|existing| existing.is_good(now)).count();
            limit("elevations of one principal", own + 1, limits::ELEVATIONS_PER_PRINCIPAL_MAX)?;
        }
        self.features.elevations.by_number.retain(|_, existing| existing.is_good(now));
        // `Elevations::undo` has already predicted this number.
        let number = self.next_seq();
        let until = now.plus(duration);
        let elevation = Elevation { number, principal: principal.clone(), until };
        self.features.elevations.by_number.insert(number, elevation.clone());
        Ok(Reply::Elevated(elevation))
    }

    pub(super) fn drop_elevation(&mut self, principal: &PrincipalId, number: Seq) -> Outcome {
        let now = self.clocks.now;
        let existing = self
            .features
            .elevations
            .by_number
            .get(&number)
            .filter(|existing| existing.is_good(now));
        let existing =
            existing.ok_or_else(|| unknown_object("elevation", &format!("{}", number.0)))?;
        if existing.principal != *principal
            && !self.has_any_role(principal, Roles::of(&[Role::Admin]))
        {
            let (principal, owner) =
                (principal.as_str().into(), existing.principal.as_str().into());
            return Err(Rejection::NotYours { principal, owner });
        }
        self.features.elevations.by_number.remove(&number);
        Ok(Reply::Done)
    }
}
