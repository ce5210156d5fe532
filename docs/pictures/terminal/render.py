"""Renders a terminal frame as an image."""

from PIL import Image

from fonts import FontStack
from palette import Palette
from screen import Cell, Frame
from shapes import draw_shape


class Renderer:
    """Renders frames, caching the image of each distinct cell.

    `levels` is the number of anti-aliasing levels. Fewer levels give fewer colours, and so a smaller GIF.
    """

    def __init__(self, palette: Palette, cell_width: int = 12, levels: int = 256) -> None:
        self._palette = palette
        self._width = cell_width
        self._height = 2 * round(cell_width * 13 / 12)
        self._fonts = {bold: FontStack(self._width, self._height, bold) for bold in (False, True)}
        self._coverage = [round(value * (levels - 1) / 255) * 255 // (levels - 1) for value in range(256)]
        self._tiles: dict[tuple[Cell, int], Image.Image] = {}

    def render(self, frame: Frame) -> Image.Image:
        margin = self._width * 3 // 2
        size = len(frame[0]) * self._width + 2 * margin, len(frame) * self._height + 2 * margin
        image = Image.new("RGB", size, self._palette.background)
        for y, row in enumerate(frame):
            for x, cell in enumerate(row):
                if not cell.text:
                    continue
                is_wide = x + 1 < len(row) and not row[x + 1].text
                key = cell, 2 if is_wide else 1
                if key not in self._tiles:
                    self._tiles[key] = self._draw_tile(*key)
                image.paste(self._tiles[key], (margin + x * self._width, margin + y * self._height))
        return image

    def _draw_tile(self, cell: Cell, columns: int) -> Image.Image:
        mask = draw_shape(cell.text[0], self._width, self._height) or self._fonts[cell.bold].draw(cell.text, columns)
        if cell.underline:
            mask.paste(255, (0, self._height - 3, mask.width, self._height - 2))
        foreground, background = self._palette.resolve(cell)
        tile = Image.new("RGB", mask.size, background)
        tile.paste(foreground, mask=mask.point(self._coverage))
        return tile
