## Node errors.

sso-account-taken = the account { $principal } is bound to another SSO identity: ask an administrator to reset its binding
sso-account-unbound = the account { $principal } is not bound to an SSO identity: bind it with its password or an invitation
sso-no-roles = { $principal } has no roles, and is in no group that grants one
sso-proof-invalid = the invitation or password sign-in for binding the account is no longer valid
sso-user-info-subject = the UserInfo response describes another user than the ID token

## `quorumcall identity unbind`.

unbind-confirm = Reset the SSO binding of { $principal }?
unbind-effect = SSO sessions end immediately, and the account can be bound again; to end all access, use `quorumcall identity revoke`
unbind-not-bound = { $principal } is not bound to an SSO identity
unbind-plan-name = reset the SSO binding of { $principal }
