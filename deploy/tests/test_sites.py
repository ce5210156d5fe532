"""Follows docs/install/kubernetes.md with three releases of the chart. Each test needs its own `run`."""

import json
import tempfile
import time
import unittest
import urllib.error
from pathlib import Path

import object_storage
from control_plane import ControlPlane, deploy
from kubelet import Kubelet
from pod import Image
from support import (
    BINARY,
    BRIDGE_ADDRESS,
    CENTRE,
    DEPLOY,
    SITES,
    TIMEOUT_SECONDS,
    Json,
    Operator,
    Traffic,
    create_certificate,
    run,
    step,
    wait_for,
)

REPOSITORY = "registry.example/quorumcall"
CLUSTER_NAME = 'Центр "$(POD_NAME)" $$'
DOMAIN = "quorumcall.svc.cluster.local"
KYIV = "kyiv-node-0.nodes.example:7400"
LVIV = f"lviv-node-0.lviv-node.{DOMAIN}:7400"
DNIPRO = "dnipro-node-0.nodes.example:7400"
SHARE = "/mnt/backups"


def wait_for_rollout(*workloads: str) -> None:
    for workload in workloads:
        run(f"kubectl rollout status --timeout {TIMEOUT_SECONDS}s {workload}")


def wait_for_job(name: str) -> None:
    run(f"kubectl wait --for condition=complete --timeout {TIMEOUT_SECONDS}s job/{name}")


class SitesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = directory = Path(tempfile.mkdtemp())
        step("build the image")
        run("", DEPLOY / "container/build", BINARY, f"{directory}/built:old")
        run(f"skopeo copy oci:{directory}/built:old oci:{directory}/copied:old")
        image = Image.unpack(f"{directory}/copied:old", directory / "root")
        self.api = ControlPlane()
        self.addCleanup(self.api.stop)
        self.api.start_controllers()
        self.kubelet = Kubelet(self.api, {f"{REPOSITORY}:{tag}": image for tag in ("old", "new")})
        self.addCleanup(self.kubelet.stop)
        self.addCleanup(self.kubelet.print_logs)
        self.operator = Operator(directory / "operator.identity")
        self.install_nodes()
        self.traffic = self.install_gateways()
        self.traffic.wait_for_progress()

    def install_nodes(self) -> None:
        step("install three sites")
        values: Json = {
            "image": {"repository": REPOSITORY, "tag": "old"},
            "peers": [KYIV, LVIV, DNIPRO],
            "profile": "wan",
            "bootstrap": {"clusterName": CLUSTER_NAME},
            "node": {
                "domain": "nodes.example",
                "minReadySeconds": 0,
                "disruptionBudget": {"scope": "none"},
                "extraVolumes": [{"name": "share", "persistentVolumeClaim": {"claimName": "share"}}],
                "extraVolumeMounts": [{"name": "share", "mountPath": SHARE}],
            },
        }
        claim = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}
        self.api.request("POST", "persistentvolumeclaims", {"metadata": {"name": "share"}, "spec": claim})
        until = time.strftime("%FT%TZ", time.gmtime(time.time() + 3600))
        deploy("lviv", values, "--set node.domain=")
        deploy("dnipro", values, "--set node.disruptionBudget.scope=namespace")
        deploy("kyiv", values, f"--set bootstrap.until={until}")
        wait_for_rollout("statefulset/kyiv-node")
        waiting = self.kubelet.pods["lviv-node-0"]
        wait_for("a live node without a token", lambda: waiting.passes("startupProbe"))
        self.assertFalse(waiting.passes("readinessProbe"))

        issue = "quorumcall --identity /var/lib/quorumcall/node/operator.identity identity issue operator --out -"
        self.operator.identity.touch(0o600)
        self.operator.identity.write_text(self.kubelet.pods["kyiv-node-0"].execute(f"{issue} --timeout 5m"))
        self.operator.run("apply --yes --reason test -f", CENTRE)
        self.join_sites()
        self.assertEqual(json.loads(self.operator.run("cluster status -o json"))["freshness"]["cluster"], CLUSTER_NAME)

    def join_sites(self) -> None:
        for site in SITES:
            token = self.operator.run(f"cluster join-token --site {site} --reusable")
            self.api.create_secret(f"{site}-join-token", {"token": token})
        wait_for_rollout(*(f"statefulset/{site}-node" for site in SITES))
        self.assertEqual(set(self.operator.voters()), {KYIV, LVIV, DNIPRO})

    def install_gateways(self) -> Traffic:
        step("add gateways")
        tls = create_certificate(self.directory, f"DNS:kyiv-gateway.{DOMAIN}")
        files = {"tls.crt": "certificate.pem", "tls.key": "key.pem"}
        self.api.create_secret("tls", {key: (self.directory / name).read_text() for key, name in files.items()})
        public_urls = [f"https://{site}.desk.example" for site in SITES]
        for site, url in zip(SITES, public_urls, strict=True):
            identity = self.operator.run(f"identity issue web-{site} --days 3650 --out -")
            self.api.create_secret(f"{site}-gateway", {"identity": identity})
            own: Json = {"tlsSecret": "tls"} if site == "kyiv" else {"trustedProxies": [BRIDGE_ADDRESS]}
            deploy(site, {"gateway": {"enabled": True, "url": url, "otherUrls": public_urls, **own}})
        urls = [f"{'https' if site == 'kyiv' else 'http'}://{site}-gateway.{DOMAIN}:8443" for site in SITES]
        return Traffic(urls, self.operator.run("identity key add crm --name test"), tls)

    def can_evict(self, pod: str) -> bool:
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
        try:
            self.api.request("POST", f"pods/{pod}/eviction?dryRun=All", eviction)
        except urllib.error.HTTPError as error:
            self.assertEqual(error.code, 429)
            return False
        return True

    def test_disk_loss_move_and_upgrade(self) -> None:
        voters = self.operator.voters()
        wait_for("an allowed eviction", lambda: self.can_evict("lviv-node-0"))

        step("the first site crashes and loses its disk, before the bootstrap deadline")
        crashed = self.kubelet.pods["kyiv-node-0"]
        crashed.disconnect()
        crashed.kill()
        wait_for("a rejected eviction", lambda: not self.can_evict("lviv-node-0"))
        self.traffic.wait_for_progress()
        run("kubectl delete pvc/data-kyiv-node-0 pod/kyiv-node-0")
        wait_for_rollout("statefulset/kyiv-node")
        voters[KYIV] = 4
        self.assertEqual(self.operator.voters(), voters)
        self.traffic.wait_for_progress()

        step("another site changes its address, and its old name stops resolving")
        deploy("dnipro", {"node": {"domain": "moved.example"}})
        wait_for_rollout("statefulset/dnipro-node")
        voters["dnipro-node-0.moved.example:7400"] = voters.pop(DNIPRO)
        wait_for("the new address", lambda: self.operator.voters() == voters)

        for site in SITES:
            step(f"upgrade {site}")
            deploy(site, {"image": {"tag": "new"}, "peers": list(voters)})
            wait_for_rollout(f"statefulset/{site}-node", f"deployment/{site}-gateway")
            self.assertEqual(self.operator.voters(), voters)
            self.traffic.wait_for_progress()

        acknowledged = self.traffic.stop()
        self.assertEqual(acknowledged - self.operator.contacts(), set())
        step(f"all {len(acknowledged)} acknowledged contacts are queued")
        wait_for("the end of the old pods", lambda: len(self.kubelet.pods) == 2 * len(SITES))
        for pod in self.kubelet.pods.values():
            self.assertEqual(pod.container["image"], f"{REPOSITORY}:new")
            self.assertTrue(pod.passes("livenessProbe"), pod.name)
        for pod in self.kubelet.history:
            if pod is not crashed and pod.process:
                self.assertIn(pod.process.poll(), (None, 0), f"{pod.name} shuts down cleanly")
            for line in pod.log.read_text().split("\n")[:-1]:
                self.assertTrue(line.startswith("{") and json.loads(line), f"{pod.name}: {line}")

    def test_backup_restore_and_scaling(self) -> None:
        step("the CronJobs back up to S3, and check the backup")
        storage = object_storage.start()
        self.addCleanup(storage.wait)
        self.addCleanup(storage.kill)
        acknowledged = self.traffic.stop()
        secret = {
            "identity": self.operator.run("identity issue backup --out -"),
            "passphrase": "correct horse battery staple\n",
            "AWS_ACCESS_KEY_ID": object_storage.ACCESS_KEY,
            "AWS_SECRET_ACCESS_KEY": object_storage.SECRET_KEY,
        }
        self.api.create_secret("lviv-backup", secret)
        deploy("lviv", {"backup": {"enabled": True, "url": "s3://backups/daily", "endpoint": object_storage.ENDPOINT}})
        for job in ("backup", "restore-check"):
            run(f"kubectl create job {job} --from cronjob/lviv-{job}")
            wait_for_job(job)
        report = json.loads(self.operator.run("report continuity -o json"))
        self.assertTrue(report["backups"]["last_restore_check"])

        step("the nodes back up to their volumes, and to a mounted directory")
        self.operator.wait_for_automatic_backups()
        (self.directory / "centre.toml").write_text(f'{CENTRE.read_text()}\n[backup]\ndestination = "{SHARE}"\n')
        self.operator.run("apply --yes --reason test -f", self.directory / "centre.toml")
        self.operator.run("snapshot now")
        self.api.create_secret("recovery", {"passphrase": self.operator.run("snapshot key")})

        step("lose all disks, and restore")
        deploy("kyiv", {"bootstrap": {"until": ""}})
        wait_for_rollout("statefulset/kyiv-node")
        for site in SITES:
            run(f"kubectl delete secret/{site}-join-token pvc/data-{site}-node-0 pod/{site}-node-0")
        wait_for("a pod on an empty volume", lambda: (pod := self.kubelet.pods.get("lviv-node-0")) and pod.process)
        deploy("lviv", {}, f"--set restore.url={SHARE},backup.secret=recovery")
        wait_for_job("lviv-restore")
        deploy("lviv", {}, "--set restore.url=")
        wait_for_rollout("statefulset/lviv-node")
        self.join_sites()
        self.assertEqual(acknowledged - self.operator.contacts(), set())

        step("two sites add a node each")
        for site in ("kyiv", "lviv"):
            deploy(site, {"node": {"replicas": 2}})
            wait_for_rollout(f"statefulset/{site}-node")
        self.assertEqual(len(self.operator.voters()), 5)
