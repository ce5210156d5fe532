//! Recognises a table's layout by its header, and converts its rows into entries.

use centre_file::text_table::{COLUMNS_MAX, NumberedRow, Table, normalise_heading};
use i18n::{fold, tr};

use super::times::{DateOrder, parse_moment};

/// The number of rows in which the header is looked for.
const HEADER_ROWS_MAX: usize = 20;

/// The accepted headings of each column, separated by commas, in order of preference.
const AGENT: &str = "agent,agent id,agent name,username,user,login,name,full name,employee,employee name,employee id,operator,оператор,агент,співробітник,працівник,сотрудник,логін,логин,піб,фио,ім'я,имя";
const FROM: &str = "from,start,shift start,start time,time from,begin,з,від,початок,початок зміни,час початку,с,от,начало,начало смены,время начала";
const TO: &str = "to,end,shift end,end time,time to,until,finish,до,по,кінець,кінець зміни,закінчення,час закінчення,конец,конец смены,окончание,окончание смены,время окончания";
const HOURS: &str = "shift,hours,time,зміна,години,час,смена,часы,время";
const DATE: &str = "date,shift date,work date,start date,дата,дата початку,дата начала,day,день";
const END_DATE: &str = "end date,дата закінчення,дата окончания";
const ACTIVITY: &str = "activity,type,code,активність,активность,тип";
const ZONE: &str = "zone,time zone,timezone,часовий пояс,часовой пояс";

/// The cells that describe one shift, break or absence. A missing cell is empty.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Entry<'a> {
    /// The worksheet's name, if the entry is from a workbook.
    pub sheet: Option<&'a str>,
    pub row: u64,
    pub agent: &'a str,
    pub date: &'a str,
    pub end_date: &'a str,
    pub from: &'a str,
    pub to: &'a str,
    pub activity: &'a str,
    pub zone: &'a str,
}

impl Entry<'_> {
    /// Prefixes a message about the entry's row with the name of its worksheet.
    pub(super) fn locate(&self, message: String) -> String {
        match self.sheet {
            Some(sheet) => format!("{sheet}, {message}"),
            None => message,
        }
    }

    /// Formats an error in the entry's row.
    pub(super) fn error(&self, why: &str) -> String {
        self.locate(tr!("schedule-row-error", row = self.row, why))
    }
}

/// The columns that hold the times.
enum TimeColumns {
    /// A start and an end column.
    Separate { from: usize, to: usize },
    /// One column with ranges such as `9:00-17:00`.
    Ranges(usize),
    /// One column of ranges per day, with the date as its heading.
    Grid(Vec<usize>),
}

/// The positions of a table's header and columns.
pub(super) struct Layout {
    header: usize,
    agent: usize,
    times: TimeColumns,
    date: Option<usize>,
    end_date: Option<usize>,
    activity: Option<usize>,
    zone: Option<usize>,
}

impl Layout {
    /// Returns the layout of `table`, or `None` if it has no schedule header.
    pub(super) fn detect(table: &Table) -> Option<Self> {
        let rows = || table.rows.iter().take(HEADER_ROWS_MAX).enumerate();
        // A title row with a name and a date can resemble the header of a grid.
        let layouts = rows().filter_map(|(at, (_, cells))| Self::from_header(at, cells));
        layouts.min_by_key(|layout| match &layout.times {
            TimeColumns::Grid(days) => usize::MAX - days.len(),
            _ => 0,
        })
    }

    fn from_header(header: usize, cells: &[String]) -> Option<Self> {
        let headings: Vec<_> = cells.iter().map(|cell| normalise_heading(cell)).collect();
        let find = |names: &str| {
            names.split(',').find_map(|name| headings.iter().position(|it| *it == fold(name)))
        };
        let is_date = |at: &usize| {
            [DateOrder::DayFirst, DateOrder::MonthFirst]
                .into_iter()
                .any(|order| parse_moment(&cells[*at], order).is_some_and(|it| it.date.is_some()))
        };
        let days: Vec<_> = (0..cells.len()).filter(is_date).collect();
        let times = match (find(FROM).zip(find(TO)), find(HOURS)) {
            (Some((from, to)), _) => TimeColumns::Separate { from, to },
            _ if !days.is_empty() => TimeColumns::Grid(days),
            (None, hours) => TimeColumns::Ranges(hours?),
        };
        Some(Self {
            header,
            agent: find(AGENT)?,
            times,
            date: find(DATE),
            end_date: find(END_DATE),
            activity: find(ACTIVITY),
            zone: find(ZONE),
        })
    }

    /// Returns whether a grid may continue beyond the columns that were read.
    pub(super) fn is_truncated(&self) -> bool {
        matches!(&self.times, TimeColumns::Grid(days) if days.last() == Some(&(COLUMNS_MAX - 1)))
    }

    /// Iterates over the entries of `table`.
    pub(super) fn entries<'a>(&self, table: &'a Table) -> impl Iterator<Item = Entry<'a>> {
        let header = &table.rows[self.header].1;
        // Exports repeat the header on each page.
        let body = table.rows[self.header + 1..].iter().filter(move |(_, cells)| cells != header);
        body.flat_map(move |row| self.row_entries(table.sheet.as_deref(), header, row))
    }

    fn row_entries<'a>(
        &self,
        sheet: Option<&'a str>,
        header: &'a [String],
        (row, cells): &'a NumberedRow,
    ) -> Vec<Entry<'a>> {
        let cell = |at: Option<usize>| at.and_then(|at| cells.get(at)).map_or("", String::as_str);
        let entry = Entry {
            sheet,
            row: *row,
            agent: cell(Some(self.agent)),
            date: cell(self.date),
            end_date: cell(self.end_date),
            activity: cell(self.activity),
            zone: cell(self.zone),
            ..Entry::default()
        };
        let ranges = |at: usize, date: &'a str| {
            cell(Some(at)).split([',', ';', '\n']).map(move |range| {
                let (from, to) = range.split_once(['-', '–', '—']).unwrap_or((range, ""));
                Entry { date, from: from.trim(), to: to.trim(), ..entry }
            })
        };
        let ranges = |at: usize, date: &'a str| {
            // An empty cell is a day off, but a trailing separator is not.
            let all = ranges(at, date).enumerate();
            all.filter(|(number, it)| *number == 0 || !it.from.is_empty()).map(|(_, it)| it)
        };
        match &self.times {
            TimeColumns::Separate { from, to } => {
                vec![Entry { from: cell(Some(*from)), to: cell(Some(*to)), ..entry }]
            }
            TimeColumns::Ranges(at) => ranges(*at, entry.date).collect(),
            TimeColumns::Grid(days) => {
                days.iter().flat_map(|at| ranges(*at, &header[*at])).collect()
            }
        }
    }
}
