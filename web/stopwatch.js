/**
 * Begins to measure, and gives the ms since then. The steady clock of most browsers stands still while the computer sleeps,
 * so the time of day counts, too.
 */
export function stopwatch() {
  const [steady, day] = [performance.now(), Date.now()]
  return () => Math.max(performance.now() - steady, Date.now() - day)
}
