## The identity of a node's local owner

identity-owner-copied-remedy = use it on that machine; for another machine, run `quorumcall identity issue NAME --out FILE` there
identity-owner-expired-remedy = start the node, which renews its certificate; if it cannot, see `quorumcall explain E-CERTIFICATE-DATE`
identity-owner-missing-remedy = the node writes this file once it has started and the upgrade is finalised; until then, pass an administrator's identity with --identity, or create one on a voter: `quorumcall node issue --authority { $dir }/authority.pem --principal ADMIN --endpoint HOST:PORT --out FILE`

## quorumcall ssh set-up

ssh-account-create-remedy = create the account { $account } with the shell /bin/sh and without a password, and repeat the command
ssh-account-in-use = the account { $account } runs this machine or its node, or has its own SSH keys, and would lose its shell
ssh-account-invalid = expected up to 32 characters from a-z, 0-9 and -, beginning with a letter
ssh-account-remedy = choose a new account with --account
ssh-set-up-configured = sshd passes the log-ins of { $account } to the node in { $dir }.
ssh-set-up-copied = sshd runs a copy of this binary, { $file }. Repeat this command after each upgrade.
ssh-set-up-failed = SSH log-in does not work yet
ssh-set-up-file-remedy = make the path writable for root, and repeat the command
ssh-set-up-ignored = sshd does not apply { $file } to { $account }
ssh-set-up-ignored-remedy = put `Include /etc/ssh/sshd_config.d/*.conf` at the top of /etc/ssh/sshd_config, remove AuthorizedKeysCommand from earlier Match blocks for this account, and repeat the command
ssh-set-up-next = Add users' keys in the web app, under Admin → Keys, or with: quorumcall identity ssh-key add NAME --key "$(cat key.pub)"
ssh-set-up-no-node = no site or node was found
ssh-set-up-no-node-remedy = start the site first, or name its directory with --data
ssh-set-up-not-root = only root can create the account and configure sshd
ssh-set-up-rejected-remedy = the previous settings were restored; OpenSSH 8.2 or newer is required
ssh-set-up-reload-remedy = restart sshd, and repeat the command
ssh-set-up-run = run `{ $command }`
ssh-set-up-sshd-remedy = install the OpenSSH server (`apt install openssh-server`), or correct its settings until `sshd -t` succeeds
ssh-set-up-tested = A test log-in as { $account } at { $address } succeeded.
ssh-set-up-untested = No log-in was tested: { $why }. Next, { $remedy }.
ssh-test-client-remedy = install the OpenSSH client (`apt install openssh-client`), and repeat the command
ssh-test-denied = the test log-in failed: { $error }
ssh-test-denied-remedy = `journalctl -t sshd -t sshd-session` shows the reason; the account { $account } must be unlocked and have the shell /bin/sh
ssh-test-hardware-keys = sshd accepts no Ed25519 software key for this account
ssh-test-hardware-keys-remedy = log in with your own key; --allow-untested skips the test
ssh-test-impossible = sshd is configured, but no log-in could be tested
ssh-test-node-remedy = start the node in { $dir } with this release, and repeat the command; if it runs, its log says why it has no socket
ssh-test-other-node = another node of this machine accepts the SSH log-ins
ssh-test-restricted-remedy = change these settings of sshd so that they admit { $account }, and repeat the command: { $settings }
ssh-test-service-remedy = run `systemctl restart { $unit }` at a quiet moment, and repeat the command
ssh-test-sshd-down = sshd does not listen on { $addresses }
ssh-test-sshd-down-remedy = start it (`systemctl enable --now ssh`), and repeat the command

advice-ssh-unavailable = The node's log names the socket. Repeat `quorumcall ssh set-up` as root on that machine; users can log in at another site meanwhile.
