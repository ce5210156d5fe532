### Identities, credentials and contexts.

api-key-grants-access = anyone with this API key has HTTP access as { $principal } until it is revoked
api-key-grants-access-days = { $days ->
    [one] anyone with this API key has HTTP access as { $principal } for { $days } day
   *[other] anyone with this API key has HTTP access as { $principal } for { $days } days
}
api-key-not-found-cause = no such API key is registered
api-key-not-found-remedy = list the key ids with `{ $command }`
api-key-revoke-effect = requests with this API key are rejected immediately, and its event streams are closed
context-add-failed = cannot add context { $name }
context-added = context { $name } added; run `quorumcall context use { $name }` to make it the default
context-exists = a context with this name already exists
context-exists-remedy = choose another name, or remove the existing context with `quorumcall context remove`
context-file-not-saved = failed to update { $file }
context-file-unusable = cannot load { $file }; it was left unchanged
context-file-unusable-remedy = fix the file, or move it aside and add the contexts again; --identity FILE works without it
context-identity-path-remedy = specify the file's absolute path
context-limit-reached = the limit of { $max } contexts has been reached
context-limit-reached-remedy = remove an unused context with `quorumcall context remove`
context-no-directory = cannot determine where to store contexts
context-no-directory-cause = neither XDG_CONFIG_HOME nor HOME is set to an absolute path
context-no-directory-remedy = set one of these variables, or specify an identity with --identity
context-not-found = context { $name } not found
context-not-found-cause = no context with this name has been added
context-not-found-remedy = list contexts with `quorumcall context list`, or add one with `quorumcall context add`
context-path-not-utf8 = the identity path is not valid UTF-8
context-path-not-utf8-remedy = rename the file
context-removed = context { $name } removed
context-removed-current = context { $name } removed; there is now no default context
context-switched = switched to context { $name }
context-too-many-endpoints = a context can have at most { $max } endpoints
context-too-many-endpoints-remedy = specify fewer endpoints; the other nodes are discovered automatically
context-variable-invalid = { $variable } is not a valid context name
context-variable-invalid-remedy = list contexts with `quorumcall context list`
context-variable-overrides = { $variable } takes precedence while it is set
credential-nodes-only = only nodes submit verified credentials
enrolment-not-voter = only a node with the voter role can enrol its site's gateway
enrolment-other-roles = the gateway's principal must have exactly the roles gateway and ingress
identity-bad-certificate-remedy = check which node responded with `quorumcall cluster status`, and read its log
identity-ca-elsewhere-remedy = follow `quorumcall explain authority-elsewhere`, then rerun this command; it resumes with the key in { $pending }
identity-certificate-summary = { $serial }, issued { $issued }, expires { $expires }
identity-directory-remedy = check that the directory exists and is writable
identity-ed25519-warning = the key in { $file } is Ed25519, the only type that first-release nodes sign. gRPC clients in Python, C++, Ruby and PHP cannot use it; for those, rotate the identity after the upgrade
identity-file-exists-remedy = choose another file, or pass --replace
identity-issue-audit-hint = `quorumcall audit list --request { $request }` shows the request once it completes
identity-issue-plan = { $days ->
    [one] issue an identity for { $principal }, valid for { $days } day
   *[other] issue an identity for { $principal }, valid for { $days } days
}
identity-issue-retry-remedy = rerun this command; it resumes with the key in { $pending }
identity-issued = { $file }: { $principal }, certificate { $serial }, expires { $expires }
identity-no-role-warning = { $name } has no roles, so this identity has no permissions yet. Add a [[principal]] with id = "{ $name }" and roles to centre.toml, then run `quorumcall apply -f centre.toml`
identity-not-written = no identity was written
identity-pending-key-remedy = rerun the interrupted command, or delete { $file } if its certificate is not needed; `quorumcall identity list` shows whether it was issued
identity-revoke-all = all certificates, including unlisted ones
identity-revoke-certificate = certificate { $serial }
identity-revoke-confirm-action = revoke the identity
identity-revoke-effect = connections using these certificates are closed immediately; this cannot be undone
identity-revoke-outcome-unknown = whether { $principal } was revoked
identity-revoke-own-cause = you are using this identity, so you could not see the result
identity-revoke-own-remedy = ask another admin to revoke it, or replace it with `quorumcall identity rotate`
identity-revoke-plan-name = identity of { $principal }
identity-revoke-stale = the principal's certificates changed after the plan was made
identity-revoke-unlisted = all unlisted certificates
identity-roles-none = none yet (no permissions)
identity-rotate-confirm = revoke all other certificates of { $principal }?
identity-rotate-incomplete = { $file } was written, but the other certificates may still be valid
identity-rotate-incomplete-remedy = rerun this command, with `--identity { $file }` if the identity is your own; it resumes where it stopped and removes { $pending }
identity-rotate-others-outcome = other certificates: { $outcome }
identity-rotate-stale = { $file } was written, but no certificates were revoked
identity-rotate-stale-cause = other certificates of this principal were issued or revoked after the plan was made
identity-rotate-stale-remedy = check `quorumcall identity list`, then rerun this command
identity-serial-format = expected 4 to 32 hexadecimal digits
identity-serial-invalid = invalid serial number { $digits }: { $error }
identity-serial-invalid-remedy = list serial numbers with `quorumcall identity list`
identity-serial-prefix-matches = { $count ->
    [one] { $count } listed certificate of { $principal } has a serial number starting with { $start }
   *[other] { $count } listed certificates of { $principal } have serial numbers starting with { $start }
}
identity-serial-prefix-remedy = list serial numbers with `quorumcall identity list`; for an unlisted certificate, enter all 32 digits
identity-unlisted-all-revoked = ALL REVOKED
identity-unlisted-valid = valid
identity-unlisted-valid-except = valid except { $serials }
identity-unlisted-valid-since = valid if signed after { $time }
invite-address-unknown = put the web app's address before this path, or pass it with --address
invite-created = { $principal } can set a password with this link within { $time }; it is shown only once
invite-invalid-url = expected a URL such as https://kyiv.desk.example
invite-outcome-unknown = whether { $principal } was invited
invite-plan = create an invitation link for { $principal } to set a password
invite-whole-link = the whole link is { $link }
key-add-plan-name = add key { $name } for { $principal }
key-added = added key { $name } for { $principal }: { $key }
key-change-outcome-unknown = whether the key was changed
key-plan-title = plan: { $plan }, { $key }
key-revoke-confirm = Revoke key { $name } of { $principal }?
key-revoke-plan-name = revoke key { $name } of { $principal }
key-revoked = revoked key { $name } of { $principal }: { $key }
password-delete-confirm = Delete the password of { $principal }?
password-delete-effect = sessions started with this password end immediately, and pending invitations become invalid
password-delete-plan-name = delete the password of { $principal }
password-not-set = { $principal } has no password and no pending invitation
principal-not-found = principal { $principal } not found
principal-not-found-cause = this name has no roles and no listed certificates
principal-not-found-remedy = list principals with `quorumcall identity list`; to remove a node, use `quorumcall node remove`
response-missing-certificate-serial = does not include the certificate's serial number
response-missing-principal = does not include the principal
revoke-failed = nothing was revoked
ssh-key-already-registered = the key is currently registered to { $principal } as { $name }
ssh-key-grants-access = anyone with this key can log in as { $principal } until it is revoked
ssh-key-grants-access-days = { $days ->
    [one] anyone with this key can log in as { $principal } for { $days } day
   *[other] anyone with this key can log in as { $principal } for { $days } days
}
ssh-key-invalid-remedy = enter the key exactly as it appears in the .pub file
ssh-key-not-found-remedy = list the fingerprints with `{ $command }`
ssh-key-revoke-effect = connections authenticated with this key are closed immediately
