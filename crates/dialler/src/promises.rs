//! The calling hours of callbacks that agents promise in a campaign.
//!
//! Each attempt carries its customer's time zone and calling hours as attributes, which a promised
//! callback inherits. A number with several time zones has no such attribute, and is looked up again.
//! The campaign's current hours take precedence until the campaign is deleted.

use acd::Centre;
use acd::channel::Channel;
use acd::contact::{Contact, Stage};
use acd::features::campaigns::{ATTEMPT_ATTRIBUTE, CAMPAIGN_ATTRIBUTE, CampaignCommand};
use acd::ids::CampaignId;
use acd::rejection::Rejection;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use proto::stored::v1::CampaignSettings;

use crate::calling_hours::Zones;
use crate::zones_of_number;

const ZONE_ATTRIBUTE: &str = "campaign.time_zone";
/// The hours and the days from 1 (Monday), such as `09:00-20:00 12345`.
const HOURS_ATTRIBUTE: &str = "campaign.hours";
/// The time that must remain of the calling hours when a callback is due.
const LEAD_TIME: Millis = Millis::seconds(59);
/// How long before its due time a callback is postponed. Must exceed the interval between checks.
const LOOK_AHEAD: Millis = Millis::minutes(1);

/// Adds the customer's time zone and calling hours to the attributes of a row.
pub(crate) fn with_hours(
    attributes: &Attributes,
    settings: &CampaignSettings,
    zones: &Zones,
) -> Result<Attributes, Rejection> {
    let [from, to] = [settings.from_minute, settings.to_minute]
        .map(|it| format!("{:02}:{:02}", it / 60, it % 60));
    let days: String = settings.weekdays.iter().map(u32::to_string).collect();
    let attributes = attributes.with_prepended(HOURS_ATTRIBUTE, &format!("{from}-{to} {days}"))?;
    match zones.only() {
        Some(zone) => attributes.with_prepended(ZONE_ATTRIBUTE, &zone.to_string()),
        None => Ok(attributes),
    }
}

fn parse_hours(text: &str) -> Option<CampaignSettings> {
    let minutes = |time: &str| {
        let (hour, minute) = time.split_once(':')?;
        Some(u32::from(hour.parse::<u8>().ok()?) * 60 + u32::from(minute.parse::<u8>().ok()?))
    };
    let (hours, days) = text.split_once(' ')?;
    let (from, to) = hours.split_once('-')?;
    Some(CampaignSettings {
        from_minute: minutes(from)?,
        to_minute: minutes(to)?,
        weekdays: days.chars().map(|day| day.to_digit(10)).collect::<Option<_>>()?,
        ..CampaignSettings::default()
    })
}

/// Returns the campaign of an attempt, or of a callback that was promised in one.
fn campaign_of(contact: &Contact) -> Option<CampaignId> {
    // A dial plan may have a `campaign` attribute of its own.
    contact.attributes.value(ATTEMPT_ATTRIBUTE)?;
    CampaignId::new(&contact.attributes.value(CAMPAIGN_ATTRIBUTE)?).ok()
}

/// Returns the start of the next calling hours if the customer of `contact` must not be called at
/// `at`. Returns `None` for contacts that belong to no campaign.
pub fn closed_until(centre: &Centre, contact: &Contact, at: LogTime) -> Option<LogTime> {
    let settings = match centre.campaign(&campaign_of(contact)?) {
        Some(campaign) => campaign.settings.clone(),
        None => parse_hours(&contact.attributes.value(HOURS_ATTRIBUTE)?)?,
    };
    let zone = contact.attributes.value(ZONE_ATTRIBUTE);
    let of_number = contact.attributes.value("to").and_then(|number| zones_of_number(&number));
    let names = zone.as_deref().or(of_number).unwrap_or(&settings.time_zone);
    let zones = Zones::parse(names).ok()?;
    if zones.are_open(&settings, at, LEAD_TIME) { None } else { zones.next_start(&settings, at) }
}

fn pending_callbacks(centre: &Centre) -> impl Iterator<Item = &Contact> {
    let contacts = centre.tables().contacts();
    contacts.filter(|it| it.waits_as() == Channel::Callback && !it.callback().rescued)
}

/// Returns the ids of the pending callbacks of `campaign`, oldest first. Scans all contacts.
pub fn promised_in(centre: &Centre, campaign: &CampaignId) -> Vec<String> {
    let mut callbacks: Vec<_> =
        pending_callbacks(centre).filter(|it| campaign_of(it).as_ref() == Some(campaign)).collect();
    callbacks.sort_unstable_by_key(|callback| callback.seq);
    callbacks.iter().map(|callback| callback.id.to_string()).collect()
}

/// Returns the commands that postpone the callbacks that could soon be dialled outside their hours,
/// after a wait for an agent or as a retry. Scans all contacts.
pub fn postponements(centre: &Centre, now: LogTime) -> Vec<CampaignCommand> {
    let postponement = |contact: &Contact| {
        let due = match contact.stage {
            Stage::Accepted { .. } => return None,
            Stage::Scheduled { until } if until <= now.plus(LOOK_AHEAD) => until.max(now),
            Stage::Scheduled { .. } if !contact.callback().held => return None,
            _ => now,
        };
        let until = closed_until(centre, contact, due)?;
        Some(CampaignCommand::PostponeCallback { contact: contact.id.clone(), until })
    };
    pending_callbacks(centre).filter_map(postponement).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn any_hours_give_a_later_start_or_none(
            text in "[0-9]{0,3}:[0-9]{0,3}-[0-9]{0,3}:[0-9]{0,3} [0-9é]{0,4}",
            at in 0_u64..4_000_000_000_000,
        ) {
            let zones = Zones::parse("Europe/Kyiv Asia/Tokyo").unwrap();
            let start = parse_hours(&text).and_then(|it| zones.next_start(&it, LogTime(at)));
            prop_assert!(start.is_none_or(|start| start.0 > at));
        }
    }
}
