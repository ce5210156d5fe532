//! Conversion of a CSV file of people into edits.

use axum::extract::Request;
use centre_file::people::{ImportError, PeopleImport, RowError, read_people};
use data_encoding::BASE64;
use hyper::Response;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::change::{ConfigEdit, Editor};
use super::compute;
use super::errors::{invalid, invalid_field};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::{InputError, Problem};
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Route};

/// A CSV file of people.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct PeopleFile {
    /// The file's bytes in base64. The encoding and the separator are detected.
    file: String,
}

/// The edits that would import a file of people.
#[derive(Serialize, JsonSchema)]
struct PeopleEdits {
    /// The edits to plan and apply. People whom the file does not change have none.
    edits: Vec<ConfigEdit>,
    /// The number of people in the file.
    people: usize,
    /// The headings that were not recognised.
    ignored_columns: Vec<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/v1/config/import", Access::Session, import)
            .calls("Reads/GetConfiguration")
            .with_docs(
                "readPeopleFile",
                "Convert a CSV file of people into edits",
                "Requires a user session with an unscoped role that can read the configuration. \
                 Changes nothing.",
            )
            .with_body::<PeopleFile>()
            .with_response::<PeopleEdits>(&[(200, "Every row is valid.")]),
    ]
}

async fn import(context: RequestContext, request: Request) -> Result<Response<Body>, Problem> {
    let (editor, PeopleFile { file }) = Editor::admit(context, request).await?;
    let running = editor.context.read_configuration().await?;
    let read = move || {
        let bytes = BASE64.decode(file.as_bytes());
        let bytes = bytes.map_err(|error| invalid_field("file", error.to_string()))?;
        let PeopleImport { edits, people, ignored_columns } =
            read_people(&bytes, &running, &editor.principal)?;
        let edits = edits.into_iter().map(ConfigEdit::from).collect();
        Ok(ok(&PeopleEdits { edits, people, ignored_columns }))
    };
    let language = editor.language;
    compute(move || language.scope(read)).await
}

impl From<ImportError> for Problem {
    fn from(error: ImportError) -> Self {
        let input_error =
            |RowError { row, message }| InputError { row, message, ..InputError::default() };
        match error {
            ImportError::Rows(errors) => invalid(errors.into_iter().map(input_error).collect()),
            ImportError::Edits(error) => error.into(),
        }
    }
}
