//! Schedules a holder's sweeps and its volume's forecast, and updates its gauges.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use acd::limits::ERASED_RECORDINGS_MAX;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use tokio::sync::Mutex;
use tonic::Status;

use super::erasure;
use super::forecast::{GrowthForecast, is_alarming};
use super::holder::{Holder, storage_status};
use super::sweep::Sweeper;
use crate::errors;

/// Interval between checks for changed rules, such as a new erasure.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Interval between the sweeps that no change of the rules causes.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);
/// Interval between forecasts while the rules do not change. Each reads all hours' summaries.
const FORECAST_INTERVAL: Duration = Duration::from_secs(900);

pub(super) async fn run<RT: AsyncRuntime>(holder: Arc<Holder<RT>>) {
    let (sweeper, status) = (Arc::new(Mutex::new(Sweeper::default())), &holder.status);
    let (mut swept_version, mut next_sweep) = (None, RT::Instant::now());
    let (mut forecast_version, mut next_forecast) = (None, RT::Instant::now());
    loop {
        let Some(store) = holder.store.get() else {
            RT::sleep(CHECK_INTERVAL).await;
            continue;
        };
        let (is_indexing, generation) = (store.is_indexing(), store.generation());
        // Without current rules, the holder serves nothing either.
        let version = holder.rules.current().await.ok().map(|rules| rules.version());
        let version =
            version.map(|it| (it, holder.is_migrated.load(Ordering::Relaxed), generation));
        if holder.is_sweep_due.swap(false, Ordering::Relaxed) {
            next_sweep = RT::Instant::now();
        }
        let is_periodic = RT::Instant::now() >= next_sweep;
        if version.is_some() && (version != swept_version || is_periodic) {
            holder.rules.remember_periods();
            if let Err(status) = sweep_and_report(&holder, &sweeper, is_periodic).await {
                tracing::error!(why = status.message(), "recording sweep failed; will retry");
            }
            let settings = version.as_ref().map(|(rules, ..)| (rules.settings.clone(), generation));
            // An incomplete index lacks the oldest parts, whose expiry offsets the growth.
            if !is_indexing && (settings != forecast_version || RT::Instant::now() >= next_forecast)
            {
                match update_forecast(&holder).await {
                    Ok(()) => {
                        forecast_version = settings;
                        next_forecast = RT::Instant::now() + FORECAST_INTERVAL;
                    }
                    Err(status) => {
                        tracing::warn!(why = status.message(), "recordings volume forecast failed");
                    }
                }
            }
            swept_version = version;
            if is_periodic {
                next_sweep = RT::Instant::now() + SWEEP_INTERVAL;
            }
        }
        // The first sweep after indexing completes interrupted deletions, which look like damage.
        if !is_indexing && swept_version.as_ref().is_some_and(|(.., swept)| *swept == generation) {
            status.quarantined_parts.store(store.quarantined_count() as u64, Ordering::Relaxed);
        }
        let totals = store.totals();
        status.is_unreadable.store(store.is_unreadable(), Ordering::Relaxed);
        status.parts.store(totals.parts, Ordering::Relaxed);
        status.is_counted.store(!is_indexing, Ordering::Release);
        status.audio_bytes.store(totals.bytes, Ordering::Relaxed);
        RT::sleep(CHECK_INTERVAL).await;
    }
}

/// Sweeps the store. A part that holds the last trace of an erased recording on a PBX is deleted
/// only after its reference is reported.
async fn sweep_and_report<RT: AsyncRuntime>(
    holder: &Arc<Holder<RT>>,
    sweeper: &Arc<Mutex<Sweeper>>,
    is_periodic: bool,
) -> Result<(), Status> {
    let mut sweeper = sweeper.clone().lock_owned().await;
    let swept = holder.with_store(move |holder, store, rules| {
        Ok(sweeper.sweep(holder, store, rules, is_periodic))
    });
    for batch in swept.await?.chunks(ERASED_RECORDINGS_MAX) {
        let (keys, references): (Vec<_>, BTreeSet<_>) = batch.iter().cloned().unzip();
        if !erasure::report(&holder.node, references).await {
            return Err(errors::unavailable(error_text!("recording-erasure-not-reported")));
        }
        let removed = holder.with_store(move |_, store, _| {
            let removed = keys.iter().try_for_each(|key| store.remove(key));
            removed.and(store.checkpoint()).map_err(storage_status)
        });
        removed.await?;
    }
    holder.with_store(|holder, store, _| holder.measure_space(store).map(drop)).await
}

async fn update_forecast<RT: AsyncRuntime>(holder: &Arc<Holder<RT>>) -> Result<(), Status> {
    let updated = holder.with_store(|holder, store, rules| {
        let groups = store.hours().into_iter().flat_map(|hour| store.groups(hour));
        let groups = groups.map(|group| (rules.group_keep(&group), group));
        let days = GrowthForecast::new(groups, rules.now).days_until(holder.measure_space(store)?);
        let status = &holder.status;
        *status.days_until_full.lock().unwrap_or_else(PoisonError::into_inner) = days;
        let is_filling = is_alarming(days, status.is_filling.load(Ordering::Relaxed));
        status.is_filling.store(is_filling, Ordering::Relaxed);
        Ok(())
    });
    updated.await
}
