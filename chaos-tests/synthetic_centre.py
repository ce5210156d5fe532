"""A single-node cluster with a synthetic year of history, for the benchmarks in this directory."""

import json
import re
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.parse import urlencode
from urllib.request import ProxyHandler, Request, build_opener

QUEUES, DAYS = 20, 365
ROUTING_P99_MS_MAX = 50
ROUTING_LOAD = "--agents 100 --rate 100 --warm-up 200ms --duration 5s"
TIMEOUT_S = 3_600
DISK = "/var/tmp"  # /tmp may be in memory, which hides the cost of syncs.
# Gauges of the node that are zero when it has no background work left.
BACKLOG_GAUGES = (
    "quorumcall_records_unindexed_segments",
    "quorumcall_records_segments_without_columns",
    "quorumcall_daily_totals_pending",
)
IDLE_CPU_SHARE_MAX = 0.1
PAGE_REPORTING_QUIET_S = 3  # Linux reports free pages in batches, two seconds apart.
# What `crates/synthetic-history` writes.
UNIQUE_WORD, REGULAR_CUSTOMERS = "needle", [f"+38067{n:07}" for n in range(20)]
HTTP = build_opener(ProxyHandler({}))
missed: list[str] = []


def check(size: str, row: str, result: str, is_met: bool) -> None:
    print(f"{size:>12}  {row:<28} {'ok' if is_met else 'MISSED':<6}  {result}", flush=True)
    if not is_met:
        missed.append(f"{row} at {size}")


def unused_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return f"127.0.0.1:{server.getsockname()[1]}"


def total_size(directory: Path) -> int:
    return sum(file.stat().st_size for file in directory.rglob("*") if file.is_file())


def proc_field(pid: int, file: str, name: str) -> int:
    found = re.search(rf"^{name}:\s+(\d+)", Path(f"/proc/{pid}/{file}").read_text(), re.MULTILINE)
    if found is None:
        raise ProcessLookupError(pid)
    return int(found[1])


def free_page_reports() -> int:
    """Returns how many batches of free pages a virtio balloon has returned to the hypervisor."""
    lines = Path("/proc/interrupts").read_text().splitlines()
    fields = (field for line in lines if "reporting_vq" in line for field in line.split())
    return sum(int(field) for field in fields if field.isdigit())


def return_freed_memory() -> None:
    """Returns the memory that earlier steps freed to the hypervisor, if there is a balloon.

    Firecracker delays disk requests while it unmaps pages, for about 0.3 s per GiB. Fragmented
    memory is only reported after a compaction, which could otherwise fall into a later measurement.
    """
    if not free_page_reports():
        return
    try:
        Path("/proc/sys/vm/compact_memory").write_text("1")
    except OSError as error:
        print(f"warning: freed memory may stall the disk during this step: {error}", flush=True)
    before = None
    while before != (before := free_page_reports()):
        time.sleep(PAGE_REPORTING_QUIET_S)


class Centre:
    """A single-node cluster with a year of history, and its gateway."""

    def __init__(self, binary: str, directory: Path, contacts: int, agents: int) -> None:
        self.binary, self.directory = binary, directory
        self.contacts, self.agents = contacts, agents
        self.size = f"{contacts:,}"
        self.processes: list[subprocess.Popen[bytes]] = []
        self.metrics, self.gateway, self.key = unused_address(), unused_address(), ""
        self.period: dict[str, str] = {}
        self.environment = {
            "HOME": str(directory),
            "QUORUMCALL_IDENTITY": "data/operator.identity",
            "QUORUMCALL_NODE__METRICS__LISTEN": self.metrics,
        }

    def run(self, command: str, check_status: bool = True) -> str:
        done = subprocess.run(
            [self.binary, *command.split()],
            cwd=self.directory,
            env=self.environment,
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode and (check_status or not done.stdout):
            raise RuntimeError(f"{command}: {done.stderr}")
        return done.stdout

    def spawn(self, command: str, **settings: str) -> subprocess.Popen[bytes]:
        with (self.directory / f"{command.split()[0]}.log").open("a") as log:
            process = subprocess.Popen(
                [self.binary, *command.split()],
                cwd=self.directory,
                env=self.environment | settings,
                stdout=log,
                stderr=log,
            )
        self.processes.append(process)
        return process

    def stop(self) -> None:
        while self.processes:
            process = self.processes.pop()
            process.terminate()
            process.wait()

    def wait_for(self, what: str, is_done: Callable[[], object]) -> None:
        deadline = time.monotonic() + TIMEOUT_S
        while True:
            with suppress(URLError, RuntimeError):  # The process may still be starting.
                if is_done():
                    return
            if time.monotonic() > deadline or self.processes[0].poll() is not None:
                logs = (file.read_text()[-2_000:] for file in self.directory.glob("*.log"))
                sys.exit("\n".join([f"gave up waiting for {what}; the logs end with:", *logs]))
            time.sleep(0.5)

    def start_node(self, **settings: str) -> None:
        self.spawn("node run --data data", **settings)
        self.wait_for("the node", lambda: self.run("queue list --linearizable -o json"))

    def gauge(self, *names: str) -> float:
        """Returns the sum of the node's gauges, or infinity while one is absent."""
        with HTTP.open(f"http://{self.metrics}/metrics") as response:
            samples = dict(re.findall(r"^(\w+) (\S+)$", response.read().decode(), re.MULTILINE))
        return sum(float(samples.get(name, "inf")) for name in names)

    def is_idle(self) -> bool:
        """Also covers the work without a gauge, such as merging index files."""
        before = self.node_usage()
        time.sleep(2)
        seconds, cpu, _ = self.usage_since(before)
        return cpu < IDLE_CPU_SHARE_MAX * seconds and not self.gauge(*BACKLOG_GAUGES)

    def get(self, report: str, **parameters: str) -> Any:
        query = urlencode(self.period | parameters)
        headers = {"Authorization": f"Bearer {self.key}"}
        request = Request(f"http://{self.gateway}/v1/reports/{report}?{query}", headers=headers)
        try:
            with HTTP.open(request) as response:
                return json.load(response)
        except HTTPError as error:
            raise RuntimeError(f"{report}: {error.read().decode()}") from None

    def collect(self, report: str, field: str, **parameters: str) -> list[Any]:
        """Returns the list `field` of all of a report's pages."""
        found: list[Any] = []
        while True:
            page = self.get(report, **parameters)
            found += page[field]
            if page.get("next_cursor") is None:
                return found
            parameters["cursor"] = page["next_cursor"]

    def configure(self) -> None:
        text = '[[site]]\nid = "kyiv"\nname = "Kyiv"\n'
        for n in range(QUEUES):
            text += f'[[queue]]\nid = "q{n}"\nname = "Queue {n}"\nchannels = ["voice", "chat"]\n'
        for n in range(self.agents):
            text += f'[[agent]]\nid = "agent-{n}"\nname = "Agent {n}"\nhome_site = "kyiv"\n'
            text += f"queues = {{ q{n % QUEUES} = 1 }}\n"
        roles = {
            "bench-edge": 'roles = ["ingress"]\nsite = "kyiv"',
            "bench-desk": 'roles = ["gateway"]',
            "web": 'roles = ["gateway", "viewer"]',
            "analyst": 'roles = ["viewer"]',
        }
        text += "".join(f'[[principal]]\nid = "{id}"\n{role}\n' for id, role in roles.items())
        (self.directory / "centre.toml").write_text(text)
        self.run("apply -f centre.toml --yes --reason benchmark --timeout 1m")
        for principal in ("bench-edge", "bench-desk", "web"):
            self.run(f"identity issue {principal} --out data/{principal}.identity")
        (self.directory / "key").write_text(self.run("identity key add analyst --name benchmark"))

    def create(self, generator: str) -> None:
        """Bootstraps the cluster, and replaces its records with a year that ends yesterday."""
        self.directory.mkdir(parents=True)
        self.run(f"node init --cluster year --site kyiv --listen {unused_address()} --data data")
        self.start_node()
        self.configure()
        # The first search creates the key with which the index hashes customers. The node stores it
        # beside the index when it starts, and the generator then uses it too.
        self.run(f"report contacts --customer {REGULAR_CUSTOMERS[0]}")
        self.stop()
        self.start_node(QUORUMCALL_NODE__LOG__SNAPSHOT_AFTER_BYTES="65536")
        # Every segment stands in for at least one log entry, which must be in a snapshot.
        segments = (self.contacts * 1.2 + DAYS * (self.agents + 100)) / 10_000 + 1
        while self.gauge("quorumcall_raft_snapshot_index") < segments:
            self.bench("--agents 100 --in-flight 1 --contacts 100 --warm-up 0s")
        self.stop()
        data = self.directory / "data"
        names = (file.stem for file in (data / "records").glob("*.seg"))
        last_index = max(int(name.split("-")[-1]) for name in names)
        key_file = data / "sorted-index/erasure-key"
        key = key_file.read_bytes()
        for directory in ("records", "sorted-index", "columns", "totals"):
            shutil.rmtree(data / directory, ignore_errors=True)
        key_file.parent.mkdir()
        key_file.write_bytes(key)
        today = datetime.now(UTC).replace(hour=0, minute=0, second=0, microsecond=0)
        first_day = today - timedelta(days=DAYS)
        numbers = (self.contacts, self.agents, int(first_day.timestamp()) * 1_000, last_index)
        subprocess.run([generator, data, *map(str, numbers)], check=True)
        period = {"from": str(first_day.date()), "to": str(today.date())}
        (self.directory / "period.json").write_text(json.dumps(period))

    def prepare(self, generator: str) -> None:
        """Starts the centre, which an earlier run may have created, and waits until it is idle."""
        started = time.monotonic()
        if not self.directory.exists():
            self.create(generator)
        created = time.monotonic()
        self.period = json.loads((self.directory / "period.json").read_text())
        self.key = (self.directory / "key").read_text().strip()
        self.start_node()
        config = f'identity = "data/web.identity"\nsite = "kyiv"\nhttp.listen = "{self.gateway}"\n'
        (self.directory / "gateway.toml").write_text(config)
        self.spawn("gateway run --config gateway.toml")
        # The first automatic backup would otherwise fall into a measurement.
        self.back_up()
        self.wait_for("the derived data", self.is_idle)
        self.wait_for("the gateway", lambda: self.get("contacts", limit="1"))
        stored, backups = (total_size(self.directory / it) for it in ("data", "data/backups"))
        print(
            f"{self.size:>12}  written in {created - started:.0f} s, indexed in "
            f"{time.monotonic() - created:.0f} s; {(stored - backups) >> 20} MiB on disk, "
            f"{backups >> 20} MiB of backups, {self.node_peak_mib()} MiB of memory",
            flush=True,
        )

    def back_up(self) -> None:
        self.run(f"snapshot now --wait {TIMEOUT_S}s")

    def node_peak_mib(self) -> int:
        return proc_field(self.processes[0].pid, "status", "VmHWM") >> 10

    def node_usage(self) -> list[float]:
        """Returns the time, and the node's total CPU seconds and bytes read and written."""
        pid = self.processes[0].pid
        cpu_clock = (~pid << 3) | 2  # What clock_getcpuclockid(3) returns.
        moved = proc_field(pid, "io", "rchar") + proc_field(pid, "io", "wchar")
        return [time.monotonic(), time.clock_gettime(cpu_clock), moved]

    def usage_since(self, before: list[float]) -> list[float]:
        return [now - then for now, then in zip(self.node_usage(), before, strict=True)]

    def bench(self, options: str) -> Any:
        # A rate that is not sustained shows in the latency.
        command = f"bench --identity data/operator.identity {options}"
        return json.loads(self.run(command, check_status=False))

    def check_routing(self, row: str, work: Callable[[], object], repeat: bool = True) -> None:
        """Routes contacts during `work`, and checks the worst of the load's five-second runs.

        The latency is that of a whole contact: enqueue, offer, accept and complete.
        """
        return_freed_memory()
        with ThreadPoolExecutor() as pool:
            load = pool.submit(self.bench, ROUTING_LOAD)

            def work_until_first_result() -> None:
                work()
                while repeat and not load.done():
                    work()

            working = pool.submit(work_until_first_result)
            results = [load.result()]
            while not (working.done() or repeat):
                results.append(self.bench(ROUTING_LOAD))
            working.result()
        contact, command = (
            max(result[latency]["p99"] for result in results)
            for latency in ("routed_latency_ms", "latency_ms")
        )
        is_met = contact <= ROUTING_P99_MS_MAX and all(it["paced"]["sustained"] for it in results)
        result = f"p99 {contact:.1f} ms a contact, {command:.1f} ms a command"
        check(self.size, f"routing during {row}", result, is_met)

    def history_length(self, customer: str) -> int:
        period = f"--from {self.period['from']} --to {self.period['to']}"
        found = self.run(f"report contacts {period} --customer {customer} -o json")
        return len(json.loads(found)["contacts"])
