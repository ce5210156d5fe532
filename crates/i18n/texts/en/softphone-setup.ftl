### The softphone in `quorumcall gateway setup` and in the demo.

demo-softphone-hint = Go available there with a headset: an echo test calls you.
setup-softphone-enabled = Softphones send their audio to { $address }.
setup-softphone-file-edited-remedy = put `{ $setting }` into the file by hand, or delete the file and run the command again before Asterisk reloads
setup-site-trunks-variable-missing = { $path } lacks { $name }, which calls between sites need; add it to `channelvars`
setup-softphone-file-outdated = { $path } lacks { $name }, which softphones need; merge it from the sample in /usr/share/doc/quorumcall/deploy/asterisk
setup-softphone-ice-disabled = softphones need ICE; remove `icesupport = no` from rtp.conf
setup-softphone-invalid = the softphone settings in { $path } are invalid: { $error }
setup-softphone-invalid-remedy = correct the file; `media_address` under [softphone] is the IP address at which browsers reach Asterisk
setup-softphone-loopback = browsers cannot send audio to the loopback address { $address }; set `media_address` to a network address of this host
setup-softphone-nat = { $address } is not an address of this host, so NAT is assumed: forward Asterisk's RTP ports to { $local }.
setup-softphone-no-route = this host has neither the address { $address } nor a route to it
setup-softphone-pages-missing = softphones need the web app; add [http] and [pages] to { $path }
setup-softphone-source = Asterisk sends SIP from { $address }; add `asterisk = "{ $address }"` under [softphone] in { $path }
setup-softphone-srtp-missing = softphones need res_srtp.so, which Asterisk is not running; enable it in modules.conf, and run `asterisk -rx "module load res_srtp.so"`
setup-softphone-transport-missing = Asterisk has no UDP transport that reaches the gateway at { $address }; add one to pjsip.conf (docs/softphone.md)
setup-rtp-filter = The gateway's service loads a packet filter that drops crashed calls' audio on UDP ports { $ports }.
setup-rtp-filter-needs-nft = install nftables; without it, a new call can receive the audio of a call that was lost in a crash of Asterisk
setup-rtp-filter-manual = To drop crashed calls' audio on UDP ports { $ports }, run as root now and at every boot: nft --file { $path }
