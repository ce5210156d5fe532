// Administration of opening hours and holidays.

import {now} from '../../../core/api.js'
import {h} from '../../../core/dom.js'
import {dayOf, formatDate} from '../../../core/format.js'
import {t} from '../../../core/i18n.js'
import {mountObjectLists} from '../config/object-list.js'
import {formatDay, summariseWeek} from '../config/values.js'
import {calendarForm} from './form.js'

/** @param {import('../config/model.js').Entry} entry */
function weekCell({weekly, covers_until}) {
  if (!weekly) return t('config-fixed-periods', {date: formatDate(covers_until)})
  const lines = summariseWeek(weekly).map(line => h('span', null, line))
  return lines.length ? h('span', {class: 'lines config-week'}, ...lines) : t('config-closed')
}

/** @param {import('../config/model.js').Entry} entry */
function holidayCell({holidays = []}) {
  const today = dayOf(now())
  const [next, ...later] = holidays.filter((/** @type {string} */ day) => day >= today)
  if (!next) return '–'
  const more = later.length > 0 && h('small', null, t('config-more-holidays', {count: later.length}))
  return h('span', {class: 'lines'}, h('span', null, formatDay(next)), more)
}

/** @type {import('../config/object-list.js').KindView['columns']} */
function columns(config) {
  const queuesOf = (/** @type {string} */ id) =>
    config.queues.filter(({entry}) => entry.calendar === id).map(({entry}) => entry.name)
  return [
    {id: 'weekly', label: t('config-weekly'), cell: weekCell},
    {id: 'holidays', label: t('config-next-holiday'), class: 'hide-sm', cell: holidayCell},
    {
      id: 'time_zone',
      label: t('config-field-time-zone'),
      class: 'hide-sm hide-md admin-secondary',
      cell: entry => entry.time_zone ?? '–',
    },
    {
      id: 'queues',
      label: t('config-field-queues'),
      class: 'hide-sm admin-secondary',
      cell: ({id}) => h('bdi', {class: 'admin-text'}, queuesOf(id).join(', ') || t('config-unused')),
    },
  ]
}

/** @param {import('../section.js').SectionContext} context */
export function mount(context) {
  return mountObjectLists(context, [{kind: 'calendar', icon: 'calendar', columns, buildForm: calendarForm}])
}
