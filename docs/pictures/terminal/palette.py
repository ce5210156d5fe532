"""Terminal colour palettes."""

from typing import NamedTuple

from screen import Cell, Colour, Rgb

#: The channel values of xterm's 6x6x6 colour cube.
CUBE_LEVELS = (0, 95, 135, 175, 215, 255)
DIM_OPACITY = 0.55


class Palette(NamedTuple):
    foreground: Rgb
    background: Rgb
    #: The sixteen ANSI colours.
    ansi: tuple[Rgb, ...]

    def resolve(self, cell: Cell) -> tuple[Rgb, Rgb]:
        """Returns the foreground and background in which a cell is displayed."""
        foreground = self._to_rgb(cell.foreground, self.foreground)
        background = self._to_rgb(cell.background, self.background)
        if cell.reverse:
            foreground, background = background, foreground
        if cell.dim:
            red, green, blue = (round(b + (f - b) * DIM_OPACITY) for f, b in zip(foreground, background, strict=True))
            foreground = red, green, blue
        return foreground, background

    def _to_rgb(self, colour: Colour, default: Rgb) -> Rgb:
        if not isinstance(colour, int):
            return colour or default
        if colour < 16:
            return self.ansi[colour]
        if colour < 232:
            index = colour - 16
            return CUBE_LEVELS[index // 36], CUBE_LEVELS[index // 6 % 6], CUBE_LEVELS[index % 6]
        grey = 8 + 10 * (colour - 232)
        return grey, grey, grey


def _parse(colours: str) -> tuple[Rgb, ...]:
    return tuple((rgb[0], rgb[1], rgb[2]) for rgb in map(bytes.fromhex, colours.split()))


DARK = Palette(
    foreground=(208, 208, 208),
    background=(18, 19, 23),
    ansi=_parse(
        "121317 e05561 5fd7af ffaf00 5f87d7 af87d7 56b6d7 d0d0d0 "
        "6c6c6c ff5f5f 87e8c3 ffd75f 5fafff d7afff 87d7ff ffffff"
    ),
)
LIGHT = Palette(
    foreground=(36, 38, 43),
    background=(253, 253, 251),
    ansi=_parse(
        "24262b c4222e 17784a 976400 1a5fc4 8246c4 12748a c6c6c6 "
        "767676 e0303c 1c9159 b57a00 2f7be8 9c63de 1b8fa8 ffffff"
    ),
)
PALETTES = {"dark": DARK, "light": LIGHT}
