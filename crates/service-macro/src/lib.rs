//! A replacement for `#[tonic::async_trait]` on service implementations that compiles faster.
//!
//! `async_trait` proves that a method's future is `Send` inside a function with lifetime bounds.
//! rustc cannot use its global trait cache there, so it traverses the types of the whole node again
//! for every method. [`macro@grpc_service`] moves that proof into a function without such bounds.

use proc_macro::TokenStream;
use quote::{format_ident, quote};
use syn::visit_mut::{self, VisitMut};
use syn::{
    Error, FnArg, ImplItem, ItemImpl, Path, ReturnType, TypePath, parse_macro_input, parse_quote,
};

/// Implements a tonic service trait with methods of the form `async fn NAME(&self, request)`.
///
/// Each method becomes the private inherent method `rpc_NAME`, to which the trait's method
/// delegates.
#[proc_macro_attribute]
pub fn grpc_service(_arguments: TokenStream, item: TokenStream) -> TokenStream {
    expand(parse_macro_input!(item)).unwrap_or_else(|error| error.into_compile_error().into())
}

fn expand(mut service: ItemImpl) -> Result<TokenStream, Error> {
    let Some((service_trait, _)) = &service.trait_ else {
        return Err(Error::new_spanned(service.self_ty, "expected `impl Service for Type`"));
    };
    let mut handlers = Vec::new();
    for item in &mut service.items {
        let ImplItem::Fn(method) = item else { continue };
        let mut handler = method.clone();
        QualifyAssociatedTypes(service_trait).visit_impl_item_fn_mut(&mut handler);
        let name = method.sig.ident.clone();
        let (handle, boxed) = (format_ident!("rpc_{name}"), format_ident!("rpc_{name}_boxed"));
        handler.sig.ident = handle.clone();
        let (Some(FnArg::Typed(request)), ReturnType::Type(_, output)) =
            (handler.sig.inputs.get(1), &handler.sig.output)
        else {
            return Err(Error::new_spanned(&method.sig, "expected a request and a result"));
        };
        let request = &request.ty;
        handlers.push(quote! {
            #handler

            fn #boxed(&self, request: #request) -> ::futures::future::BoxFuture<'_, #output> {
                Box::pin(self.#handle(request))
            }
        });
        *method = parse_quote! {
            fn #name<'service, 'future>(
                &'service self,
                request: #request,
            ) -> ::futures::future::BoxFuture<'future, #output>
            where
                'service: 'future,
                Self: 'future,
            {
                self.#boxed(request)
            }
        };
    }
    let (generics, _, bounds) = service.generics.split_for_impl();
    let service_type = &service.self_ty;
    Ok(quote!(#service impl #generics #service_type #bounds { #(#handlers)* }).into())
}

/// Rewrites `Self::Stream`, which is ambiguous in an inherent method, as `<Self as Trait>::Stream`.
struct QualifyAssociatedTypes<'a>(&'a Path);

impl VisitMut for QualifyAssociatedTypes<'_> {
    fn visit_type_path_mut(&mut self, node: &mut TypePath) {
        visit_mut::visit_type_path_mut(self, node);
        let segments = &node.path.segments;
        if segments.len() == 2 && segments[0].ident == "Self" {
            let (service_trait, name) = (self.0, &segments[1]);
            *node = parse_quote!(<Self as #service_trait>::#name);
        }
    }
}
