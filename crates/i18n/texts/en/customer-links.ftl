link-customer-unknown = no such customer: choose one from the search, or enter a valid e-mail address or a phone number with its country code
