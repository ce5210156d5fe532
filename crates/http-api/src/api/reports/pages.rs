//! Optional paging of report rows.
//!
//! Nodes return whole intervals. The gateway cuts them at `limit`, so a cursor names the start of an
//! interval and, after a dot, the last ID that was returned from it.

use acd::limits::REPORT_ROWS_MAX;
use proto::api::v1 as api;
use serde_json::json;

use crate::protocol::pagination::invalid_cursor;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};

/// The number of rows per page if a request has a cursor but no `limit`.
const ROWS_DEFAULT: usize = 10_000;

pub(super) const ROW_LIMIT: Parameter = Parameter {
    name: "limit",
    description: "Maximum number of rows per page. Each page is computed separately, so use large \
                  pages. By default, all rows.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPORT_ROWS_MAX }),
};

/// A requested page of a report's rows.
pub(super) struct RowPage {
    limit: usize,
    /// The page has the rows after this start of an interval and ID.
    after: (u64, String),
}

impl RowPage {
    /// Parses `limit` and `cursor`. Returns `None` if the request has neither.
    pub fn parse(query: &Query) -> Result<Option<Self>, Problem> {
        if query.text("limit").is_none() && query.cursor().is_none() {
            return Ok(None);
        }
        let limit = match query.number("limit")? {
            0 => ROWS_DEFAULT,
            limit @ ..=REPORT_ROWS_MAX => limit,
            _ => {
                let why = format!("the page size must be at most {REPORT_ROWS_MAX} rows");
                return Err(Problem::bad_request(why));
            }
        };
        let parse = |cursor: &str| {
            let (from_ms, id) = cursor.split_once('.').ok_or_else(|| invalid_cursor(cursor))?;
            Ok::<_, Problem>((from_ms.parse().map_err(|_| invalid_cursor(cursor))?, id.to_owned()))
        };
        let after = query.cursor().map(parse).transpose()?.unwrap_or_default();
        Ok(Some(Self { limit, after }))
    }

    /// Restricts a request to this page.
    pub fn restrict(&self, request: &mut api::GetReportRequest) {
        (request.page_size, request.page_from_ms) = (self.limit as u32, Some(self.after.0));
    }

    /// Cuts the rows of a node's response to this page, and returns the next page's cursor. `key`
    /// returns a row's interval and ID.
    pub fn cut<T>(
        &self,
        rows: &mut Vec<T>,
        next_from_ms: Option<u64>,
        key: impl Fn(&T) -> (u64, &str),
    ) -> Option<String> {
        rows.retain(|row| key(row) > (self.after.0, self.after.1.as_str()));
        if rows.len() <= self.limit {
            return next_from_ms.map(|from_ms| format!("{from_ms}."));
        }
        rows.truncate(self.limit);
        rows.last().map(key).map(|(from_ms, id)| format!("{from_ms}.{id}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROWS: [(u64, &str); 5] = [(10, "a"), (10, "b.c"), (10, "d"), (30, "a"), (30, "d")];

    fn parse(query: &str) -> Result<Option<RowPage>, Problem> {
        RowPage::parse(&Query::parse(Some(query), &["limit", "cursor"].map(Parameter::internal))?)
    }

    #[test]
    fn pages_list_each_row_once() {
        // A node of an earlier release ignores the page.
        for (limit, is_paged) in [(1, true), (2, true), (3, true), (9, true), (2, false)] {
            let (mut listed, mut cursor) = (Vec::new(), Some(String::new()));
            while let Some(after) = cursor {
                let page = parse(&format!("limit={limit}&cursor={after}")).unwrap().unwrap();
                let mut request = api::GetReportRequest::default();
                page.restrict(&mut request);
                let from = request.page_from_ms.unwrap().max(10);
                let mut rows = ROWS.to_vec();
                rows.retain(|(at, _)| !is_paged || *at == from);
                let next = (is_paged && from < 30).then_some(from + 10);
                cursor = page.cut(&mut rows, next, |row| *row);
                assert!(rows.len() <= limit);
                listed.extend(rows);
            }
            assert_eq!(listed, ROWS, "{limit} per page");
        }
    }

    #[test]
    fn invalid_page_is_rejected() {
        assert!(parse("").unwrap().is_none());
        for invalid in ["limit=100001", "limit=x", "cursor=10", "cursor=x.a"] {
            assert!(parse(invalid).is_err(), "{invalid}");
        }
    }
}
