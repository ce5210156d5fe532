//! Recognises the columns of a file of people by their headings.

use i18n::{fold, tr};

use crate::text_table::{Table, normalise_heading};

/// The number of rows in which the header is looked for.
const HEADER_ROWS_MAX: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Column {
    Login,
    Name,
    FirstName,
    LastName,
    Site,
    Queues,
    Skills,
    Teams,
    Phone,
    Roles,
}

/// The accepted headings of each column, separated by commas, in order of preference.
const HEADINGS: [(Column, &str); 10] = [
    (Column::Login, "login,username,user name,user,user id,agent id,логін,логин,id"),
    (Column::Name, "name,full name,display name,agent name,agent,піб,фио,оператор"),
    (Column::FirstName, "first name,firstname,given name,ім'я,ім я,імʼя,имя"),
    (Column::LastName, "last name,lastname,surname,family name,прізвище,фамилия"),
    (Column::Site, "site,home site,location,city,майданчик,площадка,місто,город"),
    (Column::Queues, "queues,queue,черги,черга,очереди,очередь"),
    (Column::Skills, "skills,skill,навички,навичка,навыки,навык"),
    (Column::Teams, "teams,team,команди,команда,команды"),
    (
        Column::Phone,
        "extension,ext,phone extension,phone,внутрішній номер,внутренний номер,телефон",
    ),
    (Column::Roles, "roles,role,ролі,роль,роли"),
];

impl Column {
    /// Returns the column that fills a field of an agent's or a principal's entry.
    pub(super) fn of_field(field: &str) -> Option<Self> {
        Some(match field.split('.').next()? {
            "id" => Self::Login,
            "name" => Self::Name,
            "home_site" => Self::Site,
            "queues" => Self::Queues,
            "skills" => Self::Skills,
            "teams" => Self::Teams,
            "phone" => Self::Phone,
            "roles" => Self::Roles,
            _ => return None,
        })
    }
}

/// A table's header row, and the positions of its known columns.
pub(super) struct Header {
    pub row: u64,
    pub headings: Vec<String>,
    positions: Vec<(Column, usize)>,
}

impl Header {
    /// Returns the first row that has a login heading and another known heading.
    pub(super) fn find(table: &Table) -> Option<Self> {
        table.rows.iter().take(HEADER_ROWS_MAX).find_map(|(row, headings)| {
            let folded: Vec<_> = headings.iter().map(|it| normalise_heading(it)).collect();
            let positions = HEADINGS.into_iter().filter_map(|(column, names)| {
                let position = |name: &str| folded.iter().position(|it| *it == fold(name));
                Some((column, names.split(',').find_map(position)?))
            });
            let header =
                Self { row: *row, headings: headings.clone(), positions: positions.collect() };
            (header.position(Column::Login).is_some() && header.positions.len() > 1)
                .then_some(header)
        })
    }

    fn position(&self, column: Column) -> Option<usize> {
        self.positions.iter().find(|(known, _)| *known == column).map(|(_, at)| *at)
    }

    /// Returns a row's cell in `column`, or an empty text if there is none.
    pub(super) fn cell<'a>(&self, cells: &'a [String], column: Column) -> &'a str {
        let cell = self.position(column).and_then(|at| cells.get(at)).map_or("", String::as_str);
        // Exports protect numbers from spreadsheets as `="0201"`.
        cell.strip_prefix("=\"").and_then(|it| it.strip_suffix('"')).unwrap_or(cell)
    }

    /// Returns the heading of a known column that occurs twice.
    pub(super) fn duplicate(&self) -> Option<&str> {
        self.positions.iter().find_map(|(_, at)| {
            let heading = normalise_heading(&self.headings[*at]);
            let mut later = self.headings[at + 1..].iter().map(String::as_str);
            later.find(|it| normalise_heading(it) == heading)
        })
    }

    /// Returns the headings of the columns that are not read.
    pub(super) fn ignored(&self) -> Vec<String> {
        let is_read = |at: usize| self.positions.iter().any(|(_, known)| *known == at);
        let others =
            self.headings.iter().enumerate().filter(|(at, it)| !is_read(*at) && !it.is_empty());
        others.map(|(_, heading)| heading.clone()).collect()
    }

    /// Prefixes `message` with the heading of `column`, or with its usual heading if it is missing.
    pub(super) fn locate(&self, column: Option<Column>, message: &str) -> String {
        let Some(column) = column else { return message.to_owned() };
        let usual = HEADINGS.iter().find(|(known, _)| *known == column);
        let usual = usual.and_then(|(_, names)| names.split(',').next()).unwrap_or_default();
        let heading = self.position(column).map_or(usual, |at| self.headings[at].as_str());
        tr!("people-column-error", heading, message)
    }
}
