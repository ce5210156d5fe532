# Status
softphone-offline = The softphone is not connected
softphone-offline-detail = This computer cannot receive calls. Check your network, or use a desk phone.
softphone-awaiting-permission = Allow the microphone when your browser asks.
softphone-standby = Calls use another tab or browser
softphone-use-this-tab = Use this tab
softphone-cannot-go-available = You cannot take calls yet
softphone-no-audio = The audio connection failed. Try again, or ask your administrator to check the firewall.

# Microphone problems
softphone-problem-blocked = Microphone blocked
softphone-remedy-blocked = Allow the microphone in your browser’s settings for this site.
softphone-problem-missing = No microphone found
softphone-remedy-missing = Connect a headset or a microphone.
softphone-problem-unavailable = Microphone unavailable
softphone-remedy-unavailable = Close other applications that use the microphone, or reconnect it.
softphone-problem-muted = Microphone switched off
softphone-remedy-muted = Unmute it on your headset or in the system’s sound settings.
softphone-try-again = Try again

# Calls
softphone-connecting = Connecting audio…
softphone-reconnecting = Reconnecting audio…
softphone-audio-connected = Audio connected
softphone-quality = { $rating ->
    [bad] Poor connection · Loss { $loss } · Jitter { $jitter } ms
    [warn] Unstable connection · Loss { $loss } · Jitter { $jitter } ms
   *[good] Loss { $loss } · Jitter { $jitter } ms
}
softphone-other-call = Call on this computer
softphone-answer = Answer
softphone-hang-up = Hang up
softphone-mute = Mute
softphone-unmute = Unmute
softphone-monitoring = { $mode ->
    [whisper] Whispering to { $name }
    [barge] In the call with { $name } and the customer
   *[listen] Monitoring { $name }
}
softphone-stop-monitoring = Stop monitoring
softphone-monitoring-ended = Monitoring ended

# Audio settings
softphone-settings = Audio settings
softphone-settings-scope = Changes apply at once and are saved in this browser.
softphone-microphone = Microphone
softphone-speaker = Speaker
softphone-ringer = Ringer
softphone-level = Microphone level
softphone-default-device = System default
softphone-device = Device { $number }
softphone-unplugged-device = Disconnected (using the system default)
softphone-default-only = This browser supports only the system default.
softphone-test-speaker = Test speaker
softphone-test-ringer = Test ringer
softphone-echo-title = Echo test
softphone-echo-start = Start echo test
softphone-echo-stop = Stop echo test
softphone-echo-idle = Speak for { $seconds } seconds, then hear yourself. During a call, mute it first.
softphone-echo-recording = Recording. Say a few words…
softphone-echo-playing = Playing your recording…
softphone-echo-done = If you heard yourself clearly, your headset is ready.
softphone-echo-silent = No sound was recorded. Check the mute switch, or select another microphone.
softphone-echo-failed = The test failed. Reconnect your headset and try again.
