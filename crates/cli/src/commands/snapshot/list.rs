//! `quorumcall snapshot list`.

use std::path::PathBuf;

use backup::{Archive, StoredBackup};
use clap::Args;
use i18n::tr;
use serde::Serialize;

use crate::failure::Failure;
use crate::options::Options;
use crate::output::{Printable, Table, left, print, right, time, whole};

/// Arguments of `quorumcall snapshot list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// Location of the backups: a directory, or `s3://BUCKET/PREFIX`.
    #[arg(value_name = "URL")]
    pub url: PathBuf,
}

#[derive(Serialize)]
struct BackupList {
    backups: Vec<StoredBackup>,
}

impl Printable for BackupList {
    fn table(&self) -> String {
        let mut table = Table::new([left("TIME"), right("BYTES"), whole("URL")]);
        for backup in &self.backups {
            table.row([time(backup.taken_ms), backup.bytes.to_string(), backup.url.clone()]);
        }
        table.text(tr!("s3-no-backups"))
    }
}

pub(super) fn run(options: &Options, args: &ListArgs) -> Result<String, Failure> {
    let of_node = Archive::open_node_dir(&args.url)?;
    let archive = of_node.map_or_else(|| Archive::open_location(&args.url), Ok)?;
    print(&BackupList { backups: archive.list(None)? }, options.output)
}
