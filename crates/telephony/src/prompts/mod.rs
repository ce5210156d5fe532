//! The connector's copy of the cluster's prompts.
//!
//! ```text
//! node or island ─ catalogue, audio ─▶ [sync] ─▶ PromptLibrary ─▶ [server] ─ HTTP ─▶ Asterisk's cache
//!                                        │            └─ media URIs ─▶ calls
//!                                        └─▶ [phone_call] records or plays a prompt by phone
//! ```
//!
//! Calls read only the library, which is in memory and keeps its contents while no node responds.
//! URLs contain the audio's hash, so Asterisk downloads each file once and never revalidates it.

mod phone_call;
mod server;
mod sync;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::SocketAddr;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};
use std::time::Duration;

use acd::asset::{Asset, AssetId};
use acd::config::QueuePrompts;
use acd::features::ivr::QueueExits;
use acd::features::prompts::{Prompt, PromptAudio};
use acd::{Language, PromptId};
use bytes::Bytes;
use proto::api::v1::PromptCatalogue;
use tokio::time::Instant;

pub(crate) use self::sync::PromptService;

/// The tone before a recording. It needs no sound file, and plays until it is stopped.
pub(crate) const BEEP: &str = "tone:1000/500";
pub(crate) const BEEP_DURATION: Duration = Duration::from_millis(400);

/// How long audio is kept after the catalogue has stopped naming it. Asterisk may still request it
/// for a playback that has already been started.
const UNUSED_AUDIO_LIFETIME: Duration = Duration::from_secs(15 * 60);

/// The prompts that this connector can play. No method waits for I/O, and clones share state. The
/// default is an empty library.
#[derive(Clone, Default)]
pub struct PromptLibrary(Arc<RwLock<Contents>>);

#[derive(Default)]
struct Contents {
    /// Whether the first catalogue has yet to arrive.
    is_loading: bool,
    /// The address at which Asterisk fetches the audio, once the server listens.
    address: Option<SocketAddr>,
    /// The prompts of the latest catalogue.
    listed: Vec<Prompt>,
    /// The same prompts with only downloaded audio. Replaced audio stays until its successor is
    /// downloaded.
    playable: BTreeMap<PromptId, Prompt>,
    emergency: Option<PromptId>,
    queues: HashMap<String, QueuePrompts>,
    exits: HashMap<String, QueueExits>,
    audio: HashMap<AssetId, CachedAudio>,
}

struct CachedAudio {
    wav: Bytes,
    last_playable: Instant,
}

/// A prompt's audio as Asterisk plays it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PromptMedia {
    pub uri: String,
    pub duration: Duration,
}

impl PromptLibrary {
    /// Returns the ARI media URI of a prompt for a caller with `language`, or `None` if the prompt
    /// is unknown or not downloaded yet. [`Prompt::audio_for`] describes the language fallback.
    pub fn media(&self, prompt: &PromptId, language: Option<&Language>) -> Option<String> {
        self.find(prompt, language).map(|media| media.uri)
    }

    /// Returns the prompt that callers must hear first, if the emergency message is switched on.
    pub fn emergency_message(&self) -> Option<PromptId> {
        self.read().emergency.clone()
    }

    /// Like [`Self::media`], with the duration.
    pub(crate) fn find(
        &self,
        prompt: &PromptId,
        language: Option<&Language>,
    ) -> Option<PromptMedia> {
        let contents = self.read();
        let audio = contents.playable.get(prompt)?.audio_for(language)?;
        Some(PromptMedia {
            uri: format!("sound:http://{}/{}.wav", contents.address?, audio.asset.id),
            duration: Duration::from_millis(audio.duration().0),
        })
    }

    /// Returns the prompts of a queue.
    pub(crate) fn of_queue(&self, queue: &str) -> QueuePrompts {
        self.read().queues.get(queue).cloned().unwrap_or_default()
    }

    pub(crate) fn exits_of(&self, queue: &str) -> QueueExits {
        self.read().exits.get(queue).cloned().unwrap_or_default()
    }

    /// Returns whether the cluster is known to have no prompts.
    pub(crate) fn is_unused(&self) -> bool {
        let contents = self.read();
        !contents.is_loading && contents.listed.is_empty()
    }

    fn loading() -> Self {
        Self(Arc::new(RwLock::new(Contents { is_loading: true, ..Contents::default() })))
    }

    // Poisoning is harmless: every field is valid on its own.
    fn read(&self) -> RwLockReadGuard<'_, Contents> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, Contents> {
        self.0.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// Replaces the catalogue. Entries that this release cannot decode are skipped.
    pub(crate) fn set_catalogue(&self, catalogue: PromptCatalogue) {
        let PromptCatalogue { prompts, emergency, queues, .. } = catalogue;
        let prompts = prompts.into_iter().filter_map(|entry| entry.prompt?.try_into().ok());
        let exits = queues
            .iter()
            .filter_map(|it| Some((it.id.clone(), it.exits.clone()?.try_into().ok()?)))
            .collect();
        let queues = queues.into_iter();
        let queues = queues.filter_map(|queue| Some((queue.id, queue.prompts?.try_into().ok()?)));
        let mut contents = self.write();
        contents.is_loading = false;
        contents.listed = prompts.collect();
        contents.emergency = emergency.and_then(|message| PromptId::new(&message.prompt).ok());
        contents.queues = queues.collect();
        contents.exits = exits;
        contents.update_playable();
    }

    pub(crate) fn set_address(&self, address: SocketAddr) {
        self.write().address = Some(address);
    }

    pub(crate) fn add_audio(&self, asset: AssetId, wav: Bytes) {
        let mut contents = self.write();
        contents.audio.insert(asset, CachedAudio { wav, last_playable: Instant::now() });
        contents.update_playable();
    }

    fn audio(&self, asset: AssetId) -> Option<Bytes> {
        self.read().audio.get(&asset).map(|audio| audio.wav.clone())
    }

    /// Returns the audio to download: the emergency message first, then the shortest.
    fn missing_audio(&self) -> Vec<Asset> {
        let contents = self.read();
        let mut missing = BTreeSet::new();
        for prompt in &contents.listed {
            let is_routine = contents.emergency.as_ref() != Some(&prompt.id);
            let assets = prompt.audio.iter().map(|audio| audio.asset);
            let assets = assets.filter(|asset| !contents.audio.contains_key(&asset.id));
            missing.extend(assets.map(|asset| (is_routine, asset.bytes, asset)));
        }
        missing.into_iter().map(|(_, _, asset)| asset).collect()
    }

    /// Drops the audio that has not been playable for [`UNUSED_AUDIO_LIFETIME`].
    fn evict_unused_audio(&self) {
        let now = Instant::now();
        let Contents { playable, audio, .. } = &mut *self.write();
        for PromptAudio { asset, .. } in playable.values().flat_map(|prompt| &prompt.audio) {
            audio.entry(asset.id).and_modify(|cached| cached.last_playable = now);
        }
        audio.retain(|_, cached| now - cached.last_playable < UNUSED_AUDIO_LIFETIME);
    }
}

impl Contents {
    fn update_playable(&mut self) {
        let playable = self.listed.iter().map(|prompt| {
            let previous = self.playable.get(&prompt.id);
            let audio = prompt.audio.iter().filter_map(|audio| {
                match self.audio.contains_key(&audio.asset.id) {
                    true => Some(audio),
                    false => previous?.audio_in(audio.language.as_ref()),
                }
            });
            (prompt.id.clone(), Prompt { audio: audio.cloned().collect(), ..prompt.clone() })
        });
        self.playable = playable.collect();
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use proto::api::v1::prompt_catalogue::Entry;
    use proto::stored::v1 as stored;

    use super::*;

    /// Returns a reference to 2 s of audio, whose id consists of the byte `number`.
    pub(crate) fn asset(number: u8) -> Asset {
        Asset { id: AssetId([number; 32]), bytes: 32_044 }
    }

    /// Returns a catalogue entry with the given languages and asset numbers.
    pub(crate) fn entry(id: &str, audio: &[(Option<&str>, u8)]) -> Entry {
        let audio = audio.iter().map(|(language, number)| stored::PromptAudio {
            language: language.map(str::to_owned),
            asset: Some(asset(*number).into()),
        });
        let (id, audio, changed_by) = (id.to_owned(), audio.collect(), "olena".to_owned());
        let prompt = stored::Prompt { id, audio, changed_by, changed_ms: 1 };
        Entry { prompt: Some(prompt), used_by: Vec::new() }
    }

    #[tokio::test(start_paused = true)]
    async fn replaced_audio_plays_until_its_successor_is_downloaded() {
        let library = PromptLibrary::default();
        library.set_address(([127, 0, 0, 1], 7480).into());
        let list = |number| {
            let prompts = vec![entry("welcome", &[(None, number)])];
            library.set_catalogue(PromptCatalogue { prompts, ..PromptCatalogue::default() });
        };
        let media = || library.media(&PromptId::new("welcome").unwrap(), None);
        let uri = |number| Some(format!("sound:http://127.0.0.1:7480/{}.wav", asset(number).id));
        list(1);
        assert_eq!((media(), library.missing_audio()), (None, vec![asset(1)]));
        library.add_audio(asset(1).id, Bytes::new());
        list(2);
        tokio::time::advance(2 * UNUSED_AUDIO_LIFETIME).await;
        library.evict_unused_audio();
        assert_eq!((media(), library.missing_audio()), (uri(1), vec![asset(2)]));

        library.add_audio(asset(2).id, Bytes::new());
        library.evict_unused_audio();
        assert_eq!((media(), library.audio(asset(1).id).is_some()), (uri(2), true));
        tokio::time::advance(UNUSED_AUDIO_LIFETIME).await;
        library.evict_unused_audio();
        assert_eq!((media(), library.audio(asset(1).id).is_some()), (uri(2), false));
    }
}
