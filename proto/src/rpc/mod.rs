//! The code that all generated unary methods share.
//!
//! tonic is generic over the message types, so its framing would be compiled for every method in
//! every calling crate. These functions pass encoded messages to tonic instead.

mod codec;

use std::convert::Infallible;

use bytes::Bytes;
use tonic::client::GrpcService;
use tonic::codec::EnabledCompressionEncodings;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::codegen::{Body, BoxFuture, StdError, http};
use tonic::server::UnaryService;
use tonic::{GrpcMethod, Request, Response, Status};

pub(crate) use self::codec::WireCodec;
use self::codec::WireMessage;

pub(crate) fn encode_request(request: Request<impl WireMessage>) -> Request<Bytes> {
    request.map(WireMessage::into_wire)
}

pub(crate) fn decode_request<M: WireMessage>(
    request: Request<Bytes>,
) -> Result<Request<M>, Status> {
    let (metadata, extensions, bytes) = request.into_parts();
    Ok(Request::from_parts(metadata, extensions, M::from_wire(bytes)?))
}

pub(crate) fn encode_response(response: Response<impl WireMessage>) -> Response<Bytes> {
    response.map(WireMessage::into_wire)
}

pub(crate) fn decode_response<M: WireMessage>(
    response: Response<Bytes>,
) -> Result<Response<M>, Status> {
    let (metadata, bytes, extensions) = response.into_parts();
    Ok(Response::from_parts(metadata, M::from_wire(bytes)?, extensions))
}

/// Calls the unary method at `path`, which has the form `/package.Service/Method`.
pub(crate) async fn call<T>(
    client: &mut tonic::client::Grpc<T>,
    path: &'static str,
    mut request: Request<Bytes>,
) -> Result<Response<Bytes>, Status>
where
    T: GrpcService<tonic::body::Body>,
    T::ResponseBody: Send + 'static,
    <T::ResponseBody as Body>::Error: Into<StdError>,
{
    let not_ready =
        |error: T::Error| Status::unknown(format!("Service was not ready: {}", error.into()));
    client.ready().await.map_err(not_ready)?;
    let (service, method) = path[1..].split_once('/').expect("a generated path");
    request.extensions_mut().insert(GrpcMethod::new(service, method));
    client.unary(request, PathAndQuery::from_static(path), WireCodec::default()).await
}

/// The settings of a generated server.
pub(crate) struct ServerOptions {
    pub accept_compression: EnabledCompressionEncodings,
    pub send_compression: EnabledCompressionEncodings,
    pub request_bytes_max: Option<usize>,
    pub response_bytes_max: Option<usize>,
}

type PendingResponse = BoxFuture<Response<Bytes>, Status>;

/// A unary method with encoded messages.
pub(crate) struct Handler(pub Box<dyn Fn(Request<Bytes>) -> PendingResponse + Send>);

impl UnaryService<Bytes> for Handler {
    type Response = Bytes;
    type Future = PendingResponse;

    fn call(&mut self, request: Request<Bytes>) -> PendingResponse {
        self.0(request)
    }
}

/// Serves one call of a unary method.
pub(crate) fn serve<B>(
    options: ServerOptions,
    handler: Handler,
    request: http::Request<B>,
) -> BoxFuture<http::Response<tonic::body::Body>, Infallible>
where
    B: Body + Send + 'static,
    B::Error: Into<StdError> + Send,
{
    let mut server = tonic::server::Grpc::new(WireCodec::<Bytes, Bytes>::default())
        .apply_compression_config(options.accept_compression, options.send_compression)
        .apply_max_message_size_config(options.request_bytes_max, options.response_bytes_max);
    Box::pin(async move { Ok(server.unary(handler, request).await) })
}

/// Passes an HTTP request to a unary method of a generated server.
macro_rules! dispatch {
    ($server:ident, $method:expr, $request:ident) => {{
        let options = $crate::rpc::ServerOptions {
            accept_compression: $server.accept_compression_encodings,
            send_compression: $server.send_compression_encodings,
            request_bytes_max: $server.max_decoding_message_size,
            response_bytes_max: $server.max_encoding_message_size,
        };
        let service = $server.inner.clone();
        let handler = $crate::rpc::Handler(Box::new(move |request| {
            let service = service.clone();
            Box::pin(async move {
                let response = $method(&service, $crate::rpc::decode_request(request)?).await?;
                Ok($crate::rpc::encode_response(response))
            })
        }));
        $crate::rpc::serve(options, handler, $request)
    }};
}
pub(crate) use dispatch;
