//! Derives the OpenAPI 3.1 document from the routes.

use super::route::Erased;
use super::{Rights, Route, Spec};
use crate::error::{Code, PROBLEM_JSON, Problem, status_of};
use crate::headers::{KEY_HEADER, USER_HEADER};
use actix_web::http::{Method, StatusCode};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;
use utoipa::openapi::extensions::ExtensionsBuilder;
use utoipa::openapi::header::{Header, HeaderBuilder};
use utoipa::openapi::path::{HttpMethod, Operation, OperationBuilder, Parameter, ParameterBuilder, ParameterIn, Paths};
use utoipa::openapi::schema::{ComponentsBuilder, ObjectBuilder, Ref, Schema, Type};
use utoipa::openapi::security::{ApiKey, ApiKeyValue, Http, HttpAuthScheme, SecurityRequirement, SecurityScheme};
use utoipa::openapi::{Content, InfoBuilder, OpenApi, OpenApiBuilder, RefOr, Required, Response, ResponseBuilder};

const ABOUT: &str = "The client API of Lockstep, version 1. Every gateway serves every endpoint. A cluster with \
    accounts requires a token. A cluster without accounts trusts the header `Lockstep-User`. Later releases may add \
    fields, events and error codes.";

/// The named schemas of a document.
#[derive(Default)]
pub struct Schemas(BTreeMap<String, RefOr<Schema>>);

impl Schemas {
    /// Adds a type and all that it contains, and returns a reference to it.
    ///
    /// # Panics
    /// Two different types have one name. The test of the document finds that.
    pub fn add<T: ToSchema>(&mut self) -> Ref {
        let mut all = vec![(T::name().into_owned(), T::schema())];
        T::schemas(&mut all);
        self.add_all(all);
        Ref::from_schema_name(T::name())
    }

    /// Not generic, so that it is compiled once.
    fn add_all(&mut self, all: Vec<(String, RefOr<Schema>)>) {
        for (name, schema) in all {
            let known = self.0.entry(name.clone()).or_insert_with(|| schema.clone());
            assert!(*known == schema, "two schemas have the name {name}");
        }
    }
}

pub fn document(routes: &[Route]) -> OpenApi {
    let mut schemas = Schemas::default();
    let mut paths = Paths::new();
    for (spec, endpoint) in routes.iter().filter_map(|route| Some((&route.spec, route.endpoint()?))) {
        paths.add_path_operation(spec.path, vec![method(&spec.method)], operation(spec, endpoint, &mut schemas));
    }
    let problem = schemas.add::<Problem<'_>>();
    let statuses: BTreeSet<_> = COMMON.iter().chain(OF_WRITES).chain(OF_BODIES).map(|code| status_of(*code)).collect();
    let errors = statuses.into_iter().map(|status| (error_name(status), error_response(status, &problem)));
    let user =
        ApiKeyValue::with_description(USER_HEADER, "The caller's name. Only a cluster without accounts trusts it.");
    let components = ComponentsBuilder::new()
        .schemas_from_iter(schemas.0)
        .responses_from_iter(errors)
        .security_scheme("token", SecurityScheme::Http(Http::new(HttpAuthScheme::Bearer)))
        .security_scheme("name", SecurityScheme::ApiKey(ApiKey::Header(user)));
    let row = |code: &Code| json!({ "status": code.status(), "code": code.name(), "meaning": code.meaning() });
    let mut document = OpenApiBuilder::new()
        .info(InfoBuilder::new().title("Lockstep").version(env!("CARGO_PKG_VERSION")).description(Some(ABOUT)))
        .paths(paths)
        .components(Some(components.build()))
        .build();
    document.extensions =
        Some(ExtensionsBuilder::new().add("x-errors", Code::ALL.iter().map(row).collect::<Vec<_>>()).build());
    document
}

fn method(method: &Method) -> HttpMethod {
    match *method {
        Method::POST => HttpMethod::Post,
        Method::PUT => HttpMethod::Put,
        Method::PATCH => HttpMethod::Patch,
        Method::DELETE => HttpMethod::Delete,
        _ => HttpMethod::Get,
    }
}

fn operation(spec: &Spec, endpoint: &Erased, schemas: &mut Schemas) -> Operation {
    // Each line of a doc comment begins with a space. Only an empty line, which ends a paragraph, does not.
    let doc = endpoint.doc.replace("\n\n ", "\n\n").replace("\n ", " ");
    let end = [". ", ".\n"].iter().filter_map(|end| doc.find(end)).min().unwrap_or(doc.len());
    let (summary, description) = doc.split_at(end);
    let (summary, description) = (summary.trim(), description.trim_start_matches('.').trim());
    let extensions = ExtensionsBuilder::new()
        .add("x-rights", rights_name(spec.rights))
        .add("x-socket", !endpoint.needs_http)
        .add("x-errors", spec.own_errors().map(Code::name).collect::<Vec<_>>());
    let mut operation = OperationBuilder::new()
        .operation_id(Some(spec.label))
        .tag(endpoint.module.split("::").nth(2).unwrap_or_default())
        .summary(Some(summary))
        .description(Some(description).filter(|text| !text.is_empty()))
        .parameters(Some(parameters(spec, endpoint)).filter(|all| !all.is_empty()))
        .request_body((endpoint.describe_body)(schemas))
        .securities(Some(securities(spec.rights)))
        .extensions(Some(extensions.build()));
    for status in spec.statuses {
        operation = operation.response(status.as_str(), success(spec, *status, endpoint, schemas));
    }
    let common: BTreeSet<_> = common_errors(spec, endpoint).map(status_of).collect();
    for status in &common {
        operation = operation.response(status.as_str(), Ref::from_response_name(error_name(*status)));
    }
    for status in spec.own_errors().map(status_of).filter(|status| !common.contains(status)) {
        operation = operation.response(status.as_str(), error_response(status, &schemas.add::<Problem<'_>>()));
    }
    operation.build()
}

fn rights_name(rights: Rights) -> &'static str {
    match rights {
        Rights::Everybody => "everybody",
        Rights::Read => "read",
        Rights::Post => "post",
        Rights::All => "all",
        Rights::Admin => "admin",
        Rights::Ticket => "ticket",
    }
}

/// A cluster without accounts also takes a request without any proof. The document leaves that out, so that tools ask for a token.
fn securities(rights: Rights) -> Vec<SecurityRequirement> {
    let names: &[&str] = if rights == Rights::Everybody { &[] } else { &["token", "name"] };
    names.iter().map(|name| SecurityRequirement::new(*name, [""; 0])).collect()
}

fn parameters(spec: &Spec, endpoint: &Erased) -> Vec<Parameter> {
    let described = endpoint.parameters.iter().map(|parameter| {
        ParameterBuilder::new()
            .name(parameter.name)
            .parameter_in(if spec.has_variable(parameter.name) { ParameterIn::Path } else { ParameterIn::Query })
            .required(if parameter.is_required { Required::True } else { Required::False })
            .description(Some(parameter.doc.trim()))
            .schema(Some(parameter.schema.clone()))
            .build()
    });
    let key = spec.takes_key().then(|| {
        ParameterBuilder::new()
            .name(KEY_HEADER)
            .parameter_in(ParameterIn::Header)
            .description(Some("A repeated request with this key gets the first response, and has no second effect."))
            .schema(Some(ObjectBuilder::new().schema_type(Type::String).pattern(Some("^[!-~]{1,255}$"))))
            .build()
    });
    described.chain(key).collect()
}

fn success(spec: &Spec, status: StatusCode, endpoint: &Erased, schemas: &mut Schemas) -> Response {
    let mut response = ResponseBuilder::new().description(status.canonical_reason().unwrap_or_default());
    let contents = (endpoint.describe_answer)(schemas);
    if status.is_success() {
        response = contents.into_iter().fold(response, |response, (kind, content)| response.content(kind, content));
    }
    if spec.rights != Rights::Everybody && status.is_success() {
        response = response
            .header("Lockstep-View", number("For stored data: the number of the view."))
            .header("Lockstep-Index", number("For stored data: the last log entry that the response includes."));
        if !spec.is_read() {
            response = response.header("Lockstep-Copies", number("The number of data nodes that have the write."));
        }
    }
    response.build()
}

fn number(description: &str) -> Header {
    HeaderBuilder::new()
        .schema(Some(ObjectBuilder::new().schema_type(Type::Integer)))
        .description(Some(description))
        .build()
}

const COMMON: &[Code] = &[
    Code::Malformed,
    Code::InvalidArgument,
    Code::Unauthenticated,
    Code::TokenTooWeak,
    Code::Restricted,
    Code::ForeignOrigin,
    Code::ForeignHost,
    Code::AccountsNeeded,
    Code::NotFound,
    Code::BodyTooLarge,
    Code::TooManyRequests,
    Code::HeaderTooLarge,
    Code::Internal,
    Code::NoPrimary,
    Code::Overloaded,
    Code::UpgradeUnfinished,
];
const OF_WRITES: &[Code] =
    &[Code::Aborted, Code::KeyReused, Code::DiskFull, Code::TooFewReplicas, Code::OutcomeUnknown, Code::WriteFailed];
const OF_BODIES: &[Code] = &[Code::RequestTimeout, Code::UnsupportedMediaType];

/// The errors that an endpoint has without listing them.
pub fn common_errors(spec: &Spec, endpoint: &Erased) -> impl Iterator<Item = Code> {
    let groups = [
        (true, COMMON),
        (!spec.is_read(), OF_WRITES),
        (endpoint.takes_body, OF_BODIES),
        (spec.rights == Rights::Admin, &[Code::AdminNeeded]),
    ];
    groups.into_iter().filter(|(applies, _)| *applies).flat_map(|(_, codes)| codes).copied()
}

fn error_name(status: StatusCode) -> String {
    format!("Error{}", status.as_str())
}

fn error_response(status: StatusCode, problem: &Ref) -> Response {
    let codes = Code::ALL.iter().filter(|code| status_of(**code) == status).map(|code| format!("`{}`", code.name()));
    ResponseBuilder::new()
        .description(format!("An error with one of these codes: {}.", codes.collect::<Vec<_>>().join(", ")))
        .content(PROBLEM_JSON, Content::new(Some(problem.clone())))
        .build()
}
