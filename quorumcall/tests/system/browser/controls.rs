//! Checks that every control is fully visible and legible.

use serde_json::json;

use super::page::Page;

/// Script that lists the controls that are covered, off the screen or too small for their text. An
/// open dialog or menu covers the rest of the page, and a toast covers it only briefly.
const UNUSABLE_CONTROLS: &str = "(() => {
    const menu = [...document.querySelectorAll('.menu')].find(one => one.checkVisibility())
    const scope = menu ?? [...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body
    const defect = control => {
        control.scrollIntoView({block: 'center', inline: 'center'})
        const {left, right, top, bottom} = control.getBoundingClientRect()
        const [x, y] = [(left + right) / 2, (top + bottom) / 2]
        for (const point of [[x, y], [left + 2, y], [right - 2, y], [x, top + 2], [x, bottom - 2]]) {
            const hit = document.elementsFromPoint(...point).find(one => control.contains(one) || !one.closest('.toasts'))
            if (!hit) return 'is off the screen'
            if (!control.contains(hit)) return `is behind ${hit.cloneNode().outerHTML}`
        }
        const overflows = control.scrollWidth > control.clientWidth + 1 || control.scrollHeight > control.clientHeight + 1
        return overflows ? 'is too small for its text' : ''
    }
    return [...scope.querySelectorAll('button, a.btn, label.choice')]
        .filter(control => control.checkVisibility() && !control.closest('[inert]') && defect(control))
        .map(control => `${control.textContent || control.ariaLabel} ${defect(control)}`)
})()";

/// Asserts that no control is covered or clipped at the current size. `context` labels a failure.
pub fn assert_reachable(page: &Page<'_>, context: &str) {
    assert_eq!(page.evaluate(UNUSABLE_CONTROLS), json!([]), "{context}");
}
