### Identities, credentials and contexts.

api-key-grants-access = whoever has the key comes in over HTTP as { $principal }, until it is revoked
api-key-grants-access-days = { $days ->
    [one] whoever has the key comes in over HTTP as { $principal }, for { $days } day
   *[other] whoever has the key comes in over HTTP as { $principal }, for { $days } days
}
api-key-not-found-cause = no program comes in by this key
api-key-not-found-remedy = `{ $command }` shows the ids
api-key-revoke-effect = the next request with the key is refused, and its event streams end
context-add-failed = the context { $name } was not added
context-added = { $name } was added; `quorumcall context use { $name }` makes it the default
context-exists = there is one of this name
context-exists-remedy = choose another name, or `quorumcall context remove` the one there is
context-file-not-saved = { $file } was not changed
context-file-unusable = { $file } cannot be used, and is left as it is
context-file-unusable-remedy = correct it, or move it away and add the contexts again; --identity FILE does without it
context-identity-path-remedy = give its full path
context-limit-reached = there are { $max }, which is the most
context-limit-reached-remedy = `quorumcall context remove` one that nobody needs
context-no-directory = there is no place for contexts
context-no-directory-cause = neither XDG_CONFIG_HOME nor HOME names a folder
context-no-directory-remedy = set one of them, or name the identity with --identity
context-not-found = there is no context { $name }
context-not-found-cause = none was added under this name
context-not-found-remedy = `quorumcall context list` shows what there is, `quorumcall context add` makes one
context-path-not-utf8 = the path of its identity is not UTF-8
context-path-not-utf8-remedy = rename the file
context-removed = { $name } was removed
context-removed-current = { $name } was removed; no context is in use now
context-switched = { $name } is in use
context-too-many-endpoints = a context has at most { $max } endpoints
context-too-many-endpoints-remedy = name some of them: the others are found by those
context-variable-invalid = { $variable } names no context
context-variable-invalid-remedy = `quorumcall context list` shows what there is
context-variable-overrides = as long as { $variable } is set, it takes precedence
identity-bad-certificate-remedy = see whom you asked: `quorumcall cluster status`, and the log of the node
identity-ca-elsewhere-remedy = `quorumcall explain authority-elsewhere` says what to do; then run the same command again: it continues with the key in { $pending }
identity-certificate-summary = { $serial }, issued { $issued }, expires { $expires }
identity-directory-remedy = see whether the folder is there and can be written
identity-ed25519-warning = the key in { $file } is Ed25519, because nodes of the first release sign no other: gRPC for Python, C++, Ruby and PHP cannot use it. Rotate the identity after the upgrade if it is for one of them
identity-file-exists-remedy = choose another file, or give --replace
identity-issue-audit-hint = `quorumcall audit list --request { $request }` names it once it is done
identity-issue-plan = { $days ->
    [one] an identity of { $principal } for { $days } day
   *[other] an identity of { $principal } for { $days } days
}
identity-issue-retry-remedy = run the same command again: it continues with the key in { $pending }
identity-issued = { $file }: { $principal }, certificate { $serial }, expires { $expires }
identity-no-role-warning = { $name } has no role yet, so this identity permits nothing yet. Give it one: a [[principal]] with id = "{ $name }" and roles in centre.toml, then `quorumcall apply -f centre.toml`
identity-not-written = no identity was written
identity-pending-key-remedy = run the command that began it again, or remove { $file } if nobody needs that certificate; `quorumcall identity list` shows whether it is listed
identity-revoke-all = all certificates, also those that are not listed
identity-revoke-certificate = certificate { $serial }
identity-revoke-confirm-action = revoke it
identity-revoke-effect = connections that use them end at once; this cannot be undone
identity-revoke-outcome-unknown = whether { $principal } is revoked
identity-revoke-own-cause = it is the identity that you use: you would not see the result
identity-revoke-own-remedy = let another admin do it, or have a new one issued in its place: `quorumcall identity rotate`
identity-revoke-plan-name = identity of { $principal }
identity-revoke-stale = its certificates were changed after the plan was made
identity-revoke-unlisted = all certificates that are not listed
identity-roles-none = none yet: it permits nothing
identity-rotate-confirm = revoke all other certificates of { $principal }?
identity-rotate-incomplete = { $file } is written, but the others may still be valid
identity-rotate-incomplete-remedy = run the same command again, with `--identity { $file }` if it is your own: it continues where it stopped (and forgets { $pending })
identity-rotate-others-outcome = its other certificates: { $outcome }
identity-rotate-stale = { $file } is written, and nothing was revoked
identity-rotate-stale-cause = other certificates of the name were issued or revoked after the plan was made
identity-rotate-stale-remedy = look again: `quorumcall identity list`, then run the same command again
identity-serial-format = write 4 to 32 hex digits
identity-serial-invalid = { $digits } is no serial number: { $error }
identity-serial-invalid-remedy = `quorumcall identity list` shows the numbers
identity-serial-prefix-matches = { $count ->
    [one] { $count } listed certificate of { $principal } has a number that begins with { $start }
   *[other] { $count } listed certificates of { $principal } have numbers that begin with { $start }
}
identity-serial-prefix-remedy = `quorumcall identity list` shows the numbers; write all 32 digits for one that is not listed
identity-unlisted-all-revoked = ALL REVOKED
identity-unlisted-valid = good
identity-unlisted-valid-except = good but { $serials }
identity-unlisted-valid-since = good if signed after { $time }
invite-created = { $principal } chooses a password by this link in the next { $time }; it is shown this once
invite-invalid-url = write it as browsers do: https://kyiv.desk.example
invite-outcome-unknown = whether { $principal } was invited
invite-plan = a link by which { $principal } chooses a password
key-add-plan-name = add the key { $name } of { $principal }
key-added = added: { $name } of { $principal }, { $key }
key-change-outcome-unknown = whether the key was changed
key-plan-title = plan: { $plan }, { $key }
key-revoke-confirm = Revoke { $name } of { $principal }?
key-revoke-plan-name = revoke the key { $name } of { $principal }
key-revoked = revoked: { $name } of { $principal }, { $key }
password-delete-confirm = Delete the password of { $principal }?
password-delete-effect = sessions that began by it end at once, and open links are good no more
password-delete-plan-name = delete the password of { $principal }
password-not-set = { $principal } has no password, and is not invited
principal-not-found = nobody is called { $principal }
principal-not-found-cause = the name has no role, and no certificate was listed for it
principal-not-found-remedy = `quorumcall identity list` shows the names; a node is removed with `quorumcall node remove`
response-missing-certificate-serial = does not say the certificate's number
response-missing-principal = does not say what is known of it
revoke-failed = nothing was revoked
ssh-key-already-registered = until now it is { $name } of { $principal }
ssh-key-grants-access = whoever has the key comes in as { $principal }, until it is revoked
ssh-key-grants-access-days = { $days ->
    [one] whoever has the key comes in as { $principal }, for { $days } day
   *[other] whoever has the key comes in as { $principal }, for { $days } days
}
ssh-key-invalid = write the line of a .pub file, as `ssh-ed25519 AAAA… olena@laptop`
ssh-key-invalid-remedy = write the key as it is in a .pub file
ssh-key-not-found-remedy = `{ $command }` shows the fingerprints
ssh-key-revoke-effect = connections that came by the key end at once
