"""Synthesises the caller of `tests/system/phones/transcripts` as raw 8 kHz 16-bit little-endian samples.

Usage: synthesise.py OUTPUT
"""

import sys
from pathlib import Path

import numpy as np
from huggingface_hub import hf_hub_download
from piper_tts import PiperVoice, SynthesisConfig

VOICE = "en/en_US/ljspeech/medium/en_US-ljspeech-medium.onnx"
SAMPLE_RATE = 8000
PEAK = 16000
TEXT = (
    "Good morning, I have a problem with my order. "
    "My card number is four five three nine, one four eight eight, zero three four three, six four six seven. "
    "Please send the money back."
)


def load_voice(path: str) -> PiperVoice:
    model, config = (hf_hub_download("rhasspy/piper-voices", name) for name in (path, f"{path}.json"))
    return PiperVoice.load(model, config)


def speak(voice: PiperVoice, text: str, length_scale: float | None = None) -> bytes:
    # Without noise, synthesis is deterministic.
    sentences = voice.synthesize(text, SynthesisConfig(length_scale=length_scale, noise_scale=0, noise_w_scale=0))
    pause = np.zeros(voice.config.sample_rate // 4)
    audio = np.concatenate([piece for sentence in sentences for piece in (pause, sentence.audio_float_array)])
    # Truncating the spectrum resamples without aliasing.
    resampled = np.fft.irfft(np.fft.rfft(audio), len(audio) * SAMPLE_RATE // voice.config.sample_rate)
    return bytes((resampled * PEAK / np.abs(resampled).max()).astype("<i2"))


if __name__ == "__main__":
    Path(sys.argv[1]).write_bytes(speak(load_voice(VOICE), TEXT))
