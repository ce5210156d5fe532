//! Adapts tonic's generated clients and servers to the shared code in `src/rpc`. Their public
//! signatures stay as tonic generates them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;
use std::{fs, io};

use prost_types::FileDescriptorSet;

/// Rewrites the unary methods in `out_dir`, and lists the messages of all methods.
pub fn share_rpc_code(descriptors: &FileDescriptorSet, out_dir: &Path) -> io::Result<()> {
    let mut messages = BTreeSet::new();
    let mut unary_paths = BTreeMap::<_, Vec<_>>::new();
    for file in &descriptors.file {
        for service in &file.service {
            for method in &service.method {
                messages.extend([method.input_type(), method.output_type()].map(rust_path));
                if !method.client_streaming() && !method.server_streaming() {
                    let path =
                        format!("\"/{}.{}/{}\"", file.package(), service.name(), method.name());
                    unary_paths.entry(file.package()).or_default().push(path);
                }
            }
        }
    }
    for (package, paths) in unary_paths {
        let file = out_dir.join(format!("{package}.rs"));
        let mut code = fs::read_to_string(&file)?;
        // A service's client precedes its server, and both list the methods in this order.
        let mut position = 0;
        for path in paths {
            position = rewrite_client(&mut code, position, &path);
            rewrite_server(&mut code, position, &path);
        }
        fs::write(file, code)?;
    }
    let rows: String = messages.iter().map(|message| format!("    {message},\n")).collect();
    let list =
        format!("// The requests and responses of all methods.\nwire_messages! {{\n{rows}}}\n");
    fs::write(out_dir.join("wire_messages.rs"), list)
}

/// Replaces the body of the client's method for the quoted `path`, and returns its position.
fn rewrite_client(code: &mut String, from: usize, path: &str) -> usize {
    let call = find_span(code, from, path, "self.inner.unary(req, path, codec).await");
    let start = code[..call.start].rfind("self.inner\n").expect("a readiness check");
    let body = format!(
        "let path = {path};
            let request = crate::rpc::encode_request(request.into_request());
            crate::rpc::decode_response(crate::rpc::call(&mut self.inner, path, request).await?)"
    );
    code.replace_range(start..call.end, &body);
    start
}

/// Replaces the server's match arm for the quoted `path`.
fn rewrite_server(code: &mut String, from: usize, path: &str) {
    let arm = find_span(code, from, &format!("{path} => {{"), "\n                }");
    let method = code[find_span(code, arm.start, "<T as ", "(")].trim_end_matches('(');
    let replacement = format!("{path} => crate::rpc::dispatch!(self, {method}, req),");
    code.replace_range(arm, &replacement);
}

/// Returns the range from the next `first` to the end of the following `last`.
fn find_span(code: &str, from: usize, first: &str, last: &str) -> Range<usize> {
    let find = |from: usize, text: &str| {
        from + code[from..].find(text).unwrap_or_else(|| panic!("tonic's output lacks {text:?}"))
    };
    let start = find(from, first);
    start..find(start, last) + last.len()
}

/// Converts a name such as `.quorumcall.stored.v1.WorkCommand.Accept` into a Rust path.
fn rust_path(message: &str) -> String {
    let (scope, name) =
        message.trim_start_matches(".quorumcall").rsplit_once('.').expect("a package");
    let mut path = "crate".to_owned();
    for letter in scope.replace('.', "::").chars() {
        if letter.is_uppercase() && !path.ends_with(':') {
            path.push('_');
        }
        path.push(letter.to_ascii_lowercase());
    }
    format!("{path}::{name}")
}
