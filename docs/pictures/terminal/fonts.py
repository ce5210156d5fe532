"""Draws text glyphs with the first font that has them."""

from PIL import Image, ImageDraw, ImageFont

#: The regular and bold file of each required font, in order of preference.
FONT_FILES = (
    ("JetBrainsMono-Regular.ttf", "JetBrainsMono-Bold.ttf"),
    ("DejaVuSansMono.ttf", "DejaVuSansMono-Bold.ttf"),
    ("DejaVuSans.ttf", "DejaVuSans-Bold.ttf"),
)
#: Used for Chinese, Japanese and Korean text, if installed (Debian: fonts-noto-cjk).
CJK_FONT_FILES = ("NotoSansCJK-Regular.ttc", "NotoSansCJK-Bold.ttc")
#: A glyph's advance in JetBrains Mono, as a fraction of the font size.
ADVANCE = 0.6
#: The baseline's position, as a fraction of the cell's height.
BASELINE = 0.77
#: A noncharacter, which every font draws as its missing-glyph symbol.
NONCHARACTER = "\U0010ffff"


class MissingFontError(Exception):
    """A required font is not installed."""


class FontStack:
    """The fonts of one weight, sized for a cell."""

    def __init__(self, cell_width: int, cell_height: int, bold: bool) -> None:
        self._cell_width, self._cell_height = cell_width, cell_height
        self._fonts: list[ImageFont.FreeTypeFont] = []
        for files in (*FONT_FILES, CJK_FONT_FILES):
            try:
                font = ImageFont.truetype(files[bold], cell_width / ADVANCE, layout_engine=ImageFont.Layout.BASIC)
                self._fonts.append(font)
            except OSError as error:
                if files != CJK_FONT_FILES:
                    message = f"{files[bold]} not found: install fonts-jetbrains-mono and fonts-dejavu-core"
                    raise MissingFontError(message) from error

    def draw(self, text: str, columns: int) -> Image.Image:
        """Returns the coverage mask of a character that occupies `columns` cells."""
        for font in self._fonts:
            mask = self._draw_with(font, text, columns)
            if mask != self._draw_with(font, NONCHARACTER, columns):
                return mask
        return self._draw_with(self._fonts[0], NONCHARACTER, columns)

    def _draw_with(self, font: ImageFont.FreeTypeFont, text: str, columns: int) -> Image.Image:
        mask = Image.new("L", (columns * self._cell_width, self._cell_height))
        origin = mask.width / 2, round(mask.height * BASELINE)
        ImageDraw.Draw(mask).text(origin, text, fill=255, font=font, anchor="ms")
        return mask
