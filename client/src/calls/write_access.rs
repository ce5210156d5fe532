//! Write access (elevation), which a console requests before making changes.

use acd::codec::reply_to_stored;
use acd::command::OperationsCommand;
use acd::ids::Seq;
use acd::time::Millis;
use proto::stored::v1 as stored;
use stored::reply::Reply;
use tonic::Code;

use crate::connection::Client;
use crate::connection::error::ClientError;

impl Client {
    /// Requests write access for this principal, for between 1 minute and 8 hours. Pass the
    /// elevation's id to `with_elevation` to get a client that uses it.
    pub async fn elevate(
        &self,
        duration: Millis,
        reason: &str,
    ) -> Result<stored::Elevation, ClientError> {
        let elevate = OperationsCommand::Elevate { duration }.into();
        let committed = self.administer(&elevate, Some(reason)).await?;
        match reply_to_stored(&committed.reply).reply {
            Some(Reply::Elevated(elevation)) => Ok(elevation),
            _ => {
                let message =
                    "the command was applied, but the reply contains no write access grant"
                        .to_owned();
                Err(ClientError::Failed { code: Code::Internal, message })
            }
        }
    }

    /// Drops write access early. An elevation that has already ended is rejected as `unknown`.
    pub async fn drop_elevation(&self, elevation_id: u64) -> Result<(), ClientError> {
        let step_down = OperationsCommand::StepDown { elevation: Seq(elevation_id) }.into();
        self.administer(&step_down, None).await.map(drop)
    }
}
