//! A session's screen: terminal setup, drawing and teardown.

use std::io::{self, Write};

use crossterm::event::{DisableBracketedPaste, EnableBracketedPaste};
use crossterm::terminal::{
    BeginSynchronizedUpdate, Clear, ClearType, EndSynchronizedUpdate, EnterAlternateScreen,
    LeaveAlternateScreen,
};
use crossterm::{QueueableCommand, cursor};
use data_encoding::BASE64;
use ratatui::buffer::{Buffer, CellWidth};
use ratatui::layout::Rect;

use super::encoder::write_cells;
use super::frame_diff::diff_cells;
use crate::components::canvas::Canvas;
use crate::state::model::Model;
use crate::view;

/// The sequence that disables mouse reporting.
const DISABLE_MOUSE: &[u8] = b"\x1b[?1006l\x1b[?1000l";

/// A terminal screen that draws to any writer. The session supplies its size.
pub(crate) struct Screen<W: Write> {
    out: W,
    /// The terminal's current contents.
    shown: Buffer,
    /// A previous frame, reused as the buffer for the next.
    spare: Buffer,
    /// Whether mouse reporting is enabled.
    captures_mouse: bool,
}

impl<W: Write> Screen<W> {
    /// Creates a screen of the given size, without writing anything.
    pub(crate) fn new(out: W, (width, height): (u16, u16)) -> Self {
        let shown = Buffer::empty(Rect::new(0, 0, width, height));
        let spare = Buffer::default();
        Self { out, shown, spare, captures_mouse: true }
    }

    /// Enters the alternate screen and sets the terminal's modes.
    pub(crate) fn open(&mut self) -> io::Result<()> {
        self.out.queue(EnterAlternateScreen)?.queue(EnableBracketedPaste)?.queue(cursor::Hide)?;
        self.set_mouse_capture(self.captures_mouse)
    }

    /// Enables or disables mouse reporting.
    ///
    /// Only clicks and the wheel are requested. Crossterm's own command also reports every
    /// movement, which would burden slow links.
    pub(crate) fn set_mouse_capture(&mut self, enabled: bool) -> io::Result<()> {
        self.captures_mouse = enabled;
        self.out.write_all(if enabled { b"\x1b[?1000h\x1b[?1006h" } else { DISABLE_MOUSE })?;
        self.out.flush()
    }

    /// Copies `text` to the clipboard with OSC 52. Terminals that do not support or permit this
    /// ignore it.
    pub(crate) fn copy(&mut self, text: &str) -> io::Result<()> {
        write!(self.out, "\x1b]52;c;{}\x07", BASE64.encode(text.as_bytes()))?;
        self.out.flush()
    }

    /// Restores the terminal's screen and modes.
    pub(crate) fn close(&mut self) -> io::Result<()> {
        self.out.write_all(DISABLE_MOUSE)?;
        self.out.queue(DisableBracketedPaste)?.queue(LeaveAlternateScreen)?.queue(cursor::Show)?;
        self.out.flush()
    }

    /// Clears the terminal, so that the next frame is drawn in full.
    pub(crate) fn invalidate(&mut self) -> io::Result<()> {
        // Another process may have made the cursor visible.
        self.out.queue(Clear(ClearType::All))?.queue(cursor::Hide)?;
        self.shown.reset();
        Ok(())
    }

    /// Draws the changes since the last frame.
    pub(crate) fn draw(&mut self, model: &Model) -> io::Result<()> {
        let area = Rect::new(0, 0, model.size.0, model.size.1);
        if self.shown.area != area {
            self.invalidate()?;
            self.shown = Buffer::empty(area);
        }
        let mut next = std::mem::take(&mut self.spare);
        next.resize(area);
        next.reset();
        view::draw(&mut Canvas::new(&mut next, model.appearance), model);
        self.send(&next)?;
        // Terminals differ in what remains of a wide character's second cell once it is
        // overwritten. Give that cell a unique value to force a redraw.
        let mut is_covered = false;
        for cell in &mut next.content {
            let is_wide = cell.cell_width() > 1;
            if is_covered {
                cell.set_symbol("");
            }
            is_covered = is_wide;
        }
        self.spare = std::mem::replace(&mut self.shown, next);
        self.out.flush()
    }

    fn send(&mut self, next: &Buffer) -> io::Result<()> {
        let changes = diff_cells(&self.shown, next);
        if changes.is_empty() {
            return Ok(());
        }
        // Terminals that support synchronised updates show the frame atomically; others ignore
        // this.
        self.out.queue(BeginSynchronizedUpdate)?;
        write_cells(&mut self.out, &changes)?;
        self.out.queue(EndSynchronizedUpdate)?;
        Ok(())
    }
}
