"""Runs `quorumcall demo` on a pseudo-terminal."""

import os
import re
import select
import subprocess
import tempfile
import termios
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pyte

from screen import Frame, Screen, Size, frame_text

ESCAPE = "\x1b"
ENTER = "\r"
#: All times are in seconds.
PHRASE_TIMEOUT = 120.0
REDRAW_TIMEOUT = 1.0
STOP_TIMEOUT = 30.0
POLL_INTERVAL = 0.02


class DemoError(Exception):
    """The demo exited, or did not show the expected text."""


class Demo:
    """The terminal of a running demo."""

    def __init__(self, terminal: int, size: Size) -> None:
        self._terminal = terminal
        self._screen = Screen(size)
        self._stream = pyte.ByteStream(self._screen)
        #: The latest complete frame.
        self.frame = self._screen.frame()
        #: Called with each new frame.
        self.on_frame: Callable[[Frame], None] = lambda _: None

    def press(self, keys: str) -> None:
        """Types `keys`, and waits for the console to redraw."""
        os.write(self._terminal, keys.encode())
        self._wait_for_redraw(REDRAW_TIMEOUT)

    def resize(self, size: Size) -> None:
        """Resizes the terminal, and waits for the console to redraw."""
        if size != (self._screen.columns, self._screen.lines):
            self._screen.resize(size.rows, size.columns)
            termios.tcsetwinsize(self._terminal, (size.rows, size.columns))
            self._wait_for_redraw(PHRASE_TIMEOUT)

    def wait_for(self, phrase: str) -> None:
        """Waits until the screen matches the regular expression `phrase`."""
        deadline = time.monotonic() + PHRASE_TIMEOUT
        while not re.search(phrase, frame_text(self.frame)):
            if time.monotonic() > deadline:
                raise DemoError(f"timed out waiting for {phrase} (see phrases.py):\n{frame_text(self.frame)}")
            self._read(1.0)

    def run_for(self, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while (remaining := deadline - time.monotonic()) > 0:
            self._read(remaining)

    def _wait_for_redraw(self, timeout: float) -> None:
        """Waits for a frame and any that follow it immediately. A key that changes nothing produces no frame."""
        count, deadline = self._screen.update_count, time.monotonic() + timeout
        while self._screen.update_count == count and time.monotonic() < deadline:
            self._read(POLL_INTERVAL)
        while self._read(POLL_INTERVAL) and time.monotonic() < deadline:
            pass

    def _read(self, timeout: float) -> bool:
        """Processes the next output, and returns whether any arrived in time."""
        if not select.select([self._terminal], [], [], timeout)[0]:
            return False
        try:
            output = os.read(self._terminal, 1 << 16)
        except OSError as error:
            raise DemoError(f"the demo exited:\n{frame_text(self._screen.frame()).rstrip()}") from error
        self._stream.feed(output)
        if not self._screen.is_updating:
            self.frame = self._screen.frame()
            self.on_frame(self.frame)
        return True


@contextmanager
def start_demo(binary: Path, size: Size) -> Iterator[Demo]:
    """Starts the demo in English. Stops it and removes its data on exit."""
    environment = {name: value for name, value in os.environ.items() if name != "NO_COLOR"}
    environment |= {"TERM": "xterm-256color", "LC_ALL": "C.UTF-8"}
    terminal, device = os.openpty()
    termios.tcsetwinsize(terminal, (size.rows, size.columns))
    with tempfile.TemporaryDirectory(prefix="demo-", ignore_cleanup_errors=True) as data:
        # With a controlling terminal, the demo is notified of resizes.
        command = ["setsid", "--ctty", str(binary.resolve()), "demo", "--seed=7", "--lang=en", f"--data={data}"]
        process = subprocess.Popen(command, stdin=device, stdout=device, stderr=device, env=environment)
        os.close(device)
        try:
            yield Demo(terminal, size)
        finally:
            _stop(process, terminal)
            os.close(terminal)


def _stop(process: subprocess.Popen[bytes], terminal: int) -> None:
    """Sends SIGTERM repeatedly: the second signal makes the demo skip its final checks."""
    deadline = time.monotonic() + STOP_TIMEOUT
    while process.poll() is None and time.monotonic() < deadline:
        process.terminate()
        time.sleep(0.1)
        # A full terminal buffer would block the demo.
        with suppress(OSError):
            while select.select([terminal], [], [], 0)[0] and os.read(terminal, 1 << 16):
                pass
    process.kill()
    process.wait()
