"""Records the console losing a site and recovering, as a time-compressed GIF."""

import io
import time
from collections.abc import Callable, Sequence
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

import phrases
from demo import Demo, start_demo
from palette import DARK
from render import Renderer
from screen import Frame, Size

SIZE = Size(120, 36)
BYTES_MAX = 1_000_000
#: Milliseconds per frame. The shortest interval at which the GIF fits is used.
FRAME_INTERVALS = (250, 500, 1000)


class TooLargeError(Exception):
    """The GIF exceeds `BYTES_MAX` at every frame rate."""


class Scene(NamedTuple):
    #: The scene's length in the GIF, in seconds, however long it takes in reality.
    length: float
    play: Callable[[Demo], None]


def _lose_site(demo: Demo) -> None:
    demo.press("K")
    demo.wait_for(phrases.DEGRADED)
    demo.wait_for(phrases.FAILED_OVER)


SCENES = (
    Scene(5, lambda demo: demo.run_for(15)),
    Scene(4, _lose_site),
    Scene(7, lambda demo: demo.run_for(10)),
    Scene(5, lambda demo: demo.wait_for(phrases.HEALTHY)),
    Scene(4, lambda demo: demo.run_for(10)),
)

#: Frames with their times in the GIF, in seconds and in ascending order.
Timeline = Sequence[tuple[float, Frame]]


def run(binary: Path, output: Path, warm_up: float) -> None:
    """Records the demo after `warm_up` seconds of traffic have filled the charts."""
    renderer = Renderer(DARK, cell_width=10, levels=6)
    with start_demo(binary, SIZE) as demo:
        demo.wait_for(phrases.HEALTHY)
        demo.run_for(warm_up)
        demo.wait_for(phrases.HEALTHY)
        timeline = _play_scenes(demo)
    for interval in FRAME_INTERVALS:
        gif = encode(timeline, sum(scene.length for scene in SCENES), interval, renderer)
        if len(gif) < BYTES_MAX:
            output.write_bytes(gif)
            print(f"wrote {output}: {len(gif)} bytes, {interval} ms per frame")
            return
    raise TooLargeError(f"the GIF has {len(gif)} bytes, and must be under {BYTES_MAX}: shorten the scenes")


def _play_scenes(demo: Demo) -> Timeline:
    timeline: list[tuple[float, Frame]] = []
    captured: list[tuple[float, Frame]] = []
    demo.on_frame = lambda frame: captured.append((time.monotonic(), frame))
    offset = 0.0
    for scene in SCENES:
        start = time.monotonic()
        captured[:] = [(start, demo.frame)]
        scene.play(demo)
        scale = scene.length / (time.monotonic() - start)
        timeline += [(offset + (moment - start) * scale, frame) for moment, frame in captured]
        offset += scene.length
    return timeline


def encode(timeline: Timeline, length: float, interval: int, renderer: Renderer) -> bytes:
    """Returns a looping GIF of `length` seconds that samples the timeline every `interval` milliseconds."""
    samples = (
        next(frame for moment, frame in reversed(timeline) if moment * 1000 <= sample)
        for sample in range(0, round(length * 1000), interval)
    )
    images, durations = [], []
    for frame, repeats in groupby(samples):
        # The spare palette entry lets Pillow store unchanged pixels as transparent.
        images.append(renderer.render(frame).quantize(255))
        durations.append(interval * len(list(repeats)))
    gif = io.BytesIO()
    images[0].save(gif, "GIF", save_all=True, append_images=images[1:], duration=durations, loop=0, optimize=True)
    return gif.getvalue()
