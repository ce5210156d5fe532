//! The state of a SIP dialog (RFC 3261).

use std::collections::{HashMap, VecDeque};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tokio::sync::Notify;

use crate::audio::SAMPLES_PER_PACKET;
use crate::sip::{self, Direction, Message, unique_id};

/// How a phone responds automatically to an incoming call.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum AutoResponse {
    /// Rings, unless the call requests auto-answer (`Call-Info` with `answer-after=0`).
    #[default]
    Ring,
    /// Rings until answered, ignoring auto-answer requests.
    KeepRinging,
    /// Answers immediately.
    Answer,
    /// Rejects immediately with this status code: 486 (busy), 480 (unavailable), 603 (declined) or
    /// 503 (trunk full).
    Reject(u16),
    /// Sends no response.
    Ignore,
}

/// How a call ended.
#[derive(Clone, Debug, PartialEq)]
pub struct CallEnd {
    /// Whether this phone ended the call.
    pub is_local: bool,
    /// SIP status code of a rejected or cancelled call, or 0 for a normal hang-up.
    pub code: u16,
    /// The peer's `Reason` header, if any. For example, `Q.850;cause=26` means "answered
    /// elsewhere".
    pub reason: String,
}

/// The signalling state of a SIP call.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum CallStage {
    /// No response other than `100 Trying` has been received.
    New,
    Ringing,
    Up,
    Ended(CallEnd),
}

/// The last INVITE that the phone sent in a dialog.
pub(crate) struct SentInvite {
    /// The INVITE's `Via` branch parameter, which is reused in a CANCEL and in the ACK of an error
    /// response.
    pub branch: String,
    pub uri: String,
    pub to: String,
    pub cseq: u32,
    /// Whether a response has been received, after which the INVITE may be cancelled.
    pub is_proceeding: bool,
    pub answered: bool,
}

/// The phone's side of a call.
pub(crate) struct Dialog {
    pub stage: CallStage,
    pub incoming: bool,
    /// Whether this phone has put the call on hold.
    pub on_hold: bool,
    /// The `From` header of outgoing requests, which identifies this phone's side of the dialog.
    pub local: String,
    pub remote: String,
    /// Request-URI for in-dialog requests.
    pub target: String,
    /// The INVITE that started an incoming call.
    pub invite: Message,
    /// Status codes of the responses to outgoing requests, by `CSeq`.
    pub response_codes: HashMap<String, u16>,
    /// Final status code of a transfer.
    pub transfer_status: Option<u16>,
    /// The consultation call of an attended transfer.
    pub consultation: Option<Arc<str>>,
    /// The dialog state (RFC 4235) of the number that this subscription monitors.
    pub watched_state: String,
    pub notify: Arc<Notify>,
    pub started: Instant,
    /// An audio packet to send instead of the phone's own voice.
    pub voice: Option<[u8; SAMPLES_PER_PACKET]>,
    /// The remote RTP address.
    pub remote_rtp: Option<SocketAddr>,
    pub sent_invite: Option<SentInvite>,
    pub sequence: u32,
    pub cancelled: bool,
    /// Recent responses by `CSeq`, for retransmitted requests.
    pub responses: VecDeque<(String, String)>,
    /// Media direction from the peer's point of view.
    pub remote_direction: Option<Direction>,
}

impl Dialog {
    fn new(incoming: bool, local: String, remote: String, target: String) -> Self {
        Self {
            stage: CallStage::New,
            incoming,
            on_hold: false,
            local,
            remote,
            target,
            invite: Message::default(),
            response_codes: HashMap::new(),
            transfer_status: None,
            consultation: None,
            watched_state: String::new(),
            notify: Arc::default(),
            started: Instant::now(),
            voice: None,
            sent_invite: None,
            sequence: 0,
            cancelled: false,
            responses: VecDeque::new(),
            remote_direction: None,
            remote_rtp: None,
        }
    }

    /// Creates the dialog of an outgoing call from `local` to the URI `target`.
    pub fn outgoing(local: String, target: String) -> Self {
        Self::new(false, local, format!("<{target}>"), target)
    }

    /// Creates the dialog of an incoming call from its INVITE.
    pub fn incoming(invite: Message) -> Self {
        let local = format!("{};tag={}", invite.header("To"), unique_id());
        let target = sip::header_uri(invite.header("Contact")).to_owned();
        let remote = invite.header("From").to_owned();
        Self { invite, ..Self::new(true, local, remote, target) }
    }
}
