//! A minimal lexer that finds the texts in Rust sources.

#[derive(Debug, PartialEq, Eq)]
pub enum Token {
    Word(String),
    Text(String),
    Sign(char),
}

/// Splits Rust source code into identifiers, punctuation and string literals. Doc comments count as
/// strings, because they are printed as command-line help.
pub fn tokenise(source: &str) -> Vec<Token> {
    let (mut tokens, mut docs) = (Vec::new(), Vec::new());
    let mut rest = source;
    while let Some(first) = rest.chars().next() {
        if let Some(comment) = rest.strip_prefix("//") {
            let (line, after) = comment.split_once('\n').unwrap_or((comment, ""));
            if let Some(doc) = line.strip_prefix('/') {
                docs.push(doc.trim());
            }
            let goes_on =
                after.trim_start().strip_prefix("///").is_some_and(|next| !next.starts_with('\n'));
            if !goes_on && !docs.is_empty() {
                tokens.push(Token::Text(docs.join(" ").trim().trim_end_matches('.').to_owned()));
                docs.clear();
            }
            rest = after;
        } else if first == '"' {
            let (text, after) = parse_string_literal(&rest[1..]);
            tokens.push(Token::Text(text));
            rest = after;
        } else if first == '\'' {
            // Either a character literal, which may be a quote, or a lifetime.
            let end =
                if rest.starts_with("'\\") { rest[3..].find('\'').map(|at| at + 4) } else { None };
            let plain =
                rest.char_indices().nth(2).filter(|(_, c)| *c == '\'').map(|(at, _)| at + 1);
            rest = &rest[end.or(plain).unwrap_or(1)..];
        } else if first.is_alphabetic() || first == '_' {
            let end = rest.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(rest.len());
            tokens.push(Token::Word(rest[..end].to_owned()));
            rest = &rest[end..];
        } else {
            if !first.is_whitespace() {
                tokens.push(Token::Sign(first));
            }
            rest = &rest[first.len_utf8()..];
        }
    }
    tokens
}

/// Parses a string literal after its opening quote, and returns it with the remaining input.
fn parse_string_literal(mut rest: &str) -> (String, &str) {
    let mut text = String::new();
    loop {
        let end = rest.find(['"', '\\']).expect("the literal is terminated");
        text.push_str(&rest[..end]);
        if rest[end..].starts_with('"') {
            return (text, &rest[end + 1..]);
        }
        let escaped =
            rest[end + 1..].chars().next().expect("a character follows \\ in the literal");
        rest = &rest[end + 1 + escaped.len_utf8()..];
        match escaped {
            '\n' => rest = rest.trim_start(),
            'n' => text.push('\n'),
            escaped => text.push(escaped),
        }
    }
}

#[test]
fn tokeniser_matches_rust_lexing() {
    let text = |text: &str| Token::Text(text.into());
    let source = "f('\"', \"a \\\"b\\\" \\\n    c\") // \"no\"\n/// Does it,\n/// and more.\n///\n/// Long.\nfn x<'a>() {}";
    let found = tokenise(source);
    assert!(
        found.contains(&text("a \"b\" c")) && found.contains(&text("Does it, and more")),
        "{found:?}"
    );
    assert!(!found.contains(&text("no")) && found.contains(&Token::Word("x".into())), "{found:?}");
}
