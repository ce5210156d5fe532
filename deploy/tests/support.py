"""Processes, networks and traffic for the deployment tests. Assumes the namespaces that `run` creates."""

import http.client
import itertools
import json
import os
import shlex
import ssl
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

DEPLOY = Path(__file__).resolve().parent.parent
BINARY = Path(os.environ["TESTED_BINARY"])
CENTRE = DEPLOY / "tests/centre.toml"
SITES = ("kyiv", "lviv", "dnipro")
BRIDGE_ADDRESS = "192.0.2.1"
TIMEOUT_SECONDS = 300

Json = dict[str, Any]
T = TypeVar("T")
_host_numbers = itertools.count(2)


def attempt(command: str, *arguments: str | Path, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Runs `command`, split into words, with further literal arguments."""
    return subprocess.run([*shlex.split(command), *arguments], input=stdin, capture_output=True, text=True)


def run(command: str, *arguments: str | Path, stdin: str = "") -> str:
    """Like `attempt`, but asserts success and returns the standard output."""
    result = attempt(command, *arguments, stdin=stdin)
    assert result.returncode == 0, f"{result.args}: exit code {result.returncode}\n{result.stdout}{result.stderr}"
    return result.stdout


def spawn(log: Path, command: str, *arguments: str | Path) -> subprocess.Popen[bytes]:
    """Starts a background process, which ends with the PID namespace at the latest."""
    with log.open("ab") as file:
        return subprocess.Popen([*shlex.split(command), *arguments], stdin=subprocess.DEVNULL, stdout=file, stderr=file)


def child_pid(process: subprocess.Popen[bytes]) -> str:
    """Returns the PID of the process's only child, or an empty string."""
    return Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().strip()


def step(description: str) -> None:
    print(time.strftime("%T"), description, file=sys.stderr)


def wait_for(description: str, probe: Callable[[], T | None]) -> T:
    """Polls until `probe` returns a true value."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not (value := probe()):
        assert time.monotonic() < deadline, f"timed out waiting for {description}"
        time.sleep(0.2)
    return value


def is_success(request: str | urllib.request.Request, tls: ssl.SSLContext | None = None, timeout: int = 5) -> bool:
    try:
        with urllib.request.urlopen(request, timeout=timeout, context=tls):
            return True
    except (OSError, http.client.HTTPException):
        return False


def add_network_namespace() -> str:
    """Creates a network namespace on the bridge, and returns its IP address, which is also its name."""
    number = next(_host_numbers)
    address = f"192.0.2.{number}"
    run(f"ip netns add {address}")
    run(f"ip link add veth{number} master lan up type veth peer eth0 netns {address}")
    run(f"ip -n {address} -batch -", stdin=f"address add {address}/24 dev eth0\nlink set eth0 up\nlink set lo up\n")
    return address


def create_certificate(directory: Path, names: str) -> ssl.SSLContext:
    """Writes a self-signed certificate.pem and key.pem, and returns a client context that trusts them."""
    run(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=test"
        f" -addext subjectAltName={names} -keyout {directory}/key.pem -out {directory}/certificate.pem"
    )
    return ssl.create_default_context(cafile=directory / "certificate.pem")


class Hosts:
    """A hosts file in place of DNS, mounted over /etc/hosts in the test's mount namespace."""

    def __init__(self, directory: Path) -> None:
        self.path = directory / "hosts"
        self.path.touch()
        self.path.chmod(0o644)
        self.publish([])
        run("mount --bind", self.path, "/etc/hosts")

    def publish(self, records: list[tuple[str, str]]) -> None:
        lines = "".join(f"{address} {name}\n" for address, name in [("127.0.0.1", "localhost"), *records])
        # Padding replaces truncation, during which a reader would find no names.
        with self.path.open("r+") as file:
            file.write(lines.ljust(4096, "\n"))


class Operator:
    """The command line, with an admin's identity."""

    def __init__(self, identity: Path) -> None:
        self.identity = identity

    def run(self, command: str, *arguments: str | Path) -> str:
        options = ["--identity", str(self.identity), "--timeout", f"{TIMEOUT_SECONDS}s"]
        return run("", BINARY, *shlex.split(command), *arguments, *options)

    def wait_for_automatic_backups(self) -> None:
        """Waits until every node has a backup. Call it before any `snapshot now`."""

        def has_backups() -> bool:
            nodes = json.loads(self.run("snapshot status -o json"))["nodes"]
            return bool(nodes) and all(node["backups"]["newest_ms"] for node in nodes)

        wait_for("every node's automatic backup", has_backups)

    def voters(self) -> dict[str, int]:
        """Waits for a healthy cluster, and returns the voters' node ids by address."""
        nodes = json.loads(self.run("node wait -o json"))["nodes"]
        return {node["address"]: node["id"] for node in nodes if node["role"] == "voter"}

    def contacts(self) -> set[str]:
        ids: set[str] = set()
        skip = 0
        while skip is not None:
            page = json.loads(self.run(f"contact list --linearizable --limit 1000 --skip {skip} -o json"))
            ids.update(contact["id"] for contact in page["contacts"])
            skip = page["next_skip"]
        return ids


class Traffic:
    """Enqueues e-mails through every gateway in the background, and records the acknowledged ids."""

    def __init__(self, gateways: list[str], key: str, tls: ssl.SSLContext) -> None:
        self._acknowledged: dict[str, list[str]] = {url: [] for url in gateways}
        self._stopped = threading.Event()
        self._numbers = itertools.count()
        self._threads = [threading.Thread(target=self._send, args=(url, key, tls), daemon=True) for url in gateways]
        for thread in self._threads:
            thread.start()

    def _send(self, url: str, key: str, tls: ssl.SSLContext) -> None:
        body = b'{"queue": "support", "channel": "email"}'
        headers = {"Authorization": f"Bearer {key.strip()}", "Content-Type": "application/json"}
        while not self._stopped.wait(0.2):
            contact = f"ticket-{next(self._numbers)}"
            if is_success(urllib.request.Request(f"{url}/v1/contacts/{contact}", body, headers, method="PUT"), tls):
                self._acknowledged[url].append(contact)

    def wait_for_progress(self) -> None:
        """Waits until every gateway has acknowledged another contact."""
        counts = [(ids, len(ids)) for ids in self._acknowledged.values()]
        wait_for("a contact through every gateway", lambda: all(len(ids) > before for ids, before in counts))

    def stop(self) -> set[str]:
        """Returns the ids of all acknowledged contacts."""
        self._stopped.set()
        for thread in self._threads:
            thread.join()
        return set(itertools.chain(*self._acknowledged.values()))
