//! Checks a certificate that the operator gave. Its authority may be private, so only the name and the dates count.

use crate::SetupError;
use crate::network::host_of;
use lockstep_actors::wall_clock::now_s;
use lockstep_net::tls::{Certified, certificates, server_name};
use lockstep_settings::Settings;
use std::path::Path;
use tokio_rustls::rustls::client::verify_server_name;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::server::ParsedCertificate;

/// Succeeds at once if this machine does not serve a certificate from the operator.
pub fn check(settings: &Settings) -> Result<(), SetupError> {
    let gateway = &settings.gateway;
    if gateway.name.is_empty() {
        return Ok(());
    }

    let Some(files) = settings.gateway_tls() else { return Ok(()) };
    files.server().map_err(SetupError)?;
    let wrong = |problem: &str| SetupError(format!("the certificate {} {problem}", files.certificate.display()));
    // Comments in a PEM file may have any encoding.
    let text = |file: &Path| String::from_utf8_lossy(&std::fs::read(file).unwrap_or_default()).into_owned();
    let validity = Certified::from_pem(&text(&files.certificate), &text(&files.key)).map_err(SetupError)?.validity;
    if now_s() < validity.start {
        return Err(wrong("is not valid yet. Check this machine's clock"));
    }
    if now_s() > validity.end {
        return Err(wrong("has expired, so browsers refuse it. Renew it"));
    }
    check_names(settings)
}

/// Checks that a given certificate has the team's name, and this machine's own.
pub(crate) fn check_names(settings: &Settings) -> Result<(), SetupError> {
    // A proxy may know this server by another name.
    let is_shown = !settings.gateway.name.is_empty() && settings.gateway.forwarding_proxies.is_empty();
    if !is_shown {
        return Ok(());
    }

    let Some(files) = settings.gateway_tls() else { return Ok(()) };
    let chain = certificates(&files.certificate).map_err(SetupError)?;
    let has = |host: &str| chain.first().is_some_and(|own| is_for(own, host));
    let urls = Vec::from_iter([settings.gateway.url.clone()].into_iter().chain(settings.machine_url()));
    let Some(host) = urls.iter().filter_map(|url| host_in(url)).find(|host| !has(host)) else { return Ok(()) };
    Err(SetupError(format!(
        "the certificate {} is not for {host}. Correct the host, or give a certificate that has it as an alternative name",
        files.certificate.display()
    )))
}

/// Whether a new chain has each name of this machine that the old one has. False if the old one has none.
pub fn can_replace(settings: &Settings, old: &str, new: &str) -> bool {
    let [Ok(old), Ok(new)] = [old, new].map(|chain| CertificateDer::from_pem_slice(chain.as_bytes())) else {
        return false;
    };

    let urls = Vec::from_iter([settings.gateway.url.clone()].into_iter().chain(settings.machine_url()));
    // A proxy may know this server by its address.
    let proxied = (!settings.gateway.forwarding_proxies.is_empty()).then(|| host_of(&settings.node.address));
    let hosts = urls.iter().filter_map(|url| host_in(url)).chain(proxied);
    let needed = Vec::from_iter(hosts.filter(|host| is_for(&old, host)));

    !needed.is_empty() && needed.iter().all(|host| is_for(&new, host))
}

fn is_for(certificate: &CertificateDer<'_>, host: &str) -> bool {
    let parsed = ParsedCertificate::try_from(certificate).ok();
    parsed.zip(server_name(host).ok()).is_some_and(|(parsed, name)| verify_server_name(&parsed, &name).is_ok())
}

fn host_in(url: &str) -> Option<&str> {
    let address = url.strip_prefix("https://")?.split('/').next()?;
    Some(if address.ends_with(']') { address } else { host_of(address) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_settings::Changes;

    #[test]
    fn a_renewal_needs_the_names_of_this_machine() {
        let mut changes = Changes::default();
        changes.set("gateway.url", "https://chat.example.com");
        changes.set("gateway.subdomain", "two");
        let settings = changes.preview(None).expect("settings");
        let chain = |names: &str| {
            let names = Vec::from_iter(names.split(' ').map(|name| format!("{name}.example.com")));
            rcgen::generate_simple_self_signed(names).expect("a certificate").cert.pem()
        };

        for (old, new, fits) in [
            ("chat two.chat www", "chat *.chat", true),
            ("chat two.chat", "chat one.chat", false),
            ("chat", "talk", false),
            ("inner", "other", false),
        ] {
            assert_eq!(can_replace(&settings, &chain(old), &chain(new)), fits, "{old} by {new}");
        }
    }
}
