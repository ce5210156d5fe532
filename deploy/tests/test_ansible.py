"""Runs the playbook with the example inventory, over SSH, against three hosts."""

import json
import os
import re
import shutil
import tempfile
import unittest
from pathlib import Path

from machine import Machine
from support import BINARY, CENTRE, DEPLOY, SITES, Hosts, Operator, Traffic, attempt, create_certificate, run, step


def build_packages(directory: Path) -> None:
    """Packages the tested binary as quorumcall.deb, with a higher version as next.deb, and again as rebuilt.deb."""
    package = os.environ.get("QUORUMCALL_PACKAGE")
    if package is None:
        package = str(directory / "built.deb")
        os.environ.update(DPKG_DEB_COMPRESSOR_TYPE="none", CARGO_TARGET_DIR=str(directory))
        run("", DEPLOY / "package", "--program", BINARY, "--output", package)
    run("dpkg-deb --raw-extract", package, directory / "package")
    for version, name in [("1.0", "quorumcall.deb"), ("1.1", "next.deb")]:
        run(f"sed -i 's/^Version: .*/Version: {version}/'", directory / "package/DEBIAN/control")
        run("dpkg-deb -Zzstd -z1 --build", directory / "package", directory / name)
    (directory / "package/usr/share/rebuilt").touch()
    run("sh -c", f"cd {directory}/package && md5sum usr/share/rebuilt >>DEBIAN/md5sums")
    run("dpkg-deb -Zzstd -z1 --build", directory / "package", directory / "rebuilt.deb")


class PlaybookTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = directory = Path(tempfile.mkdtemp())
        build_packages(directory)
        shutil.copy(DEPLOY / "ansible/inventory.example.yml", directory / "inventory.yml")
        shutil.copy(CENTRE, directory)
        self.tls = create_certificate(directory, "DNS:lviv-1.example")
        run("ssh-keygen -q -t ed25519 -N '' -f", directory / "ssh")
        hosts = Hosts(directory)
        self.machines: list[Machine] = []
        for site in SITES:
            machine = Machine(f"{site}-1.example", directory, os.environ["DEBIAN_ARCHIVE"], directory / "ssh.pub")
            self.addCleanup(machine.shut_down)
            self.machines.append(machine)
        hosts.publish([(machine.address, machine.name) for machine in self.machines])
        (directory / "known_hosts").write_text("".join(machine.wait_for_ssh() for machine in self.machines))
        os.environ.update(
            ANSIBLE_HOME=str(directory / "ansible"),
            ANSIBLE_REMOTE_TMP="/run/ansible",
            ANSIBLE_PIPELINING="true",
            ANSIBLE_SSH_ARGS=f"-F none -i {directory}/ssh -o UserKnownHostsFile={directory}/known_hosts"
            " -o IdentitiesOnly=yes -o ControlMaster=auto -o ControlPersist=10m",
        )
        self.variables: dict[str, object] = {"cli": str(BINARY), "bootstrap_host": "kyiv-1.example"}

    def play(self, options: str = "", error: str = "", **variables: object) -> int:
        """Runs the playbook, expecting success or `error`. Returns the number of changes."""
        extra = json.dumps({f"quorumcall_{name}": value for name, value in (self.variables | variables).items()})
        command = f"ansible-playbook -v --diff -u root -i {self.directory}/inventory.yml {options} -e"
        result = attempt(command, extra, DEPLOY / "ansible/site.yml")
        output = result.stdout + result.stderr
        self.assertEqual(result.returncode, 2 if error else 0, output[-6000:])
        self.assertIn(error, output)
        self.assertNotRegex(output, "PRIVATE KEY|QCRK-")
        return sum(map(int, re.findall(r"changed=(\d+)", output)))

    def pids(self) -> list[str]:
        return [*(machine.pid("node") for machine in self.machines), self.machines[1].pid("gateway")]

    def test_install_upgrade_and_replace(self) -> None:
        kyiv, lviv, dnipro = self.machines
        operator = Operator(self.directory / "operator.identity")

        step("bootstrap must be requested")
        self.play(bootstrap_host="", error="create a new cluster with")

        step("install")
        self.play()
        voters = operator.voters()
        self.assertEqual(len(voters), 3)
        self.assertEqual(operator.identity.stat().st_mode & 0o777, 0o600)
        self.assertEqual((self.directory / ".gitignore").read_text(), "/operator.identity\n")
        kyiv.run("test ! -e /var/lib/quorumcall/operator.identity")
        traffic = Traffic(["https://lviv-1.example:8443"], operator.run("identity key add crm --name test"), self.tls)
        traffic.wait_for_progress()

        step("a second run changes nothing")
        pids = self.pids()
        self.assertEqual(self.play(), 0)

        step("check mode only reports the upgrade")
        self.variables["package"] = str(self.directory / "next.deb")
        self.assertGreater(self.play("--check"), 0)
        self.assertEqual(self.pids(), pids)

        step("no node restarts while another is down")
        dnipro.run("systemctl stop quorumcall-node")
        self.play(wait_seconds=10, error="E-PRECONDITION")
        self.assertEqual(self.pids()[:2], pids[:2])

        step("the interrupted upgrade resumes")
        dnipro.run("systemctl start quorumcall-node")
        pids = self.pids()
        self.play()
        for before, after in zip(pids, self.pids(), strict=True):
            self.assertNotIn(after, (before, "0"))
        for machine in self.machines:
            self.assertEqual(machine.run("dpkg-query --show quorumcall"), "quorumcall\t1.1")
        traffic.wait_for_progress()

        step("changed settings restart only their service")
        gateway = lviv.pid("gateway")
        text = 'a "b" \\ $c %d'
        self.play(f"--limit {lviv.name}", node_environment={"QUORUMCALL_NODE__THREADS": 2, "TEXT": text})
        self.assertIn(f"TEXT={text}", lviv.run(f"cat /proc/{lviv.pid('node')}/environ").split("\0"))
        self.assertEqual(lviv.pid("gateway"), gateway)

        step("the bootstrap host loses its disk, and gets a rebuilt package of the same version")
        kyiv.run("systemctl stop quorumcall-node; find /var/lib/quorumcall -mindepth 1 -delete")
        self.play(f"--limit {kyiv.name}", identity=str(self.directory / "missing"), error="the cluster exists")
        self.play(error="Mount the disk")
        self.play(f"--limit {kyiv.name}", replace_host=kyiv.name, package=str(self.directory / "rebuilt.deb"))
        kyiv.run("test -e /usr/share/rebuilt")
        self.assertEqual(operator.voters(), voters | {"kyiv-1.example:7400": 4})
        traffic.wait_for_progress()

        acknowledged = traffic.stop()
        self.assertEqual(acknowledged - operator.contacts(), set())
        step(f"all {len(acknowledged)} acknowledged contacts are queued")

        step("all hosts and the identity are lost, and one node's automatic backups restore the cluster")
        operator.wait_for_automatic_backups()
        (self.directory / "key").write_text(operator.run("snapshot key"))
        operator.run("snapshot now")
        kyiv.run("systemctl stop quorumcall-node; mv /var/lib/quorumcall/backups /mnt/")
        kyiv.run("find /var/lib/quorumcall -mindepth 1 -delete")
        self.variables.update(
            package=str(self.directory / "rebuilt.deb"),
            restore_host=kyiv.name,
            restore_source="/mnt/backups",
            recovery_key_file=str(self.directory / "key"),
        )
        self.play(f"--limit {kyiv.name}", error="the cluster exists")
        for machine in (lviv, dnipro):
            machine.run("systemctl stop quorumcall-node; find /var/lib/quorumcall -mindepth 1 -delete")
        operator.identity.unlink()
        self.play()
        self.assertEqual(operator.voters().keys(), voters.keys())
        self.assertEqual(acknowledged - operator.contacts(), set())
