//! Serves this node's encrypted backups to the members that mirror them.

use backup::Archive;
use openraft_rt::AsyncRuntime;
use proto::peer::v1::BackupFile;
use tonic::Status;

use super::{PeerService, error_status};

impl<RT: AsyncRuntime> PeerService<RT> {
    async fn with_backups<T: Send + 'static>(
        &self,
        read: impl FnOnce(Archive) -> Result<T, backup::Error> + Send + 'static,
    ) -> Result<T, Status> {
        let dir = self.backups_dir.clone();
        let result = RT::spawn_blocking(move || read(Archive::directory(&dir))).await;
        result.map_err(error_status)?.map_err(error_status)
    }

    pub(super) async fn backup_files(&self) -> Result<Vec<BackupFile>, Status> {
        let files = self.with_backups(|archive| archive.files()).await?.into_iter();
        Ok(files
            .map(|it| BackupFile { name: it.name, bytes: it.bytes, modified_ms: it.modified_ms })
            .collect())
    }

    /// Reads a part of a file. The archive rejects names outside its directory.
    pub(super) async fn read_backup_file(
        &self,
        name: String,
        offset: u64,
    ) -> Result<Vec<u8>, Status> {
        self.with_backups(move |archive| archive.read_file(&name, offset)).await
    }
}
