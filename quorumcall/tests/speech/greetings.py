"""Synthesises the greetings of people and answering machines, as raw 8 kHz 16-bit little-endian samples.

Usage: greetings.py DIRECTORY
"""

import sys
from itertools import product
from pathlib import Path

from synthesise import SAMPLE_RATE, VOICE, load_voice, speak

VOICES = (VOICE, "en/en_US/john/medium/en_US-john-medium.onnx")
# The relative length of the speech, and the seconds of silence before it.
DELIVERIES = ((0.85, 0.1), (1.0, 0.3), (1.15, 0.6))
GREETINGS = {
    "brief": ("Hello?", "Yes?", "Hi.", "Speaking.", "Good morning.", "Who is it?"),
    "business": (
        "Good morning, how can I help you?",
        "Hello, this is the front desk.",
        "Accounts department, good afternoon.",
        "Hello. Who is calling, please?",
    ),
    "machine": (
        "The person you are calling is not available.",
        "Please leave a message after the tone.",
        "Your call has been forwarded to voicemail.",
        "Hi, I cannot take your call right now.",
        "Hello. We are not at home.",
        "Thank you for calling. Our office is closed.",
    ),
}


def write_greetings(directory: Path) -> None:
    voices = [load_voice(name) for name in VOICES]
    for kind, texts in GREETINGS.items():
        for index, (voice, text, (length, delay)) in enumerate(product(voices, texts, DELIVERIES)):
            # `speak` begins with a quarter of a second of silence.
            speech = speak(voice, text, length)[SAMPLE_RATE // 2 :]
            (directory / f"{index}.{kind}").write_bytes(bytes(2 * int(delay * SAMPLE_RATE)) + speech)


if __name__ == "__main__":
    write_greetings(Path(sys.argv[1]))
