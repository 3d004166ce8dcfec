//! A mock provider for the tokens that a real one never sends. It takes the code as the ID token.
//!
//! Its refresh tokens rotate: each one is a number, and only the last one works.

use crate::support::gate;
use actix_web::dev::ServerHandle;
use actix_web::{App, HttpRequest, HttpResponse, HttpServer, web};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};
use rcgen::{KeyPair, PKCS_ED25519, SigningKey as _};
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use url::form_urlencoded;

#[derive(Default)]
pub struct Grants {
    /// `None` if the provider issues no refresh tokens.
    pub refresh_token: Option<u32>,
    /// The answer to each request of the token endpoint.
    pub error: Option<&'static str>,
    /// For the answer to a refresh token.
    pub id_token: Option<String>,
}

impl Grants {
    fn answer(&mut self, form: &str) -> Value {
        let field = |name| form.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
        let is_stale = field("refresh_token").is_some_and(|sent| sent.parse().ok() != self.refresh_token);
        if let Some(error) = self.error.or(is_stale.then_some("invalid_grant")) {
            return json!({ "error": error });
        }

        self.refresh_token = self.refresh_token.map(|last| last + 1);
        let refresh_token = self.refresh_token.map(|number| number.to_string());
        let id_token = field("code").or(self.id_token.as_deref());
        json!({ "access_token": "a", "token_type": "Bearer", "id_token": id_token, "refresh_token": refresh_token })
    }
}

pub struct Provider {
    pub grants: Arc<Mutex<Grants>>,
    pub issuer: String,
    pub key: KeyPair,
    server: ServerHandle,
    thread: Option<JoinHandle<std::io::Result<()>>>,
}

pub fn new_key() -> KeyPair {
    KeyPair::generate_for(&PKCS_ED25519).expect("a key")
}

/// Without a key, the token has the algorithm `none`.
pub fn token(claims: &Value, key: Option<&KeyPair>) -> String {
    let header = json!({ "alg": key.map_or("none", |_| "EdDSA") });
    let signed = [&header, claims].map(|part| BASE64.encode(part.to_string())).join(".");
    let signature = key.map(|key| key.sign(signed.as_bytes()).expect("a signature"));
    format!("{signed}.{}", BASE64.encode(signature.unwrap_or_default()))
}

fn answer((issuer, key): &(String, String), grants: &Mutex<Grants>, path: &str, form: &str) -> Value {
    match path {
        "/keys" => json!({ "keys": [{ "kty": "OKP", "crv": "Ed25519", "x": key }] }),
        "/token" => grants.lock().expect("the grants").answer(form),
        "/info" => json!({ "sub": "member", "groups": ["staff"] }),
        _ => json!({
            "issuer": issuer, "authorization_endpoint": format!("{issuer}/auth"), "jwks_uri": format!("{issuer}/keys"),
            "token_endpoint": format!("{issuer}/token"), "userinfo_endpoint": format!("{issuer}/info"),
            "scopes_supported": ["openid", "offline_access"],
            "response_types_supported": ["code"], "subject_types_supported": ["public"],
            "id_token_signing_alg_values_supported": ["EdDSA", "none"],
        }),
    }
}

/// Sends the browser back with an error, whose name shows whether it has asked for offline access.
fn refuse_sign_in(query: &str) -> HttpResponse {
    let (_, redirect) =
        form_urlencoded::parse(query.as_bytes()).find(|(name, _)| name == "redirect_uri").expect("a URL");
    let error = if query.contains("offline_access") { "invalid_scope" } else { "reached_without_offline_access" };
    HttpResponse::Found().insert_header(("Location", format!("{redirect}?error={error}"))).finish()
}

impl Provider {
    pub fn start() -> Self {
        let address = gate::free_address();
        Self::named(format!("http://{address}"), address)
    }

    pub fn named(issuer: String, address: SocketAddr) -> Self {
        let key = new_key();
        let public = (issuer.clone(), BASE64.encode(key.public_key_raw()));
        let grants = Arc::<Mutex<Grants>>::default();
        let shared = grants.clone();
        let serve = move |request: HttpRequest, form: String| {
            std::future::ready(match request.path() {
                "/auth" => refuse_sign_in(request.query_string()),
                path => HttpResponse::Ok().body(answer(&public, &shared, path, &form).to_string()),
            })
        };
        let server = HttpServer::new(move || App::new().default_service(web::to(serve.clone())));
        let running = server.workers(1).disable_signals().bind(address).expect("a port").run();
        let server = running.handle();
        Self {
            grants,
            issuer,
            key,
            server,
            thread: Some(std::thread::spawn(|| actix_rt::System::new().block_on(running))),
        }
    }
}

impl Drop for Provider {
    fn drop(&mut self) {
        drop(self.server.stop(false));
        let _ = self.thread.take().map(JoinHandle::join);
    }
}
