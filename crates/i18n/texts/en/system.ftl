### Errors of libraries and the operating system, recognised by their English wording.

library-connect-error = client error (Connect)
library-connection-error = connection error
library-deadline-elapsed = deadline has elapsed
library-dns-error = dns error
library-empty-integer = cannot parse integer from empty string
library-invalid-digit = invalid digit found in string
library-invalid-ip-address = invalid IP address syntax
library-number-too-large = number too large to fit in target type
library-send-request-error = client error (SendRequest)
library-tcp-connect-error = tcp connect error
library-timeout-expired = Timeout expired
library-tip-pass-as-value = to pass '{ $value }' as a value, use '{ $text }'
library-tip-similar-exists = '{ $text }' exists
library-tip-subcommand-exists = subcommand '{ $name }' exists; to use it, remove the '--' before it
library-transport-error = transport error
library-value-below-minimum = { $value } is not in { $min }..18446744073709551615
library-value-out-of-range = { $value } is not in { $min }..={ $max }
os-address-in-use = Address already in use (os error { $code })
os-address-lookup-failed = failed to lookup address information
os-address-not-available = Cannot assign requested address (os error { $code })
os-broken-pipe = Broken pipe (os error { $code })
os-connection-refused = Connection refused (os error { $code })
os-connection-reset = Connection reset by peer (os error { $code })
os-connection-timed-out = Connection timed out (os error { $code })
os-name-not-known = Name or service not known
os-network-unreachable = Network is unreachable (os error { $code })
os-no-route-to-host = No route to host (os error { $code })
os-no-space-left = No space left on device (os error { $code })
os-no-such-file = No such file or directory (os error { $code })
os-permission-denied = Permission denied (os error { $code })
os-read-only-file-system = Read-only file system (os error { $code })
