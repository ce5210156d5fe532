//! A user's change of their own password.

use acd::command::Submission;
use acd::features::sign_in::CredentialCommand;
use acd::level;
use acd::rejection::Rejection;
use acd::text::Label;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use tonic::{Response, Status};

use super::{SignInService, password_policy, user_profile};
use crate::errors;

impl<RT: AsyncRuntime> SignInService<RT> {
    pub(super) async fn replace_password(
        &self,
        request: api::ChangePasswordRequest,
    ) -> Result<Response<api::SignedIn>, Status> {
        let api::ChangePasswordRequest { current, new_password } = request;
        let (attempt, password) = self.begin_attempt(current.unwrap_or_default()).await?;
        let incorrect = || errors::unauthenticated(error_text!("sign-in-incorrect"));
        let principal = attempt.name.clone().ok_or_else(incorrect)?;
        let (user, chosen) = {
            let view = self.recorder.node.state().view();
            let centre = view.centre();
            let (now, needs) = (centre.version(), level::SELF_SERVICE_CREDENTIALS);
            if now < needs {
                return Err(errors::failed_precondition(errors::rejection(
                    &Rejection::NeedsUpgrade { now, needs },
                )));
            }
            (
                user_profile(centre, &principal, centre.now(), false),
                centre.password_of(&principal).map(|it| it.chosen),
            )
        };
        if self.verify_password(&attempt, password).await? {
            password_policy::check(&new_password, &user).map_err(errors::invalid_argument)?;
            let password = Some(self.hash_new_password(new_password).await?);
            let command = CredentialCommand::ChangePassword {
                replaces: chosen.ok_or_else(incorrect)?,
                password,
            };
            let way = Label::new(&format!("password from {}", attempt.address)).ok();
            self.recorder
                .submit(&Submission { way, ..Submission::new(principal.clone(), command.into()) })
                .await?;
        } else {
            // A client that missed the response retries after the change.
            self.verify_password(&attempt, new_password)
                .await?
                .then_some(())
                .ok_or_else(incorrect)?;
        }
        self.sign_in(principal, attempt.address).await
    }
}
