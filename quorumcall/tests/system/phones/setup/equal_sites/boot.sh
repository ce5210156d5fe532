# Gives a machine its own system directories, and runs its sshd. Runs in a private mount namespace.
# Arguments: the binary, and the machine's home directory.
set -eu
cp -a /etc "$2/etc"
mount --bind "$2/etc" /etc
for dir in /run /var/lib /var/log /usr/libexec; do mount -t tmpfs -o mode=0755 none "$dir"; done
rm -rf /etc/quorumcall /etc/ssh/sshd_config.d
# sshd accepts this path, so `ssh set-up` does not copy the binary.
touch /run/quorumcall-binary
mount --bind "$1" /run/quorumcall-binary
mkdir /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /run/host
printf 'Include /etc/ssh/sshd_config.d/*.conf\nHostKey /run/host\nUsePAM no\n' >/etc/ssh/sshd_config
exec /usr/sbin/sshd -D -e
