"""Makes screenshots and the README's recording of the console, from the real program.

Set-up on Debian:

    apt-get install fonts-jetbrains-mono fonts-dejavu-core
    python3 -m venv target/venv
    target/venv/bin/pip install -r docs/pictures/terminal/requirements.txt

Examples:

    target/venv/bin/python docs/pictures/terminal record target/debug/quorumcall
    target/venv/bin/python docs/pictures/terminal screenshots target/debug/quorumcall target/screenshots
"""

import argparse
import sys
from pathlib import Path

import record
import screenshots
from demo import DemoError
from fonts import MissingFontError
from palette import DARK, LIGHT, PALETTES
from render import Renderer
from screen import Size, parse_ansi


def size(text: str) -> Size:
    """Parses a terminal size such as `120x36`."""
    columns, rows = map(int, text.split("x"))
    if not (0 < columns <= 1000 and 0 < rows <= 1000):
        raise ValueError(text)
    return Size(columns, rows)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest="command", required=True)

    command = commands.add_parser("render", help="render ANSI output, such as that of `tmux capture-pane -e -p`")
    command.add_argument("file", type=Path)
    command.add_argument("--size", type=size, default=Size(120, 36), help="default: 120x36")
    command.add_argument("--light", action="store_true", help="use a light terminal palette")
    command.add_argument("-o", "--output", type=Path, required=True, help="PNG file")

    command = commands.add_parser("screenshots", help="save every view of the demo as PNG and text")
    command.add_argument("binary", type=Path)
    command.add_argument("directory", type=Path)
    command.add_argument("--size", type=size, action="append", help="repeatable; default: 80x24, 120x36, 200x50")
    command.add_argument("--theme", choices=PALETTES, action="append", help="repeatable; default: both")
    command.add_argument("--view", choices=screenshots.VIEW_NAMES, action="append", help="repeatable; default: all")
    command.add_argument("--warm-up", type=float, default=30, help="seconds of traffic before the first view")

    command = commands.add_parser("record", help="record a site loss and the recovery as a GIF")
    command.add_argument("binary", type=Path)
    command.add_argument("-o", "--output", type=Path, default=Path(__file__).resolve().parent.parent / "console.gif")
    command.add_argument("--warm-up", type=float, default=150, help="seconds of traffic before the recording")
    return parser.parse_args()


def main() -> None:
    args = parse_arguments()
    if args.command == "render":
        frame = parse_ansi(args.file.read_bytes(), args.size)
        Renderer(LIGHT if args.light else DARK).render(frame).save(args.output)
    elif args.command == "screenshots":
        views = [view for view in screenshots.VIEWS if not args.view or view.name in args.view]
        job = screenshots.Job(args.binary, args.directory, views, args.size or screenshots.SIZES, args.warm_up)
        screenshots.run(job, args.theme or list(PALETTES))
    else:
        record.run(args.binary, args.output, args.warm_up)


if __name__ == "__main__":
    try:
        main()
    except (DemoError, MissingFontError, OSError, record.TooLargeError) as error:
        sys.exit(f"error: {error}")
