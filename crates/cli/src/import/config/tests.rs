use super::include::matches_glob;
use super::reader::IGNORED_LINES_MAX;
use super::*;
use crate::import::tests::create_config_dir;

/// Parses the first file and returns each section with its settings.
fn read(files: &[(&str, &str)]) -> Result<Vec<String>, String> {
    let directory = create_config_dir(files);
    let config = Config::read(directory.path(), files[0].0).map_err(|error| error.to_string())?;
    let shown = |section: &Section| {
        let settings =
            section.settings().map(|setting| format!(" {}={}", setting.name, setting.value));
        format!("[{}]{}", section.name, settings.collect::<String>())
    };
    Ok(config.expect("a file").sections().map(shown).collect())
}

fn read_one(text: &str) -> Vec<String> {
    read(&[("a.conf", text)]).unwrap_or_else(|error| panic!("{error}: {text}"))
}

fn ignored_lines(text: &str) -> Vec<String> {
    let directory = create_config_dir(&[("a.conf", text)]);
    Config::read(directory.path(), "a.conf")
        .expect("a configuration")
        .expect("a file")
        .ignored_lines
}

#[test]
fn section_inherits_template_settings_defined_so_far() {
    let text = "[t](!)\na=1\n[s](t)\nb = 2\n[t](+TEMPLATES=include)\nc=3\n[u](t,s)\r\na => 4\n";
    assert_eq!(read_one(text), ["[s] a=1 b=2", "[u] a=1 c=3 a=1 b=2 a=4"]);
}

#[test]
fn section_is_continued_by_name_and_filter() {
    let text =
        "[1]\ntype=endpoint\n[1]\ntype=aor\n[t](!)\nz=0\n[1](t,+type=^aor$)\nx=1\n[1](+)\ny=2\n";
    assert_eq!(read_one(text), ["[1] type=endpoint y=2", "[1] type=aor z=0 x=1"]);
    // Parentheses after a space are not options.
    assert_eq!(read_one("[a]\nx=1\n[b] (a)\ny=1\n"), ["[a] x=1", "[b] y=1"]);
}

#[test]
fn settings_parse_into_names_and_values() {
    let text = "[s]\nA = b = c \n x+=1\nx += 2\nx += 3\n\\[y=1\n\\=z=1\ne=\nempty\n=1\n";
    assert_eq!(read_one(text), ["[s] A=b = c x=1 2 3 [y=1 =z=1 e="]);
    assert_eq!(ignored_lines(text).len(), 2);
    assert_eq!(read_one("\u{feff}[я]\nї=є"), ["[я] ї=є"]);
}

#[test]
fn comments_are_stripped() {
    for (text, left) in [
        ("a=1 ; b", "a=1"),
        (r"a=1 \; b", "a=1 ; b"),
        ("a=1;-- b --;2", "a=12"),
        ("a=1;-- b\nc=1 ; d\n;-- e --; f=1\n --;g=2", "a=1 g=2"),
        (";------;\na=1", "a=1"),
        (";--- a\na=1", "a=1"),
    ] {
        assert_eq!(read_one(&format!("[s]\n{text}\n")), [format!("[s] {left}")], "{text}");
    }
}

#[test]
fn included_files_continue_current_section() {
    let main =
        "[a]\nx=1\n#include \"d/*.conf\"\ny=1\n#include <last.conf>\n#tryinclude none.conf\n";
    let files = [
        ("a.conf", main),
        ("d/1.conf", "z=1\n[b]\nz=2"),
        ("d/2.conf", "z=3"),
        ("d/.3.conf", "z=4"),
        ("d/4.txt", "z=5"),
        ("last.conf", "#include /etc/asterisk/very-last.conf"),
        ("very-last.conf", "w=1"),
    ];
    assert_eq!(read(&files), Ok(vec!["[a] x=1 z=1 y=1".into(), "[b] z=2 z=3 w=1".into()]));
}

#[test]
fn ignored_lines_are_reported() {
    let text = "#exec touch here\n#include ../b.conf\n#include /b.conf\n#tryinclude /dev/*\n#if\n[s]\n#include\n";
    let long = "x".repeat(9_000);
    let notes = ignored_lines(&format!("{text}{long}=1\n"));
    let expected = [
        "a.conf line 1: `touch here` was not executed, so its output is missing",
        "a.conf line 2: ../b.conf is outside the configuration directory and was not read",
        "a.conf line 3: /b.conf is outside the configuration directory and was not read",
        "a.conf line 4: /dev/* is outside the configuration directory and was not read",
        "a.conf line 5: unknown directive #if",
        "a.conf line 7: include directive without a file name",
        "a.conf line 8: line exceeds Asterisk's length limit",
    ];
    assert_eq!(notes, expected);
    assert_eq!(
        ignored_lines(&format!("[s]\n{}", "junk\n".repeat(1_000))).len(),
        IGNORED_LINES_MAX + 1
    );
}

#[test]
fn invalid_config_is_rejected_with_line_number() {
    for (text, line, part) in [
        ("a=1", 1, "outside any [section]"),
        ("[a]\n[b", 2, "]"),
        ("[a](!", 1, ")"),
        ("\n[a](b)", 2, "[b] to inherit from"),
        ("[a](!)\n[a](+)", 2, "[a] to append to"),
        ("[a]\n[a](+x=y)", 2, "[a] to append to"),
        ("[a]\n[a](+x=.*)", 2, "invalid filter"),
        ("#include b.conf", 1, "file b.conf not found"),
        ("#include *.txt", 1, "file *.txt not found"),
        ("#include a.conf", 1, "includes are nested"),
    ] {
        let error = read(&[("a.conf", text)]).expect_err(text);
        assert!(error.starts_with(&format!("a.conf line {line}: ")), "{text:?}: {error}");
        assert!(error.contains(part), "{text:?}: {error}");
    }
}

#[test]
fn exponential_expansion_is_bounded() {
    let doubled = (1..40).map(|n| format!("[{n}]({0},{0})\n", n - 1)).collect::<String>();
    let error =
        read(&[("a.conf", &format!("[0]\na=1\n{doubled}"))]).expect_err("the limit is exceeded");
    assert!(error.contains("too many settings (limit: 2000000)"), "{error}");
    let error = read(&[("a.conf", "#include *"), ("b.conf", "#include *")]).expect_err("a circle");
    assert!(error.contains("more than"), "{error}");
}

#[test]
fn glob_patterns_match_names() {
    for (pattern, name, matches) in [
        ("*", "", true),
        ("a*b*c", "a-b-b-c", true),
        ("a*b*c", "a-b-c-", false),
        ("?*.conf", "я.conf", true),
        ("?*.conf", ".conf", false),
        ("*a", "aaab", false),
    ] {
        assert_eq!(matches_glob(pattern, name), matches, "{pattern} {name}");
    }
}
