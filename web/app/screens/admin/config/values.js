// Conversions between centre.toml's values and what forms show and accept.

import {language, t} from '../../../core/i18n.js'

export const WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun']

/** @type {Record<string, number>} */
const UNIT_MS = {d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1}

/** Converts a duration such as `1h30m` to milliseconds. @param {string} text */
export function durationMs(text) {
  const parts = [...text.matchAll(/(\d+)(ms|[dhms])/g)]
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit], 0)
}

/** Formats a duration in the largest unit that needs no fraction. @param {string} text */
export function formatDurationText(text) {
  const ms = durationMs(text)
  /** @type {[string, number]} */
  const [unit, size] =
    ms && ms % UNIT_MS.h === 0
      ? ['hour', UNIT_MS.h]
      : ms && ms % UNIT_MS.m === 0
        ? ['minute', UNIT_MS.m]
        : ['second', UNIT_MS.s]
  return new Intl.NumberFormat(language(), {style: 'unit', unit}).format(ms / size)
}

/**
 * Formats a calendar date, which has no time zone.
 * @param {string} day Such as `2027-01-01`.
 * @param {Intl.DateTimeFormatOptions} options
 */
export function formatDay(day, options = {dateStyle: 'long'}) {
  const date = new Date(`${day}T12:00:00Z`)
  if (Number.isNaN(date.getTime())) return day
  const locale = language() === 'en' ? 'en-GB' : language()
  return new Intl.DateTimeFormat(locale, {...options, timeZone: 'UTC'}).format(date)
}

/** @param {string} key Such as `mon`. @param {'long' | 'short'} weekday */
export function weekdayName(key, weekday = 'long') {
  // 1 January 2024 was a Monday.
  const name = formatDay(`2024-01-0${WEEKDAYS.indexOf(key) + 1}`, {weekday})
  return name[0].toUpperCase() + name.slice(1)
}

/** Formats a day's opening periods for display. @param {string[]} periods */
export function formatHours(periods = []) {
  return periods.join(', ').replaceAll('-', '–') || t('config-closed')
}

/**
 * Parses typed hours such as `9-13, 14.30 – 18:00`, or returns null.
 * @param {string} text
 */
export function parseHours(text) {
  const periods = []
  for (const part of text.split(/[,;]/).filter(part => part.trim())) {
    const times = part.split(/[-–—]/).map(time => /^(\d\d?)(?:[:.]?(\d\d))?$/.exec(time.trim()))
    const [from, to] = times.map(time => time && `${time[1].padStart(2, '0')}:${time[2] ?? '00'}`)
    if (times.length !== 2 || !from || !to) return null
    if ([from, to].some(time => time > '24:00' || time.slice(3) > '59')) return null
    periods.push(`${from}-${to}`)
  }
  return periods.sort()
}

/**
 * Summarises weekly hours, joining consecutive days that have the same hours.
 * @param {Record<string, string[]>} weekly
 */
export function summariseWeek(weekly) {
  /** @type {{first: string, last: string, hours: string}[]} */
  const runs = []
  for (const day of WEEKDAYS) {
    const hours = weekly[day]?.length ? formatHours(weekly[day]) : ''
    const run = runs.at(-1)
    if (run?.hours === hours) run.last = day
    else runs.push({first: day, last: day, hours})
  }
  return runs
    .filter(run => run.hours)
    .map(({first, last, hours}) => {
      const days = [...new Set([first, last])].map(day => weekdayName(day, 'short'))
      return `${days.join('–')} ${hours}`
    })
}
