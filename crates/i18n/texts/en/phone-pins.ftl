### Agents' PINs for hot-desking.

phone-pin-clear-confirm = Remove the PIN of { $agent }?
phone-pin-clear-effect = only the agent's own phone can log in
phone-pin-clear-plan-name = remove the PIN of { $agent }
phone-pin-guessable = the PIN is easy to guess: avoid sequences and repetitions, such as 123456 or 121212
phone-pin-invalid = a PIN must have { $min } to { $max } digits
phone-pin-method-check = PINs are verified by PhonePins.CheckLogin
phone-pin-method-set = PINs are set by PhonePins.Set
phone-pin-mismatch = the PINs do not match
phone-pin-prompt = New PIN:
phone-pin-prompt-confirm = Repeat the PIN:
phone-pin-set-effect = any phone can log in with the new PIN
phone-pin-set-plan-name = set the PIN of { $agent }
phone-pin-status-locked = locked until { $time }
phone-pin-status-set = set at { $time }
