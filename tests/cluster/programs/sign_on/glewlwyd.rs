//! Debian's Glewlwyd on loopback, with its own database. It requires PKCE.

use super::{CLIENT_SECRET, PASSWORD, cookie, follow_sign_in, output};
use crate::support::gate;
use crate::support::http::{Client, Reply, Request};
use crate::support::process::Helper;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

const SCOPES: [&str; 3] = ["openid", "email", "profile"];

const PREPARE: &str =
    "sqlite3 -cmd 'PRAGMA synchronous = OFF' g.db < /usr/share/dbconfig-common/data/glewlwyd/install/sqlite3
    cp -rL /usr/share/glewlwyd/webapp .
    rm -r webapp/config.json
    cp /usr/share/glewlwyd/templates/config.json webapp/
    openssl genrsa -out private.pem 2048
    openssl rsa -in private.pem -pubout -out public.pem";

const SETTINGS: &str = r#"bind_address="127.0.0.1"
login_url="login.html"
api_prefix="api"
static_files_path="webapp/"
log_mode="console"
log_level="ERROR"
cookie_secure=0
admin_scope="g_admin"
profile_scope="g_profile"
user_module_path="/usr/lib/glewlwyd/user"
client_module_path="/usr/lib/glewlwyd/client"
user_auth_scheme_module_path="/usr/lib/glewlwyd/scheme"
plugin_module_path="/usr/lib/glewlwyd/plugin"
hash_algorithm="SHA512"
database={type="sqlite3"; path="g.db";}
static_files_mime_types=({extension=".html"; mime_type="text/html"}, {extension=".css"; mime_type="text/css"},
  {extension=".js"; mime_type="application/javascript"}, {extension=".json"; mime_type="application/json"})
"#;

pub struct Glewlwyd {
    /// With the host `localhost`, which is another site than the gateways' `127.0.0.1`.
    pub issuer: String,
    address: SocketAddr,
    _process: Helper,
    folder: TempDir,
}

fn plugin(issuer: &str, folder: &Path) -> Value {
    let [key, cert] =
        ["private.pem", "public.pem"].map(|name| std::fs::read_to_string(folder.join(name)).expect("a key"));
    json!({ "module": "oidc", "name": "oidc", "display_name": "oidc", "parameters": {
        "iss": issuer, "jwt-type": "rsa", "jwt-key-size": "256", "key": key, "cert": cert, "jwks-show": true,
        "access-token-duration": 3600, "refresh-token-duration": 3600, "code-duration": 600,
        "auth-type-code-enabled": true, "auth-type-refresh-enabled": true, "allowed-scope": SCOPES,
        "pkce-allowed": true, "pkce-required": true, "subject-type": "public",
        "name-claim": "mandatory", "email-claim": "mandatory",
        "claims": [{ "name": "groups", "user-property": "groups", "type": "string", "mandatory": true, "on-demand": false, "scope": [] }],
    }})
}

impl Glewlwyd {
    /// Has the user `robert`, with the address bob@example.org and three groups.
    pub fn start(redirects: &[String]) -> Self {
        let (address, folder) = (gate::free_address(), TempDir::new().expect("a folder"));
        output(Command::new("sh").args(["-ec", PREPARE]).current_dir(&folder));
        let url = format!("http://localhost:{}", address.port());
        let settings = SETTINGS.replace("webapp/", &folder.path().join("webapp/").to_string_lossy());
        let settings = format!("port={}\nexternal_url={url:?}\n{settings}", address.port());
        std::fs::write(folder.path().join("g.conf"), settings).expect("written");
        let mut command = Command::new("glewlwyd");
        command.args(["-c", "g.conf"]).current_dir(&folder);
        let started =
            Self { issuer: format!("{url}/api/oidc"), address, _process: Helper::start(command, &[address]), folder };
        started.fill(redirects);
        started
    }

    fn send(&self, session: &str, method: &str, path: &str, body: &Value) -> Reply {
        let request = Request::with_body(method, path, body).with("Cookie", session);
        let reply = Client::new(self.address).send(&request).expect("an answer");
        assert_eq!(reply.status, 200, "{path}: {}", reply.json);
        reply
    }

    fn sign_in(&self, user: &str, password: &str) -> String {
        cookie(&self.send("a=b", "POST", "/api/auth/", &json!({ "username": user, "password": password })))
    }

    /// A new database has this admin.
    fn admin(&self) -> String {
        self.sign_in("admin", "password")
    }

    /// Opens the URL of a sign-in as robert.
    pub fn authorize(&self, url: &str) -> Value {
        follow_sign_in(self.address, &format!("{url}&g_continue"), &self.sign_in("robert", PASSWORD))
    }

    pub fn delete_robert(&self) {
        self.send(&self.admin(), "DELETE", "/api/user/robert", &json!({}));
    }

    fn fill(&self, redirects: &[String]) {
        let send = |session: &str, method, path, body: Value| self.send(session, method, path, &body);
        let admin = self.admin();
        for scope in &SCOPES[1..] {
            send(&admin, "POST", "/api/scope/", json!({ "name": scope, "password_required": true }));
        }
        let groups =
            json!({ "multiple": true, "read": true, "write": true, "profile-read": true, "profile-write": false });
        let parameters = json!({ "use-glewlwyd-connection": true, "data-format": { "groups": groups } });
        let users = json!({ "module": "database", "name": "database", "order_rank": 0, "parameters": parameters });
        send(&admin, "PUT", "/api/mod/user/database", users);
        send(&admin, "PUT", "/api/mod/user/database/reset", json!({}));
        send(&admin, "POST", "/api/mod/plugin/", plugin(&self.issuer, self.folder.path()));
        let client = json!({
            "client_id": "lockstep", "confidential": true, "password": CLIENT_SECRET, "redirect_uri": redirects,
            "authorization_type": ["code", "refresh_token"], "token_endpoint_auth_method": ["client_secret_basic"], "scope": [],
        });
        send(&admin, "POST", "/api/client/", client);
        let user = json!({
            "username": "robert", "name": "Bob Builder", "email": "bob@example.org", "password": PASSWORD,
            "scope": ["g_profile", "openid", "email", "profile"], "groups": ["chat-Site Crew", "chat-ops", "payroll"],
        });
        send(&admin, "POST", "/api/user/", user);
        send(
            &self.sign_in("robert", PASSWORD),
            "PUT",
            "/api/auth/grant/lockstep",
            json!({ "scope": SCOPES.join(" ") }),
        );
    }
}
