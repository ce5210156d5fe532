"""Runs a pod's container in namespaces, on the read-only file system of an unpacked image."""

import base64
import contextlib
import json
import os
import re
import shlex
import signal
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from support import BRIDGE_ADDRESS, Json, add_network_namespace, child_pid, is_success, run


@dataclass
class Image:
    root: Path
    config: Json

    @classmethod
    def unpack(cls, reference: str, root: Path) -> "Image":
        run("umoci raw unpack --image", reference, root)
        # Container runtimes create this link.
        (root / "dev").mkdir()
        (root / "dev/fd").symlink_to("/proc/self/fd")
        return cls(root, json.loads(run("skopeo inspect --config", f"oci:{reference}"))["config"])


def expand(text: str, environment: dict[str, str]) -> str:
    """Expands $(NAME) and $$, as Kubernetes does."""
    return re.sub(r"\$\$|\$\((\w+)\)", lambda match: environment.get(match[1], match[0]) if match[1] else "$", text)


class Pod:
    def __init__(self, manifest: Json, directory: Path, image: Image) -> None:
        self.name: str = manifest["metadata"]["name"]
        self.labels: dict[str, str] = manifest["metadata"]["labels"]
        self.spec: Json = manifest["spec"]
        (self.container,) = self.spec["containers"]
        self.directory: Path = directory / manifest["metadata"]["uid"]
        self.directory.mkdir()
        self.log = self.directory / "log"
        self.log.touch()
        # Jobs serve nothing. They share the test's network, where the object storage listens on loopback.
        self.address = add_network_namespace() if "ports" in self.container else BRIDGE_ADDRESS
        self.process: subprocess.Popen[bytes] | None = None
        self.is_ready = False
        self.stop_time: float | None = None
        self._is_signalled = False
        self._image = image
        self._group: int = self.spec["securityContext"]["fsGroup"]
        self._environment: dict[str, str] = dict(entry.split("=", 1) for entry in image.config["Env"])

    def project_secrets(self, secrets: dict[str, Json]) -> bool:
        """Adds new keys to the Secret volumes, and returns whether all required Secrets exist."""
        for volume in self.spec["volumes"]:
            if not (source := volume.get("secret")):
                continue
            directory = self.directory / volume["name"]
            data = directory / "..data"
            data.mkdir(parents=True, exist_ok=True)
            if source["secretName"] not in secrets and not source.get("optional"):
                return False
            for key, value in secrets.get(source["secretName"], {}).get("data", {}).items():
                if (file := data / key).exists():
                    continue
                file.write_bytes(base64.b64decode(value))
                os.chown(file, 0, self._group)
                file.chmod(source["defaultMode"] | 0o440)
                (directory / key).symlink_to(f"..data/{key}")
        return True

    def _prepare_volume(self, name: str, claims: dict[str, Json]) -> Path:
        volume = next(volume for volume in self.spec["volumes"] if volume["name"] == name)
        path = self.directory / name
        if claim := volume.get("persistentVolumeClaim"):
            path = self.directory.parent / claims[claim["claimName"]]["metadata"]["uid"]
            (path / "lost+found").mkdir(parents=True, exist_ok=True)
        elif "emptyDir" in volume:
            run("mkdir -m 0777", path)
        # Like CSI drivers that ignore fsGroupChangePolicy, this applies fsGroup at every start.
        run(f"chgrp -R {self._group}", path)
        run("chmod -R", "ug+rX" if "secret" in volume else "ug+rwX", path)
        run(f"find {path} -type d -exec chmod g+s {{}} +")
        return path

    def _resolve(self, variable: Json, secrets: dict[str, Json]) -> str | None:
        match variable.get("valueFrom"):
            case None:
                return expand(variable.get("value", ""), self._environment)
            case {"fieldRef": {"fieldPath": "metadata.name"}}:
                return self.name
            case {"secretKeyRef": {"name": name, "key": key, "optional": True}} if key not in secrets[name]["data"]:
                return None
            case {"secretKeyRef": {"name": name, "key": key}}:
                return base64.b64decode(secrets[name]["data"][key]).decode()
        raise AssertionError(f"unsupported variable: {variable}")

    def _confined(self, command: list[str]) -> list[str]:
        user = "--userspec={runAsUser}:{runAsGroup}".format(**self.spec["securityContext"])
        environment = [f"{name}={value}" for name, value in self._environment.items()]
        chroot = ["/usr/sbin/chroot", user, f"--groups={self._group}", str(self._image.root)]
        return ["setpriv", "--no-new-privs", "env", "-i", *environment, *chroot, *command]

    def start(self, secrets: dict[str, Json], claims: dict[str, Json]) -> None:
        for variable in self.container["env"]:
            if (value := self._resolve(variable, secrets)) is not None:
                self._environment[variable["name"]] = value
        root = self._image.root
        mounts = [(Path(path), path, "rw") for path in ("/proc", "/dev/null", "/dev/urandom", "/etc/hosts")]
        for mount in self.container["volumeMounts"]:
            access = "ro" if mount.get("readOnly") else "rw"
            mounts.append((self._prepare_volume(mount["name"], claims), mount["mountPath"], access))
        script = [f"mount --bind -o ro {root} {root}"]
        for source, path, access in mounts:
            target = Path(f"{root}{path}")
            (target if source.is_dir() else target.parent).mkdir(parents=True, exist_ok=True)
            target.touch()
            script.append(f"mount --bind -o {access} {source} {target}")
        arguments = [expand(argument, self._environment) for argument in self.container["args"]]
        command = self._confined(self._image.config["Entrypoint"] + arguments)
        script.append(f"exec {shlex.join(command)} >>{self.log} 2>&1")
        network = "" if self.address == BRIDGE_ADDRESS else f"nsenter --net=/run/netns/{self.address}"
        unshare = f"{network} unshare --pid --fork --mount-proc sh -ec"
        self.process = subprocess.Popen([*unshare.split(), "\n".join(script)], stdin=subprocess.DEVNULL)

    def execute(self, command: str) -> str:
        """Stands in for `kubectl exec`."""
        assert self.process
        enter = f"nsenter --mount --net --pid --target {child_pid(self.process)}"
        return run(enter, *self._confined(shlex.split(command)))

    def passes(self, probe: str) -> bool:
        request = self.container[probe]["httpGet"]
        port = next(port["containerPort"] for port in self.container["ports"] if port["name"] == request["port"])
        return is_success(f"http://{self.address}:{port}{request['path']}")

    def terminate(self) -> None:
        """Sends SIGTERM, at the first call after the preStop hook's sleep, and SIGKILL after the grace period."""
        delay = self.container["lifecycle"]["preStop"]["sleep"]["seconds"] if "lifecycle" in self.container else 0
        self.stop_time = self.stop_time or time.monotonic() + delay
        if time.monotonic() >= self.stop_time and not self._is_signalled:
            self._signal(signal.SIGTERM)
        elif time.monotonic() >= self.stop_time + self.spec["terminationGracePeriodSeconds"]:
            self._signal(signal.SIGKILL)

    def kill(self) -> None:
        self.stop_time = time.monotonic()
        self._signal(signal.SIGKILL)

    def disconnect(self) -> None:
        """Makes the pod's IP address unreachable, so that stale clients get timeouts instead of resets."""
        if self.address != BRIDGE_ADDRESS:
            run(f"ip -n {self.address} link set eth0 down")

    def _signal(self, number: int) -> None:
        self._is_signalled = True
        # The container may have exited already.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if self.process and (pid := child_pid(self.process)):
                os.kill(int(pid), number)
