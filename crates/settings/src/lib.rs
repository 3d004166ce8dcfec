//! Loads and validates the settings that `config/default.toml` describes.
//!
//! There are three layers: the built-in defaults, the file, and `LOCKSTEP__SECTION__KEY` variables. Each overrides the
//! one before, but a flag of the command beats a variable ([`ignore_variables_of`]).
//! Lockstep refuses to start if a key is unknown, or if a value has the wrong type or is out of range. The
//! error names the place, the key and the next step.
//!
//! A new setting needs:
//!
//! - its default and reason in `config/default.toml`,
//! - its field in `tables.rs`,
//! - the range of a number in `bounds.rs`, or the form of a text in `forms.rs`.
//!
//! Not here: the effect of a setting (the protocol, and the code that reads it).

mod bounds;
mod changes;
mod environment;
mod error;
mod forms;
mod layers;
mod outgoing;
mod paths;
mod schema;
mod secret;
mod serving;
mod tables;
mod text;
mod toml_file;
mod values;

pub use bounds::{BOUNDS, Bound};
pub use changes::{Changes, Edit};
pub use environment::ignore_variables_of;
pub use error::SettingsError;
pub use forms::is_address;
pub use forms::unquote;
pub use lockstep_outgoing::http::{Proxy, ProxySettings};
pub use outgoing::read_secret;
pub use secret::{SECRET_BYTES_MAX, SECRET_BYTES_MIN, Secret};
pub use serving::{AcmeSettings, BackupSettings, SUBDOMAIN_RULE, certifiable_host, is_acme_directory, is_subdomain};
pub use tables::{
    BatchSettings, ChannelSettings, ClusterSettings, ElectionSettings, GatewaySettings, HeartbeatSettings,
    IdempotencySettings, LockSettings, LogSettings, LoggerSettings, MailSettings, MetricsSettings, NodeSettings,
    OutgoingSettings, QueueSettings, ReplicationSettings, SessionSettings, Settings, SlowReplicaSettings, SyncSettings,
    WitnessSettings,
};
pub use text::read_text;

use std::io::Write;
use std::path::Path;

/// The text of `config/default.toml`: every key, with its unit and reason.
pub const DEFAULT_TOML: &str = include_str!("../default.toml");

/// The kind of process, which decides the required keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Node,
    Gateway,
}

impl Settings {
    /// Loads the defaults, the file and the environment, and stops at the first error. Warnings go to standard error:
    /// the logger's level is a setting, so there is no logger yet.
    pub fn load(file: Option<&Path>, role: Role) -> Result<Self, SettingsError> {
        let settings = Self::load_silently(file, role)?;
        for warning in &settings.warnings {
            let _ = writeln!(std::io::stderr(), "lockstep: warning: {warning}"); // Standard error may be closed.
        }
        Ok(settings)
    }

    pub fn load_silently(file: Option<&Path>, role: Role) -> Result<Self, SettingsError> {
        Self::from_layers(file, role, environment::variables())
    }

    /// Loads the settings of a gateway, or else those of a data node. If both fail, the error is the data node's,
    /// unless `gateway.name` is set and `node.id` is not.
    pub fn load_any(file: &Path) -> Result<(Self, Role), SettingsError> {
        let load = |role| Self::load(Some(file), role).map(|settings| (settings, role));
        let lacks =
            |error: &SettingsError, name: &str| matches!(error, SettingsError::Missing { key, .. } if key == name);
        load(Role::Gateway).or_else(|as_gateway| match load(Role::Node) {
            Err(as_node) if lacks(&as_node, "node.id") && !lacks(&as_gateway, "gateway.name") => Err(as_gateway),
            loaded => loaded,
        })
    }

    /// Like [`Settings::load`], but prints nothing, and uses `variables` instead of the environment, also for `HOME`.
    pub fn from_layers(
        file: Option<&Path>,
        role: Role,
        variables: impl IntoIterator<Item = (String, String)>,
    ) -> Result<Self, SettingsError> {
        let layers = layers::Layers::read(file, variables)?;
        bounds::check(&layers, role)?;
        let mut settings = layers.into_settings()?;

        for (file, content) in [
            (&settings.cluster.secret_file, "the cluster's secret"),
            (&settings.mail.password_file, "the mail server's password"),
            (&settings.outgoing.proxy_password_file, "the proxy's password"),
            (&settings.calls.turn_secret_file, "the TURN server's secret"),
        ] {
            settings.warnings.extend(secret::permission_warning(file, content));
        }
        Ok(settings)
    }
}
