### The audio quality of softphone calls.

contact-event-call-quality = softphone: packet loss { $loss }, jitter { $jitter } ms
