//! ARI requests. Each names its channel, bridge or playback, which makes it idempotent: Asterisk
//! responds with 409 if the object already exists, and 404 if it is gone.

use std::fmt::Write;
use std::time::Duration;

use serde_json::{Value, json};

/// A request to Asterisk's REST interface.
#[derive(Clone, Debug, PartialEq)]
pub struct Request {
    method: &'static str,
    path: String,
    query: Vec<(&'static str, String)>,
    body: Option<Value>,
    /// The id of the channel that this request creates or rings, if any.
    line: Option<String>,
    /// The `EXPORT` dial plan expression that is equivalent to this request. Present only if the
    /// request sets a channel variable.
    export: Option<String>,
}

/// Builds the ARI request that lists all channels.
pub fn list_channels() -> Request {
    Request::new("GET", "channels".to_owned())
}

/// Builds the ARI request that lists all bridges.
pub fn list_bridges() -> Request {
    Request::new("GET", "bridges".to_owned())
}

/// Lists the states of all phones and trunks.
pub fn list_endpoints() -> Request {
    Request::new("GET", "endpoints/PJSIP".to_owned())
}

/// Queries a phone's state. Asterisk responds with 404 if there is no such phone.
pub fn phone(name: &str) -> Request {
    Request::new("GET", format!("endpoints/PJSIP/{}", encode_segment(name)))
}

/// Builds a request that reads the address of record (AOR) `name` from `pjsip.conf`. An AOR usually
/// has the same name as its phone or trunk.
pub fn address_of_record(name: &str) -> Request {
    Request::new("GET", format!("asterisk/config/dynamic/res_pjsip/aor/{}", encode_segment(name)))
}

/// Queries Asterisk's version.
pub fn system_info() -> Request {
    Request::new("GET", "asterisk/info".to_owned()).with("only", "system")
}

/// Queries when Asterisk started.
pub fn system_status() -> Request {
    Request::new("GET", "asterisk/info".to_owned()).with("only", "status")
}

/// The dial plan function that selects whether Asterisk or the application handles a phone's
/// transfers.
const TRANSFER_HANDLING: &str = "PJSIP_TRANSFER_HANDLING()";
/// The name of the channel variable that selects the dial plan context for Asterisk's native
/// transfers.
const TRANSFER_CONTEXT: &str = "TRANSFER_CONTEXT";

/// Returns the channel variable that asks a phone to auto-answer. For a remote phone, its site's dial
/// plan translates the header.
pub fn auto_answer_header(is_remote: bool) -> (&'static str, String) {
    match is_remote {
        true => ("PJSIP_HEADER(add,X-QC-Answer)", "now".to_owned()),
        false => ("PJSIP_HEADER(add,Call-Info)", "<sip:quorumcall>;answer-after=0".to_owned()),
    }
}

/// Lists all device states (BLF lamps) that have been set.
pub fn list_device_states() -> Request {
    Request::new("GET", "deviceStates".to_owned())
}

/// The Asterisk module that provides the `EXPORT` dial plan function, which sets variables on
/// another channel.
pub const EXPORT_MODULE: &str = "func_export.so";

impl Request {
    fn new(method: &'static str, path: String) -> Self {
        Self { method, path, query: Vec::new(), body: None, line: None, export: None }
    }

    fn with(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.query.push((name, value.into()));
        self
    }

    /// Builds a request that answers the incoming call on `channel`.
    pub fn answer(channel: &str) -> Self {
        Self::new("POST", format!("channels/{}/answer", encode_segment(channel)))
    }

    /// Builds a request that plays music on hold on `channel`. An empty `class` selects the
    /// channel's own music class.
    pub fn start_music(channel: &str, class: &str) -> Self {
        let request = Self::new("POST", format!("channels/{}/moh", encode_segment(channel)));
        if class.is_empty() { request } else { request.with("mohClass", class) }
    }

    pub fn stop_music(channel: &str) -> Self {
        Self::new("DELETE", format!("channels/{}/moh", encode_segment(channel)))
    }

    /// Builds a request that plays the prompts in `media` on `channel`, under the id `playback`.
    /// This stops any music on hold, which does not resume.
    pub fn play(channel: &str, playback: &str, media: &[String]) -> Self {
        Self::new(
            "POST",
            format!("channels/{}/play/{}", encode_segment(channel), encode_segment(playback)),
        )
        .with("media", media.join(","))
    }

    /// Selects the language of a playback's sounds and numbers. `None` keeps the channel's.
    pub fn in_language(self, language: Option<&str>) -> Self {
        language.into_iter().fold(self, |request, language| request.with("lang", language))
    }

    /// Makes a playback skip the first `offset_ms` milliseconds of its audio.
    pub fn starting_at(self, offset_ms: u128) -> Self {
        self.with("offsetms", offset_ms.to_string())
    }

    /// Builds a request that stops the announcement or tone with the id `playback`.
    pub fn stop_playing(playback: &str) -> Self {
        Self::new("DELETE", format!("playbacks/{}", encode_segment(playback)))
    }

    /// Builds a request that creates a channel to `endpoint` without dialling it.
    ///
    /// The channel starts in the Stasis `application`, so it survives the loss of the websocket.
    /// `originator` is the id of the calling party's channel.
    pub fn create(
        channel: &str,
        endpoint: &str,
        application: &str,
        args: &str,
        originator: Option<&str>,
        variables: &[(&str, String)],
    ) -> Self {
        let mut given = serde_json::Map::new();
        given.extend(variables.iter().map(|(name, value)| ((*name).to_owned(), json!(value))));
        let mut body = json!({
            "endpoint": endpoint,
            "app": application,
            "appArgs": args,
            "channelId": channel,
            "variables": given,
        });
        if let Some(originator) = originator {
            body["originator"] = json!(originator);
        }
        let request = Self::new("POST", "channels/create".to_owned());
        Self { body: Some(body), ..request }.with_channel(channel)
    }

    /// Builds a request that calls `endpoint` for up to `ring_timeout`. The channel enters the Stasis
    /// `application` when the call is answered.
    pub fn originate(
        channel: &str,
        endpoint: &str,
        application: &str,
        args: &str,
        ring_timeout: Duration,
        variables: &[(&str, String)],
    ) -> Self {
        let create = Self::create(channel, endpoint, application, args, None, variables);
        Self { path: "channels".to_owned(), ..create }
            .with_field("timeout", json!(ring_timeout.as_secs()))
    }

    /// Sets the caller ID of an originated call, such as `"Ann" <201>`.
    pub fn with_caller_id(self, caller_id: &str) -> Self {
        self.with_field("callerId", json!(caller_id))
    }

    /// Sets the id of the second channel of an originated `Local` call, which runs the dial plan.
    pub fn with_other_channel(self, channel: &str) -> Self {
        self.with_field("otherChannelId", json!(channel))
    }

    fn with_field(mut self, name: &str, value: Value) -> Self {
        if let Some(body) = &mut self.body {
            body[name] = value;
        }
        self
    }

    /// Builds a request that rings the phone on a newly created `channel` for up to `ring_timeout`.
    pub fn dial(channel: &str, ring_timeout: Duration) -> Self {
        Self::new("POST", format!("channels/{}/dial", encode_segment(channel)))
            .with("timeout", ring_timeout.as_secs().to_string())
            .with_channel(channel)
    }

    /// Builds a request that hangs up an unanswered channel with the Q.850 `cause`.
    pub fn cancel(channel: &str, cause: u32) -> Self {
        Self::hang_up(channel, cause).with_channel(channel)
    }

    fn with_channel(self, channel: &str) -> Self {
        Self { line: Some(channel.to_owned()), ..self }
    }

    /// Returns the channel that this request creates or rings, if any.
    ///
    /// Until the phone answers, its requests are queued separately from the caller's. A blocked
    /// caller channel therefore cannot delay the ringing.
    pub fn ringing_channel(&self) -> Option<&str> {
        self.line.as_deref()
    }

    /// Returns the dial string if this request creates a channel without dialling it.
    pub fn created_endpoint(&self) -> Option<&str> {
        self.body.as_ref().filter(|_| self.path == "channels/create")?["endpoint"].as_str()
    }

    /// Returns the channel if this request dials one.
    pub fn dialled_channel(&self) -> Option<&str> {
        self.ringing_channel().filter(|_| self.path.ends_with("/dial"))
    }

    /// Returns the channel, bridge or device state (BLF lamp) that this request applies to.
    pub fn subject(&self) -> &str {
        self.ringing_channel().or_else(|| self.path.split('/').nth(1)).unwrap_or(&self.path)
    }

    /// Builds a request that hangs up `channel` with the Q.850 `cause`. With cause 26 (answered
    /// elsewhere), the phone shows no missed call.
    pub fn hang_up(channel: &str, cause: u32) -> Self {
        Self::new("DELETE", format!("channels/{}", encode_segment(channel)))
            .with("reason_code", cause.to_string())
    }

    /// Builds a request that makes `channel` leave the Stasis application and continue in the dial
    /// plan.
    pub fn return_to_dialplan(channel: &str) -> Self {
        Self::new("POST", format!("channels/{}/continue", encode_segment(channel)))
    }

    /// Builds a request that sends `channel` to `extension` in the dial plan `context`. A channel
    /// created by the connector needs this explicit destination, or Asterisk would hang it up.
    pub fn continue_in_dialplan(channel: &str, context: &str, extension: &str) -> Self {
        Self::return_to_dialplan(channel)
            .with("context", context)
            .with("extension", extension)
            .with("priority", "1")
    }

    /// Builds a request that reports to the phone on `channel` whether its transfer succeeded.
    /// Without this report, the phone shows a failure.
    pub fn report_transfer(channel: &str, is_done: bool) -> Self {
        let state = if is_done { "channel_answered" } else { "channel_declined" };
        Self::new("POST", format!("channels/{}/transfer_progress", encode_segment(channel)))
            .with("states", state)
    }

    /// Sets a channel variable or dial plan function on `channel`.
    pub fn set_variable(channel: &str, variable: &'static str, value: &str) -> Self {
        let request = Self::new("POST", format!("channels/{}/variable", encode_segment(channel)))
            .with("variable", variable)
            .with("value", value);
        Self { export: Some(format!("EXPORT({},{variable})", escape_argument(channel))), ..request }
    }

    /// Rewrites a request that sets a channel variable to use the `EXPORT` dial plan function.
    /// Returns `None` for other requests. Requires `EXPORT_MODULE`.
    ///
    /// This works around a restriction in Asterisk 20.20.1, 22.10.1, 23.4.1 and later. Once a
    /// thread has set a variable for ARI, it may never again call functions such as `DB` and
    /// `SHELL`. That would affect the caller's channel thread, which later runs the dial plan.
    /// `EXPORT` sets the variable from the websocket's thread instead.
    pub fn via_export(&self) -> Option<Self> {
        let (_, value) = self.query.iter().find(|(name, _)| *name == "value")?;
        let request = Self::new("POST", "asterisk/variable".to_owned());
        Some(request.with("variable", self.export.clone()?).with("value", value))
    }

    /// Builds a request that looks up the Asterisk module `name`. Asterisk responds with 404 if the
    /// module is not loaded.
    pub fn get_module(name: &str) -> Self {
        Self::new("GET", format!("asterisk/modules/{}", encode_segment(name)))
    }

    /// Sets a global variable of the dial plan.
    pub fn set_global(variable: &'static str, value: &str) -> Self {
        Self::new("POST", "asterisk/variable".to_owned())
            .with("variable", variable)
            .with("value", value)
    }

    /// Builds the requests that enable native transfers on `channel`. Asterisk then handles the
    /// phone's transfers in the dial plan `context`, instead of passing them to the connector.
    pub fn set_native_transfers(channel: &str, context: &str) -> [Self; 2] {
        [
            Self::set_variable(channel, TRANSFER_HANDLING, "core"),
            Self::set_variable(channel, TRANSFER_CONTEXT, context),
        ]
    }

    /// Rewrites this request to use Asterisk's native transfers, in the dial plan `context`.
    /// Affects only requests that set `PJSIP_TRANSFER_HANDLING()` to pass a phone's transfers to
    /// the connector.
    pub fn with_native_transfers(mut self, context: &str) -> Self {
        let variables = self.body.as_mut().and_then(|body| body.get_mut("variables"));
        if let Some(variables) = variables.and_then(Value::as_object_mut)
            && variables.remove(TRANSFER_HANDLING).is_some()
        {
            variables.insert(TRANSFER_CONTEXT.to_owned(), json!(context));
        }
        if self
            .query
            .iter()
            .any(|(name, value)| (*name, value.as_str()) == ("variable", TRANSFER_HANDLING))
        {
            self.query =
                vec![("variable", TRANSFER_CONTEXT.to_owned()), ("value", context.to_owned())];
            self.export =
                self.export.map(|export| export.replace(TRANSFER_HANDLING, TRANSFER_CONTEXT));
        }
        self
    }

    /// Reads a channel variable, which is returned in the response's `value`.
    pub fn get_variable(channel: &str, variable: impl Into<String>) -> Self {
        Self::new("GET", format!("channels/{}/variable", encode_segment(channel)))
            .with("variable", variable)
    }

    /// Builds a request that checks whether `extension` exists in the dial plan `context`. The
    /// response's `value` is 1 or 0.
    pub fn check_extension(channel: &str, context: &str, extension: &str) -> Self {
        Self::get_variable(channel, format!("DIALPLAN_EXISTS({context},{extension},1)"))
    }

    /// Builds a request that checks whether the phone on `channel` has the other party on hold. The
    /// response's `value` is 1 or 0.
    pub fn check_hold(channel: &str) -> Self {
        Self::get_variable(channel, "CHANNEL(rtp,hold)")
    }

    /// Builds a request that ends the call on `channel` once `time` has elapsed. The dial plan may
    /// continue at the timeout extension, `T`.
    pub fn end_after(channel: &str, time: Duration) -> Self {
        Self::set_variable(channel, "TIMEOUT(absolute)", &time.as_secs().to_string())
    }

    /// Builds a request that mutes or unmutes the phone on `channel`.
    pub fn mute(channel: &str, is_muted: bool) -> Self {
        let method = if is_muted { "POST" } else { "DELETE" };
        Self::new(method, format!("channels/{}/mute", encode_segment(channel)))
            .with("direction", "in")
    }

    /// Builds a request that keeps the caller ID of `channel` from the channels that it is bridged
    /// with. PJSIP sends no identity without a valid number, whatever a trunk's settings.
    ///
    /// ARI's `inhibitConnectedLineUpdates` would not cover the update that follows when a third
    /// channel, such as a recorder, leaves the bridge.
    pub fn hide_caller_id(channel: &str) -> Self {
        Self::set_variable(channel, "CALLERID(num-valid)", "0")
    }

    /// Builds a request that plays DTMF `digits` to the party on `channel`.
    pub fn send_dtmf(channel: &str, digits: &str) -> Self {
        Self::new("POST", format!("channels/{}/dtmf", encode_segment(channel))).with("dtmf", digits)
    }

    /// Builds a request that creates a mixing bridge with the id `bridge`.
    pub fn create_bridge(bridge: &str) -> Self {
        Self::new("POST", format!("bridges/{}", encode_segment(bridge)))
            .with("type", "mixing,dtmf_events")
    }

    /// Builds a request that adds `channels` to `bridge`. Asterisk adds either all of them or none.
    pub fn join(bridge: &str, channels: &[&str]) -> Self {
        Self::new("POST", format!("bridges/{}/addChannel", encode_segment(bridge)))
            .with("channel", channels.join(","))
    }

    /// Adds a muted channel to a bridge.
    pub fn join_muted(bridge: &str, channel: &str) -> Self {
        Self::join(bridge, &[channel]).with("mute", "true")
    }

    /// Removes a channel from a bridge.
    pub fn leave(bridge: &str, channel: &str) -> Self {
        Self::new("POST", format!("bridges/{}/removeChannel", encode_segment(bridge)))
            .with("channel", channel)
    }

    /// Destroys a bridge without hanging up its channels.
    pub fn destroy_bridge(bridge: &str) -> Self {
        Self::new("DELETE", format!("bridges/{}", encode_segment(bridge)))
    }

    /// Builds a request that records the audio of `bridge` to the file `name` until the bridge is
    /// destroyed.
    pub fn record(bridge: &str, name: &str) -> Self {
        Self::new("POST", format!("bridges/{}/record", encode_segment(bridge)))
            .with("name", name)
            .with("format", "wav")
            .with("ifExists", "fail")
    }

    /// Builds a request that records `channel` to the file `name` until the channel ends.
    pub fn record_channel(channel: &str, name: &str) -> Self {
        Self::new("POST", format!("channels/{}/record", encode_segment(channel)))
            .with("name", name)
            .with("format", "wav")
            .with("ifExists", "overwrite")
    }

    /// Builds a request that records `channel` to the file `name` until its party presses `#`.
    pub fn record_until_hash(channel: &str, name: &str, duration_max: Duration) -> Self {
        Self::record_channel(channel, name)
            .with("terminateOn", "#")
            .with("maxDurationSeconds", duration_max.as_secs().to_string())
    }

    /// Makes a recording end after `silence`. Asterisk then removes the trailing silence.
    pub fn until_silent_for(self, silence: Duration) -> Self {
        self.with("maxSilenceSeconds", silence.as_secs().to_string())
    }

    /// Builds a request that pauses or resumes the live recording `name`, by muting or unmuting it.
    ///
    /// Only resuming is idempotent. A second pause unmutes the recording, because Asterisk compares
    /// a signed one-bit field with 1 (`toggle_recording_mute` in `res_stasis_recording.c`). If the
    /// state is unknown, resume before pausing.
    pub fn pause_recording(name: &str, is_paused: bool) -> Self {
        let method = if is_paused { "POST" } else { "DELETE" };
        Self::new(method, format!("recordings/live/{}/mute", encode_segment(name)))
    }

    /// Builds an idempotent request that stops or continues writing the live recording `name`.
    /// Unlike muting, this shortens the file.
    pub fn suspend_recording(name: &str, is_suspended: bool) -> Self {
        let method = if is_suspended { "POST" } else { "DELETE" };
        Self::new(method, format!("recordings/live/{}/pause", encode_segment(name)))
    }

    /// Builds a request that sends silent RTP to `channel` until the next playback. Asterisk
    /// otherwise sends nothing while it records or waits, and carriers end such calls.
    pub fn send_silence(channel: &str) -> Self {
        Self::new("POST", format!("channels/{}/silence", encode_segment(channel)))
    }

    pub fn stop_silence(channel: &str) -> Self {
        Self { method: "DELETE", ..Self::send_silence(channel) }
    }

    pub fn end_recording(name: &str) -> Self {
        Self::new("POST", format!("recordings/live/{}/stop", encode_segment(name)))
    }

    /// Builds a request that deletes the stored recording `name`.
    pub fn delete_recording(name: &str) -> Self {
        Self::new("DELETE", format!("recordings/stored/{}", encode_segment(name)))
    }

    /// Builds a request that creates the snoop channel `snoop`, which receives the audio of
    /// `channel`. If `whispers` is set, `channel` also hears the snoop channel.
    pub fn snoop(channel: &str, snoop: &str, application: &str, whispers: bool) -> Self {
        Self::spy(channel, snoop, application, "both")
            .with("whisper", if whispers { "out" } else { "none" })
    }

    /// Builds a request that creates the snoop channel `snoop`, which receives what the party on
    /// `channel` says (direction `in`), hears (`out`), or `both`.
    pub fn spy(channel: &str, snoop: &str, application: &str, direction: &str) -> Self {
        Self::new(
            "POST",
            format!("channels/{}/snoop/{}", encode_segment(channel), encode_segment(snoop)),
        )
        .with("spy", direction)
        .with("app", application)
        .with("appArgs", "snoop")
    }

    /// Sets the device state (BLF lamp) that phones subscribe to as `Stasis:NAME`.
    pub fn set_lamp(name: &str, is_lit: bool) -> Self {
        Self::new("PUT", format!("deviceStates/{}", encode_segment(&format!("Stasis:{name}"))))
            .with("deviceState", if is_lit { "INUSE" } else { "NOT_INUSE" })
    }

    /// Reads the event subscriptions of a Stasis application.
    pub fn application(application: &str) -> Self {
        Self::new("GET", format!("applications/{}", encode_segment(application)))
    }

    /// Requests a user event, to check that the Stasis application receives events.
    pub fn echo(application: &str) -> Self {
        Self::new("POST", "events/user/quorumcall-echo".to_owned()).with("application", application)
    }

    /// Builds a request that sets the event filter of a Stasis application. Asterisk then sends
    /// only the event types in `kinds`.
    pub fn filter(application: &str, kinds: &[&str]) -> Self {
        let kinds: Vec<Value> = kinds.iter().map(|kind| json!({ "type": kind })).collect();
        let request =
            Self::new("PUT", format!("applications/{}/eventFilter", encode_segment(application)));
        Self { body: Some(json!({ "disallowed": kinds })), ..request }
    }

    /// Builds a request that subscribes a Stasis application to the event `source`. The connector
    /// needs this to observe phones whose calls are outside the application.
    pub fn subscribe(application: &str, source: &str) -> Self {
        Self::new("POST", format!("applications/{}/subscription", encode_segment(application)))
            .with("eventSource", source)
    }

    /// Encodes the request as a JSON websocket message with the request id `number`. Asterisk's
    /// response carries the same id.
    pub fn encode(&self, number: u64) -> String {
        let query: Vec<Value> = self
            .query
            .iter()
            .map(|(name, value)| json!({ "name": name, "value": value }))
            .collect();
        let mut message = json!({
            "type": "RESTRequest",
            "request_id": number.to_string(),
            "method": self.method,
            "uri": self.path,
            "query_strings": query,
        });
        if let Some(body) = &self.body {
            message["content_type"] = json!("application/json");
            message["message_body"] = json!(body.to_string());
        }
        message.to_string()
    }

    /// Returns the request's HTTP method and path, for logging.
    pub fn describe(&self) -> String {
        format!("{} {}", self.method, self.path)
    }
}

/// Percent-encodes a path segment (RFC 3986, 2.1).
pub fn encode_segment(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for byte in text.bytes() {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.' | b'_' | b'~' => {
                escaped.push(char::from(byte));
            }
            // Writing to a string cannot fail.
            _ => {
                let _ = write!(escaped, "%{byte:02X}");
            }
        }
    }
    escaped
}

/// Backslash-escapes an argument of a dial plan function.
fn escape_argument(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for char in text.chars() {
        if r#"\,"()[]"#.contains(char) {
            escaped.push('\\');
        }
        escaped.push(char);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_input_is_escaped_in_requests() {
        let request = Request::start_music("a/b?c", "jazz & blues");
        let message: Value = serde_json::from_str(&request.encode(7)).expect("JSON");
        assert_eq!(message["uri"], "channels/a%2Fb%3Fc/moh");
        assert_eq!(message["query_strings"][0]["value"], "jazz & blues");
        assert_eq!(message["request_id"], "7");
        let request =
            Request::set_variable("Kyiv, left-1.0", "TIMEOUT(absolute)", "a, b").via_export();
        let message = request.expect("a variable").encode(8);
        let message: Value = serde_json::from_str(&message).expect("JSON");
        assert_eq!(message["uri"], "asterisk/variable");
        let variable = r"EXPORT(Kyiv\, left-1.0,TIMEOUT(absolute))";
        assert_eq!(message["query_strings"][0]["value"], variable);
        assert_eq!(message["query_strings"][1]["value"], "a, b");
        assert_eq!(Request::answer("pbx1-1.0").via_export(), None);
    }

    #[test]
    fn keeps_transfers_rewrites_only_transfer_handling() {
        let variables = [("QC_TOKEN", "7".to_owned()), (TRANSFER_HANDLING, "ari-only".to_owned())];
        let created =
            Request::create("qc-7", "PJSIP/anna", "quorumcall", "agent", None, &variables);
        let body = created.with_native_transfers("stasis-quorumcall").body.expect("a body");
        let expected = json!({ "QC_TOKEN": "7", "TRANSFER_CONTEXT": "stasis-quorumcall" });
        assert_eq!(body["variables"], expected);
        let encoded = Request::set_variable("line", TRANSFER_HANDLING, "ari-only")
            .with_native_transfers("stasis-quorumcall");
        assert_eq!(encoded, Request::set_variable("line", TRANSFER_CONTEXT, "stasis-quorumcall"));
        let other = Request::set_variable("line", "CHANNEL(language)", "uk");
        assert_eq!(other.clone().with_native_transfers("stasis-quorumcall"), other);
    }
}
