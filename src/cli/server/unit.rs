//! The systemd unit of a process. `lockstep init` writes it into the process's folder, and `lockstep service install --folder` installs it.

use crate::cli::common::settings_file::SETTINGS_FILE;
use crate::node::EXIT_REMOVED;
use std::path::Path;

/// The user of all services.
pub const USER: &str = "lockstep";
/// The places of a copied program, and of the package's.
pub const PROGRAMS: [&str; 2] = ["/usr/local/bin/lockstep", "/usr/bin/lockstep"];
/// `lockstep set backups` may name a folder below these at any time. The rights of the files still apply.
const BACKUP_PLACES: &str = " -/mnt -/media -/srv -/var/backups";
/// Listening at a lower port needs a capability.
pub const UNPRIVILEGED_PORT_MIN: u16 = 1_024;

pub struct Unit<'a> {
    /// Such as `node-1`.
    pub name: &'a str,
    /// `node` or `gateway`.
    pub command: &'a str,
    /// An absolute path. The process may write only here.
    pub folder: &'a Path,
    /// The lowest port at which the process listens.
    pub port_min: u16,
}

impl Unit<'_> {
    pub fn file_name(&self) -> String {
        format!("lockstep-{}.service", self.name)
    }

    pub fn text(&self, program: &Path) -> String {
        let Self { name, command, folder, port_min } = self;
        let config = quoted(&folder.join(SETTINGS_FILE)).replace('$', "$$");
        let paths = Paths { folder, backups: None, read: &[program] };
        text(name, &format!("{} {command} --config {config}", quoted(program)), paths, *port_min)
    }
}

/// The usual place that has this program. A link there stays in the unit, because an upgrade may change its target.
pub fn installed_program() -> Option<&'static str> {
    let own = std::env::current_exe().ok()?;
    PROGRAMS.into_iter().rfind(|place| std::fs::canonicalize(place).is_ok_and(|found| found == own))
}

/// The paths that a service uses.
pub struct Paths<'a> {
    /// The process may write here.
    pub folder: &'a Path,
    /// The process may write here, too. It starts without this folder, which may be on a share.
    pub backups: Option<&'a Path>,
    pub read: &'a [&'a Path],
}

/// A hardened unit that runs the command line `start`.
pub fn text(name: &str, start: &str, Paths { folder, backups, read }: Paths<'_>, port_min: u16) -> String {
    let capability = if port_min < UNPRIVILEGED_PORT_MIN { "CAP_NET_BIND_SERVICE" } else { "" };
    // These two settings hide folders, and must not hide those of the process.
    let is_needed = |top: &&str| [folder].iter().chain(&backups).chain(read).any(|path| path.starts_with(top));
    let is_outside = |hidden: &[&str]| if hidden.iter().any(is_needed) { "no" } else { "yes" };
    let homes = is_outside(&["/home", "/root", "/run/user"]);
    let temporary = is_outside(&["/tmp", "/var/tmp"]);
    // Without the dash, systemd refuses to start a unit whose path is missing.
    let optional = backups.map(|path| quoted(path).replacen('"', " \"-", 1));
    let folders = quoted(folder) + &optional.unwrap_or_default() + BACKUP_PLACES;
    let mounts = if backups.is_some() { " remote-fs.target" } else { "" };
    format!(
        "[Unit]
Description=Lockstep {name}
Wants=network-online.target
After=network-online.target{mounts}

[Service]
User={USER}
ExecStart={start}
Restart=always
RestartSec=3
RestartPreventExitStatus={EXIT_REMOVED}
LimitNOFILE=65536
UMask=0077
ReadWritePaths={folders}
CapabilityBoundingSet={capability}
AmbientCapabilities={capability}
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome={homes}
PrivateTmp={temporary}
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
LockPersonality=yes
SystemCallArchitectures=native

[Install]
WantedBy=multi-user.target
"
    )
}

/// systemd reads escapes as in C, and replaces specifiers that begin with `%`.
pub fn quoted(path: &Path) -> String {
    format!("{path:?}").replace('%', "%%")
}
