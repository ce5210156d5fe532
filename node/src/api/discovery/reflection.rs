//! gRPC reflection, for tools without the .proto files.

use bytes::Bytes;
use futures::stream::{self, BoxStream};
use proto::grpc::reflection::v1::server_reflection_request::MessageRequest as Question;
use proto::grpc::reflection::v1::server_reflection_response::MessageResponse as Answer;
use proto::grpc::reflection::v1::server_reflection_server::ServerReflection;
use proto::grpc::reflection::v1::{
    ErrorResponse, ExtensionNumberResponse, FileDescriptorResponse, ListServiceResponse,
    ServerReflectionRequest, ServerReflectionResponse, ServiceResponse,
};
use tonic::{Code, Request, Response, Status, Streaming};

use super::descriptor::api_descriptor;

pub(crate) struct ReflectionService;

#[service_macro::grpc_service]
impl ServerReflection for ReflectionService {
    type ServerReflectionInfoStream = BoxStream<'static, Result<ServerReflectionResponse, Status>>;

    async fn server_reflection_info(
        &self,
        request: Request<Streaming<ServerReflectionRequest>>,
    ) -> Result<Response<Self::ServerReflectionInfoStream>, Status> {
        // Read the next request only when there is room for its response.
        let answers = stream::unfold(request.into_inner(), |mut requests| async move {
            let question = requests.message().await.transpose()?;
            Some((question.map(respond), requests))
        });
        Ok(Response::new(Box::pin(answers)))
    }
}

fn respond(request: ServerReflectionRequest) -> ServerReflectionResponse {
    let file = |file: Option<&Bytes>, name: &str| match file {
        Some(file) => {
            let file_descriptor_proto = vec![file.clone()];
            Answer::FileDescriptorResponse(FileDescriptorResponse { file_descriptor_proto })
        }
        None => error(Code::NotFound, format!("{name} is not available on this node")),
    };
    let message = match &request.message_request {
        Some(Question::FileByFilename(name)) => file(api_descriptor().file(name), name),
        Some(Question::FileContainingSymbol(name)) => file(api_descriptor().file_of(name), name),
        Some(Question::FileContainingExtension(_)) => {
            error(Code::NotFound, "extensions are not supported".to_owned())
        }
        Some(Question::AllExtensionNumbersOfType(name)) => match api_descriptor().file_of(name) {
            Some(_) => Answer::AllExtensionNumbersResponse(ExtensionNumberResponse {
                base_type_name: name.clone(),
                extension_number: Vec::new(),
            }),
            None => error(Code::NotFound, format!("{name} is not available on this node")),
        },
        Some(Question::ListServices(_)) => {
            let services = api_descriptor().services().iter();
            let service = services.map(|name| ServiceResponse { name: name.clone() }).collect();
            Answer::ListServicesResponse(ListServiceResponse { service })
        }
        None => error(Code::InvalidArgument, "the reflection request is empty".to_owned()),
    };
    ServerReflectionResponse {
        valid_host: request.host.clone(),
        original_request: Some(request),
        message_response: Some(message),
    }
}

fn error(code: Code, error_message: String) -> Answer {
    Answer::ErrorResponse(ErrorResponse { error_code: code as i32, error_message })
}
