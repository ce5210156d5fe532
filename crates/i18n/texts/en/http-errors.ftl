### The `detail` of the HTTP API's own errors.

http-idempotency-key-missing = send a unique `Idempotency-Key` and reuse it on retries, or enqueue the contact under your own ID: PUT /v1/contacts/ID
http-key-malformed = malformed API key: API keys begin with qc_
http-key-missing = an API key is required: `Authorization: Bearer qc_…`
http-node-failed = a node failed to process the request; see its log
http-outcome-unknown = the request may have taken effect, or may still do so: retry it with the same key and body
http-path-not-found = path not found: see /v1/openapi.json for all paths
http-query-timeout = { $why }: choose a shorter period or a narrower filter
http-site-partitioned = { $why }. { $site } is partitioned from the other sites: use a gateway at another site
http-unavailable = the cluster is unavailable; nothing was done
