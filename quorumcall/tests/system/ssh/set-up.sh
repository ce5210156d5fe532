# shellcheck shell=sh
# Sets up SSH for a site that an ordinary user runs from a binary in their home directory.
# Runs in private network, mount and PID namespaces. Arguments: the binary, and an empty directory.
set -eux
binary=$1
cp -a /etc "$2/etc"
mount --bind "$2/etc" /etc
mount -t tmpfs -o mode=0755 none /run
mkdir -m 0700 /run/home /run/home/bin /run/sshd
touch /run/home/bin/quorumcall
chown -R 4711 /run/home
mount --bind "$binary" /run/home/bin/quorumcall
for dir in /var/lib /var/log /usr/libexec; do mount -t tmpfs -o mode=0755 none "$dir"; done
rm -rf /etc/quorumcall /etc/ssh/sshd_config.d
useradd --uid 4711 --home-dir /run/home olena
cd /run/home
ssh-keygen -q -t ed25519 -N '' -f /run/host
ssh-keygen -q -t ed25519 -N '' -f /run/key
config='HostKey /run/host
Port 2222
UsePAM no'
echo "$config" >/etc/ssh/sshd_config

as_olena='setpriv --reuid 4711 --regid olena --clear-groups env -i HOME=/run/home bin/quorumcall'
set_up() { (umask 077 && SUDO_USER=olena bin/quorumcall ssh set-up "$@"); }
fails_with() {
    expected=$1
    shift
    if "$@" >/run/output 2>&1; then return 1; fi
    grep -F -- "$expected" /run/output || { cat /run/output && false; }
}
serve() {
    : >/run/log
    $as_olena serve >/run/log 2>&1 &
    site=$!
    until grep -q 'is ready' /run/log; do kill -0 "$site" && sleep 0.1; done
}
noc() {
    ssh -F none -i /run/key -p 2222 -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null \
        noc@127.0.0.1 "$@"
}

fails_with 'no site or node' set_up
serve
# shellcheck disable=SC2086 # A command with its arguments.
fails_with 'sudo /run/home/bin/quorumcall ssh set-up' $as_olena ssh set-up
fails_with 'would lose its shell' set_up --account olena
mkdir -p /run/petro/.ssh
touch /run/petro/.ssh/authorized_keys
useradd --home-dir /run/petro petro
fails_with 'would lose its shell' set_up --account petro
fails_with 'Include /etc/ssh/sshd_config.d' set_up
printf 'Include /etc/ssh/sshd_config.d/*.conf\n%s\nAllowUsers olena\n' "$config" >/etc/ssh/sshd_config
/usr/sbin/sshd -E /run/sshd.log
until [ -s /run/sshd.pid ]; do sleep 0.1; done
fails_with 'allowusers olena' set_up
sed -i '/AllowUsers/d' /etc/ssh/sshd_config
set_up | grep 'test log-in as noc'

fails_with 'Permission denied' noc site list
$as_olena identity ssh-key add admin --key "$(cat /run/key.pub)"
noc site list | grep main

# The socket's directory is not in /run, so it survives a reboot.
kill "$site"
wait "$site"
serve
noc audit list | grep 'ssh from 127.0.0.1'
[ ! -e /run/quorumcall ]
