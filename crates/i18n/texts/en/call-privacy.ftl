setup-change-set-options = set { $options } in { $path }
setup-change-remove-options = remove the added endpoint options from { $path }
serve-rtp-filter-missing = Could not load the filter against crashed calls' audio. Run as root: nft --file { $path }
help-webhook-lookup-secret = Print the secret that signs CRM lookups
