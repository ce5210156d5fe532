"""Downloads OpenAI's Whisper weights and writes them in the GGML format of whisper.cpp, without PyTorch.

Usage: convert_model.py openai/whisper-tiny OUTPUT
"""

import json
import struct
import sys
from collections.abc import Iterator
from pathlib import Path

import numpy as np
from huggingface_hub import hf_hub_download
from numpy.typing import NDArray
from safetensors.numpy import load_file

MAGIC = 0x67676D6C
FLOAT32, FLOAT16 = 0, 1
FFT_BINS = 201
HEADER_KEYS = [
    "vocab_size",
    "max_source_positions",
    "d_model",
    "encoder_attention_heads",
    "encoder_layers",
    "max_target_positions",
    "d_model",
    "decoder_attention_heads",
    "decoder_layers",
    "num_mel_bins",
]
# Replacements that turn a tensor's name in Transformers into its name in whisper.cpp, applied in order.
RENAMES = {
    "model.": "",
    "layers.": "blocks.",
    "encoder_attn_layer_norm": "cross_attn_ln",
    "self_attn_layer_norm": "attn_ln",
    "final_layer_norm": "mlp_ln",
    "encoder_attn": "cross_attn",
    "self_attn": "attn",
    "q_proj": "query",
    "k_proj": "key",
    "v_proj": "value",
    "out_proj": "out",
    "fc1": "mlp.0",
    "fc2": "mlp.2",
    "encoder.layer_norm": "encoder.ln_post",
    "decoder.layer_norm": "decoder.ln",
    "embed_positions.weight": "positional_embedding",
    "embed_tokens": "token_embedding",
}


def pack(*numbers: int) -> bytes:
    return struct.pack(f"<{len(numbers)}i", *numbers)


def encode_mel_filters(count: int) -> bytes:
    """Encodes triangular filters of equal area on Slaney's mel scale, up to 8 kHz."""
    step = np.log(6.4) / 27
    mels = np.linspace(0, 15 + np.log(8) / step, count + 2)
    edges = np.where(mels < 15, mels * 200 / 3, 1000 * np.exp((mels - 15) * step))
    bins = np.linspace(0, 8000, FFT_BINS)
    rows = [np.interp(bins, edges[i : i + 3], [0, 2 / (edges[i + 2] - edges[i]), 0]) for i in range(count)]
    return pack(count, FFT_BINS) + np.array(rows, "<f4").tobytes()


def encode_vocabulary(ids: dict[str, int]) -> Iterator[bytes]:
    """Encodes tokens as raw bytes. GPT-2's tokeniser represents each byte by a printable character."""
    printable = [*range(33, 127), *range(161, 173), *range(174, 256)]
    escaped = [byte for byte in range(256) if byte not in printable]
    byte_of = {chr(byte): byte for byte in printable} | {chr(256 + i): byte for i, byte in enumerate(escaped)}
    yield pack(len(ids))
    for token in sorted(ids, key=ids.__getitem__):
        yield pack(len(token)) + bytes(byte_of[character] for character in token)


def encode_tensor(name: str, tensor: NDArray[np.float32]) -> bytes:
    for old, new in RENAMES.items():
        name = name.replace(old, new)
    is_half = tensor.ndim > 1 and "positional" not in name
    if "conv" in name and name.endswith("bias"):
        tensor = tensor[:, None]
    header = pack(tensor.ndim, len(name), FLOAT16 if is_half else FLOAT32, *reversed(tensor.shape))
    return header + name.encode() + tensor.astype("<f2" if is_half else "<f4").tobytes()


def convert(model: str, output: Path) -> None:
    def download(name: str) -> Path:
        return Path(hf_hub_download(model, name))

    config = json.loads(download("config.json").read_bytes())
    with output.open("wb") as file:
        file.write(pack(MAGIC, *(config[key] for key in HEADER_KEYS), FLOAT16))
        file.write(encode_mel_filters(config["num_mel_bins"]))
        file.writelines(encode_vocabulary(json.loads(download("vocab.json").read_bytes())))
        for name, tensor in load_file(download("model.safetensors")).items():
            # The output projection shares the weights of the token embedding.
            if not name.startswith("proj_out"):
                file.write(encode_tensor(name, tensor))


if __name__ == "__main__":
    convert(sys.argv[1], Path(sys.argv[2]))
