//! Changes to prompts and the emergency message, and their undo commands.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use super::command::PromptCommand;
use super::limits::{DURATION_MAX, DURATION_MIN, LANGUAGES_MAX, PROMPTS_MAX, TOTAL_MINUTES_MAX};
use super::prompt::{EmergencyMessage, Prompt, PromptAudio};
use crate::apply::{check_range, unknown_object};
use crate::codec::stored::missing;
use crate::config::{Language, check_unique, limit};
use crate::ids::{PrincipalId, PromptId};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::time::Millis;

/// The name of the default audio in messages.
const DEFAULT_LANGUAGE: &str = "default";

impl Centre {
    /// Returns each prompt that is in use with the descriptions of its users, such as
    /// `queue support`. A prompt that is in use cannot be deleted.
    pub fn prompt_users(&self) -> BTreeMap<PromptId, Vec<String>> {
        let mut users = BTreeMap::<_, Vec<_>>::new();
        let mut add = |prompt: &PromptId, user| users.entry(prompt.clone()).or_default().push(user);
        if let Some(message) = self.emergency_message() {
            add(&message.prompt, String::from("the emergency message"));
        }
        for (queue, prompts) in self.queue_prompts() {
            prompts.ids().for_each(|prompt| add(prompt, format!("queue {queue}")));
        }
        for (queue, exits) in self.queue_exits() {
            exits.prompts().for_each(|prompt| add(&prompt, format!("queue {queue}")));
        }
        for flow in self.flows().map(|entry| &entry.flow) {
            flow.prompts().for_each(|prompt| add(prompt, format!("flow {}", flow.id)));
        }
        for campaign in self.campaigns() {
            if let Some(Ok(prompt)) = campaign.settings.abandon_prompt.as_deref().map(PromptId::new)
            {
                add(&prompt, format!("campaign {}", campaign.id));
            }
        }
        // Table order differs between replicas, and a rejection names the first user.
        for descriptions in users.values_mut() {
            descriptions.sort();
            descriptions.dedup();
        }
        users
    }

    /// Returns the prompt with this id, or the rejection for a missing one.
    pub(crate) fn find_prompt(&self, id: &PromptId) -> Result<&Prompt, Rejection> {
        self.prompt(id).ok_or_else(|| unknown_object("prompt", id.as_str()))
    }

    /// Adds or replaces a prompt's audio in the languages of `audio`.
    pub(super) fn put_prompt(
        &mut self,
        principal: &PrincipalId,
        id: PromptId,
        mut audio: Vec<PromptAudio>,
    ) -> Result<(), Rejection> {
        if audio.is_empty() {
            return Err(missing("Put.audio"));
        }
        for new in &mut audio {
            new.language = new.language.as_ref().map(Language::to_lowercase);
        }
        let existing = self.prompt(&id).into_iter().flat_map(|prompt| &prompt.audio);
        let is_kept = |old: &&PromptAudio| audio.iter().all(|new| new.language != old.language);
        let kept: Vec<_> = existing.filter(is_kept).cloned().collect();
        audio.extend(kept);
        audio.sort_by(|one, other| one.language.cmp(&other.language));
        let prompt = Prompt { id, audio, changed_by: principal.clone(), changed: self.now() };
        let others = self.prompts().filter(|other| other.id != prompt.id);
        let all_audio = others.chain([&prompt]).flat_map(|prompt| &prompt.audio);
        let total: u64 = all_audio.map(|audio| audio.duration().0).sum();
        let minutes = total.div_ceil(Millis::minutes(1).0) as usize;
        limit("minutes of audio in all prompts", minutes, TOTAL_MINUTES_MAX)?;
        self.insert_prompt(prompt)
    }

    /// Validates and stores a prompt that was changed, or restored from a snapshot.
    pub(super) fn insert_prompt(&mut self, prompt: Prompt) -> Result<(), Rejection> {
        let languages = prompt.audio.iter().map(|audio| audio.language.as_ref());
        check_unique("language", languages.clone().map(language_name))?;
        limit("languages", languages.flatten().count(), LANGUAGES_MAX)?;
        for audio in &prompt.audio {
            check_range("duration in ms", audio.duration(), DURATION_MIN, DURATION_MAX)?;
        }
        let prompts = &mut self.features.prompts.by_id;
        let count = prompts.len() + usize::from(!prompts.contains_key(&prompt.id));
        limit("prompts", count, PROMPTS_MAX)?;
        Arc::make_mut(prompts).insert(prompt.id.clone(), prompt);
        Ok(())
    }

    pub(super) fn delete_prompt(&mut self, id: &PromptId) -> Result<(), Rejection> {
        self.find_prompt(id)?;
        if let Some(by) = self.prompt_users().remove(id).into_iter().flatten().next() {
            return Err(Rejection::InUse { id: id.as_str().into(), by });
        }
        Arc::make_mut(&mut self.features.prompts.by_id).remove(id);
        Ok(())
    }

    pub(super) fn delete_prompt_audio(
        &mut self,
        principal: &PrincipalId,
        id: &PromptId,
        language: Option<&Language>,
    ) -> Result<(), Rejection> {
        let prompt = self.find_prompt(id)?;
        let missing = || unknown_object("prompt", &format!("{id} ({})", language_name(language)));
        let deleted = prompt.audio_in(language).ok_or_else(missing)?;
        let audio: Vec<_> =
            prompt.audio.iter().filter(|audio| *audio != deleted).cloned().collect();
        if audio.is_empty() {
            return self.delete_prompt(id);
        }
        let (changed_by, changed) = (principal.clone(), self.now());
        self.insert_prompt(Prompt { id: id.clone(), audio, changed_by, changed })
    }

    pub(super) fn set_emergency_message(
        &mut self,
        message: Option<EmergencyMessage>,
    ) -> Result<(), Rejection> {
        if let Some(message) = &message {
            self.find_prompt(&message.prompt)?;
        }
        self.features.prompts.emergency = message;
        Ok(())
    }

    /// Returns the command that would undo `command`.
    pub(super) fn undo_prompt_command(&self, command: &PromptCommand) -> Option<PromptCommand> {
        let restore =
            |prompt: &PromptId, audio| PromptCommand::Put { prompt: prompt.clone(), audio };
        match command {
            PromptCommand::Put { prompt, audio } => {
                let languages: Vec<_> = audio.iter().map(|new| new.language.as_ref()).collect();
                self.undo_put(prompt, &languages)
            }
            PromptCommand::SaveRecording { call, .. } => {
                let call = self.features.prompts.calls.get(call)?;
                self.undo_put(&call.prompt, &[call.language.as_ref()])
            }
            PromptCommand::Delete { prompt } => {
                Some(restore(prompt, self.prompt(prompt)?.audio.clone()))
            }
            PromptCommand::DeleteAudio { prompt, language } => {
                let audio = self.prompt(prompt)?.audio_in(language.as_ref())?;
                Some(restore(prompt, Vec::from([audio.clone()])))
            }
            PromptCommand::SetEmergency { .. } => {
                let prompt = self.emergency_message().map(|message| message.prompt.clone());
                Some(PromptCommand::SetEmergency { prompt })
            }
            PromptCommand::StartCall { .. } | PromptCommand::ReportCall { .. } => None,
        }
    }

    /// Returns the command that undoes a put of `languages`, or `None` if that takes several
    /// commands.
    fn undo_put(&self, id: &PromptId, languages: &[Option<&Language>]) -> Option<PromptCommand> {
        let (prompt, existing) = (id.clone(), self.prompt(id));
        let replaced = languages.iter().map(|language| existing?.audio_in(*language).cloned());
        match (replaced.collect::<Option<Vec<_>>>(), languages) {
            (Some(audio), _) => Some(PromptCommand::Put { prompt, audio }),
            (None, [language]) => {
                Some(PromptCommand::DeleteAudio { prompt, language: language.cloned() })
            }
            (None, _) => existing.is_none().then_some(PromptCommand::Delete { prompt }),
        }
    }
}

fn language_name(language: Option<&Language>) -> &str {
    language.map_or(DEFAULT_LANGUAGE, Language::as_str)
}
