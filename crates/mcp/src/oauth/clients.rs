//! The names and redirect URLs of clients. A client registers (RFC 7591), or its id is the URL of a document.

use super::OauthError;
use actix_web::{HttpRequest, web};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Invalid, Label};
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::{body, caller};
use lockstep_gateway::limits::key::subscriber;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::http::{Client as HttpClient, TIMEOUT};
use lockstep_outgoing::is_loopback;
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use url::Url;

const DOCUMENT_BYTES_MAX: usize = 16 << 10;
/// The URLs of a registered client are part of its id, which must fit into a URL.
const REDIRECTS_BYTES_MAX: usize = 1_000;
const REGISTRATION_LIFE_US: u64 = 400 * 24 * 3_600 * 1_000_000;
/// Stands for every program on the person's own computer.
pub const LOCAL: &str = "localhost";
/// Desktop programs whose scheme is no reversed domain. Many other schemes pass their URL on to a website.
const PROGRAM_SCHEMES: [&str; 8] =
    ["claude", "cursor", "lmstudio", "raycast", "vscode", "vscode-insiders", "windsurf", "zed"];

#[derive(Serialize, Deserialize)]
pub struct Client {
    /// The name that the client gives itself. It is not verified.
    pub name: Option<Label>,
    redirects: Vec<String>,
}

#[derive(Serialize, Deserialize)]
struct Registration {
    client: Client,
    ends_at: Timestamp,
}

impl EncryptedToken for Registration {
    const PURPOSE: &'static str = "client of OAuth";
}

/// The fields of a registration, or of a document, that count.
#[derive(Deserialize)]
struct Metadata {
    client_id: Option<String>,
    client_name: Option<String>,
    #[serde(default)]
    redirect_uris: Vec<String>,
}

impl From<Metadata> for Client {
    fn from(metadata: Metadata) -> Self {
        Self { name: metadata.client_name.as_deref().and_then(names::status), redirects: metadata.redirect_uris }
    }
}

/// The host that gets the code. `None` for a URL that must get none.
pub fn receiver(url: &Url) -> Option<&str> {
    let is_plain = url.fragment().is_none() && url.username().is_empty() && url.password().is_none();
    match url.scheme() {
        _ if !is_plain => None,
        "http" | "https" if is_loopback(url) => Some(LOCAL),
        "https" => url.host_str(),
        scheme if PROGRAM_SCHEMES.contains(&scheme) => Some(LOCAL),
        // RFC 8252 asks for a reversed domain. A website can register any scheme that begins with `web+`.
        scheme => (scheme.contains('.') && !scheme.contains('+')).then_some(LOCAL),
    }
}

impl Client {
    /// The URL for the code, if it is one of the client's. A program on loopback may choose any port (RFC 8252).
    pub fn redirect(&self, asked: Option<&str>) -> Option<Url> {
        let only = if self.redirects.len() == 1 { self.redirects.first() } else { None };
        let asked = asked.or(only.map(String::as_str))?;
        let url = Url::parse(asked).ok().filter(|url| receiver(url).is_some())?;
        let differs_in_port = |known: &str| {
            Url::parse(known)
                .is_ok_and(|mut known| is_loopback(&url) && known.set_port(url.port()).is_ok() && known == url)
        };
        self.redirects.iter().any(|known| known == asked || differs_in_port(known)).then_some(url)
    }

    pub async fn registered(api: &ClientApi, id: &str) -> Result<Self, ApiError> {
        let registration = api.open_lasting::<Registration>(id).await?.filter(|known| known.ends_at > now());
        let unknown = "this server does not know the assistant, or its registration has expired. Remove the server in the \
            assistant, and add it again";
        registration.map(|known| known.client).ok_or_else(|| Invalid::new("client_id", unknown).into())
    }

    /// Reads the document through the guard for outgoing requests. The error is a sentence for the person.
    pub async fn fetched(context: &Context<'_>, id: &str) -> Result<Self, String> {
        let cause = match read_document(context.api, id).await {
            Ok(metadata) => return Ok(metadata.into()),
            Err(cause) => cause,
        };

        log::info!("the description of an assistant at {id:.200} cannot be read: {cause}");

        // Only admins see the cause, because it reveals which hosts and paths exist in the server's own network.
        let is_admin = context.require_admin().await.is_ok();
        let shown = if is_admin { cause.trim_end_matches('.') } else { "an admin who opens this page sees why" };
        let remedy = "Let the assistant register itself instead (DCR), or give it a token";
        Err(format!("the server cannot read the assistant's description at {id} ({shown}). {remedy}"))
    }
}

async fn read_document(api: &ClientApi, id: &str) -> Result<Metadata, String> {
    let bytes =
        tokio::time::timeout(TIMEOUT, download(api, id)).await.map_err(|_| "no answer in time".to_owned())??;
    let metadata = serde_json::from_slice::<Metadata>(&bytes).ok();
    let metadata = metadata.filter(|metadata| metadata.client_id.as_deref() == Some(id));
    metadata.ok_or_else(|| "it must be JSON with this URL as its client_id".to_owned())
}

/// The host of a client whose id is the URL of a document.
pub fn document_host(id: &str) -> Option<String> {
    let url = Url::parse(id).ok().filter(|url| url.as_str() == id && url.path() != "/" && url.fragment().is_none())?;
    url.host_str().map(str::to_owned)
}

async fn download(api: &ClientApi, address: &str) -> Result<Vec<u8>, String> {
    let client = HttpClient::new(api.outgoing.policy.clone());
    let mut download = client.download(address).await.map_err(|fault| fault.to_string())?;
    if download.status != 200 {
        return Err(format!("its status is {}", download.status));
    }
    let mut bytes = Vec::new();
    while let Some(part) = download.next_part().await.map_err(|fault| fault.to_string())? {
        if bytes.len() + part.len() > DOCUMENT_BYTES_MAX {
            return Err("it has more than 16 KiB".to_owned());
        }
        bytes.extend(part);
    }
    Ok(bytes)
}

pub(super) async fn register(
    api: &ClientApi,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<Value, OauthError> {
    let network = api.proxies.client(request).map(subscriber);
    api.registration_quotas.admit(network)?;
    caller::admit(api, request, None)?;
    let body = body::read(payload, &api.limits).await?;
    let metadata = Some(&body).filter(|body| body.len() <= DOCUMENT_BYTES_MAX);
    let metadata = metadata.and_then(|body| serde_json::from_slice::<Metadata>(body).ok());
    let rule = "send a JSON object of at most 16 KiB, with `redirect_uris` and `client_name`";
    let client = Client::from(metadata.ok_or_else(|| OauthError::new("invalid_client_metadata", rule))?);
    let is_usable = |address: &String| Url::parse(address).is_ok_and(|url| receiver(&url).is_some());
    let bytes: usize = client.redirects.iter().map(String::len).sum();
    if !(1..=REDIRECTS_BYTES_MAX).contains(&bytes) || !client.redirects.iter().all(is_usable) {
        let rule = "`redirect_uris` needs addresses with https, on loopback, or with a scheme such as com.example.app. They have no \
            fragment, and 1,000 bytes together";
        return Err(OauthError::new("invalid_redirect_uri", rule));
    }
    let mut answer = json!({
        "client_id_issued_at": now().0 / 1_000_000, "redirect_uris": client.redirects, "token_endpoint_auth_method": "none",
        "grant_types": ["authorization_code"], "response_types": ["code"],
    });
    if let Some(name) = &client.name {
        answer["client_name"] = json!(name);
    }
    let ends_at = Timestamp(now().0 + REGISTRATION_LIFE_US);
    let token_cipher = api.service.lasting_token_cipher().await.map_err(ApiError::from)?;
    answer["client_id"] = token_cipher.encrypt(&Registration { client, ends_at })?.into();
    Ok(answer)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_goes_only_to_a_listed_address_and_loopback_has_any_port() {
        let listed = [
            "https://a.example/back",
            "http://127.0.0.1/back",
            "cursor://app/back",
            "javascript:alert(1)",
            "http://b.example/",
            "microsoft-edge:https://b.example/",
            "com.example.app:/back",
        ];
        let client = Client { name: None, redirects: listed.map(str::to_owned).into() };
        let host = |asked| client.redirect(Some(asked)).and_then(|url| receiver(&url).map(str::to_owned));
        assert_eq!(host("https://a.example/back").as_deref(), Some("a.example"));
        for local in ["http://127.0.0.1:5012/back", "cursor://app/back", listed[6]] {
            assert_eq!(host(local).as_deref(), Some(LOCAL));
        }
        for wrong in [
            "https://a.example:8443/back",
            "https://a.example/back/x",
            "http://127.0.0.1/x",
            listed[3],
            listed[4],
            listed[5],
        ] {
            assert_eq!(host(wrong), None, "{wrong}");
        }
        assert_eq!(client.redirect(None), None, "several are listed");
    }
}
