//! Asks the authority when a certificate should be renewed (ARI, RFC 9773). That is early if it revokes the certificate.

use super::Wanted;
use super::transport::Transport;
use crate::http::Policy;
use instant_acme::{Account, CertificateIdentifier};
use std::error::Error;
use std::ops::Range;
use std::time::Duration;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;

pub struct Advice {
    /// In seconds since 1970.
    pub window: Range<u64>,
    /// The authority wants to be asked again after this time.
    pub pause: Duration,
}

pub(super) fn identifier(chain: &str) -> Result<CertificateIdentifier<'static>, Box<dyn Error>> {
    Ok(CertificateIdentifier::try_from(&CertificateDer::from_pem_slice(chain.as_bytes())?)?.into_owned())
}

/// `None` if the authority gives no advice.
pub async fn advice(
    wanted: &Wanted,
    policy: &Policy,
    account: &str,
    chain: &str,
) -> Result<Option<Advice>, Box<dyn Error>> {
    policy.refuse_rehearsal(&wanted.host)?;
    let builder = Account::builder_with_http(Box::new(Transport::new(policy, wanted)));
    let account = builder.from_credentials(serde_json::from_str(account)?).await?;
    let (info, pause) = match account.renewal_info(&identifier(chain)?).await {
        Err(instant_acme::Error::Unsupported(_)) => return Ok(None),
        answer => answer?,
    };
    let start = info.suggested_window.start.unix_timestamp().try_into()?;
    let end = info.suggested_window.end.unix_timestamp().try_into()?;
    if start < end { Ok(Some(Advice { window: start..end, pause })) } else { Err("its window is empty".into()) }
}
