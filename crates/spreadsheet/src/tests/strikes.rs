//! Struck-through text in each workbook format.

use rust_xlsxwriter::{Format, Workbook, XlsxError};

use super::rows;
use super::writers::{archive, record, xls, xlsx};

fn struck_rows(file: impl AsRef<[u8]>) -> Vec<u64> {
    rows(file).unwrap().iter().filter(|row| row.is_struck).map(|row| row.number).collect()
}

#[test]
fn xlsx_cell_row_and_rich_text_strikes_are_found() -> Result<(), XlsxError> {
    let (plain, bold) = (Format::new(), Format::new().set_bold());
    let struck = Format::new().set_font_strikethrough();
    let mut book = Workbook::new();
    let sheet = book.add_worksheet();
    sheet.write_with_format(0, 0, "kept", &bold)?.write_blank(0, 1, &struck)?;
    sheet.write(1, 0, "Anna")?.write_with_format(1, 1, 380_671_230_001_u64, &struck)?;
    sheet.set_row_format(2, &struck)?.write(2, 0, "Borys")?;
    sheet.write_rich_string(3, 0, &[(&plain, "Da"), (&struck, "ria")])?;
    sheet.write_rich_string(4, 0, &[(&plain, "ke"), (&bold, "pt")])?;
    assert_eq!(struck_rows(book.save_to_buffer()?), [2, 3, 4]);

    let inline = |strike: &str| {
        format!("<row><c t='inlineStr'><is><r><rPr>{strike}</rPr><t>a</t></r></is></c></row>")
    };
    let sheet = ["<strike/>", "<strike val='0'/>", "<strike val='true'/>", ""].map(inline).concat();
    assert_eq!(struck_rows(xlsx(&sheet, "")), [1, 3]);
    Ok(())
}

#[test]
fn xls_cell_row_and_rich_text_strikes_are_found() {
    // The fifth font has the index 5, and style 1 uses it.
    let fonts = [0, 0, 0, 0, 8].map(|flags| record(0x31, &[200, flags], &[])).concat();
    let styles = [0, 5].map(|font| record(0xE0, &[font, 0], &[])).concat();
    // "a" is plain. In "bc", a run with font 5 starts at the second letter.
    let strings = record(0xFC, &[0; 4], b"\x01\0\0a\x02\0\x08\x01\0bc\x01\0\x05\0");
    let shared = |row, style, index| record(0xFD, &[row, 0, style, index, 0], &[]);
    let sheet = [
        record(0x208, &[3, 0, 0, 0, 0, 0, 0x80, 1], &[]),
        shared(0, 0, 0),
        shared(1, 1, 0),
        shared(2, 0, 1),
        shared(3, 0, 0),
        record(0x203, &[4, 0, 1], &7_f64.to_le_bytes()),
        record(0xD6, &[5, 0, 0, 1], b"\0a\x01\0\0\0\x05\0"),
        shared(6, 0, 0),
    ];
    assert_eq!(
        struck_rows(xls(&[fonts, styles, strings].concat(), &sheet.concat())),
        [2, 3, 4, 5, 6]
    );
}

#[test]
fn ods_inherited_default_and_span_strikes_are_found() {
    let styles =
        "<s><style name='Gone'><text-properties text-line-through-style='solid'/></style></s>";
    let rows = [
        "<table-row><table-cell><p>kept</p></table-cell></table-row>",
        "<table-row><table-cell style-name='child'><p>a</p></table-cell></table-row>",
        "<table-row default-cell-style-name='Gone'><table-cell><p>a</p></table-cell></table-row>",
        "<table-row><table-cell><p>a<span style-name='child'>b</span></p></table-cell></table-row>",
        "<table-row><table-cell/><table-cell><p>a</p></table-cell></table-row>",
        "<table-row><table-cell/><table-cell style-name='kept'><p>a</p></table-cell></table-row>",
    ];
    let content = format!(
        "<document><style name='child' parent-style-name='Gone'/>\
         <style name='kept' parent-style-name='Gone'><text-properties text-line-through-style='none'/></style>\
         <table name='Main'><table-column/><table-column default-cell-style-name='child'/>{}</table></document>",
        rows.concat()
    );
    assert_eq!(
        struck_rows(archive(&[("content.xml", &content), ("styles.xml", styles)])),
        [2, 3, 4, 5]
    );
}
