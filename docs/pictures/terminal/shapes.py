"""Draws box-drawing, block and braille characters geometrically, so that adjacent cells join without gaps."""

import unicodedata

from PIL import Image, ImageDraw

#: The supersampling factor for curves.
SCALE = 4
DIRECTIONS = {
    "UP": ["UP"],
    "DOWN": ["DOWN"],
    "LEFT": ["LEFT"],
    "RIGHT": ["RIGHT"],
    "VERTICAL": ["UP", "DOWN"],
    "HORIZONTAL": ["LEFT", "RIGHT"],
}
DASH_COUNTS = {"DOUBLE": 2, "TRIPLE": 3, "QUADRUPLE": 4}
#: The column and row of each braille dot, in the order of the code point's bits.
BRAILLE_DOTS = ((0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2), (0, 3), (1, 3))
#: Rectangles as left, top, right and bottom, in eighths of a cell.
BLOCKS = {
    "▀": (0, 0, 8, 4),
    "▐": (4, 0, 8, 8),
    "▔": (0, 0, 8, 1),
    "▕": (7, 0, 8, 8),
    **{char: (0, 7 - index, 8, 8) for index, char in enumerate("▁▂▃▄▅▆▇█")},
    **{char: (0, 0, index + 1, 8) for index, char in enumerate("▏▎▍▌▋▊▉")},
}
QUADRANTS = {
    "UPPER LEFT": (0, 0, 4, 4),
    "UPPER RIGHT": (4, 0, 8, 4),
    "LOWER LEFT": (0, 4, 4, 8),
    "LOWER RIGHT": (4, 4, 8, 8),
}
SHADES = {"░": 64, "▒": 128, "▓": 192}


def draw_shape(char: str, width: int, height: int) -> Image.Image | None:
    """Returns the character's coverage mask, or `None` if a font should draw it."""
    if "\u2800" <= char <= "\u28ff":
        return _draw_braille(ord(char) - 0x2800, width, height)
    if "\u2580" <= char <= "\u259f":
        return _draw_block(char, width, height)
    is_double_or_diagonal = "\u2550" <= char <= "\u256c" or "\u2571" <= char <= "\u2573"
    if "\u2500" <= char <= "\u257f" and not is_double_or_diagonal:
        return _draw_box(unicodedata.name(char), width, height)
    return None


def _draw_braille(bits: int, width: int, height: int) -> Image.Image:
    mask = Image.new("L", (width * SCALE, height * SCALE))
    for bit, (column, row) in enumerate(BRAILLE_DOTS):
        if bits >> bit & 1:
            centre = (column + 0.5) * mask.width / 2, (row + 0.5) * mask.height / 4
            ImageDraw.Draw(mask).circle(centre, mask.width * 0.19, fill=255)
    return mask.reduce(SCALE)


def _draw_block(char: str, width: int, height: int) -> Image.Image:
    mask = Image.new("L", (width, height), SHADES.get(char, 0))
    name = unicodedata.name(char)
    areas = [BLOCKS[char]] if char in BLOCKS else [area for part, area in QUADRANTS.items() if part in name]
    for left, top, right, bottom in areas:
        mask.paste(255, (left * width // 8, top * height // 8, right * width // 8, bottom * height // 8))
    return mask


def _parse_arms(name: str, light: int) -> dict[str, int]:
    """Returns the thickness of each arm, from a Unicode name such as `DOWN LIGHT AND RIGHT HEAVY`."""
    arms = {}
    thickness = light
    for part in name.split(" AND "):
        # A part that names no weight has that of the previous part.
        thickness = 2 * light if "HEAVY" in part else light if "LIGHT" in part else thickness
        arms.update({arm: thickness for word in part.split() for arm in DIRECTIONS.get(word, [])})
    return arms


def _draw_box(name: str, width: int, height: int) -> Image.Image:
    light = max(1, round(width / 6))
    arms = _parse_arms(name, light)
    if "ARC" in name:
        return _draw_arc(arms, light, width, height)
    mask = Image.new("L", (width, height))
    for arm, thickness in arms.items():
        # Each arm extends across the perpendicular arms, which squares the corners.
        crossing = DIRECTIONS["HORIZONTAL" if arm in DIRECTIONS["VERTICAL"] else "VERTICAL"]
        joint = max(arms.get(other, 0) for other in crossing) or thickness
        x, y = (width - thickness) // 2, (height - thickness) // 2
        area = {
            "UP": (x, 0, x + thickness, (height + joint) // 2),
            "DOWN": (x, (height - joint) // 2, x + thickness, height),
            "LEFT": (0, y, (width + joint) // 2, y + thickness),
            "RIGHT": ((width - joint) // 2, y, width, y + thickness),
        }[arm]
        mask.paste(255, area)
    if "DASH" in name:
        count = next(count for word, count in DASH_COUNTS.items() if word in name)
        length = width if "LEFT" in arms else height
        gap = max(1, round(length / count / 3))
        for dash in range(1, count + 1):
            end = dash * length // count
            mask.paste(0, (end - gap, 0, end, height) if "LEFT" in arms else (0, end - gap, width, end))
    return mask


def _draw_arc(arms: dict[str, int], thickness: int, width: int, height: int) -> Image.Image:
    """Draws one corner of a rounded rectangle whose other corners lie outside the cell."""
    x, y = (width - thickness) // 2, (height - thickness) // 2
    left, right = (x, 3 * width) if "RIGHT" in arms else (-2 * width, x + thickness)
    top, bottom = (y, 3 * height) if "DOWN" in arms else (-2 * height, y + thickness)
    mask = Image.new("L", (width * SCALE, height * SCALE))
    outline = left * SCALE, top * SCALE, right * SCALE - 1, bottom * SCALE - 1
    ImageDraw.Draw(mask).rounded_rectangle(outline, width * SCALE // 2, outline=255, width=thickness * SCALE)
    return mask.reduce(SCALE)
