"""Terminal emulation: turns a program's output into frames of styled cells."""

from collections.abc import Iterator
from typing import Any, NamedTuple

import pyte

Rgb = tuple[int, int, int]
#: An index into the 256-colour palette, a direct colour, or `None` for the terminal's default.
Colour = int | Rgb | None

#: The private mode that switches to a blank screen.
ALTERNATE_SCREEN = 1049
#: The private mode that brackets a frame.
SYNCHRONISED_UPDATE = 2026


class Size(NamedTuple):
    columns: int
    rows: int

    def __str__(self) -> str:
        return f"{self.columns}x{self.rows}"


class Cell(NamedTuple):
    """One character cell. The second cell of a wide character has no text."""

    text: str
    foreground: Colour
    background: Colour
    bold: bool
    dim: bool
    reverse: bool
    underline: bool


Frame = tuple[tuple[Cell, ...], ...]


def frame_text(frame: Frame) -> str:
    return "".join("".join(cell.text for cell in row).rstrip() + "\n" for row in frame)


class Screen(pyte.Screen):
    """A pyte screen that also supports dim text, palette indices, the alternate screen and synchronised updates.

    pyte has no dim attribute, so `blink` stores it. Colours are stored as `"INDEX"` or `"R;G;B"`.
    """

    def __init__(self, size: Size) -> None:
        super().__init__(size.columns, size.rows)
        #: The number of synchronised updates that have been completed.
        self.update_count = 0
        self.is_updating = False

    def set_mode(self, *modes: int, **kwargs: Any) -> None:
        if ALTERNATE_SCREEN in modes:
            self.buffer.clear()
        self.is_updating |= SYNCHRONISED_UPDATE in modes
        super().set_mode(*modes, **kwargs)

    def reset_mode(self, *modes: int, **kwargs: Any) -> None:
        if SYNCHRONISED_UPDATE in modes:
            self.is_updating = False
            self.update_count += 1
        super().reset_mode(*modes, **kwargs)

    def select_graphic_rendition(self, *attrs: int) -> None:
        codes = iter(attrs or (0,))
        for code in codes:
            style = self.cursor.attrs
            if code == 2:
                self.cursor.attrs = style._replace(blink=True)
            elif code == 22:
                self.cursor.attrs = style._replace(bold=False, blink=False)
            elif 30 <= code <= 38 or 90 <= code <= 97:
                self.cursor.attrs = style._replace(fg=_read_colour(code, codes))
            elif 40 <= code <= 48 or 100 <= code <= 107:
                self.cursor.attrs = style._replace(bg=_read_colour(code, codes))
            elif code == 58:  # The underline colour is not rendered.
                _read_colour(code, codes)
            elif code not in (5, 25):  # Neither is blinking.
                super().select_graphic_rendition(code)

    def frame(self) -> Frame:
        """Returns a copy of the screen's current contents."""
        rows = (self.buffer[y] for y in range(self.lines))
        return tuple(tuple(_to_cell(row[x]) for x in range(self.columns)) for row in rows)


def parse_ansi(output: bytes, size: Size) -> Frame:
    """Returns the screen that `output` leaves on a terminal of the given size."""
    screen = Screen(size)
    # A final newline would scroll a full screen.
    pyte.ByteStream(screen).feed(output.removesuffix(b"\n").replace(b"\n", b"\r\n"))
    return screen.frame()


def _read_colour(code: int, parameters: Iterator[int]) -> str:
    """Returns the colour that an SGR code selects, consuming the parameters of an extended colour."""
    if code % 10 != 8:
        return str(code % 10 + (8 if code >= 90 else 0))
    count = 3 if next(parameters, 5) == 2 else 1
    return ";".join(str(min(next(parameters, 0), 255)) for _ in range(count))


def _to_colour(stored: str) -> Colour:
    match stored.split(";"):
        case ["default"]:
            return None
        case [red, green, blue]:
            return int(red), int(green), int(blue)
        case _:
            return int(stored)


def _to_cell(char: pyte.screens.Char) -> Cell:
    foreground, background = _to_colour(char.fg), _to_colour(char.bg)
    return Cell(char.data, foreground, background, char.bold, char.blink, char.reverse, char.underscore)
