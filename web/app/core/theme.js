/** The colour scheme of this browser. */

const THEME_KEY = 'quorumcall.theme'
export const THEMES = ['system', 'light', 'dark']

export const theme = () => localStorage.getItem(THEME_KEY) ?? 'system'

export function applyTheme() {
  document.documentElement.dataset.theme = theme()
}

/** @param {string} name One of `THEMES`. */
export function setTheme(name) {
  localStorage.setItem(THEME_KEY, name)
  applyTheme()
}
