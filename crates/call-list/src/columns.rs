//! Names the columns besides the number, which become attributes of each call.

use acd::features::campaigns::limits::COLUMNS_MAX;
use acd::features::campaigns::{CONSENT_ATTRIBUTE, RESERVED_COLUMNS};
use acd::limits::ATTRIBUTE_NAME_BYTES_MAX;
use spreadsheet::text_table::normalise_heading;

use crate::FileError;
use crate::layout::{Layout, is_one_of};
use crate::results::{CAUSE_COLUMNS, RESULT_COLUMNS};

const TIME_ZONE: &str = "time_zone";
/// The columns with a meaning, and their headings without spaces.
const SYNONYMS: [(&str, &str); 4] = [
    (
        "name",
        "name fullname customername clientname contactname ім'я імя піб ім'яклієнта клієнт имя фио имяклиента клиент",
    ),
    (TIME_ZONE, "timezone tz часовийпояс часовазона часовойпояс временнаязона"),
    (CONSENT_ATTRIBUTE, "consent optin згода согласие"),
    ("customer", "customer customerid clientid idклієнта кодклієнта idклиента кодклиента"),
];
/// The room that a truncated name leaves for a suffix such as `_12`.
const SUFFIX_BYTES: usize = 3;

/// The columns of a call list besides the number.
#[derive(Default)]
pub(crate) struct Columns {
    pub time_zone: Option<usize>,
    /// The distinct attribute names.
    pub names: Vec<String>,
    /// The position in the file of each of `names`.
    pub positions: Vec<usize>,
}

impl Columns {
    pub fn new(layout: &Layout) -> Result<Self, FileError> {
        let mut columns = Self::default();
        let headings = layout.headings.iter().enumerate();
        for (at, heading) in headings.filter(|(at, text)| *at != layout.number && !text.is_empty())
        {
            let mut name = attribute_name(heading);
            if name == TIME_ZONE && columns.time_zone.is_none() {
                columns.time_zone = Some(at);
                continue;
            }
            if RESERVED_COLUMNS
                .iter()
                .chain(&RESULT_COLUMNS)
                .chain(&CAUSE_COLUMNS)
                .any(|it| name.eq_ignore_ascii_case(it))
            {
                name.insert_str(0, "list_");
            }
            let mut choices =
                [name.clone()].into_iter().chain((2..).map(|n| format!("{name}_{n}")));
            columns.names.extend(choices.find(|name| !columns.names.contains(name)));
            columns.positions.push(at);
        }
        if columns.names.len() > COLUMNS_MAX { Err(FileError::TooManyColumns) } else { Ok(columns) }
    }
}

fn attribute_name(heading: &str) -> String {
    let key = normalise_heading(heading).replace(' ', "");
    // An unrecognised zone column would cause calls outside the customers' hours.
    if ["timezone", "часовийпояс", "часовойпояс"].iter().any(|term| key.contains(term))
    {
        return TIME_ZONE.into();
    }
    let known = SYNONYMS.iter().find(|(_, headings)| is_one_of(headings, &key));
    let mut name = known.map_or(heading, |(name, _)| name).replace(char::is_control, " ");
    while name.len() > ATTRIBUTE_NAME_BYTES_MAX - SUFFIX_BYTES {
        name.pop();
    }
    name
}
