//! Bounds the memory that parsing a centre file takes.
//!
//! The TOML parser builds the whole document first, at about 50 bytes a token and 1 KiB a table, so
//! a limit on the file's length alone would allow tens of gigabytes. The lexer allocates nothing.

use acd::limits::AGENTS_MAX;
use toml_parser::Source;
use toml_parser::lexer::TokenKind;

use crate::CentreFileError;

/// The maximum number of TOML tokens in a centre file, including white space. A typical agent
/// takes 70.
const TOKENS_MAX: usize = 128 * AGENTS_MAX;
/// The maximum total of table headers, inline tables and dotted key segments in a centre file. A
/// typical agent takes 3.
const TABLES_MAX: usize = 10 * AGENTS_MAX;
/// The maximum number of items in one TOML array. The longest valid array is the list of all
/// agents, if written as inline tables.
const LIST_ITEMS_MAX: usize = 2 * AGENTS_MAX;
/// The maximum nesting depth of TOML arrays and inline tables. The parser itself stops at this
/// depth.
const DEPTH_MAX: usize = 80;

/// Rejects a centre file that is larger than any valid configuration, to bound the memory that
/// parsing takes.
pub(super) fn check_size(text: &str) -> Result<(), CentreFileError> {
    let mut tables = 0;
    // The number of commas in each open list or inline table.
    let mut open: Vec<usize> = Vec::new();
    for (count, token) in Source::new(text).lex().enumerate() {
        match token.kind() {
            kind @ (TokenKind::LeftSquareBracket | TokenKind::LeftCurlyBracket) => {
                tables += usize::from(kind == TokenKind::LeftCurlyBracket || open.is_empty());
                open.push(0);
            }
            TokenKind::RightSquareBracket | TokenKind::RightCurlyBracket => {
                open.pop();
            }
            TokenKind::Comma => {
                if let Some(commas) = open.last_mut() {
                    *commas += 1;
                }
            }
            TokenKind::Dot => tables += 1,
            _ => {}
        }
        let is_long_list = open.last().is_some_and(|commas| *commas > LIST_ITEMS_MAX);
        if is_long_list || count > TOKENS_MAX || tables > TABLES_MAX {
            let before = &text.as_bytes()[..token.span().start()];
            let line = 1 + before.iter().filter(|byte| **byte == b'\n').count();
            return Err(CentreFileError::TooLarge { line });
        }
        // Unclosed brackets are a syntax error, which the parser reports better.
        open.truncate(DEPTH_MAX);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::CentreFile;

    #[test]
    fn an_oversized_file_is_rejected_before_it_is_parsed() {
        let list = format!("[[queue]]\nchannels = [{}]", "1,".repeat(LIST_ITEMS_MAX + 1));
        assert_eq!(CentreFile::parse(&list), Err(CentreFileError::TooLarge { line: 2 }));
        let tables = ".".repeat(TABLES_MAX + 1);
        assert_eq!(CentreFile::parse(&tables), Err(CentreFileError::TooLarge { line: 1 }));
        assert_eq!(check_size(&format!("# {list:?}\nname = {list:?}")), Ok(()));
    }
}
