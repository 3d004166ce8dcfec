//! Debian's LemonLDAP::NG on loopback. Unlike Glewlwyd, it reports a person who has left with `invalid_grant`.

use super::{CLIENT_SECRET, cookie, follow_sign_in, output};
use crate::support::gate;
use crate::support::http::{Client, Request};
use crate::support::process::Helper;
use serde_json::{Value, json};
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

const PORTAL: &str = "/usr/share/lemonldap-ng/portal";

const PREPARE: &str = r#"mkdir sessions
    sqlite3 users.db "CREATE TABLE users (login, password, mail); INSERT INTO users VALUES ('robert', 'secret', 'bob@example.org')"
    openssl genrsa -out private.pem 2048
    openssl rsa -in private.pem -pubout -out public.pem"#;

pub struct LemonLdap {
    pub issuer: String,
    address: SocketAddr,
    _process: Helper,
    folder: TempDir,
}

fn configuration(issuer: &str, redirect: &str, folder: &Path) -> Value {
    let read = |name| fs::read_to_string(folder.join(name)).expect("a key");
    let sessions = folder.join("sessions");
    json!({
        "cfgNum": 1, "cfgDate": 1, "portal": format!("{issuer}/"), "domain": "127.0.0.1", "key": "secret",
        "locationRules": {}, "requireToken": 0, "whatToTrace": "_user", "disablePersistentStorage": 1,
        "globalStorage": "Apache::Session::File", "localSessionStorage": "",
        "globalStorageOptions": { "Directory": sessions, "LockDirectory": sessions },

        "authentication": "DBI", "userDB": "Same", "passwordDB": "Null",
        "dbiAuthChain": format!("dbi:SQLite:{}/users.db", folder.display()), "dbiAuthTable": "users",
        "dbiAuthLoginCol": "login", "dbiAuthPasswordCol": "password", "dbiExportedVars": { "mail": "mail" },

        "issuerDBOpenIDConnectActivation": 1, "oidcServiceMetaDataIssuer": issuer, "oidcServiceKeyIdSig": "first",
        "oidcServicePrivateKeySig": read("private.pem"), "oidcServicePublicKeySig": read("public.pem"),
        "oidcRPMetaDataExportedVars": { "lockstep": { "email": "mail" } },
        "oidcRPMetaDataOptions": { "lockstep": {
            "oidcRPMetaDataOptionsClientID": "lockstep", "oidcRPMetaDataOptionsClientSecret": CLIENT_SECRET,
            "oidcRPMetaDataOptionsRedirectUris": redirect, "oidcRPMetaDataOptionsIDTokenSignAlg": "RS256",
            "oidcRPMetaDataOptionsBypassConsent": 1, "oidcRPMetaDataOptionsAllowOffline": 1,
        }},
    })
}

impl LemonLdap {
    /// Has the user `robert`, with the email address bob@example.org.
    pub fn start(redirect: &str) -> Self {
        let (address, folder) = (gate::free_address(), TempDir::new().expect("a folder"));
        output(Command::new("sh").args(["-ec", PREPARE]).current_dir(&folder));
        let issuer = format!("http://{address}");
        let path = folder.path();
        fs::write(path.join("lmConf-1.json"), configuration(&issuer, redirect, path).to_string()).expect("written");
        let settings = format!(
            "[all]\nlogger=Lemonldap::NG::Common::Logger::Std\nlogLevel=error\n[configuration]\ntype=File\ndirName={}\n\
             [portal]\ntemplateDir={PORTAL}/templates\nstaticPrefix=/static\nlanguages=en\n",
            path.display()
        );
        fs::write(path.join("settings.ini"), settings).expect("written");

        let mut command = Command::new("plackup");
        command.args(["-E", "deployment", "--listen", &address.to_string(), &format!("{PORTAL}/htdocs/index.psgi")]);
        command.env("LLNG_DEFAULTCONFFILE", path.join("settings.ini"));
        Self { issuer, address, _process: Helper::start(command, &[address]), folder }
    }

    /// Opens the URL of a sign-in as robert.
    pub fn authorize(&self, url: &str) -> Value {
        let form = Request::text("/", "user=robert&password=secret")
            .with("Content-Type", "application/x-www-form-urlencoded")
            .with("Accept", "application/json");
        let session = cookie(&Client::new(self.address).send(&form).expect("an answer"));
        follow_sign_in(self.address, url, &session)
    }

    pub fn delete_robert(&self) {
        output(Command::new("sqlite3").args(["users.db", "DELETE FROM users"]).current_dir(&self.folder));
    }
}
