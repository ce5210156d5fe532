"""Tests of the terminal emulation, the geometric characters and the GIF encoder."""

import io
import unittest

from PIL import Image, ImageSequence

from palette import DARK, LIGHT
from record import encode
from render import Renderer
from screen import Size, frame_text, parse_ansi
from shapes import draw_shape


class ScreenTest(unittest.TestCase):
    def test_dim_is_distinct_from_colour_parameters(self) -> None:
        (row,) = parse_ansi(b"\x1b[2ma\x1b[22;38;5;2mb\x1b[0;48;2;1;2;5;91mc", Size(3, 1))
        styles = [(cell.dim, cell.foreground, cell.background) for cell in row]
        self.assertEqual(styles, [(True, None, None), (False, 2, None), (False, 9, (1, 2, 5))])

    def test_full_capture_does_not_scroll(self) -> None:
        text = "Київ\n東京\n"
        self.assertEqual(frame_text(parse_ansi(text.encode(), Size(4, 2))), text)

    def test_alternate_screen_starts_blank(self) -> None:
        self.assertEqual(frame_text(parse_ansi(b"progress\x1b[?1049h\x1b[Hui", Size(10, 1))), "ui\n")

    def test_reverse_swaps_the_palette_defaults(self) -> None:
        ((cell,),) = parse_ansi(b"\x1b[7mx", Size(1, 1))
        self.assertEqual(LIGHT.resolve(cell), (LIGHT.background, LIGHT.foreground))


class ShapeTest(unittest.TestCase):
    def test_shapes_reach_the_cell_edges(self) -> None:
        bounds = {"─": (0, 12, 12, 14), "┃": (4, 0, 8, 26), "╭": (5, 12, 12, 26), "┙": (0, 0, 7, 15)}
        for char, expected in (bounds | {"▄": (0, 13, 12, 26), "▝": (6, 0, 12, 13)}).items():
            mask = draw_shape(char, 12, 26)
            self.assertEqual(mask and mask.getbbox(), expected, char)


class GifTest(unittest.TestCase):
    def test_frames_keep_their_pixels_and_timing(self) -> None:
        renderer = Renderer(DARK, levels=6)
        first, second = (parse_ansi(text, Size(8, 1)) for text in (b"\x1b[32mHEALTHY", b"\x1b[33mDEGRADED"))
        gif = Image.open(io.BytesIO(encode([(0, first), (1, second)], 3, 250, renderer)))
        decoded = [(image.info["duration"], image.convert("RGB").tobytes()) for image in ImageSequence.Iterator(gif)]
        self.assertEqual(decoded, [(1000, renderer.render(first).tobytes()), (2000, renderer.render(second).tobytes())])
