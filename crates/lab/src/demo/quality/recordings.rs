//! The sample dialogues that serve as recordings of calls in the generated history.

use acd::features::prompts::wav;
use acd::ids::ContactId;
use acd::record::ContactRecord;
use acd::time::Millis;
use audio::g711;
use proto::stored::v1::{RecordingPart, RecordingTranscript, Speaker, TranscriptSegment};

/// A conversation with audio. The agent speaks first, and the speakers alternate.
pub(crate) struct Dialogue {
    name: &'static str,
    audio: &'static [u8],
    /// Each turn's end in ms, and its text as a transcript would store it.
    turns: [(u64, &'static str); 4],
    /// Whether the agent solves the problem.
    pub is_solved: bool,
    /// A reviewer's comment on the agent's last turn.
    pub comment: &'static str,
}

pub(super) static DIALOGUES: [Dialogue; 2] = [
    Dialogue {
        name: "complaint",
        audio: include_bytes!("calls/complaint.ogg"),
        turns: [
            (2_100, "Billing. Your contract number?"),
            (6_600, "***. Why is my invoice higher than you promised?"),
            (10_100, "The discount has ended. There is nothing I can do."),
            (12_900, "Then I want to cancel my contract."),
        ],
        is_solved: false,
        comment: "The explanation is correct, but offer the loyalty plan here.",
    },
    Dialogue {
        name: "refund",
        audio: include_bytes!("calls/refund.ogg"),
        turns: [
            (3_800, "Billing, good afternoon. May I have your contract number?"),
            (7_900, "It is ***. I was charged twice this month."),
            (12_700, "I am sorry about that. I have sent you a refund. Is there anything else?"),
            (15_000, "No, thank you. Goodbye."),
        ],
        is_solved: true,
        comment: "A clear apology and a quick solution. Also say when the money will arrive.",
    },
];

impl Dialogue {
    pub fn with_outcome(is_solved: bool) -> &'static Self {
        &DIALOGUES[usize::from(is_solved)]
    }

    pub fn duration(&self) -> Millis {
        Millis(self.turns[3].0)
    }

    /// Returns the offset of the agent's last turn, in ms.
    pub fn comment_offset_ms(&self) -> u64 {
        self.turns[1].0
    }

    /// Returns the recording reference of a call that has this dialogue.
    pub fn reference(&self, site: &str, contact: &ContactId) -> String {
        format!("{site}:{contact}-{}", self.name)
    }

    pub(super) fn transcript(&self) -> RecordingTranscript {
        let (mut segments, mut start_ms) = (Vec::new(), 0);
        let speakers = [Speaker::Agent, Speaker::Customer].into_iter().cycle();
        for ((end_ms, text), speaker) in self.turns.into_iter().zip(speakers) {
            let (speaker, text) = (speaker.into(), text.to_owned());
            segments.push(TranscriptSegment { speaker, start_ms, end_ms, text });
            start_ms = end_ms;
        }
        RecordingTranscript { language: "en".into(), segments, failed: false }
    }

    /// Returns the audio as a connector would upload it, with a channel for each speaker.
    pub(super) fn stereo_wav(&self) -> Vec<u8> {
        let mono = audio::convert(self.audio).expect("the built-in audio is valid");
        let (samples, _) = mono[wav::HEADER_BYTES..].as_chunks();
        let mut channels = [vec![0; samples.len()], vec![0; samples.len()]];
        for (at, sample) in samples.iter().enumerate() {
            let ms = at as u64 * 1_000 / u64::from(wav::SAMPLE_RATE);
            let turn = self.turns.partition_point(|(end_ms, _)| *end_ms <= ms);
            channels[turn % 2][at] = i16::from_le_bytes(*sample);
        }
        let [agent, customer] = &channels;
        g711::encode(&[customer, agent])
    }
}

/// A call of the generated history that has a recording.
#[derive(Clone)]
pub(crate) struct RecordedCall {
    pub(super) part: RecordingPart,
    pub(super) dialogue: &'static Dialogue,
}

impl RecordedCall {
    pub fn of(record: &ContactRecord) -> Option<Self> {
        let reference = record.recording.as_ref()?.to_string();
        let dialogue = DIALOGUES.iter().find(|dialogue| reference.ends_with(dialogue.name))?;
        let part = RecordingPart {
            contact: record.contact.to_string(),
            started_ms: record.answered?.0,
            duration_ms: dialogue.duration().0,
            queue: record.queue.to_string(),
            agent: record.agent.as_ref()?.to_string(),
            reference,
            channels: 2,
            ..RecordingPart::default()
        };
        Some(Self { part, dialogue })
    }
}
