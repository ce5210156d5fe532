//! A test-controlled phone: SIP over UDP, G.711, and identification of the voices on a call.
//!
//! Every wait is event-driven and has a generous timeout, after which the test fails and prints the
//! phone's recent messages.

use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::panic::Location;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::task::JoinHandle;

use crate::CarrierLimits;
use crate::audio;
use crate::device::{Device, DeviceState, PACKET_DURATION};
use crate::dialog::{CallStage, Dialog};
use crate::sip::{self, unique_id};

pub use crate::dialog::{AutoResponse, CallEnd};

/// Builder for an outgoing call.
#[derive(Clone, Debug)]
pub struct Dial {
    number: String,
    from: Option<String>,
    voice: Option<String>,
    headers: Vec<(String, String)>,
}

impl Dial {
    /// Creates a call to `number`.
    pub fn to(number: impl Into<String>) -> Self {
        Self { number: number.into(), from: None, voice: None, headers: Vec::new() }
    }

    /// Sets the caller ID. Defaults to the phone's name.
    pub fn from(mut self, number: impl Into<String>) -> Self {
        self.from = Some(number.into());
        self
    }

    /// Sets the synthetic voice (an identifiable tone) sent on this call. Defaults to the phone's
    /// voice. A process supports about 500 voices.
    pub fn voice(mut self, voice: impl Into<String>) -> Self {
        self.voice = Some(voice.into());
        self
    }

    /// Adds a SIP header, which the dial plan can read.
    pub fn header(mut self, name: impl Into<String>, value: impl Into<String>) -> Self {
        self.headers.push((name.into(), value.into()));
        self
    }
}

/// A simulated phone. Methods shared with [`Call`] apply to its most recent call.
pub struct Phone {
    device: Arc<Device>,
    tasks: [JoinHandle<()>; 3],
}

/// One call of a phone.
#[derive(Clone)]
pub struct Call {
    device: Arc<Device>,
    id: Arc<str>,
}

impl Phone {
    /// Switches on a phone at `address`, port 5060. The phone sends a synthetic voice called
    /// `name`, by which peers identify it.
    ///
    /// # Panics
    ///
    /// Panics if another phone already uses `address`.
    pub fn new(name: &str, address: IpAddr, pbx: SocketAddr) -> Self {
        let (device, tasks) = Device::switch_on(name, address, pbx);
        Self { device, tasks }
    }

    /// Sets the automatic response to incoming calls.
    pub fn set_auto_response(&self, response: AutoResponse) {
        self.device.state().auto_response = response;
    }

    /// Makes the phone act as a carrier with `limits`.
    pub fn set_limits(&self, limits: CarrierLimits) {
        self.device.state().limits = Some(limits);
    }

    /// Returns the number of calls that exceeded the limits.
    pub fn excess_count(&self) -> usize {
        self.device.state().excess_count
    }

    /// Returns the number of calls in progress, in both directions.
    pub fn active_calls(&self) -> usize {
        self.device.state().active_calls()
    }

    /// Calls a number.
    pub fn call(&self, number: &str) -> Call {
        self.dial(Dial::to(number))
    }

    /// Places a call with the given options.
    pub fn dial(&self, dial: Dial) -> Call {
        let device = &self.device;
        let (local_ip, pbx) = (device.address, device.pbx);
        let id: Arc<str> = format!("{}-{}@{local_ip}", device.name, unique_id()).into();
        let target = format!("sip:{}@{pbx}", dial.number);
        let from = dial.from.as_ref().unwrap_or(&device.name);
        let mut line =
            Dialog::outgoing(format!("<sip:{from}@{local_ip}>;tag={}", unique_id()), target);
        line.voice = dial.voice.as_deref().map(audio::voice_packet);
        let mut state = device.state();
        state.dialogs.insert(id.clone(), line);
        state.last_call = Some(id.clone());
        let headers: Vec<_> = dial.headers.iter().map(|(n, v)| (n.as_str(), v.as_str())).collect();
        device.send_in_dialog(&mut state, &id, "INVITE", &headers);
        drop(state);
        Call { device: device.clone(), id }
    }

    /// Waits for the next incoming call that has not yet been returned, in order of arrival.
    #[track_caller]
    pub fn next_incoming_call(&self) -> impl Future<Output = Call> + use<> {
        let device = self.device.clone();
        let at = Location::caller();
        async move {
            let id = device
                .wait(&device.notify, "is called", at, |state| state.incoming_calls.pop_front())
                .await;
            Call { id, device }
        }
    }

    /// Like [`Self::next_incoming_call`], without waiting.
    pub fn take_incoming_call(&self) -> Option<Call> {
        let id = self.device.state().incoming_calls.pop_front()?;
        Some(Call { id, device: self.device.clone() })
    }

    /// Returns the number of incoming calls so far, whatever their outcome.
    pub fn incoming_count(&self) -> usize {
        self.device.state().incoming_count
    }

    /// Registers with Asterisk and waits for the response.
    #[track_caller]
    pub fn register(&self) -> impl Future<Output = ()> + use<> {
        self.register_for(3600, Location::caller())
    }

    /// Unregisters from Asterisk and waits for the response.
    #[track_caller]
    pub fn unregister(&self) -> impl Future<Output = ()> + use<> {
        self.register_for(0, Location::caller())
    }

    fn register_for(
        &self,
        seconds: u32,
        at: &'static Location<'static>,
    ) -> impl Future<Output = ()> + use<> {
        let device = self.device.clone();
        let (name, local_ip, pbx) = (&device.name, device.address, device.pbx);
        let me = format!("<sip:{name}@{pbx}>");
        let id = format!("registration-{}@{local_ip}", unique_id());
        let headers = [
            ("From", format!("{me};tag={}", unique_id())),
            ("To", me),
            ("CSeq", "1 REGISTER".to_owned()),
            ("Expires", seconds.to_string()),
        ];
        let headers = headers.each_ref().map(|(name, value)| (*name, value.as_str()));
        let mut state = device.state();
        state.register_status = None;
        let start = format!("REGISTER sip:{pbx}");
        device.request(&mut state, &id, &start, &format!("z9hG4bK{}", unique_id()), &headers, "");
        drop(state);
        async move {
            let answer = device
                .wait(&device.notify, "is registered", at, |state| state.register_status.take());
            assert_eq!(answer.await, 200, "{at}: {}'s registration", device.name);
        }
    }

    /// Subscribes to the call state of `number`, like a busy lamp field (BLF) key.
    pub fn subscribe(&self, number: &str) -> BusyLamp {
        let device = &self.device;
        let (name, local_ip) = (&device.name, device.address);
        let id: Arc<str> = format!("{name}-{}@{local_ip}", unique_id()).into();
        let target = format!("sip:{number}@{}", device.pbx);
        let mut state = device.state();
        let line = Dialog::outgoing(format!("<sip:{name}@{local_ip}>;tag={}", unique_id()), target);
        state.dialogs.insert(id.clone(), line);
        let what =
            [("Event", "dialog"), ("Accept", "application/dialog-info+xml"), ("Expires", "7200")];
        device.send_in_dialog(&mut state, &id, "SUBSCRIBE", &what);
        drop(state);
        BusyLamp(Call { device: device.clone(), id })
    }

    /// Cuts the phone's power. It stops sending and responding, without even a BYE.
    pub fn switch_off(&self) {
        self.device.state().power_off();
    }

    /// Restores the phone's power. Earlier calls are forgotten.
    pub fn switch_on(&self) {
        let mut state = self.device.state();
        state.off = false;
        state.dialogs.clear();
        state.incoming_calls.clear();
        state.last_call = None;
    }

    /// Returns the most recent call, incoming or outgoing.
    ///
    /// # Panics
    ///
    /// Panics if there has been no call.
    pub fn last_call(&self) -> Call {
        let id = self.device.state().last_call.clone();
        let id = id.unwrap_or_else(|| panic!("{}'s phone had no call", self.device.name));
        Call { device: self.device.clone(), id }
    }

    /// Returns the names of the voices heard on the most recent call. See [`Call::audible_voices`].
    #[track_caller]
    pub fn audible_voices(&self) -> impl Future<Output = Vec<String>> + use<> {
        self.last_call().audible_voices()
    }

    /// Waits until exactly `voices` are heard on the most recent call. See [`Call::until_hears`].
    #[track_caller]
    pub fn until_hears(&self, voices: &str) -> impl Future<Output = ()> + use<> {
        self.last_call().until_hears(voices)
    }

    /// Waits until the most recent call is silent. See [`Call::until_silent`].
    #[track_caller]
    pub fn until_silent(&self) -> impl Future<Output = ()> + use<> {
        self.last_call().until_silent()
    }

    /// Waits until the most recent call ends, and returns how it ended.
    #[track_caller]
    pub fn until_ended(&self) -> impl Future<Output = CallEnd> + use<> {
        self.last_call().until_ended()
    }
}

impl Drop for Phone {
    fn drop(&mut self) {
        for task in &self.tasks {
            task.abort();
        }
    }
}

/// A busy lamp field (BLF) that shows the state of a number.
pub struct BusyLamp(Call);

impl BusyLamp {
    /// Returns whether the lamp is lit.
    pub fn is_lit(&self) -> bool {
        self.0.device.state().line(&self.0.id).watched_state == "confirmed"
    }

    /// Waits until the lamp is lit, meaning that the number is in use.
    #[track_caller]
    pub fn until_lit(&self) -> impl Future<Output = ()> + use<> {
        self.until("confirmed", Location::caller())
    }

    /// Waits until the lamp blinks, meaning that the number is ringing.
    #[track_caller]
    pub fn until_blinking(&self) -> impl Future<Output = ()> + use<> {
        self.until("early", Location::caller())
    }

    /// Waits until the lamp is off.
    #[track_caller]
    pub fn until_off(&self) -> impl Future<Output = ()> + use<> {
        self.until("terminated", Location::caller())
    }

    fn until(
        &self,
        wanted: &'static str,
        at: &'static Location<'static>,
    ) -> impl Future<Output = ()> + use<> {
        let what = format!("is told that what it watches is {wanted}");
        self.0.until(&what, at, move |state, id| {
            (state.line(id).watched_state == wanted).then_some(())
        })
    }
}

impl Call {
    /// Answers the call.
    pub fn answer(&self) {
        self.device.answer(&mut self.device.state(), &self.id);
    }

    /// Sends the phone's voice before the answer (183 Session Progress), like a carrier's announcement.
    pub fn start_early_media(&self) {
        self.device.start_early_media(&mut self.device.state(), &self.id);
    }

    /// Rejects a ringing call with a status code: 486 (busy), 480 (unavailable) or 603 (declined).
    pub fn refuse(&self, code: u16) {
        self.device.refuse(&mut self.device.state(), &self.id, code);
    }

    /// Hangs up in any state. Cancels an unanswered outgoing call and declines a ringing incoming
    /// call.
    pub fn hang_up(&self) {
        let device = &self.device;
        let mut state = device.state();
        let line = state.line(&self.id);
        match line.stage {
            CallStage::Ended(_) => {}
            CallStage::Up => device.send_bye(&mut state, &self.id),
            _ if line.incoming => device.refuse(&mut state, &self.id, 603),
            _ => device.cancel(&mut state, &self.id),
        }
    }

    /// Puts the call on hold and waits for the peer to confirm.
    #[track_caller]
    pub fn hold(&self) -> impl Future<Output = ()> + use<> {
        self.set_hold(true, Location::caller())
    }

    /// Resumes the call and waits for the peer to confirm.
    #[track_caller]
    pub fn resume(&self) -> impl Future<Output = ()> + use<> {
        self.set_hold(false, Location::caller())
    }

    fn set_hold(
        &self,
        holds: bool,
        at: &'static Location<'static>,
    ) -> impl Future<Output = ()> + use<> {
        /// The SIP status code for glare: both sides sent a re-INVITE at once, and one must retry
        /// (RFC 3261, 14.1).
        const REQUEST_PENDING: u16 = 491;
        let call = self.clone();
        async move {
            loop {
                let sequence = {
                    let mut state = call.device.state();
                    state.line(&call.id).on_hold = holds;
                    call.device.send_in_dialog(&mut state, &call.id, "INVITE", &[])
                };
                match call.response_code_for(sequence, at).await {
                    REQUEST_PENDING => tokio::time::sleep(PACKET_DURATION).await,
                    200 => return,
                    code => {
                        let changes =
                            format!("is answered 200 and not {code} to a hold or its end");
                        call.device.fail(&mut call.device.state(), &changes, at)
                    }
                }
            }
        }
    }

    fn response_code_for(
        &self,
        sequence: String,
        at: &'static Location<'static>,
    ) -> impl Future<Output = u16> + use<> {
        self.until("has an answer", at, move |state, id| {
            state.line(id).response_codes.remove(&sequence)
        })
    }

    /// Sends DTMF digits (RFC 4733), each for 100 ms.
    pub fn send_dtmf(&self, digits: &str) {
        self.device
            .state()
            .stream(&self.id)
            .expect("the call has an audio stream")
            .queue_dtmf(digits, 5);
    }

    /// Sends DTMF digits for only 40 ms each. Asterisk lengthens such digits before forwarding
    /// them.
    pub fn send_short_dtmf(&self, digits: &str) {
        self.device
            .state()
            .stream(&self.id)
            .expect("the call has an audio stream")
            .queue_dtmf(digits, 2);
    }

    /// Mutes or unmutes the microphone, without signalling the peer.
    pub fn mute(&self, mute: bool) {
        self.device.state().stream(&self.id).expect("the call has an audio stream").is_muted = mute;
    }

    /// Sends 8 kHz `samples` once instead of the phone's voice, even while muted. The future
    /// completes when all have been sent.
    #[track_caller]
    pub fn say(&self, samples: &[i16]) -> impl Future<Output = ()> + use<> {
        let mut state = self.device.state();
        state.stream(&self.id).expect("the call has an audio stream").queue_speech(samples);
        self.until("the speech is sent", Location::caller(), |state, id| {
            state.stream(id)?.speech.is_empty().then_some(())
        })
    }

    /// Returns the number of audio packets received so far, including silent ones.
    pub fn packets_received(&self) -> u64 {
        self.device.state().stream(&self.id).map_or(0, |stream| stream.packets_received)
    }

    /// Starts measuring the interruptions of `voice`, for [`Self::silence`].
    pub fn measure_silence(&self, voice: &str) {
        let mut state = self.device.state();
        let stream = state.stream(&self.id).expect("the call has an audio stream");
        stream.silence_meter = Some(audio::SilenceMeter::new(voice));
    }

    /// Returns how long the voice has been inaudible since [`Self::measure_silence`]. Gaps under
    /// 60 ms are not counted.
    pub fn silence(&self) -> Duration {
        let mut state = self.device.state();
        let stream = state.stream(&self.id).expect("the call has an audio stream");
        stream.silence_meter.as_ref().expect("the measurement has started").total()
    }

    /// Blind-transfers the peer to `number` and returns the response code: 202 if Asterisk accepts
    /// the request.
    #[track_caller]
    pub fn transfer(&self, number: &str) -> impl Future<Output = u16> + use<> {
        let to = format!("<sip:{number}@{}>", self.device.pbx);
        self.refer(to, None, None, Location::caller())
    }

    /// Blind-transfers the peer to `number` without progress notifications (RFC 4488), like a phone
    /// that hangs up once the transfer is accepted. Returns the response code.
    #[track_caller]
    pub fn transfer_without_notify(&self, number: &str) -> impl Future<Output = u16> + use<> {
        let to = format!("<sip:{number}@{}>", self.device.pbx);
        self.refer(to, None, Some("false"), Location::caller())
    }

    /// Completes an attended transfer to the peer of `consultation` and returns the response code:
    /// 202 if Asterisk accepts the request.
    #[track_caller]
    pub fn attended_transfer(&self, consultation: &Call) -> impl Future<Output = u16> + use<> {
        let to = {
            let mut state = self.device.state();
            let line = state.line(&consultation.id);
            let tag = |header| sip::header_parameter(header, "tag").unwrap_or_default();
            format!(
                "<{}?Replaces={}%3Bto-tag%3D{}%3Bfrom-tag%3D{}>",
                sip::header_uri(&line.remote),
                consultation.id.replace('@', "%40"),
                tag(&line.remote),
                tag(&line.local)
            )
        };
        self.refer(to, Some(consultation.id.clone()), None, Location::caller())
    }

    fn refer(
        &self,
        to: String,
        consultation: Option<Arc<str>>,
        wants_news: Option<&str>,
        at: &'static Location<'static>,
    ) -> impl Future<Output = u16> + use<> {
        let mut state = self.device.state();
        let line = state.line(&self.id);
        line.transfer_status = None;
        line.consultation = consultation;
        let by = sip::header_uri(&line.local).to_owned();
        let mut headers = vec![("Refer-To", to.as_str()), ("Referred-By", by.as_str())];
        headers.extend(wants_news.map(|wants| ("Refer-Sub", wants)));
        let sequence = self.device.send_in_dialog(&mut state, &self.id, "REFER", &headers);
        drop(state);
        self.response_code_for(sequence, at)
    }

    /// Waits for the final status of a transfer. On success (200), the phone hangs up
    /// automatically.
    #[track_caller]
    pub fn until_transferred(&self) -> impl Future<Output = u16> + use<> {
        self.until("is told of its transfer", Location::caller(), |state, id| {
            state.line(id).transfer_status
        })
    }

    /// Returns the called number.
    pub fn number(&self) -> String {
        let mut state = self.device.state();
        let line = state.line(&self.id);
        sip::uri_user(if line.incoming { &line.invite.uri } else { sip::header_uri(&line.remote) })
            .to_owned()
    }

    /// Returns a header of the incoming INVITE, such as `From`, or an empty string if it is absent.
    pub fn header(&self, name: &str) -> String {
        self.device.state().line(&self.id).invite.header(name).to_owned()
    }

    /// Returns when the call was placed or received, as measured at the phone's socket rather than
    /// when the test observes it.
    pub fn started_at(&self) -> Instant {
        self.device.state().line(&self.id).started
    }

    /// Returns the DTMF digits received so far.
    pub fn dtmf_digits(&self) -> String {
        self.device
            .state()
            .stream(&self.id)
            .map(|stream| stream.dtmf_digits.clone())
            .unwrap_or_default()
    }

    /// Waits until the peer is ringing.
    #[track_caller]
    pub fn until_ringing(&self) -> impl Future<Output = ()> + use<> {
        self.until_in_call("rings there", Location::caller(), |state, id| {
            matches!(state.line(id).stage, CallStage::Ringing | CallStage::Up).then_some(())
        })
    }

    /// Waits until this outgoing call is answered, or returns the SIP status code of its rejection.
    #[track_caller]
    pub fn until_answered(&self) -> impl Future<Output = Result<(), u16>> + use<> {
        self.until("is answered or rejected", Location::caller(), |state, id| {
            match &state.line(id).stage {
                CallStage::New | CallStage::Ringing => None,
                CallStage::Ended(ending) if ending.code != 0 => Some(Err(ending.code)),
                CallStage::Up | CallStage::Ended(_) => Some(Ok(())),
            }
        })
    }

    /// Returns whether the peer has responded to this outgoing call, if only with `100 Trying`.
    pub fn has_response(&self) -> bool {
        let mut state = self.device.state();
        state.line(&self.id).sent_invite.as_ref().is_some_and(|sent| sent.is_proceeding)
    }

    /// Waits until the call ends and returns how it ended.
    #[track_caller]
    pub fn until_ended(&self) -> impl Future<Output = CallEnd> + use<> {
        self.until("is over", Location::caller(), |state, id| match &state.line(id).stage {
            CallStage::Ended(ending) => Some(ending.clone()),
            _ => None,
        })
    }

    /// Returns whether the call has ended.
    pub fn has_ended(&self) -> bool {
        matches!(self.device.state().line(&self.id).stage, CallStage::Ended(_))
    }

    /// Returns the voices in newly received audio, in alphabetical order. The list is empty after
    /// 0.3 s of silence.
    #[track_caller]
    pub fn audible_voices(&self) -> impl Future<Output = Vec<String>> + use<> {
        let packets =
            self.device.state().stream(&self.id).map_or(0, |stream| stream.packets_received);
        self.until("hears", Location::caller(), move |state, id| {
            let Some(stream) = state.stream(id) else { return Some(Vec::new()) };
            let voices = stream.audible_voices()?;
            (voices.is_empty() || stream.packets_received >= packets + 3).then_some(voices)
        })
    }

    /// Like [`Self::audible_voices`], without waiting. Returns `None` while the voices change.
    pub fn current_voices(&self) -> Option<Vec<String>> {
        let mut state = self.device.state();
        state.stream(&self.id).map_or(Some(Vec::new()), audio::RtpStream::audible_voices)
    }

    /// Waits until exactly the named `who` are heard. Join several names with `+`, in
    /// alphabetical order.
    #[track_caller]
    pub fn until_hears(&self, who: &str) -> impl Future<Output = ()> + use<> {
        let wanted = who.to_owned();
        self.until_in_call(&format!("hears {who}"), Location::caller(), move |state, id| {
            let voices = state.stream(id)?.audible_voices()?;
            (voices.join("+") == wanted).then_some(())
        })
    }

    /// Waits until no voice has been heard for 0.3 s.
    #[track_caller]
    pub fn until_silent(&self) -> impl Future<Output = ()> + use<> {
        self.until("hears nobody", Location::caller(), |state, id| {
            state
                .stream(id)
                .is_none_or(|stream| stream.audible_voices().is_some_and(|h| h.is_empty()))
                .then_some(())
        })
    }

    /// Waits until exactly these DTMF digits have been received.
    #[track_caller]
    pub fn until_dtmf_received(&self, digits: &str) -> impl Future<Output = ()> + use<> {
        let digits = digits.to_owned();
        self.until_in_call(
            &format!("is told the keys {digits}"),
            Location::caller(),
            move |state, id| (state.stream(id)?.dtmf_digits == digits).then_some(()),
        )
    }

    /// Waits until `check` succeeds. Fails the test immediately if the call ends first.
    fn until_in_call<F>(
        &self,
        expected: &str,
        location: &'static Location<'static>,
        mut check: F,
    ) -> impl Future<Output = ()> + use<F>
    where
        F: FnMut(&mut DeviceState, &Arc<str>) -> Option<()>,
    {
        let (device, wanted) = (self.device.clone(), format!("{expected}, and the call is over"));
        self.until(expected, location, move |state, id| {
            let answer = check(state, id);
            if answer.is_none() && matches!(state.line(id).stage, CallStage::Ended(_)) {
                device.fail(state, &wanted, location);
            }
            answer
        })
    }

    fn until<T, F>(
        &self,
        what: &str,
        at: &'static Location<'static>,
        mut check: F,
    ) -> impl Future<Output = T> + use<T, F>
    where
        F: FnMut(&mut DeviceState, &Arc<str>) -> Option<T>,
    {
        let (device, id, what) = (self.device.clone(), self.id.clone(), what.to_owned());
        async move {
            let news = device.state().line(&id).notify.clone();
            device.clone().wait(&news, &what, at, |state| check(state, &id)).await
        }
    }
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}'s call {}", self.device.name, self.id)
    }
}
