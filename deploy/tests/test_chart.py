"""Checks the chart against the API server's validation and pod security admission."""

import json
import re
import unittest
import urllib.error

from control_plane import CHART, ControlPlane, deploy, helm
from support import BINARY, DEPLOY, Json, run

REQUIRED: Json = {"image": {"repository": "registry.example/quorumcall"}, "peers": ["kyiv-node-0.nodes.example:7400"]}
POD_OPTIONS: Json = {
    "env": [{"name": "TZ", "value": "Europe/Kyiv"}],
    "podAnnotations": {"prometheus.io/scrape": "true"},
    "scheduling": {"nodeSelector": {"zone": "a"}, "affinity": {}, "tolerations": [{"operator": "Exists"}]},
}
SERVICE: Json = {"type": "LoadBalancer", "annotations": {"a": "b"}, "loadBalancerSourceRanges": ["192.0.2.0/24"]}
EVERYTHING: Json = REQUIRED | {
    "site": "123",
    "image": {"repository": "registry.example/quorumcall", "tag": "1.0", "pullSecrets": ["registry"]},
    "bootstrap": {"until": "2027-01-01T00:00:00Z"},
    "node": {
        "replicas": 2,
        "domain": "nodes.example",
        "service": SERVICE,
        "storage": {"className": "ssd"},
        "recordings": {"size": "1Ti", "className": "hdd"},
        "serviceAccountName": "default",
        "extraVolumes": [{"name": "offsite", "persistentVolumeClaim": {"claimName": "nas"}}],
        "extraVolumeMounts": [{"name": "offsite", "mountPath": "/mnt/backups"}],
        **POD_OPTIONS,
    },
    "gateway": {
        "enabled": True,
        "url": "https://kyiv.desk.example:8443",
        "tlsSecret": "tls",
        "trustedProxies": ["192.0.2.0/24"],
        "service": SERVICE,
        "ingress": {"enabled": True, "className": "traefik", "tlsSecret": "tls", "annotations": {"a": "b"}},
        "chat": {
            "enabled": True,
            "queue": "chat",
            "origins": ["https://shop.example"],
            "otherUrls": ["https://lviv.chat.example"],
            "tlsSecret": "chat-tls",
            "service": SERVICE,
        },
        "extraSecrets": ["oidc"],
        **POD_OPTIONS,
    },
    "backup": {
        "enabled": True,
        "incremental": True,
        "url": "s3://backups/daily",
        "endpoint": "https://s3.example",
        **POD_OPTIONS,
    },
    "export": {"enabled": True, "url": "s3://lake/contacts", "endpoint": "https://s3.example", **POD_OPTIONS},
    "restore": {"url": "s3://backups/daily", "args": ["--new-authority"]},
}


class ChartTest(unittest.TestCase):
    def test_workloads_are_valid_and_restricted(self) -> None:
        api = ControlPlane()
        self.addCleanup(api.stop)
        deploy("minimal", REQUIRED)
        deploy("longest-name".ljust(38, "x"), EVERYTHING)
        workloads = json.loads(run("kubectl get statefulsets,deployments,cronjobs,jobs -o json"))["items"]
        self.assertEqual(len(workloads), 7)
        for workload in workloads:
            spec = workload["spec"].get("jobTemplate", workload)["spec"]["template"]["spec"]
            for claim in workload["spec"].get("volumeClaimTemplates", []):
                name = claim["metadata"]["name"]
                spec["volumes"].append({"name": name, "persistentVolumeClaim": {"claimName": name}})
            pod = {"metadata": {"name": "pod"}, "spec": spec}
            api.request("POST", "pods?dryRun=All", pod)
            # Proves that the level is enforced.
            del spec["securityContext"]["seccompProfile"]
            self.assertRaisesRegex(urllib.error.HTTPError, "403", api.request, "POST", "pods?dryRun=All", pod)

        manual = (DEPLOY.parent / "docs/install/kubernetes.md").read_text()
        options = ""
        for number, block in enumerate(re.findall(r"```yaml\n(.*?)```", manual, re.DOTALL)):
            (api.directory / f"{number}.yaml").write_text(block)
            options += f" -f {api.directory}/{number}.yaml"
        deploy("manual", {}, options)

    def test_invalid_values_are_rejected(self) -> None:
        for settings, message in [
            ("image.repository=", "/image/repository"),
            ("peers={kyiv}", "/peers/0"),
            ("node.replica=2", "'replica' not allowed"),
            ("bootstrap.until=tomorrow", "/bootstrap/until"),
            ("gateway.enabled=true", "set gateway.tlsSecret"),
            ("gateway.enabled=true,gateway.tlsSecret=tls,gateway.ingress.enabled=true", "needs gateway.url"),
            ("gateway.enabled=true,gateway.tlsSecret=tls,gateway.url=https://a.example,gateway.replicas=2", "sessions"),
            ("gateway.enabled=true,gateway.tlsSecret=tls,gateway.chat.enabled=true", "gateway.chat needs"),
            ("backup.enabled=true", "set backup.url"),
            ("export.enabled=true", "set export.url"),
            ("restore.url=backups", "/restore/url"),
        ]:
            with self.subTest(settings):
                self.assertIn(message, helm("template kyiv", REQUIRED, f"--set {settings}").stderr)
        self.assertIn("at most 38", helm("template " + "x" * 39, REQUIRED).stderr)

    def test_s3_clients_can_use_workload_identities(self) -> None:
        accounts = ",".join(f"{name}.serviceAccountName={name}-role" for name in ("node", "backup", "export"))
        for template, account in [
            ("node", "node-role"),
            ("restore", "node-role"),
            ("backup", "backup-role"),
            ("export", "export-role"),
            ("gateway", "default"),
        ]:
            with self.subTest(template):
                manifests = helm("template kyiv", EVERYTHING, f"--set {accounts} -s templates/{template}.yaml").stdout
                self.assertEqual(set(re.findall(r'serviceAccountName: "(.*)"', manifests)), {account})
                self.assertNotRegex(manifests, r"key: AWS_\w+}", "static keys are optional")

    def test_nodes_and_restore_job_mount_backup_directory(self) -> None:
        for template in ("node", "restore"):
            options = f"--set restore.url=/mnt/backups -s templates/{template}.yaml"
            manifests = helm("template kyiv", EVERYTHING, options).stdout
            self.assertIn("mountPath: /mnt/backups", manifests)
            self.assertIn("claimName: nas", manifests)

    def test_ipv6_applies_to_every_listener(self) -> None:
        manifests = helm("template kyiv", EVERYTHING, "--set ipv6=true").stdout
        self.assertEqual(set(re.findall(r"\[::]:(\d+)", manifests)), {"7400", "8443", "8444", "9464", "9465"})

    def test_rollout_can_be_staged(self) -> None:
        self.assertIn("partition: 2", helm("template kyiv", REQUIRED, "--set node.updatePartition=2").stdout)

    def test_ingress_accepts_large_uploads(self) -> None:
        self.assertIn('proxy-body-size: "0"', helm("template kyiv", EVERYTHING).stdout)

    def test_ingress_logs_no_urls(self) -> None:
        self.assertIn('enable-access-log: "false"', helm("template kyiv", EVERYTHING).stdout)

    def test_lint_passes(self) -> None:
        result = helm("lint --strict", EVERYTHING)
        self.assertEqual(result.returncode, 0, result.stdout)

    def test_app_version_matches_binary(self) -> None:
        version = run("", BINARY, "--version").split()[1]
        self.assertIn(f"appVersion: {version}\n", (CHART / "Chart.yaml").read_text())
