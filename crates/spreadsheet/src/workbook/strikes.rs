//! Finds the fonts, styles and shared strings that strike text through.

use std::collections::BTreeMap;

use super::archive::{Tag, Xml};
use super::check_limit;
use crate::excerpt;

const FONTS_MAX: usize = 1 << 20;
const ODS_STYLES_MAX: usize = 1 << 17;
/// The most ancestors of an ODS style that are followed.
const ANCESTORS_MAX: usize = 16;

/// Returns whether an XLSX `strike` element is switched on, as it is without a value.
pub(super) fn is_strike_on(tag: Tag<'_>) -> bool {
    !matches!(&*tag.text("val"), "0" | "false" | "off")
}

/// Whether each font, cell style and shared string of an XLSX or XLS workbook is struck through.
#[derive(Default)]
pub(super) struct ExcelStrikes {
    fonts: Vec<bool>,
    /// Bounded by the limit on number formats' styles.
    styles: Vec<bool>,
    /// Bounded by the limit on strings.
    pub strings: Vec<bool>,
}

impl ExcelStrikes {
    pub fn add_font(&mut self, is_struck: bool) -> Result<(), String> {
        self.fonts.push(is_struck);
        check_limit(self.fonts.len(), FONTS_MAX)
    }

    pub fn add_style(&mut self, font: u32) {
        self.styles.push(self.has_font(font));
    }

    pub fn has_font(&self, font: u32) -> bool {
        self.fonts.get(font as usize) == Some(&true)
    }

    pub fn has_style(&self, style: usize) -> bool {
        self.styles.get(style) == Some(&true)
    }

    pub fn has_string(&self, index: u32) -> bool {
        self.strings.get(index as usize) == Some(&true)
    }
}

/// The ODS styles that set or may inherit a strike-through.
#[derive(Default)]
pub(super) struct OdsStrikes {
    styles: BTreeMap<String, OdsStyle>,
    /// The style that is being defined.
    open: Option<(String, OdsStyle)>,
    has_strikes: bool,
}

struct OdsStyle {
    parent: String,
    /// `None` inherits the parent's setting.
    is_struck: Option<bool>,
}

impl OdsStrikes {
    /// Reads the definitions of styles, and ignores all other events.
    pub fn on_event(&mut self, event: Xml<'_>) -> Result<(), String> {
        match event {
            Xml::Start("style", tag) => {
                let parent = excerpt(&tag.text("parent-style-name"));
                self.open =
                    Some((excerpt(&tag.text("name")), OdsStyle { parent, is_struck: None }));
            }
            Xml::Start("text-properties", tag) => {
                let line =
                    ["text-line-through-style", "text-line-through-type"].map(|it| tag.text(it));
                if let Some((_, style)) = &mut self.open
                    && line.iter().any(|it| !it.is_empty())
                {
                    let is_struck = line.iter().all(|it| it != "none");
                    style.is_struck = Some(is_struck);
                    self.has_strikes |= is_struck;
                }
            }
            Xml::End("style") => {
                let matters = |(_, it): &(String, OdsStyle)| {
                    it.is_struck.is_some() || !matches!(&*it.parent, "" | "Default")
                };
                self.styles.extend(self.open.take().filter(matters));
            }
            _ => {}
        }
        check_limit(self.styles.len(), ODS_STYLES_MAX)
    }

    /// Returns whether the style `name` strikes text through.
    pub fn has(&self, name: &str) -> bool {
        if !self.has_strikes {
            return false;
        }
        let first = self.styles.get(&excerpt(name));
        let ancestry = std::iter::successors(first, |it| self.styles.get(&it.parent));
        ancestry.take(ANCESTORS_MAX).find_map(|it| it.is_struck).unwrap_or(false)
    }
}
