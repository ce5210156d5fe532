# The defaults that change at the finalisation of feature level 7.

upgrade-changes = These defaults change:
upgrade-change-outbound-gate = Calls to premium-rate and impossible numbers are rejected, and the do-not-call list also applies to transfers and consultations.
upgrade-change-incomplete-numbers = If the centre has no country, numbers of 7 or 8 digits must be written with + and the country code.
