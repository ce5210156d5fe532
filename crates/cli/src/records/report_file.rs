//! The file or stream to which `--file` writes a report.

use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use i18n::tr;
use proto::files::{self, Output};

use crate::failure::{ErrorCode, Failure};
use crate::output::{
    CsvStyle, CsvWriter, ParquetWriter, RowWriter, Sheet, SheetFormat, SyncingWriter,
    XLSX_ROWS_MAX, XlsxWriter,
};

/// Passes all rows of a report to a writer, in order.
pub(crate) type RowSource<'a> = dyn FnMut(&mut dyn RowWriter) -> io::Result<()> + 'a;

/// An open target of `--file`. A regular file appears or changes only when it is complete.
pub(crate) struct ReportFile<'a> {
    path: &'a Path,
    format: SheetFormat,
    style: CsvStyle,
    allows_incomplete: bool,
    /// `None` for CSV on standard output.
    output: Option<Output>,
}

impl<'a> ReportFile<'a> {
    pub(super) fn create(
        path: &'a Path,
        style: CsvStyle,
        allows_incomplete: bool,
    ) -> Result<Self, Failure> {
        let format = SheetFormat::of(path).unwrap_or(SheetFormat::Csv);
        let is_printed = format == SheetFormat::Csv && files::is_stdout(path);
        // The file contains customer numbers, so others get no access. Group access is left to the
        // umask, such as that of the reporting service.
        let output = (!is_printed).then(|| Output::create_shared(path)).transpose();
        Ok(Self {
            path,
            format,
            style,
            allows_incomplete,
            output: output.map_err(|error| write_failed(path, &error))?,
        })
    }

    pub(crate) fn format(&self) -> SheetFormat {
        self.format
    }

    /// Returns whether the rows go to standard output.
    pub(crate) fn is_stdout(&self) -> bool {
        files::is_stdout(self.path)
    }

    /// Returns the directory for temporary data: the file's own if possible, because `TMPDIR` is
    /// often held in memory.
    pub(crate) fn temporary_dir(&self) -> PathBuf {
        let own = std::path::absolute(self.path).ok().filter(|_| !files::is_stream(self.path));
        let own = own.as_deref().and_then(Path::parent);
        let writable = own.filter(|dir| tempfile::tempfile_in(dir).is_ok());
        writable.map_or_else(std::env::temp_dir, Path::to_owned)
    }

    /// Fails if the format has no room for `rows` rows.
    pub(crate) fn check_capacity(&self, rows: u64) -> Result<(), Failure> {
        if self.format == SheetFormat::Xlsx && rows > XLSX_ROWS_MAX {
            return Err(write_failed(self.path, &io::Error::other(tr!("export-xlsx-full"))));
        }
        Ok(())
    }

    /// Writes the `row_count` rows of `source` with the columns and metadata of `sheet`, and
    /// publishes the file. Returns the summary to print. Writes nothing if the sheet is incomplete,
    /// unless the user has allowed that.
    pub(crate) fn write(
        mut self,
        sheet: &Sheet,
        row_count: u64,
        stdout: &mut dyn Write,
        source: &mut RowSource<'_>,
    ) -> Result<String, Failure> {
        if sheet.incomplete && !self.allows_incomplete {
            return Err(Failure::new(
                ErrorCode::ExportIncomplete,
                tr!("export-not-written"),
                tr!("export-gap-records"),
                tr!("export-incomplete-remedy"),
            ));
        }
        self.check_capacity(row_count)?;
        let (path, is_stdout, temporary_dir) = (self.path, self.is_stdout(), self.temporary_dir());
        let failed = |error: io::Error| write_failed(path, &error);
        let output = self.output.as_mut().map(SyncingWriter::new);
        let mut output = output.transpose().map_err(failed)?;
        let writer = match (&mut output, self.format) {
            (None, _) => CsvWriter::new(stdout, sheet, self.style).map(boxed),
            (Some(out), SheetFormat::Csv) => CsvWriter::new(out, sheet, self.style).map(boxed),
            (Some(out), SheetFormat::Parquet) => ParquetWriter::new(out, sheet).map(boxed),
            (Some(out), SheetFormat::Xlsx) => {
                XlsxWriter::new(out, sheet, row_count, &temporary_dir).map(boxed)
            }
        };
        let written = writer.and_then(|mut writer| {
            source(&mut *writer)?;
            writer.finish()
        });
        let is_pipe_closed = written.as_ref().is_err_and(|it| it.kind() == ErrorKind::BrokenPipe);
        // A reader such as `head` may stop early.
        if !(is_stdout && is_pipe_closed) {
            written.map_err(failed)?;
        }
        self.output.map_or(Ok(()), Output::commit).map_err(failed)?;
        Ok(match is_stdout {
            true => String::new(),
            false => tr!("report-rows-written", rows = row_count, file = path.display()) + "\n",
        })
    }
}

fn boxed<'a>(writer: impl RowWriter + 'a) -> Box<dyn RowWriter + 'a> {
    Box::new(writer)
}

fn write_failed(path: &Path, error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::Output,
        tr!("report-write-failed", file = path.display()),
        error.to_string(),
        tr!("report-write-failed-remedy"),
    )
}
