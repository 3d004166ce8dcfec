//! SCIM 2.0 (RFC 7643 and RFC 7644), with which a company's directory manages people and groups.
//!
//! A resource is JSON. `schema` gives it one spelling, `patch` changes it, and `users` and `groups` store it.
//! An attribute that the schema lacks is ignored, because directories send many.
//!
//! `active: false` suspends the person even if the rest of the request is refused. People who share an `externalId` get
//! separate accounts, and of several people with one email address, the first gets the existing account. After a
//! `DELETE`, a `POST` with the same email address waits for an admin during the week of suspension, and afterwards
//! creates a new account.
//!
//! A filter on anything but `userName` or `externalId` reads all people. One request can name at most 5,000 members of
//! a group. The response to a `PATCH` of a group lists all its members, so `?excludedAttributes=members` makes it much
//! faster for a large group.

mod filter;
mod groups;
mod patch;
mod query;
mod schema;
mod users;

use actix_web::http::header::{LOCATION, RETRY_AFTER, WWW_AUTHENTICATE};
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpRequest, HttpResponse};
use futures_util::future::LocalBoxFuture;
use lockstep_actors::wall_clock::now;
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest, Handler};
use lockstep_gateway::endpoint::{Rights, Route, Spec};
use lockstep_gateway::error::{ApiError, Code, ServiceError};
use lockstep_gateway::http::{body, caller};
use lockstep_gateway::json::instant;
use lockstep_gateway::limits::memory::Claim;
use lockstep_gateway::maintenance::directory::Directory;
use lockstep_gateway::service::ClientService;
use lockstep_parse::encodings::{UTF_8, decode};
use lockstep_parse::json_guard;
use lockstep_protocol::ids::Timestamp;
use query::Query;
use schema::Kind;
use serde_json::{Value, json};

pub const PATH: &str = "/scim/v2";
const MEDIA_TYPE: &str = "application/scim+json";
const MINUTE_US: u64 = 60_000_000;

pub fn routes() -> Vec<Route> {
    const ALL: &str = "/scim/v2/{resource}";
    const ONE: &str = "/scim/v2/{resource}/{id}";
    let route = |(label, method, path)| Route {
        spec: Spec::new(label, method, path, Rights::Everybody),
        handler: Handler::Foreign(Foreign { serve, refuse: |error| Error::from(error).response() }),
    };
    // The last three exist only so that their refusals have the form of SCIM.
    let all = [
        ("scim_list", Method::GET, ALL),
        ("scim_create", Method::POST, ALL),
        ("scim_get", Method::GET, ONE),
        ("scim_replace", Method::PUT, ONE),
        ("scim_change", Method::PATCH, ONE),
        ("scim_delete", Method::DELETE, ONE),
        ("scim_search", Method::POST, ONE),
        ("scim_put_all", Method::PUT, ALL),
        ("scim_patch_all", Method::PATCH, ALL),
        ("scim_delete_all", Method::DELETE, ALL),
    ];
    all.map(route).into()
}

/// Section 3.12 of RFC 7644.
#[derive(Debug)]
struct Error {
    status: StatusCode,
    kind: Option<&'static str>,
    detail: String,
    retry_after_s: Option<u64>,
}

impl Error {
    fn new(status: StatusCode, detail: impl Into<String>) -> Self {
        Self { status, kind: None, detail: detail.into(), retry_after_s: None }
    }

    fn bad(kind: &'static str, detail: impl Into<String>) -> Self {
        Self { kind: Some(kind), ..Self::new(StatusCode::BAD_REQUEST, detail) }
    }

    fn not_found() -> Self {
        Self::new(StatusCode::NOT_FOUND, "there is no such resource; list /Users or /Groups for the ids")
    }

    fn taken(detail: &str) -> Self {
        Self { kind: Some("uniqueness"), ..Self::new(StatusCode::CONFLICT, detail) }
    }

    fn response(&self) -> HttpResponse {
        let schemas = ["urn:ietf:params:scim:api:messages:2.0:Error"];
        let mut json = json!({ "schemas": schemas, "status": self.status.as_str(), "detail": self.detail });
        self.kind.into_iter().for_each(|kind| json["scimType"] = json!(kind));
        let mut response = HttpResponse::build(self.status);
        if self.status == StatusCode::UNAUTHORIZED {
            response.insert_header((WWW_AUTHENTICATE, "Bearer"));
        }
        if let Some(seconds) = self.retry_after_s {
            response.insert_header((RETRY_AFTER, seconds));
        }
        response.content_type(MEDIA_TYPE).body(json.to_string())
    }
}

impl From<ApiError> for Error {
    fn from(error: ApiError) -> Self {
        match error.code() {
            Code::UserNotFound => Self::bad("invalidValue", error.detail()),
            Code::GroupNotFound => Self::not_found(),
            _ => Self { retry_after_s: error.retry_after_s(), ..Self::new(error.status(), error.detail()) },
        }
    }
}

impl From<ServiceError> for Error {
    fn from(failure: ServiceError) -> Self {
        ApiError::from(failure).into()
    }
}

/// One request of the directory.
struct Scim<'a> {
    service: &'a ClientService,
    /// The URL of `PATH`.
    base: String,
    query: Query,
    body: Value,
}

/// The resources of one kind. Each response is the whole resource.
trait Resources {
    const KIND: Kind;

    /// Returns at least the resources that match the request's filter.
    async fn candidates(scim: &Scim<'_>) -> Result<Vec<Value>, Error>;

    /// The requested page of all resources, and their number, if that costs less than `candidates`.
    async fn page_of_all(_scim: &Scim<'_>) -> Result<Option<(Vec<Value>, usize)>, Error> {
        Ok(None)
    }

    /// Adds the parts that cost further reads.
    async fn complete(_scim: &Scim<'_>, resource: Value) -> Result<Value, Error> {
        Ok(resource)
    }

    async fn get(scim: &Scim<'_>, id: &str) -> Result<Value, Error>;
    async fn create(scim: &Scim<'_>, new: Value) -> Result<Value, Error>;
    async fn change(scim: &Scim<'_>, id: &str, change: impl Fn(&Value) -> Result<Value, Error>)
    -> Result<Value, Error>;
    async fn delete(scim: &Scim<'_>, id: &str) -> Result<(), Error>;
}

/// The stored form of a resource: its attributes, and its times. `lastModified` changes only if an attribute does.
fn with_times(mut new: Value, old: Option<&Value>) -> Value {
    let at = json!(instant(now()));
    new["meta"] = old.map_or_else(|| json!({ "created": at }), |old| old["meta"].clone());
    if old != Some(&new) {
        new["meta"]["lastModified"] = at;
    }
    new
}

/// Damaged data counts as a resource without attributes.
fn parse_stored(data: &str) -> Value {
    serde_json::from_str(data).ok().filter(Value::is_object).unwrap_or_else(|| json!({}))
}

impl Scim<'_> {
    /// Completes a stored resource with the attributes that the server assigns, such as `id` and `meta.location`.
    fn resource(&self, kind: Kind, id: &str, mut stored: Value) -> Value {
        stored["schemas"] = json!([kind.schema()]);
        stored["id"] = json!(id);
        stored["meta"]["resourceType"] = json!(kind.name());
        stored["meta"]["location"] = json!(self.location(kind, id));
        stored
    }

    fn location(&self, kind: Kind, id: &str) -> String {
        let id = percent_encoding::utf8_percent_encode(id, schema::IN_PATH);
        format!("{}/{}s/{id}", self.base, kind.name())
    }

    async fn matches<R: Resources>(&self) -> Result<Vec<Value>, Error> {
        let mut all = R::candidates(self).await?;
        all.retain(|resource| self.query.filter.as_ref().is_none_or(|filter| filter.matches(resource)));
        Ok(all)
    }

    async fn list<R: Resources>(&self) -> Result<Value, Error> {
        if self.query.filter.is_none()
            && let Some((page, total)) = R::page_of_all(self).await?
        {
            return self.shown(page, total).await;
        }
        self.page(self.matches::<R>().await?).await
    }

    async fn page(&self, all: Vec<Value>) -> Result<Value, Error> {
        let total = all.len();
        self.shown(self.query.page(all), total).await
    }

    async fn shown(&self, page: impl IntoIterator<Item = Value>, total: usize) -> Result<Value, Error> {
        let mut shown = Vec::new();
        for resource in page {
            let is_group = resource["meta"]["resourceType"] == Kind::Group.name();
            shown.push(self.query.select(if is_group {
                groups::Groups::complete(self, resource).await?
            } else {
                resource
            }));
        }
        Ok(query::list(shown, total, self.query.start))
    }

    async fn answer<R: Resources>(&self, method: &Method, id: Option<&str>) -> Result<(StatusCode, Value), Error> {
        let replacement = |_: &Value| R::KIND.normalize(&self.body);
        let patched = |old: &Value| R::KIND.normalize(&patch::apply(R::KIND, old.clone(), &self.body)?);
        let (status, resource) = match (method.as_str(), id) {
            ("GET" | "HEAD", None) | ("POST", Some(".search")) => {
                return Ok((StatusCode::OK, self.list::<R>().await?));
            }
            ("GET" | "HEAD", Some(id)) => (StatusCode::OK, R::get(self, id).await?),
            ("POST", None) => (StatusCode::CREATED, R::create(self, R::KIND.normalize(&self.body)?).await?),
            ("PUT", Some(id)) => (StatusCode::OK, R::change(self, id, replacement).await?),
            ("PATCH", Some(id)) => (StatusCode::OK, R::change(self, id, patched).await?),
            ("DELETE", Some(id)) => return R::delete(self, id).await.map(|()| (StatusCode::NO_CONTENT, Value::Null)),
            _ => return Err(Error::new(StatusCode::METHOD_NOT_ALLOWED, "this URL does not accept this method")),
        };
        Ok((status, R::complete(self, resource).await?))
    }

    async fn route(&self, method: &Method, resource: &str, id: Option<&str>) -> Result<(StatusCode, Value), Error> {
        match resource.to_ascii_lowercase().as_str() {
            "users" => self.answer::<users::Users>(method, id).await,
            "groups"
                if let Some(id) = id
                    && method == Method::PATCH
                    && let Some(named) = patch::named_members(&self.body) =>
            {
                groups::change_members(self, id, named).await?;
                self.answer::<groups::Groups>(&Method::GET, Some(id)).await
            }
            "groups" => self.answer::<groups::Groups>(method, id).await,
            ".search" if method == Method::POST => {
                let all = [self.matches::<users::Users>().await?, self.matches::<groups::Groups>().await?];
                Ok((StatusCode::OK, self.page(all.concat()).await?))
            }
            "me" | "bulk" => Err(Error::new(StatusCode::NOT_IMPLEMENTED, "this server has only /Users and /Groups")),
            other => {
                let found = schema::discovery(&self.base, other, id).ok_or_else(Error::not_found)?;
                let refused = || Error::new(StatusCode::METHOD_NOT_ALLOWED, "this resource can only be read");
                [Method::GET, Method::HEAD].contains(method).then_some((StatusCode::OK, found)).ok_or_else(refused)
            }
        }
    }
}

/// Returns when the directory last brought a change.
async fn authenticate(service: &ClientService, request: &HttpRequest) -> Result<Option<Timestamp>, Error> {
    let settings = service.read_metadata::<Directory>().await?.scim;
    let settings =
        settings.filter(|scim| caller::bearers(request.headers()).any(|token| secrets::hash(token) == scim.token));
    let refused = || Error::new(StatusCode::UNAUTHORIZED, "send the token of `lockstep set scim` as a bearer token");
    Ok(settings.ok_or_else(refused)?.changed_at)
}

/// `claim` then holds the memory of the tree.
fn parse(bytes: &[u8], claim: &mut Claim) -> Result<Value, Error> {
    let undecodable = |error| Error::bad("invalidSyntax", format!("the body {error}. Send UTF-8"));
    let text = decode(bytes, UTF_8).strict().map_err(undecodable)?;
    let text = text.trim();
    json_guard::check(text).map_err(|rule| Error::bad("invalidSyntax", rule))?;
    claim.try_set(json_guard::tree_bytes(text))?;

    let body = serde_json::from_str(if text.is_empty() { "{}" } else { text }).ok().filter(Value::is_object);
    body.ok_or_else(|| Error::bad("invalidSyntax", "the body must be a JSON object in UTF-8"))
}

async fn note_change(service: &ClientService, last_at: Option<Timestamp>) {
    if last_at.is_none_or(|at| now().0.abs_diff(at.0) >= MINUTE_US) {
        let note = |directory: &mut Directory| directory.scim.iter_mut().for_each(|scim| scim.changed_at = Some(now()));
        let _ = service.change_metadata(note).await; // The change itself has succeeded.
    }
}

fn success(query: &Query, status: StatusCode, json: Value) -> HttpResponse {
    let mut response = HttpResponse::build(status);
    if status == StatusCode::CREATED
        && let Some(location) = json["meta"]["location"].as_str()
    {
        response.insert_header((LOCATION, location));
    }
    let json = if json["id"].is_string() { query.select(json) } else { json };
    if json.is_null() { response.finish() } else { response.content_type(MEDIA_TYPE).body(json.to_string()) }
}

async fn respond(asked: ForeignRequest<'_>) -> Result<HttpResponse, Error> {
    let ForeignRequest { api, variables, request, payload } = asked;
    let mut claim = caller::admit(api, request, None)?.claim(0);
    let changed_at = authenticate(&api.service, request).await?;
    let body = parse(&body::read_plain(api, request, payload).await?, &mut claim)?;
    let resource = variables.get("resource").unwrap_or_default();
    let id = variables.get("id");
    let is_search = id.as_deref().unwrap_or(&resource) == ".search";
    let query = if is_search { Query::of_body(&body) } else { Query::of_url(request.query_string()) }?;
    let scim = Scim { service: &api.service, base: format!("{}{PATH}", api.url), query, body };
    let (status, json) = scim.route(request.method(), &resource, id.as_deref()).await?;
    if !is_search && !request.method().is_safe() {
        note_change(&api.service, changed_at).await;
    }
    Ok(success(&scim.query, status, json))
}

fn serve(request: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move { respond(request).await.unwrap_or_else(|error| error.response()) })
}
