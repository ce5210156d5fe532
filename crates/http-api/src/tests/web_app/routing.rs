//! Method handling that differs between the API, the web app's routes and its static files.

use super::{Gateway, OTHER_ORIGIN};

#[tokio::test]
async fn head_is_rejected_where_get_has_side_effects() {
    let gateway = Gateway::start().await;
    let response = gateway.request_as("agent", "HEAD /seat/events", "").await;
    assert_eq!((response.status, response.header("allow")), (405, Some("GET")));
    for request in ["HEAD /wall/v1/queues", "HEAD /v1/queues", "HEAD /floor"] {
        let response = gateway.request_as("viewer", request, "").await;
        assert_eq!(response.status, 200, "{request}");
        assert!(response.header("content-length").is_some_and(|length| length != "0"), "{request}");
    }
}

#[tokio::test]
async fn static_files_answer_only_get_and_head() {
    let gateway = Gateway::start().await;
    assert_eq!(gateway.send("POST /floor", "", "").await.status, 404);
    let page = gateway.send("GET /floor", "", "").await;
    let cached = format!("If-None-Match: {}\r\n", page.header("etag").expect("an ETag"));
    for request in ["GET /floor", "HEAD /floor"] {
        let response = gateway.send(request, &cached, "").await;
        assert_eq!((response.status, response.header("content-length")), (304, None), "{request}");
    }
}

#[tokio::test]
async fn preflight_is_answered_for_any_path() {
    let gateway = Gateway::start().await;
    let origin = format!("Origin: {OTHER_ORIGIN}\r\n");
    for request in ["OPTIONS /seat/acts", "OPTIONS /v1/queues/%FF", "OPTIONS /unknown"] {
        let response = gateway.send(request, &origin, "").await;
        assert_eq!((response.status, response.header("allow")), (204, None), "{request}");
        assert_eq!(response.header("access-control-allow-origin"), Some(OTHER_ORIGIN));
    }
}
