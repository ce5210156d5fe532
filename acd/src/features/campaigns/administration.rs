//! Creation, changes and deletion of campaigns and their lists.

use alloc::boxed::Box;
use alloc::collections::BTreeSet;
use alloc::string::ToString;
use alloc::vec::Vec;

use proto::stored::v1::{CampaignSettings, RowResult};

use super::number_index::NumberIndex;
use super::progress::Progress;
use super::{
    CallListPart, Campaign, CampaignCommand, CampaignStatus, RESETTABLE_RESULTS, limits,
    validate_settings,
};
use crate::apply::configuration::objects::check_revision;
use crate::apply::unknown_object;
use crate::channel::Channel;
use crate::codec::stored::{malformed, missing};
use crate::config::limit;
use crate::ids::{CampaignId, PrincipalId, PromptId, QueueId, Revision};
use crate::level;
use crate::limits::DURATION_MAX;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::time::LogTime;

impl Centre {
    pub(super) fn find_campaign(&self, id: &CampaignId) -> Result<&Campaign, Rejection> {
        self.campaign(id).ok_or_else(|| unknown_object("campaign", id.as_str()))
    }

    pub(super) fn campaign_mut(&mut self, id: &CampaignId) -> Result<&mut Campaign, Rejection> {
        let campaign = self.features.campaigns.by_id.get_mut(id);
        campaign.ok_or_else(|| unknown_object("campaign", id.as_str()))
    }

    /// Gives a campaign a new revision, and returns the campaign to be changed.
    fn revise_campaign(&mut self, id: &CampaignId) -> Result<&mut Campaign, Rejection> {
        let revision = Revision(self.next_seq().0);
        let campaign = self.campaign_mut(id)?;
        campaign.revision = revision;
        Ok(campaign)
    }

    fn check_campaign_settings(
        &self,
        settings: &CampaignSettings,
        created: LogTime,
    ) -> Result<(), Rejection> {
        validate_settings(settings)?;
        let queue = self.queues.get(self.find_queue(&QueueId::new(&settings.queue)?)?);
        if !queue.config.channels.contains(Channel::Voice) {
            return Err(Rejection::ChannelNotTaken { queue: settings.queue.clone() });
        }
        if let Some(prompt) = &settings.abandon_prompt {
            self.find_prompt(&PromptId::new(prompt)?)?;
        }
        if !(self.now().0 + 1..=created.plus(DURATION_MAX).0).contains(&settings.ends_ms) {
            let what = "a campaign must end in the future, and within 400 days of its creation";
            return Err(Rejection::InvalidConfig { what });
        }
        Ok(())
    }

    /// Returns the initial progress of `list`, if the limits allow another campaign with that list.
    pub(super) fn admit_list(
        &self,
        list: &[CallListPart],
        parts_max: usize,
    ) -> Result<Progress, Rejection> {
        limit("campaigns", self.campaigns().count() + 1, limits::CAMPAIGNS_MAX)?;
        limit("parts of a list", list.len(), parts_max)?;
        let rows: usize = list.iter().map(|part| part.rows as usize).sum();
        limit("rows of a list", rows, limits::ROWS_MAX)?;
        let others: usize = self.campaigns().map(|it| it.progress.rows() as usize).sum();
        limit("rows of all campaigns", rows + others, limits::TOTAL_ROWS_MAX)?;
        if rows == 0 { Err(missing("Campaign.list")) } else { Ok(Progress::new(rows as u32)) }
    }

    pub(super) fn create_campaign(
        &mut self,
        principal: &PrincipalId,
        id: CampaignId,
        settings: CampaignSettings,
        list: Vec<CallListPart>,
        paused: bool,
    ) -> Result<(), Rejection> {
        if self.campaign(&id).is_some() {
            return Err(Rejection::CampaignExists { campaign: id.to_string() });
        }
        self.check_campaign_settings(&settings, self.now())?;
        let progress = self.admit_list(&list, limits::PARTS_MAX)?;
        let campaign = Campaign {
            id: id.clone(),
            settings,
            status: if paused { CampaignStatus::Paused } else { CampaignStatus::Running },
            revision: Revision(self.next_seq().0),
            list,
            created_by: principal.clone(),
            created: self.now(),
            created_index: self.entry.index,
            days: Vec::new(),
            pending_erasure: 0,
            reserved: Vec::new(),
            rejection_runs: Vec::new(),
            former_consents: Vec::new(),
            progress,
            dialled: NumberIndex::default(),
        };
        self.features.campaigns.by_id.insert(id, campaign);
        Ok(())
    }

    pub(super) fn append_rows(
        &mut self,
        id: &CampaignId,
        known_rows: u32,
        list: Vec<CallListPart>,
    ) -> Result<(), Rejection> {
        let campaign = self.find_campaign(id)?;
        if campaign.has_ended(self.now()) {
            return Err(Rejection::CampaignEnded { campaign: id.to_string() });
        }
        if campaign.progress.rows() != known_rows {
            return Err(Rejection::InvalidConfig {
                what: "other rows were added meanwhile; try again",
            });
        }
        limit("parts of a list", campaign.list.len() + list.len(), limits::EXTENDED_PARTS_MAX)?;
        let added: usize = list.iter().map(|part| part.rows as usize).sum();
        let all: usize = self.campaigns().map(|it| it.progress.rows() as usize).sum();
        limit("rows of a list", known_rows as usize + added, limits::ROWS_MAX)?;
        limit("rows of all campaigns", all + added, limits::TOTAL_ROWS_MAX)?;
        let campaign = self.revise_campaign(id)?;
        campaign.list.extend(list);
        campaign.progress.extend(added as u32);
        Ok(())
    }

    pub(super) fn configure_campaign(
        &mut self,
        id: &CampaignId,
        settings: CampaignSettings,
        expected: Option<Revision>,
    ) -> Result<(), Rejection> {
        let campaign = self.find_campaign(id)?;
        check_revision(id.as_str(), expected, Some(campaign.revision))?;
        if campaign.status == CampaignStatus::Ended {
            return Err(Rejection::CampaignEnded { campaign: id.to_string() });
        }
        // Another zone would start a new calendar day, and so reset the daily limits.
        if settings.time_zone != campaign.settings.time_zone {
            return Err(Rejection::InvalidConfig { what: "a campaign's time zone cannot change" });
        }
        self.check_campaign_settings(&settings, campaign.created)?;
        let retires_consent = settings.consent != campaign.settings.consent
            && campaign.progress.untried_from() > 0
            && self.supports_level(level::CAMPAIGN_SAFEGUARDS);
        let changes = campaign.former_consents.len() + usize::from(retires_consent);
        limit("changes of a campaign's consent", changes, limits::CONSENT_CHANGES_MAX)?;
        let campaign = self.revise_campaign(id)?;
        let former = core::mem::replace(&mut campaign.settings, settings);
        if retires_consent {
            campaign.former_consents.push(former.consent.unwrap_or_default());
        }
        // The new hours or end may no longer allow these calls.
        self.withdraw_previews(|it| it.id == *id);
        Ok(())
    }

    pub(super) fn set_campaign_status(
        &mut self,
        id: &CampaignId,
        status: CampaignStatus,
    ) -> Result<(), Rejection> {
        let campaign = self.find_campaign(id)?;
        if status != CampaignStatus::Ended && campaign.has_ended(self.now()) {
            return Err(Rejection::CampaignEnded { campaign: id.to_string() });
        }
        if status == CampaignStatus::Running {
            self.check_campaign_settings(&campaign.settings, campaign.created)?;
        }
        self.revise_campaign(id)?.status = status;
        self.withdraw_previews(|it| it.id == *id && status != CampaignStatus::Running);
        Ok(())
    }

    pub(super) fn delete_campaign(&mut self, id: &CampaignId) -> Result<(), Rejection> {
        let campaign = self.find_campaign(id)?;
        if campaign.is_running(self.now()) || self.live_campaign_calls(id).next().is_some() {
            return Err(Rejection::CampaignActive { campaign: id.to_string() });
        }
        let list = campaign.list.clone();
        let state = &mut self.features.campaigns;
        state.by_id.remove(id);
        state.calls.retain(|_, call| call.campaign != *id);
        state.discard(list);
        self.expire_attempts();
        Ok(())
    }

    pub(super) fn reset_rows(
        &mut self,
        id: &CampaignId,
        result: RowResult,
    ) -> Result<(), Rejection> {
        let now = self.now();
        if self.find_campaign(id)?.has_ended(now) {
            return Err(Rejection::CampaignEnded { campaign: id.to_string() });
        }
        if !RESETTABLE_RESULTS.contains(&result) {
            return Err(Rejection::InvalidConfig { what: "rows with this result cannot be reset" });
        }
        self.revise_campaign(id)?.reset_rows(result, now);
        Ok(())
    }

    pub(super) fn exclude_rows(
        &mut self,
        id: &CampaignId,
        expected: Revision,
        blocked: &[u32],
        erased: &[u32],
        invalid: &[u32],
    ) -> Result<(), Rejection> {
        limit(
            "rows of a list",
            blocked.len() + erased.len() + invalid.len(),
            limits::EXCLUDED_AT_ONCE_MAX,
        )?;
        let now = self.now();
        let campaign = self.campaign_mut(id)?;
        check_revision(id.as_str(), Some(expected), Some(campaign.revision))?;
        if !erased.is_empty() {
            let erased = BTreeSet::from_iter(erased.iter().copied().map(u64::from));
            campaign.dialled.remove_where(|row| erased.contains(&row));
        }
        for (rows, result) in [
            (blocked, RowResult::DoNotCall),
            (erased, RowResult::Erased),
            (invalid, RowResult::InvalidNumber),
        ] {
            for row in rows {
                let state = campaign.progress.get(*row);
                if state.and_then(|it| campaign.retry_minutes(it.result, it.attempts)).is_some() {
                    campaign.set_result(*row, result, false, now);
                }
            }
        }
        Ok(())
    }

    pub(super) fn replace_list(
        &mut self,
        id: &CampaignId,
        erasure: u64,
        list: Vec<CallListPart>,
    ) -> Result<(), Rejection> {
        let campaign = self.campaign_mut(id)?;
        let pending = Revision(campaign.pending_erasure);
        check_revision(id.as_str(), Some(Revision(erasure)), Some(pending))?;
        if !list.iter().map(|it| it.rows).eq(campaign.list.iter().map(|it| it.rows)) {
            return Err(malformed("ReplaceList.list".into()));
        }
        campaign.pending_erasure = 0;
        let replaced: Vec<_> =
            campaign.list.iter().filter(|it| !list.contains(it)).copied().collect();
        if !replaced.is_empty() {
            self.revise_campaign(id)?.list = list;
            self.features.campaigns.discard(replaced);
        }
        Ok(())
    }

    pub(super) fn undo_campaign_command(
        &self,
        command: &CampaignCommand,
    ) -> Option<CampaignCommand> {
        match command {
            CampaignCommand::Configure { campaign, .. } => Some(CampaignCommand::Configure {
                campaign: campaign.clone(),
                settings: Box::new(self.campaign(campaign)?.settings.clone()),
                revision: None,
            }),
            CampaignCommand::SetStatus { campaign, status } if *status != CampaignStatus::Ended => {
                let status = self.campaign(campaign)?.status;
                Some(CampaignCommand::SetStatus { campaign: campaign.clone(), status })
            }
            _ => None,
        }
    }
}
