//! Checks that a page's controls can be reached and read on small and large screens.

use super::page::Page;
use super::{axe, controls};

/// Phone and laptop viewports: width, height and device pixel ratio.
const VIEWPORTS: [(u32, u32, u32); 2] = [(390, 844, 2), (1366, 768, 1)];

/// Asserts that every visible control is usable on each screen, and that axe-core finds nothing.
pub fn assert_usable(page: &Page<'_>) {
    for (width, height, scale) in VIEWPORTS {
        page.resize(width, height, scale);
        controls::assert_reachable(page, &format!("at {width}×{height}"));
    }
    axe::assert_accessible(page);
}
